// Encodes JSON by the schema of a subject, for `produce`, the console and feeds.

import { ActorlogError } from '@actorlog/client'
import {
  encodeFramed,
  FinalValueError,
  InvalidValueError,
  type PlainProtobuf,
  parseJsonValue,
  type SchemaId,
  withOtherValue,
} from '@actorlog/record-schemas'
import type { RegisteredSchema, SchemaCache } from '../client/index.ts'
import { type Content, frameIn, type Part } from './record-decoder.ts'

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
    return refusing(this.#part, id, () =>
      encodeFramed(schema, id, value, this.#message ?? message, {
        warn: this.#warn,
        isFromJson: true,
      }),
    )
  }

  encodeText(text: string): Uint8Array {
    return orAsString(this.#part, text, (json) =>
      this.encode(refusing(this.#part, this.registered.id, () => parseJsonValue(json))),
    )
  }
}

/** A key that does not fit as JSON is taken as a string, so that it needs no quotes. */
function orAsString(part: Part, text: string, encode: (json: string) => Uint8Array): Uint8Array {
  try {
    return encode(text)
  } catch (error) {
    const isFinal = error instanceof Error && error.cause instanceof FinalValueError
    if (part === 'value' || isFinal) throw error
    try {
      return encode(JSON.stringify(text))
    } catch {
      throw error
    }
  }
}

function refusing<T>(part: Part, id: SchemaId, work: () => T): T {
  try {
    return work()
  } catch (cause) {
    if (!(cause instanceof InvalidValueError)) throw cause
    const text = `the ${part} does not fit schema ${id}: ${cause.message}`
    throw new ActorlogError('INVALID_RECORD', text, { cause })
  }
}

/** Encodes the text of JSON. */
export type JsonEncoder = Pick<RecordEncoder, 'encodeText'>

/**
 * Encodes for `toTopic` by the schema that a record's part has now. The same prefix, or the same header, goes on naming
 * it. Rejects if a rule would have to run.
 */
export async function ownEncoder(
  record: Content,
  part: Part,
  schemas: SchemaCache,
  toTopic: string,
): Promise<JsonEncoder> {
  const frame = frameIn(record, part)
  if (frame === undefined || frame === 'malformed')
    throw new ActorlogError('INVALID_RECORD', `the record's ${part} names no schema to keep`)
  const { id, bytes } = frame
  const subject = record.topic && `${record.topic}-${part}`
  await schemas.load(id, subject)
  const schema = refusing(part, id, () => schemas.get(id, subject))
  await schemas.expectWritable(id, subject, `${toTopic}-${part}`)
  const inHeader = bytes.length - (record[part]?.length ?? 0)
  const encode = (json: string): Uint8Array =>
    refusing(part, id, () => withOtherValue(schema, bytes, json)).subarray(inHeader)
  return { encodeText: (text) => orAsString(part, text, encode) }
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
