// Takes the records of the inbox and the timers that are due, in the order of their times. A timer waits until all that
// was stored before its time is taken, so it overtakes nothing after a downtime or in a backlog.
import type { Task } from '@actorlog/stateful-engine/program'
import type { Mailboxes } from '../mailbox/mailboxes.ts'
import type { Idempotency } from '../store/idempotency.ts'
import type { TakenBatches } from '../store/taken-batches.ts'
import type { DueTimers } from '../time/due-timers.ts'
import type { InboxClock } from '../time/inbox-clock.ts'
import type { TimeOrder } from '../time/time-order.ts'
import type { Admission } from './admission.ts'

/** What the intake uses. */
export interface IntakeParts {
  readonly task: Task
  readonly inboxClock: InboxClock
  readonly takenBatches: TakenBatches
  readonly dueTimers: DueTimers
  readonly order: TimeOrder
  readonly idempotency: Idempotency
  readonly mailboxes: Pick<Mailboxes, 'has'>
  readonly admission: Admission
}

/** Idempotency keys are deleted in steps, as each may need a request to the cluster. */
const EXPIRY_STEP_MS = 1000
const MARKERS_EVERY_MS = 1000

/** The way into one partition. */
export class Intake {
  readonly #parts: IntakeParts
  /** By the monotonic clock. */
  #markersAt = 0

  constructor(parts: IntakeParts) {
    this.#parts = parts
  }

  /** When a timer or an idempotency key is due next. */
  get nextAt(): number {
    return Math.min(this.#parts.dueTimers.nextAt, this.#expiryAt())
  }

  /** Returns whether it has done anything. */
  step(now: number): boolean {
    const hasExpired = this.#expireKeys(now)
    return this.#take(now) || hasExpired
  }

  /** Later processors wait until the offset has reached the end of the inbox, where an aborted tell may be. */
  passMarkers(): void {
    const { task } = this.#parts
    const now = task.client.doors.clock.now()
    if (now < this.#markersAt) return task.wake(this.#markersAt - now)
    this.#markersAt = now + MARKERS_EVERY_MS
    task.inputs[0]?.passMarkers()
  }

  #take(now: number): boolean {
    const { task, dueTimers, order, inboxClock, takenBatches, admission } = this.#parts
    const [input] = task.inputs
    if (input === undefined) return false
    const record = input.peek()
    const time = record && inboxClock.timeOf(record, input, order.time, now)
    if (record === undefined) inboxClock.idle(input, now)
    const { nextAt } = dueTimers
    if (time !== undefined && nextAt <= time) dueTimers.fire(time)
    else if (nextAt <= now && input.hasReachedTime(nextAt)) dueTimers.fire(nextAt)
    else if (record === undefined || time === undefined) return false
    else {
      const batch = input.producerBatch
      input.take()
      order.time = time
      if (batch === undefined || !takenBatches.isRepeat(batch, record.offset, time))
        admission.accept(record, time)
    }
    return true
  }

  #expiryAt(): number {
    return Math.ceil(this.#parts.idempotency.nextAt / EXPIRY_STEP_MS) * EXPIRY_STEP_MS
  }

  /** A call that repeats a key in time must find it, however late it is handled. */
  #expireKeys(now: number): boolean {
    const { task, idempotency, mailboxes, order } = this.#parts
    const at = this.#expiryAt()
    if (at > now || (at > order.time && task.inputs[0]?.hasReachedTime(at) === false)) return false
    return idempotency.expire(at, (id) => (mailboxes.has(id) ? now : undefined))
  }
}
