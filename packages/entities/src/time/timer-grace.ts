// Lets an overdue timer wait for the messages of other entities that are catching up too. Otherwise a time limit would
// expire after every downtime before the entity whose answer it waits for has had its turn.
import type { Task } from '@actorlog/stateful-engine/program'
import type { Mailbox, Mailboxes } from '../mailbox/mailboxes.ts'
import { isRepeating, type StoredTimer } from '../store/records.ts'

/** Entities whose wait ends together. */
interface Group {
  /** By the monotonic clock. */
  readonly endsAt: number
  /** All that was stored in the inbox before this time is taken first. */
  readTo: number
  readonly mailboxes: Set<Mailbox>
}

/** A shorter timer is no limit on what other entities do. */
const DELAY_MS_MIN = 1000
const GROUP_MS = 250

/** The entities of one partition whose first message is such a timer. */
export class TimerGrace {
  readonly #task: Task
  readonly #mailboxes: Mailboxes
  readonly #graceMs: number
  readonly #startedAt: number
  /** For the timers that were due before this owner began; undefined when it has ended. */
  #ofStart: Group | undefined
  /** By `readTo` at their beginning. */
  readonly #groups = new Map<number, Group>()
  readonly #groupOf = new Map<Mailbox, Group>()
  /** The first messages whose wait is over. */
  readonly #waited = new WeakSet<object>()

  constructor(task: Task, mailboxes: Mailboxes, graceMs: number) {
    const { clock } = task.client.doors
    this.#task = task
    this.#mailboxes = mailboxes
    this.#graceMs = graceMs
    this.#startedAt = clock.timestamp()
    const readTo = this.#startedAt + graceMs
    this.#ofStart = { endsAt: clock.now() + graceMs, readTo, mailboxes: new Set() }
  }

  get count(): number {
    return this.#groupOf.size
  }

  /** Returns whether the timer, which is first in the mailbox, has to wait. The mailbox is ready again afterwards. */
  delays(mailbox: Mailbox, timer: StoredTimer): boolean {
    if (this.#graceMs === 0 || isRepeating(timer) || this.#waited.has(mailbox.first)) return false
    const { dueAt, delayMs = DELAY_MS_MIN, notBefore } = timer
    const ofStart = dueAt < this.#startedAt && delayMs >= DELAY_MS_MIN ? this.#ofStart : undefined
    const group =
      notBefore !== undefined && notBefore > (ofStart?.readTo ?? 0)
        ? this.#groupUntil(notBefore)
        : ofStart
    if (group === undefined) return false
    if (group === ofStart) this.#groups.set(0, group)
    group.mailboxes.add(mailbox)
    this.#groupOf.set(mailbox, group)
    this.#mailboxes.suspend(mailbox)
    return true
  }

  has(mailbox: Mailbox): boolean {
    return this.#groupOf.has(mailbox)
  }

  /** A message has come that may go ahead of the timer. */
  resume(mailbox: Mailbox): void {
    if (this.#groupOf.get(mailbox)?.mailboxes.delete(mailbox) !== true) return
    this.#groupOf.delete(mailbox)
    this.#mailboxes.resume(mailbox)
  }

  /** Ends the waits that are over. `isReading`: the inbox is being read, so it can be waited for. */
  endDue(now: number, isReading: boolean): void {
    if (this.#groups.size === 0) return
    const task = this.#task
    const at = task.client.doors.clock.now()
    for (const [key, group] of this.#groups) {
      if (at < group.endsAt) {
        task.wake(group.endsAt - at)
        continue
      }
      group.readTo = Math.min(group.readTo, now)
      if (isReading && task.inputs[0]?.hasReachedTime(group.readTo) === false) continue
      this.#groups.delete(key)
      if (group === this.#ofStart) this.#ofStart = undefined
      for (const mailbox of group.mailboxes) {
        this.#waited.add(mailbox.first)
        this.resume(mailbox)
      }
    }
  }

  #groupUntil(time: number): Group {
    const { clock } = this.#task.client.doors
    const readTo = Math.ceil(time / GROUP_MS) * GROUP_MS
    const endsAt = clock.now() + Math.min(readTo - clock.timestamp(), this.#graceMs)
    const group = this.#groups.get(readTo) ?? { endsAt, readTo, mailboxes: new Set() }
    this.#groups.set(readTo, group)
    return group
  }
}
