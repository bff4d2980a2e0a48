// Confluent's wire format: a zero, the schema's id in four bytes, for Protobuf the message's indexes, and the value.

import type { AvroType } from '../avro/parse.ts'
import type { JsonSchema } from '../json/parse.ts'
import type { ParsedSchema } from '../parse.ts'
import type { ProtobufSchema } from '../protobuf/parse.ts'
import { avroReader } from './avro-read.ts'
import { avroWriter } from './avro-write.ts'
import { exactText, PlainJson } from './json-plain.ts'
import { validateJson } from './json-validate.ts'
import { parseJsonRounded, parseJsonValue } from './json-value.ts'
import { type Message, messageNamed, messagesOf, messageWith } from './protobuf-messages.ts'
import { readMessage } from './protobuf-read.ts'
import { messageWriter } from './protobuf-write.ts'
import type { ValueForm } from './scalars.ts'
import { type EncodeHooks, VALUE_LIMITS, Walk } from './walk.ts'
import { WireReader, type WireWriter, type Write, writtenBy } from './wire.ts'

const HEADER_BYTES = 5

/** A key or a value. */
export interface DecodedValue {
  readonly value: unknown
  /** The full name of its Protobuf message. */
  readonly message?: string
  /** The JSON of a record whose numbers a double cannot hold; `value` has those as strings. */
  readonly exactText?: string
  /** In the native form: the JSON had such a number, so that `value` may have a bigint. */
  readonly isInexact?: true
}

/** The id, if the bytes look framed. Ids begin at 1, so a small number in eight bytes does not. */
export function schemaIdOf(bytes: Uint8Array | null): number | undefined {
  if (bytes === null || bytes.length < HEADER_BYTES || bytes[0] !== 0) return undefined
  const id =
    ((bytes[1] ?? 0) << 24) | ((bytes[2] ?? 0) << 16) | ((bytes[3] ?? 0) << 8) | (bytes[4] ?? 0)
  return id > 0 ? id : undefined
}

/** Throws InvalidValueError unless all the bytes are one value. With `reader`, it gets that schema's shape. */
export function decodeFramed(
  writer: ParsedSchema,
  bytes: Uint8Array,
  form: ValueForm,
  reader: ParsedSchema = writer,
): DecodedValue {
  if (writer.schemaType === 'JSON') return decodeFramedJson(bytes, form)
  const walk = new Walk(bytes.length)
  const wire = payloadOf(bytes, walk)
  if (writer.schemaType === 'PROTOBUF') {
    const written = messageAt(writer, wire, walk)
    const own = reader.schemaType === 'PROTOBUF' && messagesOf(reader).byName.get(written.name)
    return { value: readMessage((own || written).type, wire, form), message: written.name }
  }
  const wanted = reader.schemaType === 'AVRO' ? reader.type : writer.type
  // Confluent's serializers write a value of the schema "bytes" without its size.
  const stored = writer.type.kind === 'bytes' ? sized(wire, walk) : wire
  const value = avroReader(writer.type, wanted)(stored, form)
  if (wire.left > 0) walk.fail(`${wire.left} bytes follow the value`)
  return { value }
}

/** JSON needs no schema to be read. */
export function decodeFramedJson(bytes: Uint8Array, form: ValueForm): DecodedValue {
  const text = framedText(bytes)
  let isInexact = false
  const parse = form === 'native' ? parseJsonRounded : parseJsonValue
  const value = parse(text, (digits) => {
    isInexact = true
    if (form === 'json') return digits
    return /^-?\d{1,1000}$/.test(digits) ? BigInt(digits) : Number(digits)
  })
  if (!isInexact) return { value }
  if (form === 'native') return { value, isInexact }
  return { value, exactText: exactText(parseJsonValue(text)) }
}

/** Takes a value in either form; throws InvalidValueError, which names the field. */
export function encodeFramed(
  schema: ParsedSchema,
  id: number,
  value: unknown,
  message?: string,
  hooks?: EncodeHooks,
): Buffer {
  const write: Write = (_, out, walk) => {
    out.byte(0)
    for (let shift = 24; shift >= 0; shift -= 8) out.byte((id >> shift) & 255)
    if (schema.schemaType === 'JSON') writeJson(schema, value, out, walk, hooks)
    else if (schema.schemaType === 'AVRO') writeAvro(schema.type, value, out, walk)
    else writeProtobuf(messageNamed(schema, message), value, out, walk)
  }
  return writtenBy(write, value, new Walk(undefined, hooks))
}

function writeJson(
  schema: JsonSchema,
  value: unknown,
  out: WireWriter,
  walk: Walk,
  hooks: EncodeHooks | undefined,
): void {
  const json = new PlainJson(value, walk)
  // After the copy, which refuses a cycle, and before the schema, which would name only the effect of a loss.
  const loss = hooks?.lossOfJson?.(value)
  if (loss !== undefined) walk.fail(loss)
  validateJson(schema, json, walk)
  out.text(json.text, walk)
}

function writeAvro(type: AvroType, value: unknown, out: WireWriter, walk: Walk): void {
  const write = avroWriter(type)
  if (type.kind === 'bytes') {
    const wire = new WireReader(writtenBy(write, value, walk), walk)
    return out.bytes(wire.slice(wire.zigzag()))
  }
  write(value, out, walk)
  // The wrapper may have come after a text, which only a second pass can then refuse.
  if (walk.hasAvroWrapper && walk.hasBytesAsText) writtenBy(write, value, walk)
}

function writeProtobuf(
  { type, indexes }: Message,
  value: unknown,
  out: WireWriter,
  walk: Walk,
): void {
  // The first message is a single zero.
  if (indexes.length > 1 || indexes[0] !== 0) out.zigzag(indexes.length)
  for (const it of indexes) out.zigzag(it)
  messageWriter(type)(value, out, walk)
}

/** Other JSON behind the same prefix, which names the schema and the message. JSON Schema stores the text as it is. */
export function withOtherValue(schema: ParsedSchema, bytes: Uint8Array, json: string): Buffer {
  const value = parseJsonValue(json)
  const walk = new Walk()
  const wire = payloadOf(bytes, walk)
  if (schema.schemaType === 'PROTOBUF') {
    const written = writtenBy(messageWriter(messageAt(schema, wire, walk).type), value, walk)
    return Buffer.concat([bytes.subarray(0, wire.at), written])
  }
  const checked = encodeFramed(schema, 0, value, undefined, { isFromJson: true })
  const payload = schema.schemaType === 'JSON' ? Buffer.from(json) : checked.subarray(HEADER_BYTES)
  return Buffer.concat([bytes.subarray(0, HEADER_BYTES), payload])
}

/** The text of a value of JSON Schema, with its space and escapes. */
export function framedText(bytes: Uint8Array): string {
  const wire = payloadOf(bytes, new Walk())
  return wire.text(wire.left)
}

function payloadOf(bytes: Uint8Array, walk: Walk): WireReader {
  const whole = Buffer.isBuffer(bytes)
    ? bytes
    : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const wire = new WireReader(whole, walk)
  wire.skip(HEADER_BYTES)
  return wire
}

/** The rest of the bytes, behind their size. */
function sized(wire: WireReader, walk: Walk): WireReader {
  const size = writtenBy((left, out) => out.zigzag(left), wire.left, walk)
  return new WireReader(Buffer.concat([size, wire.slice(wire.left)]), walk)
}

function messageAt(schema: ProtobufSchema, wire: WireReader, walk: Walk): Message {
  const first = wire.bytes[HEADER_BYTES]
  const indexes = first === undefined ? undefined : indexesOf(wire)
  const found = indexes === undefined ? undefined : messageWith(schema, indexes, wire)
  if (found !== undefined) return found
  // No field's tag is below 8.
  if (first !== undefined && first < 8) walk.fail(`the schema has no message at [${indexes ?? ''}]`)
  // The registry client of kafkajs leaves the indexes out.
  wire.at = HEADER_BYTES
  return messageNamed(schema, undefined)
}

/** The indexes of a message, with commas; undefined if the bytes end within them. */
function indexesOf(wire: WireReader): string | undefined {
  if (wire.bytes[wire.at] === 0) {
    wire.at += 1
    return '0'
  }
  const indexes: (number | bigint)[] = []
  const error = wire.walk.attempt(() => {
    const count = wire.zigzag()
    while (indexes.length < count && count < VALUE_LIMITS.depth) indexes.push(wire.zigzag())
  })
  return error ? undefined : indexes.join()
}
