// Adds the code that blocks a thread to the events `workerBlocked` and `workerDied`.
import type { Blocker } from '../api/view.ts'
import type { Endpoint } from '../thread/endpoint.ts'
import { runningOn } from '../view/thread-reader.ts'
import type { BlockedEvent } from './blocked-threads.ts'
import * as view from './view/on-demand.ts'

/** One for each system with worker threads. */
export class Blockers {
  readonly #main: Endpoint
  /** The threads that are being ended for a block. One may die, and restart, before it has been read. */
  readonly #ending = new Map<number, { blocker?: Blocker }>()

  constructor(main: Endpoint) {
    this.#main = main
  }

  async report(event: BlockedEvent): Promise<void> {
    const { blocker } = await view.readBlocked(this.#main, event.worker)
    this.#main.report({ ...event, ...blocker })
  }

  /** The last chance to read a blocked thread. */
  async beforeEnd(worker: number): Promise<void> {
    const ending: { blocker?: Blocker } = {}
    this.#ending.set(worker, ending)
    const { blocker, answer } = await view.readBlocked(this.#main, worker)
    ending.blocker = blocker
    if (answer !== undefined) await view.saveOutput(this.#main, worker)
  }

  /** What is known of the code that a dead thread was running. */
  died(worker: number): Blocker | undefined {
    const running = runningOn(this.#main, worker)
    const blocker = this.#ending.get(worker)?.blocker ?? (running && { running })
    this.#ending.delete(worker)
    return blocker
  }
}
