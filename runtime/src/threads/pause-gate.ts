// A word in shared memory between a blocked thread and the one that paused it: requested, closed, or open again.
import type { Millis } from '@actorlog/io-interfaces'

const ASKED = 0
const CLOSED = 1
const OPEN = 2

/** The side that pauses a thread. */
export class PauseGate {
  readonly words: Int32Array = new Int32Array(new SharedArrayBuffer(4))

  /** Resolves once the thread is blocked, or the pause was canceled first. */
  async closed(): Promise<void> {
    await Atomics.waitAsync(this.words, 0, ASKED).value
  }

  open(): void {
    Atomics.store(this.words, 0, OPEN)
    Atomics.notify(this.words, 0)
  }
}

/** The thread's side: blocks until the gate opens, at most for `durationMs`; does not block if it is already open. */
export function waitAtGate(words: Int32Array, durationMs: Millis): void {
  if (Atomics.compareExchange(words, 0, ASKED, CLOSED) === OPEN) return
  Atomics.notify(words, 0)
  Atomics.wait(words, 0, CLOSED, durationMs)
}
