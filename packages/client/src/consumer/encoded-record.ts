// A record whose key and value are still ranges in the bytes of its batch. Text is decoded straight from those: an
// array for the range would cost as much as the text.

import { textCopy, textView, withText } from '@actorlog/io-node/text-bytes'
import { errorCodes } from '@actorlog/protocol'
import { readHeaders } from '@actorlog/records'
import { bytesToDecode, type Codec, textAt, textDecoderOf } from '../codec.ts'
import { ActorlogError } from '../errors.ts'
import {
  type AnyHeaders,
  type RecordHeaders,
  type UnreadHeaders,
  unreadHeaders,
} from '../record-headers.ts'
import type { TopicPartition } from './consumer.ts'

/** A size is -1 for null. */
export interface EncodedRecord {
  readonly keyBytes: Uint8Array
  readonly keyStart: number
  readonly keySizeBytes: number
  readonly valueBytes: Uint8Array
  readonly valueStart: number
  readonly valueSizeBytes: number
  /** Views of those ranges. */
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: AnyHeaders
}

const TRANSFER_HINT = 'records share an ArrayBuffer: transfer a copy, such as value.slice()'

/** Whether the codec is `codec.bytes` or `codec.raw`, as far as reading goes. */
export function keepsBytes(codec: Codec<never, unknown> | undefined): boolean {
  // In plain JavaScript a codec may be missing, which the first record reports.
  return codec?.decode === withText && codec.prepareDecode === undefined
}

/** A codec gets a copy of the key: keys are often kept, as in a Map, and a view would keep its whole fetch. */
export function decodeKey<Out>(codec: Codec<never, Out>, record: EncodedRecord): Out {
  const { keyBytes: bytes, keyStart: start, keySizeBytes: size } = record
  const read = size < 0 || bytes.length === 0 ? undefined : textDecoderOf(codec)
  if (read !== undefined) return read(textAt(bytes, start, start + size))
  return codec.decode(bytesToDecode(codec, copyFor(codec, record.key), record))
}

/** `isCopied`: the stored bytes are needed again, for a retry or a dead letter, and a handler may change its own. */
export function decodeValue<Out>(
  codec: Codec<never, Out>,
  record: EncodedRecord,
  isCopied: boolean,
): Out {
  const { valueBytes: bytes, valueStart: start, valueSizeBytes: size } = record
  const hasBytes = size >= 0 && bytes.length > 0
  const read = hasBytes ? textDecoderOf(codec) : undefined
  if (read !== undefined) return read(textAt(bytes, start, start + size))
  if (isCopied) return codec.decode(bytesToDecode(codec, copyFor(codec, record.value), record))
  const view = hasBytes && keepsBytes(codec) ? textView(bytes, start, size) : record.value
  return codec.decode(bytesToDecode(codec, view, record))
}

/** The same headers, whose values are copied when they are first asked for. */
export function copiedHeaders(headers: RecordHeaders): RecordHeaders {
  return headers.size === 0 ? headers : unreadHeaders(new CopiedHeaders(headers))
}

class CopiedHeaders implements UnreadHeaders {
  readonly length: number
  readonly #stored: RecordHeaders

  constructor(stored: RecordHeaders) {
    this.length = stored.size
    this.#stored = stored
  }

  read(): [string, Uint8Array | null][] {
    return Array.from(this.#stored, ([name, value]) => [name, textCopy(value)])
  }
}

/** A codec that reads the bytes gets a copy of the same class. A Buffer's own `slice` does not copy. */
function copyFor(codec: Codec<never, unknown>, bytes: Uint8Array | null): Uint8Array | null {
  if (keepsBytes(codec)) return textCopy(bytes)
  return bytes && Uint8Array.prototype.slice.call(bytes)
}

/** Headers that a cursor has found to be whole. */
export class BatchHeaders implements UnreadHeaders {
  readonly length: number
  readonly #bytes: Uint8Array
  readonly #start: number

  constructor(bytes: Uint8Array, start: number, count: number) {
    this.length = count
    this.#bytes = bytes
    this.#start = start
  }

  read(): [string, Uint8Array | null][] {
    if (this.#bytes.length === 0) {
      const message = "the memory of the record's headers was transferred"
      throw new ActorlogError('CORRUPT_MESSAGE', message, { hint: TRANSFER_HINT })
    }
    const headers = readHeaders(this.#bytes, this.#start, this.length)
    return headers.map(({ key, value }) => [key, value && textView(value, 0, value.length)])
  }
}

export function transferred({ topic, partition }: TopicPartition, offset: number): ActorlogError {
  const message = `${topic}-${partition} near offset ${offset}: the record's memory was transferred`
  const detail = { errno: errorCodes.CORRUPT_MESSAGE, topic, partition, hint: TRANSFER_HINT }
  return new ActorlogError('CORRUPT_MESSAGE', message, detail)
}
