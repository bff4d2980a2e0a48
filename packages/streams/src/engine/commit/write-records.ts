// The records of a task's transaction.
import type { BatchMetadata, RawRecord as RawOutput, Transaction } from '@actorlog/client'
import { recordPartOf } from '../../state/byte-strings.ts'
import type { Change } from '../store/partition-store.ts'
import { PROGRESS, type Progress } from '../store/read-changelog.ts'

/** `sendBatch` is faster than `sendAll`, but encodes all records at once. */
const BATCH_RECORDS_MAX = 100_000
/** `sendBatch` makes objects for all its records first. Those of so few do not outlive a garbage collection. */
const SLICE_RECORDS = 500

const headerPairs = new WeakMap<object, [string, Uint8Array][]>()

export function changelogRecords(
  partition: number,
  changes: readonly Change[],
  progress: Progress,
): RawOutput[] {
  const records = changes.map(([key, stored]): RawOutput => {
    const value = stored && recordPartOf(stored.value)
    if (stored?.headers === undefined) return { partition, key: recordPartOf(key), value }
    return { partition, key: recordPartOf(key), value, headers: encodedHeaders(stored.headers) }
  })
  records.push({ partition, key: PROGRESS, value: JSON.stringify(progress) })
  return records
}

/** Nearly all entries share one object, which is then encoded once. */
function encodedHeaders(headers: Readonly<Record<string, string>>): [string, Uint8Array][] {
  let pairs = headerPairs.get(headers)
  if (pairs === undefined) {
    pairs = Object.entries(headers).map(([name, value]) => [name, Buffer.from(value)])
    headerPairs.set(headers, pairs)
  }
  return pairs
}

/** Resolves with the offset of the last record. */
export async function write(
  transaction: Transaction,
  topic: string,
  records: readonly RawOutput[],
): Promise<bigint> {
  if (records.length > BATCH_RECORDS_MAX)
    return (await transaction.sendAll(topic, records)).last?.offset ?? -1n
  const slices: Promise<BatchMetadata>[] = []
  for (let at = 0; at < records.length; at += SLICE_RECORDS)
    slices.push(transaction.sendBatch(topic, records.slice(at, at + SLICE_RECORDS)))
  const last = (await Promise.all(slices)).at(-1)?.at(-1)
  return last?.offset ?? -1n
}
