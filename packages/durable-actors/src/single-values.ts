// Single values in a snapshot topic, outside transactions: they are written and read without fencing anybody.
import { ActorlogError, type Client, readUpTo, type TopicPartition } from '@actorlog/client'
import { DELIVERY_TIMEOUT_MS, discard } from '@actorlog/stateful-engine/cluster'
import { hasKey, textOf } from './records.ts'

const END = Buffer.from('end')

/** A key in a partition. */
export interface ValuePlace extends TopicPartition {
  readonly key: Buffer
  readonly signal?: AbortSignal
}

/** Resolves with the record's offset. */
export async function writeValue(
  client: Client,
  { topic, partition, key, signal }: ValuePlace,
  value: string | null,
): Promise<bigint> {
  // A duplicate does no harm, and a producer id would cost a request.
  const producer = client.producer({
    idempotent: false,
    allowAutoTopicCreation: false,
    deliveryTimeout: DELIVERY_TIMEOUT_MS,
  })
  try {
    const { offset } = await producer.send(topic, { partition, key, value }, signal && { signal })
    if (offset >= 0n) return offset
    const text = `${topic}-${partition} did not report the offset of a record`
    throw new ActorlogError('OFFSET_NOT_AVAILABLE', text, { topic, partition })
  } finally {
    discard(producer)
  }
}

/** Passes the key's values from the offset `from` on. Like recovery, it reads up to a record of its own. */
export async function readValues(
  client: Client,
  place: ValuePlace,
  from: bigint,
  each: (value: string | undefined) => void,
): Promise<void> {
  const end = await writeValue(client, { ...place, key: END }, null)
  await readUpTo(client, {
    ...place,
    from,
    end,
    // Others' open transactions must not hold it up.
    isolation: 'read_uncommitted',
    each: (record) => {
      if (hasKey(record, place.key)) each(textOf(record.value))
    },
  })
}
