// Writes a descriptor as the text of a `.proto` file, in which every message has the position that it had.

import { InvalidSchemaError } from '../schema.ts'
import {
  type Declaration,
  type EnumDescriptor,
  entryNameOf,
  FIELD_NUMBER_MAX,
  type FieldDescriptor,
  type FileDescriptor,
  INT32_MAX,
  isMapEntry,
  isOptionList,
  isUnnamedEdition,
  jsonNameOf,
  type MessageDescriptor,
  type NumberRange,
  type Option,
  type OptionValue,
  type ServiceDescriptor,
  type TypeDescriptor,
} from './descriptor.ts'
import { quoted, unescaped } from './literals.ts'
import { printStatements, statementsOf } from './statements.ts'

/**
 * Which maps are written as `map<…>`. A record names its message by position, where Java counts the messages that the
 * text spells out and other clients those of the descriptor. With `last` they agree: an entry that comes before a
 * message is spelled out.
 */
export type Maps = 'all' | 'last'

/** A statement with fields, and the position of the first message that they declare. */
interface FieldsText {
  readonly text: string
  readonly first: number
}

export function printFile(file: FileDescriptor, maps: Maps): string {
  const { syntax = 'proto2', edition = '', dependency = [], optionDependency = [] } = file
  const printer = new Printer(syntax || 'proto2', maps)
  const kinds = new Map([
    ...(file.publicDependency ?? []).map((at) => [at, 'public'] as const),
    ...(file.weakDependency ?? []).map((at) => [at, 'weak'] as const),
  ])
  const text = [
    syntax === 'editions' ? `edition = ${quoted(String(edition).replace('EDITION_', ''))};` : '',
    syntax === 'editions' || isUnnamedEdition(file)
      ? ''
      : `syntax = ${quoted(syntax || 'proto2')};`,
    file.package ? `package ${file.package};` : '',
    ...dependency.map((path, at) => `import ${kinds.get(at) ?? ''} ${quoted(path)};`),
    ...optionDependency.map((path) => `import option ${quoted(path)};`),
    optionLines(file),
    printer.body({ ...file, nestedType: file.messageType ?? [] }),
    ...(file.service ?? []).map(serviceText),
  ]
  return printStatements(statementsOf(text.join('\n')))
}

class Printer {
  readonly #syntax: string
  readonly #maps: Maps

  constructor(syntax: string, maps: Maps) {
    this.#syntax = syntax
    this.#maps = maps
  }

  body(message: MessageDescriptor): string {
    const { field: fields = [], extension = [], nestedType = [], oneofDecl = [] } = message
    const inline = this.#inline(message)
    const block = (head: string, members: readonly FieldDescriptor[]): FieldsText => {
      const texts = members.map((it) => this.#field(it, nestedType[inline.get(it) ?? -1]))
      const first = members.map((it) => inline.get(it)).find((it) => it !== undefined) ?? -1
      return { text: head ? `${head} ${texts.join('\n')} }` : texts.join(), first }
    }
    const oneofs = Map.groupBy(fields, (it) => (isInOneof(it) ? it.oneofIndex : it))
    const statements = [...oneofs].map(([at, members]) => {
      if (typeof at !== 'number') return block('', members)
      const oneof = oneofDecl[at]
      if (oneof === undefined) throw new InvalidSchemaError(`${message.name} has no oneof ${at}`)
      return block(`oneof ${oneof.name} { ${optionLines(oneof)}`, members)
    })
    for (const it of message.extensionRange ?? [])
      statements.push({
        text: `extensions ${rangeText(it, 1)} ${listText(optionTexts(it))};`,
        first: -1,
      })
    const extensions = runsOf(extension).map((it) => block(`extend ${it[0]?.extendee} {`, it))
    const isInline = new Set(inline.values())
    const lines: string[] = []
    let printed = 0
    const printBefore = (end: number): void => {
      for (; printed < end; printed += 1) {
        const it = nestedType[printed] ?? {}
        if (!isInline.has(printed))
          lines.push(`${visibilityOf(it)} message ${it.name} ${this.#message(it)}`)
      }
    }
    const print = ({ text, first }: FieldsText): void => {
      printBefore(first)
      lines.push(text)
    }
    statements.forEach(print)
    const hasGroups = extensions.some(({ first }) => first >= 0)
    if (hasGroups) extensions.forEach(print)
    printBefore(nestedType.length)
    for (const it of message.enumType ?? []) lines.push(this.#enum(it))
    if (!hasGroups) extensions.forEach(print)
    return lines.join('\n')
  }

  #message(message: MessageDescriptor): string {
    return `{ ${optionLines(message)} ${this.#reserved(message, 1)} ${this.body(message)} }`
  }

  /** The position of the message that each group or map declares. */
  #inline({
    name,
    field = [],
    extension = [],
    nestedType = [],
  }: MessageDescriptor): Map<FieldDescriptor, number> {
    const positions = new Map(nestedType.map((it, at) => [it.name, at]))
    const lastMessage =
      this.#maps === 'all' ? -1 : nestedType.findLastIndex((it) => !isMapEntry(it))
    const inline = new Map<FieldDescriptor, number>()
    for (const it of [...field, ...extension]) {
      // A message elsewhere may have the name of an entry.
      const [own, outer = name] = it.typeName?.split('.').reverse() ?? []
      const at = positions.get(own) ?? -1
      const nested = nestedType[at]
      if (it.type === 'TYPE_GROUP' && nested === undefined)
        throw new InvalidSchemaError(`the group ${it.name} has no message beside it`)
      const isMap = nested && outer === name && at > lastMessage && isMapOf(it, nested)
      if (isMap || it.type === 'TYPE_GROUP') inline.set(it, at)
    }
    return inline
  }

  #field(field: FieldDescriptor, inline: MessageDescriptor | undefined): string {
    const { name = '', number = 0, label, jsonName } = field
    const options = optionTexts(field)
    if (jsonName !== undefined && jsonName !== jsonNameOf(name) && !field.extendee)
      options.unshift(`json_name = ${quoted(jsonName)}`)
    if (field.defaultValue !== undefined) options.unshift(`default = ${defaultText(field)}`)
    const tail = `= ${number} ${listText(options)}`
    const isOptional = field.proto3Optional || (this.#syntax === 'proto2' && !isInOneof(field))
    const word =
      /REPEATED|REQUIRED/.exec(label ?? '')?.[0].toLowerCase() ?? (isOptional ? 'optional' : '')
    if (inline === undefined) return `${word} ${typeText(field)} ${name} ${tail};`
    if (field.type === 'TYPE_GROUP')
      return `${word} group ${inline.name} ${tail} ${this.#message(inline)}`
    return `map<${inline.field?.map(typeText).join(', ')}> ${name} ${tail};`
  }

  #enum(type: EnumDescriptor): string {
    const values = (type.value ?? []).map(
      (it) => `${it.name} = ${it.number ?? 0} ${listText(optionTexts(it))};`,
    )
    return `${visibilityOf(type)} enum ${type.name} { ${optionLines(type)} ${this.#reserved(type, 0)} ${values.join('\n')} }`
  }

  #reserved({ reservedRange = [], reservedName = [] }: TypeDescriptor, pastEnd: number): string {
    const names = reservedName.map((it) =>
      this.#syntax === 'editions' && /^\w+$/.test(it) ? it : quoted(it),
    )
    return [...reservedRange.map((it) => rangeText(it, pastEnd)), ...names]
      .map((it) => `reserved ${it};`)
      .join('\n')
  }
}

/** Whether `map<…>` would declare just that field and that entry. */
export function isMapOf(field: FieldDescriptor, entry: MessageDescriptor): boolean {
  const {
    field: members = [],
    nestedType = [],
    enumType = [],
    extension = [],
    extensionRange = [],
  } = entry
  return (
    isMapEntry(entry) &&
    field.label === 'LABEL_REPEATED' &&
    entry.name === entryNameOf(field.name) &&
    [nestedType, enumType, extension, extensionRange].every(({ length }) => length === 0) &&
    members.map((it) => `${it.label} ${it.name} ${it.number}`).join() ===
      'LABEL_OPTIONAL key 1,LABEL_OPTIONAL value 2'
  )
}

export function isInOneof({ oneofIndex, proto3Optional }: FieldDescriptor): boolean {
  return oneofIndex !== undefined && !proto3Optional
}

/** Neighbours that extend the same message. A group stands alone, as a message may come before it. */
function runsOf(extensions: readonly FieldDescriptor[]): FieldDescriptor[][] {
  const runs: FieldDescriptor[][] = []
  for (const it of extensions) {
    const run = runs.at(-1)
    if (run && run[0]?.extendee === it.extendee && it.type !== 'TYPE_GROUP') run.push(it)
    else runs.push([it])
  }
  return runs
}

function typeText({ type = '', typeName }: FieldDescriptor): string {
  return typeName || String(type).replace('TYPE_', '').toLowerCase()
}

function defaultText({ type, defaultValue = '' }: FieldDescriptor): string {
  if (type === 'TYPE_BYTES') return quoted(unescaped(defaultValue, () => undefined))
  return type !== 'TYPE_STRING' && /^[\w.+-]+$/.test(defaultValue)
    ? valueText(defaultValue)
    : quoted(defaultValue)
}

function visibilityOf({ visibility = '' }: TypeDescriptor): string {
  return /EXPORT|LOCAL/.exec(visibility)?.[0].toLowerCase() ?? ''
}

function serviceText(service: ServiceDescriptor): string {
  const calls = (service.method ?? []).map(
    (it) =>
      `rpc ${it.name} (${it.clientStreaming ? 'stream' : ''} ${it.inputType}) ` +
      `returns (${it.serverStreaming ? 'stream' : ''} ${it.outputType})` +
      (it.options?.length ? `{ ${optionLines(it)} }` : ';'),
  )
  return `service ${service.name} { ${optionLines(service)} ${calls.join('\n')} }`
}

function rangeText({ start = 0, end = 0 }: NumberRange, pastEnd: number): string {
  const last = end - pastEnd
  if (start === last) return `${start}`
  return `${start} to ${last === (pastEnd ? FIELD_NUMBER_MAX : INT32_MAX) ? 'max' : last}`
}

function optionLines(declaration: Declaration): string {
  return optionTexts(declaration)
    .map((it) => `option ${it};`)
    .join('\n')
}

function optionTexts({ options = [] }: Declaration): string[] {
  return options.map(({ name, value }) => `${name.join('.')} = ${valueText(value)}`)
}

function listText(options: readonly string[]): string {
  return options.length === 0 ? '' : `[${options.join(', ')}]`
}

function valueText(value: OptionValue): string {
  // Java's parser stops at the plus sign of an exponent.
  if (!isOptionList(value))
    return typeof value === 'string' ? value.replace('+', '') : quoted(value)
  const fields = [...Map.groupBy<string, Option>(value, ({ name }) => name.join())].map(
    ([name, items]) => {
      const texts = items.map((it) => valueText(it.value))
      const isList = items.length > 1 || items[0]?.isListed
      return `${name.replace(/^\((.*)\)$/, '[$1]')}: ${isList ? listText(texts) : texts}`
    },
  )
  return `{ ${fields.join(', ')} }`
}
