// How idle and how late a worker's event loop has been. It uses a timer that the worker has anyway.
import { performance } from 'node:perf_hooks'
import type { LoopLoad } from '../inspection/reports.ts'

const WINDOW_MS = 60_000

interface Tick {
  readonly at: number
  readonly idleMs: number
  readonly delayMs: number
}

/** Measures the last minute of this thread's event loop. */
export class LoopMeter {
  readonly #intervalMs: number
  readonly #ticks: Tick[] = []

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs
    this.tick()
  }

  /** To be called by an interval timer. */
  tick(): void {
    const at = performance.now()
    const delayMs = Math.max(0, at - (this.#ticks.at(-1)?.at ?? at) - this.#intervalMs)
    const count = this.#ticks.push({ at, idleMs: performance.eventLoopUtilization().idle, delayMs })
    if (count * this.#intervalMs > WINDOW_MS) this.#ticks.shift()
  }

  read(): LoopLoad {
    const { at, idleMs } = this.#ticks[0] as Tick
    const idleRatio = (performance.eventLoopUtilization().idle - idleMs) / (performance.now() - at)
    return { idleRatio, delaysMs: this.#ticks.slice(1).map(({ delayMs }) => delayMs) }
  }
}
