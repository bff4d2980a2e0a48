// Encodes a workload's value as a record, and decodes it. The whole record follows from the value and its timestamp, so
// that a change of any byte is detected. A tombstone has no payload, so it is in a header instead.
//
//   key-7 │ w1/3/0|1700000000000|xxxx… │ value: w1/3/0
//   key-2 │ null                       │ value: w1/3/1|1700000000000|xxxx…
import { readUtf8, shortLivedBytes } from '@actorlog/bytes'
import {
  BatchBuilder,
  type CodecName,
  type LogRecord,
  RecordBatch,
  RecordCursor,
  type RecordHeader,
  stepBatch,
} from '@actorlog/records'
import { isTombstone, keyOf } from '@actorlog/simulator-checkers/history'

const SEPARATOR = 124
const PADDING = 120

/** Shared by all batches, each of which is built and copied in one go. */
const builder = new BatchBuilder()

/** The producer's fields in a batch. */
export interface BatchIdentity {
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
}

/** How batches are made. */
export interface BatchOptions {
  readonly timestamp: number
  readonly valueBytes: number
  readonly codec: CodecName
}

/** Values as one batch, each padded to `valueBytes`. */
export function batchOf(
  values: readonly string[],
  options: BatchOptions,
  identity: BatchIdentity | undefined,
): Uint8Array {
  builder.reset()
  for (const value of values) {
    const payload = payloadOf(value, options)
    const isDeleted = isTombstone(value)
    const headers: RecordHeader[] = [{ key: 'value', value: isDeleted ? payload : bytesOf(value) }]
    builder.append(options.timestamp, bytesOf(keyOf(value)), isDeleted ? null : payload, headers)
  }
  const batch = builder.view({
    producerId: identity?.producerId ?? -1,
    producerEpoch: identity?.producerEpoch ?? -1,
    baseSequence: identity?.baseSequence ?? -1,
    codec: options.codec,
  })
  const bytes = shortLivedBytes(batch.length)
  bytes.set(batch)
  return bytes
}

/** The records of several batches, as a reader sees them. */
export interface ReadValues {
  readonly offsets: readonly number[]
  readonly values: readonly string[]
  /** Offsets of records that differ from what was sent. */
  readonly damaged: readonly number[]
  /** The newest leader epoch of these records; -1 when there are none. */
  readonly readEpoch: number
  /** The offset after the last whole batch. */
  readonly nextOffset: number
}

/** Decodes whole batches from `fromOffset` on, skipping control batches. */
export function valuesOf(bytes: Uint8Array, fromOffset: number): ReadValues {
  const offsets: number[] = []
  const values: string[] = []
  const damaged: number[] = []
  const cursor = new RecordCursor()
  let nextOffset = fromOffset
  let readEpoch = -1
  for (let at = 0; ;) {
    const size = stepBatch(bytes, at, bytes.length)
    if (typeof size !== 'number') break
    const count = offsets.length
    const end = RecordBatch.nextOffset(bytes, at)
    if (end > fromOffset && !RecordBatch.isControl(bytes, at)) {
      const isAppendTime = RecordBatch.isLogAppendTime(bytes, at)
      const isSound = RecordBatch.crcMatches(bytes, at) && cursor.open(bytes, at)
      if (!isSound) damaged.push(RecordBatch.baseOffset(bytes, at))
      while (isSound && cursor.next()) {
        if (cursor.offset < fromOffset) continue
        offsets.push(cursor.offset)
        const own = cursor.value()
        const headers = cursor.headers() ?? []
        const value = valueIn(own ?? headers[0]?.value)
        values.push(value)
        const timestamp = isAppendTime ? undefined : cursor.timestamp
        if (!isAsSent({ key: cursor.key(), value: own, headers }, value, timestamp))
          damaged.push(cursor.offset)
      }
      if (cursor.fault !== undefined) damaged.push(RecordBatch.baseOffset(bytes, at))
    }
    // Compaction leaves batches without records.
    if (offsets.length > count)
      readEpoch = Math.max(readEpoch, RecordBatch.partitionLeaderEpoch(bytes, at))
    nextOffset = Math.max(nextOffset, end)
    at += size
  }
  return { offsets, values, damaged, readEpoch, nextOffset }
}

/** Without a `timestamp`, the broker has overwritten the record's own, which the payload still has. */
function isAsSent(
  { key, value: own, headers }: Pick<LogRecord, 'key' | 'value' | 'headers'>,
  value: string,
  timestamp: number | undefined,
): boolean {
  const header = headers[0]
  if (header?.key !== 'value' || headers.length > 1) return false
  if ((own === null) !== isTombstone(value)) return false
  const payload = own ?? header.value
  if (payload === null || (own !== null && !isText(header.value, value))) return false
  if (!isText(key, keyOf(value))) return false
  return isPayload(payload, `${value}|${timestamp ?? timestampIn(payload, value)}|`)
}

function isText(bytes: Uint8Array | null, text: string): boolean {
  return bytes?.length === text.length && beginsWith(bytes, text)
}

/** Whether it is what `payloadOf` produces: the text, padded to the end. */
function isPayload(payload: Uint8Array, text: string): boolean {
  if (payload.length < text.length || !beginsWith(payload, text)) return false
  for (let at = text.length; at < payload.length; at++) if (payload[at] !== PADDING) return false
  return true
}

function beginsWith(bytes: Uint8Array, text: string): boolean {
  for (let at = 0; at < text.length; at++) if (bytes[at] !== text.charCodeAt(at)) return false
  return true
}

/** The value at the beginning of the payload. */
function valueIn(payload: Uint8Array | null | undefined): string {
  if (payload === null || payload === undefined) return ''
  const end = payload.indexOf(SEPARATOR)
  return readUtf8(payload, 0, end < 0 ? payload.length : end)
}

function timestampIn(payload: Uint8Array, value: string): number {
  const from = value.length + 1
  return Number(readUtf8(payload, from, Math.max(from, payload.indexOf(SEPARATOR, from))))
}

function payloadOf(
  value: string,
  { timestamp, valueBytes }: { readonly timestamp: number; readonly valueBytes: number },
): Uint8Array {
  const text = `${value}|${timestamp}|`
  const payload = shortLivedBytes(Math.max(text.length, valueBytes))
  writeText(payload, text)
  return payload.fill(PADDING, text.length)
}

/** Values are ASCII. */
function bytesOf(text: string): Uint8Array {
  const bytes = shortLivedBytes(text.length)
  writeText(bytes, text)
  return bytes
}

function writeText(bytes: Uint8Array, text: string): void {
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at)
}
