// Chooses the branch of an Avro union that a value is meant for.

import { type AvroType, fits } from '../avro/parse.ts'
import { type ExactJson, ExactNumber } from '../exact-json.ts'
import { CheckBudget } from '../limits.ts'
import { fieldOf, isFields, isLong, mismatch } from './json-value.ts'
import { digitsOf } from './scalars.ts'
import type { InvalidValueError, Walk } from './walk.ts'
import type { Write } from './wire.ts'

interface Branch {
  readonly type: AvroType
  readonly write: Write
}

/** One way to write a value. */
interface Candidate extends Branch {
  readonly index: number
}

/** The default of a union, or a part of a default that is one. A schema writes it in a form of its own. */
class UnionDefault {
  readonly json: ExactJson

  constructor(json: ExactJson) {
    this.json = json
  }
}

/** The key under which a value of a union says its type. */
export function branchName(type: AvroType): string {
  return 'name' in type ? type.name : type.kind
}

/** Whether the values of a union need to say their type. */
export function isWrapped(branches: readonly AvroType[]): boolean {
  return (
    branches.length > 2 || (branches.length === 2 && branches.every((it) => it.kind !== 'null'))
  )
}

/** A field's default as a value that the writer of its type takes. */
export function defaultValue(type: AvroType | undefined, json: ExactJson): unknown {
  if (type?.kind === 'union') return new UnionDefault(json)
  const element = type && 'element' in type ? type.element : undefined
  if (Array.isArray(json)) return json.map((it) => defaultValue(element, it))
  if (json instanceof Map) {
    const types = new Map(
      type?.kind === 'record' ? type.fields.map((it) => [it.name, it.type]) : [],
    )
    return Object.fromEntries(
      [...json].map(([key, it]) => [key, defaultValue(element ?? types.get(key), it)]),
    )
  }
  // A bigint tells a count from a JSON number, which may be a time without separators.
  if (type?.logical !== undefined && (type.kind === 'int' || type.kind === 'long')) {
    const digits = digitsOf(json)
    if (typeof json !== 'string' && /^\d+$/.test(digits)) return BigInt(digits)
  }
  const isBytes = type?.kind === 'bytes' || type?.kind === 'fixed'
  return isBytes && typeof json === 'string' ? Buffer.from(json, 'latin1') : json
}

export function unionWriter(branches: readonly Branch[]): Write {
  const candidates = new Candidates(branches)
  const types = branches.map(({ type }) => type)
  return (value, out, walk) => {
    const start = out.length
    let errors: Map<AvroType, InvalidValueError> | undefined
    for (const { index, type, write } of candidates.of(value)) {
      out.length = start
      out.zigzag(index)
      const error = walk.attempt(() => write(value, out, walk))
      if (error === undefined) return
      errors ??= new Map()
      if (!errors.has(type)) errors.set(type, error)
    }
    const likeliest = likeliestOf([...(errors?.keys() ?? [])], value)
    throw (likeliest && errors?.get(likeliest)) ?? noBranch(types, value, walk)
  }
}

/** The branches that each kind of value may be meant for, the likeliest first. */
class Candidates {
  readonly #all: readonly Candidate[]
  readonly #isWrapped: boolean
  /** For a value that says its type. */
  readonly #named = new Map<string, Candidate>()
  readonly #ofNull: readonly Candidate[]
  readonly #ofString: readonly Candidate[]
  readonly #ofLong: readonly Candidate[]
  readonly #ofNumber: readonly Candidate[]
  readonly #ofBoolean: readonly Candidate[]
  readonly #ofObject: readonly Candidate[]
  readonly #ofOther: readonly Candidate[]

  constructor(branches: readonly Branch[]) {
    this.#all = branches.map(({ type, write }, index) => ({ type, write, index }))
    this.#isWrapped = isWrapped(branches.map(({ type }) => type))
    for (const { type, write, index } of this.#all.toReversed()) {
      const name = branchName(type)
      const unwrap: Write = (value, out, walk) => {
        write(Object(value)[name], out, walk)
        if (!this.#isWrapped) walk.hasAvroWrapper = true
      }
      this.#named.set(name, { type, write: unwrap, index })
    }
    const others = this.#all.filter(({ type }) => type.kind !== 'null')
    const preferring = (...kinds: AvroType['kind'][]): Candidate[] =>
      others.toSorted((a, b) => +kinds.includes(b.type.kind) - +kinds.includes(a.type.kind))
    this.#ofNull = this.#all.filter(({ type }) => type.kind === 'null')
    // Strings can stand for numbers and bytes too.
    this.#ofString = preferring('string', 'enum')
    // A double would change its digits.
    this.#ofLong = preferring('long')
    this.#ofNumber = preferring('int', 'long', 'double')
    this.#ofBoolean = preferring('boolean')
    this.#ofObject = preferring('record', 'map')
    this.#ofOther = preferring('array')
  }

  of(value: unknown): readonly Candidate[] {
    if (value === null) return this.#ofNull
    if (typeof value === 'string') return this.#ofString
    if (typeof value === 'number') return this.#ofNumber
    if (typeof value === 'bigint') return this.#ofLong
    if (typeof value === 'boolean') return this.#ofBoolean
    if (value instanceof ExactNumber)
      return /^-?\d+$/.test(value.text) ? this.#ofLong : this.#ofNumber
    if (value instanceof UnionDefault) return this.#ofDefault(value.json)
    if (!isFields(value)) return this.#ofOther
    if (isLong(value)) return this.#ofLong
    const keys = Object.keys(value)
    const named = keys.length === 1 ? this.#named.get(keys[0] ?? '') : undefined
    if (named === undefined) return this.#ofObject
    return this.#isWrapped ? [named] : [...this.#ofObject, named]
  }

  #ofDefault(json: ExactJson): Candidate[] {
    const budget = new CheckBudget()
    return this.#all
      .filter(({ type }) => fits(json, type, budget))
      .map(({ type, write, index }) => ({
        type,
        write: (_, out, walk) => write(defaultValue(type, json), out, walk),
        index,
      }))
  }
}

/** The branch whose error is reported. Of several records, it is the one that has most of the value's fields. */
function likeliestOf(tried: readonly AvroType[], value: unknown): AvroType | undefined {
  const records = tried.filter((it) => it.kind === 'record')
  if (records.length < 2 || !isFields(value)) return tried[0]
  const shared = records.map(
    ({ fields }) => fields.filter(({ name }) => fieldOf(value, name) !== undefined).length,
  )
  const most = shared.reduce((a, b) => Math.max(a, b))
  return most > 0 ? records[shared.indexOf(most)] : tried.find(({ kind }) => kind === 'map')
}

function noBranch(branches: readonly AvroType[], value: unknown, walk: Walk): never {
  const names = branches.map(branchName).join(' or ')
  const record = branches.find(({ kind }) => kind === 'record')
  if (record === undefined || !isFields(value)) return mismatch(walk, names, value)
  return walk.fail(
    `has no field of ${names.slice(0, 300)}; name its type in full, as in {"${branchName(record)}":{…}}`,
  )
}
