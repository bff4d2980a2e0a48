// One trace over all threads of a cluster: it polls them, and queues their messages for its reader. Polling also
// starts the trace on a thread that has restarted or is new.
import type { TraceFilter } from '@actorlog/runtime'
import type { Host } from '../host.ts'
import type { ActorTrace, ActorTraceOptions, TracedMessage } from './reports.ts'
import type { Thread, Threads } from './threads.ts'

const POLL_MS = 50
const QUEUED_MAX = 4096

/** The parts of a trace. */
export interface TraceParts extends ActorTraceOptions {
  readonly id: number
  readonly pattern: string
  readonly threads: Threads
  readonly timer: Host['timer']
  /** Rejects if the trace must not run. */
  readonly check: () => Promise<void>
  readonly ended: () => void
}

/** Runs from its construction. */
export class Trace implements ActorTrace {
  readonly ready: Promise<void>
  readonly #parts: TraceParts
  readonly #filter: TraceFilter
  /** Threads whose last poll is unanswered: a slow one holds up no other. */
  readonly #polling = new Set<string>()
  /** By thread: the messages left out since its last queued one. */
  readonly #dropped = new Map<string, number>()
  #queue: TracedMessage[] = []
  #left: number
  #isClosed = false
  #failure: { readonly error: unknown } | undefined
  #wake: () => void = () => {}
  #cancelTimer: () => void = () => {}

  constructor(parts: TraceParts) {
    this.#parts = parts
    this.#filter = { pattern: parts.pattern, types: parts.types }
    this.#left = parts.limit ?? Number.POSITIVE_INFINITY
    parts.signal?.addEventListener('abort', this.close)
    this.ready = this.#start()
    this.ready.catch(this.#fail)
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<TracedMessage> {
    try {
      await this.ready
      while (this.#queue.length > 0 || !this.#isClosed) {
        const batch = this.#queue.sort((a, b) => a.timestamp - b.timestamp)
        this.#queue = []
        if (batch.length > 0) yield* batch
        else await new Promise<void>((resolve) => (this.#wake = resolve))
      }
      if (this.#failure !== undefined) throw this.#failure.error
    } finally {
      this.close()
    }
  }

  readonly close = (): void => {
    if (this.#isClosed) return
    this.#isClosed = true
    const { id, threads, signal, ended } = this.#parts
    signal?.removeEventListener('abort', this.close)
    this.#cancelTimer()
    // A thread that misses this ends the trace itself, since nobody polls.
    for (const thread of threads.all) threads.ask(thread, (it) => it.endTrace(id)).catch(() => {})
    ended()
    this.#wake()
  }

  readonly #fail = (error: unknown): void => {
    this.#failure ??= { error }
    this.close()
  }

  async #start(): Promise<void> {
    await this.#parts.check()
    if (this.#parts.signal?.aborted === true) this.close()
    await this.#pollAll()
  }

  async #pollAll(): Promise<void> {
    if (this.#isClosed) return
    const { threads, timer } = this.#parts
    this.#cancelTimer = timer(POLL_MS, () => void this.#pollAll().catch(this.#fail))
    const idle = threads.all.filter(({ thread }) => !this.#polling.has(thread))
    await Promise.all(idle.map((thread) => this.#poll(thread)))
  }

  async #poll(from: Thread): Promise<void> {
    const { id, threads } = this.#parts
    const { broker, thread } = from
    this.#polling.add(thread)
    const answer = await threads.ask(from, (it) => it.pollTrace(id, this.#filter))
    this.#polling.delete(thread)
    if (answer.status !== 'running' || this.#isClosed) return
    const { entries, dropped } = answer.value
    const kept = entries.slice(0, Math.min(this.#left, QUEUED_MAX - this.#queue.length))
    let before = this.#dropped.get(thread) ?? 0
    for (const entry of kept) {
      this.#queue.push({ ...entry, broker, thread, dropped: before })
      before = 0
    }
    this.#dropped.set(thread, before + entries.length - kept.length + dropped)
    this.#left -= kept.length
    if (this.#left === 0) this.close()
    else if (kept.length > 0) this.#wake()
  }
}
