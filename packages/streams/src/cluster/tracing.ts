// W3C trace context in the headers of records. `@opentelemetry/api` is loaded only on a thread on which the
// application has registered something with it; on the others, a handler's records get the context of its message.
import { createRequire } from 'node:module'
import type { HeadersInput, RecordHeaders } from '@actorlog/client'

/** `traceparent`, and perhaps `tracestate` and `baggage`. */
export type TraceHeaders = Readonly<Record<string, string>>

/** What is used of `@opentelemetry/api`. */
interface OpenTelemetry {
  readonly ROOT_CONTEXT: unknown
  readonly context: {
    active(): unknown
    with<Result>(context: unknown, work: () => Result): Result
  }
  readonly propagation: {
    inject(context: unknown, carrier: object): void
    extract(context: unknown, carrier: object): unknown
  }
}

const REGISTERED = Symbol.for('opentelemetry.js.api.1')
const NAMES = ['traceparent', 'tracestate', 'baggage']
/** Other values are not passed on. The length is W3C's limit for baggage; it also bounds the JSON that is stored. */
const PRINTABLE = /^[\t -~]+$/
const LENGTH_MAX = 8192

/** Null if it is not installed. */
let loaded: OpenTelemetry | null | undefined

/** The active context; undefined without one. */
export function activeTrace(): TraceHeaders | undefined {
  const api = openTelemetry()
  if (api === undefined) return undefined
  const carrier: Record<string, string> = {}
  api.propagation.inject(api.context.active(), carrier)
  return picked((name) => carrier[name])
}

/** The context in the headers of a record. */
export function traceIn(headers: RecordHeaders): TraceHeaders | undefined {
  if (headers.size === 0) return undefined
  // W3C joins repeated headers, of which a traceparent has none.
  const joined = (name: string): string =>
    headers
      .getAll(name)
      .flatMap((value) => (value === null ? [] : Buffer.from(value).toString()))
      .join()
  return picked((name) => (name === 'traceparent' ? headers.get(name) : joined(name)))
}

/** Calls `work` with that context as the active one. */
export function inTrace<Result>(trace: TraceHeaders | undefined, work: () => Result): Result {
  const api = trace && openTelemetry()
  if (trace === undefined || api === undefined) return work()
  return api.context.with(api.propagation.extract(api.ROOT_CONTEXT, trace), work)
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

function picked(get: (name: string) => string | undefined): TraceHeaders | undefined {
  let trace: Record<string, string> | undefined
  for (const name of NAMES) {
    const value = get(name) ?? ''
    if (PRINTABLE.test(value) && JSON.stringify(value).length - 2 <= LENGTH_MAX)
      trace = { ...trace, [name]: value }
  }
  return trace
}

function openTelemetry(): OpenTelemetry | undefined {
  if (loaded === undefined && REGISTERED in globalThis) {
    try {
      loaded = createRequire(import.meta.url)('@opentelemetry/api')
    } catch {
      // The application has a copy that cannot be found from here, as in a bundle.
      loaded = null
    }
  }
  return loaded ?? undefined
}
