// The application's OpenTelemetry on this thread. `@opentelemetry/api` is loaded only once something is registered
// with it. Until then `openTelemetry()` costs one lookup, and its callers allocate nothing.

import { createRequire } from 'node:module'
import type { Api, Attributes, Meter, Registered, Tracer } from './api.ts'
import {
  type CounterName,
  collectGauges,
  type GaugeSource,
  gaugeSources,
  type MetricSink,
  Metrics,
  type PartitionGauges,
} from './metrics.ts'
import {
  injected,
  Operation,
  type OperationHost,
  type OperationStart,
  type SpanClient,
} from './operation.ts'
import { OPENTELEMETRY } from './registration.ts'
import type { TraceHeaders } from './trace-headers.ts'

const SCOPE = 'actorlog'

/** Null if the package cannot be loaded. */
let current: Telemetry | null | undefined
let redirected: MetricSink | undefined

/** Undefined while the application has registered nothing. Ask for each operation: an SDK may start at any time. */
export function openTelemetry(): Telemetry | undefined {
  if (!(OPENTELEMETRY in globalThis) && redirected === undefined) return undefined
  if (current === undefined) current = load()
  current?.follow(Reflect.get(globalThis, OPENTELEMETRY))
  return current ?? undefined
}

/** From now on this thread's metrics go there, and not to an SDK of its own. The caller collects the gauges. */
export function redirectMetrics(sink: MetricSink): void {
  redirected = sink
}

/** Has the source asked at each collection of metrics, until the returned function is called. */
export function addGaugeSource(source: GaugeSource): () => void {
  gaugeSources.add(source)
  // So that the gauges exist before the first record.
  openTelemetry()
  return () => void gaugeSources.delete(source)
}

/** What the `Telemetry` of all clients of a thread shares. */
interface Sdk {
  registered: Registered
  tracer?: Tracer | undefined
  metrics?: Metrics | undefined
  readonly isContextOnly?: true
}

/** Makes spans and metrics, and passes contexts on. */
export class Telemetry implements OperationHost {
  readonly api: Api
  readonly client: SpanClient | undefined
  readonly #sdk: Sdk
  readonly #ofClients = new WeakMap<SpanClient, Telemetry>()
  #contextOnly: Telemetry | undefined

  constructor(api: Api, sdk: Sdk = { registered: {} }, client?: SpanClient) {
    this.api = api
    this.#sdk = sdk
    this.client = client
  }

  get tracer(): Tracer | undefined {
    return this.#sdk.tracer
  }

  /** For instruments of other packages. */
  get meter(): Meter | undefined {
    return this.#sdk.registered.metrics?.getMeter(SCOPE)
  }

  get metrics(): MetricSink | undefined {
    return this.#sdk.isContextOnly ? undefined : (redirected ?? this.#sdk.metrics)
  }

  /** One whose spans name that client and its brokers. */
  of(client: SpanClient): Telemetry {
    let its = this.#ofClients.get(client)
    if (its === undefined) {
      its = new Telemetry(this.api, this.#sdk, client)
      this.#ofClients.set(client, its)
    }
    return its
  }

  /** One that passes contexts on, and makes no spans or metrics. */
  get contextOnly(): Telemetry {
    this.#contextOnly ??= new Telemetry(this.api, { registered: {}, isContextOnly: true })
    return this.#contextOnly
  }

  /** Whether spans or metrics go anywhere. Otherwise contexts are only passed on. */
  get hasSdk(): boolean {
    return (this.#sdk.registered.trace ?? this.#sdk.registered.metrics) !== undefined
  }

  /** The active context; undefined without one. */
  get activeTrace(): TraceHeaders | undefined {
    return injected(this.api, this.api.context.active())
  }

  follow({ trace, metrics, context }: Registered = {}): void {
    const sdk = this.#sdk
    const known = sdk.registered
    if (trace === known.trace && metrics === known.metrics && context === known.context) return
    sdk.registered = { trace, metrics, context }
    sdk.tracer = trace && this.api.trace.getTracer(SCOPE)
    if (metrics !== known.metrics)
      sdk.metrics = metrics && new Metrics(metrics.getMeter(SCOPE), ownGauges)
  }

  begin(start: OperationStart): Operation {
    return new Operation(this, start)
  }

  count(name: CounterName, attributes: Attributes, by = 1): void {
    this.metrics?.add(name, by, attributes)
  }

  /** Calls `work` with that context as the active one. */
  within<Result>(trace: TraceHeaders | undefined, work: () => Result): Result {
    const { context, propagation, ROOT_CONTEXT } = this.api
    return context.with(propagation.extract(ROOT_CONTEXT, trace ?? {}), work)
  }

  /** Makes the operation's span the active one for the rest of the calling function. The result undoes that. */
  attach({ context }: Operation): () => void {
    const manager = this.#sdk.registered.context
    const before = this.api.context.active()
    const token = manager?.attach?.(context)
    if (token === undefined) manager?._asyncLocalStorage?.enterWith(context)
    return () => {
      // Another function has called, whose context must stay.
      if (this.api.context.active() !== context) return
      if (token === undefined) manager?._asyncLocalStorage?.enterWith(before)
      else token.dispose()
    }
  }

  /** Has the SDK export what it has collected. It reports its own failures. */
  async flush(): Promise<void> {
    const { trace, metrics } = this.#sdk.registered
    await Promise.allSettled([trace?.getDelegate?.().forceFlush?.(), metrics?.forceFlush?.()])
  }
}

function ownGauges(): Promise<PartitionGauges[]> {
  return redirected === undefined ? collectGauges() : Promise.resolve([])
}

function load(): Telemetry | null {
  try {
    return new Telemetry(createRequire(import.meta.url)('@opentelemetry/api'))
  } catch {
    process.emitWarning(
      "OpenTelemetry is in use, but actorlog cannot load '@opentelemetry/api', so it makes no spans or metrics. Install that package beside actorlog.",
      { type: 'ActorlogWarning', code: 'ACTORLOG_NO_OPENTELEMETRY_API' },
    )
    return null
  }
}
