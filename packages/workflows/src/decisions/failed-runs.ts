// Tells the failed runs whose work is not done, as after an outage, from those that have come to an answer. Pure.
import { fieldOf, itemsOf } from '@actorlog/io-node/errors'
import { codeOf, isRefusal, messageOf, unpackThrown } from '@actorlog/runtime/actors'
import type { Entry, Outcome } from '../store/records.ts'
import type { Changes } from './changes.ts'

/**
 * Whether the run has failed with the error of a step that has given up, its own or a child's. The function may have
 * wrapped that error. Neither the default `keep` nor a signal deletes such a run.
 */
export function awaitsRetry(changes: Changes): boolean {
  const { state } = changes.run
  if (state.status !== 'failed') return false
  if (state.awaitsRetry !== undefined) return state.awaitsRetry
  const failure = errorOf(changes.read(changes.keys.result))
  // The result wraps the function's error, and quotes it even if it is a refusal.
  const causes = causesOf(Object(failure).cause ?? failure).filter((it) => !isRefusal(it))
  state.awaitsRetry = changes
    .readEntries()
    .filter(hasGivenUp)
    .map(({ end }) => errorOf(end?.outcome))
    .some((error) => causes.some((cause) => isCopy(cause, error)))
  return state.awaitsRetry
}

/** The errors, with their causes and the members of each `AggregateError`. A refusal ends the search. */
export function causesOf(...errors: unknown[]): unknown[] {
  const all = new Set(errors)
  for (const error of all) {
    if (isRefusal(error)) continue
    const cause = fieldOf(error, 'cause')
    if (cause !== undefined) all.add(cause)
    for (const member of itemsOf(fieldOf(error, 'errors') ?? error) ?? []) all.add(member)
  }
  return [...all]
}

/** For an event, and for the run's status. */
export function waitingSignalText(workflow: string, id: string, signal: string): string {
  return `The signal '${signal}' waits, since the run has failed in a step. Go on with 'actorlog workflow retry ${workflow} ${id}', or give the run up with 'actorlog entity delete workflow.${workflow} ${id}'.`
}

/** Whether the entry has ended with an error that a retry may mend. */
export function hasGivenUp({ type, end }: Entry): boolean {
  if (end === undefined || !('error' in end.outcome)) return false
  if (type !== 'step') return end.outcome.awaitsRetry === true
  const error = errorOf(end.outcome)
  return !isRefusal(error) && codeOf(error) !== 'ACTOR_CANCELLED'
}

/** Stored errors have no identity. The function may quote the message, and the stack stays if it rewrites that. */
function isCopy(one: unknown, other: unknown): boolean {
  const { stack } = Object(one)
  const [text, original] = [messageOf(one), messageOf(other)]
  const hasMessage = original === '' ? text === '' : text.includes(original)
  return hasMessage || (stack !== undefined && stack === Object(other).stack)
}

function errorOf(outcome: Outcome = {}): unknown {
  return 'error' in outcome ? unpackThrown(outcome.error) : undefined
}
