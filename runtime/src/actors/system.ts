// The system of defined actors, as the main thread uses it.

import { availableParallelism } from 'node:os'
import type { ResourceLimits } from 'node:worker_threads'
import { breakpointAllowanceMs } from '@actorlog/node-ports/thread-options'
import type { Duration, Millis } from '@actorlog/ports'
import { ActorError } from '../errors.ts'
import { THREADS_MAX } from '../threads/topology.ts'
import { isActorThread } from './actor-thread.ts'
import { inEmptyContext } from './async-context.ts'
import {
  type ActorDefinition,
  type AnyDefinition,
  checkIdentity,
  type SpawnArguments,
} from './definition.ts'
import { Directory } from './directory.ts'
import { closedError, createUnfinishedCounts, Endpoint, MAIN } from './endpoint.ts'
import { type ActorEvent, warningOf } from './events.ts'
import type { Thread } from './extension.ts'
import type { Activity, SpawnOrder } from './host.ts'
import { actorKey, addressOf } from './keys.ts'
import {
  checkInteger,
  checkKeys,
  checkResourceLimits,
  invalid,
  memberSupervise,
  millisOf,
  type Settings,
  type SpawnSettings,
  settingsOf,
} from './options.ts'
import { keyOf, type Ref } from './ref.ts'
import { packReusable } from './values/packed.ts'
import { type Thrown, unpackThrown } from './values/thrown.ts'
import { startInline, type Workers, WorkerThreads } from './workers.ts'

/** Options of `System.start`. */
export interface SystemOptions {
  /** The number of worker threads; 0 runs the actors on the caller's thread. Default: one per core, at most 8. */
  readonly workers?: number
  /** The timeout of asks. Default 30 s, in which a pool does not count the queue while it makes progress. */
  readonly askTimeout?: Duration
  /** An async handler or hook that has not settled after this time fails its actor. Default 5 min. */
  readonly handlerTimeout?: Duration
  /** A worker whose event loop is blocked for this long, as by an endless loop, is restarted. Default 10 s. */
  readonly blockedTimeout?: Duration
  /** The limits of each worker thread, as for Node's `Worker`. A thread that exceeds its heap is restarted. */
  readonly resourceLimits?: ResourceLimits
}

/** Options of `system.spawn`. */
export interface SpawnOptions extends SpawnSettings {
  /** The worker thread, from 1. Default: the one with the fewest actors. */
  readonly worker?: number
}

/** Options of `system.pool`. The pool has room for `mailbox.capacity` (default 1) unfinished jobs for each member. */
export interface PoolOptions extends SpawnSettings {
  /** The number of members. Default: one per worker thread. */
  readonly size?: number
}

/** The parts of a started system. */
export interface SystemParts {
  readonly endpoint: Endpoint
  readonly workers: Workers
  readonly directory: Directory
  /** The least of the default timeouts, so that a thread may stand at a breakpoint. */
  readonly breakpointMs: Millis
}

const DEFAULT_WORKERS_MAX = 8
const BLOCKED_TIMEOUT_MS_MIN = 100
const TIMER_MS_MAX = 2 ** 31 - 1
const POOL_SIZE_MAX = 10_000
const ASK_TIMEOUT_MS = 30_000
const CLOSE_TIMEOUT_MS = 5000
const IDLE_POLL_MS = 2

/** Actors and the threads they run on. Leaving an `await using` block closes it. */
export class System implements AsyncDisposable {
  readonly #endpoint: Endpoint
  readonly #workers: Workers
  readonly #directory: Directory
  /** The least of the default timeouts, so that a thread may stand at a breakpoint. */
  protected readonly breakpointMs: Millis
  readonly #listeners = new Set<(event: ActorEvent) => void>()
  #serial = 0
  #closing: Promise<void> | undefined

  /** Resolves when all worker threads are running. */
  static async start(options: SystemOptions = {}): Promise<System> {
    checkKeys(options, SYSTEM_OPTIONS, 'System.start()')
    return new System(await startParts(options, undefined))
  }

  protected constructor({ endpoint, workers, directory, breakpointMs }: SystemParts) {
    this.breakpointMs = breakpointMs
    this.#endpoint = endpoint
    this.#workers = workers
    this.#directory = directory
    endpoint.serve('lookup', (_, name: string, id: string) => this.#find(name, id))
    endpoint.serve('report', (_, event: ActorEvent) => {
      if (!('error' in event)) return this.emit(event)
      return this.emit({ ...event, error: unpackThrown(event.error as Thrown, endpoint.refs) })
    })
  }

  /** The number of worker threads. */
  get workers(): number {
    return this.#workers.indexes.filter((index) => index !== MAIN).length
  }

  /** Starts an actor; resolves when its state is ready, and rejects if that fails. The id is unique per definition. */
  spawn<Messages, Input>(
    definition: ActorDefinition<Messages, Input>,
    id: string,
    ...options: SpawnArguments<Input, SpawnOptions>
  ): Promise<Ref<Messages>>
  async spawn(
    definition: AnyDefinition,
    id: string,
    options: SpawnOptions & { input?: unknown } = {},
  ): Promise<Ref> {
    checkIdentity(definition, id)
    checkKeys(options, ['input', 'supervise', 'mailbox', 'worker'], 'spawn()')
    const { worker } = options
    // Ignored without worker threads, so that a program runs unchanged with `workers: 0`.
    const isPlaced = worker !== undefined && this.workers > 0
    if (isPlaced) checkInteger(worker, 'worker', 1, this.workers)
    const workers = isPlaced ? [worker] : this.#directory.place(this.#workers.indexes, 1)
    const settings = settingsOf(definition.behavior, options)
    return this.#spawn(definition, id, settings, options.input, workers, false)
  }

  /** Starts several actors behind one ref, spread over the threads. A free member takes the next message. */
  pool<Messages, Input>(
    definition: ActorDefinition<Messages, Input>,
    id: string,
    ...options: SpawnArguments<Input, PoolOptions>
  ): Promise<Ref<Messages>>
  async pool(
    definition: AnyDefinition,
    id: string,
    options: PoolOptions & { input?: unknown } = {},
  ): Promise<Ref> {
    checkIdentity(definition, id)
    checkKeys(options, ['input', 'supervise', 'mailbox', 'size'], 'pool()')
    const { size = this.#workers.indexes.length } = options
    checkInteger(size, 'size', 1, POOL_SIZE_MAX)
    const settings = settingsOf(definition.behavior, options, 1)
    if (settings.supervise === 'stop' || settings.supervise === 'escalate')
      throw invalid(
        `The members of a pool restart or resume; with '${settings.supervise}' it would lose them.`,
      )
    const workers = this.#directory.place(this.#workers.indexes, size)
    const supervise = memberSupervise(settings.supervise)
    return this.#spawn(definition, id, { ...settings, supervise }, options.input, workers, true)
  }

  /** The living actor or pool that was spawned with this id. */
  lookup<Messages, Input>(
    definition: ActorDefinition<Messages, Input>,
    id: string,
  ): Ref<Messages> | undefined
  lookup(definition: AnyDefinition, id: string): Ref | undefined {
    checkIdentity(definition, id)
    return this.#find(definition.name, id)
  }

  /**
   * Stops an actor after the messages already sent from this thread; resolves when it has stopped. After `timeout`
   * (default: `askTimeout`) it is stopped without waiting for its handler.
   */
  async stop(
    ref: Ref<unknown>,
    options: {
      /** How long to wait for the actor's handler. The default is `askTimeout`. */
      readonly timeout?: Duration
    } = {},
  ): Promise<void> {
    const endpoint = this.#endpoint
    const { address, outlet } = endpoint.refs.partsOf(ref)
    const timeoutMs = millisOf(options.timeout ?? endpoint.askTimeoutMs, 'timeout')
    const stopped = this.terminated(ref)
    for (const { key } of address.targets) this.#directory.stopping(key)
    // Not held for the commit of a durable handler that awaits this call.
    inEmptyContext(() => outlet.stop())
    if (await isInTime(stopped, timeoutMs)) return
    for (const { worker, key } of address.targets) endpoint.notify(worker, 'kill', key)
    await stopped
  }

  /** Resolves when the actor has stopped, or the system has closed. Rejects with the signal's reason. */
  terminated(
    ref: Ref<unknown>,
    options: {
      /** Ends the wait when it aborts. */
      readonly signal?: AbortSignal
    } = {},
  ): Promise<void> {
    return new Promise((resolve, reject) => {
      const { signal } = options
      signal?.throwIfAborted()
      const { address } = this.#endpoint.refs.partsOf(ref)
      if (this.#endpoint.isClosed) return resolve()
      const abort = (): void => {
        cancel()
        reject(signal?.reason)
      }
      const cancel = this.#endpoint.watch(address, () => {
        signal?.removeEventListener('abort', abort)
        resolve()
      })
      signal?.addEventListener('abort', abort, { once: true })
    })
  }

  /**
   * Calls `listener` for each event; the returned function unsubscribes. Without a listener, failures that no asker
   * receives become process warnings.
   */
  watch(listener: (event: ActorEvent) => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  /** Ends a worker thread as a crash would, to test what survives. It restarts, and so do its actors. */
  async killWorker(worker: number): Promise<void> {
    this.checkOpen()
    if (this.workers === 0) throw invalid('The system has no worker threads.')
    checkInteger(worker, 'worker', 1, this.workers)
    await this.#workers.kill(worker)
  }

  /**
   * Lets the actors finish the messages they have, stops them, and ends the threads. What is unfinished after `timeout`
   * (default 5 s) is dropped, and counted in the event `closeTimedOut`. Idempotent.
   */
  async close(
    options: {
      /** How long to wait for actors that are still busy. `Infinity` waits for all messages. */
      readonly timeout?: Duration
    } = {},
  ): Promise<void> {
    const timeoutMs = closeTimeoutOf(
      options.timeout ?? Math.max(CLOSE_TIMEOUT_MS, this.breakpointMs),
    )
    this.#closing ??= this.#close(timeoutMs)
    await this.#closing
  }

  /** Closes the system at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** The main thread, for a subclass that offers services to the workers. */
  protected get thread(): Thread {
    return this.#endpoint
  }

  /** The first step of `close`, for a subclass whose actors never become idle by themselves. */
  protected async quiesce(): Promise<void> {}

  protected checkOpen(): void {
    if (this.#closing !== undefined) throw closedError()
  }

  async #spawn(
    definition: AnyDefinition,
    id: string,
    settings: Settings,
    given: unknown,
    workers: readonly number[],
    isPool: boolean,
  ): Promise<Ref> {
    this.checkOpen()
    const endpoint = this.#endpoint
    const directory = this.#directory
    const module = this.#workers.moduleOf(definition)
    const input = packReusable(given, endpoint.refs, 'input')
    const idOf = (member: number): string => (isPool ? `${id}#${member}` : id)
    const targets = workers.map((worker, member) => ({
      worker,
      key: actorKey(++this.#serial, definition.name, idOf(member)),
    }))
    const address = { ...addressOf(definition, id, settings, targets), isPool }
    const pool = isPool ? keyOf(address) : undefined
    const members = targets.map((target, member) => {
      const own = addressOf(definition, idOf(member), settings, [target])
      const order: SpawnOrder = { key: target.key, address: own, settings, input, module, pool }
      return { target, order }
    })
    directory.add(address)
    const starts = members.map(async ({ target, order }) => {
      let isStopped = false
      const starting = this.#workers.spawn(target.worker, order, definition)
      endpoint.watch(order.address, () => {
        isStopped = true
        directory.stopping(order.key)
      })
      await starting
      if (!isStopped) directory.started(order)
    })
    endpoint.watch(address, () => directory.remove(address))
    const failure = (await Promise.allSettled(starts)).find((each) => each.status === 'rejected')
    const ref = endpoint.refs.refOf(address)
    if (failure === undefined) return ref
    directory.remove(address)
    if (members.length > 1) await this.stop(ref)
    throw failure.reason
  }

  #find(name: string, id: string): Ref | undefined {
    const address = this.#directory.find(name, id)
    return address && this.#endpoint.refs.refOf(address)
  }

  async #close(timeoutMs: Millis): Promise<void> {
    const isDone = await isInTime(this.#stopActors(), timeoutMs)
    if (!isDone) this.emit({ type: 'closeTimedOut', timeoutMs, dropped: this.#endpoint.unfinished })
    await this.#endpoint.release()
    this.#endpoint.close()
    await this.#workers.close(!isDone)
  }

  async #stopActors(): Promise<void> {
    await this.quiesce()
    const endpoint = this.#endpoint
    const { indexes } = this.#workers
    // Messages pass between threads while they are asked, so only two equal answers in a row prove that none is left.
    for (let before = -1; !endpoint.isClosed; ) {
      const asked = indexes.map((index) => endpoint.call<Activity>(index, 'the system', 'activity'))
      const answers: Activity[] = await Promise.all(asked).catch(() => [{ isIdle: false, sent: 0 }])
      const isIdle = endpoint.channels.active.size === 0 && answers.every((each) => each.isIdle)
      const sent = answers.reduce((sum, each) => sum + each.sent, endpoint.channels.sent)
      if (isIdle && sent === before) break
      before = isIdle ? sent : -1
      if (!isIdle) await new Promise((resolve) => setTimeout(resolve, IDLE_POLL_MS))
    }
    await Promise.allSettled(indexes.map((index) => endpoint.call(index, 'the system', 'close')))
  }

  /** Tells the listeners. */
  protected emit(event: ActorEvent): void {
    const warning = this.#listeners.size === 0 ? warningOf(event) : undefined
    if (warning !== undefined) process.emitWarning(warning, 'ActorWarning')
    for (const listener of [...this.#listeners]) {
      try {
        listener(event)
      } catch (error) {
        // A listener's error must not drop the frames that arrived with the event.
        queueMicrotask(() => {
          throw error
        })
      }
    }
  }
}

/** The names of `SystemOptions`. */
export const SYSTEM_OPTIONS: readonly string[] = [
  'workers',
  'askTimeout',
  'handlerTimeout',
  'blockedTimeout',
  'resourceLimits',
]

/** The `timeout` of `close` in ms. `Infinity` is the longest time that a timer can have. */
export function closeTimeoutOf(timeout: Duration): Millis {
  return timeout === Number.POSITIVE_INFINITY ? TIMER_MS_MAX : millisOf(timeout, 'timeout')
}

/** Starts the threads of a system; each gets `data` as `Thread.data`. `seed` decides the back-offs without workers. */
export async function startParts(
  options: SystemOptions,
  data: unknown,
  seed?: string,
  inheritsPreloads = false,
  breakpointMs: Millis = breakpointAllowanceMs(),
): Promise<SystemParts> {
  const { workers: count = Math.min(availableParallelism(), DEFAULT_WORKERS_MAX) } = options
  if (isActorThread()) {
    throw new ActorError(
      'ACTOR_NOT_LOADABLE',
      'System.start() was called on a worker thread, which imports the file that defines its actors. Move the definitions to a file of their own. In a bundle of one file, put the main part in "if (!isActorThread()) { … }" (from \'actorlog/actors\').',
    )
  }
  checkInteger(count, 'workers', 0, THREADS_MAX - 1)
  const askTimeoutMs = millisOf(
    options.askTimeout ?? Math.max(ASK_TIMEOUT_MS, breakpointMs),
    'askTimeout',
  )
  const handlerTimeoutMs = millisOf(options.handlerTimeout ?? '5m', 'handlerTimeout')
  const blockedTimeoutMs = Math.min(
    TIMER_MS_MAX,
    millisOf(options.blockedTimeout ?? '10s', 'blockedTimeout'),
  )
  if (blockedTimeoutMs < BLOCKED_TIMEOUT_MS_MIN)
    throw invalid(`'blockedTimeout' must be at least ${BLOCKED_TIMEOUT_MS_MIN} ms.`)
  const { resourceLimits } = options
  if (resourceLimits !== undefined) checkResourceLimits(resourceLimits)
  const endpoint = new Endpoint(MAIN, {
    askTimeoutMs,
    isAskTimeoutSet: options.askTimeout !== undefined,
    handlerTimeoutMs,
    data,
    unfinished: createUnfinishedCounts(),
  })
  const directory = new Directory()
  const actorsOf = (worker: number): SpawnOrder[] => directory.actorsOf(worker)
  const workers =
    count === 0
      ? await startInline(endpoint, seed)
      : await WorkerThreads.start(endpoint, {
          count,
          blockedTimeoutMs,
          resourceLimits,
          actorsOf,
          inheritsPreloads,
        })
  return { endpoint, workers, directory, breakpointMs }
}

/** Waits for `work`, at most `timeoutMs`. */
async function isInTime(work: Promise<void>, timeoutMs: Millis): Promise<boolean> {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<boolean>((resolve) => {
    timer = setTimeout(resolve, Math.min(timeoutMs, TIMER_MS_MAX), false)
  })
  try {
    return await Promise.race([work.then(() => true), late])
  } finally {
    clearTimeout(timer)
  }
}
