// `actorlog bench`: measures a cluster's throughput and latency: producing, consuming, and end to end.

import { randomBytes } from 'node:crypto'
import { type Client, type ProducerOptions, SendBatchError } from '@actorlog/client'
import { partitionName } from '@actorlog/operations'
import { watchEnds } from '@actorlog/operations/records'
import { jsonLine, plural } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { nanoid } from 'nanoid'
import { usageError } from '../command-error.ts'
import type { Cutoff } from '../cutoff.ts'
import {
  command,
  type Globals,
  globalsOf,
  milliseconds,
  wholeNumber,
  withGlobals,
} from '../globals.ts'
import type { Io } from '../io.ts'
import { kafkaLine, Latencies, type Measured, measuredLine } from '../output/latencies.ts'
import { refuse } from '../partial-answer.ts'
import { compressionOf } from '../records/compression-word.ts'
import { withClient } from '../session.ts'

type Options = Record<string, unknown>

/** The most records in flight: as many as librdkafka queues by default. */
const unacknowledgedMax = 100_000
/** One `sendBatch` takes at most this many records, and bytes unless one record has more. */
const callMax = { records: 1000, bytes: 1024 * 1024 }
/** The interval at which a rate-limited run sends the records that are due. */
const paceMs = 5

export function benchCommand(io: Io): Command {
  const bench = command('bench', 'measure a cluster: produce, consume, e2e')
  bench.action(() => {
    throw usageError(
      'bench needs a workload: produce, consume or e2e',
      'actorlog bench produce orders -n 1000000',
    )
  })
  const produce = sending(
    withGlobals(command('produce', 'measure how fast records are written')),
  ).action((topic: string, options: Options) =>
    measure(io, options, (client, cutoff) => benchProduce(cutoff, client, topic, options)),
  )
  const consume = counted(
    withGlobals(command('consume', 'measure how fast records are read')),
  ).action((topic: string, options: Options) =>
    measure(io, options, (client, cutoff) => benchConsume(cutoff, client, topic, options)),
  )
  const through = sending(
    withGlobals(command('e2e', 'measure the latency from send to receive')),
  ).action((topic: string, options: Options) =>
    measure(io, options, (client, cutoff) => benchThrough(cutoff, client, topic, options)),
  )
  return bench.addCommand(produce).addCommand(consume).addCommand(through)
}

function counted(to: Command): Command {
  return to
    .argument('<topic>')
    .option('-n, --num-records <count>', 'number of records')
    .option('--duration <duration>', 'how long to run')
    .option('--kafka-format', "print the result as Kafka's perf tests do")
}

function sending(to: Command): Command {
  return counted(to)
    .option('-s, --record-size <bytes>', 'size of each value', '100')
    .option('--throughput <rate>', 'maximum number of records per second')
    .option('--acks <acks>', '-1 (all), 1 or 0', '-1')
    .option('-z, --compression <codec>', 'none, gzip, snappy, lz4 or zstd', 'none')
    .option(
      '--batch-size <bytes>',
      'size at which a batch is sent (default: 131072, more under load)',
    )
    .option('--linger-ms <ms>', 'how long a batch waits for more records', '0')
}

async function measure(
  io: Io,
  options: Options,
  run: (client: Client, cutoff: Cutoff) => Promise<Measured>,
): Promise<void> {
  const globals: Globals = globalsOf(options)
  const line = options['kafkaFormat'] === true ? kafkaLine : measuredLine
  const report = async (client: Client, cutoff: Cutoff): Promise<void> => {
    const measured = await run(client, cutoff)
    io.stdout.write(globals.json ? jsonLine(measured) : line(measured))
    if (cutoff.isReached)
      throw cutoff.error(`the figures are of ${plural(measured.records, 'record')}`)
  }
  await withClient(io, globals, report, { endsItself: true })
}

/** When a run ends: after a number of records, after a duration, or at a signal. */
class Goal {
  readonly #count: number
  readonly #endAt: number
  readonly #cutoff: Cutoff

  constructor(cutoff: Cutoff, options: Options, standardCount: number) {
    const durationMs = milliseconds(options['duration'] as string | undefined, '--duration')
    const count = wholeNumber(options['numRecords'] as string | undefined, '-n', { min: 1 })
    const unlimited = durationMs === undefined ? standardCount : Number.POSITIVE_INFINITY
    this.#cutoff = cutoff
    this.#count = count ?? unlimited
    this.#endAt = performance.now() + (durationMs ?? Number.POSITIVE_INFINITY)
  }

  /** How many records are missing after `records`; infinite in a run that only has a duration. */
  left(records: number): number {
    return this.#count - records
  }

  isReached(records: number): boolean {
    return records >= this.#count || performance.now() >= this.#endAt || this.#cutoff.isReached
  }
}

async function benchProduce(
  cutoff: Cutoff,
  client: Client,
  topic: string,
  options: Options,
): Promise<Measured> {
  await client.admin.describeTopics([topic], { offsets: false })
  const producer = client.producer(producerOptions(options))
  const value = randomBytes(sizeOf(options))
  // Kafka's tool spells "no limit" as -1.
  const typedRate = options['throughput'] === '-1' ? undefined : options['throughput']
  const rate = wholeNumber(typedRate as string | undefined, '--throughput', { min: 1 })
  const latencies = new Latencies()
  const goal = new Goal(cutoff, options, 1_000_000)
  const perCall = Math.min(callMax.records, Math.ceil(callMax.bytes / value.length))
  const records = Array.from({ length: perCall }, () => ({ value }))
  const inFlight = new InFlight(unacknowledgedMax)
  const begun = performance.now()
  let failure: unknown
  for (let sent = 0; !goal.isReached(sent) && failure === undefined;) {
    const due = rate === undefined ? perCall : await dueAfter(begun, sent, rate)
    const count = Math.min(perCall, due, goal.left(sent))
    await inFlight.add(count)
    sent += count
    const at = performance.now()
    producer.sendBatch(topic, records.slice(0, count)).then(
      () => {
        latencies.record(performance.now() - at, count * value.length, count)
        inFlight.remove(count)
      },
      (error: unknown) => {
        if (!cutoff.isReached) failure ??= error instanceof SendBatchError ? error.cause : error
        inFlight.remove(count)
      },
    )
  }
  await inFlight.empty()
  const ms = performance.now() - begun
  await producer.close()
  if (failure !== undefined) throw failure
  return latencies.measured(ms)
}

async function benchConsume(
  cutoff: Cutoff,
  client: Client,
  topic: string,
  options: Options,
): Promise<Measured> {
  // A measurement of some of the partitions would pass for one of the topic.
  const [described] = await client.admin.describeTopics([topic], { onUnavailable: refuse })
  const there = (described?.partitions ?? []).reduce(
    (sum, each) => sum + Number((each.highWatermark ?? 0n) - (each.logStartOffset ?? 0n)),
    0,
  )
  if (there === 0) throw usageError(`topic ${topic} is empty`, `actorlog bench produce ${topic}`)
  const goal = new Goal(cutoff, options, there)
  const latencies = new Latencies()
  const stop = new AbortController()
  cutoff.onReached(() => stop.abort())
  const consumer = client.consumer({ topics: topic, from: 'earliest', signal: stop.signal })
  // Markers and compaction leave fewer records than offsets.
  const ends = (described?.partitions ?? []).map(
    ({ partition, highWatermark }) =>
      [partitionName({ topic, partition }), highWatermark ?? 0n] as const,
  )
  watchEnds(consumer, new Map(ends), () => stop.abort())
  const begun = performance.now()
  let asked = begun
  for await (const { records } of consumer.batches()) {
    const now = performance.now()
    let bytes = 0
    for (const { key, value } of records) bytes += (key?.length ?? 0) + (value?.length ?? 0)
    latencies.record(now - asked, bytes, records.length)
    if (goal.isReached(latencies.records) || latencies.records >= there) break
    asked = performance.now()
  }
  const ms = performance.now() - begun
  await consumer.close()
  return latencies.measured(ms)
}

/** Sends one record at a time, each after the previous one was consumed. */
async function benchThrough(
  cutoff: Cutoff,
  client: Client,
  topic: string,
  options: Options,
): Promise<Measured> {
  const producer = client.producer(producerOptions(options))
  const mark = nanoid(16)
  const value = randomBytes(sizeOf(options))
  const consumer = client.consumer({ topics: topic, from: 'latest', signal: cutoff.signal })
  const reading = consumer[Symbol.asyncIterator]()
  const latencies = new Latencies()
  const goal = new Goal(cutoff, options, 1000)
  // The first record only makes sure that the consumer is at the end before measuring starts.
  let next = reading.next()
  await positioned(consumer, cutoff)
  const begun = performance.now()
  for (let sent = 0; !goal.isReached(sent); sent += 1) {
    const key = `${mark}-${sent}`
    const at = performance.now()
    await producer.send(topic, { key, value }).catch((error: unknown) => {
      if (!cutoff.isReached) throw error
    })
    for (let isBack = false; !isBack; next = reading.next()) {
      const { done, value: record } = await next
      isBack = done === true || Buffer.from(record.key ?? []).toString() === key
    }
    if (!cutoff.isReached) latencies.record(performance.now() - at, value.length)
  }
  const ms = performance.now() - begun
  next.catch(() => {})
  await Promise.all([consumer.close(), producer.close()])
  return latencies.measured(ms)
}

/** Waits until the consumer knows its position in every partition; records sent earlier would be missed. */
async function positioned(consumer: ReturnType<Client['consumer']>, cutoff: Cutoff): Promise<void> {
  for (;;) {
    const assigned = consumer.assignment()
    const isThere = assigned.every((place) => consumer.position(place) !== undefined)
    if ((assigned.length > 0 && isThere) || cutoff.isReached) return
    await new Promise((resolve) => setTimeout(resolve, paceMs))
  }
}

/** Limits the records in flight. */
class InFlight {
  readonly #max: number
  #inside = 0
  #wake: (() => void) | undefined

  constructor(max: number) {
    this.#max = max
  }

  async add(count: number): Promise<void> {
    while (this.#inside + count > this.#max) await this.#left()
    this.#inside += count
  }

  remove(count: number): void {
    this.#inside -= count
    this.#wake?.()
  }

  async empty(): Promise<void> {
    while (this.#inside > 0) await this.#left()
  }

  #left(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = () => {
        this.#wake = undefined
        resolve()
      }
    })
  }
}

/** Waits until the rate allows a record after the `sent` ones; resolves to how many it allows. */
async function dueAfter(begun: number, sent: number, rate: number): Promise<number> {
  for (;;) {
    const due = Math.floor(((performance.now() - begun) / 1000) * rate) + 1 - sent
    if (due > 0) return due
    await new Promise((resolve) => setTimeout(resolve, paceMs))
  }
}

function producerOptions(options: Options): ProducerOptions {
  const acks = { '-1': 'all', all: 'all', '1': 1, '0': 0 }[options['acks'] as string] as
    | 'all'
    | 1
    | 0
    | undefined
  if (acks === undefined) throw usageError(`--acks must be -1, 1 or 0, not '${options['acks']}'`)
  const bytes = wholeNumber(options['batchSize'] as string | undefined, '--batch-size', { min: 1 })
  return {
    acks,
    compression: compressionOf(options['compression'] as string),
    ...(bytes === undefined ? {} : { batchBytes: bytes }),
    linger: wholeNumber(options['lingerMs'] as string, '--linger-ms', { min: 0 }) as number,
  }
}

function sizeOf(options: Options): number {
  const bounds = { min: 1, max: 64 * 1024 * 1024 }
  return wholeNumber(options['recordSize'] as string, '--record-size', bounds) as number
}
