// The fields of a message that its schema lacks, as a newer writer has added them. JSON lists them in the message, each
// with its number and its value under the name of its form: `"$unknown":[{"field":2,"varint":5}]`.

import { FIELD_NUMBER_MAX } from '../protobuf/descriptor.ts'
import type { MessageType } from '../protobuf/model.ts'
import { type Fields, isFields, mismatch } from './json-value.ts'
import { scalarReader, scalarWriter } from './protobuf-scalars.ts'
import { WIRE } from './protobuf-types.ts'
import { bytesOf } from './scalars.ts'
import type { Walk } from './walk.ts'
import { WireReader, type WireWriter } from './wire.ts'

/** No field of a `.proto` file can have this name. */
export const UNKNOWN = '$unknown'

/** A control character, or what stands for bytes that are not UTF-8. */
const NO_TEXT = /[\p{Cc}\ufffd]/u

/** The forms other than `group`, with the types that read and write them. */
const FORMS = new Map([
  ['varint', { wireType: WIRE.varint, type: 'uint64' }],
  ['fixed64', { wireType: WIRE.fixed64, type: 'fixed64' }],
  ['fixed32', { wireType: WIRE.fixed32, type: 'fixed32' }],
  ['bytes', { wireType: WIRE.sized, type: 'bytes' }],
  ['text', { wireType: WIRE.sized, type: 'string' }],
])

/** Reads the value after `tag`. */
export function readUnknown(wire: WireReader, tag: number): Fields {
  const field = Math.floor(tag / 8)
  const wireType = tag % 8
  if (wireType === WIRE.group) return { field, group: skipGroup(wire, tag).rest.toString('base64') }
  if (wireType === WIRE.sized) {
    const bytes = wire.slice(wire.varint())
    const text = bytes.toString()
    return NO_TEXT.test(text) ? { field, bytes: bytes.toString('base64') } : { field, text }
  }
  for (const [name, form] of FORMS)
    if (form.wireType === wireType) return { field, [name]: scalarReader(form.type)(wire, 'json') }
  return wire.walk.fail(`${wireType} is no wire type here`)
}

/** Writes the list that `readUnknown` has given. */
export function writeUnknown(type: MessageType, list: unknown, out: WireWriter, walk: Walk): void {
  walk.enter(UNKNOWN)
  if (!Array.isArray(list)) mismatch(walk, 'a list', list)
  for (const [at, entry] of list.entries()) {
    walk.enter(at)
    writeEntry(type, entry, out, walk)
    walk.leave()
  }
  walk.leave()
}

function writeEntry(type: MessageType, entry: unknown, out: WireWriter, walk: Walk): void {
  const { field, ...rest } = isFields(entry) ? entry : { field: undefined }
  const [[name, value] = ['', undefined], ...others] = Object.entries(rest)
  const form = FORMS.get(name)
  if (!isFieldNumber(field) || others.length > 0 || (form === undefined && name !== 'group'))
    walk.fail(`expected the number as "field", and one of ${[...FORMS.keys()].join(', ')}, group`)
  const known = type.byNumber.get(field)
  if (known !== undefined)
    walk.fail(`${field} is the number of the field ${known.name}: give the value under that name`)
  out.varint(field * 8 + (form?.wireType ?? WIRE.group))
  if (form !== undefined) return scalarWriter(form.type)(value, out, walk)
  const content = new WireReader(Buffer.from(bytesOf(value, walk)), walk)
  out.bytes(content.rest)
  // Anything but whole fields would damage the message around the group.
  while (content.left > 0) skipField(content, Number(content.varint()))
  out.varint(field * 8 + WIRE.groupEnd)
}

export function isFieldNumber(value: unknown): value is number {
  return Number.isInteger(value) && Number(value) >= 1 && Number(value) <= FIELD_NUMBER_MAX
}

/** Skips the value after `tag`. */
export function skipField(wire: WireReader, tag: number): void {
  const kind = tag % 8
  if (kind === WIRE.varint) wire.varint()
  else if (kind === WIRE.sized) wire.skip(wire.varint())
  else if (kind === WIRE.fixed32 || kind === WIRE.fixed64) wire.skip(kind === WIRE.fixed32 ? 4 : 8)
  else if (kind === WIRE.group) skipGroup(wire, tag)
  else wire.walk.fail(`${kind} is no wire type here`)
}

/** Returns a reader of its contents. */
export function skipGroup(wire: WireReader, tag: number): WireReader {
  for (const start = wire.at; ;) {
    const end = wire.at
    const inner = Number(wire.varint())
    if (inner === tag + 1) return new WireReader(wire.bytes, wire.walk, start, end)
    wire.walk.enter(0)
    skipField(wire, inner)
    wire.walk.leave()
  }
}
