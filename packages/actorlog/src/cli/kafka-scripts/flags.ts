// Reads a command line as Kafka's tools do: one dash or two, and a value after `=` or a space.

import type { Warn } from '../../library/warn.ts'
import { usageError } from '../command-error.ts'
import { wholeNumber } from '../globals.ts'

/** The flags of a script, by their names without dashes. */
export interface FlagNames {
  readonly switches: readonly string[]
  readonly valued: readonly string[]
  /** Their value may be left out. */
  readonly optional?: readonly string[]
}

/** The flags that were given. */
export class Flags {
  /** In the order of the command line. A switch has no value. */
  readonly given: { readonly name: string; readonly value: string | undefined }[] = []

  constructor(
    script: string,
    names: FlagNames,
    words: readonly string[],
    warn: Warn,
    onUnknown?: (flag: string) => void,
  ) {
    const { switches, valued, optional = [] } = names
    const known = [...switches, ...valued, ...optional]
    const left = [...words]
    for (let word = left.shift(); word !== undefined; word = left.shift()) {
      const [, name, inline] = /^--?([^=-][^=]*)(?:=(.*))?$/s.exec(word) ?? []
      if (name === undefined) {
        warn(`'${word}' belongs to no flag, and is ignored`)
        continue
      }
      if (!known.includes(name)) {
        onUnknown?.(`--${name}`)
        const instead = /^(zookeeper|bootstrap-controller)$/.test(name)
          ? ': use --bootstrap-server HOST:PORT'
          : ''
        throw usageError(
          `actorlog's ${script} does not support --${name}${instead}`,
          `${script} --help`,
        )
      }
      // `--execute=false` must not execute.
      if (inline !== undefined && switches.includes(name))
        throw usageError(`--${name} takes no value`)
      const takesNext =
        valued.includes(name) || (optional.includes(name) && !left[0]?.startsWith('-'))
      const value = inline ?? (takesNext ? left.shift() : undefined)
      if (value === undefined && valued.includes(name)) throw usageError(`--${name} needs a value`)
      this.given.push({ name, value })
    }
  }

  has(...names: readonly string[]): boolean {
    return this.given.some(({ name }) => names.includes(name))
  }

  /** The values of a flag that may be repeated, under any of its names. */
  all(...names: readonly string[]): string[] {
    return this.given.flatMap(({ name, value }) => (names.includes(name) ? (value ?? []) : []))
  }

  one(...names: readonly string[]): string | undefined {
    const [value, second] = this.all(...names)
    if (second !== undefined) throw usageError(`--${names[0]} is given more than once`)
    return value
  }

  required(...names: readonly string[]): string {
    const value = this.one(...names)
    if (value === undefined) throw usageError(`--${names[0]} is required`)
    return value
  }

  number(name: string, min: number, max: number = 2 ** 31 - 1): number | undefined {
    return wholeNumber(this.one(name)?.replace(/^\+/, ''), `--${name}`, { min, max })
  }

  /** Values of the form `key=value`. */
  pairs(...names: readonly string[]): Map<string, string> {
    return new Map(this.all(...names).map((word) => pairOf(word, `--${names[0]}`)))
  }

  /** Which of the actions is asked for. Each lists the flags that only some actions take. */
  action<Action extends string>(actions: Readonly<Record<Action, readonly string[]>>): Action {
    const names = Object.keys(actions) as Action[]
    const [action, second] = names.filter((name) => this.has(name))
    if (action === undefined || second !== undefined)
      throw usageError(`exactly one of ${names.map((name) => `--${name}`).join(', ')} is required`)
    const misplaced = names
      .flatMap((name) => actions[name])
      .find((name) => this.has(name) && !actions[action].includes(name))
    if (misplaced !== undefined) throw usageError(`--${misplaced} cannot be used with --${action}`)
    return action
  }
}

/** The message leaves the word out, as it may hold a password. */
export function pairOf(word: string, flag: string): [key: string, value: string] {
  const at = word.indexOf('=')
  if (at < 1) throw usageError(`${flag} needs key=value`)
  return [word.slice(0, at).trim(), word.slice(at + 1)]
}
