// Times failovers from a cluster's events: from a broker's death or pause until another leads each of its partitions.

import type { ToldEvent } from '@actorlog/broker'
import { type Histogram, localHistogram } from '@actorlog/telemetry'

/** Observes one time for each partition that changes its leader because the last one is down. */
export class FailoverClock {
  readonly milliseconds: Histogram = localHistogram()
  readonly #downSince = new Map<unknown, number>()

  note({ type, timestamp, detail }: ToldEvent): void {
    const { broker, state, fault, from, to } = detail
    if (type === 'election') {
      const since = this.#downSince.get(from)
      if (since !== undefined && to !== -1) this.milliseconds.observe(timestamp - since)
    } else if (state === 'killed' || state === 'failed' || fault === 'pause') {
      if (!this.#downSince.has(broker)) this.#downSince.set(broker, timestamp)
    } else if (state === 'running' || state === 'removed' || fault === 'resume') {
      this.#downSince.delete(broker)
    } else if (fault === 'heal') this.#downSince.clear()
  }
}
