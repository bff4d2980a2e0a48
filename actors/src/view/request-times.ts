// How long the requests of one API take. The total of every request is measured, with the clock read once per socket
// read and write. The parts need five more reads, so only a sample of the requests is split into them.
//
//   read ─queue─▶ decode, scatter ─remote─▶ gather, encode ─responseQueue─▶ write ─responseSend─▶ written
//                 └───────────────── local ──────────────┘
import type { Clock } from '@actorlog/io-interfaces'
import { type Histogram, localHistogram, type PackedHistogram, pack } from '@actorlog/telemetry'

/** A prime, so that clients that send in rounds do not always have the same place of a round sampled. */
const SAMPLE_STRIDE = 31
/** Requests that are further apart than this are all sampled. */
const SAMPLE_GAP_MS = 50

const PARTS = ['queue', 'local', 'remote', 'responseQueue', 'responseSend'] as const

/** A part of a request's time. */
export type RequestPart = (typeof PARTS)[number]

/** The requests of one API since the broker's start, in microseconds. */
export interface RequestMeasures {
  /** As in Kafka's metrics, which split Fetch into FetchConsumer and FetchFollower. */
  readonly request: string
  readonly total: PackedHistogram
  /** Of the sample; empty for the requests of other brokers. */
  readonly parts: readonly (readonly [RequestPart, PackedHistogram])[]
}

/** Splits the time of one request. */
export class Stopwatch {
  readonly ms: Record<RequestPart, number> = {
    queue: 0,
    local: 0,
    remote: 0,
    responseQueue: 0,
    responseSend: 0,
  }
  readonly #clock: Clock
  #at: number

  constructor(clock: Clock, arrivedAt: number) {
    this.#clock = clock
    this.#at = arrivedAt
  }

  /** Adds the time since the last lap to `part`. */
  lap(part: RequestPart, now: number = this.#clock.now()): void {
    this.ms[part] += now - this.#at
    this.#at = now
  }
}

/** The times of one API on one broker. */
export class RequestTimes {
  readonly #request: string
  readonly #total = localHistogram()
  #parts: readonly (readonly [RequestPart, Histogram])[] | undefined
  #unsampled = 0
  #sampledAt = Number.NEGATIVE_INFINITY

  constructor(request: string) {
    this.#request = request
  }

  /** A stopwatch if this request is one of the sample. */
  sample(clock: Clock, arrivedAt: number): Stopwatch | undefined {
    if (++this.#unsampled < SAMPLE_STRIDE && arrivedAt - this.#sampledAt < SAMPLE_GAP_MS) return
    this.#unsampled = 0
    this.#sampledAt = arrivedAt
    const stopwatch = new Stopwatch(clock, arrivedAt)
    stopwatch.lap('queue')
    return stopwatch
  }

  observe(totalMs: number, stopwatch?: Stopwatch): void {
    this.#total.observe(totalMs * 1000)
    if (stopwatch === undefined) return
    this.#parts ??= PARTS.map((part) => [part, localHistogram()])
    for (const [part, histogram] of this.#parts) histogram.observe(stopwatch.ms[part] * 1000)
  }

  read(): RequestMeasures {
    const parts = this.#parts?.map(([part, times]) => [part, pack(times.read())] as const) ?? []
    return { request: this.#request, total: pack(this.#total.read()), parts }
  }
}
