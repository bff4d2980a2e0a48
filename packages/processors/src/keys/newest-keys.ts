// Reads the keys of the newest records in all partitions of an input, whichever process runs those partitions.
import { type AnyTopic, bytesToDecode, type Client, readUpTo } from '@actorlog/client'
import { bytesOf, latin1 } from '@actorlog/io-node/byte-strings'
import type { RawRecord } from '@actorlog/stateful-engine/cluster'
import { type KeySample, plainText, type SampledKey } from './key-conflicts.ts'

/** What is read of all partitions together. Each partition gives at least one record. */
const RECORDS_MAX = 4096
const READ_BYTES_MAX = 4 * 1024 * 1024
const KEY_BYTES_MAX = 1024
const PARTITIONS_AT_ONCE = 8

/** `ends` has the end of the committed records for each partition. */
export async function newestKeys(
  client: Client,
  topic: AnyTopic,
  ends: readonly bigint[],
  signal: AbortSignal,
): Promise<KeySample> {
  const places = ends.map((_, partition) => ({ topic: topic.name, partition }))
  const starts = await client.admin.listOffsets(places, 'earliest', { signal })
  // A transaction's marker has an offset too.
  const count = BigInt(1 + Math.ceil(RECORDS_MAX / ends.length))
  const read = async (partition: number, start: bigint): Promise<SampledKey[]> => {
    const end = ends[partition] ?? 0n
    const found = new Map<string, string>()
    let leftBytes = READ_BYTES_MAX / ends.length
    const each = (record: RawRecord): void => {
      const { key, value } = record
      leftBytes -= (key?.length ?? 0) + (value?.length ?? 0)
      const bytes = bytesToDecode(topic.key, key, record)
      if (key && bytes && bytes.length <= KEY_BYTES_MAX) found.set(latin1(bytes), latin1(key))
    }
    const from = end - count > start ? end - count : start
    const skip = (offset: bigint): bigint => (leftBytes > 0 ? offset : end)
    await readUpTo(client, { topic: topic.name, partition, from, end, signal, skip, each })
    const keys: SampledKey[] = []
    for (const [bytes, written] of found)
      keys.push({ partition, bytes, written, text: await textOf(topic, bytes, signal) })
    return keys
  }
  const keys: SampledKey[][] = []
  for (let at = 0; at < starts.length; at += PARTITIONS_AT_ONCE) {
    const some = starts.slice(at, at + PARTITIONS_AT_ONCE)
    keys.push(...(await Promise.all(some.map((it) => read(it.partition, it.offset ?? 0n)))))
  }
  return { topic: topic.name, keys: keys.flat() }
}

async function textOf({ key }: AnyTopic, bytes: string, signal: AbortSignal): Promise<string> {
  try {
    await key.prepareDecode?.(bytesOf(bytes), signal)
    return plainText(key.decode(bytesOf(bytes)))
  } catch {
    // Its bytes stand for it. A key that cannot be decoded is reported by the task that gets it.
    return plainText(bytesOf(bytes))
  }
}
