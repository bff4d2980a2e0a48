// The threads that pools have for themselves, as the main thread starts and ends them.
//
//   reserved ──▶ stopped ──a job, or the check of the module──▶ started ──it dies──▶ restarted, as any worker
//                 │   ▲                                            │
//                 │   └────── it has closed its gate, and ends ────┘
//                 └──its pool has stopped──▶ its number is free
//
// While a thread is stopped, the main thread answers for its members. `delivery/pools/thread-requests.ts` asks it.
import type { Millis } from '@actorlog/io-interfaces'
import type { DoorTimer } from '../../../actor-doors.ts'
import { THREADS_MAX } from '../../../threads/topology.ts'
import { type Address, keyOf } from '../../api/address.ts'
import { invalid } from '../../api/options.ts'
import type { ThreadView } from '../../api/view.ts'
import type { Totals } from '../../counters/counters.ts'
import { closedError } from '../../delivery/open-asks.ts'
import {
  ACTORS_GONE,
  REQUEST_THREAD,
  type ThreadRequest,
} from '../../delivery/pools/thread-requests.ts'
import type { ImportRecovery } from '../../imports/recovery.ts'
import { sourceOf } from '../../imports/source.ts'
import type { SpawnOrder } from '../../life/host.ts'
import { settlesWithin } from '../../scheduling/time-limit.ts'
import { type Endpoint, MAIN } from '../../thread/endpoint.ts'
import { CONNECTING, ThreadGate } from '../../transport/thread-gate.ts'
import type { Directory } from '../directory.ts'
import { DISMISS, type PoolThreadProps, THREAD_ENDED, THREAD_ENDING } from './thread-end.ts'

/** How long a thread may take for its hooks and services once it has closed its gate. Jobs may be waiting. */
const END_MS = 10_000
/** From the check of a module on, a spare thread waits so long for the pool's first job. */
const SPARE_MS = 1000
const END_OVERDUE = `its hooks 'stop' and its services had not ended after ${END_MS} ms`

/** What the threads of pools use of their system. */
export interface PoolThreadsHost {
  readonly endpoint: Endpoint
  readonly directory: Directory
  readonly imports: ImportRecovery
  /** The threads that are up, without the main thread. */
  connected(): Iterable<number>
  start(worker: number): void
  /** Has a spare thread load our own code for the next `start`, and end unless that comes within `waitMs`. */
  expectStart(waitMs: Millis): void
  /** For a thread that has just ended. It does not restart. */
  forget(worker: number): void
  kill(worker: number, reason: string): void
}

/** What a pool asks for. */
export interface ThreadsOrder {
  readonly pool: NonNullable<ThreadView['pool']>
  readonly count: number
  readonly idleTimeoutMs: Millis
}

/** From the order to start a thread until it is stopped again, across its deaths. */
interface Run {
  readonly ended: PromiseWithResolvers<void>
  readonly senders: Set<number>
  /** Of the current start. */
  gate: ThreadGate | undefined
  hasDied: boolean
  /** One of its starts has got its members. After a death, only an import that had begun is repeated. */
  hasConnected: boolean
  /** It has said that it has done all that it had to do. */
  isFinished: boolean
  /** It has no members, so that it does not restart. 'dismissed': it is to end as soon as it can. */
  purpose: 'members' | 'check' | 'dismissed'
  limit: DoorTimer | undefined
}

interface PoolThread {
  readonly worker: number
  readonly order: ThreadsOrder
  /** Also those that were told to stop, since that stop may wait behind jobs. */
  readonly members: SpawnOrder[]
  /** Undefined while the thread is stopped. */
  run: Run | undefined
  isReleased: boolean
}

/** One for each system that has had a pool with `threads`. */
export class PoolThreads {
  readonly #host: PoolThreadsHost
  readonly #threads = new Map<number, PoolThread>()
  #isClosed = false

  constructor(host: PoolThreadsHost) {
    this.#host = host
    const { endpoint } = host
    endpoint.serve(REQUEST_THREAD, (from, worker: number, request: ThreadRequest, key?: string) =>
      this.#requested(from, worker, request, key),
    )
    endpoint.serve(THREAD_ENDING, (worker) => this.#ending(worker))
    endpoint.serve(THREAD_ENDED, (worker, totals: [string, Totals][]) =>
      this.#finished(worker, totals),
    )
  }

  /** The numbers in use, in order. */
  get indexes(): number[] {
    return [...this.#threads.keys()].sort((a, b) => a - b)
  }

  /** Whether a thread has closed its gate, and has not ended yet. */
  get isAnyEnding(): boolean {
    return [...this.#threads.values()].some(({ run }) => run?.gate?.isClosed === true)
  }

  /** Undefined unless the thread is a pool's. */
  poolOf(worker: number): ThreadView['pool'] {
    return this.#threads.get(worker)?.order.pool
  }

  /** Whether it is a pool's thread that nothing has started, or one that has ended with its pool. */
  isStopped(worker: number): boolean {
    const isOfPool = worker > this.#host.endpoint.options.workers
    return isOfPool && this.#threads.get(worker)?.run === undefined
  }

  /** Whether it is a pool's thread whose current start follows no death. */
  isFresh(worker: number): boolean {
    return this.#threads.get(worker)?.run?.hasDied === false
  }

  // ---- for a pool ----

  /** Takes the lowest free numbers, and starts no thread. */
  async reserve(order: ThreadsOrder): Promise<number[]> {
    const { doors, options } = this.#host.endpoint
    const free = (): number[] =>
      Array.from({ length: THREADS_MAX }, (_, worker) => worker).filter(
        (worker) => worker > options.workers && !this.#threads.has(worker),
      )
    if (free().length < order.count) {
      const released = [...this.#threads.values()].filter(({ isReleased }) => isReleased)
      await settlesWithin(doors, END_MS, Promise.all(released.map(({ run }) => run?.ended.promise)))
    }
    const workers = free().slice(0, order.count)
    if (workers.length < order.count)
      throw invalid(
        `The pool '${order.pool.name}' cannot have ${order.count} threads. A system has at most ${THREADS_MAX - 1}: this one has ${options.workers} workers, and ${this.#threads.size} threads of other pools.`,
      )
    for (const worker of workers)
      this.#threads.set(worker, { worker, order, members: [], run: undefined, isReleased: false })
    return workers
  }

  /** Starts a reserved thread for one call, and ends it again. Meanwhile a spare loads, so that a job need not wait. */
  async check<Result>(
    worker: number,
    label: string,
    service: string,
    ...args: unknown[]
  ): Promise<Result> {
    const thread = this.#threads.get(worker)
    if (thread === undefined || this.#isClosed) throw closedError()
    const run = thread.run ?? this.#start(thread)
    run.purpose = 'check'
    this.#host.expectStart(SPARE_MS)
    const ended = run.ended.promise
    try {
      return await this.#host.endpoint.call<Result>(worker, label, service, ...args)
    } finally {
      this.#dismiss(thread)
      await ended
    }
  }

  /** False unless the thread is a pool's. The member starts with that thread. */
  add(worker: number, member: SpawnOrder): boolean {
    return this.#threads.get(worker)?.members.push(member) !== undefined
  }

  /** For the threads of a pool that was not spawned on them after all. */
  releaseUnused(workers: readonly number[]): void {
    this.#release(({ worker, members }) => workers.includes(worker) && members.length === 0)
  }

  /** All members of a pool have stopped. */
  poolEnded(pool: Address): void {
    this.#release(({ members }) => members[0]?.pool === keyOf(pool))
  }

  close(): void {
    this.#isClosed = true
    for (const { run } of this.#threads.values()) {
      run?.limit?.cancel()
      run?.ended.resolve()
    }
  }

  // ---- for the worker threads ----

  /** A thread is up, and is about to get its router. Undefined unless it is a pool's. */
  connecting(worker: number): { props: PoolThreadProps; actors: SpawnOrder[] } | undefined {
    const { directory, imports } = this.#host
    const thread = this.#threads.get(worker)
    if (thread?.run === undefined) return undefined
    const { run, order } = thread
    run.gate = new ThreadGate()
    run.gate.enter(CONNECTING)
    const isFresh = !run.hasDied
    const actors = isFresh ? this.#livingOf(thread) : directory.actorsOf(worker)
    if (!run.hasConnected && actors[0] !== undefined) imports.began(worker, sourceOf(actors[0]))
    run.hasConnected = true
    const senders = [MAIN, ...this.#host.connected()].filter((it) => run.senders.has(it))
    const idleTimeoutMs = run.purpose === 'members' ? order.idleTimeoutMs : Number.POSITIVE_INFINITY
    return { props: { gate: run.gate.words, idleTimeoutMs, isFresh, senders }, actors }
  }

  /** No thread closes its gate while `handOut` sends the routes between `worker` and the threads that are up. */
  whileConnecting(worker: number, handOut: () => void): void {
    const gates = [worker, ...this.#host.connected()].flatMap(
      (it) => this.#threads.get(it)?.run?.gate ?? [],
    )
    for (const gate of gates) gate.enter(CONNECTING)
    handOut()
    for (const gate of gates) gate.leave(CONNECTING)
    const thread = this.#threads.get(worker)
    if (thread?.run?.purpose === 'dismissed') this.#dismiss(thread)
  }

  /**
   * Any worker thread has ended. `disconnect` tells the other threads, and is to report a death unless `isOrderly`.
   */
  ended(worker: number, disconnect: (isOrderly: boolean) => void): void {
    const { endpoint, imports } = this.#host
    // It may have died while it wrote.
    for (const { run } of this.#threads.values()) run?.gate?.leave(worker)
    const thread = this.#threads.get(worker)
    if (thread?.run === undefined) return disconnect(false)
    const { run } = thread
    endpoint.peers.receiveAllOf(worker)
    const staysStopped = run.gate?.isClosed === true || run.purpose !== 'members'
    run.gate = undefined
    run.hasDied = true
    disconnect(run.isFinished)
    if (!staysStopped) return
    run.limit?.cancel()
    thread.run = undefined
    this.#host.forget(worker)
    imports.forget(worker)
    // After a death, only a message to the next start would have cleared its bits.
    const { subscribed } = endpoint.table
    for (const slot of subscribed.keys()) Atomics.and(subscribed, slot, ~(1 << worker))
    if (thread.isReleased) this.#free(thread)
    // A check that has not reached its thread would wait for the next start.
    else if (run.purpose === 'check') this.#tellGone(worker)
    run.ended.resolve()
  }

  #requested(from: number, worker: number, request: ThreadRequest, key: string | undefined): void {
    const { directory } = this.#host
    const thread = this.#threads.get(worker)
    if (thread === undefined) return this.#answer(from, worker)
    if (thread.run === undefined) {
      const isOfPool = this.#livingOf(thread).some(({ pool }) => pool === key)
      if (key !== undefined && !isOfPool && !directory.has(key))
        return this.#answer(from, worker, key)
      if (request === 'stop' && key !== undefined) return this.#stopMember(worker, key)
    }
    if (request === 'work' && !this.#isClosed) (thread.run ?? this.#start(thread)).senders.add(from)
  }

  /** The member has no instance, and so no hook to run. */
  #stopMember(worker: number, key: string): void {
    this.#tellGone(worker, key, 'stopped')
    this.#host.endpoint.watches.terminated(key, 'stopped', false, undefined)
  }

  #start(thread: PoolThread): Run {
    thread.run = {
      ended: Promise.withResolvers(),
      senders: new Set(),
      gate: undefined,
      hasDied: false,
      hasConnected: false,
      isFinished: false,
      purpose: 'members',
      limit: undefined,
    }
    this.#host.start(thread.worker)
    return thread.run
  }

  /** The numbers are free as soon as their threads have ended. */
  #release(isChosen: (thread: PoolThread) => boolean): void {
    for (const thread of [...this.#threads.values()].filter(isChosen)) {
      thread.isReleased = true
      if (thread.run === undefined) this.#free(thread)
      else this.#dismiss(thread)
    }
  }

  #dismiss({ worker, run }: PoolThread): void {
    if (run === undefined) return
    run.purpose = 'dismissed'
    // An order that waited for a start could reach a later one, which has members.
    if (this.#isConnected(worker)) this.#host.endpoint.notify(worker, DISMISS)
  }

  #isConnected(worker: number): boolean {
    return [...this.#host.connected()].includes(worker)
  }

  #ending(worker: number): void {
    const run = this.#threads.get(worker)?.run
    if (run === undefined) return
    run.limit = this.#host.endpoint.doors.timer(END_MS, () => this.#host.kill(worker, END_OVERDUE))
  }

  /** The counts of a definition include its actors that have stopped, so this thread keeps them. */
  #finished(worker: number, totals: readonly [string, Totals][]): void {
    const run = this.#threads.get(worker)?.run
    if (run !== undefined) run.isFinished = true
    for (const [name, { handled, handlerMs, failures, restarts }] of totals) {
      const own = this.#host.endpoint.counters.totalsOf(name)
      own.handled += handled
      own.handlerMs += handlerMs
      own.failures += failures
      own.restarts += restarts
    }
  }

  #free({ worker }: PoolThread): void {
    this.#threads.delete(worker)
    this.#tellGone(worker)
  }

  #tellGone(worker: number, key?: string, reason?: 'stopped'): void {
    for (const thread of [...this.#host.connected(), MAIN])
      this.#answer(thread, worker, key, reason)
  }

  /** The news takes effect at once, so that it cannot meet the frames of a later pool with this number. */
  #answer(to: number, worker: number, key?: string, reason?: 'stopped'): void {
    const { endpoint } = this.#host
    if (to === MAIN) return endpoint.threadRequests.gone(worker, key, reason)
    endpoint.notify(to, ACTORS_GONE, worker, key, reason)
    endpoint.peers.flush()
  }

  #livingOf({ members }: PoolThread): SpawnOrder[] {
    return members.filter(({ key }) => this.#host.directory.has(key))
  }
}
