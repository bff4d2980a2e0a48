// What one call of a durable actor has done to its timers, children and watches, so that a refusal can take it back.
import type { MessageTimer } from './message-timer.ts'

/** The changes of one call. Few calls are refused, so it only lists them until then. */
export class UndoLog {
  readonly undos: (() => void)[] = []
  readonly setTimers: MessageTimer[] = []
  /** An entry for each cancel. */
  readonly canceledTimers: MessageTimer[] = []

  undo(): void {
    for (const timer of this.setTimers) timer.stop()
    for (const timer of this.canceledTimers) timer.resume()
    const staying = new Set(this.canceledTimers.filter(({ isCanceled }) => !isCanceled))
    // A program that sets a timer anew has overwritten its handle of the timer that now stays.
    for (const timer of this.setTimers.toReversed()) {
      timer.standsFor = staying.values().find((it) => it.hasSameMessage(timer))
      if (timer.standsFor !== undefined) staying.delete(timer.standsFor)
    }
    for (const undo of this.undos.toReversed()) undo()
  }
}
