// Client properties as given: reads values by any of their spellings, and remembers which names were asked for.

import { usageError } from '../command-error.ts'

/** The properties of one command. Messages never show a value, which may be a secret. */
export class Properties {
  readonly #values: ReadonlyMap<string, string>
  readonly #asked = new Set<string>()

  /** In order of precedence, the strongest last. */
  constructor(entries: Iterable<readonly [string, string]>) {
    const values = new Map<string, string>()
    for (const [name, value] of entries) {
      values.delete(name)
      // A flag or a password file can give a password that ends in a space.
      values.set(name, /^sasl\.(username|password)$/.test(name) ? value : value.trim())
    }
    this.#values = values
  }

  /** The value of the strongest of these names. */
  text(...names: readonly string[]): string | undefined {
    for (const name of names) this.#asked.add(name)
    return [...this.#values].findLast(([name]) => names.includes(name))?.[1]
  }

  number(...names: readonly string[]): number | undefined {
    const text = this.text(...names)
    if (text === undefined || /^\+?\d{1,19}(\.\d+)?$/.test(text))
      return text === undefined ? undefined : Number(text)
    throw usageError(`the client property ${names[0]} must be a number`)
  }

  /** What `meanings` has for the value, whatever its case. */
  choice<T>(meanings: Readonly<Record<string, T>>, ...names: readonly string[]): T | undefined {
    const word = this.text(...names)?.toLowerCase()
    if (word === undefined) return undefined
    if (Object.hasOwn(meanings, word)) return meanings[word]
    const words = Object.keys(meanings).filter(Boolean).join(', ')
    throw usageError(`the client property ${names[0]} must be one of ${words}`)
  }

  /** The short words are librdkafka's. */
  flag(...names: readonly string[]): boolean | undefined {
    return this.choice({ true: true, false: false, t: true, f: false, 1: true, 0: false }, ...names)
  }

  /** The names that were asked for, whether or not they were given. */
  get known(): ReadonlySet<string> {
    return this.#asked
  }
}

/** The fields that have a value. */
export function defined<T extends object>(
  fields: T,
): { [K in keyof T]?: Exclude<T[K], undefined> } {
  const present = Object.entries(fields).filter(([, value]) => value !== undefined)
  return Object.fromEntries(present) as { [K in keyof T]?: Exclude<T[K], undefined> }
}
