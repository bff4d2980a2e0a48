// The counters and histograms of a worker thread, on their way to the SDK of the main thread.

import type { Attributes } from './api.ts'
import { type CounterName, type HistogramName, type MetricSink, OF_THREAD } from './metrics.ts'

/** The values of one series since the last flush. */
export type BufferedSeries = { readonly attributes: Attributes; readonly values: number[] } & (
  | { readonly counter: CounterName }
  | { readonly histogram: HistogramName }
)

const FLUSH_MS = 100
const VALUES_MAX = 5_000

/** Sends the attributes of a series once for all its values. */
export class MetricsBuffer implements MetricSink {
  readonly #series = new Map<string, BufferedSeries>()
  readonly #send: (series: BufferedSeries[]) => void
  readonly #timer: (ms: number, fire: () => void) => () => void
  #count = 0
  #cancel: (() => void) | undefined

  constructor(
    send: (series: BufferedSeries[]) => void,
    timer: (ms: number, fire: () => void) => () => void,
  ) {
    this.#send = send
    this.#timer = timer
  }

  /** For the receiving thread. */
  static replay(all: readonly BufferedSeries[], sink: MetricSink): void {
    for (const series of all) {
      const { attributes, values } = series
      if ('counter' in series)
        sink.add(
          series.counter,
          values.reduce((a, b) => a + b),
          attributes,
        )
      else for (const value of values) sink.record(series.histogram, value, attributes)
    }
  }

  add(counter: CounterName, count: number, attributes: Attributes): void {
    this.#push({ counter }, count, attributes)
  }

  record(histogram: HistogramName, seconds: number, attributes: Attributes): void {
    this.#push({ histogram }, seconds, attributes)
  }

  flush(): void {
    this.#cancel?.()
    this.#cancel = undefined
    if (this.#count > 0) this.#send([...this.#series.values()])
    this.#series.clear()
    this.#count = 0
  }

  #push(
    instrument: { counter: CounterName } | { histogram: HistogramName },
    value: number,
    attributes: Attributes,
  ): void {
    const key = JSON.stringify([instrument, attributes])
    const series = this.#series.get(key) ?? {
      ...instrument,
      attributes: { ...attributes, ...OF_THREAD },
      values: [],
    }
    this.#series.set(key, series)
    series.values.push(value)
    this.#count += 1
    if (this.#count >= VALUES_MAX) this.flush()
    else this.#cancel ??= this.#timer(FLUSH_MS, () => this.flush())
  }
}
