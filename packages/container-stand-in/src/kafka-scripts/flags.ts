// Reads a command line as Kafka's tools do: one dash or two, and a value after `=` or a space.

import { usageError, wholeNumber } from '@actorlog/cli/command-parts'
import type { Warn } from '@actorlog/user-io'

/** The flags of a script, by their names without dashes. */
export interface FlagNames {
  readonly switches: readonly string[]
  readonly valued: readonly string[]
  /** Their value may be left out. */
  readonly optional?: readonly string[]
  /** The flags that single letters stand for. */
  readonly short?: Readonly<Record<string, string>>
  /** Each with the flags that come after it. All others come before it. */
  readonly subcommands?: Readonly<Record<string, readonly string[]>>
}

/** The flags that were given. */
export class Flags {
  /** In the order of the command line. A switch has no value. */
  readonly given: { readonly name: string; readonly value: string | undefined }[] = []
  readonly #subcommands: ReadonlyMap<string, readonly string[]>
  #subcommand: { readonly name: string; readonly flagsBefore: number } | undefined

  constructor(
    script: string,
    names: FlagNames,
    words: readonly string[],
    warn: Warn,
    onUnknown?: (flag: string) => void,
  ) {
    const { switches, valued, optional = [] } = names
    const known = [...switches, ...valued, ...optional]
    const short = new Map(Object.entries(names.short ?? {}))
    this.#subcommands = new Map(Object.entries(names.subcommands ?? {}))
    const left = [...words]
    for (let word = left.shift(); word !== undefined; word = left.shift()) {
      const [, typed, inline] = /^--?([^=-][^=]*)(?:=(.*))?$/s.exec(word) ?? []
      const name = typed && (short.get(typed) ?? typed)
      if (name === undefined && this.#subcommands.size > 0) {
        if (this.#subcommand !== undefined) throw usageError(`'${word}' belongs to no flag`)
        if (!this.#subcommands.has(word)) {
          onUnknown?.(word)
          throw usageError(`actorlog's ${script} does not support ${word}`, `${script} --help`)
        }
        this.#subcommand = { name: word, flagsBefore: this.given.length }
        continue
      }
      if (name === undefined) {
        warn(`'${word}' belongs to no flag, and is ignored`)
        continue
      }
      if (!known.includes(name)) {
        onUnknown?.(`--${name}`)
        const instead = /^(zookeeper|authorizer-properties|bootstrap-controller)$/.test(name)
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

  /** The subcommand. As in Kafka, it is required, and each flag must be on the right side of it. */
  subcommand(): string {
    if (this.#subcommand === undefined)
      throw usageError(`a subcommand is required: ${[...this.#subcommands.keys()].join(' or ')}`)
    const { name, flagsBefore } = this.#subcommand
    for (const [at, flag] of this.given.entries()) {
      const isOwn = this.#subcommands.get(name)?.includes(flag.name)
      if (!isOwn && [...this.#subcommands.values()].flat().includes(flag.name))
        throw usageError(`--${flag.name} cannot be used with ${name}`)
      if (isOwn ? at < flagsBefore : at >= flagsBefore)
        throw usageError(`--${flag.name} must come ${isOwn ? 'after' : 'before'} ${name}`)
    }
    return name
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
