// Has a thread read its rings whenever another thread has written to one. In between, it sleeps on Node's event loop.
import { Sleeper } from 'sharedarraybuffer-ringbuffer'
import type { PeerLoop } from './peers.ts'

/** The loop of one thread. It does not keep the event loop alive. */
export class PollLoop implements PeerLoop {
  readonly beat: () => void
  readonly #sleeper: Sleeper
  readonly #poll: () => void
  #immediate: NodeJS.Immediate | undefined
  #isClosed = false

  constructor(word: Int32Array, poll: () => void, beat: () => void) {
    this.#sleeper = new Sleeper(word)
    this.#poll = poll
    this.beat = beat
  }

  pollSoon(): void {
    if (this.#isClosed) return
    this.#immediate ??= setImmediate(() => {
      this.#immediate = undefined
      this.#turn()
    })
  }

  close(): void {
    this.#isClosed = true
    clearImmediate(this.#immediate)
    this.#sleeper.close()
  }

  readonly #turn = (): void => {
    this.#sleeper.take()
    try {
      this.#poll()
    } catch (error) {
      // The process may live on through a listener of `uncaughtException`, and further frames are waiting.
      this.pollSoon()
      throw error
    }
    if (!this.#isClosed && !this.#sleeper.arm(this.#turn)) this.pollSoon()
  }
}
