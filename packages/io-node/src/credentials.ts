// Redacts the errors that we store or print. A database names its URL in them, and an HTTP client its whole request.

import { types } from 'node:util'
import {
  entriesOf,
  fieldOf,
  isError,
  messageOf,
  nameOf,
  stackOf,
  textOf,
  thrownFieldsOf,
} from './errors.ts'
import { replaceErrors } from './object-parts.ts'
import { isPlainPrototype } from './plain-prototype.ts'
import { type HeaderPairs, headersOfPairs, isRecordHeaders, pairsOf } from './record-headers.ts'
import { isTemporal } from './temporal-values.ts'

const HIDDEN = '[redacted]'
const DEPTH_MAX = 8
/** An error may lead to all the objects of a client library, by many ways. */
const OBJECTS_MAX = 20_000
const NAME =
  '(?:authorization|cookie|passw(?:or)?d|passphrase|secret|credentials?|(?:api|access|account|private|secret|subscription)[-_]?key|(?:access|refresh|auth|api|session|security|bearer|private|csrf|id)[-_]?token)'
const SECRET_KEY = new RegExp(`${NAME}$|^(?:auth|pass|jwt)$`, 'i')
/** These are secret only if they are long: a token may also be a currency, or the place of a page. */
const LONG_SECRET_KEY = /^(?!.*(?:page|next|continuation)).*(?:token|signature)$/i
const LONG = 12
/** Where clients keep what they have sent. Any header or parameter in it may be a key. */
const REQUEST_KEY = /^_?(?:config|options|req|request|requestOptions)$/
const REQUEST_FIELDS = ['headers', 'getHeaders', 'method', 'url', 'path']
/** JSON within JSON has backslashes before its quotes. */
const QUOTE = String.raw`\\{0,7}["']`
const PARAMETER = '(?<![a-z]|(?:page|next|continuation)[-_])(?:token|pwd)'
const FLAG = String.raw`--(?:[\w-]{0,50}${NAME}|token) `
/** A word that no sentence has: it mixes letters and digits, assigns a value, or is very long. */
const KEY_WORD = String.raw`[^\s"']{0,99}(?:[a-z_]\d|\d[a-z]|=|\w{16})`
/** A quote ends a header, unless it begins the value of a parameter, as in a cookie or in OAuth. */
const HEADER_VALUE = String.raw`[^\s"'][^\r\n"']*(?:(?<==)"(?![,}\]])[^\r\n"]{0,2000}"[^\r\n"']*){0,100}`
/** The first group of each stays. A repetition that can fail has a bound, so that the time is linear. */
const IN_TEXT: readonly RegExp[] = [
  // The password of a URL. Digits before a path are a port.
  /(:\/\/[^\s/:["]{0,200}:)(?!\d{1,5}[/?"])[^\s@]{0,500}(?:@[^\s?"']{0,500})?(?=@)/g,
  /(:\/\/)[\w.~%-]{12,500}(?=@)/g,
  // A header has a scheme, or a key in its first two words. Otherwise it is a sentence.
  new RegExp(
    `((?:authorization|cookie|api-key)["']?: ?)(?=(?:Basic|Bearer) |(?:[a-z]{1,20} )?${KEY_WORD})${HEADER_VALUE}`,
    'gi',
  ),
  /( (?:-u|--user) [^\s:]{1,200}:)\S+/g,
  // `{12,}` would overflow V8's stack in a very long word.
  /(\bBearer )[\w.~+/=-]{12}[\w.~+/=-]*/g,
]
/** Each match of `AFTER_NAME` has one of these words, and one search for them takes much less time. */
const HAS_NAME = new RegExp(`${NAME}|token|pwd|[?&](?:key|sig)`, 'i')
/** These follow `IN_TEXT`, by the same rules. */
const AFTER_NAME: readonly RegExp[] = [
  // A value in quotes ends at the same quote, with as many backslashes.
  new RegExp(
    String.raw`((?:(?:${NAME}|["']token)(?:${QUOTE})? ?[:=] ?(?:\[ ?)?|${PARAMETER} ?= ?|${FLAG})(${QUOTE}))(?:(?!\2)\\*[^]){1,100000}`,
    'gi',
  ),
  new RegExp(
    String.raw`(${NAME}(?:(?:${QUOTE})?:| =) ?)(?!${QUOTE})(?=[^\s'",]{0,99}\d)[^\s'",]+`,
    'gi',
  ),
  new RegExp(
    String.raw`((?:${NAME}|${PARAMETER}|[?&](?:key|sig|signature))=)(?!${QUOTE})(?:\{[^}]{1,500}\}|[^\s&"';]+)`,
    'gi',
  ),
  // A usage message also names the flag.
  new RegExp(`(${FLAG})(?![-<]|${QUOTE}|(?:or|and|is|needs) )[^\\s"']+`, 'gi'),
]

/** The text of an error, cut to `charactersMax`. It has no half surrogate pair, which a header would refuse. */
export function textWithoutCredentials(
  text: string,
  charactersMax: number = Number.POSITIVE_INFINITY,
): string {
  // With room, as a credential that is cut in half would not be recognized.
  const start = text.slice(0, 2 * charactersMax)
  const partly = IN_TEXT.reduce(withoutMatches, start)
  const redacted = HAS_NAME.test(partly) ? AFTER_NAME.reduce(withoutMatches, partly) : partly
  return redacted.slice(0, charactersMax).toWellFormed()
}

/** A search that finds nothing takes much less time than such a replacement. */
function withoutMatches(text: string, pattern: RegExp): string {
  return text.search(pattern) < 0 ? text : text.replace(pattern, `$1${HIDDEN}`)
}

/** As `process.emitWarning`, for a text that may quote an error. */
export function emitRedactedWarning(text: string, type: string, code?: string): void {
  process.emitWarning(textWithoutCredentials(text), { type, ...(code !== undefined && { code }) })
}

/** A copy of what was thrown. Of a request it has only the method and the address. `copyError` makes each error. */
export function withoutCredentials(thrown: unknown, copyError?: CopyError): unknown {
  return copyOf(thrown, [], { objects: OBJECTS_MAX, copyError })
}

/**
 * A copy of an error that is a handler's answer. Its message and fields stay as they are. Its `cause` and the errors in
 * its fields come from elsewhere, so they are redacted.
 */
export function withoutCredentialsInCauses(answer: Error): Error {
  const left = { objects: OBJECTS_MAX }
  const redacted = (value: unknown): unknown => copyOf(value, [answer], left)
  const message = messageOf(answer)
  return errorCopy(answer, (key, item) => {
    if (key === 'message') return message
    if (key === 'cause') return redacted(item)
    if (key !== 'stack' || typeof item !== 'string') return replaceErrors(item, redacted)
    // Some libraries append the stack of the cause.
    const parts = message === '' ? [item] : item.split(message)
    return parts.map((part) => textWithoutCredentials(part)).join(message)
  })
}

function copyOf(value: unknown, outer: readonly unknown[], left: Copying): unknown {
  if (typeof value === 'string') return textWithoutCredentials(value)
  if (typeof value === 'function') return '[Function]'
  if (typeof value !== 'object' || value === null) return value
  if (outer.length === DEPTH_MAX || outer.includes(value) || --left.objects < 0) return '[Object]'
  if (hasNoFields(value)) return value
  const path = [...outer, value]
  const field = (key: unknown, item: unknown): unknown => {
    const name = textOf(key)
    const isLong =
      typeof item === 'string' && item.length >= LONG && LONG_SECRET_KEY.test(name.slice(0, 100))
    if (isLong || SECRET_KEY.test(name)) return hidden(copyOf(item, path, left))
    return copyOf(REQUEST_KEY.test(name) ? addressOf(item) : item, path, left)
  }
  const keyCopy = (key: unknown): unknown =>
    typeof key === 'object' ? copyOf(key, path, left) : key
  try {
    if (isTemporal(value)) return value
    if (isRecordHeaders(value)) return headersOfPairs(pairsCopy(pairsOf(value), field))
    if (Array.isArray(value)) return value.map((it, at) => field(nameBefore(value, at), it))
    if (types.isSet(value)) return new Set([...value].map((item) => copyOf(item, path, left)))
    if (types.isMap(value))
      return new Map([...value].map(([key, it]) => [keyCopy(key), field(key, it)]))
    if (isError(value)) return (left.copyError ?? errorCopy)(value, field)
    // A socket or an agent leads to the whole client.
    if ('emit' in value && !isPlainObject(value)) return responseOf(value, field)
    // A command of a database's client, such as AUTH.
    if ('args' in value && /^(?:auth|hello)$/i.test(String(Object(value).name)))
      return { name: Object(value).name, args: hidden(copyOf(value.args, path, left)) }
    const fields = entriesOf(value).map(([key, item]) => [key, field(key, item)])
    if (fields.length > 0) return Object.fromEntries(fields)
    if ('status' in value) return responseOf(value, field)
    // The data of a URL or of Headers is hidden, and their description might show a credential.
    return isPlainObject(value) ? {} : `[${Object(value).constructor.name}]`
  } catch {
    // A getter or a Proxy has thrown.
    return '[Object]'
  }
}

/** Such a value stays as it is. */
function hasNoFields(value: object): boolean {
  if (types.isDate(value) || types.isRegExp(value)) return true
  return ArrayBuffer.isView(value) || types.isArrayBuffer(value)
}

/** The value of a header is redacted as its text is. It keeps its bytes if that text has no credential. */
function pairsCopy(pairs: HeaderPairs, field: Field): HeaderPairs {
  return pairs.map(([name, bytes]) => {
    if (bytes === null) return [name, null]
    const text = Buffer.from(bytes).toString()
    const redacted = field(name, text)
    return [name, redacted === text ? bytes : new TextEncoder().encode(String(redacted))]
  })
}

/** Headers also come as pairs, and as a flat list of names and values. The arguments of a command have flags. */
function nameBefore(list: readonly unknown[], at: number): string {
  const item = list[at - 1]
  if (typeof item !== 'string') return ''
  const isHeader = at % 2 === 1 && /^(?:authorization|cookie|\w+-[\w-]{1,60})$/i.test(item)
  return isHeader || /^--[\w-]{1,60}$/.test(item) ? item : ''
}

/** A copy keeps its shape, and loses its texts and bytes. */
function hidden(copy: unknown): unknown {
  if (Array.isArray(copy)) return copy.map(hidden)
  if (isPlainObject(copy))
    return Object.fromEntries(Object.entries(copy).map(([key, item]) => [key, hidden(item)]))
  return copy !== null && /string|object/.test(typeof copy) ? HIDDEN : copy
}

type Field = (key: string, item: unknown) => unknown

/** `field` gives the redacted copy of a field. */
type CopyError = (error: Error, field: Field) => Error

interface Copying {
  /** How many more are copied. */
  objects: number
  readonly copyError?: CopyError | undefined
}

function errorCopy(error: Error, field: Field): Error {
  const copy = new Error()
  const message = fieldOf(error, 'message')
  // The names of its fields tell the secrets of a message that is an object.
  const texts = { name: nameOf(error), message: message ?? messageOf(error), stack: stackOf(error) }
  const enumerable = new Set(Object.keys(error))
  for (const [key, item] of [...Object.entries(texts), ...thrownFieldsOf(error)]) {
    const value = field(key, item)
    Object.defineProperty(copy, key, { value, enumerable: enumerable.has(key), configurable: true })
  }
  return copy
}

function responseOf(response: object, field: Field): unknown {
  const keys = ['status', 'statusCode', 'statusText', 'body'].filter((key) => key in response)
  return Object.fromEntries(keys.map((key) => [key, field(key, fieldOf(response, key))]))
}

function addressOf(request: unknown): unknown {
  if (typeof request !== 'object' || request === null) return request
  const [headers, getHeaders, method, url, path] = REQUEST_FIELDS.map((key) =>
    fieldOf(request, key),
  )
  if (headers === undefined && getHeaders === undefined) return request
  return { method, url: textOf(url ?? path ?? '').replace(/\?.*/s, '') }
}

function isPlainObject(value: unknown): value is Record<string, unknown> {
  return (
    typeof value === 'object' && value !== null && isPlainPrototype(Object.getPrototypeOf(value))
  )
}
