// A program's value as the data of JSON, with every digit of its numbers.

import { ExactNumber } from '../exact-json.ts'
import { entriesOf, type Fields, isFields, mismatch, setField } from './json-value.ts'
import type { Walk } from './walk.ts'

/** Refuses what JSON has no form for. It shares with the given value all that needs no change. */
export class PlainJson {
  readonly value: unknown
  /** Whether `value` has an ExactNumber. */
  hasExactNumber = false

  constructor(given: unknown, walk: Walk) {
    this.value = this.#plain(given, walk)
  }

  get text(): string {
    return this.hasExactNumber ? exactText(this.value) : JSON.stringify(this.value)
  }

  #plain(given: unknown, walk: Walk): unknown {
    const value = isConverted(given) ? given.toJSON() : given
    if (typeof value === 'string' || typeof value === 'boolean' || value === null) return value
    if (Number.isFinite(value)) return value
    if (Array.isArray(value)) return this.#list(value, walk)
    if (typeof value === 'bigint' && Number.isSafeInteger(Number(value))) return Number(value)
    if (typeof value === 'bigint' || value instanceof ExactNumber) {
      this.hasExactNumber = true
      return typeof value === 'bigint' ? new ExactNumber(String(value)) : value
    }
    if (value === given && isFields(value) && value.constructor === Object)
      return this.#object(value, walk)
    const entries = entriesOf(value) ?? mismatch(walk, 'a value of JSON', value)
    return this.#object(Object.fromEntries(entries), walk)
  }

  #list(items: readonly unknown[], walk: Walk): readonly unknown[] {
    let copy: unknown[] | undefined
    for (let at = 0; at < items.length; at++) {
      walk.enter(at)
      const plain = this.#plain(items[at], walk)
      walk.leave()
      if (plain === items[at]) continue
      copy ??= [...items]
      copy[at] = plain
    }
    return copy ?? items
  }

  #object(fields: Fields, walk: Walk): Fields {
    let copy: Fields | undefined
    for (const name in fields) {
      const given = fields[name]
      walk.enter(name)
      const plain = given === undefined ? given : this.#plain(given, walk)
      walk.leave()
      if (plain === given && given !== undefined) continue
      copy ??= { ...fields }
      if (plain === undefined) delete copy[name]
      else setField(copy, name, plain)
    }
    return copy ?? fields
  }
}

/** As `JSON.stringify` for plain data, but it writes an ExactNumber as its digits. */
export function exactText(value: unknown): string {
  if (value instanceof ExactNumber) return value.text
  if (Array.isArray(value)) return `[${value.map(exactText).join(',')}]`
  if (!isFields(value)) return JSON.stringify(value)
  const entries = Object.entries(value).map(
    ([key, it]) => `${JSON.stringify(key)}:${exactText(it)}`,
  )
  return `{${entries.join(',')}}`
}

function isConverted(value: unknown): value is { toJSON(): unknown } {
  return (
    typeof value === 'object' &&
    value !== null &&
    typeof Reflect.get(value, 'toJSON') === 'function'
  )
}
