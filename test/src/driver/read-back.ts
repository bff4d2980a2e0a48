// Everything that is committed to a topic, for a judge.
import type { Client } from '@actorlog/client'

type Reader = Pick<Client, 'admin' | 'consumer' | 'producer'>

const END = 'end of partition '

/** A record as it was read. A missing key or value is an empty text. */
export interface Read {
  readonly partition: number
  readonly offset: number
  readonly key: string
  readonly value: string
}

/** The high watermark of every partition. */
export async function endsOf(client: Reader, topic: string, count: number): Promise<number[]> {
  const partitions = Array.from({ length: count }, (_, partition) => ({ topic, partition }))
  const listed = await client.admin.listOffsets(partitions, 'latest')
  const ends = new Array<number>(count).fill(0)
  for (const { partition, offset } of listed) ends[partition] = Number(offset)
  return ends
}

/** All records below `ends`, in order per partition. Each end must follow a record, not a transaction's marker. */
export async function readBack(
  client: Reader,
  topics: string,
  ends: readonly number[],
  timeoutMs = 600_000,
): Promise<Read[]> {
  const open = new Set([...ends.keys()].filter((partition) => ends[partition] !== 0))
  const all: Read[] = []
  if (open.size === 0) return all
  const text = (bytes: Uint8Array | null) => Buffer.from(bytes ?? []).toString()
  const signal = AbortSignal.timeout(timeoutMs)
  const isolation = 'read_committed'
  await using consumer = client.consumer({ topics, from: 'earliest', isolation, signal })
  for await (const { partition, offset, key, value } of consumer) {
    const [at, end = 0] = [Number(offset), ends[partition]]
    if (at < end) all.push({ partition, offset: at, key: text(key), value: text(value) })
    if (at + 1 === end && open.delete(partition) && open.size === 0) return all
  }
  throw new Error(`'${topics}' could not be read to its end`)
}

/** For a topic with transactions or compaction: writes a last record to each partition, and reads up to those. */
export async function readToEnd(
  client: Reader,
  topic: string,
  partitions: number,
  timeoutMs?: number,
): Promise<Read[]> {
  await using producer = client.producer()
  const ends = Array.from({ length: partitions }, async (_, partition) => {
    const { offset } = await producer.send(topic, { partition, key: END + partition, value: '' })
    return Number(offset) + 1
  })
  const all = await readBack(client, topic, await Promise.all(ends), timeoutMs)
  return all.filter(({ key }) => !key.startsWith(END))
}
