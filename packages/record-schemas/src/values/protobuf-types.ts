// What reading and writing Protobuf share: wire types, and the well-known types that have a form of their own.

import { isEnum, isMessage, type MessageType, type ValueType } from '../protobuf/model.ts'

export const WIRE = { varint: 0, fixed64: 1, sized: 2, group: 3, groupEnd: 4, fixed32: 5 } as const

const SCALAR_WIRE = new Map<string, number>([
  ...['double', 'fixed64', 'sfixed64'].map((it) => [it, WIRE.fixed64] as const),
  ...['float', 'fixed32', 'sfixed32'].map((it) => [it, WIRE.fixed32] as const),
  ...['string', 'bytes'].map((it) => [it, WIRE.sized] as const),
])

export function wireTypeOf(type: ValueType): number {
  if (typeof type === 'string') return SCALAR_WIRE.get(type) ?? WIRE.varint
  return isMessage(type) ? WIRE.sized : WIRE.varint
}

const FIELD_COUNTS = { Timestamp: 2, Duration: 2, Value: 6, FieldMask: 1, Any: 2 } as const

/** `only`: a message that stands for its only field. */
type WellKnown = keyof typeof FIELD_COUNTS | 'only'

export function wellKnownOf({ fullName, name, fields }: MessageType): WellKnown | undefined {
  if (!fullName.startsWith('google.protobuf.') || fullName !== `google.protobuf.${name}`)
    return undefined
  if (isOwnForm(name)) return fields.length === FIELD_COUNTS[name] ? name : undefined
  const isWrapper = /^(Struct|(List|Double|Float|U?Int(32|64)|Bool|String|Bytes)Value)$/.test(name)
  return isWrapper && fields.length === 1 ? 'only' : undefined
}

function isOwnForm(name: string): name is keyof typeof FIELD_COUNTS {
  return Object.hasOwn(FIELD_COUNTS, name)
}

/** Whether its form in JSON may be any object, so that `{ fields }` alone is not taken for the message. */
export function takesAnyObject({ fullName }: MessageType): boolean {
  return fullName === 'google.protobuf.Struct' || fullName === 'google.protobuf.Value'
}

/** The enum whose only value is JSON's null. */
export function isNullValue(type: ValueType): boolean {
  return isEnum(type) && type.fullName === 'google.protobuf.NullValue'
}

/** The message that the URL in an Any names, if the schema or one of its imports has it. */
export function heldType({ file }: MessageType, url: string): MessageType | undefined {
  return url.includes('/') ? file.all.get(url.slice(url.lastIndexOf('/') + 1)) : undefined
}

/** A path of a FieldMask as the file writes it, from its form in JSON. */
export function snakeCase(path: string): string {
  return path.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)
}
