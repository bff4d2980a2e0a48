// Reads partitions up to known offsets.

import type { Client } from '../client.ts'
import { ActorlogError } from '../errors.ts'
import { rawTopic, type Topic } from '../topic.ts'
import { placeOf } from './assigned.ts'
import type { ConsumedBatch, ConsumedRecord, Consumer, TopicPartition } from './consumer.ts'
import { recordListsOf } from './record-reader.ts'
import { withTopicId } from './topic-ids.ts'

type Bytes = Uint8Array | null

/** Longer than an abandoned transaction of ours stays open. */
const stallMs = 60_000
/** When most records are skipped. A broker returns a larger batch all the same. */
const skippingFetchBytes = 32 * 1024

/** The offsets of a partition that are to be read. */
export interface ReadRange extends TopicPartition {
  readonly from: bigint
  /** The first offset that is not read. */
  readonly end: bigint
  /** For an offset, the first one from there on that is needed. Records in between may be passed too. */
  readonly skip?: ((offset: bigint) => bigint) | undefined
}

/** Where to read, and what to do with each record. */
export interface ReadOptions extends ReadRange {
  /** Default 'read_committed', which waits for other writers' open transactions before `end`. */
  readonly isolation?: 'read_committed' | 'read_uncommitted'
  readonly signal?: AbortSignal | undefined
  /** The topic with codecs of its own, as from `withRecordReader`. By default its codecs are raw. */
  readonly typed?: Topic<Bytes, Bytes> | undefined
  /** The id of the topic that the offsets were taken from. Without it, `from` and each skip look the id up. */
  readonly topicId?: string | undefined
  /** With `skip`, how much one fetch asks for. */
  readonly fetchBytes?: number | undefined
  readonly each: (record: ConsumedRecord<Bytes, Bytes>) => void
}

/**
 * Yields each record of the ranges once and in order, and closes the consumer, which must have been given `signal` and
 * the starts. It throws if the consumer ends before that.
 */
export async function* batchesUpTo(
  consumer: Consumer<Bytes, Bytes>,
  ranges: readonly ReadRange[],
  signal?: AbortSignal,
): AsyncGenerator<ConsumedBatch<Bytes, Bytes>> {
  const unread = new Map(
    ranges
      .filter(({ from, end }) => from < end)
      .map((range) => [placeOf(range), { ...range, position: range.from }]),
  )
  consumer
    .reach(ranges.map(({ topic, partition, end }) => ({ topic, partition, offset: end })))
    .then(
      () => {
        unread.clear()
        stop(consumer)
      },
      () => {},
    )
  try {
    for await (const batch of consumer.batches()) {
      const range = unread.get(placeOf(batch))
      if (range === undefined) continue
      for (const list of recordListsOf(batch)) {
        const records = list.filter(({ offset }) => offset >= range.from && offset < range.end)
        // The consumer goes back to the start when a broker calls its position out of range.
        range.from = (records.at(-1)?.offset ?? range.from - 1n) + 1n
        if (records.length > 0) yield { ...batch, records }
      }
      const reached = consumer.position(range) ?? range.position
      if (reached <= range.position) continue
      range.position = range.skip?.(reached) ?? reached
      if (range.position >= range.end) unread.delete(placeOf(range))
      else if (range.position > reached) consumer.seek(range, range.position)
      if (unread.size === 0) break
    }
  } finally {
    await consumer.close()
  }
  signal?.throwIfAborted()
  const [behind] = unread.values()
  if (behind === undefined) return
  const { topic, partition, position, end } = behind
  throw new ActorlogError(
    'TIMED_OUT',
    `${topic}-${partition}: reading stopped at offset ${position} of ${end}`,
    {
      topic,
      partition,
      hint: 'check the brokers, and look for an open transaction on the partition',
    },
  )
}

/** Passes each record of one partition once and in order, or rejects. It gives up after a minute without progress. */
export async function readUpTo(client: Client, options: ReadOptions): Promise<void> {
  const { topic, partition, end, isolation = 'read_committed', signal, skip, each } = options
  const from = skip?.(options.from) ?? options.from
  if (end <= from) return
  const { typed = rawTopic(topic), topicId, fetchBytes = skippingFetchBytes } = options
  const consumer = client.consumer({
    topics: topicId === undefined ? typed : withTopicId(typed, topicId),
    partitions: [partition],
    from: from === 0n ? 'earliest' : from,
    isolation,
    maxWait: '50ms',
    ...(skip === undefined ? {} : { partitionBytes: fetchBytes }),
    ...(signal === undefined ? {} : { signal }),
  })
  const range = { topic, partition, from, end, skip }
  const stopIfStalled = (before: bigint | undefined): (() => void) =>
    client.doors.timer(stallMs, () => {
      const now = consumer.position(range)
      if (now === before || now === undefined) stop(consumer)
      else cancel = stopIfStalled(now)
    })
  let cancel = stopIfStalled(from)
  try {
    for await (const { records } of batchesUpTo(consumer, [range], signal)) {
      for (const record of records) each(record)
    }
  } finally {
    cancel()
  }
}

/** Ends the loop of `batchesUpTo`, which throws a failure to close or to read. */
function stop(consumer: Consumer<Bytes, Bytes>): void {
  consumer.close().catch(() => {})
}
