// Slows down a loop of awaited tells by the size of their values: a mailbox of 1,024 large messages would fill the
// memory. The messages themselves leave at once; only the promise of a tell waits.

const LIMIT_BYTES = 32 * 1024 * 1024
/** A receiver that finishes nothing for this long may be waiting for the sender, so the limit is doubled. */
const STALL_MS = 2000

/** The large messages of one channel that have not been handled. */
export class UnhandledBytes {
  #bytes = 0
  #count = 0
  #limitBytes = LIMIT_BYTES
  #pause: { promise: Promise<void>; resolve: () => void; timer: NodeJS.Timeout } | undefined

  add(sizeBytes: number): void {
    this.#bytes += sizeBytes
    this.#count++
  }

  remove(sizeBytes: number): void {
    this.#bytes -= sizeBytes
    this.#count--
    this.#limitBytes = LIMIT_BYTES
    if (this.#isOver()) this.#pause?.timer.refresh()
    else this.release()
  }

  /** Resolves after `accepted`, once the bytes are within the limit. */
  after(accepted: Promise<void>): Promise<void> {
    return this.#isOver() ? accepted.then(() => this.#wait()) : accepted
  }

  /** Lets the waiting senders go on. */
  release(): void {
    clearTimeout(this.#pause?.timer)
    this.#pause?.resolve()
    this.#pause = undefined
  }

  /** One message may have any size. */
  #isOver(): boolean {
    return this.#count > 1 && this.#bytes > this.#limitBytes
  }

  #wait(): Promise<void> | undefined {
    if (this.#pause !== undefined || !this.#isOver()) return this.#pause?.promise
    let resolve = (): void => {}
    const promise = new Promise<void>((done) => {
      resolve = done
    })
    const stalled = (): void => {
      this.#limitBytes = 2 * this.#bytes
      this.release()
    }
    this.#pause = { promise, resolve, timer: setTimeout(stalled, STALL_MS) }
    return promise
  }
}
