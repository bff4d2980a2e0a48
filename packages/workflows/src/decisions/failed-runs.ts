// Tells the failed runs whose work is not done, as after an outage, from those that have come to an answer. Pure.
import { codeOf, isRefusal, unpackThrown } from '@actorlog/runtime/actors'
import type { End, Report } from '../function/execution.ts'
import { isFinal } from '../store/final-errors.ts'
import type { Entry, Outcome } from '../store/records.ts'
import type { Changes } from './changes.ts'

/** Whether the run has failed without a final answer. Neither the default `keep` nor a signal deletes such a run. */
export function awaitsRetry(changes: Changes): boolean {
  const { state } = changes.run
  if (state.status !== 'failed') return false
  // Up to 0.10.0, a run could end without this field, and stayed only if it had failed with the error of a step. Its
  // journal does not say whether the function has caught that error, so each run with such a step stays.
  state.awaitsRetry ??=
    !isFinal(errorOf(changes.read(changes.keys.result))) && changes.readEntries().some(hasGivenUp)
  return state.awaitsRetry
}

/**
 * How the run ends, if its function has ended with `end`. Marks the entries that a retry takes back. The function's own
 * error stays the result, but it is not final after a failed handler: it may follow from the work that is missing.
 */
export function withUnhandled(changes: Changes, end: End, report: Report): End {
  const { unhandled = [], failedHandlers } = report
  const handlers = changes.run.state.hasStrictRules ? [...failedHandlers] : []
  const failed = handlers.filter(([, outcome]) => !isFinal(errorOf(outcome)))
  for (const entry of [...unhandled, ...failed.map(([it]) => it)])
    changes.amend(entry, { isUnhandled: true })
  const last = unhandled[0]?.end?.outcome ?? ('error' in end ? end : failed[0]?.[1]) ?? end
  return failed.length > 0 && 'error' in last ? { ...last, awaitsRetry: true } : last
}

/** For an event, and for the run's status. */
export function waitingSignalText(workflow: string, id: string, signal: string): string {
  return `The signal '${signal}' waits, since the run has failed. Go on with 'actorlog workflow retry ${workflow} ${id}', or give the run up with 'actorlog entity delete workflow.${workflow} ${id}'.`
}

/** Whether the entry has ended with an error that a retry may mend. */
export function hasGivenUp({ type, end }: Entry): boolean {
  if (end === undefined || !('error' in end.outcome)) return false
  if (type !== 'step') return end.outcome.awaitsRetry === true
  const error = errorOf(end.outcome)
  return !isRefusal(error) && codeOf(error) !== 'ACTOR_CANCELLED'
}

function errorOf(outcome: Outcome = {}): unknown {
  return 'error' in outcome ? unpackThrown(outcome.error) : undefined
}
