// The system of defined actors, as the main thread uses it.

import { availableParallelism } from 'node:os'
import type { ResourceLimits } from 'node:worker_threads'
import { assert } from '@actorlog/assert'
import type { Duration, Millis } from '@actorlog/io-interfaces'
import { breakpointAllowanceMs } from '@actorlog/io-node/thread-options'
import { nextTick, queueMicrotask } from '../../core/ticks.ts'
import { ActorError } from '../../errors.ts'
// biome-ignore lint/style/noRestrictedImports: the main thread opens its doors here.
import { nodeActorDoors } from '../../threads/node-actor-doors.ts'
import { THREADS_MAX } from '../../threads/topology.ts'
import { isActorThread } from '../api/actor-thread.ts'
import { type Address, keyOf, labelOf } from '../api/address.ts'
import type { ActorEvent } from '../api/events.ts'
import { checkInteger, checkKeys, invalid, limitOf, type SpawnSettings } from '../api/options.ts'
import type { PoolRef } from '../api/pool-ref.ts'
import type { AnyMessages, Ref, Tells } from '../api/ref.ts'
import { checkNoDecider, checkResourceLimits, settingsOf } from '../api/spawn-settings.ts'
import type { ActorDetails, InspectOptions, SystemView } from '../api/view.ts'
import { checkNoAddedParts } from '../definitions/actor.ts'
import type { Broadcast } from '../definitions/broadcasts/broadcast.ts'
import {
  type ActorDefinition,
  type AnyDefinition,
  checkIdentity,
  type SpawnArguments,
} from '../definitions/definition.ts'
import type { Thread } from '../definitions/extension.ts'
import { actorKey, addressOf, checkStoredValues, outlineOf } from '../definitions/keys.ts'
import type { FunctionsOf } from '../definitions/plain-module.ts'
import { closedError } from '../delivery/open-asks.ts'
import { behindMessages } from '../delivery/watches.ts'
import type { ImportListener, ImportWatch } from '../imports/recovery.ts'
import { OTHER_DEFINITION, type Source } from '../imports/source.ts'
import {
  checkInterceptors,
  type Intercepted,
  type Interceptor,
} from '../interceptors/interceptor.ts'
import type { Host, SpawnOrder } from '../life/host.ts'
import * as attachments from '../life/on-demand.ts'
import { type SimulatedTime, simulatedDoors } from '../scheduling/simulated-doors.ts'
import { settlesWithin, TIMER_MS_MAX, TimeLimit } from '../scheduling/time-limit.ts'
import { checkProviders, type ServiceProvider } from '../services/service.ts'
import { serviceSettingsOf } from '../services/thread-services.ts'
import { Endpoint, MAIN, REPORT } from '../thread/endpoint.ts'
import { chosenThreadOf } from '../thread/near.ts'
import * as channels from '../thread/on-demand.ts'
import { ThreadTable } from '../transport/thread-table.ts'
import { packReusable, unpack } from '../values/packed.ts'
import { type Thrown, unpackThrown } from '../values/thrown.ts'
import type { CallerThreadRules } from './caller-thread.ts'
import type { Closing } from './closing/closing.ts'
import type { ClosingParts } from './closing/closing-threads.ts'
import type { Directory } from './directory.ts'
import * as onDemand from './on-demand.ts'
import type { Blueprint, Placement } from './placement.ts'
import type { ModulePoolOptions, PoolOptions } from './pools/pool-options.ts'
import type { Pools } from './pools/pools.ts'
import * as view from './view/on-demand.ts'
import type { SystemReader } from './view/system-reader.ts'
import type { Warnings } from './warnings.ts'
import type { Workers } from './workers.ts'

/** Options of `System.start`. */
export interface PlainSystemOptions extends Intercepted {
  /** The number of worker threads; 0 runs the actors on the caller's thread. Default: one per core, at most 8. */
  readonly workers?: number
  /**
   * The timeout of asks, or `Infinity`. Default 30 s, in which a pool does not count the queue while it makes progress.
   */
  readonly askTimeout?: Duration
  /**
   * An async handler or hook that has not settled after this time fails its actor. One that computes for so long
   * without yielding ends its worker thread. It may be `Infinity`. Default 5 min.
   */
  readonly handlerTimeout?: Duration
  /**
   * A worker whose event loop is blocked for this long is restarted. It may be `Infinity`. By default, an entity, a
   * processor or a workflow may block for 10 s, and any other handler for `handlerTimeout`.
   */
  readonly blockedTimeout?: Duration
  /**
   * The limits of each worker thread, as for Node's `Worker`. A thread that exceeds its heap is restarted. Buffers do
   * not count, and `maxYoungGenerationSizeMb` is 48 by default.
   */
  readonly resourceLimits?: ResourceLimits
  /** What stands behind the services that definitions declare, such as `[Bank.withSettings({ url })]`. */
  readonly services?: readonly ServiceProvider[]
  /**
   * Definitions that are the same as the export of their `module`, although other code has made them, as in another
   * bundle. Worker threads run that export in their place, so never list a definition that has a fake.
   */
  readonly sameAsExport?: readonly (AnyDefinition | Interceptor)[]
  /**
   * How the hooks `stop` run at `close`. By default, definitions take turns, the latest first. With `'reverse'`, each
   * actor or pool has a turn of its own, which takes longer. With `'together'`, all share one turn, so a hook can use
   * no actor that has a hook too.
   */
  readonly stopOrder?: 'together' | 'reverse'
}

/** Options of `system.spawn`. */
export interface SpawnOptions extends SpawnSettings {
  /** The worker thread, from 1, or 0 for your own thread. Default: the worker with the fewest actors. */
  readonly worker?: number
  /** In place of `worker`: the thread of this actor, where messages between the two cost least. */
  readonly near?: Ref<unknown>
}

/** The parts of a started system. */
export interface SystemParts {
  readonly endpoint: Endpoint
  readonly workers: Workers
  /** The caller's thread. Without worker threads it is `workers`. */
  readonly inline: Workers
  readonly rules: CallerThreadRules
  readonly directory: Directory
  /** The least of the default timeouts, so that a thread may stand at a breakpoint. */
  readonly breakpointMs: Millis
  readonly stopOrder: PlainSystemOptions['stopOrder']
}

/** Only a worker waits with these, since a test may reset its modules or mock `fs` before it starts a system. */
const hosting: typeof onDemand = isActorThread()
  ? onDemand
  : {
      CallerThreadRules: onDemand.CallerThreadRules,
      Closing: onDemand.Closing,
      Directory: onDemand.Directory,
      Pools: onDemand.Pools,
      RecentFailures: onDemand.RecentFailures,
      Warnings: onDemand.Warnings,
      WorkerThreads: onDemand.WorkerThreads,
      startInline: onDemand.startInline,
    }
if (!isActorThread()) {
  Reflect.get(channels, 'MailboxChannel')
  Reflect.get(attachments, 'ActorWatches')
}

const DEFAULT_WORKERS_MAX = 8
const BLOCKED_TIMEOUT_MS_MIN = 100
const ASK_TIMEOUT_MS = 30_000
const CLOSE_TIMEOUT_MS = 5000
const SPAWNS_PER_FLUSH = 64

/** Plain actors and the threads they run on. Leaving an `await using` block closes it. */
export class PlainSystem implements AsyncDisposable {
  readonly #endpoint: Endpoint
  readonly #workers: Workers
  readonly #inline: Workers
  readonly #rules: CallerThreadRules
  readonly #directory: Directory
  /** The least of the default timeouts, so that a thread may stand at a breakpoint. */
  protected readonly breakpointMs: Millis
  readonly #listeners = new Set<(event: ActorEvent) => void>()
  readonly #warnings: Warnings
  readonly #failures = new hosting.RecentFailures()
  #reader: SystemReader | undefined
  readonly #stopOrder: SystemParts['stopOrder']
  #serial = 0
  #spawnsInTick = 0
  #mayHaveUnsentOrders = false
  #hasSpawnedInline = false
  #pools: Pools | undefined
  #closing: { readonly done: Promise<void>; readonly closing: Closing } | undefined

  /** Resolves when all worker threads are running. */
  static async start(options: PlainSystemOptions = {}): Promise<PlainSystem> {
    checkKeys(options, SYSTEM_OPTIONS, 'System.start()')
    return new PlainSystem(await startParts(options))
  }

  protected constructor({
    endpoint,
    workers,
    inline,
    rules,
    directory,
    breakpointMs,
    stopOrder,
  }: SystemParts) {
    this.breakpointMs = breakpointMs
    this.#endpoint = endpoint
    this.#warnings = new hosting.Warnings(endpoint.doors)
    this.#workers = workers
    this.#inline = inline
    this.#rules = rules
    this.#directory = directory
    this.#stopOrder = stopOrder
    endpoint.watches.onTerminated = (key) => this.#freePlaces(directory.ended(key))
    endpoint.refs.stop = (ref) => this.stop(ref)
    endpoint.serve('reserveForKeys', (_, name: string) => directory.reserveForKeys(name))
    endpoint.serve('lookup', (_, name: string, id: string) => this.#find(name, id))
    endpoint.serve(REPORT, (_, event: ActorEvent) => {
      if (!('error' in event)) return this.emit(event)
      return this.emit({ ...event, error: unpackThrown(event.error as Thrown, endpoint.refs) })
    })
  }

  /** The number of worker threads, without those that pools have for themselves. */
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
    checkKeys(options, ['input', 'supervise', 'mailbox', 'worker', 'near'], 'spawn()')
    checkNoDecider(options)
    const worker = chosenThreadOf(this.#endpoint, options)
    const settings = settingsOf(definition.behavior, options)
    if (worker === MAIN) {
      this.checkServices(definition)
      const onMain = { id, settings, workers: [MAIN], isPool: false }
      return this.#spawn(this.#blueprintOf(definition, this.#inline), onMain, options.input)
    }
    // Ignored without worker threads, so that a program runs unchanged with `workers: 0`.
    const isPlaced = worker !== undefined && this.#hostsOf(definition) !== this.#inline
    if (isPlaced) checkInteger(worker, 'worker', 0, this.workers)
    const retried = this.#retryImport(definition)
    const source = this.#sourceOf(definition)
    // A thread that has the definition can take the actor at once.
    if (retried !== undefined && (isPlaced || !this.#workers.imports?.isLoaded(source)))
      await retried
    // Another spawn may have shown meanwhile that no worker thread has this definition.
    const hosts = this.#hostsOf(definition)
    const workers = isPlaced && hosts !== this.#inline ? [worker] : this.#place(hosts, source, 1)
    const placement = { id, settings, workers, isPool: false }
    return this.#spawn(this.#blueprintOf(definition), placement, options.input)
  }

  /**
   * Runs the functions that a module exports on the threads. A free member takes the next call.
   *
   * @example
   * ```ts
   * await using system = await System.start()
   * const pool = await system.pool(new URL('./work.js', import.meta.url))
   * ```
   */
  pool<Module = AnyMessages>(
    module: URL | string,
    options?: ModulePoolOptions,
  ): Promise<PoolRef<FunctionsOf<Module>>>
  /** Starts several actors behind one ref, spread over the threads. A free member takes the next message. */
  pool<Messages, Input>(
    definition: ActorDefinition<Messages, Input>,
    id: string,
    ...options: SpawnArguments<Input, PoolOptions>
  ): Promise<PoolRef<Messages>>
  async pool(
    source: AnyDefinition | URL | string,
    idOrOptions?: string | ModulePoolOptions,
    options: PoolOptions & { input?: unknown } = {},
  ): Promise<Ref> {
    const pools = this.#openPools()
    if (typeof source !== 'string' && !(source instanceof URL))
      return pools.ofDefinition(source, typeof idOrOptions === 'string' ? idOrOptions : '', options)
    const given = typeof idOrOptions === 'string' ? { ...options, id: idOrOptions } : idOrOptions
    return pools.ofModule(String(source), given ?? {})
  }

  #openPools(): Pools {
    this.#pools ??= new hosting.Pools({
      workers: this.#workers,
      inline: this.#inline,
      rules: this.#rules,
      checkOpen: () => this.checkOpen(),
      hostsOf: (definition) => this.#hostsOf(definition),
      sourceOf: (definition) => this.#sourceOf(definition),
      blueprintOf: (definition) => this.#blueprintOf(definition),
      place: (hosts, source, count) => this.#place(hosts, source, count),
      spawn: (blueprint, placement, input) => this.#spawn(blueprint, placement, input),
    })
    return this.#pools
  }

  #hostsOf(definition: AnyDefinition): Workers {
    return this.#rules.keeps(definition) ? this.#inline : this.#workers
  }

  #place({ indexes, imports }: Workers, source: Source, count: number): number[] {
    return this.#directory.place(imports?.suitable(indexes, source) ?? indexes, count)
  }

  /**
   * The actor with this key. Its first message starts it, on a thread that the key decides.
   *
   * @example
   * ```ts
   * const room = actor('room', { idleTimeout: '5m', state: () => ({ n: 0 }), on: { enter: (state) => ++state.n } })
   * await using system = await System.start({ workers: 0 })
   * console.log(await system.actor(room, 'lobby').ask.enter())
   * ```
   */
  actor<Messages>(definition: ActorDefinition<Messages>, key: string): Ref<Messages> {
    const ref = this.#host.actor(definition, key)
    if (definition.openJournal !== undefined) this.#directory.reserveForKeys(definition.name)
    if (this.#directory.find(definition.name, key) === undefined) return ref
    const text = `${labelOf(ref)} was spawned, and an actor by key would be a second one. Use system.lookup(), or leave out the spawn.`
    throw new ActorError('ACTOR_NAME_TAKEN', text)
  }

  /** Sends to each actor that has subscribed with this key: `system.publish(chat, 'lobby').said(text)`. */
  publish<Messages>(broadcast: Broadcast<Messages>, key?: string): Tells<Messages> {
    return this.#host.publish(broadcast, key)
  }

  /** The living actor or pool that was spawned with this id. It finds no child, and no pool of a plain module. */
  lookup<Messages, Input>(
    definition: ActorDefinition<Messages, Input>,
    id: string,
  ): Ref<Messages> | undefined
  lookup(definition: AnyDefinition, id: string): Ref | undefined {
    checkIdentity(definition, id)
    return this.#find(definition.name, id)
  }

  /**
   * Stops an actor after the messages already sent from this thread; resolves when it has stopped. After `timeout` it
   * is stopped without waiting for its handler or its hook `stop`. If its thread stays blocked for 10 s, and has other
   * plain actors, a call with a `timeout` rejects with ACTOR_HANDLER_TIMEOUT.
   */
  async stop(
    ref: Ref<unknown>,
    options: {
      /** How long to wait for the actor and its children, or `Infinity`. By default, each message has `askTimeout`. */
      readonly timeout?: Duration
    } = {},
  ): Promise<void> {
    const endpoint = this.#endpoint
    const { address } = endpoint.refs.partsOf(ref)
    const timeoutMs = limitOf(options.timeout ?? endpoint.askTimeoutMs, 'timeout')
    if (endpoint.isClosed) return
    for (const { key } of address.targets) this.#directory.stopping(key)
    const stopped = this.#host.stopAndWait(ref)
    const limit = new TimeLimit(
      endpoint.doors,
      timeoutMs,
      options.timeout === undefined ? () => this.#leftForMessage(address, timeoutMs) : undefined,
    )
    const isInTime = await limit.allows(stopped)
    limit.end()
    if (isInTime) return
    for (const { worker, key } of address.targets) endpoint.notify(worker, 'kill', key)
    await new Promise<void>((resolve, reject) => {
      void stopped.then(resolve)
      this.#workers.blocked?.forceStop(address, stopped, () => {
        if (options.timeout === undefined) return
        const text = `${labelOf(address)} stops only when its blocked worker thread goes on. To end that thread, with the states of its other actors, call system.killWorker().`
        reject(new ActorError('ACTOR_HANDLER_TIMEOUT', text, { outcome: 'unknown' }))
      })
    })
  }

  /** Only so many messages are ahead of a stop, so an actor that keeps taking messages will reach it. */
  async #leftForMessage({ targets }: Address, timeoutMs: Millis): Promise<Millis> {
    const endpoint = this.#endpoint
    let latest = Number.NEGATIVE_INFINITY
    const asked = targets.map(async ({ worker, key }) => {
      const takenAt = await endpoint.call<Millis>(worker, 'the system', 'lastTakenAt', key)
      latest = Math.max(latest, takenAt)
    })
    await settlesWithin(endpoint.doors, timeoutMs, Promise.allSettled(asked))
    return latest + timeoutMs - endpoint.clock.now()
  }

  /**
   * Resolves when the actor has stopped and its messages have reached their mailboxes, or when the system has closed.
   * Rejects with the signal's reason.
   */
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
      const cancel = this.#endpoint.watches.add(
        address,
        () => {
          signal?.removeEventListener('abort', abort)
          resolve()
        },
        (listener) => behindMessages(this.#endpoint, undefined, listener),
      )
      signal?.addEventListener('abort', abort, { once: true })
    })
  }

  /**
   * Calls `listener` for each event; the returned function ends that, as does the end of a `using` block. Without a
   * listener, dropped tells, lost states and failures that no asker receives become process warnings.
   */
  watch(listener: (event: ActorEvent) => void): (() => void) & Disposable {
    if (typeof listener !== 'function')
      throw invalid('watch() takes a function, which gets each event.')
    this.#listeners.add(listener)
    const end = (): void => void this.#listeners.delete(listener)
    return Object.assign(end, { [Symbol.dispose]: end })
  }

  /**
   * A view of the threads, definitions, pools and top actors. It answers while a worker thread is blocked.
   *
   * @example
   * ```ts
   * await using system = await System.start()
   * const { actors } = await system.inspect({ by: 'waiting', top: 5 })
   * ```
   */
  async inspect(options: InspectOptions = {}): Promise<SystemView> {
    const seen = await this.#openReader().view(options)
    if (this.#closing === undefined) return seen
    const reason = `The system is ${this.#endpoint.isClosed ? 'closed' : 'closing'}.`
    return { ...seen, isReady: false, reason }
  }

  /** One actor of a view, by its `key`. Undefined if it has stopped, or if its thread cannot be read. */
  async inspectActor(
    key: string,
    options: {
      /** Adds its state, as text. */
      readonly state?: boolean
    } = {},
  ): Promise<ActorDetails | undefined> {
    if (typeof key !== 'string')
      throw invalid("inspectActor() takes the 'key' of an actor in a view.")
    checkKeys(options, ['state'], 'inspectActor()')
    return await this.#openReader().actor(key, options.state === true)
  }

  get #host(): Host {
    const { host } = this.#inline
    assert(host !== undefined, "the caller's thread has a host")
    return host
  }

  #openReader(): SystemReader {
    const host = this.#host
    const parts = { workers: this.#workers, directory: this.#directory, failures: this.#failures }
    this.#reader ??= new view.SystemReader({ host, ...parts })
    return this.#reader
  }

  /** Ends a worker thread as a crash would, to test what survives. It restarts, and so do its actors. */
  async killWorker(worker: number): Promise<void> {
    this.checkOpen()
    if (this.workers === 0) throw invalid('The system has no worker threads.')
    if (this.#workers.poolThreads?.poolOf(worker) === undefined)
      checkInteger(worker, 'worker', 1, this.workers)
    await this.#workers.kill(worker)
  }

  /**
   * Lets the actors finish the messages they have, and those that these pass on, as long as one finishes every 5 s.
   * Then it runs their hooks `stop` in turns, and ends the threads.
   * What is unfinished is dropped, and counted in the event `closeTimedOut`.
   * A second call waits for the first; if it has a `timeout`, it shortens the wait to that.
   */
  async close(
    options: {
      /** A hard limit for the messages, and again for the hooks. `Infinity` waits for all messages. */
      readonly timeout?: Duration
    } = {},
  ): Promise<void> {
    const { timeout } = options
    const timeoutMs = timeout === undefined ? undefined : closeTimeoutOf(timeout)
    if (this.#closing === undefined) {
      const closing = new hosting.Closing(this.#closingParts, this.defaultCloseTimeoutMs, timeoutMs)
      this.#closing = { closing, done: this.#close(closing) }
    } else if (timeoutMs !== undefined) this.#closing.closing.time.limit(timeoutMs)
    await this.#closing.done
  }

  /** Closes the system at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** The main thread, for a subclass that offers services to the workers. */
  protected get thread(): Thread {
    return this.#endpoint
  }

  protected get defaultCloseTimeoutMs(): Millis {
    return Math.max(CLOSE_TIMEOUT_MS, this.breakpointMs)
  }

  /** The first step of `close`, for a subclass whose actors never become idle by themselves. */
  protected async quiesce(_timeoutMs: Millis): Promise<void> {}

  /** After the last handler and hook of `close`, for a subclass that stores messages. */
  protected async flushTells(): Promise<void> {}

  protected checkOpen(): void {
    if (this.#closing !== undefined) throw closedError()
  }

  /** Throws if the system lacks a service that the definition declares. */
  protected checkServices(definition: AnyDefinition): void {
    this.#hostsOf(definition)
  }

  /** Undefined on the caller's thread, where no definition is imported. */
  protected watchImport(
    definition: AnyDefinition,
    listener: ImportListener,
  ): ImportWatch | undefined {
    return this.#hostsOf(definition).imports?.watch(this.#sourceOf(definition), listener)
  }

  /** Undefined if nothing is to be awaited, so that an actor can be looked up as soon as its spawn is called. */
  #retryImport(definition: AnyDefinition): Promise<unknown> | undefined {
    this.checkOpen()
    return this.#hostsOf(definition).imports?.retry(this.#sourceOf(definition))
  }

  #sourceOf(definition: AnyDefinition): Source {
    const module = this.#hostsOf(definition).moduleOf(definition) ?? ''
    return { module, name: definition.name, isPlainModule: false }
  }

  #blueprintOf(definition: AnyDefinition, hosts = this.#hostsOf(definition)): Blueprint {
    this.checkOpen()
    checkNoAddedParts(definition)
    return { outline: outlineOf(definition), module: hosts.moduleOf(definition), definition }
  }

  async #spawn(blueprint: Blueprint, placement: Placement, given?: unknown): Promise<Ref> {
    this.checkOpen()
    const endpoint = this.#endpoint
    const directory = this.#directory
    const { outline, module, definition } = blueprint
    const { name } = outline
    const { id, settings, workers, isPool, jobTimeoutMs } = placement
    this.#hasSpawnedInline ||= workers.includes(MAIN)
    if (definition?.openJournal !== undefined) checkStoredValues([given], "'input'")
    const input = packReusable(given, endpoint.refs, 'input')
    if (Number.isFinite(jobTimeoutMs) && workers.includes(MAIN) && this.workers > 0)
      process.emitWarning(
        `The pool '${name}' runs on the caller's thread, where 'jobTimeout' cannot end a job that never yields.`,
        'ActorWarning',
      )
    const idOf = (member: number): string => (isPool ? `${id}#${member}` : id)
    const targets = workers.map((worker, member) => ({
      worker,
      key: actorKey(++this.#serial, name, idOf(member)),
    }))
    const single = addressOf(outline, id, settings, targets)
    const address = isPool
      ? { ...single, isPool, ...(jobTimeoutMs !== undefined && { jobTimeoutMs }) }
      : single
    directory.add(address)
    const starts = targets.map((target, member) =>
      this.#start(target.worker, definition, {
        key: target.key,
        address: isPool
          ? { ...address, id: idOf(member), isPool: false, isMember: true, targets: [target] }
          : address,
        settings,
        input,
        module,
        isPlainModule: definition === undefined,
        pool: isPool ? keyOf(address) : undefined,
        signature:
          target.worker === MAIN ? undefined : definition && this.#rules.signatureOf(definition),
      }),
    )
    if (workers.some((worker) => worker !== MAIN)) this.#sendOrdersSoon()
    const failure = isPool ? (await Promise.all(starts)).find(Boolean) : await starts[0]
    const ref = endpoint.refs.refOf(address)
    if (failure === undefined) return ref
    directory.remove(address)
    if (targets.length > 1) await this.stop(ref)
    this.#freePlaces(address)
    if (definition === undefined || Object(failure.reason).cause !== OTHER_DEFINITION)
      throw failure.reason
    this.#rules.notExported(definition)
    const onMain = { ...placement, workers: workers.map(() => MAIN) }
    return this.#spawn(blueprint, onMain, unpack(input, endpoint.refs))
  }

  /** The orders of a loop of spawns share a batch, but a lone one must not wait for what its caller does next. */
  #sendOrdersSoon(): void {
    if (this.#spawnsInTick === 0)
      nextTick(() => {
        this.#spawnsInTick = 0
      })
    this.#mayHaveUnsentOrders = true
    if (this.#spawnsInTick++ % SPAWNS_PER_FLUSH === 0) this.#sendOrders()
  }

  #sendOrders(): void {
    this.#mayHaveUnsentOrders = false
    this.#endpoint.peers.flush()
  }

  /** Resolves with the failure, if there is one. */
  #start(
    worker: number,
    definition: AnyDefinition | undefined,
    order: SpawnOrder,
  ): Promise<{ readonly reason: unknown } | undefined> {
    const hosts = worker === MAIN ? this.#inline : this.#workers
    return hosts.spawn(worker, order, definition).then(
      () => (worker === MAIN ? undefined : void this.#directory.started(order)),
      (reason: unknown) => ({ reason }),
    )
  }

  #freePlaces(ended: Address | undefined): void {
    for (const { worker } of ended?.targets ?? []) this.#workers.imports?.actorEnded(worker)
    if (ended?.isPool === true) this.#workers.poolThreads?.poolEnded(ended)
  }

  #find(name: string, id: string): Ref | undefined {
    if (this.#endpoint.isClosed) return undefined
    // An actor's thread must have its order before another thread has its ref.
    if (this.#mayHaveUnsentOrders) this.#sendOrders()
    const address = this.#directory.find(name, id)
    return address && this.#endpoint.refs.refOf(address)
  }

  get #closingParts(): ClosingParts {
    return {
      endpoint: this.#endpoint,
      workers: this.#workers,
      inline: this.#inline,
      directory: this.#directory,
      stopOrder: this.#stopOrder,
      flushTells: () => this.flushTells(),
      hasSpawnedInline: () =>
        this.#hasSpawnedInline || (this.#host.keyed ?? this.#host.remoteParents) !== undefined,
      quiesce: (timeoutMs) => this.quiesce(timeoutMs),
    }
  }

  async #close(closing: Closing): Promise<void> {
    const cutShort = await closing.run()
    if (cutShort !== undefined) this.emit(cutShort)
    this.#warnings.flush()
    // Node prints a warning in the next tick, and the caller may end the process at once.
    await new Promise<void>((resolve) => nextTick(resolve))
  }

  /** Tells the listeners. */
  protected emit(event: ActorEvent): void {
    if (event.type === 'actorFailed') {
      const { name, id, handler: message, error } = event
      this.#failures.add({ name, id, message, error, at: this.#endpoint.clock.timestamp() })
    }
    if (this.#listeners.size === 0) this.#warnings.add(event)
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
  'services',
  'interceptors',
  'sameAsExport',
  'stopOrder',
]

/** The `timeout` of `close` in ms. `Infinity` is the longest time that a timer can have. */
function closeTimeoutOf(timeout: Duration): Millis {
  return Math.min(TIMER_MS_MAX, limitOf(timeout, 'timeout'))
}

/** What a package above the runtime gives its system. */
interface Surroundings {
  /** Each thread gets it as `Thread.data`. */
  readonly data?: unknown
  /** Decides the back-offs without workers. */
  readonly seed?: string | undefined
  readonly inheritsPreloads?: boolean
  readonly breakpointMs?: Millis | undefined
  /** The time of a system without workers. Threads compare their deadlines, and can share only the real clock. */
  readonly time?: SimulatedTime | undefined
}

/** Starts the threads of a system. */
export async function startParts(
  options: PlainSystemOptions,
  {
    data,
    seed,
    inheritsPreloads = false,
    breakpointMs = breakpointAllowanceMs(),
    time,
  }: Surroundings = {},
): Promise<SystemParts> {
  const { workers: count = Math.min(availableParallelism(), DEFAULT_WORKERS_MAX) } = options
  if (isActorThread()) {
    throw new ActorError(
      'ACTOR_NOT_LOADABLE',
      'System.start() was called on a worker thread, which imports the file that defines its actors. Move the definitions to a file of their own. In a bundle of one file, put the main part in "if (!isActorThread()) { … }" (from \'actorlog/actors\').',
    )
  }
  checkInteger(count, 'workers', 0, THREADS_MAX - 1)
  const askTimeoutMs = limitOf(
    options.askTimeout ?? Math.max(ASK_TIMEOUT_MS, breakpointMs),
    'askTimeout',
  )
  const handlerTimeoutMs = limitOf(options.handlerTimeout ?? '5m', 'handlerTimeout')
  const blockedTimeoutMs =
    options.blockedTimeout === undefined
      ? undefined
      : Math.min(TIMER_MS_MAX, limitOf(options.blockedTimeout, 'blockedTimeout'))
  if (blockedTimeoutMs !== undefined && blockedTimeoutMs < BLOCKED_TIMEOUT_MS_MIN)
    throw invalid(`'blockedTimeout' must be at least ${BLOCKED_TIMEOUT_MS_MIN} ms.`)
  const { resourceLimits, services = [], interceptors = [], stopOrder } = options
  if (stopOrder !== undefined && stopOrder !== 'together' && stopOrder !== 'reverse')
    throw invalid("'stopOrder' takes 'together' or 'reverse'.")
  checkProviders(services)
  checkInterceptors(options, 'system')
  const rules = new hosting.CallerThreadRules(services, options.sameAsExport ?? [])
  if (resourceLimits !== undefined) checkResourceLimits(resourceLimits)
  const shared = {
    workers: count,
    valueServices: services.flatMap(({ service, source }) =>
      'value' in source ? service.name : [],
    ),
    sameAsExport: rules.declaredNames,
    askTimeoutMs,
    isAskTimeoutSet: options.askTimeout !== undefined,
    handlerTimeoutMs,
    data,
    serviceSettings: serviceSettingsOf(services),
    interceptorSources: count === 0 ? [] : interceptors.map((each) => rules.sourceOf(each)),
    table: ThreadTable.allocate(),
  }
  const doors = time === undefined || count > 0 ? nodeActorDoors() : simulatedDoors(time)
  const endpoint = new Endpoint(MAIN, shared, doors)
  const directory = new hosting.Directory()
  endpoint.userServices.takeValues(services)
  if (interceptors.length > 0) endpoint.interceptors = [...interceptors]
  // The threads first, so that they load their code while this thread sets itself up.
  const starting =
    count === 0
      ? undefined
      : hosting.WorkerThreads.start(endpoint, {
          count,
          blockedTimeoutMs,
          resourceLimits,
          directory,
          isDebugged: breakpointMs > 0,
          inheritsPreloads,
        })
  const inline = hosting.startInline(endpoint, rules, seed)
  const workers = (await starting) ?? inline
  return { endpoint, workers, inline, rules, directory, breakpointMs, stopOrder }
}
