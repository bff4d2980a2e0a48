// What one call of a durable actor has done to its timers, children and watches, so that a refusal can take it back.
import type { MessageTimer } from './message-timer.ts'

/** The changes of one call. */
export class UndoLog {
  readonly #undos: (() => void)[] = []
  readonly #set = new Set<MessageTimer>()
  /** The timers of earlier calls. */
  readonly #canceled = new Set<MessageTimer>()

  add(undo: () => void): void {
    this.#undos.push(undo)
  }

  timerSet(timer: MessageTimer): void {
    this.#set.add(timer)
  }

  /** Just before the cancel. */
  timerCanceled(timer: MessageTimer): void {
    if (this.#set.delete(timer)) return
    if (!timer.isCanceled) this.#canceled.add(timer)
    this.add(() => timer.resume())
  }

  undo(): void {
    for (const timer of this.#set) {
      timer.stop()
      // A program that sets a timer anew has overwritten its handle of the timer that now stays.
      timer.standsFor = this.#canceled.values().find((it) => it.hasSameMessage(timer))
      if (timer.standsFor !== undefined) this.#canceled.delete(timer.standsFor)
    }
    for (const undo of this.#undos.toReversed()) undo()
  }
}
