// A record as one line of JSON: `produce --ndjson` reads what `consume --json`, `consume -J` and `kcat -J` write,
// without loss.

import { isUtf8 } from 'node:buffer'
import { ActorlogError, type ConsumedRecord, FetchedRecord } from '@actorlog/client'
import { InvalidValueError, parseJsonValue } from '@actorlog/record-schemas'
import {
  type DecodedParts,
  PARTS,
  type Part,
  SCHEMA_ID_HEADERS,
} from '@actorlog/schema-registry/record-decoder'
import type { Encoders } from '@actorlog/schema-registry/record-encoder'
import type { Warn } from '@actorlog/user-io'
import { usageError } from '@actorlog/user-io'
import { jsonItems, jsonMember } from '@actorlog/user-io/input'
import { jsonInteger, printableJson } from '@actorlog/user-io/text'
import { nanoid } from 'nanoid'
import { fromJson, toJson } from './bytes-text.ts'
import { lineTimestamp } from './line-timestamp.ts'

/** A record from a topic that is read as bytes. */
export type RawConsumedRecord = ConsumedRecord<Uint8Array | null, Uint8Array | null>

/** A record to send. */
export interface RecordToSend {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly (readonly [string, Uint8Array | null])[]
  readonly timestamp?: number
  readonly partition?: number
  readonly topic?: string
}

/** The same as a line of input gives it. All have the same fields, which makes a large file several times faster. */
export interface LineRecord extends Pick<RecordToSend, 'key' | 'value' | 'headers'> {
  readonly timestamp?: number | undefined
  readonly partition?: number | undefined
  readonly topic?: string | undefined
}

/** The timestamp as the producer wrote it, even if no Date can hold it. */
export function exactTimestamp(record: RawConsumedRecord): number | bigint {
  if (record instanceof FetchedRecord) return record.rare?.rawTimestamp ?? record.timestampMs
  return record.rawTimestamp ?? record.timestamp.getTime()
}

function jsonTimestamp(record: RawConsumedRecord): number | string {
  const timestamp = exactTimestamp(record)
  return typeof timestamp === 'bigint' ? jsonInteger(timestamp) : timestamp
}

/** The record's JSON fields; `metaOnly` omits key, value and headers. */
export function recordFields(
  record: RawConsumedRecord,
  metaOnly: boolean,
): Record<string, unknown> {
  const { topic, partition } = record
  const offset = jsonInteger(record.offset)
  const timestamp = jsonTimestamp(record)
  const deliveryCount = 'deliveryCount' in record ? record.deliveryCount : undefined
  if (metaOnly) return { topic, timestamp, partition, offset, deliveryCount }
  const headers =
    record.headers.size === 0
      ? undefined
      : [...record.headers].map(([key, value]) => ({ key, value: toJson(value) }))
  const key = toJson(record.key)
  const value = toJson(record.value)
  return { topic, key, value, headers, timestamp, partition, offset, deliveryCount }
}

/** The same in kcat's format (`-J`); `broker` is the partition's leader. */
export function kcatFields(record: RawConsumedRecord, broker = -1): Record<string, unknown> {
  const headers = [...record.headers].flatMap(([name, value]) => [name, toJson(value)])
  return {
    topic: record.topic,
    partition: record.partition,
    offset: jsonInteger(record.offset),
    tstype: record.timestampType === 'LogAppendTime' ? 'logappend' : 'create',
    ts: jsonTimestamp(record),
    broker,
    headers: headers.length === 0 ? undefined : headers,
    key: toJson(record.key),
    payload: toJson(record.value),
  }
}

/** Prints a record's fields with its decoded parts in place of their bytes, and with their schemas or errors. */
export function printDecoded(
  fields: Record<string, unknown>,
  decoded: DecodedParts,
  indent?: number,
): string {
  // JSON.stringify cannot write the digits that a double lacks, so a token keeps their place.
  const exact: [token: string, text: string][] = []
  for (const part of PARTS) {
    const it = decoded[part]
    if (it === undefined) continue
    if ('error' in it) {
      fields[`${part}Error`] = it.error
      continue
    }
    const token = it.exactText && nanoid()
    if (token) exact.push([`"${token}"`, printableJson(it.exactText ?? '')])
    fields[part in fields ? part : 'payload'] = token ?? it.value
    if (it.id === undefined && it.message === undefined) continue
    fields[`${part}Schema`] = {
      [typeof it.id === 'string' ? 'guid' : 'id']: it.id,
      message: it.message,
    }
  }
  // The fields have no bigint, so this needs no replacer, which would double the cost.
  const printed = `${printableJson(JSON.stringify(fields, undefined, indent))}\n`
  return exact.reduce((line, [token, text]) => line.replace(token, () => text), printed)
}

/** The line of `-J`. kcat prints numbers of any size without quotes. */
export function kcatLine(
  record: RawConsumedRecord,
  broker?: number,
  decoded: DecodedParts = {},
): string {
  const line = printDecoded(kcatFields(record, broker), decoded)
  return record.rawTimestamp === undefined ? line : line.replace(/"ts":"(-?\d+)"/, '"ts":$1')
}

/** The fields that `consume` and kcat print; those that say where a record was are ignored. */
const KNOWN_FIELDS = new Set([
  ...['topic', 'partition', 'key', 'value', 'headers', 'timestamp', 'offset'],
  ...['payload', 'ts', 'tstype', 'broker', 'deliveryCount', 'transaction'],
  ...['keySchema', 'valueSchema', 'keyError', 'valueError'],
  ...['key_schema_id', 'value_schema_id'],
])
const FIELDS_SHOWN_MAX = 5

/** Parses the bytes of one line; undefined if it is blank. */
export function parseRecordBytes(
  bytes: Buffer,
  number: number,
  warn?: Warn,
  encoders?: Encoders,
): LineRecord | undefined {
  if (isUtf8(bytes)) {
    // `trim` also removes the byte order mark of a file that was appended to another.
    const line = bytes.toString().trim()
    return line === '' ? undefined : parseRecordLine(line, number, warn, encoders)
  }
  // kcat writes binary data into its strings as it is, and escapes only control characters.
  const line = bytes.toString('latin1')
  const fault = (): Error =>
    usageError(`line ${number} is not UTF-8: convert it, or give bytes as {"base64":"…"}`)
  const fields = parsedObject(line, fault)
  const hasWideEscape = /\\u(?!00[0-7])/.test(line.replaceAll('\\\\', ''))
  if (!('payload' in fields && 'tstype' in fields) || hasWideEscape || encoders) throw fault()
  return recordOf(fields, { line, encoding: 'latin1', fault: faultAt(number), warn })
}

/** Parses one line. */
export function parseRecordLine(
  line: string,
  number: number,
  warn?: Warn,
  encoders?: Encoders,
): LineRecord {
  const fault = faultAt(number)
  const fields = parsedObject(line, fault)
  const exact = encoders ? atLine(number, () => Object(parseJsonValue(line))) : fields
  return atLine(number, () => recordOf(exact, { line, encoding: 'utf8', fault, warn, encoders }))
}

/** The input of `--resend --ndjson`. A key or value that it leaves out is undefined. */
export function parseRecordChanges(
  line: string,
): Pick<RecordToSend, 'headers'> & { readonly [Name in Part]?: Uint8Array | null | undefined } {
  const parsing: Parsing = { line, encoding: 'utf8', fault: faultAt(1), warn: undefined }
  const { key, value, headers, ...others } = parsedObject(line, parsing.fault)
  if (Object.keys(others).length > 0)
    throw parsing.fault('with --resend, a line has only "key", "value" and "headers"')
  const bytes = (part: Part, given: unknown): Uint8Array | null | undefined =>
    given === undefined ? undefined : bytesOf(given, () => jsonMember(line, part), part, parsing)
  return {
    key: bytes('key', key),
    value: bytes('value', value),
    headers: parsedHeaders(headers, parsing),
  }
}

/** Names the line of a value that does not fit its schema. */
export function atLine<T>(number: number, encode: () => T): T {
  try {
    return encode()
  } catch (error) {
    const isOfValue = error instanceof ActorlogError || error instanceof InvalidValueError
    throw isOfValue ? faultAt(number)(error.message) : error
  }
}

interface Parsing {
  readonly line: string
  readonly encoding: 'utf8' | 'latin1'
  readonly fault: Fault
  readonly warn: Warn | undefined
  readonly encoders?: Encoders | undefined
}

function recordOf(fields: Record<string, unknown>, parsing: Parsing): LineRecord {
  const { fault } = parsing
  // What is encoded anew names its schema in its prefix, and readers would prefer such a header to that.
  const outdated = new Set<string>()
  const bytes = (part: Part, name: string = part): Uint8Array | null => {
    const given = fields[name] ?? null
    const schema = fields[`${part}Schema`] ?? fields[`${part}_schema_id`]
    const encoder = parsing.encoders?.[part]
    if (schema !== undefined && encoder === undefined)
      throw fault(
        `the ${part} was decoded: pass --${part === 'key' ? 'key-' : ''}schema SUBJECT, or --proto FILE`,
      )
    // What could not be decoded has its bytes, and a null without a schema is no value.
    const isBytes = `${part}Error` in fields || (given === null && schema === undefined)
    if (encoder === undefined && typeof given === 'number' && 'offset' in fields)
      throw fault(
        `the ${part} is a number, which does not tell the bytes that were read: consume without --${part}-format, or write a string`,
      )
    if (encoder === undefined || isBytes)
      return bytesOf(given, () => jsonMember(parsing.line, name), name, parsing)
    outdated.add(SCHEMA_ID_HEADERS[part])
    return encoder.encode(given, textIn(Object(schema), 'message', fault))
  }
  const partition = wholeIn(fields, 'partition', fault)
  const timestamp = lineTimestamp(fields, fault, parsing.warn)
  const record = {
    key: bytes('key'),
    value: bytes('value', 'value' in fields ? 'value' : 'payload'),
    headers: parsedHeaders(fields['headers'], parsing).filter(([name]) => !outdated.has(name)),
    timestamp,
    partition,
    topic: textIn(fields, 'topic', fault),
  }
  checkFields(fields, fault)
  return record
}

/** Nothing of a line is dropped, and only an explicit null deletes a key from a compacted topic. */
function checkFields(fields: Record<string, unknown>, fault: Fault): void {
  const foreign = Object.keys(fields)
    .filter((name) => !KNOWN_FIELDS.has(name))
    .slice(0, FIELDS_SHOWN_MAX)
    .map((name) => JSON.stringify(name.slice(0, 40)))
    .join(', ')
  const asValues = 'actorlog produce TOPIC    without --ndjson, each line is a value'
  if ('value' in fields && 'payload' in fields) throw fault('both "value" and "payload" are given')
  if ('timestamp' in fields && 'ts' in fields) throw fault('both "timestamp" and "ts" are given')
  if (!('value' in fields || 'payload' in fields)) {
    const cause = foreign === '' ? '; for a tombstone, write "value":null' : `, but ${foreign}`
    throw fault(`no "value"${cause}`, asValues)
  }
  if (foreign !== '')
    throw fault(
      `a record has no field ${foreign}; it has key, value, headers, timestamp, partition and topic`,
      asValues,
    )
}

/** A string, null and `{"base64":"…"}` stand for bytes. Other JSON is stored as its text, which `written` gives. */
function bytesOf(
  given: unknown,
  written: () => string,
  name: string,
  { encoding, fault }: Parsing,
): Uint8Array | null {
  const bytes = fromJson(given ?? null, encoding)
  if (bytes !== undefined) return bytes
  if (typeof given === 'string') throw fault(`${name} contains half a surrogate pair`)
  if (Object.keys(Object(given)).join() === 'base64')
    throw fault(`${name} has a "base64" that is not Base64`)
  return Buffer.from(written(), encoding)
}

function faultAt(number: number): Fault {
  return (what, ...tries) => usageError(`line ${number}: ${what}`, ...tries)
}

type Fault = (what: string, ...tries: readonly string[]) => Error

function parsedObject(line: string, fault: Fault): Record<string, unknown> {
  let cause = 'each line must hold one whole object'
  try {
    const value: unknown = JSON.parse(line)
    if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
      return value as Record<string, unknown>
    }
  } catch (error) {
    if (error instanceof SyntaxError && !/^[[{]$/.test(line)) cause = error.message
  }
  throw fault(
    `not a JSON object: ${cause}`,
    'actorlog consume TOPIC --json    prints one object on each line',
  )
}

/** Ours are `[{"key":…,"value":…}]`, kcat's are `[name, value, name, value]`, and kafkactl's are `{name: value}`. */
function parsedHeaders(given: unknown, parsing: Parsing): RecordToSend['headers'] {
  const { fault, encoding } = parsing
  if (given === undefined || given === null) return []
  let items: string[] | undefined
  const written = (): string[] => (items ??= jsonItems(jsonMember(parsing.line, 'headers')))
  const malformed = (): Error =>
    fault('a header must be {"key":…,"value":…}, or a name and a value')
  const header = (name: unknown, value: unknown, text: () => string): Header => {
    if (typeof name !== 'string') throw malformed()
    const nameBytes = fromJson(name, encoding)
    if (!nameBytes || !isUtf8(nameBytes)) throw fault('the name of a header is not UTF-8')
    return [Buffer.from(nameBytes).toString(), bytesOf(value, text, `header ${name}`, parsing)]
  }
  const pairs = (list: readonly unknown[]): Header[] => {
    if (list.length % 2 === 1) throw malformed()
    return list.flatMap((name, at) =>
      at % 2 === 0 ? [header(name, list[at + 1], () => written()[at + 1] ?? '')] : [],
    )
  }
  // The parsed object has lost the order of numeric names, and names that are given twice.
  if (Object.getPrototypeOf(given) === Object.prototype)
    return pairs(written().map((it) => JSON.parse(it)))
  if (!Array.isArray(given))
    throw fault('headers must be an object, or a list of {"key":…,"value":…}')
  if (typeof given[0] === 'string') return pairs(given)
  return given.map((each: { key?: unknown; value?: unknown } | null, at) => {
    const { key, value, ...foreign } = each ?? {}
    if (Object.keys(foreign).length > 0) throw malformed()
    return header(key, value, () => jsonMember(written()[at] ?? '', 'value'))
  })
}

type Header = RecordToSend['headers'][number]

/** Null and -1 mean none, as in Kafka. Digits in a string count, since that is how JSON carries large numbers. */
function wholeIn(fields: Record<string, unknown>, name: string, fault: Fault): number | undefined {
  const given = fields[name] ?? -1
  const value = typeof given === 'string' && /^\d+$/.test(given) ? Number(given) : given
  if (value === -1) return undefined
  if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0) return value
  throw fault(`${name} must be an integer from 0 to ${Number.MAX_SAFE_INTEGER}`)
}

function textIn(fields: Record<string, unknown>, name: string, fault: Fault): string | undefined {
  const value = fields[name]
  if (value === undefined) return undefined
  if (typeof value !== 'string') throw fault(`${name} must be a string`)
  return value
}
