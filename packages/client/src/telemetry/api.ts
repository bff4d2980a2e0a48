// What is used of `@opentelemetry/api`. The package is optional, so its own types cannot be imported.

export type Attributes = Readonly<Record<string, string | number | boolean | undefined>>

/** Opaque. */
export type Context = object

/** A span of the SDK. */
export interface Span {
  setAttributes(attributes: Attributes): void
  setStatus(status: { readonly code: number; readonly message: string }): void
  recordException(error: Error): void
  end(): void
}

/** Makes spans. */
export interface Tracer {
  startSpan(
    name: string,
    options: { kind: number; attributes: Attributes; links: { context: object }[] },
    parent: Context,
  ): Span
}

/** Takes the values of gauges during a collection. */
export interface GaugeResult {
  observe(gauge: object, value: number, attributes: Attributes): void
}

/** Makes instruments. */
export interface Meter {
  createCounter(name: string, options: object): { add(value: number, attributes: Attributes): void }
  createHistogram(
    name: string,
    options: object,
  ): { record(value: number, attributes: Attributes): void }
  createObservableCounter(name: string, options: object): object
  createObservableGauge(name: string, options: object): object
  addBatchObservableCallback(collect: (result: GaugeResult) => Promise<void>, of: object[]): void
  removeBatchObservableCallback(collect: (result: GaugeResult) => Promise<void>, of: object[]): void
}

/** The exports of the package. */
export interface Api {
  readonly ROOT_CONTEXT: Context
  readonly context: {
    active(): Context
    with<Result>(context: Context, work: () => Result): Result
  }
  readonly propagation: {
    inject(context: Context, carrier: object): void
    extract(context: Context, carrier: object): Context
  }
  readonly trace: {
    getTracer(name: string): Tracer
    getSpanContext(context: Context): object | undefined
    setSpan(context: Context, span: Span): Context
  }
}

interface Flushable {
  forceFlush?(): Promise<void>
}

/** What the application has registered on this thread, with any copy of the package. */
export interface Registered {
  readonly trace?: { getDelegate?(): Flushable } | undefined
  readonly metrics?: (Flushable & { getMeter(name: string): Meter }) | undefined
  readonly context?:
    | {
        attach?(context: Context): { dispose(): void }
        /** In the SDK's versions before `attach`. */
        readonly _asyncLocalStorage?: { enterWith(context: Context): void }
      }
    | undefined
}
