// Makes messages of the timers that are due, and ends those timers when their messages are done.
import type { Clock } from '@actorlog/io-interfaces'
import { encodeValue } from '@actorlog/stateful-engine/state'
import type { Holds } from '../mailbox/holds.ts'
import type { Mailbox } from '../mailbox/mailboxes.ts'
import type { SpilledMail } from '../mailbox/spilled-mail.ts'
import type { Firing } from '../store/records.ts'
import type { Sequences } from '../store/sequences.ts'
import type { Timers } from '../store/timers.ts'
import type { TimeOrder } from './time-order.ts'

/** What due timers use. */
export interface DueTimersParts {
  readonly clock: Clock
  readonly timers: Timers
  readonly order: TimeOrder
  readonly holds: Pick<Holds, 'deliver'>
  readonly spilled: Pick<SpilledMail, 'has'>
  readonly sequences: Sequences
}

/** The timers of one partition, as its mailboxes see them. */
export class DueTimers {
  readonly #parts: DueTimersParts

  constructor(parts: DueTimersParts) {
    this.#parts = parts
  }

  get nextAt(): number {
    return this.#parts.timers.nextAt
  }

  /** Some of those that are due by `time`. `setter` is the mailbox whose handler has just set timers. */
  fire(time: number, setter?: Mailbox): void {
    const { timers, order, holds, spilled, sequences } = this.#parts
    for (const { id, firing, dueAt, trace } of timers.fire(time)) {
      const envelope = encodeValue(firing)
      const mail = { id, sequence: sequences.next(), envelope, trace, time: dueAt, attempts: 0 }
      if (id === setter?.name && (setter.count > 1 || spilled.has(id, setter.highest)))
        order.noteTimer(mail, dueAt)
      order.time = Math.max(order.time, dueAt)
      holds.deliver(mail, false)
    }
  }

  /** After a handler has set timers, and before its message is done: adds those that the partition has passed. */
  takeOverdue(mailbox: Mailbox): void {
    const { clock, timers, order } = this.#parts
    const time = Math.min(order.time, clock.timestamp())
    while (timers.nextAt <= time) this.fire(time, mailbox)
  }

  /** The first message, which is of this timer, is about to be done. Without `busyMs`, it does not repeat. */
  finish(mailbox: Mailbox, firing: Firing, busyMs: number | undefined): void {
    const { clock, timers, order } = this.#parts
    const { id } = mailbox.first
    if (busyMs === undefined) timers.cancel(id, firing.timer)
    else timers.finish(id, firing, busyMs, clock.timestamp())
    order.forgetTimer(mailbox.first)
    this.takeOverdue(mailbox)
  }
}
