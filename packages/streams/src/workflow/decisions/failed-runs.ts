// Tells the failed runs whose work is not done, as after an outage, from those that have come to an answer. Pure.
import { codeOf, isRefusal, unpackThrown } from '@actorlog/runtime/actors'
import type { Entry, Outcome } from '../store/records.ts'
import type { Changes } from './changes.ts'

/**
 * Whether the run has failed, and one of its steps has too. The function may have wrapped that step's error, so only a
 * refusal by either counts as an answer. Neither the default `keep` nor a signal deletes such a run.
 */
export function awaitsRetry(changes: Changes): boolean {
  const { state } = changes.run
  if (state.status !== 'failed') return false
  state.awaitsRetry ??=
    !isRefusal(Object(errorOf(changes.read(changes.keys.result))).cause) &&
    changes.readEntries().some(hasGivenUp)
  return state.awaitsRetry
}

/** For an event, and for the run's status. */
export function waitingSignalText(workflow: string, id: string, signal: string): string {
  return `The signal '${signal}' waits, since the run has failed in a step. Go on with 'actorlog workflow retry ${workflow} ${id}', or give the run up with 'actorlog entity delete workflow.${workflow} ${id}'.`
}

function hasGivenUp({ type, end }: Entry): boolean {
  if (type !== 'step' || end === undefined || !('error' in end.outcome)) return false
  const error = errorOf(end.outcome)
  return !isRefusal(error) && codeOf(error) !== 'ACTOR_CANCELLED'
}

function errorOf(outcome: Outcome): unknown {
  return 'error' in outcome ? unpackThrown(outcome.error) : undefined
}
