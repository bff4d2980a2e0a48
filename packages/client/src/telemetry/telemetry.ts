// The application's OpenTelemetry on this thread. `@opentelemetry/api` is loaded only once something is registered
// with it. Until then `openTelemetry()` costs one lookup, and its callers allocate nothing.

import { createRequire } from 'node:module'
import type { Api, Attributes, Registered, Tracer } from './api.ts'
import { type CounterName, type GaugeSource, gaugeSources, Metrics } from './metrics.ts'
import { injected, Operation, type OperationHost, type OperationStart } from './operation.ts'
import type { TraceHeaders } from './trace-headers.ts'

const REGISTERED = Symbol.for('opentelemetry.js.api.1')
const SCOPE = 'actorlog'

/** Null if the package cannot be loaded. */
let current: Telemetry | null | undefined

/** Undefined while the application has registered nothing. Ask for each operation: an SDK may start at any time. */
export function openTelemetry(): Telemetry | undefined {
  if (!(REGISTERED in globalThis)) return undefined
  if (current === undefined) current = load()
  current?.follow(Reflect.get(globalThis, REGISTERED))
  return current ?? undefined
}

/** Has the source asked at each collection of metrics, until the returned function is called. */
export function addGaugeSource(source: GaugeSource): () => void {
  gaugeSources.add(source)
  // So that the gauges exist before the first record.
  openTelemetry()
  return () => void gaugeSources.delete(source)
}

/** Makes spans and metrics, and passes contexts on. */
export class Telemetry implements OperationHost {
  readonly api: Api
  tracer: Tracer | undefined
  metrics: Metrics | undefined
  #registered: Registered = {}
  #contextOnly: Telemetry | undefined

  constructor(api: Api) {
    this.api = api
  }

  /** One that passes contexts on, and makes no spans or metrics. */
  get contextOnly(): Telemetry {
    this.#contextOnly ??= new Telemetry(this.api)
    return this.#contextOnly
  }

  /** Whether spans or metrics go anywhere. Otherwise contexts are only passed on. */
  get hasSdk(): boolean {
    return (this.#registered.trace ?? this.#registered.metrics) !== undefined
  }

  /** The active context; undefined without one. */
  get activeTrace(): TraceHeaders | undefined {
    return injected(this.api, this.api.context.active())
  }

  follow({ trace, metrics, context }: Registered = {}): void {
    const known = this.#registered
    if (trace === known.trace && metrics === known.metrics && context === known.context) return
    this.#registered = { trace, metrics, context }
    this.tracer = trace && this.api.trace.getTracer(SCOPE)
    if (metrics !== known.metrics) this.metrics = metrics && new Metrics(metrics.getMeter(SCOPE))
  }

  begin(start: OperationStart): Operation {
    return new Operation(this, start)
  }

  count(name: CounterName, attributes: Attributes): void {
    this.metrics?.add(name, 1, attributes)
  }

  /** Calls `work` with that context as the active one. */
  within<Result>(trace: TraceHeaders | undefined, work: () => Result): Result {
    const { context, propagation, ROOT_CONTEXT } = this.api
    return context.with(propagation.extract(ROOT_CONTEXT, trace ?? {}), work)
  }

  /** Makes the operation's span the active one for the rest of the calling function. The result undoes that. */
  attach({ context }: Operation): () => void {
    const manager = this.#registered.context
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
    const { trace, metrics } = this.#registered
    await Promise.allSettled([trace?.getDelegate?.().forceFlush?.(), metrics?.forceFlush?.()])
  }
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
