// Reads the broker settings that describe listeners, with Kafka's prefixes, and remembers which were read.
import { BROKER_KEYS, isListenerSetting } from '@actorlog/config'

/** A listener cannot be opened as asked. `fix` is a command that helps. The message has no secret. */
export class ListenerError extends Error {
  override readonly name: string = 'ListenerError'
  readonly fix: readonly string[] | undefined

  constructor(message: string, fix?: readonly string[]) {
    super(message)
    this.fix = fix
  }
}

/** The settings of a cluster, or their values for one listener or one of its mechanisms. */
export class ListenerSettings {
  readonly #given: ReadonlyMap<string, string>
  readonly #read: Set<string>
  /** Most specific first. */
  readonly #prefixes: readonly string[]

  constructor(
    given: ReadonlyMap<string, string>,
    read: Set<string> = new Set(),
    prefixes: readonly string[] = [''],
  ) {
    this.#given = given
    this.#read = read
    this.#prefixes = prefixes
  }

  /** The listener settings that nothing has read. */
  get unread(): string[] {
    return [...this.#given.keys()].filter((it) => isListenerSetting(it) && !this.#read.has(it))
  }

  /** Prefers the settings below `name`: `listener.name.internal`, and within that `plain`. */
  within(name: string): ListenerSettings {
    const prefix = `${this.#prefixes[0]}${name.toLowerCase()}.`
    return new ListenerSettings(this.#given, this.#read, [prefix, ...this.#prefixes])
  }

  /** Undefined if it is not set, or empty. */
  text(name: string): string | undefined {
    const names = this.#prefixes.map((prefix) => prefix + name)
    for (const each of names) this.#read.add(each)
    const values = names.map((each) => this.#given.get(each))
    return values.find((value) => value !== undefined)?.trim() || undefined
  }

  /** Only the value with the most specific prefix. */
  ownText(name: string): string | undefined {
    return new ListenerSettings(this.#given, this.#read, this.#prefixes.slice(0, 1)).text(name)
  }

  list(name: string): string[] {
    return (this.text(name) ?? '').split(',').flatMap((item) => item.trim() || [])
  }

  /** A whole number that is not negative; `fallback` is needed where the catalogue has no default. */
  number(name: string, fallback?: number): number {
    const text = this.text(name)
    if (text === undefined) return fallback ?? Number(BROKER_KEYS.mustGet(name).default)
    if (/^\d{1,15}$/.test(text)) return Number(text)
    throw new ListenerError(`${name} must be a whole number that is not negative`)
  }
}
