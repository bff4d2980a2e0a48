// The `actorlog produce` that writes the same as a request of Produce or Send again.

import { isJson } from './json-text.ts'
import type { PartEdit, ProtoChoice, RecordWrite } from './views.ts'

/** Linux takes 128 KiB in one argument, and a character has up to three bytes. */
const ARGUMENT_CHARACTERS_MAX = 40_000

/** What follows the topic, and the command's standard input. */
export interface ProduceCommand {
  readonly flags: readonly string[]
  readonly input?: string | undefined
  /** A line end follows the input. */
  readonly isLine?: boolean
}

type JsonEdit = Extract<PartEdit, { json: string }>

/** Undefined if no one command does the same. */
export function produceCommand(write: RecordWrite): ProduceCommand | undefined {
  const { original, partition, removedHeaders = [] } = write
  const schemas = schemaFlags(write)
  if (schemas === undefined || !removedHeaders.every(isArgument)) return undefined
  const { flags, ...input } = plainInput(write) ?? ndjsonInput(write)
  return {
    ...input,
    flags: [
      ...(original
        ? ['--resend', `${original.topic}:${original.partition}:${original.offset}`]
        : []),
      ...(partition === undefined ? [] : ['-p', String(partition)]),
      ...flags,
      ...schemas,
      ...removedHeaders.flatMap((name) => ['--remove-header', name]),
    ],
  }
}

/** The choice of `.proto` files, for `consume` and `produce`. */
export function protoFlags(proto: Pick<ProtoChoice, 'key' | 'value'> | undefined): string[] {
  const { key, value } = proto ?? {}
  const file = (value ?? key)?.file
  if (file === undefined) return []
  return [
    ...['--proto', file],
    ...(value ? ['--proto-message', value.message] : []),
    ...(key ? ['--proto-key-message', key.message] : []),
  ]
}

function schemaFlags(write: RecordWrite): string[] | undefined {
  const [key, value] = [write.key, write.value].map((it) => (it && 'json' in it ? it : undefined))
  const isProto = (it: JsonEdit | undefined): boolean =>
    it !== undefined && !it.keepsSchema && it.subject === undefined
  const proto = {
    key: isProto(key) ? write.proto?.key : undefined,
    value: isProto(value) ? write.proto?.value : undefined,
  }
  if (proto.key ?? proto.value) {
    // --proto encodes every new value, takes one file, and excludes the registry.
    const isOneFile = !(proto.key && proto.value) || proto.key.file === proto.value.file
    const isAllProto = (!key || proto.key) && (!write.value || proto.value)
    return isOneFile && isAllProto ? protoFlags(proto) : undefined
  }
  // No flag names the message of a key.
  if (key?.message !== undefined) return undefined
  return [
    ...(key?.keepsSchema ? ['--keep-schema', 'key'] : []),
    ...(key?.subject === undefined ? [] : ['--key-schema', key.subject]),
    ...(value?.keepsSchema ? ['--keep-schema', 'value'] : []),
    ...(value?.subject === undefined ? [] : ['--schema', value.subject]),
    ...(value?.message === undefined ? [] : ['--schema-message', value.message]),
  ]
}

/** With -k, -H and the value as the input; undefined if those cannot hold the record. */
function plainInput({ original, key, value, headers }: RecordWrite): ProduceCommand | undefined {
  const keyFlags = keyFlagsOf(key)
  const hasKey = original ? key !== undefined : Boolean(key)
  // -H ends a name at its first colon.
  const fits = headers.every(([name, it]) => !name.includes(':') && isArgument(`${name}:${it}`))
  if (!fits || (hasKey && keyFlags.length === 0)) return undefined
  const flags = [...keyFlags, ...headers.flatMap((pair) => ['-H', pair.join(':')])]
  if (original && !value) return { flags: value === null ? [...flags, '--tombstone'] : flags }
  const text = textOf(value)
  // The command sends no empty input, and converts one that begins with a byte order mark.
  const isEmpty = text === '' && value && 'text' in value
  if (text === undefined || isEmpty || /^\ufeff|\0/.test(text)) return undefined
  if (original) return { flags: [...flags, '--file', '-'], input: text }
  const line = value && 'json' in value ? oneLine(text) : text
  return /[\r\n]/.test(line) ? undefined : { flags, input: line, isLine: true }
}

function ndjsonInput({ original, key, value, headers }: RecordWrite): ProduceCommand {
  const keyFlags = keyFlagsOf(key)
  const field = (name: string, edit: PartEdit | undefined): string[] => {
    if (edit === undefined) return []
    // With --resend, the line has the texts that -k and --file would take.
    if (original || !edit || !('json' in edit))
      return [`"${name}":${JSON.stringify(textOf(edit) ?? edit)}`]
    const isKeyText = name === 'key' && !isJson(edit.json, Infinity)
    const json = isKeyText ? JSON.stringify(edit.json) : oneLine(edit.json)
    // Without a schema, the JSON null would be a tombstone.
    return [`"${name}":${json}`, ...(json === 'null' ? [`"${name}Schema":{}`] : [])]
  }
  const list = JSON.stringify(headers.map(([key, value]) => ({ key, value })))
  const fields = [
    ...(keyFlags.length === 0 ? field('key', key) : []),
    ...field('value', value),
    ...(headers.length === 0 ? [] : [`"headers":${list}`]),
  ]
  return { flags: [...keyFlags, '--ndjson'], input: `{${fields.join(',')}}`, isLine: true }
}

function keyFlagsOf(key: PartEdit | undefined): string[] {
  const text = textOf(key)
  return text && isArgument(text) ? ['-k', text] : []
}

function textOf(edit: PartEdit | undefined): string | undefined {
  if (!edit || 'base64' in edit) return undefined
  return 'text' in edit ? edit.text : edit.json
}

/** The command refuses U+FFFD, which Node also makes of bytes that are not UTF-8. */
function isArgument(text: string): boolean {
  return text.length <= ARGUMENT_CHARACTERS_MAX && !/[\0\ufffd]/.test(text)
}

/** Valid JSON has line ends only between its tokens. */
function oneLine(json: string): string {
  return json
    .split(/[\r\n]/)
    .map((line) => line.trim())
    .filter(Boolean)
    .join(' ')
}
