// Selects records by their key, value or headers: `consume --filter-key 'cart-*' --where 'value.total > 9'`.

import { parseJsonExactly } from '@actorlog/bytes'
import {
  type Decoded,
  type DecodedParts,
  decodedText,
  PARTS,
  type Part,
} from '@actorlog/schema-registry/record-decoder'
import { usageError } from '../explained-error.ts'
import type { Warn } from '../warn.ts'
import type { RawConsumedRecord } from './record-line.ts'
import { compileWhere, WHERE_EXAMPLE, WHERE_NAMES } from './where-expression.ts'

/** A record must meet all that are given. */
export type FilterOptions = {
  readonly filterKey?: string
  readonly filterValue?: string
  /** Each `NAME` or `NAME=GLOB`. */
  readonly filterHeader?: readonly string[]
  readonly where?: string
}

export type RecordFilter = (record: RawConsumedRecord, decoded?: DecodedParts) => boolean

/** Told of a key or value that a filter sees only as text. */
type Unparsed = (record: RawConsumedRecord, reason: string) => void

/** The parts whose contents the filters may look at. */
export function filteredParts({ filterKey, filterValue, where = '' }: FilterOptions): Part[] {
  const globs = { key: filterKey, value: filterValue }
  return PARTS.filter((part) => globs[part] !== undefined || where.includes(part))
}

const toText = new TextDecoder()

/** Undefined if the options select every record. */
export function recordFilter(
  options: FilterOptions,
  warn: Warn,
  unparsed: Unparsed = () => {},
): RecordFilter | undefined {
  const { filterKey, filterValue, filterHeader = [], where } = options
  const filters: RecordFilter[] = filterHeader.map(headerFilter)
  if (filterKey !== undefined)
    filters.push(({ key }, decoded) => matchesPart(filterKey, key, decoded?.key))
  if (filterValue !== undefined)
    filters.push(({ value }, decoded) => matchesPart(filterValue, value, decoded?.value))
  if (where !== undefined) filters.push(expressionFilter(where, warn, unparsed))
  if (filters.length === 0) return undefined
  const parts = filteredParts(options)
  return (record, decoded) => {
    for (const part of parts) {
      const it = decoded?.[part]
      if (it !== undefined && 'error' in it) unparsed(record, `${part}: ${it.error}`)
    }
    return filters.every((filter) => filter(record, decoded))
  }
}

function matchesPart(
  glob: string,
  bytes: Uint8Array | null,
  decoded: Decoded | undefined,
): boolean {
  return decoded && 'value' in decoded
    ? matchesGlob(glob, decodedText(decoded))
    : matchesBytes(glob, bytes)
}

/**
 * Whether all of the text matches: `*` is any text, `?` one character, and `\` makes the next one literal. A regular
 * expression with several `.*` could take minutes on one large value.
 */
export function matchesGlob(glob: string, text: string): boolean {
  let at = 0
  let position = 0
  let retry: { at: number; position: number } | undefined
  while (position < text.length) {
    const isEscape = glob[at] === '\\' && at + 1 < glob.length
    if (glob[at] === '*') {
      at += 1
      retry = { at, position }
    } else if (glob[at] === '?') {
      at += 1
      position += (text.codePointAt(position) ?? 0) > 0xffff ? 2 : 1
    } else if (glob[isEscape ? at + 1 : at] === text[position]) {
      at += isEscape ? 2 : 1
      position += 1
    } else if (retry === undefined) return false
    else {
      at = retry.at
      position = ++retry.position
    }
  }
  return /^\**$/.test(glob.slice(at))
}

function matchesBytes(glob: string, bytes: Uint8Array | null): boolean {
  return bytes !== null && matchesGlob(glob, toText.decode(bytes))
}

function headerFilter(word: string): RecordFilter {
  const at = word.search(/[=:]/)
  if (at < 0) return ({ headers }) => [...headers].some(([name]) => matchesGlob(word, name))
  const [names, values] = [word.slice(0, at), word.slice(at + 1)]
  return ({ headers }) =>
    [...headers].some(([name, value]) => matchesGlob(names, name) && matchesBytes(values, value))
}

function expressionFilter(expression: string, warn: Warn, unparsed: Unparsed): RecordFilter {
  const evaluate = compileWhere(expression, warn)
  let hasWarned = false
  const readsValue = expression.includes('value')
  return (record, { key: ownKey, value: ownValue } = {}) => {
    const { headers, topic, partition, offset, timestamp } = record
    const key = ownKey && 'value' in ownKey ? ownKey.value : textOf(record.key)
    const notJson = (): void => (readsValue ? unparsed(record, 'the value is not JSON') : undefined)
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
  return bytes === null ? null : toText.decode(bytes)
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
