// A program's value as the data of JSON, with every digit of its numbers.

import { ExactNumber } from '../exact-json.ts'
import {
  entriesOf,
  type Fields,
  isFields,
  isMap,
  mismatch,
  parseJsonValue,
  setField,
} from './json-value.ts'
import type { Walk } from './walk.ts'

/** The names of each object that was a Map, in the Map's order. An object has those first that are integers. */
type Orders = ReadonlyMap<unknown, readonly string[]>

const BOXES = [Number, String, Boolean, BigInt]

/** A copy, so that what is checked is what is written. It converts as `JSON.stringify` does, but keeps a Map. */
export class PlainJson {
  readonly value: unknown
  /** Whether `value` has an ExactNumber. */
  hasExactNumber = false
  #orders: Map<unknown, readonly string[]> | undefined

  constructor(given: unknown, walk: Walk) {
    const value = this.#plain(given, '', walk)
    this.value = value === undefined ? mismatch(walk, 'a value of JSON', given) : value
  }

  get text(): string {
    const isOrdinary = !this.hasExactNumber && this.#orders === undefined
    return isOrdinary ? JSON.stringify(this.value) : exactText(this.value, this.#orders)
  }

  /** Undefined for what JSON leaves out. */
  #plain(given: unknown, key: string | number, walk: Walk): unknown {
    if (typeof given === 'string' || Number.isFinite(given)) return given
    const value = jsonOf(given, key)
    if (typeof value === 'object' && value !== null) return this.#ofObject(value, walk)
    return this.#ofPrimitive(value, walk)
  }

  #ofPrimitive(value: unknown, walk: Walk): unknown {
    if (typeof value === 'string' || typeof value === 'boolean' || value === null) return value
    if (Number.isFinite(value)) return value
    if (value === undefined || typeof value === 'function') return undefined
    if (typeof value !== 'bigint') return mismatch(walk, 'a value of JSON', value)
    if (Number.isSafeInteger(Number(value))) return Number(value)
    this.hasExactNumber = true
    return new ExactNumber(String(value))
  }

  #ofObject(value: object, walk: Walk): unknown {
    if (Array.isArray(value)) return this.#list(value, walk)
    if (Object.getPrototypeOf(value) === Object.prototype) return this.#object({ ...value }, walk)
    if (value instanceof ExactNumber) {
      this.hasExactNumber = true
      return value
    }
    if (JSON.isRawJSON(value)) return this.#plain(parseJsonValue(value.rawJSON), '', walk)
    if (BOXES.some((it) => value instanceof it)) return this.#ofPrimitive(value.valueOf(), walk)
    if (!isMap(value)) return this.#object({ ...value }, walk)
    return this.#map(entriesOf(value) ?? mismatch(walk, 'a value of JSON', value), walk)
  }

  #list(items: readonly unknown[], walk: Walk): unknown[] {
    const copy: unknown[] = []
    for (let at = 0; at < items.length; at++) {
      walk.enter(at)
      copy.push(this.#plain(items[at], at, walk) ?? null)
      walk.leave()
    }
    return copy
  }

  #object(copy: Fields, walk: Walk): Fields {
    for (const name in copy) {
      // biome-ignore lint/suspicious/noPrototypeBuiltins: V8 removes only this form of the call within `for…in`.
      if (!Object.prototype.hasOwnProperty.call(copy, name)) continue
      const given = copy[name]
      walk.enter(name)
      const plain = this.#plain(given, name, walk)
      walk.leave()
      if (plain === undefined) delete copy[name]
      else if (plain !== given) setField(copy, name, plain)
    }
    return copy
  }

  #map(entries: readonly (readonly [string, unknown])[], walk: Walk): Fields {
    const fields = this.#object(Object.fromEntries(entries), walk)
    const given = entries.map(([name]) => name).filter((name) => Object.hasOwn(fields, name))
    const kept = Object.keys(fields)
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

/** The result of `toJSON`, which `JSON.stringify` looks for on objects, functions and bigints. */
function jsonOf(value: unknown, key: string | number): unknown {
  if (
    typeof value === 'number' ||
    typeof value === 'boolean' ||
    value === null ||
    value === undefined
  )
    return value
  const { toJSON }: { toJSON?: unknown } = value
  return typeof toJSON === 'function' ? toJSON.call(value, String(key)) : value
}
