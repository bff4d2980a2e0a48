// What is kept of an error, be it thrown or part of a value: its class if that is built in or ours, its name, message
// and stack, and its fields. A field that cannot be copied is replaced by its description.
import {
  entriesOf,
  type Field,
  fieldOf,
  fieldsOf,
  hasField,
  inheritedFieldsOf,
  inspected,
  isError,
  itemsOf,
  messageOf,
  nameOf,
  stackOf,
} from '@actorlog/io-node/errors'
import { ActorError } from '../../errors.ts'
import { RefusalError } from '../api/refusal-error.ts'

/** What it takes to make an error of a class. Only a DOMException needs more than the name of its class. */
export type ErrorHead = readonly [className: string, name: string, message: string]

/** An error that is part of a value. The fields include its stack, and what its class does not give back. */
export type ErrorParts = readonly [head: ErrorHead, fields: readonly Field[]]

type Make = (message: string, name: string) => Error

const LANGUAGE_CLASSES = [
  Error,
  EvalError,
  RangeError,
  ReferenceError,
  SyntaxError,
  TypeError,
  URIError,
]

/** The classes that an error keeps. Their names are stored. */
const CLASSES: ReadonlyMap<string, Make> = new Map<string, Make>([
  ...LANGUAGE_CLASSES.map((Class): [string, Make] => [Class.name, (text) => new Class(text)]),
  ['AggregateError', (text) => new AggregateError([], text)],
  ['SuppressedError', (text) => new SuppressedError(undefined, undefined, text)],
  ['DOMException', (text, name) => new DOMException(text, name)],
  ['QuotaExceededError', (text) => new (Reflect.get(globalThis, 'QuotaExceededError'))(text)],
  // Its own `code` is among the fields.
  ['ActorError', (text) => new ActorError('ACTOR_FAILED', text)],
  ['RefusalError', (text) => new RefusalError(text)],
])

/** These hold their name and message themselves, in no field. */
const DOM_CLASSES: readonly string[] = ['DOMException', 'QuotaExceededError']
/** An error that merely has such a name does not get the class. */
const NOT_BY_NAME: readonly string[] = [...DOM_CLASSES, 'RefusalError']

/** The class for an error of which only the name is known, and whether it is a refusal. */
export function classNamed(name: string, isRefused: boolean): string {
  if (isRefused) return 'RefusalError'
  return CLASSES.has(name) && !NOT_BY_NAME.includes(name) ? name : 'Error'
}

/** Throws for a class that this code or this runtime does not have. */
export function newError([className, name, message]: ErrorHead): Error {
  const make = CLASSES.get(className)
  if (make === undefined) throw new RangeError(`the class ${className} is unknown`)
  return make(message, name)
}

/** As `newError`, without the fields that its constructor sets. */
export function blankError(head: ErrorHead): Error {
  const error = withoutStack(head)
  for (const key of Object.getOwnPropertyNames(error)) Reflect.deleteProperty(error, key)
  return error
}

/** Capturing a stack takes five times as long as the rest of an error. */
function withoutStack(head: ErrorHead): Error {
  const { stackTraceLimit } = Error
  Reflect.set(Error, 'stackTraceLimit', 0)
  try {
    return newError(head)
  } finally {
    Reflect.set(Error, 'stackTraceLimit', stackTraceLimit)
  }
}

export function defineFields(error: Error, fields: Iterable<Field>): Error {
  for (const [key, value, enumerable] of fields)
    Object.defineProperty(error, key, { value, enumerable, writable: true, configurable: true })
  return error
}

export function partsOfError(error: Error): ErrorParts {
  const [name, message] = [nameOf(error), messageOf(error)]
  const prototypes = prototypesOf(error)
  const className = keptClassOf(prototypes.at(-1)) ?? 'Error'
  const isDom = DOM_CLASSES.includes(className)
  const enumerable = Object.keys(error)
  const fields: Field[] = []
  const add = (key: string, value: unknown): unknown =>
    fields.push([key, value, enumerable.includes(key)])
  add('stack', stackOf(error))
  if (hasField(error, 'message') || (!isDom && message !== '')) add('message', message)
  if (hasField(error, 'name') || (!isDom && name !== className)) add('name', name)
  // A new error has the members of its class, except for a `quota`, which its constructor is not given.
  const lost = className === 'QuotaExceededError' ? prototypes : prototypes.slice(0, -1)
  if (lost.length > 0) fields.push(...inheritedFieldsOf(error, () => lost))
  return [[className, name, message], fields.concat(fieldsOf(error))]
}

/** Those of an error, up to that of the nearest class that is kept. */
function prototypesOf(error: Error): object[] {
  const prototypes: object[] = []
  for (let each = Object.getPrototypeOf(error); each !== null; each = Object.getPrototypeOf(each)) {
    prototypes.push(each)
    if (keptClassOf(each) !== undefined) break
  }
  return prototypes
}

/** By name, as a test runner's realm and another copy of this library have classes of their own. */
function keptClassOf(prototype: object | undefined): string | undefined {
  const name = hasField(prototype, 'constructor') && fieldOf(prototype?.constructor, 'name')
  return typeof name === 'string' && CLASSES.has(name) ? name : undefined
}

/**
 * What `copy` gives for a field, or else for its description. A field such as an HTTP client's `response` keeps its
 * `status`, though other members have functions in them.
 */
export function copiedOrDescribed(field: unknown, copy: (value: unknown) => unknown): unknown {
  const copyable = (member: unknown): unknown => {
    try {
      copy(member)
      return member
    } catch {
      return inspected(member, 0)
    }
  }
  try {
    return copy(field)
  } catch {
    // It is taken apart below.
  }
  try {
    const items = itemsOf(field)
    if (items?.some(isError)) return copy(items.map(copyable))
    if (Object.getPrototypeOf(field) !== Object.prototype) return inspected(field)
    return copy(
      Object.fromEntries(entriesOf(Object(field)).map(([key, it]) => [key, copyable(it)])),
    )
  } catch {
    return inspected(field)
  }
}
