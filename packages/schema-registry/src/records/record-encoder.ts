// Encodes JSON by the schema of a subject, for `produce`, the console and feeds.

import { ActorlogError } from '@actorlog/client'
import {
  encodeFramed,
  InvalidValueError,
  type PlainProtobuf,
  parseJsonValue,
} from '@actorlog/record-schemas'
import type { RegisteredSchema } from '../client/index.ts'
import type { Part } from './record-decoder.ts'

/** Its methods throw INVALID_RECORD, which names the field. */
export class RecordEncoder {
  readonly registered: RegisteredSchema
  readonly #part: Part
  readonly #message: string | undefined
  readonly #warn: ((message: string) => void) | undefined

  /** `message` is that of a Protobuf schema, if not the first. `warn` hears of values that are hardly meant. */
  constructor(
    registered: RegisteredSchema,
    part: Part,
    message?: string,
    warn?: (message: string) => void,
  ) {
    if (message !== undefined && registered.schema.schemaType !== 'PROTOBUF')
      throw new ActorlogError(
        'INVALID_ARGUMENT',
        'only a Protobuf schema has messages to choose from',
      )
    this.registered = registered
    this.#part = part
    this.#message = message
    this.#warn = warn
  }

  encode(value: unknown, message?: string): Uint8Array {
    const { schema, id } = this.registered
    return this.#refusing(() =>
      encodeFramed(schema, id, value, this.#message ?? message, this.#warn),
    )
  }

  /** A key that does not fit as JSON is taken as a string, so that it needs no quotes. */
  encodeText(text: string): Uint8Array {
    try {
      return this.encode(this.#refusing(() => parseJsonValue(text)))
    } catch (error) {
      if (this.#part === 'value') throw error
      try {
        return this.encode(text)
      } catch {
        throw error
      }
    }
  }

  #refusing<T>(work: () => T): T {
    try {
      return work()
    } catch (cause) {
      if (!(cause instanceof InvalidValueError)) throw cause
      const text = `the ${this.#part} does not fit schema ${this.registered.id}: ${cause.message}`
      throw new ActorlogError('INVALID_RECORD', text, { cause })
    }
  }
}

/** Encodes a key or a value that is given as JSON. */
export type Encoder = Pick<RecordEncoder, 'encode' | 'encodeText'>

/** Writes one Protobuf message without a frame. */
export function plainEncoder(plain: PlainProtobuf, part: Part): Encoder {
  const encoded = (read: () => unknown): Uint8Array => {
    try {
      return plain.encode(read())
    } catch (cause) {
      if (!(cause instanceof InvalidValueError)) throw cause
      const text = `the ${part} does not fit ${plain.message}: ${cause.message}`
      throw new ActorlogError('INVALID_RECORD', text, { cause })
    }
  }
  return {
    encode: (value) => encoded(() => value),
    encodeText: (text) => encoded(() => parseJsonValue(text)),
  }
}

/** A part without one keeps its bytes. */
export type Encoders = { readonly [Name in Part]?: Encoder | undefined }
