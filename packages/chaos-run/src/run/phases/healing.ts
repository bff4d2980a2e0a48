// The last phase: the applications get their time to finish what the faults have left.

import { ledgerOf } from '../../checks/ledger/ledger.ts'
import type { ApplicationEvidence } from '../../facts/evidence.ts'
import { withInferredExpectations } from '../../facts/infer.ts'
import { hasCommands, type Stages, stagesOf, wayOrder } from '../../facts/stages.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import { awaitRows } from '../stores/found-stores.ts'
import { awaitLocks } from './database-locks.ts'
import { SETTLE_MS } from './first-inputs.ts'
import { gather } from './gather.ts'
import type { Run } from './run.ts'
import { DONE, type PhaseEnd } from './run-machine.ts'
import {
  commandsWaitEndMs,
  hasCaughtUp,
  hasFinding,
  hasFinished,
  rowsWaitMs,
  waitEndMs,
} from './waiting.ts'

/** For the records that the feeds could not write during the faults. */
const FEED_MS = 60_000
/** A command of `expect` is a process, and may query a database. */
const COMMANDS_EVERY_MS = 3_000
/** The last row is seen up to so much later than the last change of a total. */
const NEARLY_MS = 5_000

/** Ends the faults, waits until the applications have caught up, and stops them. */
export async function heal(run: Run): Promise<PhaseEnd> {
  const { world, applications } = run
  const { requests, context } = run.runner
  const { runners } = applications
  const { earlyEnd } = run.machine
  const isAtWork = earlyEnd?.type !== 'unjudgeable' && earlyEnd?.type !== 'planned'
  // Nothing waits for their output now, and inputs without one would change what the plan has shown.
  if (earlyEnd?.type === 'planned') for (const { feeds } of runners) feeds.discardHeldBack()
  for (const { feeds } of runners) feeds.end()
  // What an application lost just before it finished shows only when the fault has had its effect.
  const restMs = applications.exit?.isFailure === false ? (run.last.endMs ?? 0) - world.nowMs : 0
  await Promise.all(run.schedules.map(({ schedule }) => schedule.end(restMs)))
  if (isAtWork && world.abandonedTransactions) await awaitLocks(run)
  await run.watcher.close()
  const [unhealthy] = await Promise.all([
    world.heal(),
    ...runners.map(({ instances }) => instances.recover()),
  ])
  if (isAtWork)
    applications.note({
      type: 'healed',
      ...(earlyEnd?.type === 'stuck' && { sinceMs: earlyEnd.sinceMs }),
    })
  const isAwaited = (): boolean => isAtWork && !unhealthy && !run.hasWrongTotal
  if (requests.isUsed) await endRequests(run, isAwaited())
  await context.waits.until(() => applications.isFed, Math.max(FEED_MS, world.catchUpMs ?? 0))
  const source = world.openLogs(world.signal)
  const waitedMs = new Map<ApplicationRunner, number>()
  const look = async (isFinal: boolean): Promise<readonly ApplicationEvidence[]> => {
    const logs = await source.read(unhealthy ? [] : applications.topicsOf(run.plan), isFinal)
    world.signal.throwIfAborted()
    return applications.wholesOf(run.plan, logs, (each) => waitedMs.get(each) ?? world.nowMs)
  }
  const isCompared = (): boolean =>
    isAwaited() &&
    !run.watcher.hasFinding &&
    earlyEnd?.type !== 'stuck' &&
    !applications.exit?.isFailure
  if (isCompared()) await run.compareTotals(() => look(false))
  // An application has all its input only when those before it have stopped: they may send until their last moment.
  for (const group of wayOrder(run.plan, runners, ({ context }) => context.history)) {
    if (waitedMs.size > 0) await context.waits.sleep(SETTLE_MS)
    if (isAwaited()) await awaitCatchUp(run, group, async () => stagesOf(await look(false)))
    else if (isAtWork && !unhealthy) await awaitNearlyOverdue(run, stagesOf(await look(false)))
    if (world.tables && isCompared())
      run.overdueRows = await awaitRows(
        world.tables,
        run.runner,
        () => look(false),
        Math.max(...(await look(false)).map(rowsWaitMs)),
        run.overdueRows,
      )
    for (const each of group) waitedMs.set(each, world.nowMs)
    await Promise.all(group.map((each) => each.stop()))
  }
  const wholes = await look(true)
  if (isCompared()) await run.compareTotals(async () => wholes, true)
  await gather(run, wholes, unhealthy)
  return DONE
}

/** A total that lacks an input is decided a little before that input's row, whose finding has the better story. */
async function awaitNearlyOverdue(run: Run, { stages }: Stages): Promise<void> {
  const leftMs = stages
    .flatMap((each) => ledgerOf(withInferredExpectations(each)).rows)
    .reduce(
      (ms, row) => ('leftMs' in row && row.leftMs <= NEARLY_MS ? Math.max(ms, row.leftMs) : ms),
      0,
    )
  if (leftMs > 0) await run.runner.context.waits.sleep(leftMs)
}

/** The requests go on until the application has shown that it serves again. */
async function endRequests(run: Run, isHealed: boolean): Promise<void> {
  const { requests } = run.runner
  if (isHealed && !run.watcher.hasFinding)
    await requests.awaitAccepted(Math.max(run.world.startMs, run.plan.healing.withinMs))
  await requests.end()
}

async function awaitCatchUp(
  run: Run,
  group: readonly ApplicationRunner[],
  look: () => Promise<Stages>,
): Promise<void> {
  const { catchUpMs, lookMs, nowMs: sinceMs } = run.world
  const { runners } = run.applications
  if (catchUpMs === undefined) return
  const isDone = (evidence: ApplicationEvidence, at: number): boolean => {
    const { endMs } = evidence
    const instances = group.find((each) => each === runners[at])?.instances
    if (instances === undefined || instances.exit !== undefined) return true
    const isLate =
      endMs >= waitEndMs(evidence) && (endMs >= sinceMs + catchUpMs || hasFinished(evidence))
    return isLate || (!instances.isRestarting && hasCaughtUp(evidence))
  }
  do {
    await Promise.all(group.map(({ instances }) => instances.recover()))
    const { stages } = await look()
    run.watcher.suspicions.update(stages)
    if (run.applications.exit !== undefined || run.runner.instances.slots === 0) return
    if (!stages.every(isDone)) continue
    const at = stages.findLastIndex(hasCommands)
    const isChecked = group.some((each) => each === runners[at]) && !stages.some(hasFinding)
    return isChecked && stages[at] ? await awaitCommands(run, stages[at]) : undefined
  } while (await run.runner.context.waits.sleep(lookMs))
}

/** No request shows when an outside store is written, so its checks are tried while the application still runs. */
async function awaitCommands(run: Run, evidence: ApplicationEvidence): Promise<void> {
  const [world, { context }] = [run.world, run.runner]
  const endMs = commandsWaitEndMs(evidence)
  if (endMs === undefined || !hasFinished(evidence)) return
  if (world.runCommands === undefined) return void (await context.waits.sleep(endMs - world.nowMs))
  let [said, changedMs] = ['', 0]
  do {
    const { findings } = await world.runCommands(evidence, true)
    if (findings.length === 0 || run.applications.exit !== undefined) return
    if (said !== '' && said !== JSON.stringify(findings)) changedMs = world.nowMs
    said = JSON.stringify(findings)
  } while (
    world.nowMs < (commandsWaitEndMs(evidence, changedMs) ?? 0) &&
    (await context.waits.sleep(COMMANDS_EVERY_MS))
  )
}
