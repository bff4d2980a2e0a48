// What is kept of a record: a digest to compare it by, a short label to name it by, and its identities for `expect`.
import { readUtf8 } from '@actorlog/bytes'
import type { LogRecord } from '@actorlog/records'
import { fieldOf, NOT_TEXT, type RecordText } from './record-fields.ts'

/** Room for a UUID with a prefix. */
const LABEL_BYTES_MAX = 48
/** Of the records that were sent, and again of those in the logs. */
const TEXT_BYTES_MAX = 64 * 1024 * 1024
/** What a record's text takes besides its characters. */
const TEXT_OVERHEAD_BYTES = 128

const encoder = new TextEncoder()

/** The parts of a record that identify it. */
export type RecordContent = Pick<LogRecord, 'key' | 'value' | 'headers'>

/** What is kept of one record. */
export interface RecordSummary {
  /** Of its key and value. */
  readonly digest: number
  readonly timestamp: number
  /** `key "order-17"`. */
  readonly label: string
  /** One digest for each `by` of the expectations; undefined where the record lacks that part. */
  readonly identities: readonly (number | undefined)[]
  /** Undefined beyond the limit. */
  readonly text: RecordText | undefined
}

/** Calls `decoded`, at once or later, if the record is framed: with its key and value as text. */
export type ContentDecoder = (
  record: RecordContent,
  decoded: (content: RecordContent) => void,
) => void

/** Summarizes the records of one history, or of one set of logs. */
export class Summarizer {
  readonly #bys: readonly string[]
  readonly #decode: ContentDecoder | undefined
  #textBytes = 0

  constructor(bys: readonly string[], decode: ContentDecoder | undefined) {
    this.#bys = bys
    this.#decode = decode
  }

  /** The label, identities and text are those of the decoded content, once that is known. */
  summarize(record: RecordContent & { readonly timestamp: number }): RecordSummary {
    const { key, value, timestamp } = record
    const summary = { digest: digestOf(key, value), timestamp, ...this.#described(record) }
    this.#decode?.(record, (content) => Object.assign(summary, this.#described(content)))
    return summary
  }

  #described(record: RecordContent): Omit<RecordSummary, 'digest' | 'timestamp'> {
    const parts = [record.key, record.value, ...record.headers.map(({ value }) => value)]
    for (const part of parts) this.#textBytes += part?.length ?? 0
    this.#textBytes += TEXT_OVERHEAD_BYTES
    return {
      label: labelOf(record),
      identities: this.#bys.map((by) => identityOf(record, by)),
      text: this.#textBytes <= TEXT_BYTES_MAX ? textOf(record) : undefined,
    }
  }
}

/** The identity that an id has in any field. */
export function identityOfText(id: string): number {
  return digestOf(encoder.encode(id))
}

/** 53 bits: among a million records, two differing ones share a digest once in 18,000 runs. */
export function digestOf(...parts: readonly (Uint8Array | null)[]): number {
  let low = 0xdeadbeef
  let high = 0x41c6ce57
  const mix = (value: number): void => {
    low = Math.imul(low ^ value, 2654435761)
    high = Math.imul(high ^ value, 1597334677)
    low ^= high >>> 15
    high ^= low >>> 13
  }
  for (const part of parts) {
    mix(part?.length ?? -1)
    for (const byte of part ?? []) mix(byte)
  }
  mix(0)
  return 2 ** 32 * (high & 0x1fffff) + (low >>> 0)
}

function labelOf({ key, value }: RecordContent): string {
  const bytes = key ?? value
  if (bytes === null) return 'the record without key and value'
  const text = readUtf8(bytes, 0, Math.min(bytes.length, LABEL_BYTES_MAX))
  const shown = JSON.stringify(bytes.length > LABEL_BYTES_MAX ? `${text}…` : text)
  return `${key === null ? 'value' : 'key'} ${shown}`
}

function textOf({ key, value, headers }: RecordContent): RecordText {
  const read = (bytes: Uint8Array | null): string | null =>
    bytes && readUtf8(bytes, 0, bytes.length)
  const text = read(value)
  return {
    key: read(key),
    value: text,
    ...(value && NOT_TEXT.test(text ?? '') && { bytes: new Uint8Array(value) }),
    headers: headers.map((each) => ({ key: each.key, value: read(each.value) })),
  }
}

/** A whole part is compared as bytes, since it may be no text. */
function identityOf(record: RecordContent, by: string): number | undefined {
  if (/^(key|value)\./.test(by)) {
    const id = fieldOf(textOf(record), by)
    return id === undefined ? undefined : identityOfText(id)
  }
  const header = record.headers.findLast(({ key }) => `header.${key}` === by)
  const bytes = by === 'key' || by === 'value' ? record[by] : header?.value
  return bytes ? digestOf(bytes) : undefined
}
