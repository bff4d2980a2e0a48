// One check of a value against a JSON Schema: what ajv's code and our own keywords share while it runs.

import { ExactNumber } from '../exact-json.ts'
import type { JsonNode, ObjectNode } from '../json/node.ts'
import type { JsonScope } from '../json/parse.ts'
import type { PlainJson } from './json-plain.ts'
import { isFields } from './json-value.ts'
import { digitsOf, unscaledOf } from './scalars.ts'
import type { Walk } from './walk.ts'

/** The steps that one subschema costs. */
export const STEPS = 16

/** Throws the error for a value that does not fit. Most are dropped with their branch, so the text is made late. */
export type Misfit = (walk: Walk) => never

/** Undefined if the value fits. */
export type Check = (value: unknown, run: Validation) => Misfit | undefined

/** Gives the check of any subschema. */
export type CheckOf = (node: JsonNode) => Check

/** What our keywords use of their schema. */
export interface Subschemas {
  readonly checkOf: CheckOf
  /** The targets of its references. */
  targetsOf(node: ObjectNode, run: Validation): JsonNode[]
  /** Runs `work` within the node's scope. */
  within<Result>(node: ObjectNode, run: Validation, work: () => Result): Result
  matches(pattern: string, text: string): boolean
  countsContained(node: ObjectNode): boolean
}

/** How a part of the value has fared with a subschema. */
interface Verdict {
  readonly misfit: Misfit | undefined
  /** The scopes that the targets of its dynamic references depended on. */
  readonly anchors: readonly unknown[]
}

/** For a misfit of a property or an item. */
export function misfitAt(step: string | number, misfit: Misfit): Misfit {
  return (walk) => {
    walk.enter(step)
    return misfit(walk)
  }
}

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
  /**
   * By subschema and object. Set by `unevaluated…`, which asks for the verdicts on its branches again. Without it, each
   * level of a recursive value would double the work.
   */
  verdicts: Map<JsonNode, Map<unknown, Verdict>> | undefined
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
