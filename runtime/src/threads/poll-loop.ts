// Has a thread read its rings whenever another thread has written to one. In between, it sleeps on Node's event loop.

import { availableParallelism } from 'node:os'
import { performance } from 'node:perf_hooks'
import timers from 'node:timers'
import { Sleeper } from 'sharedarraybuffer-ringbuffer'
import { Wakefulness } from './wakefulness.ts'

const HAS_SEVERAL_CORES = availableParallelism() > 1
/** Taken before a test installs fake timers, which would count these turns among its own. */
const nextTurn = timers.setImmediate

/** The loop of one thread. It does not keep the event loop alive. */
export class PollLoop {
  readonly #sleeper: Sleeper
  readonly #poll: () => void
  readonly #wakefulness = new Wakefulness()
  #immediate: NodeJS.Immediate | undefined
  #isClosed = false
  #isLookDue = false

  constructor(word: Int32Array, poll: () => void) {
    this.#sleeper = new Sleeper(word)
    this.#poll = poll
  }

  pollSoon(): void {
    if (this.#isClosed || this.#immediate !== undefined) return
    this.#immediate = setImmediate(this.#turnIfDue)
    // A fake timer may never fire, and nothing else wakes the loop now. Either function may be the fake, since a test
    // can also load this module under fake timers.
    if (setImmediate !== nextTurn) nextTurn(this.#turnIfDue)
  }

  close(): void {
    this.#isClosed = true
    clearImmediate(this.#immediate)
    this.#sleeper.close()
  }

  readonly #turnIfDue = (): void => {
    if (this.#isClosed || this.#immediate === undefined) return
    this.#immediate = undefined
    this.#turn()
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
    const mayStayAwake = HAS_SEVERAL_CORES && setImmediate === nextTurn
    if (mayStayAwake && this.#wakefulness.afterTurn(performance.now())) this.#lookSoon()
    else this.#sleep()
  }

  /** Keeps the event loop turning, and reads the state word without being woken. */
  #lookSoon(): void {
    if (!this.#isLookDue) nextTurn(this.#look)
    this.#isLookDue = true
  }

  readonly #look = (): void => {
    this.#isLookDue = false
    if (this.#isClosed) return
    const hasFrames = this.#sleeper.take() !== 0
    const staysAwake = this.#wakefulness.afterLook(performance.now(), hasFrames)
    if (hasFrames) this.#turn()
    else if (staysAwake) this.#lookSoon()
    else this.#sleep()
  }

  #sleep(): void {
    if (!this.#isClosed && !this.#sleeper.arm(this.#turn)) this.pollSoon()
  }
}
