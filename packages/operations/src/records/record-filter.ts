// Selects records by their key, value or headers: `consume --filter-key 'cart-*' --where 'value.total > 9'`.

import { parseJsonExactly, readUtf8, stringifyBigints } from '@actorlog/bytes'
import { matchesGlob } from '@actorlog/io-interfaces/glob'
import {
  type DecodedParts,
  decodedText,
  PARTS,
  type Part,
  plainValueOf,
} from '@actorlog/schema-registry/record-decoder'
import type { Warn } from '@actorlog/user-io'
import { usageError } from '@actorlog/user-io'
import { plural } from '@actorlog/user-io/text'
import { partitionName } from '../partitions/partition-name.ts'
import { hexMatcherOf } from './hex-filter.ts'
import { inAnySpelling, unescaped } from './json-escapes.ts'
import { misreadTime, timestampOf } from './offset-range.ts'
import type { RawConsumedRecord } from './record-line.ts'
import { compileWhere, WHERE_EXAMPLE, WHERE_NAMES } from './where-expression.ts'

/** A record must meet all that are given. */
export type FilterOptions = {
  /** Found in the key, the value or a header, in upper or lower case. */
  readonly filterText?: string
  readonly filterKey?: string
  readonly filterValue?: string
  /** Each `PATH` or `PATH=GLOB`, for a field of the value. */
  readonly filterField?: readonly string[]
  /** Each `NAME` or `NAME=GLOB`. */
  readonly filterHeader?: readonly string[]
  /** Times as in `-o @TIME`. Unlike an offset, they judge each record, so timestamps may be out of order. */
  readonly filterSince?: string
  readonly filterUntil?: string
  readonly where?: string
}

export type RecordFilter = (record: RawConsumedRecord, decoded?: DecodedParts) => boolean

/** Counts the records whose key or value a filter sees only as text. */
export class Unparsed {
  count = 0
  #first = ''
  #last: RawConsumedRecord | undefined

  add(record: RawConsumedRecord, reason: string): void {
    if (record !== this.#last) this.count += 1
    this.#first ||= `${partitionName(record)} at ${record.offset}: ${reason}`
    this.#last = record
  }

  /** Undefined if there are none. */
  get text(): string | undefined {
    if (this.count === 0) return undefined
    return `the filter could not parse ${plural(this.count, 'record')}, first ${this.#first}`
  }
}

/** The parts whose contents the filters may look at. */
export function filteredParts(options: FilterOptions): Part[] {
  const { filterText, filterKey, filterValue, filterField, where = '' } = options
  const globs = {
    key: filterText ?? filterKey,
    value: filterText ?? filterValue ?? filterField?.[0],
  }
  return PARTS.filter((part) => globs[part] !== undefined || where.includes(part))
}

/** Undefined if the options select every record. */
export function recordFilter(
  options: FilterOptions,
  warn: Warn,
  unparsed: Unparsed = new Unparsed(),
): RecordFilter | undefined {
  const { filterText, filterKey, filterValue, filterHeader = [], filterField = [], where } = options
  const filters: RecordFilter[] = filterHeader.map(headerFilter)
  if ((options.filterSince ?? options.filterUntil) !== undefined) filters.push(timeFilter(options))
  if (filterKey !== undefined) filters.push(partFilter('key', partMatcherOf(filterKey), filterKey))
  if (filterValue !== undefined)
    filters.push(partFilter('value', partMatcherOf(filterValue), filterValue))
  if (filterText !== undefined) filters.push(textFilter(filterText))
  filters.push(...filterField.map((word) => fieldFilter(word, unparsed)))
  if (where !== undefined) filters.push(expressionFilter(where, warn, unparsed))
  if (filters.length === 0) return undefined
  const parts = filteredParts(options)
  return (record, decoded) => {
    for (const part of parts) {
      const it = decoded?.[part]
      if (it !== undefined && 'error' in it) unparsed.add(record, `${part}: ${it.error}`)
    }
    return filters.every((filter) => filter(record, decoded))
  }
}

function partFilter(part: Part, matches: (text: string) => boolean, glob: string): RecordFilter {
  const matchesHex = hexMatcherOf(glob)
  return (record, decoded) => {
    if (matchesHex?.(record[part])) return true
    const it = decoded?.[part]
    const text = it && 'value' in it ? decodedText(it) : textOf(record[part])
    return text !== null && matches(text)
  }
}

function timeFilter({ filterSince, filterUntil }: FilterOptions): RecordFilter {
  const [since = -Infinity, until = Infinity] = [filterSince, filterUntil].map((word) => {
    if (word === undefined) return undefined
    const [fault, time] = [misreadTime(word), timestampOf(word, Date.now())]
    if (fault === undefined && time !== undefined) return time
    throw usageError(`invalid time '${word}': ${fault ?? 'expected 2026-12-24T10:00Z or -2h'}`)
  })
  if (until <= since) throw usageError('the range of time must end after its start')
  return (record) => {
    const time = record.timestamp.getTime()
    return time >= since && time < until
  }
}

function textFilter(wanted: string): RecordFilter {
  // What was copied from JSON may have escapes itself.
  const spellings = [...new Set([wanted, unescaped(wanted)])].map((it) =>
    it.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'),
  )
  const pattern = new RegExp(spellings.join('|'), 'iu')
  const matches = inAnySpelling(wanted, (text) => pattern.test(text))
  const parts = PARTS.map((part) => partFilter(part, matches, `*${wanted}*`))
  const matchesHex = hexMatcherOf(`*${wanted}*`)
  return (record, decoded) =>
    parts.some((filter) => filter(record, decoded)) ||
    (record.headers.size > 0 &&
      [...record.headers].some(
        ([name, value]) => matches(name) || matches(textOf(value) ?? '') || matchesHex?.(value),
      ))
}

function fieldFilter(word: string, unparsed: Unparsed): RecordFilter {
  const [typed = '', ...rest] = word.split('=')
  const path = typed
    .trim()
    .replace(/\[(\d+)\]/g, '.$1')
    .replace(/^\$?\./, '')
  if (
    path === '' ||
    (rest[0] === '' && rest.length > 1) ||
    /[<>!]$/.test(path) ||
    (rest.length === 0 && /[<>]/.test(path))
  )
    throw usageError(
      `invalid field filter '${word}': expected path=glob, such as customer.id=42`,
      WHERE_EXAMPLE,
    )
  const glob = rest.length === 0 ? '*' : rest.join('=').trim()
  const matches = matcherOf(glob)
  const quoted = /^"(.*)"$/s.exec(glob)?.[1]
  const matchesQuoted = matcherOf(quoted ?? glob)
  const copied = quoted === undefined ? glob : unescaped(quoted)
  // 9.50 is the number 9.5.
  const number = /^-?\d{1,15}(\.\d+)?$/.test(glob) ? Number(glob) : Number.NaN
  const isMatch = (it: unknown): boolean =>
    it === number ||
    (typeof it === 'string' && (it === copied || matchesQuoted(it))) ||
    (Array.isArray(it) && it.some(isMatch)) ||
    matches(typeof it === 'object' ? stringifyBigints(it) : String(it))
  return (record, decoded) => {
    const own = decoded?.value
    const notJson = (): void => unparsed.add(record, 'the value is not JSON')
    const value = own && 'value' in own ? own.value : parsed(record.value, notJson)
    return hasField(value, path, isMatch) || hasField(plainValueOf(own), path, isMatch)
  }
}

/** A name may contain dots itself, and an array stands for each of its items. */
function hasField(value: unknown, path: string, isMatch: (it: unknown) => boolean): boolean {
  if (typeof value !== 'object' || value === null) return false
  if (Object.prototype.propertyIsEnumerable.call(value, path) && isMatch(Reflect.get(value, path)))
    return true
  for (let dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
    const name = path.slice(0, dot)
    if (
      Object.hasOwn(value, name) &&
      hasField(Reflect.get(value, name), path.slice(dot + 1), isMatch)
    )
      return true
  }
  return Array.isArray(value) && value.some((it) => hasField(it, path, isMatch))
}

/** For a key, a value or a header. A text also matches itself, whatever backslashes it has. */
function partMatcherOf(glob: string): (text: string) => boolean {
  const matches = matcherOf(glob)
  // In a glob, the backslash of a JSON escape is doubled.
  const matchesDecoded = matcherOf(
    glob.replace(/\\\\(u[0-9a-fA-F]{4}|\\\\|["/bfnrt])|\\./gs, (all, escaped?: string) =>
      escaped === undefined ? all : `\\${unescaped(`\\${escaped}`).charAt(0)}`,
    ),
  )
  const copied = unescaped(glob)
  const matchesJson = inAnySpelling(
    glob,
    glob.includes('\\') ? (it) => matches(it) || matchesDecoded(it) || it === copied : matches,
  )
  // Without a quote there is no JSON string, so the key `a\/b` is not `a/b`.
  return (text) => text === glob || (text.includes('"') ? matchesJson(text) : matches(text))
}

/** As `matchesGlob`; the usual globs need no loop of ours over the text. */
function matcherOf(glob: string): (text: string) => boolean {
  const [, before, escaped, after] = /^(\*?)((?:[^*?\\]|\\.)*)(\*?)$/s.exec(glob) ?? []
  const literal = escaped?.replace(/\\(.)/gs, '$1')
  if (literal === undefined) return (text) => matchesGlob(glob, text)
  if (before) return after ? (text) => text.includes(literal) : (text) => text.endsWith(literal)
  return after ? (text) => text.startsWith(literal) : (text) => text === literal
}

/** A name may have `:` or `=` itself, as in `ce:type=x`, so each of them may be the one that ends the name. */
function headerFilter(word: string): RecordFilter {
  const readings = [...word.matchAll(/[=:]/g)].map(({ index }) => ({
    names: word.slice(0, index),
    matchesValue: headerValueMatcherOf(word.slice(index + 1)),
  }))
  return ({ headers }) =>
    headers.size > 0 &&
    [...headers].some(
      ([name, value]) =>
        matchesGlob(word, name) ||
        (value !== null &&
          readings.some((it) => matchesGlob(it.names, name) && it.matchesValue(value))),
    )
}

function headerValueMatcherOf(glob: string): (value: Uint8Array) => boolean {
  // A header is often written `name: value`.
  const matchers = [...new Set([glob, glob.trimStart()])].map(partMatcherOf)
  const matchesHex = hexMatcherOf(glob.trimStart())
  return (value) =>
    matchers.some((matches) => matches(textOf(value) ?? '')) || matchesHex?.(value) === true
}

function expressionFilter(expression: string, warn: Warn, unparsed: Unparsed): RecordFilter {
  const evaluate = compileWhere(expression, warn)
  let hasWarned = false
  const readsValue = expression.includes('value')
  return (record, { key: ownKey, value: ownValue } = {}) => {
    const { headers, topic, partition, offset, timestamp } = record
    const key = ownKey && 'value' in ownKey ? ownKey.value : textOf(record.key)
    const notJson = (): void =>
      readsValue ? unparsed.add(record, 'the value is not JSON') : undefined
    const value = ownValue && 'value' in ownValue ? ownValue.value : parsed(record.value, notJson)
    const texts = Object.fromEntries([...headers].map(([name, bytes]) => [name, textOf(bytes)]))
    try {
      return Boolean(evaluate([key, value, texts, topic, partition, Number(offset), timestamp]))
    } catch (error) {
      if (error instanceof ReferenceError) {
        throw usageError(`--where: ${error.message}; it may use ${WHERE_NAMES}`, WHERE_EXAMPLE)
      }
      if (!hasWarned) {
        warn(
          `--where skips records on which it fails, first ${topic}-${partition} at ${offset}: ${String(error)}`,
        )
      }
      hasWarned = true
      return false
    }
  }
}

function textOf(bytes: Uint8Array | null): string | null {
  if (bytes === null) return null
  const hasByteOrderMark = bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf
  return readUtf8(bytes, hasByteOrderMark ? 3 : 0, bytes.length)
}

function parsed(bytes: Uint8Array | null, notJson: () => void): unknown {
  const text = textOf(bytes)
  try {
    return text === null ? null : parseJsonExactly(text, BigInt, true)
  } catch {
    notJson()
    return text
  }
}
