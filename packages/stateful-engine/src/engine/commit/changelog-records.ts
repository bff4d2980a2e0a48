// What a commit writes to the changelog.
import { encodeHeaders, NO_HEADERS, type RecordParts } from '@actorlog/client'
import { recordPartOf } from '@actorlog/io-node/byte-strings'
import type { Change } from '../store/partition-store.ts'
import { PROGRESS, type Progress } from '../store/read-changelog.ts'

const headerBytes = new WeakMap<object, Uint8Array>()

export function changelogRecords(changes: readonly Change[], progress: Progress): RecordParts[] {
  const records = changes.map(
    ([key, stored]): RecordParts => ({
      key: recordPartOf(key),
      value: stored && recordPartOf(stored.value),
      headers: stored?.headers === undefined ? NO_HEADERS : encodedHeaders(stored.headers),
    }),
  )
  records.push({ key: PROGRESS, value: JSON.stringify(progress), headers: NO_HEADERS })
  return records
}

/** Nearly all entries share one object, which is then encoded once. */
function encodedHeaders(headers: Readonly<Record<string, string>>): Uint8Array {
  let bytes = headerBytes.get(headers)
  if (bytes === undefined) {
    const pairs = Object.entries(headers)
    bytes = encodeHeaders(pairs.map(([key, value]) => ({ key, value })))
    headerBytes.set(headers, bytes)
  }
  return bytes
}
