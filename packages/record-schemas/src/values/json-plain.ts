// A program's value as the data of JSON, with every digit of its numbers.

import { ExactNumber } from '../exact-json.ts'
import { entriesOf, type Fields, isFields, isOwn, mismatch, setField } from './json-value.ts'
import type { Walk } from './walk.ts'

/** The names of each object that was a Map, in the Map's order. An object has those first that are integers. */
type Orders = ReadonlyMap<unknown, readonly string[]>

/** A copy, so that what is checked is what is written. It refuses what JSON has no form for. */
export class PlainJson {
  readonly value: unknown
  /** Whether `value` has an ExactNumber. */
  hasExactNumber = false
  #orders: Map<unknown, readonly string[]> | undefined

  constructor(given: unknown, walk: Walk) {
    this.value = this.#plain(given, walk)
  }

  get text(): string {
    const isOrdinary = !this.hasExactNumber && this.#orders === undefined
    return isOrdinary ? JSON.stringify(this.value) : exactText(this.value, this.#orders)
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
    if (isFields(value)) return this.#object({ ...value }, walk)
    return this.#map(entriesOf(value) ?? mismatch(walk, 'a value of JSON', value), walk)
  }

  #list(items: readonly unknown[], walk: Walk): unknown[] {
    const copy: unknown[] = []
    for (let at = 0; at < items.length; at++) {
      walk.enter(at)
      copy.push(this.#plain(items[at], walk))
      walk.leave()
    }
    return copy
  }

  #object(copy: Fields, walk: Walk): Fields {
    for (const name in copy) {
      if (!isOwn.call(copy, name)) continue
      const given = copy[name]
      walk.enter(name)
      const plain = given === undefined ? given : this.#plain(given, walk)
      walk.leave()
      if (plain === undefined) delete copy[name]
      else if (plain !== given) setField(copy, name, plain)
    }
    return copy
  }

  #map(entries: readonly (readonly [string, unknown])[], walk: Walk): Fields {
    const fields = this.#object(Object.fromEntries(entries), walk)
    const [given, kept] = [entries.map(([name]) => name), Object.keys(fields)]
    if (kept.length < given.length) walk.fail('has two keys with the same text')
    if (kept.some((name, at) => name !== given[at]))
      this.#orders = (this.#orders ?? new Map()).set(fields, given)
    return fields
  }
}

/** As `JSON.stringify` for plain data, but it writes an ExactNumber as its digits. */
export function exactText(value: unknown, orders?: Orders): string {
  if (value instanceof ExactNumber) return value.text
  if (Array.isArray(value)) return `[${value.map((it) => exactText(it, orders)).join(',')}]`
  if (!isFields(value)) return JSON.stringify(value)
  const entries = (orders?.get(value) ?? Object.keys(value)).map(
    (name) => `${JSON.stringify(name)}:${exactText(value[name], orders)}`,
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
