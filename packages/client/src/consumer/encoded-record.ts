// A record whose key and value are still ranges in the bytes of its batch. Text is decoded straight from those: an
// array for the range would cost as much as the text.

import { errorCodes } from '@actorlog/protocol'
import { readHeaders } from '@actorlog/records'
import { bytesToDecode, type Codec, textAt, textDecoderOf } from '../codec.ts'
import { ActorlogError } from '../errors.ts'
import type { AnyHeaders, UnreadHeaders } from '../record-headers.ts'
import { withText } from '../text-bytes.ts'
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

export function decodeKey<Out>(codec: Codec<never, Out>, record: EncodedRecord): Out {
  const { keyBytes: bytes, keyStart: start, keySizeBytes: size } = record
  const read = size < 0 || bytes.length === 0 ? undefined : textDecoderOf(codec)
  if (read !== undefined) return read(textAt(bytes, start, start + size))
  return codec.decode(bytesToDecode(codec, record.key, record))
}

export function decodeValue<Out>(codec: Codec<never, Out>, record: EncodedRecord): Out {
  const { valueBytes: bytes, valueStart: start, valueSizeBytes: size } = record
  const read = size < 0 || bytes.length === 0 ? undefined : textDecoderOf(codec)
  if (read !== undefined) return read(textAt(bytes, start, start + size))
  return codec.decode(bytesToDecode(codec, record.value, record))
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
    return headers.map(({ key, value }) => [key, withText(value)])
  }
}

export function transferred({ topic, partition }: TopicPartition, offset: number): ActorlogError {
  const message = `${topic}-${partition} near offset ${offset}: the record's memory was transferred`
  const detail = { errno: errorCodes.CORRUPT_MESSAGE, topic, partition, hint: TRANSFER_HINT }
  return new ActorlogError('CORRUPT_MESSAGE', message, detail)
}
