// The forms in which the messages of protobuf-es and protobuf.js differ from plain values. A message of protobuf-es
// names its type in `$typeName`. One of protobuf.js has a default for each of its fields on its prototype.

import { jsonNameOf } from '../protobuf/descriptor.ts'
import {
  type Field,
  isMessage,
  type MessageType,
  mapOf,
  type ValueType,
} from '../protobuf/model.ts'
import { type Fields, isFields, isLong, mismatch } from './json-value.ts'
import { takesAnyObject } from './protobuf-types.ts'
import type { Walk } from './walk.ts'

/** Whether a well-known type is given as the message that it is, and not in its form in JSON. */
export function isGivenAsMessage(type: MessageType, value: unknown): boolean {
  if (typeof value !== 'object' || !isFields(value) || isLong(value)) return false
  if (!takesAnyObject(type)) return !('@type' in value)
  if (value['$typeName'] === type.fullName) return true
  const prototype: object | null = Object.getPrototypeOf(value)
  return (
    prototype !== null &&
    type.fields.every(({ name }) => Object.hasOwn(prototype, jsonNameOf(name)))
  )
}

/** Its own fields, with the chosen field of each oneof in the place of `{ case, value }`. */
export function fieldsOfProtobufEs(type: MessageType, message: Fields, walk: Walk): Fields {
  const { $typeName, $unknown: _, ...own } = message
  if ($typeName !== type.fullName) mismatch(walk, `the $typeName "${type.fullName}"`, $typeName)
  refuseUnknownFields(message, '$unknown', walk)
  const oneofs = type.oneofs.map(({ name }) => jsonNameOf(name))
  const entries = Object.entries(own).flatMap(([key, value]): [string, unknown][] => {
    if (!oneofs.includes(unescaped(key)) || !isFields(value) || !('case' in value))
      return [[unescaped(key), value]]
    return value['case'] === undefined ? [] : [[unescaped(String(value['case'])), value['value']]]
  })
  return Object.fromEntries(entries)
}

/** protobuf-es adds a dollar to a name such as `constructor`. */
function unescaped(name: string): string {
  return name.replace(/\$$/, '')
}

/** Both libraries can keep the fields that their schema lacked when they read the message. */
export function refuseUnknownFields(
  message: Fields,
  name: '$unknown' | '$unknowns',
  walk: Walk,
): void {
  const unknown = message[name]
  if (Array.isArray(unknown) && unknown.length > 0)
    walk.fail(
      `has fields that its class does not know: generate it from the newer schema, or delete ${name}`,
    )
}

/** The value of a field of a message of protobuf.js, in the form that the field's writer takes. */
export function fromProtobufJs(field: Field, value: unknown): unknown {
  const map = mapOf(field)
  if (map === undefined)
    return field.isRepeated && Array.isArray(value)
      ? value.map((it) => asMessage(field.type, it))
      : asMessage(field.type, value)
  if (!isPlain(value)) return value
  const entries = Object.entries(value)
  return new Map(
    entries.map(([key, it]) => [keyOf(map.key.type, key), asMessage(map.value.type, it)]),
  )
}

/** `create` keeps a nested message as the plain object that it was given, such as `{ stringValue: 'a' }`. */
function asMessage(type: ValueType, value: unknown): unknown {
  if (!isMessage(type) || !isPlain(value)) return value
  const names = Object.keys(value)
  const isOfJson = takesAnyObject(type)
  if (isOfJson && !(names.length === 1 && isPart(type, names[0] ?? '', value))) return value
  const entries = names.map((name) => {
    const field = type.byName.get(name)
    return [name, field === undefined ? value[name] : fromProtobufJs(field, value[name])]
  })
  return Object.fromEntries(isOfJson ? [['$typeName', type.fullName], ...entries] : entries)
}

/** Whether the property is the field of a Struct or a Value, and not data that has that name. */
function isPart(type: MessageType, name: string, value: Fields): boolean {
  const field = type.byName.get(name)
  return field !== undefined && (!field.isRepeated || isFields(value[name]))
}

function isPlain(value: unknown): value is Fields {
  return isFields(value) && Object.getPrototypeOf(value) === Object.prototype
}

/** protobuf.js reads a key of 64 bits as eight characters, one for each byte. It takes eight digits as a number. */
function keyOf(type: ValueType, key: string): string {
  const is64Bits = typeof type === 'string' && type.endsWith('64')
  if (!is64Bits || key.length !== 8 || /^-?\d+$/.test(key)) return key
  const bytes = Buffer.from(key, 'latin1')
  return String(/^(uint|fixed)/.test(type) ? bytes.readBigUInt64LE() : bytes.readBigInt64LE())
}
