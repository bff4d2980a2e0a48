// Slows down a loop of awaited tells by the size of their values: a mailbox of 1,024 large messages would fill the
// memory. The messages themselves leave at once; only the promise of a tell waits.
//
// The receiver may itself be waiting for the sender, which must not become a deadlock. So each time that it finishes
// nothing for a while, a few more tells get through: one the first time, two the second, and so on.
import type { Clock, Millis } from '@actorlog/ports'

const LIMIT_BYTES = 32 * 1024 * 1024
const STALL_MS_MIN = 2000

interface Pause {
  readonly promise: Promise<void>
  readonly resolve: () => void
  timer: NodeJS.Timeout
}

/** The large messages of one channel that have not been handled. */
export class UnhandledBytes {
  readonly #clock: Clock
  #bytes = 0
  #count = 0
  #pause: Pause | undefined
  #progressAt: Millis = 0
  /** Longer for a receiver that has shown itself to be slow. */
  #stallMs: Millis = STALL_MS_MIN
  /** Since the receiver last finished a message. */
  #stalls = 0
  #passes = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  add(sizeBytes: number): void {
    if (this.#count++ === 0) this.#progressAt = this.#clock.now()
    this.#bytes += sizeBytes
  }

  remove(sizeBytes: number): void {
    this.#bytes -= sizeBytes
    this.#count--
    const now = this.#clock.now()
    this.#stallMs = Math.max(STALL_MS_MIN, 2 * (now - this.#progressAt))
    this.#progressAt = now
    this.#stalls = 0
    this.#passes = 0
    if (!this.#isOver()) return this.release()
    if (this.#pause === undefined) return
    clearTimeout(this.#pause.timer)
    this.#pause.timer = this.#watchForStall()
  }

  /** Resolves after `accepted`, once the bytes are within the limit. */
  after(accepted: Promise<void>): Promise<void> {
    return this.#isOver() && this.#passes-- <= 0 ? accepted.then(() => this.#wait()) : accepted
  }

  /** Lets the waiting senders go on. */
  release(): void {
    clearTimeout(this.#pause?.timer)
    this.#pause?.resolve()
    this.#pause = undefined
  }

  /** One message may have any size. */
  #isOver(): boolean {
    return this.#count > 1 && this.#bytes > LIMIT_BYTES
  }

  #wait(): Promise<void> | undefined {
    if (this.#pause !== undefined || !this.#isOver()) return this.#pause?.promise
    let resolve = (): void => {}
    const promise = new Promise<void>((done) => {
      resolve = done
    })
    this.#pause = { promise, resolve, timer: this.#watchForStall() }
    return promise
  }

  #watchForStall(): NodeJS.Timeout {
    return setTimeout(() => {
      this.#passes = this.#stalls++
      this.release()
    }, this.#stallMs)
  }
}
