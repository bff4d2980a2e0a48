// One check of a value against a JSON Schema: what ajv's code and our own keywords share while it runs.

import { ExactNumber } from '../exact-json.ts'
import type { JsonNode } from '../json/node.ts'
import type { JsonScope } from '../json/parse.ts'
import type { PlainJson } from './json-plain.ts'
import { isFields } from './json-value.ts'
import { digitsOf, unscaledOf } from './scalars.ts'
import type { Walk } from './walk.ts'

/** Throws the error for a value that does not fit. Most are dropped with their branch, so the text is made late. */
export type Misfit = (walk: Walk) => never

/** Undefined if the value fits. */
export type Check = (value: unknown, run: Validation) => Misfit | undefined

/** Gives the check of any subschema. */
export type CheckOf = (node: JsonNode) => Check

/** The state of one check. */
export class Validation {
  readonly walk: Walk
  /**
   * What ajv gets. If the value has a number that no double holds, each of its numbers is replaced by its index in a
   * list, plus a half if it is no integer. ajv then still tells its type, and only our keywords read the number.
   */
  readonly data: unknown
  /** The scope of each separately compiled subschema that is being applied, from the outside. */
  readonly scopes: (JsonScope | undefined)[] = []
  readonly #numbers: (number | ExactNumber)[] = []

  constructor({ value, hasExactNumber }: PlainJson, walk: Walk) {
    this.walk = walk
    this.data = hasExactNumber ? this.#withIndexes(value) : value
  }

  /** For a number of `data`. */
  numberOf(number: number): number | ExactNumber {
    return this.#numbers.length === 0 ? number : (this.#numbers[Math.floor(number)] ?? number)
  }

  /** A part of `data` for an error. */
  shown(value: unknown): unknown {
    return typeof value === 'number' ? this.numberOf(value) : value
  }

  #withIndexes(value: unknown): unknown {
    if (Array.isArray(value)) return value.map((it) => this.#withIndexes(it))
    if (isFields(value))
      return Object.fromEntries(
        Object.entries(value).map(([name, it]) => [name, this.#withIndexes(it)]),
      )
    if (typeof value !== 'number' && !(value instanceof ExactNumber)) return value
    const index = this.#numbers.push(value) - 1
    return unscaledOf(digitsOf(value), 0) === undefined ? index + 0.5 : index
  }
}
