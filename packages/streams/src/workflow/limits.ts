// The limits of workflows. limits.md says what happens past each.
import { ActorError } from '@actorlog/runtime/actors'
import { encodeValue } from '../state/values.ts'

/** An input, a signal, or the result of a step or a run. It leaves room in a record for the rest of an entry. */
export const RESULT_BYTES_MAX = 900_000
/** A replay reads a whole journal. */
export const ENTRIES_MAX = 10_000
export const JOURNAL_BYTES_MAX: number = 32 * 1024 * 1024
/** A run whose journal is full may use this share more, to compensate. */
export const RESERVE = 0.1
/** Of one run: signals that were not received, callers that wait for its result, and parents. */
export const SIGNALS_MAX = 1000
export const WAITERS_MAX = 1000
/** One handler sends the result to them all. */
export const PARENTS_MAX = 50

/** Throws unless the value can be stored. `what` begins a sentence. */
export function checkValue(value: unknown, what: string): void {
  const { length } = encodeValue(value)
  if (length <= RESULT_BYTES_MAX) return
  const text = `${what} has ${length} bytes; the limit is ${RESULT_BYTES_MAX}. Store it elsewhere, and pass on where.`
  throw new ActorError('ACTOR_NOT_ENCODABLE', text, { outcome: 'not-written' })
}
