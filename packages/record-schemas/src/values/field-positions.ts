// Sorts the properties of a value by the fields of an Avro record or a Protobuf message.

import type { Fields } from './json-value.ts'
import type { Walk } from './walk.ts'

/** The fields of one type. */
export class FieldPositions {
  readonly #typeName: string
  readonly #names: readonly string[]
  readonly #positions: ReadonlyMap<string, number>

  /** `positions` may have further names for the fields. */
  constructor(typeName: string, names: readonly string[], positions: ReadonlyMap<string, number>) {
    this.#typeName = typeName
    this.#names = names
    this.#positions = positions
  }

  /** The value's own properties by position. V8 reads those of `for…in` without looking their names up. */
  valuesOf(value: Fields, walk: Walk): unknown[] {
    const values: unknown[] = new Array(this.#names.length)
    let next = 0
    for (const name in value) {
      // biome-ignore lint/suspicious/noPrototypeBuiltins: V8 removes only this form of the call within `for…in`.
      if (!Object.prototype.hasOwnProperty.call(value, name)) continue
      const given = value[name]
      if (given === undefined) continue
      const at = this.#names[next] === name ? next : this.#positions.get(name)
      if (at === undefined) return failAt(name, `is no field of ${this.#typeName}`, walk)
      if (values[at] !== undefined) return failAt(name, 'is given under both its names', walk)
      values[at] = given
      next = at + 1
    }
    return values
  }
}

function failAt(name: string, message: string, walk: Walk): never {
  walk.enter(name)
  return walk.fail(message)
}
