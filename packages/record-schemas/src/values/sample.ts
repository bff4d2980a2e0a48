// Makes up a value of a schema. Its strings and numbers come from the seed, so that records differ.

import type { AvroType } from '../avro/parse.ts'
import { entryOf, itemsOf, type JsonNode, typesOf, valuesOf } from '../json/node.ts'
import type { JsonSchema } from '../json/parse.ts'
import type { ParsedSchema } from '../parse.ts'
import { isMessage, type MessageType, mapOf } from '../protobuf/model.ts'
import { isDecimal, isUuid } from './avro-logical.ts'
import { branchName, isWrapped } from './avro-union.ts'
import { isFields } from './json-value.ts'
import { messageNamed } from './protobuf-messages.ts'
import { wellKnownOf } from './protobuf-types.ts'
import { decimalText } from './scalars.ts'
import { Walk } from './walk.ts'

/** Below this depth, whatever is optional is left out: a type may contain itself. */
const FILLED_DEPTH = 4

/** The well-known messages whose fields do not take every number and string. */
const RESTRICTED_MESSAGES = new Map<string, (n: number) => object>([
  ['google.protobuf.FieldMask', (n) => ({ paths: [`field${n}`] })],
  ['google.type.Color', (n) => ({ red: (n % 256) / 256 })],
  ['google.type.Date', (n) => ({ year: 2000, month: 1, day: 1 + (n % 31) })],
  ['google.type.DateTime', (n) => ({ year: 2000, month: 1, day: 1, seconds: n % 60 })],
  ['google.type.Decimal', (n) => ({ value: String(n) })],
  ['google.type.Fraction', (n) => ({ numerator: n, denominator: 100 })],
  ['google.type.LatLng', (n) => ({ latitude: n % 90, longitude: n % 180 })],
  ['google.type.Money', (n) => ({ currency_code: 'EUR', units: n })],
  ['google.type.PhoneNumber', (n) => ({ e164_number: `+1555555${1000 + (n % 9000)}` })],
  ['google.type.PostalAddress', (n) => ({ region_code: 'CH', postal_code: String(n) })],
  ['google.type.TimeOfDay', (n) => ({ minutes: n % 60 })],
  ['confluent.type.Decimal', (n) => ({ value: Buffer.of(n % 128) })],
])

/** What a made-up value is made of. */
export interface SampleSeed {
  /** Every number; it also chooses among symbols and branches. */
  readonly n: number
  /** Every string. */
  readonly text: string
  /** Every time, in ms since 1970. */
  readonly timestamp: number
}

/** The value need not fit a JSON Schema with patterns or conditions; encoding it tells. */
export function sampleValue(schema: ParsedSchema, seed: SampleSeed): unknown {
  const sampler = new Sampler(seed)
  if (schema.schemaType === 'AVRO') return sampler.avro(schema.type)
  if (schema.schemaType === 'JSON') return sampler.json(schema, schema.root)
  return sampler.message(messageNamed(schema, undefined).type)
}

class Sampler {
  readonly #seed: SampleSeed
  readonly #walk = new Walk(4_096)
  #depth = 0

  constructor(seed: SampleSeed) {
    this.#seed = seed
  }

  get #isFilled(): boolean {
    return this.#depth < FILLED_DEPTH
  }

  get #uuid(): string {
    return `00000000-0000-4000-8000-${this.#seed.n.toString(16).padStart(12, '0')}`
  }

  #pick<T>(all: readonly T[]): T | undefined {
    return all[(this.#seed.n - 1) % all.length]
  }

  #within(step: string, make: () => unknown): unknown {
    this.#walk.enter(step)
    this.#depth += 1
    const value = make()
    this.#depth -= 1
    this.#walk.leave()
    return value
  }

  avro(type: AvroType): unknown {
    const { n, text, timestamp } = this.#seed
    const { name = '', precision = 0, scale = 0 } = type.logical ?? {}
    if (isUuid(type)) return this.#uuid
    switch (type.kind) {
      case 'null':
        return null
      case 'boolean':
        return n % 2 === 0
      case 'string':
        return text
      case 'bytes':
      case 'fixed': {
        if (isDecimal(type)) return decimalText(BigInt(n) % 10n ** BigInt(precision), scale)
        if (type.kind !== 'fixed')
          return name === 'big-decimal' ? Buffer.of(2, n % 128, 0) : Buffer.from(text)
        this.#walk.spend(type.size)
        return Buffer.from(String(n).padStart(type.size, '0').slice(-type.size)).subarray(
          0,
          type.size,
        )
      }
      case 'enum':
        return this.#pick([...type.symbols])
      case 'array':
      case 'map': {
        const items = this.#isFilled ? [this.#within('0', () => this.avro(type.element))] : []
        return type.kind === 'array' ? items : Object.fromEntries(items.map((it) => [text, it]))
      }
      case 'record':
        return Object.fromEntries(
          type.fields.map((it) => [it.name, this.#within(it.name, () => this.avro(it.type))]),
        )
      case 'union': {
        const filled = type.branches.filter(({ kind }) => kind !== 'null')
        if (!this.#isFilled && filled.length < type.branches.length) return null
        const flat = this.#isFilled ? undefined : filled.find(({ kind }) => kind !== 'record')
        const branch = flat ?? this.#pick(filled)
        if (branch === undefined) return null
        const value = this.avro(branch)
        return isWrapped(type.branches) ? { [branchName(branch)]: value } : value
      }
      default:
        if (type.kind === 'long' && name.includes('timestamp-')) return new Date(timestamp)
        if (name.startsWith('time-')) return n % 86_400_000
        return name === 'date' ? Math.floor(timestamp / 86_400_000) : n
    }
  }

  message(type: MessageType): unknown {
    const { n, text, timestamp } = this.#seed
    const kind = wellKnownOf(type)
    if (kind === 'Timestamp') return new Date(timestamp)
    if (kind === 'Duration' || kind === 'Value') return `${n}s`
    if (kind === 'Any') return {}
    const restricted = RESTRICTED_MESSAGES.get(type.fullName)
    if (restricted !== undefined) return restricted(n)
    const scalar = (name: string): unknown =>
      name === 'string'
        ? text
        : name === 'bytes'
          ? Buffer.from(text)
          : name === 'bool'
            ? n % 2 === 0
            : n
    const entries = type.fields.flatMap((field): [string, unknown][] => {
      const map = mapOf(field)
      const of = map?.value.type ?? field.type
      if (field.oneof && this.#pick(field.oneof.fields) !== field) return []
      if (isMessage(of) && !this.#isFilled && !field.isRequired) return []
      const value = this.#within(field.name, () => {
        if (typeof of === 'string') return scalar(of)
        return isMessage(of) ? this.message(of) : this.#pick([...of.numbers.keys()])
      })
      if (map !== undefined)
        return [[field.name, { [String(scalar(String(map.key.type)))]: value }]]
      return [[field.name, field.isRepeated ? [value] : value]]
    })
    return kind === 'only' ? (entries[0]?.[1] ?? null) : Object.fromEntries(entries)
  }

  json(schema: JsonSchema, node: JsonNode): unknown {
    const { n, text, timestamp } = this.#seed
    if (typeof node === 'boolean') return text
    this.#walk.spend(16)
    const examples = node.pattern !== undefined && node['examples']
    const listed = valuesOf(node) ?? (Array.isArray(examples) ? examples : undefined)
    if (listed !== undefined) return this.#pick(listed)
    const branches = node.oneOf ?? node.anyOf ?? []
    const isNull = (it: JsonNode): boolean => typeof it === 'object' && it.type === 'null'
    const branch = branches.find((it) => isNull(it) !== this.#isFilled) ?? branches[0]
    const parts = [schema.targets.get(node), branch, ...(node.allOf ?? [])].flatMap((it) =>
      it === undefined ? [] : [this.json(schema, it)],
    )
    const inner = (step: string, of: JsonNode): unknown =>
      this.#within(step, () => this.json(schema, of))
    if (parts.length > 0 && node.properties === undefined && !parts.every(isFields)) return parts[0]
    const guessed = parts.length > 0 || node.properties ? 'object' : node.items ? 'array' : 'string'
    const type = node.type === undefined ? guessed : typesOf(node).find((it) => it !== 'null')
    const bound = (keyword: string, absent: number): number =>
      typeof node[keyword] === 'number' ? node[keyword] : absent
    if (type === 'object') {
      const names = [
        ...(this.#isFilled ? Object.keys(node.properties ?? {}) : []),
        ...(node.required ?? []),
      ]
      const own = [...new Set(names)].map((it) => [
        it,
        inner(it, entryOf(node.properties, it) ?? true),
      ])
      return Object.fromEntries([
        ...parts.filter(isFields).flatMap((it) => Object.entries(it)),
        ...own,
      ])
    }
    if (type === 'array') {
      const { first, rest } = itemsOf(node)
      const wanted = Math.max(bound('minItems', 0), first.length, Number(this.#isFilled))
      const length = Math.min(wanted, bound('maxItems', wanted))
      this.#walk.spend(length)
      return Array.from({ length }, (_, at) => inner(String(at), first[at] ?? rest))
    }
    if (type === 'integer') {
      const unit = bound('multipleOf', 1)
      const min = Math.max(bound('minimum', -Infinity), bound('exclusiveMinimum', -Infinity) + unit)
      const max = Math.min(bound('maximum', Infinity), bound('exclusiveMaximum', Infinity) - unit)
      const [low, high] = [Math.ceil(min / unit), Math.floor(max / unit)]
      const start = Number.isFinite(low) ? low : Math.min(0, high)
      const steps = n >= low && n <= high ? n : start + (n % (high - start + 1))
      return high < low
        ? (bound('minimum', min - unit) + bound('maximum', max + unit)) / 2
        : Number((steps * unit).toPrecision(15))
    }
    if (type !== 'string') return type === 'boolean' ? n % 2 === 0 : null
    const time = new Date(timestamp).toISOString()
    const formats = {
      'date-time': time,
      date: time.slice(0, 10),
      time: time.slice(11),
      uuid: this.#uuid,
      email: `user${n}@example.com`,
      uri: `https://example.com/${n}`,
    }
    this.#walk.spend(bound('minLength', 0))
    const padded = text.padStart(bound('minLength', 0), '0')
    const fitted = padded.slice(Math.max(0, padded.length - bound('maxLength', Infinity)))
    return entryOf(formats, String(node['format'])) ?? fitted
  }
}
