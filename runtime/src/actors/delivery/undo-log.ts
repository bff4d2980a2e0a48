// What one call of a durable actor has done to its timers, children and watches, so that a refusal can take it back.
import { isDeepStrictEqual } from 'node:util'

/** What the log uses of a timer. */
export interface LoggedTimer {
  /** What it sends. */
  readonly order: { readonly message: string; readonly args: unknown }
  readonly isCanceled: boolean
  /** If a refused call has set this timer in place of another, its handle cancels that other timer. */
  standsFor: LoggedTimer | undefined
  cancel(): void
  stop(): void
  resume(): void
}

/** The changes of one call. Few calls are refused, so it only lists them until then. */
export class UndoLog {
  readonly undos: (() => void)[] = []
  readonly setTimers: LoggedTimer[] = []
  /** An entry for each cancel. */
  readonly canceledTimers: LoggedTimer[] = []

  undo(): void {
    for (const timer of this.setTimers) timer.stop()
    for (const timer of this.canceledTimers) timer.resume()
    const staying = new Set(this.canceledTimers.filter(({ isCanceled }) => !isCanceled))
    // A program that sets a timer anew has overwritten its handle of the timer that now stays.
    for (const timer of this.setTimers.toReversed()) {
      timer.standsFor = staying.values().find((it) => haveSameMessage(it, timer))
      if (timer.standsFor !== undefined) staying.delete(timer.standsFor)
    }
    for (const undo of this.undos.toReversed()) undo()
  }
}

function haveSameMessage({ order: one }: LoggedTimer, { order: other }: LoggedTimer): boolean {
  return one.message === other.message && isDeepStrictEqual(one.args, other.args)
}
