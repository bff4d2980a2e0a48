// The entities of one partition that wait for other code. All their messages are spilled, so they take neither room
// nor concurrency from the others.
import type { Store } from '@actorlog/stateful-engine/program'
import { decodeValue, encodeValue } from '@actorlog/stateful-engine/state'
import { HELD, HOLD_END, type Hold, holdKey } from '../store/records.ts'
import { Schedule } from '../store/schedule.ts'
import type { Mail } from './mail.ts'
import type { Mailbox, Mailboxes } from './mailboxes.ts'

const ENDS_MAX = 256

/** Holds by id. */
export class Holds {
  count: number
  readonly #store: Store
  readonly #mailboxes: Mailboxes
  readonly #ends: Schedule

  /** This owner may have the code that they wait for, so each gets another attempt. */
  constructor(store: Store, mailboxes: Mailboxes) {
    this.#store = store
    this.#mailboxes = mailboxes
    this.#ends = new Schedule(store, HOLD_END)
    const stored = store.range(HELD, Number.POSITIVE_INFINITY)
    this.count = stored.length
    for (const [, { value }] of stored) this.release(decodeValue<Hold>(value))
  }

  /** When the first one ends. */
  get nextAt(): number {
    return this.#ends.nextAt
  }

  of(id: string): Hold | undefined {
    return this.count === 0 ? undefined : this.#get(holdKey(id))
  }

  list(limit: number): Hold[] {
    return this.#store.range(HELD, limit).map(([, { value }]) => decodeValue<Hold>(value))
  }

  add(mailbox: Mailbox, hold: Hold): void {
    const key = holdKey(hold.id)
    this.#mailboxes.close(mailbox)
    this.#store.put(key, { value: encodeValue(hold) })
    if (hold.until !== null) this.#ends.add(hold.until, hold.sequence, key)
    this.count++
  }

  /** As `Mailboxes.add`, for an entity that may be held. */
  deliver(mail: Mail, isAwaited: boolean): void {
    if (mail.isRead !== true && this.of(mail.id) !== undefined) this.#mailboxes.spill(mail)
    else this.#mailboxes.add(mail, isAwaited)
  }

  /** The entity's first message is attempted again. Without `isQueued`, the caller opens its mailbox. */
  release({ id, until, sequence }: Hold, isQueued = true): void {
    this.#store.delete(holdKey(id))
    if (until !== null) this.#ends.remove(until, sequence)
    this.count--
    if (isQueued) this.#mailboxes.reopen(id)
  }

  /** Releases some of those whose time is up; returns whether there were any. */
  expire(now: number): boolean {
    if (this.count === 0) return false
    const keys = this.#ends.takeDue(now, ENDS_MAX)
    for (const key of keys) {
      const hold = this.#get(key)
      if (hold !== undefined) this.release(hold)
    }
    return keys.length > 0
  }

  #get(key: string): Hold | undefined {
    const stored = this.#store.get(key)
    return stored && decodeValue<Hold>(stored.value)
  }
}
