// Converts values to bytes and back. A codec is two functions and a name. Input and output types may differ, as with
// schemas that transform; the bytes on the wire always encode the input value.

import { Buffer } from 'node:buffer'
import {
  isRoundedInteger,
  parseJsonExactly,
  readUtf8,
  shortLivedCopy,
  stringifyBigints,
} from '@actorlog/bytes'
import { textOf } from '@actorlog/io-node/errors'
import { withText } from '@actorlog/io-node/text-bytes'
import type { RecordPart } from '@actorlog/records'
import { ActorlogError } from './errors.ts'
import { pathOf, withExpectedNumbers } from './expected-numbers.ts'
import { jsonLossIn } from './json-losses.ts'
import {
  bigintIfRounded,
  conversionOf,
  type JsonCodecOptions,
  noteBigintGiven,
} from './large-integers.ts'
import { type AnyHeaders, type HeadersInput, lastHeader } from './record-headers.ts'
import type { SchemaIssue, SchemaResult, StandardSchemaV1 } from './standard-schema.ts'

/** Converts values of one type to bytes and back. Both functions throw if the value does not fit. */
export interface Codec<In, Out = In> {
  /** The name of the codec, for error messages. */
  readonly name: string
  /** Returns the bytes of a value, or null for a null key or value. */
  encode(value: In): Uint8Array | null
  /** Returns the value of the bytes, which are null for a null key or value. */
  decode(bytes: Uint8Array | null): Out
  /**
   * For a codec that must look something up before `encode`: a promise until it is ready, and then undefined.
   * `signal` aborts when this caller no longer waits; others may still do.
   */
  prepareEncode?(signal?: AbortSignal): Promise<void> | undefined
  /** The same before `decode` of these bytes. A rejection says nothing about the record. */
  prepareDecode?(bytes: Uint8Array | null, signal?: AbortSignal): Promise<void> | undefined
  /**
   * If a record has a header of this name, `prepareDecode` and `decode` get its value followed by the bytes. `encode`
   * gives both, so a record that it encodes is sent without that header.
   */
  readonly prefixHeader?: string
  /** The codec that `topic()` uses in place of this one. */
  forTopic?(topic: string, part: 'key' | 'value'): Codec<In, Out>
}

type InputOf<S> = S extends StandardSchemaV1<infer Input, unknown> ? Input : never
type OutputOf<S> = S extends StandardSchemaV1<unknown, infer Output> ? Output : never

/** The built-in codecs. */
interface Codecs {
  /** The bytes unchanged; `toString()` of decoded ones gives their text. Null stays null. */
  readonly bytes: Codec<Uint8Array | null>
  /** UTF-8 text. Rejects null in both directions: wrap it in `nullable` where null may occur. */
  readonly string: Codec<string>
  /** The codec of a topic named by a plain string: text or bytes in, bytes out. */
  readonly raw: Codec<string | Uint8Array | null, Uint8Array | null>
  /**
   * JSON, validated in both directions if a Standard Schema is given. A bigint is written with all its digits, and an
   * integer whose digits a number would change is read as a bigint, unless the schema or the option says otherwise.
   * Null is written as a tombstone, and a tombstone is read as null. What JSON would lose, such as a Map, is refused.
   */
  json<S extends StandardSchemaV1>(
    schema: S,
    options?: JsonCodecOptions,
  ): Codec<InputOf<S>, OutputOf<S>>
  json<T = unknown>(options?: JsonCodecOptions): Codec<T>
  /** Passes null through, for records without a key and for tombstones. */
  nullable<In, Out>(inner: Codec<In, Out>): Codec<In | null, Out | null>
}

const NULL_FOUND = 'expected bytes, found null: wrap the codec in codec.nullable'
const toText = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })
const toBytes = new TextEncoder()

/** On the functions of a built-in codec: their variants that give or take text, and so need no array for its bytes. */
const textual = Symbol('textual')
type Encode<In> = ((value: In) => Uint8Array | null) & {
  readonly [textual]?: (value: In) => RecordPart
}
type Decode<Out> = ((bytes: Uint8Array | null) => Out) & {
  readonly [textual]?: ((text: string) => Out) | undefined
}

function decoding<Out>(read: (text: string) => Out, readNull?: () => Out): Decode<Out> {
  const decode = (bytes: Uint8Array | null): Out =>
    bytes === null && readNull !== undefined ? readNull() : read(text(bytes))
  return Object.assign(decode, { [textual]: read })
}

function encoding<In>(written: (value: In) => RecordPart): Encode<In> {
  const encode = (value: In): Uint8Array | null => {
    const result = written(value)
    return typeof result === 'string' ? toBytes.encode(result) : result
  }
  return Object.assign(encode, { [textual]: written })
}

/**
 * As `of.encode`, but a built-in codec gives the text whose UTF-8 the bytes would be. Bytes that another codec has made
 * are copied, as its next call may use the same memory.
 */
export function encodeToText<In>(of: Codec<In, unknown>, value: In): RecordPart {
  const encode: Encode<In> = of.encode
  const written = encode[textual]
  if (written !== undefined) return written(value)
  const bytes = of.encode(value)
  return bytes instanceof Uint8Array && bytes !== value ? shortLivedCopy(bytes) : bytes
}

/** Whether text from `encodeToText` is meant, and no mistake of the codec. */
export function givesText({ encode }: Codec<never, unknown>): boolean {
  return textual in encode
}

/** What gives the result of `of.decode` from the text of the bytes; undefined if the codec needs the bytes. */
export function textDecoderOf<Out>(of: Codec<never, Out>): ((text: string) => Out) | undefined {
  const decode: Decode<Out> = of.decode
  return of.prefixHeader === undefined ? decode[textual] : undefined
}

/** What a codec decodes of a record's key or value. */
export function bytesToDecode(
  { prefixHeader }: Pick<Codec<never, unknown>, 'prefixHeader'>,
  bytes: Uint8Array | null,
  record: { readonly headers: AnyHeaders },
): Uint8Array | null {
  if (prefixHeader === undefined || bytes === null) return bytes
  const prefix = lastHeader(record.headers, prefixHeader)
  return prefix ? Buffer.concat([prefix, bytes]) : bytes
}

/** The headers of a record that is encoded anew: readers would put one that was passed on before its own prefix. */
export function withoutPrefixHeaders(
  { key, value }: Record<'key' | 'value', Pick<Codec<never, unknown>, 'prefixHeader'>>,
  headers: HeadersInput,
): HeadersInput {
  if ((key.prefixHeader ?? value.prefixHeader) === undefined || typeof headers !== 'object')
    return headers
  const names = [key.prefixHeader, value.prefixHeader].filter((it) => it !== undefined)
  const pairs = Symbol.iterator in headers ? [...headers] : Object.entries(headers)
  // What is malformed stays, for the producer to refuse.
  return pairs.filter((pair) => !names.includes(pair?.[0]))
}

/** A copy to encode later, since the caller may reuse its object. Instances of other classes are kept as they are. */
export function copyForEncoding(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(copyForEncoding)
  // JSON has another form for a Buffer than for other bytes.
  if (value instanceof Uint8Array)
    return Buffer.isBuffer(value) ? Buffer.from(value) : value.slice()
  if (JSON.isRawJSON(value)) return value
  if (value instanceof Date) return new Date(value)
  if (value instanceof Map)
    return new Map([...value].map(([key, it]) => [key, copyForEncoding(it)]))
  if (![Object.prototype, null].includes(Object.getPrototypeOf(value))) return value
  return Object.fromEntries(Object.entries(value).map(([key, it]) => [key, copyForEncoding(it)]))
}

/** The built-in codecs. Any object that implements `Codec` works too. */
export const codec: Codecs = {
  bytes: { name: 'bytes', encode: (value) => value, decode: withText },
  string: {
    name: 'string',
    encode: encoding((value) => {
      if (typeof value !== 'string') throw refused(`expected a string, received ${kind(value)}`)
      return wellFormed(value)
    }),
    decode: decoding((text) => text),
  },
  raw: {
    name: 'raw',
    encode: encoding((value) => (typeof value === 'string' ? wellFormed(value) : value)),
    decode: withText,
  },
  json: (
    first?: StandardSchemaV1 | JsonCodecOptions,
    options?: JsonCodecOptions,
  ): Codec<never, never> =>
    first !== undefined && '~standard' in first
      ? jsonCodec(first, options)
      : jsonCodec(undefined, first ?? options),
  nullable: <In, Out>(inner: Codec<In, Out>): Codec<In | null, Out | null> => ({
    name: `nullable ${inner.name}`,
    encode: Object.assign((value: In | null) => (value === null ? null : inner.encode(value)), {
      [textual]: (value: In | null) => (value === null ? null : encodeToText(inner, value)),
    }),
    // A consumer knows the codecs of bytes by this function, which takes null itself.
    decode: Object.is(inner.decode, withText)
      ? inner.decode
      : Object.assign((bytes: Uint8Array | null) => bytes && inner.decode(bytes), {
          [textual]: (inner.decode as Decode<Out> | undefined)?.[textual],
        }),
    ...(inner.prepareEncode && {
      prepareEncode: (signal?: AbortSignal) => inner.prepareEncode?.(signal),
    }),
    ...(inner.prepareDecode && {
      prepareDecode: (bytes: Uint8Array | null, signal?: AbortSignal) =>
        bytes === null ? undefined : inner.prepareDecode?.(bytes, signal),
    }),
    ...(inner.prefixHeader !== undefined && { prefixHeader: inner.prefixHeader }),
    ...(inner.forTopic && {
      forTopic: (topic: string, part: 'key' | 'value') =>
        codec.nullable(inner.forTopic?.(topic, part) ?? inner),
    }),
  }),
}

function jsonCodec(
  schema: StandardSchemaV1 | undefined,
  options: JsonCodecOptions | undefined,
): Codec<never, never> {
  const convert = conversionOf(options ?? {})
  const decoded = (written: string): unknown => {
    if (convert === undefined)
      return schema ? asExpected(schema, written) : parsed(written, bigintIfRounded)
    const value = parsed(written, convert, true)
    return schema ? checked(schema, value) : value
  }
  return {
    name: schema === undefined ? 'json' : `json (${schema['~standard'].vendor})`,
    encode: encoding((value) => {
      if (schema !== undefined) checked(schema, value)
      if (value === null) return null
      const written = encodedJson(value, schema && decoded)
      if (written === undefined) throw refused(`cannot encode ${kind(value)} as JSON`)
      const loss = jsonLossIn(value)
      if (loss !== undefined) throw refused(loss)
      return written
    }),
    decode: decoding(
      (written) => decoded(written) as never,
      () => (schema ? tombstoneBy(schema) : null) as never,
    ),
  }
}

function tombstoneBy(schema: StandardSchemaV1): unknown {
  try {
    return checked(schema, null)
  } catch (cause) {
    throw refused(NULL_FOUND, cause)
  }
}

function encodedJson(
  value: unknown,
  readBack: ((written: string) => unknown) | undefined,
): string | undefined {
  try {
    return JSON.stringify(value)
  } catch (error) {
    if (!/BigInt/.test(textOf(error))) throw error
  }
  const written = stringifyBigints(value)
  try {
    readBack?.(written)
  } catch (cause) {
    const advice = 'a small bigint is read as a number, so the schema must accept both'
    throw refused(`the value could not be read back: ${advice}`, cause)
  }
  return written
}

/** Each large integer is read in the type that the schema accepts. */
function asExpected(schema: StandardSchemaV1, written: string): unknown {
  // Bigints first: a schema that turns a number into one would change the digits.
  let [count, exactCount] = [0, 0]
  const value = parsed(written, (digits) => {
    count += 1
    if (!isRoundedInteger(digits)) exactCount += 1
    return BigInt(digits)
  })
  if (count === 0) return checked(schema, value)
  let failure: unknown
  for (const reading of [() => value, ...(exactCount > 0 ? [() => parsed(written)] : [])]) {
    try {
      const output = checked(schema, reading())
      // A loose schema lets the bigint through unasked.
      noteBigintGiven()
      return output
    } catch (error) {
      failure = error
    }
  }
  const outcome = withExpectedNumbers(schema, parsed(written, BigInt))
  if (outcome === undefined) throw failure
  return outcome.value
}

function parsed(
  written: string,
  convert?: (digits: string) => unknown,
  takesZeroFraction = false,
): unknown {
  try {
    return parseJsonExactly(written, convert, takesZeroFraction)
  } catch (cause) {
    const why = written.startsWith('\ufeff') ? ': they begin with a byte order mark' : ''
    throw refused(`the bytes are not JSON${why}`, cause)
  }
}

function checked(schema: StandardSchemaV1, value: unknown): unknown {
  const outcome: SchemaResult<unknown> | Promise<unknown> = schema['~standard'].validate(value)
  if (outcome instanceof Promise)
    throw refused('the schema is asynchronous; codecs need a synchronous one')
  if (outcome.issues === undefined) return outcome.value
  throw refused(outcome.issues.map(told).join('; '))
}

function told(issue: SchemaIssue): string {
  const path = pathOf(issue)
  return path === '' ? issue.message : `${path}: ${issue.message}`
}

function text(bytes: Uint8Array | null): string {
  if (bytes === null) throw refused(NULL_FOUND)
  return textAt(bytes, 0, bytes.length)
}

/** A copy, which does not keep the bytes in memory. Throws unless they are UTF-8. */
export function textAt(bytes: Uint8Array, start: number, end: number): string {
  try {
    // Faster than the decoder, which is needed only to tell a stored U+FFFD from bytes that are not UTF-8.
    const lenient = readUtf8(bytes, start, end)
    return lenient.includes('\ufffd') ? toText.decode(bytes.subarray(start, end)) : lenient
  } catch (cause) {
    throw refused('the bytes are not UTF-8', cause)
  }
}

/** UTF-8 would have U+FFFD in the place of half a surrogate pair. */
export const HALF_A_PAIR =
  'the text has half a surrogate pair, as after slice() within an emoji: call toWellFormed()'

function wellFormed(text: string): string {
  if (text.isWellFormed()) return text
  throw refused(HALF_A_PAIR)
}

function kind(value: unknown): string {
  return value === null ? 'null' : typeof value
}

function refused(message: string, cause?: unknown): ActorlogError {
  return new ActorlogError('INVALID_RECORD', message, { errno: 87, cause })
}
