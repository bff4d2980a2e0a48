// The entities of one partition that wait for their next attempt. A pause goes by the wall clock, which a test skips
// and holds. If that clock is set back by more than the pause, the pause ends after its length.
import type { Task } from '../engine/program/program.ts'
import type { Mailbox, Mailboxes } from '../entity/mailbox/mailboxes.ts'
import type { Retry } from '../entity/settings.ts'

const BACKOFF_MS_MAX = 30_000
/** Between two searches for pauses that the wall clock has ended. */
const SEARCH_MS = 250
/** Timers and the wall clock may disagree by this much. */
const EARLY_MS_MAX = 10

/** Pauses by mailbox. */
export class RetryPauses {
  readonly #task: Task
  readonly #mailboxes: Mailboxes
  readonly #pauses = new Map<Mailbox, { readonly until: number; cancel(): void }>()
  #searchAt = 0

  constructor(task: Task, mailboxes: Mailboxes) {
    this.#task = task
    this.#mailboxes = mailboxes
    task.signal.addEventListener('abort', () => {
      for (const { cancel } of this.#pauses.values()) cancel()
    })
  }

  get count(): number {
    return this.#pauses.size
  }

  /** When the first one ends; infinite without one. */
  get nextAt(): number {
    let next = Number.POSITIVE_INFINITY
    for (const { until } of this.#pauses.values()) next = Math.min(next, until)
    return next
  }

  /** After a failed attempt, which is counted. */
  begin(mailbox: Mailbox, { backoffMs }: Retry): void {
    const { doors } = this.#task.client
    const pauseMs = Math.min(
      backoffMs * 2 ** Math.min(mailbox.first.attempts - 1, 32),
      Math.max(backoffMs, BACKOFF_MS_MAX),
    )
    const until = doors.clock.timestamp() + pauseMs
    const wait = (ms: number): void => {
      const cancel = doors.timer(ms, () => {
        const leftMs = until - doors.clock.timestamp()
        if (leftMs > EARLY_MS_MAX && leftMs <= pauseMs) wait(leftMs)
        else this.end(mailbox)
      })
      this.#pauses.set(mailbox, { until, cancel })
    }
    wait(pauseMs)
  }

  /** Has the next attempt made now, if the mailbox is paused. */
  end(mailbox: Mailbox): void {
    if (!this.remove(mailbox)) return
    this.#mailboxes.makeReady(mailbox)
    this.#task.wake()
  }

  /** Returns whether the mailbox was paused. It is not ready afterwards. */
  remove(mailbox: Mailbox): boolean {
    this.#pauses.get(mailbox)?.cancel()
    return this.#pauses.delete(mailbox)
  }

  endDue(now: number): void {
    if (this.#pauses.size === 0) return
    const at = this.#task.client.doors.clock.now()
    if (at < this.#searchAt) return
    this.#searchAt = at + SEARCH_MS
    for (const [mailbox, { until }] of this.#pauses) if (until <= now) this.end(mailbox)
  }
}
