// User input, with the path to each value: reading one either returns the expected type, or reports its path and what
// belongs there.
import { parseDuration } from '@actorlog/io-interfaces'
import type { Json, JsonFields } from '../plan/json.ts'
import { ScenarioError } from './scenario-error.ts'

/** The allowed range of a number. */
export interface Bounds {
  readonly min?: number
  readonly max?: number
}

/** The longest list in plans and scenarios. */
const LIST_MAX = 100_000
const SHOWN_MAX = 40

/** One value, and its path. */
export class Field {
  readonly value: unknown
  readonly path: string

  constructor(value: unknown, path = '') {
    this.value = value
    this.path = path
  }

  get isAbsent(): boolean {
    return this.value === undefined
  }

  get isText(): boolean {
    return typeof this.value === 'string'
  }

  get isFields(): boolean {
    return typeof this.value === 'object' && this.value !== null && !Array.isArray(this.value)
  }

  /** A field of an object; absent when the object is. */
  of(name: string): Field {
    const path = this.path === '' ? name : `${this.path}.${name}`
    return new Field((this.value as Record<string, unknown> | undefined)?.[name], path)
  }

  has(name: string): boolean {
    return this.isFields && (this.value as Record<string, unknown>)[name] !== undefined
  }

  /** Expects an object without other fields than these. */
  fields(...known: readonly string[]): this {
    if (!this.isFields) throw this.wrong(`an object with ${known.join(', ')}`)
    for (const name of Object.keys(this.value as object)) {
      if (known.includes(name)) continue
      throw new ScenarioError(
        this.of(name).path,
        `is unknown; ${known.length === 0 ? 'there are no fields here' : `the known fields are ${known.join(', ')}`}`,
      )
    }
    return this
  }

  text(absent?: string): string {
    if (this.isAbsent && absent !== undefined) return absent
    if (typeof this.value === 'string' && this.value !== '') return this.value
    throw this.wrong('a string')
  }

  /** A text, or a number or flag converted to one. */
  word(): string {
    const { value } = this
    if (typeof value === 'number' || typeof value === 'boolean') return String(value)
    return this.text()
  }

  number({ min = -Infinity, max = Infinity }: Bounds = {}, absent?: number): number {
    if (this.isAbsent && absent !== undefined) return absent
    const { value } = this
    if (typeof value === 'number' && Number.isFinite(value) && value >= min && value <= max)
      return value
    throw this.wrong(`a number${spanOf(min, max)}`)
  }

  integer(bounds: Bounds, absent?: number): number {
    const value = this.number(bounds, absent)
    if (Number.isSafeInteger(value)) return value
    throw this.wrong('an integer')
  }

  flag(absent?: boolean): boolean {
    if (this.isAbsent && absent !== undefined) return absent
    if (typeof this.value === 'boolean') return this.value
    throw this.wrong('true or false')
  }

  choice<Word extends string>(of: readonly Word[], absent?: Word): Word {
    if (this.isAbsent && absent !== undefined) return absent
    if (of.includes(this.value as Word)) return this.value as Word
    throw this.wrong(`one of ${of.join(', ')}`)
  }

  /** Milliseconds: a number, a text such as 500ms, 10s, 2m, or a Temporal.Duration. */
  ms(absent?: number): number {
    if (this.isAbsent && absent !== undefined) return absent
    if (typeof this.value === 'number') return this.number({ min: 0 })
    const ms = parseDuration(this.value)
    if (ms === undefined) throw this.wrong('a duration such as 500ms, 10s or 2m')
    return ms
  }

  list(): readonly Field[] {
    if (this.isAbsent) return []
    if (!Array.isArray(this.value)) throw this.wrong('a list')
    if (this.value.length > LIST_MAX) throw this.wrong(`a list of at most ${LIST_MAX}`)
    return this.value.map((each, at) => new Field(each, `${this.path}[${at}]`))
  }

  /** The fields of an object with arbitrary names. */
  entries(): readonly (readonly [name: string, value: Field])[] {
    if (this.isAbsent) return []
    if (!this.isFields) throw this.wrong('an object')
    return Object.keys(this.value as JsonFields).map((name) => [name, this.of(name)] as const)
  }

  /** The error for a value that should have been `wanted`. */
  wrong(wanted: string): ScenarioError {
    const { value } = this
    return new ScenarioError(
      this.path,
      value === undefined
        ? `is missing: ${wanted}`
        : `must be ${wanted}, not ${shown(value as Json)}`,
    )
  }
}

function shown(value: Json): string {
  const text = typeof value === 'string' ? `'${value}'` : (JSON.stringify(value) ?? String(value))
  return text.length <= SHOWN_MAX ? text : `${text.slice(0, SHOWN_MAX)}…`
}

function spanOf(min: number, max: number): string {
  if (min === -Infinity && max === Infinity) return ''
  return max === Infinity ? ` of at least ${min}` : ` from ${min} to ${max}`
}
