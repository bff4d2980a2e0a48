// Collects the samples of one scrape, and has prom-client write them.

import { setImmediate } from 'node:timers/promises'
import { countBelow, type HistogramSnapshot } from '@actorlog/telemetry'
import { Gauge, Registry } from 'prom-client'

/** Pass the same object for all metrics of a partition: it is formatted once. */
export type Labels = Readonly<Record<string, string | number>>

/** A value that is not known adds no sample. */
type Value = number | bigint | boolean | undefined

interface Sample {
  readonly metricName?: string
  readonly labels: Labels
  readonly sharedLabels: Labels
  readonly value: number
}

/** The buckets of a histogram: the powers of two between two exponents, where its counts are exact. */
export interface Buckets {
  readonly from: number
  readonly to: number
  /** The observed units in one of the metric's. */
  readonly per: number
  /** The values are counts, so that the last one below 8 is 7. */
  readonly areWhole?: boolean
}

const NO_LABELS: Labels = {}

/** A metric with finished samples. Its base class would hash the labels of each, which doubles a scrape's time. */
class Family extends Gauge {
  readonly samples: Sample[] = []

  constructor(name: string, help: string, type: string, registry: Registry) {
    super({ name, help, registers: [registry] })
    Object.assign(this, { type })
  }

  override async get(): ReturnType<Gauge['get']> {
    return { ...(await super.get()), values: this.samples }
  }
}

/** The samples of one scrape. A name that ends in `_total` is a counter. */
export class Samples {
  readonly #registry = new Registry()
  readonly #families = new Map<string, Family>()

  readonly #without: readonly string[]

  /** Metrics whose names begin with one of `without` are left out of the response. */
  constructor(without: readonly string[] = []) {
    this.#without = without
  }

  /** Each set of labels may be added once. */
  add(name: string, help: string, labels: Labels, value: Value | null): void {
    if (value === undefined || value === null) return
    const family =
      this.#families.get(name) ??
      this.#create(name, help, name.endsWith('_total') ? 'counter' : 'gauge')
    family.samples.push({ labels: NO_LABELS, sharedLabels: labels, value: Number(value) })
  }

  addHistogram(
    name: string,
    help: string,
    sharedLabels: Labels,
    histogram: HistogramSnapshot,
    { from, to, per, areWhole = false }: Buckets,
  ): void {
    const { samples } = this.#families.get(name) ?? this.#create(name, help, 'histogram')
    const add = (suffix: string, labels: Labels, value: number): void =>
      void samples.push({ metricName: `${name}_${suffix}`, labels, sharedLabels, value })
    for (let limit = 2 ** from; limit <= 2 ** to; limit *= 2) {
      add('bucket', { le: (areWhole ? limit - 1 : limit) / per }, countBelow(histogram, limit))
    }
    add('bucket', { le: '+Inf' }, histogram.count)
    add('sum', NO_LABELS, histogram.sum / per)
    add('count', NO_LABELS, histogram.count)
  }

  async response(): Promise<Response> {
    const headers = { 'content-type': this.#registry.contentType, 'cache-control': 'no-store' }
    const chunks: Buffer[] = []
    for (const name of this.#families.keys()) {
      if (this.#without.some((prefix) => name.startsWith(prefix))) continue
      chunks.push(Buffer.from(`${await this.#registry.getSingleMetricAsString(name)}\n`))
      // The text of a large cluster takes a second, and the console shares this thread.
      await setImmediate()
    }
    return new Response(Buffer.concat(chunks), { headers })
  }

  #create(name: string, help: string, type: string): Family {
    const family = new Family(name, help, type, this.#registry)
    this.#families.set(name, family)
    return family
  }
}

/** Sums `value` over the items that have the same key. */
export function sumsBy<Item, Key>(
  items: Iterable<Item>,
  keyOf: (item: Item) => Key,
  value: (item: Item) => number,
): Map<Key, number> {
  const sums = new Map<Key, number>()
  for (const item of items) sums.set(keyOf(item), (sums.get(keyOf(item)) ?? 0) + value(item))
  return sums
}
