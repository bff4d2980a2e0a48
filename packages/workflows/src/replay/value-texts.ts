// The text of a value that has left a run, so that a difference can show both values. Only digests decide whether
// values differ. Pure.

import { textIn } from '@actorlog/io-node/byte-strings'
import { textWithoutCredentials } from '@actorlog/io-node/credentials'
import { inspectValue } from '@actorlog/io-node/inspect-values'
import { canonicalHash, decodeValue, encodeValue, HEADER } from '@actorlog/stateful-engine/state'
import type { RunState, ValueText, ValueTexts } from '../store/records.ts'

/** Counts the characters that a run has stored. */
export type TextRoom = Pick<RunState, 'textLength'>

/** The characters that are stored of one value, for all its fields together. */
const STORED_MAX = 2000
/** Those of a whole journal. Once they are used, later values are stored as hashes alone. */
const RUN_STORED_MAX = 200_000
/** `inspect` takes long for a value that has more, with each repeat of a shared object counted. */
const PARTS_MAX = 500
const TOO_LARGE = 'a value with too many parts to be shown'
const HEAD_SHARE = 3 / 4
/** The characters that are shown of a long value, and how many of those come before the difference. */
const SHOWN_MAX = 80
const SHOWN_BEFORE = 30
const WHOLE = {
  depth: 32,
  sorted: true,
  compact: true,
  breakLength: Number.POSITIVE_INFINITY,
  maxArrayLength: STORED_MAX,
  maxStringLength: null,
}

export function textOf(value: unknown): string {
  if (value === undefined) return 'undefined'
  const whole = wholeOf(value)
  return typeof whole === 'string' ? whole : readableOf(value)
}

function readableOf(value: unknown): string {
  return isSmall(value) ? inspectValue(value, WHOLE) : TOO_LARGE
}

function wholeOf(value: unknown): string | { encoded: string } {
  if (typeof value === 'string') return JSON.stringify(value)
  const encoded = encodeValue(value)
  return encoded.charCodeAt(0) === HEADER ? { encoded } : textIn(encoded)
}

/** The stored value with this hash, if all of it is stored. */
export function valueIn(text: ValueText | undefined, hash: number): { value: unknown } | undefined {
  if (text === undefined || (typeof text !== 'string' && !('encoded' in text))) return undefined
  try {
    const value: unknown = typeof text === 'string' ? JSON.parse(text) : decodeValue(text.encoded)
    return canonicalHash(value) === hash ? { value } : undefined
  } catch {
    // The text is only for a person to read.
    return undefined
  }
}

export function hasRoom({ textLength = 0 }: TextRoom): boolean {
  return textLength < RUN_STORED_MAX
}

/** Short fields are stored whole. Long fields share the rest of the room, and keep their beginning and their end. */
export function storedTextsOf(
  fields: readonly [name: string, unknown][],
  run: TextRoom = {},
): ValueTexts {
  const all = fields.map(([name, value]) => {
    const whole = wholeOf(value)
    return {
      name,
      value,
      whole,
      length: (typeof whole === 'string' ? whole : whole.encoded).length,
    }
  })
  const length = all.reduce((sum, it) => sum + it.length, 0)
  run.textLength = (run.textLength ?? 0) + Math.min(length, STORED_MAX)
  if (length <= STORED_MAX) return Object.fromEntries(all.map((it) => [it.name, it.whole]))
  all.sort((a, b) => a.length - b.length)
  let room = STORED_MAX
  const cut = ({ value, whole, length }: (typeof all)[number], at: number): ValueText => {
    const share = Math.floor(room / (all.length - at))
    const head = Math.floor(share * HEAD_SHARE)
    room -= Math.min(share, length)
    if (length <= share) return whole
    const text = typeof whole === 'string' ? whole : readableOf(value)
    return text.length <= share ? text : [text.slice(0, head), text.slice(head - share)]
  }
  return Object.fromEntries(all.map((it, at) => [it.name, cut(it, at)]))
}

/** "2 in place of 1". Of long values it shows the part that differs. */
export function bothValues(field: string, stored: ValueText, found: string): string {
  if (typeof stored !== 'string' && 'encoded' in stored)
    return bothValues(field, textOf(decodeValue(stored.encoded)), found)
  if (stored === TOO_LARGE && found === TOO_LARGE) return 'both have too many parts to be shown'
  const [head, tail] = typeof stored === 'string' ? [stored] : stored
  if (tail === undefined || !found.startsWith(head)) {
    const was = withoutSecret(field, head)
    const is = withoutSecret(field, found.slice(0, 2 * STORED_MAX))
    let same = 0
    while (same < was.length && was[same] === is[same]) same++
    const isShort = Math.max(was.length, is.length) <= SHOWN_MAX
    const from = isShort ? 0 : Math.max(0, same - SHOWN_BEFORE)
    return `${partOf(is, from)} in place of ${partOf(was, from, tail !== undefined)}`
  }
  if (found.endsWith(tail)) {
    const text = partOf(withoutSecret(field, head), 0, true)
    return `both values begin with ${text} and differ in a middle part that is too long to be stored`
  }
  const [was, is] = [endOf(field, tail), endOf(field, found.slice(-2 * STORED_MAX))]
  let same = 0
  while (same < was.length && was.at(-1 - same) === is.at(-1 - same)) same++
  const lastPart = (text: string): string =>
    `…${partOf(text.slice(Math.max(0, text.length - same + SHOWN_BEFORE - SHOWN_MAX)), 0)}`
  return `${lastPart(is)} in place of ${lastPart(was)}`
}

function isSmall(value: unknown): boolean {
  const all = [value]
  for (const each of all) {
    if (typeof each !== 'object' || each === null || ArrayBuffer.isView(each)) continue
    const isList = each instanceof Map || each instanceof Set || Array.isArray(each)
    for (const part of isList ? each : Object.values(each))
      if (all.push(part) > PARTS_MAX) return false
  }
  return true
}

function partOf(text: string, from: number, goesOn = false): string {
  const to = from + SHOWN_MAX
  return `${from > 0 ? '…' : ''}${text.slice(from, to)}${goesOn || text.length > to ? '…' : ''}`
}

/** Before a text is cut, since half a credential would not be recognized. The field's name may mark a secret. */
function withoutSecret(field: string, text: string): string {
  const name = `"${field.replace(/\W/g, '')}":`
  return textWithoutCredentials(name + text).slice(name.length)
}

/** The end of a text lacks the quote that shows where a secret field begins. */
function endOf(field: string, end: string): string {
  return withoutSecret(field, `"${end}`).slice(1)
}
