// Reads one record and makes a new one of it. What is not edited keeps its exact bytes.

import { ActorlogError, batchesUpTo, type Client, onAbort } from '@actorlog/client'
import { earlierPartition } from '@actorlog/console/record-origin'
import { PARTS, type Part, SCHEMA_ID_HEADERS } from '@actorlog/schema-registry/record-decoder'
import { partitionName } from '../partitions/partition-name.ts'
import { toJson } from './bytes-text.ts'
import type { RawConsumedRecord, RecordToSend } from './record-line.ts'

/** Where a record is. */
export interface RecordPlace {
  readonly topic: string
  readonly partition: number
  readonly offset: bigint
}

/** What differs from the original; undefined stays as it is. */
export interface RecordEdits {
  readonly topic: string
  /** -1: by key. */
  readonly partition?: number | undefined
  readonly key?: Uint8Array | null | undefined
  readonly value?: Uint8Array | null | undefined
  /** They replace those of the same names. */
  readonly headers: RecordToSend['headers']
  readonly removedHeaders: readonly string[]
  /** The parts that were encoded by another schema than their own. */
  readonly hasOtherSchema: { readonly [Name in Part]: boolean }
}

/** RECORD_NOT_FOUND says why the offset has no record. */
export async function recordAt(
  client: Client,
  { topic, partition, offset }: RecordPlace,
  call: { readonly signal: AbortSignal; readonly timeout: number },
): Promise<RawConsumedRecord> {
  const name = partitionName({ topic, partition })
  const missing = (why: string): Error =>
    new ActorlogError('RECORD_NOT_FOUND', `${name} has no record at offset ${offset}: ${why}`)
  const [described] = await client.admin.describeTopics([topic], { ...call, offsets: false })
  if (described?.partitions[partition] === undefined) throw missing('there is no such partition')
  const [[first], [last]] = await Promise.all([
    client.admin.listOffsets([{ topic, partition }], 'earliest', call),
    client.admin.listOffsets([{ topic, partition }], 'latest', call),
  ])
  const [start, end] = [first?.offset ?? 0n, last?.offset ?? 0n]
  if (offset < start) throw missing(`the records before ${start} were deleted`)
  if (end === 0n) throw missing('the partition is empty')
  if (offset >= end) throw missing(`the log ends before ${end}`)
  const found = await firstRecord(client, { topic, partition, offset }, offset + 1n, call)
  if (found !== undefined) return found
  throw missing('it was compacted away, or the offset is that of a transaction marker')
}

/** The first record from a place on, and before `end`. */
export async function firstRecord(
  client: Client,
  { topic, partition, offset }: RecordPlace,
  end: bigint,
  { signal, timeout }: { readonly signal: AbortSignal; readonly timeout: number },
): Promise<RawConsumedRecord | undefined> {
  const stop = new AbortController()
  const timer = setTimeout(() => stop.abort(), timeout)
  const unlisten = onAbort(signal, () => stop.abort())
  const consumer = client.consumer({
    topics: topic,
    partitions: [partition],
    from: offset === 0n ? 'earliest' : offset,
    // The caller has named an offset, whatever has become of its transaction.
    isolation: 'read_uncommitted',
    maxWait: 50,
    partitionBytes: 65_536,
    signal: stop.signal,
  })
  try {
    const range = { topic, partition, from: offset, end }
    for await (const { records } of batchesUpTo(consumer, [range], signal)) return records[0]
    return undefined
  } finally {
    clearTimeout(timer)
    unlisten()
  }
}

/** It has no timestamp: with the old one, retention might delete it at once. Throws for a late record. */
export function editedRecord(
  original: RawConsumedRecord | undefined,
  edits: RecordEdits,
): Pick<RecordToSend, 'key' | 'value' | 'headers' | 'partition'> {
  if (original?.headers.get('dead-letter.reason') === 'late')
    throw new ActorlogError(
      'INVALID_ARGUMENT',
      'this dead letter was late in a processor, and is not sent again: an overlapping window may have counted it, and a new timestamp would put it into a wrong window',
      { hint: "to count such records, give the processor more 'grace' and a new name" },
    )
  const { key = original?.key ?? null, value = original?.value ?? null } = edits
  const outdated = new Set([
    ...edits.removedHeaders,
    ...edits.headers.map(([name]) => name),
    // Readers would prefer such a header to the schema that the new bytes name.
    ...PARTS.filter((part) => edits.hasOtherSchema[part]).map((part) => SCHEMA_ID_HEADERS[part]),
  ])
  const kept = [...(original?.headers ?? [])].filter(([name]) => !outdated.has(name))
  const partition = edits.partition ?? (original && keptPartition(original, edits.topic, key)) ?? -1
  return {
    key,
    value,
    headers: [...kept, ...edits.headers],
    ...(partition < 0 ? {} : { partition }),
  }
}

/** Undefined: by key. */
function keptPartition(
  original: RawConsumedRecord,
  topic: string,
  key: Uint8Array | null,
): number | undefined {
  const isSameKey =
    key && original.key ? Buffer.compare(key, original.key) === 0 : key === original.key
  if (!isSameKey) return undefined
  const headers = [...original.headers].map(([key, value]) => ({ key, value: toJson(value) }))
  return earlierPartition({ topic: original.topic, partition: original.partition, headers }, topic)
}
