// Copy-on-write for the constants of `state()`, so that `state.status === OPEN` holds in each replay of a journal.
// It needs calls that never overlap, as those of `apply`: only then is it known whose change a constant has got.
import {
  type Contents,
  copiesOf,
  dataTypeOf,
  hasChanged,
  readContents,
  replaceParts,
} from './state-contents.ts'

/** A constant is read at each call, so a larger constant is copied at once. */
const VALUES_MAX = 200
const CONSTANTS_MAX = 20

/** The constants that the states of one definition hold themselves. */
export class KeptConstants {
  readonly #constants = new Set<object>()

  /** Keeps an object with fields, as the members of an enumeration are. Returns it with its parts, or nothing. */
  keep(constant: object): object[] {
    const parts = [...contentsOf(constant).keys()]
    const isPlain = parts.every((it) => Array.isArray(it) || dataTypeOf(it) === 'object')
    const hasRoom = this.#constants.has(constant) || this.#constants.size < CONSTANTS_MAX
    if (!isPlain || !hasRoom || Array.isArray(constant) || Object.keys(constant).length === 0)
      return []
    this.#constants.add(constant)
    return parts
  }

  /** If the call changes a constant, the state gets a copy with that change, and the constant is restored. */
  during(state: object, call: () => unknown, copied: (constant: object) => void): unknown {
    if (this.#constants.size === 0) return call()
    const all = [...this.#constants].map((constant) => ({ constant, before: contentsOf(constant) }))
    try {
      return call()
    } finally {
      const changed = all.filter(({ before }) => hasChanged(before))
      if (changed.length > 0) detach(state, new Map(changed.flatMap(({ before }) => [...before])))
      for (const { constant } of changed) copied(constant)
    }
  }
}

function contentsOf(constant: object): Contents {
  return readContents(constant, VALUES_MAX).contents ?? new Map()
}

function detach(state: object, before: Contents): void {
  const copies = copiesOf(before)
  for (const part of readContents(state, Number.POSITIVE_INFINITY).contents?.keys() ?? [])
    if (!before.has(part)) replaceParts(part, copies)
  for (const [part, values] of before) if (!Object.isFrozen(part)) restore(part, values)
}

function restore(part: object, values: readonly unknown[]): void {
  if (Array.isArray(part)) return void part.splice(0, part.length, ...values)
  for (const key of Reflect.ownKeys(part)) Reflect.deleteProperty(part, key)
  for (const [at, key] of values.entries())
    if (at % 2 === 0 && (typeof key === 'string' || typeof key === 'symbol'))
      Reflect.set(part, key, values[at + 1])
}
