// A cluster's events as async iterables. Each loop has its own queue, from which the oldest events are dropped if it
// falls behind, so a slow loop never holds up the cluster.

import type { ToldEvent } from '@actorlog/broker'
import { onAbort, refuseUnknownOptions } from '@actorlog/client'

/** An event of interest to people: `text` is one line, `detail` has the same content as fields. */
export interface ClusterEvent {
  /** Whether the event is about a broker, an election, the in-sync replicas of a partition, or a fault. */
  readonly type: 'broker' | 'election' | 'isr' | 'fault'
  /** When it happened. */
  readonly timestamp: Date
  /** What happened, in one line. */
  readonly text: string
  /** The same facts as fields. */
  readonly detail: Readonly<Record<string, unknown>>
}

/** Which events to receive, and until when. */
export interface EventOptions {
  /** The types of events to receive. The default is all of them. */
  readonly types?: readonly ClusterEvent['type'][]
  /** Ends the loop when it aborts. */
  readonly signal?: AbortSignal
}

/** The most events queued for one loop. */
const waitingMax = 1_000

/** All open streams of one cluster's events. */
export class EventStreams {
  readonly #streams = new Set<EventStream>()
  #isClosed = false

  tell({ type, timestamp, text, detail }: ToldEvent): void {
    const event = { type, timestamp: new Date(timestamp), text, detail }
    for (const stream of [...this.#streams]) stream.take(event)
  }

  /** Events from now on, until the signal aborts, the loop ends or the cluster closes. */
  open(options: EventOptions): AsyncIterableIterator<ClusterEvent> {
    refuseUnknownOptions('events', options, { types: true, signal: true })
    const stream = new EventStream(options, () => this.#streams.delete(stream))
    if (this.#isClosed || options.signal?.aborted === true) stream.end()
    else this.#streams.add(stream)
    return stream
  }

  close(): void {
    this.#isClosed = true
    for (const stream of [...this.#streams]) stream.end()
  }
}

class EventStream implements AsyncIterableIterator<ClusterEvent> {
  readonly #types: readonly ClusterEvent['type'][] | undefined
  readonly #endAbort: () => void
  readonly #ended: () => void
  readonly #events: ClusterEvent[] = []
  readonly #waiting: ((result: IteratorResult<ClusterEvent>) => void)[] = []
  #isOver = false

  constructor({ types, signal }: EventOptions, ended: () => void) {
    this.#types = types
    this.#ended = ended
    this.#endAbort = onAbort(signal, () => this.end())
  }

  take(event: ClusterEvent): void {
    if (this.#types?.includes(event.type) === false) return
    const waiting = this.#waiting.shift()
    if (waiting !== undefined) return waiting({ done: false, value: event })
    if (this.#events.length >= waitingMax) this.#events.shift()
    this.#events.push(event)
  }

  next(): Promise<IteratorResult<ClusterEvent>> {
    const value = this.#events.shift()
    if (value !== undefined) return Promise.resolve({ done: false, value })
    if (this.#isOver) return Promise.resolve({ done: true, value: undefined })
    return new Promise((resolve) => this.#waiting.push(resolve))
  }

  return(): Promise<IteratorResult<ClusterEvent>> {
    this.#events.length = 0
    this.end()
    return Promise.resolve({ done: true, value: undefined })
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  end(): void {
    if (this.#isOver) return
    this.#isOver = true
    this.#endAbort()
    for (const waiting of this.#waiting.splice(0)) waiting({ done: true, value: undefined })
    this.#ended()
  }
}
