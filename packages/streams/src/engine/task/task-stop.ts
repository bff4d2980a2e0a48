// The clean stop of one task. The partitions of a stop end together, as a handler of one may wait for another:
//
//   drain(ms) ──▶ the logic finishes what is running ──▶ reported as drained ──▶ end() ──▶ the last commit
import type { Logic, Task } from '../program/program.ts'

/** What an actor has asked of its task. */
export class TaskStop {
  /** Set by the task. */
  onChange: (() => void) | undefined
  /** Whether the task has yet to look at the last request. */
  isUnnoticed = false
  readonly #report: () => void
  #timeoutMs: number | undefined
  #endsAt: number | undefined
  #isEndWanted = false
  #isReported = false

  /** `report` is called once, when the task has nothing left to finish. */
  constructor(report: () => void) {
    this.#report = report
  }

  get hasBegun(): boolean {
    return this.#timeoutMs !== undefined
  }

  /** A further call can only shorten the time. */
  drain(timeoutMs: number): void {
    this.#timeoutMs = timeoutMs
    this.isUnnoticed = true
    this.onChange?.()
  }

  end(): void {
    this.#isEndWanted = true
    if (this.hasBegun) this.onChange?.()
    else this.drain(0)
  }

  /** Also for a task that has ended in another way. */
  drained(): void {
    if (this.#isReported || !this.hasBegun) return
    this.#isReported = true
    this.#report()
  }

  /** Called between steps: whether the task makes its last commit now. */
  mayEnd(logic: Logic, task: Pick<Task, 'client' | 'wake'>): boolean {
    if (this.#timeoutMs === undefined) return false
    const now = task.client.doors.clock.now()
    if (this.#endsAt === undefined) {
      logic.drain?.()
      task.wake()
    }
    if (this.#endsAt === undefined || this.isUnnoticed)
      this.#endsAt = Math.min(this.#endsAt ?? Number.POSITIVE_INFINITY, now + this.#timeoutMs)
    this.isUnnoticed = false
    if (logic.drain === undefined || now >= this.#endsAt) return true
    task.wake(this.#endsAt - now)
    if (this.#isEndWanted) logic.end?.()
    if (logic.isDrained === false) return false
    this.drained()
    return this.#isEndWanted
  }
}
