// Reads the committed records of a partition up to its present end, as recovery needs them.
import {
  ActorlogError,
  type Client,
  type ConsumedRecord,
  type TopicPartition,
} from '@actorlog/client'

export type RawRecord = ConsumedRecord<Uint8Array | null, Uint8Array | null>

const POLL_MS = 5
/** Longer than an abandoned transaction of ours stays open. */
const STALL_MS = 60_000

/** Where to read, and what to do with each record. */
export interface ReadOptions extends TopicPartition {
  readonly from: bigint
  readonly signal: AbortSignal
  readonly each: (record: RawRecord) => void
}

/**
 * The end is the high watermark, not the last stable offset: another writer's open transaction may precede our own
 * committed records, and then the read must wait for it.
 */
export async function readToEnd(client: Client, options: ReadOptions): Promise<void> {
  const { topic, partition, from, signal, each } = options
  const place = { topic, partition }
  const [latest] = await client.admin.listOffsets([place], 'latest', {
    signal,
    isolation: 'read_uncommitted',
  })
  const end = latest?.offset
  if (end === undefined)
    throw new ActorlogError(
      'OFFSET_NOT_AVAILABLE',
      `${topic}-${partition} has no end offset`,
      place,
    )
  if (end <= from) return
  const consumer = client.consumer({
    topics: topic,
    partitions: [partition],
    from: from === 0n ? 'earliest' : from,
    isolation: 'read_committed',
    maxWait: '50ms',
    signal,
  })
  let position = from
  let movedAt = performance.now()
  // Transaction markers and aborted records move the position without ending the loop's wait.
  const poll = setInterval(() => {
    const now = consumer.position(place) ?? position
    if (now !== position) movedAt = performance.now()
    position = now
    if (position >= end || performance.now() - movedAt > STALL_MS) consumer.close().catch(() => {})
  }, POLL_MS)
  try {
    for await (const { records } of consumer.batches()) {
      for (const record of records) each(record)
      position = consumer.position(place) ?? position
      movedAt = performance.now()
      if (position >= end) break
    }
  } finally {
    clearInterval(poll)
    await consumer.close()
  }
  signal.throwIfAborted()
  if (position >= end) return
  throw new ActorlogError(
    'TIMED_OUT',
    `${topic}-${partition}: reading stopped at offset ${position} of ${end}`,
    {
      ...place,
      hint: 'check the brokers, and look for an open transaction on the partition',
    },
  )
}
