// Reads records between bounds, for `consume` and the console.

import { setTimeout } from 'node:timers/promises'
import {
  ActorlogError,
  type Admin,
  type CallOptions,
  type Client,
  type Consumer,
  type ConsumerOptions,
  codec,
  FetchedRecord,
  onAbort,
  recordReaderOf,
  type TopicDescription,
  type TopicPartition,
  topic,
  withRecordReader,
} from '@actorlog/client'
import type { Warn } from '@actorlog/user-io'
import { noPartition } from '../partitions/no-partition.ts'
import { partitionName } from '../partitions/partition-name.ts'
import { FlushedBatches, type Take } from './flushed-batches.ts'
import type { PartitionBounds, Wanted } from './partition-bounds.ts'
import { isEmptyRange, watchEnds } from './read-bounds.ts'
import type { RawConsumedRecord } from './record-line.ts'

const LOOK_AGAIN_MS = 250

/** What to read. */
export interface Reading extends Wanted {
  readonly topics: readonly string[]
  readonly partitions: readonly number[] | undefined
  /** They have been looked up once. Lowering an end ends that partition early. */
  readonly bounds: PartitionBounds
  /** Until when, by `performance.now()`, a read with an end waits for a missing leader. */
  readonly giveUpAt: number
  readonly consumer?: Pick<
    ConsumerOptions,
    'group' | 'groupProtocol' | 'maxWait' | 'partitionBytes' | 'prefetchBytes'
  >
  /** Ends the read. */
  readonly signal: AbortSignal
  readonly warn: Warn
  /** Resolves when the records that were taken so far are safe. A group commits none before that. */
  readonly flush?: () => Promise<void>
  readonly onConsumer?: (consumer: Pick<Consumer<unknown, unknown>, 'position'>) => void
}

/** With all its fields. Until then a record makes only those that a filter asks for, which is several times faster. */
export function whole(record: RawConsumedRecord): RawConsumedRecord {
  return record instanceof FetchedRecord ? record.plain() : record
}

/** The partitions of the topics, or only some of each. */
export async function placesOf(
  admin: Admin,
  topics: readonly string[],
  only: readonly number[] | undefined,
  call: CallOptions = {},
): Promise<(TopicPartition & { readonly leader: number })[]> {
  return placesIn(await admin.describeTopics(topics, { ...call, offsets: false }), only)
}

/** As `placesOf`, for topics that have been described. */
export function placesIn(
  described: readonly TopicDescription[],
  only: readonly number[] | undefined,
): (TopicPartition & { readonly leader: number })[] {
  const numbers = only && new Set(only)
  return described.flatMap(({ name: topic, partitions }) => {
    const missing = only?.find((partition) => partition >= partitions.length)
    if (missing !== undefined) throw noPartition(topic, missing, partitions.length)
    return partitions
      .filter(({ partition }) => numbers?.has(partition) ?? true)
      .map(({ partition, leader }) => ({ topic, partition, leader }))
  })
}

/**
 * `isComplete`: all partitions with bounds were read to their ends.
 * A record that `take` keeps or copies needs `whole`.
 */
export async function readRecords(
  client: Client,
  reading: Reading,
  take: Take,
): Promise<{ isComplete: boolean; isAssigned: boolean }> {
  const { topics, partitions, range, bounds, giveUpAt, isolation, warn } = reading
  const { starts, ends, hasEnd } = bounds
  const mayComeBack = (): boolean =>
    bounds.missing !== undefined && !(hasEnd && performance.now() > giveUpAt)
  let [isComplete, isAssigned] = [false, false]
  if (range !== undefined && hasEnd && !mayComeBack() && isEmptyRange(starts, ends))
    return { isComplete: true, isAssigned }
  const stop = new AbortController()
  const unlisten = onAbort(reading.signal, () => stop.abort())
  if (reading.signal.aborted) stop.abort()
  const flushed = new FlushedBatches(stop, reading)
  const consumer = client.consumer({
    ...reading.consumer,
    topics: topics.map((name) => {
      const raw = topic(name, { key: codec.raw, value: codec.raw })
      return range === undefined ? raw : withRecordReader(raw)
    }),
    ...(partitions === undefined ? {} : { partitions }),
    // Without a group this applies only if records are deleted before they are read: what is left is not skipped.
    from: range === undefined ? 'committed' : 'earliest',
    isolation,
    ...flushed.options,
    onAssigned: (assigned) => {
      isAssigned = true
      seek(assigned)
    },
  })
  reading.onConsumer?.(consumer)
  const sought = new Set<string>()
  const seek = (assigned: readonly TopicPartition[]): void => {
    for (const place of range === undefined ? [] : assigned) {
      const name = partitionName(place)
      const start = bounds.isMissing(name) ? 'latest' : starts.get(name)
      if (start !== undefined && !sought.has(name)) consumer.seek(place, start)
      if (start !== 'latest') sought.add(name)
    }
  }
  const follow = async (): Promise<void> => {
    while (mayComeBack()) {
      await setTimeout(LOOK_AGAIN_MS, undefined, { signal: stop.signal })
      const remainingMs = hasEnd ? Math.max(giveUpAt - performance.now(), 2_000) : Infinity
      await bounds.lookUp(client.admin, remainingMs, warn, stop.signal).catch((error: unknown) => {
        if (!(error instanceof ActorlogError && error.retriable)) throw error
      })
      seek(consumer.assignment())
    }
    if (hasEnd)
      watchEnds(consumer, ends, () => {
        isComplete = true
        stop.abort()
      })
  }
  let failure: unknown
  const following = follow().catch((error: unknown) => {
    if (!stop.signal.aborted) failure = error
    stop.abort()
  })
  const until = range?.untilTimestamp ?? Infinity
  const left = new Set<string>()
  const takeInRange = async (batch: TopicPartition): Promise<'enough' | 'more'> => {
    const name = partitionName(batch)
    // Its partition is read from the right offset once that is known.
    if (bounds.isMissing(name)) return 'more'
    const reader = recordReaderOf(batch)
    for (let record: FetchedRecord | undefined = reader.current(); record; record = reader.next()) {
      if (record.offsetNumber >= (ends.get(name) ?? Infinity)) {
        // Or it would read on through the rest of this partition while it waits for the others.
        if (!left.has(name))
          consumer.seek({ topic: batch.topic, partition: batch.partition }, 'latest')
        left.add(name)
        return 'more'
      }
      if (record.timestampMs >= until) continue
      const taken = take(record)
      if (taken === 'more') continue
      if ((await taken) !== 'more' || stop.signal.aborted) return 'enough'
    }
    return 'more'
  }
  try {
    for await (const batch of consumer.batches()) {
      // A group takes the records that arrived after the start too, as it passes them.
      const taking = range === undefined ? flushed.take(consumer, batch, take) : takeInRange(batch)
      if ((await taking) === 'enough') break
    }
  } finally {
    stop.abort()
    unlisten()
    await following
    await consumer.close()
  }
  if (failure !== undefined) throw failure
  return { isComplete, isAssigned }
}
