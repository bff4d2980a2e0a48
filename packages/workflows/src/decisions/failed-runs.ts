// Tells the failed runs whose work is not done, as after an outage, from those that have come to an answer. Pure.
import { fieldOf } from '@actorlog/io-node/errors'
import { unpackThrown } from '@actorlog/runtime/actors'
import type { End, Report } from '../function/execution.ts'
import { isFinal, isRefusalOrCancellation } from '../store/final-errors.ts'
import type { Entry, Outcome } from '../store/records.ts'
import type { Changes } from './changes.ts'

/** Whether the run has failed without a final answer. Neither the default `keep` nor a signal deletes such a run. */
export function awaitsRetry(changes: Changes): boolean {
  const { state } = changes.run
  if (state.status !== 'failed') return false
  state.awaitsRetry ??= mayHaveFailedInStep(changes)
  return state.awaitsRetry
}

/**
 * Up to 0.10.0, a run could end without `awaitsRetry`. It stayed only if it had failed with the error of a step, and no
 * `cause` was final. Its journal does not say whether the function has caught that error, so each such step counts.
 */
function mayHaveFailedInStep(changes: Changes): boolean {
  // The result wraps the function's error.
  const result = errorOf(changes.read(changes.keys.result))
  if (isRefusalOrCancellation(fieldOf(result, 'cause') ?? result)) return false
  return changes.readEntries().some(({ type, end }) => {
    if (end === undefined || !('error' in end.outcome)) return false
    if (type !== 'step') return end.outcome.awaitsRetry === true
    return !isRefusalOrCancellation(errorOf(end.outcome))
  })
}

/**
 * How the run ends, if its function has ended with `end`. Marks the entries that a retry takes back. The function's own
 * error stays the result, but it is not final after a failed handler: it may follow from the work that is missing.
 */
export function withUnhandled(changes: Changes, end: End, report: Report): End {
  const { unhandled = [], failedHandlers } = report
  const failed = [...failedHandlers].filter(([, outcome]) => failsRun(changes, outcome))
  for (const entry of [...unhandled, ...failed.map(([it]) => it)])
    changes.amend(entry, { isUnhandled: true })
  const last = unhandled[0]?.end?.outcome ?? ('error' in end ? end : failed[0]?.[1]) ?? end
  return failed.length > 0 && 'error' in last ? { ...last, awaitsRetry: true } : last
}

/** Whether a signal's handler with this outcome fails the run at its end. */
export function failsRun({ run }: Changes, outcome: Outcome): boolean {
  return run.state.hasStrictRules === true && isUnfinished(outcome)
}

/** For an event, and for the run's status. */
export function waitingSignalText(workflow: string, id: string, signal: string): string {
  return `The signal '${signal}' waits, since the run has failed. Go on with 'actorlog workflow retry ${workflow} ${id}', or give the run up with 'actorlog entity delete workflow.${workflow} ${id}'.`
}

/** Whether the entry has ended with an error that a retry may mend. */
export function hasGivenUp({ type, end }: Entry): boolean {
  if (end === undefined || !('error' in end.outcome)) return false
  if (type !== 'step' && type !== 'child') return false
  return end.outcome.awaitsRetry === true || isUnfinished(end.outcome)
}

/** Whether it is an error that is not final. */
export function isUnfinished(end: End): boolean {
  return 'error' in end && !isFinal(errorOf(end))
}

function errorOf(outcome: Outcome = {}): unknown {
  return 'error' in outcome ? unpackThrown(outcome.error) : undefined
}
