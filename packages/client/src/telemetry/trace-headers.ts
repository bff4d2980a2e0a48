// W3C trace context in the headers of records. Pure.

import type { HeadersInput, RecordHeaders } from '../record-headers.ts'

/** `traceparent`, and perhaps `tracestate` and `baggage`. */
export type TraceHeaders = Readonly<Record<string, string>>

const NAMES = ['traceparent', 'tracestate', 'baggage']
/** Other values are not passed on. The length is W3C's limit for baggage; it also bounds the JSON that is stored. */
const PRINTABLE = /^[\t -~]+$/
const LENGTH_MAX = 8192

/** The context in the headers of a record. */
export function traceIn(headers: RecordHeaders): TraceHeaders | undefined {
  if (headers.size === 0) return undefined
  // W3C joins repeated headers, of which a traceparent has none.
  const joined = (name: string): string =>
    headers
      .getAll(name)
      .flatMap((value) => (value === null ? [] : Buffer.from(value).toString()))
      .join()
  return traceOf((name) => (name === 'traceparent' ? headers.get(name) : joined(name)))
}

/** A record's headers with the context, unless they have one of their own. */
export function withTrace(headers: HeadersInput | undefined, trace: TraceHeaders): HeadersInput {
  if (headers === undefined || headers === null) return trace
  // The producer says what is wrong with them.
  if (typeof headers !== 'object') return headers
  const pairs = Symbol.iterator in headers ? [...headers] : Object.entries(headers)
  const has = (name: string): boolean => pairs.some((pair) => pair?.[0] === name)
  if (has('traceparent')) return pairs
  return [...Object.entries(trace).filter(([name]) => !has(name)), ...pairs]
}

/** Those of the three headers that `get` has a valid value for. */
export function traceOf(get: (name: string) => string | undefined): TraceHeaders | undefined {
  let trace: Record<string, string> | undefined
  for (const name of NAMES) {
    const value = get(name) ?? ''
    if (PRINTABLE.test(value) && JSON.stringify(value).length - 2 <= LENGTH_MAX)
      trace = { ...trace, [name]: value }
  }
  return trace
}
