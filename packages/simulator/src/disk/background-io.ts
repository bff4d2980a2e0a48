// Disk work that a broker's thread does not wait for. Each path takes effect in an event of its own, and the broker
// hears of the end in a later one: a crash or a power failure can come before, between and after them.
import type { FileError, Random } from '@actorlog/io-interfaces'
import type { Kernel } from '../world/kernel.ts'

type Done = (error: FileError | undefined) => void

const US_PER_MS = 1000
const USUAL_US_MIN = 50
const USUAL_US_MAX = 1_500
/** A sync sometimes waits for the writes of other processes. */
const LONG_RATE = 0.03
const LONG_US_MAX = 40_000

/** What background work needs from its broker. */
export interface BackgroundOptions {
  readonly kernel: Pick<Kernel, 'plan'>
  readonly random: Random
  /** False once the broker is down: its remaining work is dropped. */
  readonly isOpen: () => boolean
  /** Runs a callback on the broker's thread, which may be paused. */
  readonly deliver: (callback: () => void) => void
}

/** The background work of one broker until its next restart. */
export class BackgroundIo {
  readonly #options: BackgroundOptions
  /** The time that faults have added to the current step; undefined outside of steps. */
  #slowMs: number | undefined
  /** The steps that a fault has made slow, and that have not ended. */
  #slowSteps = 0

  constructor(options: BackgroundOptions) {
    this.#options = options
  }

  /** A slow step takes its time, even if the fault is over. */
  get isHeldUp(): boolean {
    return this.#slowSteps > 0 && this.#options.isOpen()
  }

  /** Performs `step` for one path after another, until one fails. */
  start(paths: readonly string[], step: (path: string, ended: Done) => void, done: Done): void {
    const next = (index: number, error: FileError | undefined, slowMs: number): void =>
      this.#later(slowMs, () => {
        const path = paths[index]
        if (path === undefined || error !== undefined) {
          this.#options.deliver(() => this.#options.isOpen() && done(error))
          return
        }
        this.#slowMs = 0
        step(path, (failure) => next(index + 1, failure, this.#slowMs ?? 0))
        this.#slowMs = undefined
      })
    next(0, undefined, 0)
  }

  /** Makes the current step take longer; false if there is none, so that the slow call blocks the thread. */
  delay(ms: number): boolean {
    if (this.#slowMs === undefined) return false
    this.#slowMs += ms
    return true
  }

  #later(slowMs: number, run: () => void): void {
    const { kernel, random, isOpen } = this.#options
    const usMax = random.next() < LONG_RATE ? LONG_US_MAX : USUAL_US_MAX
    const us = USUAL_US_MIN + random.below(usMax) + Math.ceil(slowMs * US_PER_MS)
    if (slowMs > 0) this.#slowSteps++
    kernel.plan(us, () => {
      if (slowMs > 0) this.#slowSteps--
      if (isOpen()) run()
    })
  }
}
