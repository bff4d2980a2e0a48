// The entities of one partition that wait for other code. All their messages are spilled, so they take neither room
// nor concurrency from the others.
import type { Store } from '../../engine/program/program.ts'
import { decodeValue, encodeValue } from '../../state/values.ts'
import { HELD, HOLD_END, type Hold, holdKey } from '../store/records.ts'
import { Schedule } from '../store/schedule.ts'
import type { Mailbox, Mailboxes } from './mailboxes.ts'
import type { SpilledMail } from './spilled-mail.ts'

const ENDS_MAX = 256

/** Holds by id. */
export class Holds {
  count: number
  readonly #store: Store
  readonly #mailboxes: Mailboxes
  readonly #spilled: SpilledMail
  readonly #ends: Schedule

  /** This owner may have the code that they wait for, so each gets another attempt. */
  constructor(store: Store, mailboxes: Mailboxes, spilled: SpilledMail) {
    this.#store = store
    this.#mailboxes = mailboxes
    this.#spilled = spilled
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

  add(mailbox: Mailbox, hold: Hold): void {
    const key = holdKey(hold.id)
    this.#mailboxes.close(mailbox)
    this.#store.put(key, { value: encodeValue(hold) })
    if (hold.until !== null) this.#ends.add(hold.until, hold.sequence, key)
    this.count++
  }

  /** The entity's first message is attempted again. */
  release({ id, until, sequence }: Hold): void {
    this.#store.delete(holdKey(id))
    if (until !== null) this.#ends.remove(until, sequence)
    this.count--
    // A release without holds may have taken its messages up in between.
    if (this.#mailboxes.of(id) === undefined) this.#spilled.queue(id)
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
