// The fields of the records in Kafka's own logs, as a table of names, versions and defaults. Codecs do not need it, but
// printing a record does (src/message-json.ts).

import type { Field, FieldType, Message, Struct } from './language.ts'
import { Lines } from './lines.ts'
import { isEmpty, VERSION_MAX, type VersionRange } from './versions.ts'

/** Emits the fields of all messages that are stored in logs, by message name. */
export function emitShapes(messages: readonly Message[]): string {
  const lines = new Lines()
  lines.add('// Generated. Never edit.', "import type { FieldShape } from '../message-json.ts'", '')
  lines.add('/** The fields of every record in a log, by the name of its message. */')
  lines.add('export const recordShapes: Readonly<Record<string, readonly FieldShape[]>> = {')
  for (const { name, root } of messages) lines.add(`  ${name}: ${structText(root, '  ')},`)
  lines.add('}')
  return lines.toString()
}

function structText(struct: Struct, indent: string): string {
  const rows = struct.fields.map((field) => `${indent}  ${fieldText(field, `${indent}  `)},\n`)
  return rows.length === 0 ? '[]' : `[\n${rows.join('')}${indent}]`
}

function fieldText(field: Field, indent: string): string {
  const { name, versions, tagged, type } = field
  const cells = [`name: '${name}'`, `versions: ${rangeText(versions)}`]
  if (!isEmpty(tagged)) {
    cells.push(`taggedFrom: ${tagged.min}`)
    // An empty list, text or struct is its own default.
    if (field.default !== undefined) cells.push(`default: ${defaultText(field)}`)
  }
  const element = elementOf(type)
  if (element.kind === 'scalar' && element.scalar === 'float64') cells.push('isFloat: true')
  if (element.kind === 'struct') cells.push(`fields: ${structText(element.struct, indent)}`)
  return `{ ${cells.join(', ')} }`
}

function elementOf(type: FieldType): FieldType {
  return type.kind === 'array' ? elementOf(type.element) : type
}

function rangeText({ min, max }: VersionRange): string {
  return `[${min}, ${max === VERSION_MAX ? 'Infinity' : max}]`
}

function defaultText({ default: value }: Field): string {
  if (typeof value === 'string') return `'${value}'`
  return typeof value === 'bigint' ? `${value}n` : String(value)
}
