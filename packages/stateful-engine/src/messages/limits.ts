// The limits of entities. limits.md says what happens past each.
import { ActorError, invalid } from '@actorlog/runtime/actors'

/** Ids, idempotency keys and timer names are parts of the store's keys. */
export const ID_BYTES_MAX = 512
export const NAME_BYTES_MAX = 256
/** A message, result, state or record, with room for its key and headers in a batch of Kafka's default size. */
export const VALUE_BYTES_MAX = 1_000_000
/** What one handler tells, sends and schedules. */
export const EFFECTS_MAX = 100_000
export const EFFECT_BYTES_MAX: number = 64 * 1024 * 1024
/** The calls of one thread that have no outcome yet. */
export const OPEN_CALLS_MAX = 1_000_000
export const OPEN_CALL_BYTES_MAX: number = 256 * 1024 * 1024
/** Behind one busy entity, further asks of callers are refused. Behind those of a partition, its inbox waits. */
export const MAILBOX_MAX = 10_000
export const WAITING_MAX = 100_000
export const WAITING_BYTES_MAX: number = 64 * 1024 * 1024
/** How long a tell or timer is tried again by default. */
export const RETRY_MS = 3_600_000
/** Asks within asks. */
export const CHAIN_MAX = 32

// NUL separates the parts of a key, and UTF-8 has no bytes for half a surrogate pair.
const UNUSABLE = /[\0\p{Cs}]/u

/** Throws unless it can be part of a key. `what` begins a sentence. */
export function checkName(name: unknown, what: string, bytesMax: number): asserts name is string {
  if (typeof name !== 'string' || name === '')
    throw invalid(`${what} must be a string that is not empty.`)
  if (name.length * 3 > bytesMax && Buffer.byteLength(name) > bytesMax)
    throw invalid(`${what} has ${Buffer.byteLength(name)} bytes; the limit is ${bytesMax}.`)
  if (UNUSABLE.test(name)) throw invalid(`${what} cannot contain NUL or half a surrogate pair.`)
}

/** Throws if it does not fit into a record. `what` begins a sentence. */
export function checkSize(bytes: number, what: string): void {
  if (bytes <= VALUE_BYTES_MAX) return
  const text = `${what} has ${bytes} bytes; the limit is ${VALUE_BYTES_MAX}.`
  throw new ActorError('ACTOR_NOT_ENCODABLE', text, { outcome: 'not-written' })
}
