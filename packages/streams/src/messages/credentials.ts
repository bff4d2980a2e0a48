// Errors are stored in topics and shown by tools, and those of HTTP clients carry their whole request. Pure.
import { types } from 'node:util'
import { isPlainObject } from '../state/storable.ts'

const HIDDEN = '[redacted]'
const DEPTH_MAX = 8
/** An error may lead to all the objects of a client library, by many ways. */
const OBJECTS_MAX = 20_000
const NAME =
  '(?:authorization|cookie|passw(?:or)?d|passphrase|secret|credentials?|signature|(?:api|access|private|secret|subscription)[-_]?key|(?:access|refresh|auth|api|session|security|bearer|private|csrf|id)[-_]?token)'
const SECRET_KEY = new RegExp(`${NAME}$|^(?:auth|token|pass|jwt)$`, 'i')
/** Where clients keep what they have sent. Any header or parameter in it may be a key. */
const REQUEST_KEY = /^_?(?:config|options|req|request|requestOptions)$/
const IN_TEXT: readonly RegExp[] = [
  /(:\/\/[^\s/:@]{0,200}:)[^\s/@]{1,500}(?=@)/g,
  /((?:authorization|cookie|api-key)["']?: ?["']?)(?=[^\r\n"']{0,99}(?:[\d=]|\w{12}|Basic|Bearer))[^\r\n"']+/gi,
  /(\bBearer )[\w.~+/=-]{12,}/g,
  new RegExp(`((?:${NAME}|[?&](?:token|key|sig))=)[^\\s&"';]+`, 'gi'),
  new RegExp(`((?:${NAME}|"token)": ?")[^"]+`, 'gi'),
]

export function textWithoutCredentials(text: string): string {
  return IN_TEXT.reduce((left, pattern) => left.replace(pattern, `$1${HIDDEN}`), text)
}

/** A copy of what was thrown. Of a request it has only the method and the address. */
export function withoutCredentials(thrown: unknown): unknown {
  return copyOf(thrown, [], { objects: OBJECTS_MAX })
}

function copyOf(value: unknown, outer: readonly unknown[], left: { objects: number }): unknown {
  if (typeof value === 'string') return textWithoutCredentials(value)
  if (typeof value === 'function') return '[Function]'
  if (typeof value !== 'object' || value === null) return value
  if (outer.length === DEPTH_MAX || outer.includes(value) || --left.objects < 0) return '[Object]'
  if (types.isDate(value) || types.isRegExp(value) || ArrayBuffer.isView(value)) return value
  if (types.isArrayBuffer(value)) return value
  const path = [...outer, value]
  const field = (key: unknown, item: unknown): unknown => {
    const isSecret = SECRET_KEY.test(String(key)) && /string|object/.test(typeof item)
    if (isSecret && item !== null) return HIDDEN
    return copyOf(REQUEST_KEY.test(String(key)) ? addressOf(item) : item, path, left)
  }
  try {
    if (Array.isArray(value)) return value.map((item) => copyOf(item, path, left))
    if (types.isSet(value)) return new Set([...value].map((item) => copyOf(item, path, left)))
    if (types.isMap(value)) return new Map([...value].map(([key, it]) => [key, field(key, it)]))
    if (value instanceof Error || types.isNativeError(value)) return errorCopy(value, field)
    // A socket or an agent leads to the whole client.
    if ('emit' in value && !isPlainObject(value)) return responseOf(value, field)
    const fields = Object.entries(value).map(([key, item]) => [key, field(key, item)])
    return fields.length === 0 && 'status' in value
      ? responseOf(value, field)
      : Object.fromEntries(fields)
  } catch {
    // A getter has thrown.
    return '[Object]'
  }
}

type Field = (key: string, item: unknown) => unknown

function errorCopy(error: Error, field: Field): Error {
  const copy = new Error()
  for (const key of new Set(['name', 'message', 'stack', ...Object.getOwnPropertyNames(error)])) {
    const enumerable = Object.prototype.propertyIsEnumerable.call(error, key)
    const value = field(key, Reflect.get(error, key))
    Object.defineProperty(copy, key, { value, enumerable, configurable: true })
  }
  return copy
}

function responseOf(response: object, field: Field): unknown {
  const keys = ['status', 'statusCode', 'statusText', 'body'].filter((key) => key in response)
  return Object.fromEntries(keys.map((key) => [key, field(key, Reflect.get(response, key))]))
}

function addressOf(request: unknown): unknown {
  if (typeof request !== 'object' || request === null) return request
  if (!('headers' in request || 'getHeaders' in request)) return request
  const { method, url, path } = Object(request)
  return { method, url: `${url ?? path ?? ''}`.replace(/\?.*/s, '') }
}
