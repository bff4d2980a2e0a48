// Samples a system from its start, so that its page shows the minutes before it was opened.

import type { SystemCharts } from '@actorlog/console'
import type { SystemView } from '@actorlog/runtime/actors'
import { Series } from '../console/series.ts'

const PAUSE_MS = { min: 1000, max: 30_000 }
/** A view of many actors holds up their threads, so the pause is so many times as long as the view took. */
const PAUSE_FACTOR = 20

/** One for each system with a page. */
export class SystemSampler {
  readonly #inspect: () => Promise<SystemView>
  readonly #handled = new Series()
  readonly #waiting = new Series()
  readonly #load = new Series()
  #last: { readonly at: number; readonly handled: number } | undefined
  #timer: NodeJS.Timeout | undefined
  #isClosed = false

  constructor(inspect: () => Promise<SystemView>) {
    this.#inspect = inspect
    void this.#sample()
  }

  get charts(): SystemCharts {
    return { handled: this.#handled.list(), waiting: this.#waiting.list(), load: this.#load.list() }
  }

  close(): void {
    this.#isClosed = true
    clearTimeout(this.#timer)
  }

  async #sample(): Promise<void> {
    const beganAt = performance.now()
    const view = await this.#inspect()
    if (this.#isClosed) return
    this.#add(view)
    // The wait for a blocked thread holds up nobody.
    const isBlocked = view.threads.some(({ status }) => status === 'blocked')
    const pauseMs = (performance.now() - beganAt) * (isBlocked ? 1 : PAUSE_FACTOR)
    const delayMs = Math.min(PAUSE_MS.max, Math.max(PAUSE_MS.min, pauseMs))
    this.#timer = setTimeout(() => void this.#sample(), delayMs).unref()
  }

  #add({ at, threads, definitions }: SystemView): void {
    this.#load.add(at, 100 * Math.max(...threads.map(({ load = 0 }) => load)))
    // The sums lack a thread that cannot be read, and fall after the death of one. Neither is a rate.
    if (threads.some(({ actors }) => actors === undefined)) return
    const handled = definitions.reduce((sum, it) => sum + it.handled, 0)
    const last = this.#last
    if (last !== undefined && handled >= last.handled && at > last.at)
      this.#handled.add(at, (1000 * (handled - last.handled)) / (at - last.at))
    this.#waiting.add(
      at,
      definitions.reduce((sum, it) => sum + it.waiting, 0),
    )
    this.#last = { at, handled }
  }
}
