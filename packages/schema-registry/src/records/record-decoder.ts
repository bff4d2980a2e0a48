// Decodes the framed keys and values of records for people, and says why where it cannot.

import { type AnyHeaders, lastHeader } from '@actorlog/client'
import {
  type AvroType,
  type DecodedValue,
  decodeFramed,
  decodeFramedJson,
  type Frame,
  framedText,
  frameOf,
  InvalidValueError,
  jsonInKeyOrder,
  type PlainProtobuf,
  plainAvro,
  type SchemaId,
  schemaIdOf,
} from '@actorlog/record-schemas'
import { SCHEMA_ID_HEADERS } from '../api.ts'
import type { RegistryConnection, SchemaCache } from '../client/index.ts'

export { SCHEMA_ID_HEADERS }

export const PARTS = ['key', 'value'] as const
export type Part = (typeof PARTS)[number]

/** Bytes that look framed, or whose schema a header names; or plain Protobuf, which has no `id`. */
export type Decoded =
  | (DecodedValue & { readonly id?: SchemaId; readonly avroType?: AvroType })
  | { readonly error: string }

/** A part that is not framed is undefined. */
export type DecodedParts = { readonly [Name in Part]?: Decoded | undefined }

/** The messages of the keys and values that are Protobuf without a frame. */
export type PlainParts = { readonly [Name in Part]?: PlainProtobuf | undefined }

export type Content = { readonly [Name in Part]: Uint8Array | null } & {
  readonly topic?: string
  readonly headers?: AnyHeaders
}

interface DecoderOptions {
  /** Called for the first framed record. Undefined: there is no registry, so only JSON can be read. */
  readonly registry: () => Promise<RegistryConnection | undefined>
  readonly plain?: PlainParts | undefined
  /** They read a part instead of any schema: a large number can look framed. */
  readonly readers?: { readonly [Name in Part]?: ((bytes: Uint8Array) => Decoded) | undefined }
  /** Gives a value of JSON Schema its stored text as `exactText`. */
  readonly keepsJsonText?: boolean | undefined
  readonly timeoutMs: number
  readonly signal?: AbortSignal
  /** Makes a failure of the registry the error of that record and of later ones. Left out: it is thrown. */
  readonly failed?: ((reason: string) => void) | undefined
}

/** Decodes with one registry. */
export class RecordDecoder {
  readonly #options: DecoderOptions
  #opening: Promise<void> | undefined
  #isOpen = false
  #cache: SchemaCache | undefined
  #failure: string | undefined

  constructor(options: DecoderOptions) {
    this.#options = options
  }

  get hasRegistry(): boolean {
    return this.#cache !== undefined
  }

  /** A promise only while a schema is looked up. */
  decode(record: Content, parts: readonly Part[] = PARTS): DecodedParts | Promise<DecodedParts> {
    const decoded: { [Name in Part]?: Decoded } = {}
    for (const part of parts) {
      const [reader, bytes] = [this.#options.readers?.[part], record[part]]
      if (bytes === null) continue
      const frame = reader === undefined ? frameIn(record, part, bytes) : undefined
      if (frame === undefined) {
        const plain = this.#options.plain?.[part]
        if (reader !== undefined) decoded[part] = reader(bytes)
        else if (plain !== undefined) decoded[part] = decodedPlain(plain, bytes)
        continue
      }
      if (frame === 'malformed') {
        decoded[part] = { error: `has a header ${SCHEMA_ID_HEADERS[part]} that names no schema` }
        continue
      }
      const subject = record.topic && `${record.topic}-${part}`
      const lookup = this.#lookUp(frame.id, subject)
      if (lookup !== undefined) {
        return lookup
          .catch((error: unknown) => this.#fail(error))
          .then(() => this.decode(record, parts))
      }
      decoded[part] = this.#decoded(frame, subject)
    }
    return decoded
  }

  #lookUp(id: SchemaId, subject: string | undefined): Promise<void> | undefined {
    if (this.#failure !== undefined) return undefined
    if (this.#isOpen) return this.#cache?.load(id, subject)
    this.#opening ??= this.#open()
    return this.#opening
  }

  async #open(): Promise<void> {
    const connection = await this.#options.registry()
    if (connection !== undefined) {
      const { SchemaCache } = await import('../client/index.ts')
      this.#cache = new SchemaCache(connection, this.#options)
    }
    this.#isOpen = true
  }

  #fail(error: unknown): void {
    if (this.#options.failed === undefined || !(error instanceof Error)) throw error
    if (this.#failure === undefined) this.#options.failed(error.message)
    this.#failure = error.message
  }

  #decoded({ id, bytes }: Frame, subject: string | undefined): Decoded {
    let isKnown = false
    try {
      const schema = this.#cache?.get(id, subject)
      isKnown = schema !== undefined
      if (schema?.schemaType === 'JSON' && this.#options.keepsJsonText)
        return { id, ...decodeFramedJson(bytes, 'json'), exactText: framedText(bytes) }
      if (schema?.schemaType === 'AVRO')
        return { id, avroType: schema.type, ...decodeFramed(schema, bytes, 'json') }
      if (schema !== undefined) return { id, ...decodeFramed(schema, bytes, 'json') }
      // A short value of Avro can look like a number or a string of JSON.
      const json = decodeFramedJson(bytes, 'json')
      if (typeof json.value === 'object' && json.value !== null) return { id, ...json }
    } catch (error) {
      if (!(error instanceof InvalidValueError)) throw error
      if (isKnown) return { error: `does not fit schema ${id}: ${error.message}` }
      if (this.hasRegistry) return { error: this.#failure ?? error.message }
    }
    return { error: this.#failure ?? `names schema ${id}, and no schema registry is known` }
  }
}

function decodedPlain({ decode, message }: PlainProtobuf, bytes: Uint8Array): Decoded {
  try {
    return { value: decode(bytes, 'json'), message }
  } catch (error) {
    if (!(error instanceof InvalidValueError)) throw error
    return { error: `does not fit ${message}: ${error.message}` }
  }
}

/** Whether `decode` has anything to do. */
export function namesSchema(record: Content): boolean {
  return PARTS.some((part) => frameIn(record, part) !== undefined)
}

/** A header comes before a prefix, as for Confluent's deserializers. Too many values begin with a one to try those. */
export function frameIn(
  record: Content,
  part: Part,
  bytes: Uint8Array | null = record[part],
): Frame | 'malformed' | undefined {
  if (bytes === null) return undefined
  const header = record.headers && lastHeader(record.headers, SCHEMA_ID_HEADERS[part])
  if (header) return (frameOf(header) && frameOf(Buffer.concat([header, bytes]))) ?? 'malformed'
  const id = schemaIdOf(bytes)
  return id === undefined ? undefined : { id, bytes }
}

/** As `decodedJson`, with the keys of each map in their stored order. That takes longer. */
export function storedJson({ value, exactText }: DecodedValue): string {
  return exactText ?? jsonInKeyOrder(value)
}

export function decodedJson({ value, exactText }: DecodedValue): string {
  return exactText ?? JSON.stringify(value)
}

/** The value as plain JSON would have it, where Avro's differs: in its unions and decimals. */
export function plainValueOf(decoded: Decoded | undefined): unknown {
  return (
    decoded && 'value' in decoded && decoded.avroType && plainAvro(decoded.avroType, decoded.value)
  )
}

/** What globs and `expect` compare: a string without its quotes, and anything else as JSON. */
export function decodedText(decoded: DecodedValue): string {
  return typeof decoded.value === 'string' ? decoded.value : decodedJson(decoded)
}

/** The record with its decoded parts as text. */
export function withText<Whole extends Content>(
  record: Whole,
  decoded: DecodedParts,
  textOf: (it: DecodedValue) => string,
): Whole {
  const bytes = (part: Part): Uint8Array | null => {
    const it = decoded[part]
    return it !== undefined && 'value' in it ? Buffer.from(textOf(it)) : record[part]
  }
  return { ...record, key: bytes('key'), value: bytes('value') }
}
