// Tells whether a state has changed, at a fraction of the cost of encoding it. Pure.

import { types } from 'node:util'
import { latin1 } from '@actorlog/io-node/byte-strings'
import { kindOf } from '@actorlog/io-node/value-kinds'
import { serializeValue } from './serialize-value.ts'

/** No state holds a symbol, so no part of one is taken for a mark. */
const MARK = {
  ARRAY: Symbol('array'),
  OBJECT: Symbol('object'),
  BARE_OBJECT: Symbol('object without a prototype'),
  DATE: Symbol('date'),
  MAP: Symbol('map'),
  SET: Symbol('set'),
  SERIALIZED: Symbol('serialized'),
  REPEATED: Symbol('repeated'),
  END: Symbol('end'),
} as const

/** All names and primitives of a value in one list, with marks around the contents of each object. */
export class Outline {
  readonly #items: unknown[] = []
  /** Where each object of the current walk begins. */
  readonly #places = new Map<object, number>()
  #at = 0
  #isComplete = false
  #differs = false

  constructor(value: unknown) {
    this.#value(value)
    this.#isComplete = true
  }

  /** Whether the value would be stored as the first one would have been. It may throw if it cannot be stored. */
  fits(value: unknown): boolean {
    this.#places.clear()
    this.#at = 0
    this.#differs = false
    this.#value(value)
    return !this.#differs
  }

  /** The first walk notes the items, and a later one compares them. */
  #item(item: unknown): void {
    if (!this.#isComplete) this.#items.push(item)
    else if (!Object.is(item, this.#items[this.#at])) this.#differs = true
    this.#at++
  }

  #value(value: unknown): void {
    if (typeof value !== 'object' || value === null) return this.#item(value)
    const place = this.#places.get(value)
    if (place !== undefined) return this.#marked(MARK.REPEATED, place)
    this.#places.set(value, this.#at)
    const kind = kindOf(value)
    if (kind === 'object') this.#fields(value as Record<string, unknown>)
    else if (kind === 'array') this.#array(value as unknown[])
    else if (kind === 'date') this.#marked(MARK.DATE, (value as Date).getTime())
    else if (kind === 'map' || kind === 'set')
      this.#entries(value as Map<unknown, unknown> | Set<unknown>)
    else this.#marked(MARK.SERIALIZED, latin1(serializeValue(value)))
    this.#item(MARK.END)
  }

  #marked(mark: symbol, item: unknown): void {
    this.#item(mark)
    this.#item(item)
  }

  #fields(object: Record<string, unknown>): void {
    this.#item(Object.getPrototypeOf(object) === null ? MARK.BARE_OBJECT : MARK.OBJECT)
    for (const key in object) {
      this.#item(key)
      this.#value(object[key])
    }
  }

  #array(array: readonly unknown[]): void {
    const items = Object.values(array)
    this.#marked(MARK.ARRAY, array.length)
    // Only holes and named fields need the keys, which cost a string for each index.
    if (items.length !== array.length || array.includes(undefined)) this.#value(Object.keys(array))
    for (const item of items) this.#value(item)
  }

  #entries(collection: ReadonlyMap<unknown, unknown> | ReadonlySet<unknown>): void {
    const isMap = types.isMap(collection)
    // A stored collection has no fields, so their number is enough.
    this.#marked(isMap ? MARK.MAP : MARK.SET, Object.keys(collection).length)
    collection.forEach((item: unknown, key: unknown) => {
      if (isMap) this.#value(key)
      this.#value(item)
    })
  }
}
