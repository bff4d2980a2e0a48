// The records of a task's transaction.
import type { RawRecord as RawOutput, Transaction } from '@actorlog/client'
import { recordPartOf } from '../../state/byte-strings.ts'
import type { Change } from '../store/partition-store.ts'
import { PROGRESS, type Progress } from '../store/read-changelog.ts'

/** `sendBatch` is faster than `sendAll`, but encodes all records at once. */
const BATCH_RECORDS_MAX = 100_000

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
  const last =
    records.length <= BATCH_RECORDS_MAX
      ? (await transaction.sendBatch(topic, records)).at(-1)
      : (await transaction.sendAll(topic, records)).last
  return last?.offset ?? -1n
}
