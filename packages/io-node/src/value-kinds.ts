// The one table of the kinds of value. Messages, stored values, their hashes and the texts that show them all ask it
// what an object is. An object that no row allows is an 'instance'.

// The table is filled at the import, when a user's test may have mocked 'node:util'.
import * as types from 'node:util/types'
import { fieldsOf, inheritedFieldsOf, isError, nameOf } from './errors.ts'
import { isPlainPrototype } from './plain-prototype.ts'
import { isRecordHeaders } from './record-headers.ts'
import { hasTemporalPrototype, isTemporal } from './temporal-values.ts'

interface Row {
  is(object: object): boolean
  /** The names of the classes that come back as they are. By name, as a test runner's realm has classes of its own. */
  readonly classes: RegExp
  /** Nothing can change such a value, so states may share it. */
  readonly isImmutable?: true
}

/** An 'object' is a plain one. An 'instance' is of any other class, be it the user's or the platform's. */
export type ValueKind = BuiltInKind | 'object' | 'instance'

type BuiltInKind =
  | 'array'
  | 'view'
  | 'date'
  | 'map'
  | 'set'
  | 'buffer'
  | 'error'
  | 'regexp'
  | 'boxed'
  | 'temporal'
  | 'headers'

const KINDS: Readonly<Record<BuiltInKind, Row>> = {
  date: { is: types.isDate, classes: /^Date$/ },
  map: { is: types.isMap, classes: /^Map$/ },
  set: { is: types.isSet, classes: /^Set$/ },
  buffer: { is: types.isAnyArrayBuffer, classes: /^(?:Shared)?ArrayBuffer$/ },
  // Any error comes back with its name and fields.
  error: { is: isError, classes: /^/ },
  regexp: { is: types.isRegExp, classes: /^RegExp$/ },
  boxed: { is: types.isBoxedPrimitive, classes: /^(?:Number|String|Boolean|BigInt)$/ },
  temporal: {
    is: isTemporal,
    classes: /^(?:Instant|ZonedDateTime|Duration|Plain(?:Date|Time|DateTime|YearMonth|MonthDay))$/,
    isImmutable: true,
  },
  headers: { is: isRecordHeaders, classes: /^RecordHeaders$/, isImmutable: true },
  array: { is: Array.isArray, classes: /^Array$/ },
  view: {
    is: ArrayBuffer.isView,
    classes: /^(?:DataView|Buffer|(?:Big)?(?:Int|Uint|Float)\d+(?:Clamped)?Array)$/,
  },
}

const ROWS = Object.entries(KINDS) as [BuiltInKind, Row][]
const ROW_OF: ReadonlyMap<ValueKind, Row> = new Map(ROWS)

/** The names that an error gets back from its class alone. */
const BUILT_IN_ERROR = /^(?:Eval|Range|Reference|Syntax|Type|URI)?Error$/

export function kindOf(object: object): ValueKind {
  // The usual kinds need no search.
  if (Array.isArray(object)) return 'array'
  if (isPlainObject(object)) return 'object'
  if (ArrayBuffer.isView(object)) return 'view'
  // Each row before theirs would cost a call into Node.
  if (hasTemporalPrototype(object)) return 'temporal'
  return kindByContentsOf(object) ?? 'instance'
}

/** It also finds a Map that has lost its prototype, which `kindOf` takes for a dictionary. */
export function kindByContentsOf(object: object): ValueKind | undefined {
  for (const row of ROWS) if (row[1].is(object)) return row[0]
  return undefined
}

/** Whether a value is an object literal, or a dictionary that inherits nothing, as parsers of queries make it. */
export function isPlainObject(value: unknown): value is Record<string, unknown> {
  if (typeof value !== 'object' || value === null) return false
  const prototype: object | null = Object.getPrototypeOf(value)
  if (prototype === null || isPlainPrototype(prototype)) return true
  return (
    Object.getPrototypeOf(prototype) === null &&
    Reflect.ownKeys(prototype).every((key) => key === 'constructor')
  )
}

/** Whether a prototype is that of one of the kind's own classes, and not that of a subclass. */
export function isOwnClass(prototype: object | null, kind: ValueKind): boolean {
  if (isPlainPrototype(prototype)) return true
  return ROW_OF.get(kind)?.classes.test(prototype?.constructor?.name ?? '') === true
}

export function isImmutable(object: object): boolean {
  return ROW_OF.get(kindOf(object))?.isImmutable === true
}

/** Whether an error has only what `structuredClone` keeps: a built-in name, its own message, a stack and a cause. */
export function isBareError(error: Error): boolean {
  return (
    types.isNativeError(error) &&
    BUILT_IN_ERROR.test(nameOf(error)) &&
    fieldsOf(error).every(([key, value]) => key === 'cause' || value === undefined) &&
    (Object.hasOwn(error, 'message') || !error.message) &&
    inheritedFieldsOf(error).length === 0
  )
}

/** The values that an object of this kind holds, with the keys of a Map. */
export function valuesIn(object: object, kind: ValueKind): Iterable<unknown> {
  if (kind === 'object' || kind === 'array' || kind === 'instance') return Object.values(object)
  if (kind === 'error') return fieldsOf(object).map(([, value]) => value)
  if (types.isMap(object)) return [...object.keys(), ...object.values()]
  return types.isSet(object) ? object : []
}
