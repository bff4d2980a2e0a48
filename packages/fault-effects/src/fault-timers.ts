// The timers behind everything that a fault holds back. Healing a fault runs its timers at once, in the order in which
// they were set.

type Cancel = () => void

/** The time that the timers run in, real or virtual, and what is known of the faults. */
export interface FaultTimerParts {
  later(ms: number, work: () => void): Cancel
  isHealed(fault: number): boolean
}

interface Timer {
  readonly fault: number
  readonly work: () => void
  readonly cancel: Cancel
}

/** The timers of one thread. */
export class FaultTimers {
  readonly #parts: FaultTimerParts
  readonly #timers = new Set<Timer>()

  constructor(parts: FaultTimerParts) {
    this.#parts = parts
  }

  /** Runs `work` after `ms`, or as soon as `fault` is healed; never within this call. */
  later(ms: number, work: () => void, fault?: number): Cancel {
    if (fault === undefined) return this.#parts.later(ms, work)
    if (this.#parts.isHealed(fault)) return this.#parts.later(0, work)
    const cancel = this.#parts.later(ms, () => {
      this.#timers.delete(timer)
      work()
    })
    const timer = { fault, work, cancel }
    this.#timers.add(timer)
    return () => {
      this.#timers.delete(timer)
      cancel()
    }
  }

  /** Called after a fault has been healed. */
  release(): void {
    for (const timer of this.#timers) {
      if (!this.#parts.isHealed(timer.fault)) continue
      this.#timers.delete(timer)
      timer.cancel()
      timer.work()
    }
  }
}
