// Shows and compares values. Node's own functions do not look into a Temporal value: `inspect` prints
// `Temporal.Instant {}`, and `isDeepStrictEqual` takes all instants for equal. So they get a copy with stand-ins.
import { type InspectOptions, inspect, isDeepStrictEqual, types } from 'node:util'
import { partsOfTemporal } from './temporal-values.ts'
import { kindOf, type ValueKind } from './value-kinds.ts'

/** How far a value is searched, as `inspect` takes it. Null is no limit. */
type Limits = Pick<InspectOptions, 'depth' | 'maxArrayLength'>

const PARTS = Symbol('parts')
const WHOLE: Limits = { depth: null, maxArrayLength: null }
const CONTAINERS: readonly ValueKind[] = ['object', 'array', 'map', 'set', 'error', 'instance']

class TemporalText {
  readonly text: string

  constructor(value: object) {
    this.text = `${Reflect.get(value, Symbol.toStringTag)} ${value}`
  }

  // Not `inspect.custom`, as a user's test may have mocked 'node:util' when this loads.
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.text
  }
}

/** As `inspect`. */
export function inspectValue(value: unknown, options: InspectOptions = {}): string {
  return inspect(printable(value, options), options)
}

/** What `console.log` should get in place of a value. */
export function printable(value: unknown, limits: Limits = {}): unknown {
  return withStandIns(value, limits, (it) => new TemporalText(it))
}

/** As `isDeepStrictEqual`. */
export function areEqualValues(one: unknown, other: unknown): boolean {
  const comparable = (value: unknown): unknown =>
    withStandIns(value, WHOLE, (it) => ({ [PARTS]: partsOfTemporal(it) }))
  return isDeepStrictEqual(comparable(one), comparable(other))
}

/** Copies only the objects that lead to a Temporal value, and runs no getter of a field. */
function withStandIns(root: unknown, limits: Limits, standIn: (value: object) => object): unknown {
  const { temporals, parents } = search(root, limits)
  const copies = new Map<unknown, object>(temporals.map((it) => [it, standIn(it)]))
  const containers: object[] = []
  // A Map visits what is added while it is iterated.
  for (const object of copies.keys())
    for (const parent of parents.get(object) ?? []) {
      if (copies.has(parent)) continue
      copies.set(parent, emptyLike(parent))
      containers.push(parent)
    }
  const replaced = (value: unknown): unknown => copies.get(value) ?? value
  for (const object of containers) fill(Object(copies.get(object)), object, replaced)
  return replaced(root)
}

function search(
  root: unknown,
  { depth = 2, maxArrayLength = 100 }: Limits,
): { temporals: object[]; parents: Map<unknown, object[]> } {
  const temporals: object[] = []
  const parents = new Map<unknown, object[]>([[root, []]])
  const queue: [value: unknown, level: number][] = [[root, 0]]
  for (const [value, level] of queue) {
    if (typeof value !== 'object' || value === null || types.isProxy(value)) continue
    const kind = kindOf(value)
    if (kind === 'temporal') temporals.push(value)
    // The method of an instance may need private fields, which a copy lacks.
    if (!CONTAINERS.includes(kind) || level > (depth ?? level) || inspect.custom in value) continue
    for (const part of partsOf(value, maxArrayLength ?? Number.POSITIVE_INFINITY)) {
      if (typeof part !== 'object' || part === null) continue
      if (!parents.has(part)) queue.push([part, level + 1])
      parents.getOrInsert(part, []).push(value)
    }
  }
  return { temporals, parents }
}

function partsOf(object: object, itemsMax: number): Iterable<unknown> {
  if (types.isMap(object)) return object.entries().take(itemsMax).toArray().flat()
  if (types.isSet(object)) return object.values().take(itemsMax)
  const isLong = Array.isArray(object) && object.length > itemsMax
  const keys = isLong ? Array(itemsMax).keys() : Object.getOwnPropertyNames(object).values()
  return keys.map((key) => Object.getOwnPropertyDescriptor(object, key)?.value)
}

function emptyLike(object: object): object {
  const prototype: object | null = Object.getPrototypeOf(object)
  if (Array.isArray(object)) return Object.setPrototypeOf([], prototype)
  if (types.isMap(object)) return Object.setPrototypeOf(new Map(), prototype)
  if (types.isSet(object)) return Object.setPrototypeOf(new Set(), prototype)
  if (!types.isNativeError(object)) return Object.create(prototype)
  // The getters of a DOMException work only for the original.
  const [name, message, stack] = [object.name, object.message, object.stack].map((value) => ({
    value,
    configurable: true,
  }))
  const texts = { name, message, stack } as PropertyDescriptorMap
  return Object.defineProperties(Object.setPrototypeOf(new Error(), prototype), texts)
}

function fill(copy: object, object: object, replaced: (value: unknown) => unknown): void {
  if (types.isMap(object))
    for (const [key, item] of object) Map.prototype.set.call(copy, replaced(key), replaced(item))
  if (types.isSet(object)) for (const item of object) Set.prototype.add.call(copy, replaced(item))
  for (const key of Reflect.ownKeys(object)) {
    const field = Object.getOwnPropertyDescriptor(object, key) ?? {}
    if ('value' in field) field.value = replaced(field.value)
    // V8's accessor would give the stack of the copy.
    if (key !== 'stack' || 'value' in field) Object.defineProperty(copy, key, field)
  }
}
