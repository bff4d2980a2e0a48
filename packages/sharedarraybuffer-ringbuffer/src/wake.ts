// Sleep and wake-up over one 32-bit state word per consumer thread, shared by all its producers: one bit per source,
// and a SLEEP bit. No wake-up is lost, because the producer publishes before it reads the word, and the consumer
// clears the word before it reads the rings; `interleaving.slow.test.ts` tries every order.
//
//   producer:  store TAIL → bit already set? done : or(word, bit) === SLEEP ? notify : done
//   consumer:  exchange(word, 0) → poll the rings named → … → compareExchange(word, 0, SLEEP) → wait

/** Set in the state word while its consumer sleeps or is about to. */
const SLEEP = 1 << 30
/** The number of sources per state word: bits 0 to 29. */
export const SOURCES_MAX = 30

/** Allocates one state word with 128 bytes to itself, against false sharing. */
export function createStateWord(): Int32Array {
  return new Int32Array(new SharedArrayBuffer(128))
}

/** A source's handle on a consumer's state word: signals that there is data to read (or space to write). */
export class Waker {
  readonly #word: Int32Array
  readonly #bit: number
  /** How often a sleeping thread had to be notified: the expensive case, 3 to 6 µs. */
  wokenCount = 0

  constructor(word: Int32Array, source: number) {
    if (!Number.isInteger(source) || source < 0 || source >= SOURCES_MAX) {
      throw new RangeError(`source must be an integer in [0, ${SOURCES_MAX}), not ${source}`)
    }
    this.#word = word
    this.#bit = 1 << source
  }

  /** Sets the source's bit and wakes the consumer if it sleeps. Call it after publishing. */
  wake(): void {
    // The bit is still set: the consumer has not read the rings since, and will see what we just published.
    if ((Atomics.load(this.#word, 0) & this.#bit) !== 0) return
    // Only the first source to signal a sleeping consumer notifies it.
    if (Atomics.or(this.#word, 0, this.#bit) !== SLEEP) return
    this.wokenCount++
    Atomics.notify(this.#word, 0, 1)
  }
}

/** The consumer's side of its state word. A thread sleeps either in `arm` (event loop) or in `wait` (blocking). */
export class Sleeper {
  readonly #word: Int32Array
  // A waitAsync is pending. It may outlive several turns, run by timers and sockets; further ones would pile up.
  #isArmed = false
  #isClosed = false

  constructor(word: Int32Array) {
    this.#word = word
  }

  /** The sources signaled since the last call, one bit each. Read their rings after this call, not before. */
  take(): number {
    // A plain load is cheaper than the exchange, and often nothing was signaled.
    if (Atomics.load(this.#word, 0) === 0) return 0
    return Atomics.exchange(this.#word, 0, 0) & ~SLEEP
  }

  /** Sets the bits of sources again that were taken but not drained, so that the next `take` returns them. */
  putBack(sources: number): void {
    Atomics.or(this.#word, 0, sources)
  }

  /**
   * Goes to sleep on the event loop; `onWake` runs once when a source signals. Returns false if a source has already
   * signaled: poll again instead. The pending wait does not keep the event loop alive, so a thread with nothing else
   * to do must hold a handle of its own.
   */
  arm(onWake: () => void): boolean {
    if (!this.#fallAsleep()) return false
    if (this.#isArmed) return true
    const waiting = Atomics.waitAsync(this.#word, 0, SLEEP)
    if (!waiting.async) return false
    this.#isArmed = true
    waiting.value.then(() => {
      this.#isArmed = false
      if (!this.#isClosed) onWake()
    })
    return true
  }

  /** Blocks the thread until a source signals or `timeoutMs` has passed; returns immediately if one already has. */
  wait(timeoutMs: number = Number.POSITIVE_INFINITY): void {
    if (!this.#fallAsleep()) return
    Atomics.wait(this.#word, 0, SLEEP, timeoutMs)
  }

  /** Cancels a pending wait; `onWake` is not called afterwards. */
  close(): void {
    this.#isClosed = true
    Atomics.notify(this.#word, 0)
  }

  /** Sets SLEEP unless a source has signaled. A SLEEP left over from a wait that timed out serves as well. */
  #fallAsleep(): boolean {
    const was = Atomics.compareExchange(this.#word, 0, 0, SLEEP)
    return was === 0 || was === SLEEP
  }
}
