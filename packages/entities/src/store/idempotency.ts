// The outcomes of the calls with an idempotency key, in one partition.
import { ActorError } from '@actorlog/runtime/actors'
import type { AskLog, Invocation } from '@actorlog/stateful-engine/messages'
import {
  askLogIn,
  differentAskError,
  errorOutcome,
  isFailure,
} from '@actorlog/stateful-engine/messages'
import type { Store } from '@actorlog/stateful-engine/program'
import {
  type Fingerprint,
  fingerprintOf,
  fingerprintOfCall,
  NO_LEGACY,
} from '@actorlog/stateful-engine/state'
import { EXPIRY, idempotencyKeyOf, namesIn } from './records.ts'
import { Schedule } from './schedule.ts'

/** A call with a key, before its handler can change the arguments. */
export interface KeyedCall {
  readonly key: string
  readonly fingerprint: Fingerprint
  /** Undefined unless the key was made for a handler's ask. */
  readonly attempt: number | undefined
  readonly sentAt: number | undefined
  readonly argsHash?: number | undefined
}

interface Remembered {
  readonly legacy: number
  /** Undefined if the first release with entities has stored it. */
  readonly canonical: number | undefined
  readonly attempt: number
  readonly expiresAt: number
  readonly serial: number
  readonly argsHash: number | null | undefined
  readonly outcome: string
}

const EXPIRIES_MAX = 256
const BUSY_MS = 600_000
/** An asker needs its key until it has stored the answer, which a crash, a take-over and a pause can put off. */
const ASK_KEEP_MS_MIN = 600_000

/** Undefined for a call without a key. */
export function keyedCallOf(id: string, invocation: Invocation): KeyedCall | undefined {
  const { idempotencyKey, message, args, attempt, sentAt, argsHash } = invocation
  if (idempotencyKey === undefined) return undefined
  // A handler fetches the outcome of its earlier ask without knowing the arguments.
  const fingerprint =
    attempt === undefined ? fingerprintOfCall(message, args) : fingerprintOf(message)
  return { key: idempotencyKeyOf(id, idempotencyKey), fingerprint, attempt, sentAt, argsHash }
}

/** Outcomes by entity and key, each until it expires. */
export class Idempotency {
  readonly #store: Store
  readonly #schedule: Schedule
  readonly #keepMs: number

  constructor(store: Store, keepMs: number) {
    this.#store = store
    this.#schedule = new Schedule(store, EXPIRY)
    this.#keepMs = keepMs
  }

  get nextAt(): number {
    return this.#schedule.nextAt
  }

  /** The outcome of the first call with this key. A refusal if that was another call, or may have been forgotten. */
  recall(call: KeyedCall, now: number): string | undefined {
    const { key, fingerprint, attempt = 0, sentAt } = call
    const known = this.#get(key)
    const keepMs = this.#keepMsOf(call)
    if (known === undefined && sentAt !== undefined && sentAt + keepMs <= now) {
      const text = `The ask was first sent at ${new Date(sentAt).toISOString()} and may have been applied, but its key has expired since, so it is not handled again. Check the asked entity, and send a new message if need be.`
      return errorOutcome(new ActorError('ACTOR_FAILED', text, { outcome: 'unknown' }))
    }
    if (known === undefined || (known.expiresAt <= now && sentAt === undefined)) return undefined
    if (known.canonical === undefined && known.legacy !== fingerprint.legacy()) {
      const text =
        'The idempotency key was used for another message or other arguments, or for these with their fields in another order.'
      return errorOutcome(new ActorError('ACTOR_INVALID_ARGUMENT', text, { outcome: 'unknown' }))
    }
    if (known.canonical !== undefined && known.canonical !== fingerprint.canonical) {
      const text = 'The idempotency key was used for another message, or other arguments.'
      return errorOutcome(
        new ActorError('ACTOR_INVALID_ARGUMENT', text, { outcome: 'not-written' }),
      )
    }
    if (call.argsHash !== undefined && call.argsHash !== (known.argsHash ?? call.argsHash))
      return isFailure(known.outcome) ? undefined : errorOutcome(differentAskError('This ask'))
    // The next attempt of a handler may ask again for what has failed.
    if (isFailure(known.outcome) && attempt > known.attempt) return undefined
    // The asker has no room for the answer, and so needs it for as long as it goes on asking.
    if (sentAt !== undefined && known.expiresAt < now + keepMs / 2)
      this.remember({ ...call, attempt: known.attempt }, known.outcome, now, known.serial)
    return known.outcome
  }

  /** For a call that repeats one whose handler has failed: the asks that it had made. */
  askLogOf({ key, fingerprint, attempt }: KeyedCall, now: number): AskLog | undefined {
    const known = this.#get(attempt === undefined ? deadLetterKey(key) : key)
    if (known === undefined || !isFailure(known.outcome)) return undefined
    const isSame = known.expiresAt > now && known.canonical === fingerprint.canonical
    return attempt !== undefined || isSame ? askLogIn(known.outcome) : undefined
  }

  /** A tell has become a dead letter, so its key can be used again; but not to repeat the asks in `failure`. */
  rememberDeadLetter(call: KeyedCall, failure: string, now: number, serial: number): void {
    this.remember({ ...call, key: deadLetterKey(call.key) }, failure, now, serial)
  }

  remember(call: KeyedCall, outcome: string, now: number, serial: number): void {
    const { key, fingerprint, attempt = 0 } = call
    const known = this.#get(key)
    if (known !== undefined) this.#schedule.remove(known.expiresAt, known.serial)
    const expiresAt = now + this.#keepMsOf(call)
    const head = [NO_LEGACY, attempt, expiresAt, serial, fingerprint.canonical]
    if (typeof call.argsHash === 'number') head.push(call.argsHash)
    this.#store.put(key, { value: JSON.stringify(head) + outcome })
    this.#schedule.add(expiresAt, serial, key)
  }

  /**
   * Deletes some of the keys that expired by `time`; returns whether there were any. `busyAt` gives the present time
   * for an entity with waiting messages, which may still repeat a key.
   */
  expire(time: number, busyAt: (id: string) => number | undefined): boolean {
    const due = this.#schedule.takeEntries(time, EXPIRIES_MAX)
    for (const [, serial, key] of due) {
      // It was used again since its deletion was put off.
      if (this.#get(key)?.serial !== serial) continue
      const now = busyAt(namesIn(key)[0])
      if (now === undefined) this.#store.delete(key)
      else this.#schedule.add(now + BUSY_MS, serial, key)
    }
    return due.length > 0
  }

  #keepMsOf({ attempt }: KeyedCall): number {
    return attempt === undefined ? this.#keepMs : Math.max(this.#keepMs, ASK_KEEP_MS_MIN)
  }

  #get(key: string): Remembered | undefined {
    const value = this.#store.get(key)?.value
    if (value === undefined) return undefined
    const end = value.indexOf(']') + 1
    const [legacy, attempt, expiresAt, serial, canonical, argsHash] = JSON.parse(
      value.slice(0, end),
    )
    return { legacy, canonical, attempt, expiresAt, serial, argsHash, outcome: value.slice(end) }
  }
}

/** No idempotency key has a NUL. */
function deadLetterKey(key: string): string {
  return `${key}\0`
}
