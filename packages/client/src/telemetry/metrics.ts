// The instruments. Those named `messaging.*` are defined by OpenTelemetry's semantic conventions.

import { threadId } from 'node:worker_threads'
import type { Attributes, GaugeResult, Meter } from './api.ts'

const COUNTERS = {
  sent: ['messaging.client.sent.messages', '{message}', 'Records that were attempted to be sent.'],
  consumed: [
    'messaging.client.consumed.messages',
    '{message}',
    'Records given to the application.',
  ],
  retries: ['actorlog.retries', '{attempt}', 'Calls of a handler or step after a failed one.'],
  deadLetters: ['actorlog.dead_letters', '{message}', 'Dead letters that were written.'],
  recordsLate: ['actorlog.records.late', '{message}', 'Late records that became dead letters.'],
  lookupsLate: [
    'actorlog.lookups.late',
    '{lookup}',
    "Lookups further back than a table's history.",
  ],
  runsFailed: ['actorlog.workflow.runs.failed', '{run}', 'Runs of workflows that have failed.'],
  runsHeld: ['actorlog.workflow.runs.held', '{run}', 'Replays that have held their run.'],
  signalsUnreceived: [
    'actorlog.workflow.signals.unreceived',
    '{signal}',
    'Signals that a run has left at its end, or that came after it.',
  ],
} as const
const HISTOGRAMS = {
  operation: ['messaging.client.operation.duration', 's', 'The time of a send, call or commit.'],
  process: ['messaging.process.duration', 's', 'The time of a handler or step.'],
} as const
const GAUGES = {
  lag: ['actorlog.consumer.lag', '{message}', 'Offsets up to the end of the partition.'],
  held: ['actorlog.keys.held', '{key}', 'Keys and entities that wait for other code.'],
  retrying: ['actorlog.keys.retrying', '{key}', 'Keys and entities that wait for a retry.'],
} as const
const BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10]
/** Not NaN: the JSON exporter writes that as null, and some backends refuse a whole export for it. */
const UNKNOWN = -1
/** Each thread may have an SDK of its own, and two must not write one series. */
export const OF_THREAD: Attributes = threadId === 0 ? {} : { 'thread.id': threadId }

export type CounterName = keyof typeof COUNTERS
export type HistogramName = keyof typeof HISTOGRAMS
export type GaugeName = keyof typeof GAUGES

/** The values of gauges for one partition. One that is undefined is unknown. */
export interface PartitionGauges {
  readonly group: string | undefined
  readonly topic: string | undefined
  readonly partition: number
  readonly values: { readonly [Name in GaugeName]?: number | undefined }
  /** Those of the thread that reports them, if that is another. */
  readonly ofThread?: Attributes
}

/** Takes the values of counters and histograms. */
export interface MetricSink {
  add(name: CounterName, count: number, attributes: Attributes): void
  record(name: HistogramName, seconds: number, attributes: Attributes): void
}

/** Called at each collection. It must not reject, and must end within `GAUGE_TIMEOUT_MS`. */
export type GaugeSource = () => Promise<readonly PartitionGauges[]>

/** How long a collection waits for a broker. */
export const GAUGE_TIMEOUT_MS = 2000

/** Those of this thread. They are kept without an SDK too, since one may start later. */
export const gaugeSources: Set<GaugeSource> = new Set()

export async function collectGauges(): Promise<PartitionGauges[]> {
  const partitions = await Promise.all([...gaugeSources].map((source) => source()))
  return partitions.flat().map((it) => ({ ofThread: OF_THREAD, ...it }))
}

interface Point {
  readonly gauge: object
  readonly value: number
  readonly attributes: Attributes
}

/** The instruments of one meter. */
export class Metrics implements MetricSink {
  readonly #counters
  readonly #histograms
  readonly #gauges
  /** The points of the last collection, by series. */
  #reported = new Map<string, Point>()

  constructor(meter: Meter, source: GaugeSource) {
    const advice = { explicitBucketBoundaries: BUCKETS }
    this.#counters = instruments(COUNTERS, (name, it) => meter.createCounter(name, it))
    this.#histograms = instruments(HISTOGRAMS, (name, it) =>
      meter.createHistogram(name, { ...it, advice }),
    )
    this.#gauges = instruments(GAUGES, (name, it) => meter.createObservableGauge(name, it))
    meter.addBatchObservableCallback((it) => this.#collect(it, source), [...this.#gauges.values()])
  }

  add(name: CounterName, count: number, attributes: Attributes): void {
    this.#counters.get(name)?.add(count, ofSeries(attributes))
  }

  record(name: HistogramName, seconds: number, attributes: Attributes): void {
    this.#histograms.get(name)?.record(seconds, ofSeries(attributes))
  }

  async #collect(result: GaugeResult, source: GaugeSource): Promise<void> {
    const points = new Map<string, Point>()
    for (const { group, topic, partition, values, ofThread } of await source()) {
      const attributes = ofSeries({
        ...ofThread,
        'messaging.consumer.group.name': group,
        'messaging.destination.name': topic,
        'messaging.destination.partition.id': `${partition}`,
      })
      for (const [name, value] of Object.entries(values)) {
        const gauge = this.#gauges.get(name)
        const series = JSON.stringify([name, attributes])
        // Consumers without a group can read the same partition.
        if (gauge && value !== undefined && value >= (points.get(series)?.value ?? 0))
          points.set(series, { gauge, value, attributes })
      }
    }
    for (const { gauge, value, attributes } of points.values())
      result.observe(gauge, value, attributes)
    // The SDK repeats the last value of a series that gets no new one.
    for (const [series, { gauge, attributes }] of this.#reported)
      if (!points.has(series)) result.observe(gauge, UNKNOWN, attributes)
    this.#reported = points
  }
}

function instruments<Instrument>(
  table: Readonly<Record<string, readonly [name: string, unit: string, description: string]>>,
  create: (name: string, options: object) => Instrument,
): ReadonlyMap<string, Instrument> {
  return new Map(
    Object.entries(table).map(([key, [name, unit, description]]) => [
      key,
      create(name, { unit, description }),
    ]),
  )
}

/** Unlike a span, an instrument keeps an attribute that is undefined. */
function ofSeries(attributes: Attributes): Attributes {
  const defined: Record<string, Attributes[string]> = { 'messaging.system': 'kafka', ...OF_THREAD }
  for (const name in attributes)
    if (attributes[name] !== undefined) defined[name] = attributes[name]
  return defined
}
