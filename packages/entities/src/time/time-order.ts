// Keeps each entity's messages and timers in the order of their times. The intake takes them in that order, so only
// two things arrive behind their place: a timer that a late handler sets, and a message that a late handler sends.
import type { Store } from '@actorlog/stateful-engine/program'
import type { Mail } from '../mailbox/mail.ts'
import type { Mailbox, Mailboxes } from '../mailbox/mailboxes.ts'
import { numberedKey, numbersIn, OVERDUE, overduePrefix } from '../store/records.ts'

/**
 * The time of a partition, and the moves within its mailboxes. Each follows from what is stored, so a new owner repeats
 * it.
 */
export class TimeOrder {
  /** The time of the message or timer that was taken last. */
  time: number
  readonly #store: Store
  readonly #mailboxes: Mailboxes
  /** The timers that are noted. */
  #count: number

  constructor(store: Store, mailboxes: Mailboxes, time: number) {
    this.time = time
    this.#store = store
    this.#mailboxes = mailboxes
    this.#count = store.range(OVERDUE, Number.POSITIVE_INFINITY).length
  }

  /** Notes a timer that was added behind messages which may be later. */
  noteTimer({ id, sequence }: Mail, dueAt: number): void {
    this.#store.put(numberedKey(overduePrefix(id), dueAt, sequence), { value: '-' })
    this.#count++
  }

  /** The timer's message is done. */
  forgetTimer({ id, sequence, time = 0 }: Mail): void {
    if (this.#count > 0) this.#forget(numberedKey(overduePrefix(id), time, sequence))
  }

  /** Before an attempt: puts a timer first that was due before the first message. */
  moveTimerAhead(mailbox: Mailbox): void {
    const { id, time = Number.POSITIVE_INFINITY, isRead } = mailbox.first
    if (this.#count === 0 || isRead === true) return
    const prefix = overduePrefix(id)
    for (;;) {
      const key = this.#store.range(prefix, 1)[0]?.[0]
      if (key === undefined) return
      const [dueAt = 0, sequence = 0] = numbersIn(key, prefix)
      if (dueAt > time || this.#mailboxes.moveToFront(mailbox, sequence)) return
      this.#forget(key)
    }
  }

  /**
   * Before the first attempt at a timer: puts a message first that a handler would have sent before, had it been on
   * time. Only the oldest from any handler is looked at, since those of one sender keep their order.
   */
  moveMessageAhead(mailbox: Mailbox, dueAt: number): boolean {
    let mail = mailbox.fromHandlers === 0 ? undefined : mailbox.first.next
    while (mail !== undefined && mail.causedAt === undefined) mail = mail.next
    if (mail?.causedAt === undefined || mail.causedAt >= dueAt) return false
    mail.time = dueAt - 1
    return this.#mailboxes.moveToFront(mailbox, mail.sequence)
  }

  #forget(key: string): void {
    if (this.#store.get(key) === undefined) return
    this.#store.delete(key)
    this.#count--
  }
}
