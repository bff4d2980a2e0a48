// One send, call or handled record: its span and its metrics, by OpenTelemetry's conventions for messaging.

import type { Address } from '@actorlog/io-interfaces'
import { nodeClock } from '@actorlog/io-node'
import { textWithoutCredentials, withoutCredentials } from '@actorlog/io-node/credentials'
import { fieldOf, isError, isInstance } from '@actorlog/io-node/errors'
import { SendBatchError } from '../producer/send-batch-error.ts'
import type { Api, Attributes, Context, Span, Tracer } from './api.ts'
import type { MetricSink } from './metrics.ts'
import { type TraceHeaders, traceOf } from './trace-headers.ts'

/** What is known when an operation begins. */
export interface OperationStart {
  /** 'create' is for a record that a later commit writes. 'settle' is a commit, and has no span. */
  readonly type: 'send' | 'create' | 'process' | 'settle'
  /** The first word of the span's name. */
  readonly name: 'send' | 'ask' | 'tell' | 'process' | 'timer' | 'step' | 'commit'
  readonly topic?: string | undefined
  /** Stands for the topic in the span's name, as `account.deposit` does. */
  readonly template?: string | undefined
  readonly group?: string | undefined
  readonly partition?: number | undefined
  readonly handler?: string | undefined
  /** The parent. For a send, only if no span is active. */
  readonly trace?: TraceHeaders | undefined
  /** Counts from 1. */
  readonly attempt?: number | undefined
  /** A later attempt is a new delivery by the broker, as in a share group. */
  readonly isDelivery?: boolean | undefined
  /** The following are not bounded, and so in no metric. */
  readonly step?: string | undefined
  readonly key?: unknown
  readonly isTombstone?: boolean | undefined
  readonly offset?: bigint | number | undefined
  /** Only for a batch: its number of records, and their contexts. */
  readonly count?: number | undefined
  readonly links?: readonly TraceHeaders[] | undefined
}

/** What is known only at its end. */
export interface OperationEnd extends Pick<OperationStart, 'partition' | 'offset' | 'count'> {
  /** The records that were written although the send has failed. */
  readonly written?: number
}

/** What spans say of the client through which their records pass. */
export interface SpanClient {
  readonly clientId: string
  /** That of the partition's leader; while that is unknown, the first that the client was given. */
  addressOf(topic: string | undefined, partition: number | undefined): Address | undefined
}

/** What the operations of a client share. */
export interface OperationHost {
  readonly api: Api
  readonly tracer: Tracer | undefined
  readonly metrics: MetricSink | undefined
  readonly client: SpanClient | undefined
}

const SPAN_KINDS = { send: 3, create: 3, process: 4 }
const STATUS_ERROR = 2
const KEY_LENGTH_MAX = 256
const NOT_TEXT = /[\p{Cc}\uFFFD]/u
const ERROR_TYPE = /^[A-Z][A-Za-z_]{0,63}$/

let hasWarned = false

/** It begins when it is made. Only its first end counts. */
export class Operation {
  /** With its span. */
  readonly context: Context
  readonly #host: OperationHost
  readonly #start: OperationStart
  readonly #span: Span | undefined
  /** Those that metrics have too. */
  readonly #attributes: Attributes
  readonly #beganAt = nodeClock.now()
  #isEnded = false

  constructor(host: OperationHost, start: OperationStart) {
    const { api, tracer, metrics } = host
    const { type, name, topic, template, step, attempt = 1 } = start
    this.#host = host
    this.#start = start
    this.#attributes = {
      'messaging.system': 'kafka',
      'messaging.operation.name': name,
      'messaging.operation.type': type,
      'messaging.destination.name': topic,
      'messaging.destination.template': template,
      'messaging.consumer.group.name': start.group,
      'messaging.destination.partition.id': start.partition?.toString(),
      'actorlog.handler': start.handler,
    }
    this.context = parentOf(api, start)
    if (attempt > 1) metrics?.add('retries', 1, this.#attributes)
    const isRecord = topic !== undefined || start.count !== undefined
    if (name === 'process' && isRecord && (attempt === 1 || start.isDelivery === true))
      metrics?.add('consumed', start.count ?? 1, this.#attributes)
    if (type === 'settle' || tracer === undefined) return
    const attributes = {
      ...this.#attributes,
      ...this.#placeOf(start, true),
      'messaging.client.id': host.client?.clientId,
      'messaging.kafka.message.tombstone': start.isTombstone || undefined,
      'messaging.kafka.message.key': keyText(start.key),
      'actorlog.step': step,
      'actorlog.attempt': start.attempt,
    }
    // The conventions ask for the link even where the sender's span is the parent.
    const senders = start.links ?? (name === 'process' && start.trace ? [start.trace] : [])
    const links = senders.flatMap((trace) => {
      const context = api.trace.getSpanContext(api.propagation.extract(api.ROOT_CONTEXT, trace))
      return context === undefined ? [] : { context }
    })
    const destination = `${template ?? topic ?? ''}${step === undefined ? '' : `.${step}`}`
    const options = { kind: SPAN_KINDS[type], attributes, links }
    this.#span = tracer.startSpan(`${name} ${destination}`.trimEnd(), options, this.context)
    this.context = api.trace.setSpan(this.context, this.#span)
  }

  /** The headers that make its span the parent. */
  get trace(): TraceHeaders | undefined {
    return injected(this.#host.api, this.context)
  }

  /** Calls `work` with its span as the active one. */
  run<Result>(work: () => Result): Result {
    return this.#host.api.context.with(this.context, work)
  }

  /** Ends it when the promise settles. Use the returned one, so that a rejection is still the caller's to handle. */
  until<Result>(work: Promise<Result>, endOf?: (result: Result) => OperationEnd): Promise<Result> {
    return work.then(
      (result) => {
        this.end(endOf?.(result))
        return result
      },
      (error: unknown) => {
        this.fail(error)
        throw error
      },
    )
  }

  end(end: OperationEnd = {}): void {
    this.#end(end, undefined)
  }

  fail(error: unknown, end: OperationEnd = {}): void {
    if (this.#isEnded) return
    const [code, name, message] = ['code', 'name', 'message'].map((key) => fieldOf(error, key))
    const shown = this.#span && isError(error) && withoutCredentials(error)
    if (shown instanceof Error) this.#span?.recordException(shown)
    const type = [code, name]
      .filter((it) => typeof it === 'string')
      .find((it) => ERROR_TYPE.test(it))
    const text = [message, error].find((it) => typeof it === 'string')
    this.#span?.setStatus({ code: STATUS_ERROR, message: textWithoutCredentials(text ?? '') })
    const results = isInstance(error, SendBatchError) ? error.results : []
    const written = results.filter((it) => !(it instanceof Error)).length
    this.#end({ written, ...end }, type ?? '_OTHER')
  }

  #end(end: OperationEnd, errorType: string | undefined): void {
    if (this.#isEnded) return
    this.#isEnded = true
    this.#span?.setAttributes({ ...this.#placeOf(end, false), 'error.type': errorType })
    this.#span?.end()
    const { metrics } = this.#host
    const { type, count = 1 } = this.#start
    if (metrics === undefined || type === 'create') return
    const attributes = { ...this.#attributes, 'error.type': errorType }
    const seconds = (nodeClock.now() - this.#beganAt) / 1000
    metrics.record(type === 'process' ? 'process' : 'operation', seconds, attributes)
    if (type !== 'send') return
    const { written = 0 } = end
    if (written > 0) metrics.add('sent', written, this.#attributes)
    metrics.add('sent', (end.count ?? count) - written, attributes)
  }

  #placeOf({ partition, offset, count }: OperationEnd, isStart: boolean): Attributes {
    // A send learns its partition, and so its broker, only at its end.
    const server =
      isStart || partition !== undefined
        ? this.#host.client?.addressOf(this.#start.topic, partition)
        : undefined
    return {
      'server.address': server?.host,
      'server.port': server?.port,
      'messaging.destination.partition.id': partition?.toString(),
      // A broker may acknowledge a record without its offset.
      'messaging.kafka.offset': offset === undefined || offset < 0 ? undefined : Number(offset),
      'messaging.batch.message_count': count,
    }
  }
}

export function injected(api: Api, context: Context): TraceHeaders | undefined {
  const carrier: Record<string, string> = {}
  api.propagation.inject(context, carrier)
  const trace = traceOf((name) => carrier[name])
  if (
    !hasWarned &&
    !('traceparent' in carrier) &&
    Object.keys(carrier).some((it) => it !== 'baggage')
  ) {
    hasWarned = true
    process.emitWarning(
      "actorlog passes a trace on only in the header 'traceparent'. Add 'tracecontext' to OTEL_PROPAGATORS, or W3CTraceContextPropagator to the SDK.",
      { type: 'ActorlogWarning', code: 'ACTORLOG_NO_TRACEPARENT' },
    )
  }
  return trace
}

/** A record belongs to the trace of its sender, not to that in which its consumer happened to start. */
function parentOf(api: Api, { type, trace }: OperationStart): Context {
  const active = type === 'process' ? api.ROOT_CONTEXT : api.context.active()
  if (trace === undefined || api.trace.getSpanContext(active) !== undefined) return active
  return api.propagation.extract(active, trace)
}

/** Undefined unless the key is short text. */
function keyText(key: unknown): string | undefined {
  if (typeof key === 'number' || typeof key === 'bigint') return `${key}`
  const isBytes = key instanceof Uint8Array && key.length <= KEY_LENGTH_MAX
  const text = isBytes ? Buffer.from(key).toString() : key
  const isShort = typeof text === 'string' && text.length <= KEY_LENGTH_MAX
  return isShort && !NOT_TEXT.test(text) ? text : undefined
}
