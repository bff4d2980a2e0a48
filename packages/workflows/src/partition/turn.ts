// Takes one message through a `RunMachine`, and runs the function whenever that asks for it.
import type { Changes, RunInput } from '../decisions/changes.ts'
import { RunMachine } from '../decisions/run-machine.ts'
import type { Observer } from '../function/execution.ts'
import { checkDroppedSignals, checkLateEvents } from '../mistakes/dropped-signals.ts'
import { load } from '../replay/fitting.ts'
import { markLosers, unawaitedWork } from '../replay/losers.ts'
import { checkReplayable, type LiveRun } from '../replay/replay.ts'
import { unhandledSteps } from '../replay/unhandled-steps.ts'
import type { RunMessage } from '../store/kind.ts'

/** What a message has come to. */
export interface Turn {
  readonly changes: Changes
  /** The function, as far as the changes; undefined if it was not needed, or is over. */
  readonly live: LiveRun | undefined
  /** The function has got an error from one of its calls. */
  readonly hasFailure?: boolean
}

/** What `withSystem` adds to a turn. */
export interface TestChecks {
  newObserver(): Observer
  advanced(changes: Changes, live: LiveRun): Promise<void>
}

/**
 * `kept` is the run's function if that is in memory. `pause` waits for the event loop. With a `refusal` the function is
 * not run, and the run fails.
 */
export async function takeTurn(
  run: RunInput,
  message: RunMessage,
  kept: LiveRun | undefined,
  pause: () => Promise<void>,
  refusal?: unknown,
  test?: TestChecks,
): Promise<Turn> {
  const machine = new RunMachine(run)
  const { changes } = machine
  const { status, endedAfter, outcomes } = run.state
  const failedAt = status === 'failed' ? (endedAfter ?? outcomes) : undefined
  if (machine.decide(message) === undefined) return { changes, live: undefined }
  if (refusal !== undefined) {
    machine.decide({ type: 'refused', error: refusal })
    return { changes, live: undefined }
  }
  const live = kept ?? (await load(changes, failedAt, test?.newObserver()))
  const { execution, open } = live
  let hasFailure = false
  for (let need: ReturnType<RunMachine['decide']> = 'load'; need !== undefined;) {
    if (need !== 'load') await execution.deliver(need)
    hasFailure ||= need !== 'load' && 'error' in need.outcome
    checkReplayable(live)
    if (test !== undefined) await test.advanced(changes, live)
    if (execution.races.losers.size > 0) await markLosers(changes, live)
    const { end } = execution
    const isOver = end !== undefined && unawaitedWork(changes, live).length === 0
    if (isOver) {
      await checkDroppedSignals(changes, execution)
      checkLateEvents(changes, execution)
    }
    const report = execution.report()
    if (isOver && !('error' in end)) report.unhandled = await unhandledSteps(changes, live, pause)
    need = machine.decide(
      need === 'load'
        ? { type: 'loaded', open, report, isReplayed: kept === undefined }
        : { type: 'advanced', report },
    )
  }
  return { changes, live: changes.isFunctionOver ? undefined : live, hasFailure }
}
