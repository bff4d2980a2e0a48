// Reads what a user's code has thrown. That may be any value, with getters, proxy traps and a `toString` that throw in
// turn, and it is read while a failure is being handled. So no function here throws.
import { inspect, types } from 'node:util'

/** Stands for the value of a getter that throws. */
const UNREADABLE_FIELD = '[Getter]'
const UNREADABLE_VALUE = '[Object]'
const TEXT_KEYS: readonly string[] = ['name', 'message', 'stack']

/** An own field of an object. */
export type Field = readonly [key: string, value: unknown, isEnumerable: boolean]

/** As `instanceof`, which throws for a revoked Proxy. */
export function isInstance<Instance>(
  value: unknown,
  type: abstract new (...args: never[]) => Instance,
): value is Instance {
  return attempt(() => value instanceof type) === true
}

/** Whether a value is an error, of this realm or another. */
export function isError(value: unknown): value is Error {
  return types.isNativeError(value) || isInstance(value, Error)
}

/** A field, own or inherited; undefined if it cannot be read. */
export function fieldOf(thrown: unknown, key: PropertyKey): unknown {
  return attempt(() => Reflect.get(Object(thrown), key))
}

/** A copy of a field that is an array, such as the `errors` of an AggregateError; otherwise undefined. */
export function itemsOf(value: unknown): unknown[] | undefined {
  return attempt(() => (Array.isArray(value) ? Array.from(value) : undefined))
}

/** Whether an object has an own field. */
export function hasField(thrown: unknown, key: PropertyKey): boolean {
  return attempt(() => Object.hasOwn(Object(thrown), key)) === true
}

/** The own fields of an error, with its `cause`, and without its name, message and stack. */
export function fieldsOf(error: object): Field[] {
  const keys = attempt(() => Object.getOwnPropertyNames(error)) ?? []
  const fieldKeys = keys.filter((key) => !TEXT_KEYS.includes(key))
  if (fieldKeys.length === 0) return []
  const enumerable = new Set(attempt(() => Object.keys(error)))
  return fieldKeys.map((key) => [key, copiedField(error, key), enumerable.has(key)])
}

/** As `Object.entries`, where a getter that throws costs no other field. */
export function entriesOf(object: object): [key: string, value: unknown][] {
  return (attempt(() => Object.keys(object)) ?? []).map((key) => [key, copiedField(object, key)])
}

/** The message of an error, or the text of any other thrown value. */
export function messageOf(thrown: unknown): string {
  if (isError(thrown)) return textOf(copiedField(thrown, 'message'))
  return typeof thrown === 'string' ? thrown : inspected(thrown)
}

/** The name of an error. */
export function nameOf(error: Error): string {
  return textOf(fieldOf(error, 'name') ?? 'Error')
}

/** The stack of an error, if it is a text. */
export function stackOf(thrown: unknown): string | undefined {
  const stack = fieldOf(thrown, 'stack')
  return typeof stack === 'string' ? stack : undefined
}

/** Replaces the message of an error, also in its stack. False if the error cannot be changed, as when it is frozen. */
export function setMessage(error: Error, message: string): boolean {
  // Before the message changes, as V8 may build the stack at its first use.
  const stack = stackOf(error)?.replace(messageOf(error), () => message)
  const set = (): boolean =>
    Reflect.set(error, 'message', message) && Reflect.set(error, 'stack', stack)
  return attempt(set) === true
}

/** As `String`, but it shows the fields of an object that has no text of its own. */
export function textOf(value: unknown): string {
  const text = attempt(() => String(value))
  if (typeof value === 'string' || text?.includes('[object Object]') === false) return text ?? ''
  // The message of an error may be that very error.
  return isError(value) ? `${partOf(value, 'name')}: ${partOf(value, 'message')}` : inspected(value)
}

/** As `inspect`, which calls methods of the value. */
export function inspected(value: unknown, depth = 2): string {
  return (
    attempt(() => inspect(value, { depth })) ??
    attempt(() => inspect(value, { depth, customInspect: false })) ??
    UNREADABLE_VALUE
  )
}

function partOf(error: Error, key: 'name' | 'message'): string {
  const part = copiedField(error, key)
  return typeof part === 'string' ? part : inspected(part)
}

function copiedField(object: object, key: string): unknown {
  try {
    return Reflect.get(object, key)
  } catch {
    return UNREADABLE_FIELD
  }
}

function attempt<Result>(read: () => Result): Result | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}

const NOT_INHERITED: readonly string[] = ['constructor', 'name', 'message', 'stack']
/** Nobody has chosen to send a thrown error, and another getter may show a private secret or read a whole response. */
const THROWN_GETTERS: readonly string[] = ['code', 'status', 'statusCode', 'cause', 'errors']

/** The getters and the data of an error's classes that have a value for it, other than its name, message and stack. */
export function inheritedFieldsOf(
  error: Error,
  classes: () => readonly object[] = () => prototypesOf(error),
): Field[] {
  // `flatMap` is slow, and each error that is stored comes here several times.
  const keys: string[] = []
  attempt(() => {
    for (const each of classes()) keys.push(...Object.getOwnPropertyNames(each))
  })
  return valuesOf(error, keys)
}

/** The fields of a thrown error, with the data of its classes and their usual getters. */
export function thrownFieldsOf(error: Error): Field[] {
  const descriptors = attempt(() =>
    prototypesOf(error).flatMap((each) => Object.entries(Object.getOwnPropertyDescriptors(each))),
  )
  // The nearest class decides.
  const keys = [...new Map(descriptors?.toReversed())]
    .filter(([key, descriptor]) => 'value' in descriptor || THROWN_GETTERS.includes(key))
    .map(([key]) => key)
  return [...valuesOf(error, keys), ...fieldsOf(error)]
}

function valuesOf(error: Error, inheritedKeys: readonly string[]): Field[] {
  const fields: Field[] = []
  for (const key of new Set(inheritedKeys)) {
    if (NOT_INHERITED.includes(key) || hasField(error, key)) continue
    const value = fieldOf(error, key)
    if (value === undefined || typeof value === 'function') continue
    // Our read has made the promise, so its rejection must not end the process.
    if (types.isPromise(value)) attempt(() => value.catch(() => {}))
    else fields.push([key, value, false])
  }
  return fields
}

/** Without that of `Object`, and that of a `DOMException`, which holds the names of all its codes. */
function prototypesOf(object: object): object[] {
  const prototype: object | null = Object.getPrototypeOf(object)
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return []
  if (Object.hasOwn(prototype, 'ABORT_ERR')) return []
  return [prototype, ...prototypesOf(prototype)]
}
