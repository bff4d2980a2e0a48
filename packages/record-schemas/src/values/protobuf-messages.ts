// The messages of a schema by name, and by the indexes with which a record names its message.

import { isMapEntry } from '../protobuf/descriptor.ts'
import type { MessageType } from '../protobuf/model.ts'
import type { ProtobufSchema } from '../protobuf/parse.ts'
import { readMessage } from './protobuf-read.ts'
import { messageWriter } from './protobuf-write.ts'
import type { ValueForm } from './scalars.ts'
import { InvalidValueError, Walk } from './walk.ts'
import { WireReader, writtenBy } from './wire.ts'

/** A message of a file, and the indexes that we write for it. */
export interface Message {
  readonly type: MessageType
  readonly name: string
  readonly indexes: readonly number[]
}

interface Messages {
  /** protoc counts the entries of maps among the nested messages. */
  readonly withEntries: Map<string, Message>
  /** Java counts only those that the text spells out, and none if it normalizes. */
  readonly withoutEntries: Map<string, Message>
  readonly byName: Map<string, Message>
}

const known = new WeakMap<ProtobufSchema, Messages>()

export function messagesOf(schema: ProtobufSchema): Messages {
  const cached = known.get(schema)
  if (cached !== undefined) return cached
  const count = (isCounted: (type: MessageType) => boolean): Map<string, Message> => {
    const found = new Map<string, Message>()
    const add = (all: readonly MessageType[], outer: readonly number[]): void => {
      for (const [at, type] of all.filter(isCounted).entries()) {
        const indexes = [...outer, at]
        if (!isMapEntry(type.descriptor))
          found.set(indexes.join(), { type, name: type.fullName, indexes })
        add(type.nested, indexes)
      }
    }
    add(schema.messages, [])
    return found
  }
  const withEntries = count(() => true)
  const inText = count(({ descriptor }) => !schema.impliedEntries.has(descriptor))
  // Java's indexes are written unless they name another message for protoc.
  const written = [
    ...withEntries.values(),
    ...[...inText].flatMap(([at, it]) => (withEntries.has(at) ? [] : it)),
  ]
  const messages = {
    withEntries,
    withoutEntries: count(({ descriptor }) => !isMapEntry(descriptor)),
    byName: new Map(written.map((it) => [it.name, it])),
  }
  known.set(schema, messages)
  return messages
}

/** Where the ways of counting give two messages, protoc's counts unless the bytes fit the other better. */
export function messageWith(
  schema: ProtobufSchema,
  indexes: string,
  wire: WireReader,
): Message | undefined {
  const { withEntries, withoutEntries } = messagesOf(schema)
  const [first, second] = [withEntries.get(indexes), withoutEntries.get(indexes)]
  if (first === undefined || second === undefined || first.type === second.type)
    return first ?? second
  return fitOf(first, wire.rest) >= fitOf(second, wire.rest) ? first : second
}

/** 2 if the bytes are such a message, 1 if they are one with unknown fields, and otherwise 0. */
function fitOf({ type }: Message, bytes: Buffer): number {
  const walk = new Walk(bytes.length)
  if (walk.attempt(() => readMessage(type, new WireReader(bytes, walk), 'json'))) return 0
  return walk.hasUnknownFields ? 1 : 2
}

/** By its name, with or without the package; the file's first message if none is named. */
export function messageNamed(schema: ProtobufSchema, name: string | undefined): Message {
  const { byName, withEntries } = messagesOf(schema)
  const found =
    name === undefined
      ? withEntries.get('0')
      : (byName.get(name.replace(/^\./, '')) ?? byName.get(`${schema.package}.${name}`))
  if (found !== undefined) return found
  const names = [...byName.keys()].slice(0, 20).join(', ') || 'none'
  throw new InvalidValueError(`the schema has no message ${name ?? 'at all'}; it has ${names}`)
}

/** Reads and writes one message without Confluent's header. Both throw InvalidValueError. */
export interface PlainProtobuf {
  /** Its full name. */
  readonly message: string
  decode(bytes: Uint8Array, form: ValueForm): unknown
  encode(value: unknown): Buffer
}

/** `name` is that of a message of the file, or the full name of an imported one; by default the file's first. */
export function plainProtobuf(schema: ProtobufSchema, name?: string): PlainProtobuf {
  const type = schema.file.all.get(name ?? '') ?? messageNamed(schema, name).type
  const write = messageWriter(type)
  return {
    message: type.fullName,
    decode({ buffer, byteOffset, length }, form) {
      const wire = new WireReader(Buffer.from(buffer, byteOffset, length), new Walk(length))
      return readMessage(type, wire, form)
    },
    encode: (value) => writtenBy(write, value, new Walk()),
  }
}
