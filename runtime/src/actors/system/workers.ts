// Where a system's actors run: on worker threads, which restart when they die, or on the main thread alone.

import type { ResourceLimits } from 'node:worker_threads'
import type { Millis } from '@actorlog/io-interfaces'
import { messageOf } from '@actorlog/io-node/errors'
import { createStateWord } from 'sharedarraybuffer-ringbuffer'
import type { DoorTimer } from '../../actor-doors.ts'
import { RandomKey } from '../../random/keyed-random.ts'
import type { SystemEvent } from '../../system.ts'
import { ownFile } from '../../threads/own-files.ts'
import { PollLoop } from '../../threads/poll-loop.ts'
import type { ThreadOptions } from '../../threads/supervisor.ts'
import { ThreadSystem } from '../../threads/thread-system.ts'
import type { Blocker } from '../api/view.ts'
import type { AnyDefinition } from '../definitions/definition.ts'
import { DeathRecord } from '../definitions/fatal-calls.ts'
import { contentsOf, type ModuleContents } from '../definitions/plain-module.ts'
import { importLimitOf } from '../imports/importer.ts'
import { DefinitionLoader, moduleUrlOf } from '../imports/load-definition.ts'
import * as onMain from '../imports/on-main/on-demand.ts'
import { ImportRecovery } from '../imports/recovery.ts'
import {
  type ImportReport,
  plainSourceOf,
  type Source,
  sourceKey,
  sourceOf,
} from '../imports/source.ts'
import { type TrialOptions, tryImport } from '../imports/trial.ts'
import { type Definitions, Host, type SpawnOrder } from '../life/host.ts'
import type { Kept } from '../life/kept.ts'
import { inEmptyContext } from '../scheduling/async-context.ts'
import { TIMER_MS_MAX } from '../scheduling/time-limit.ts'
import { type Endpoint, MAIN } from '../thread/endpoint.ts'
import { withDeadline } from '../thread/handler-deadline.ts'
import { type Route, routesBetween, type ThreadStart } from '../transport/frame-link.ts'
import { WATCH } from '../transport/frames.ts'
import { codeOf, packThrown, unpackThrown } from '../values/thrown.ts'
import { transfer } from '../values/transfer.ts'
import { BLOCKED_MS, type BlockedEvent, BlockedThreads } from './blocked-threads.ts'
import { Blockers } from './blockers.ts'
import type { CallerThreadRules } from './caller-thread.ts'
import { serveClosing } from './closing/thread-closing.ts'
import type { Directory } from './directory.ts'
import { JobWatchdog } from './job-watchdog.ts'
import { type InheritedOptions, inheritedOptions } from './node-options.ts'
import * as pools from './pools/on-demand.ts'
import type { PoolThreads } from './pools/pool-threads.ts'
import { kinds, router } from './router.ts'
import { SpawnOrders } from './spawn-orders.ts'

/** Frames have rings of their own, so the runtime's rings and arenas stay empty. */
const UNUSED_BYTES = 4096
/** A worker that loads its modules would take a core from the first messages. */
const SPARE_DELAY_MS = 1000
const IMPORT_PATIENCE_MS = 10_000
/** How long the actors of a thread that is to be replaced may take to finish their messages. */
const RETIRE_MS = 10_000
const REPLACED = 'it was replaced, since Node lets only a new thread repeat a failed import'
const ENDED = 'its pool no longer needed it'
const RESTART = { onDeath: 'restart', backoffMsMin: 10, backoffMsMax: 1000, quietMs: 5000 } as const

/** What the event `workerDied` says of a thread's work. */
type Losses = Blocker & { readonly actors: number; readonly unfinished: number }

/** The threads that host actors. */
export interface Workers {
  /** Without the threads that pools have for themselves. */
  readonly indexes: readonly number[]
  /** Undefined until a pool has asked for threads. */
  readonly poolThreads?: PoolThreads | undefined
  /** Undefined without worker threads. */
  openPoolThreads?(): PoolThreads
  /** Only the caller's thread has it. */
  readonly host?: Host
  readonly imports?: ImportRecovery
  /** What a thread imports to get the definition; throws if it could not. */
  moduleOf(definition: AnyDefinition): string | undefined
  /** What a plain module exports. */
  contentsOf(module: string): Promise<ModuleContents>
  /** `definition` is undefined for a plain module. */
  spawn(worker: number, order: SpawnOrder, definition: AnyDefinition | undefined): Promise<void>
  kill(worker: number): Promise<void>
  isUp(worker: number): boolean
  /** Undefined without worker threads. */
  readonly blocked?: BlockedThreads
  /** Once `cutOff` has resolved, no thread is waited for, as it may not answer. */
  close(cutOff?: Promise<void>): Promise<void>
}

/** Runs the actors on the caller's thread. */
export function startInline(
  endpoint: Endpoint,
  rules: CallerThreadRules,
  seed: string | undefined,
): Workers {
  const loader = new DefinitionLoader(undefined, endpoint.userServices)
  const opened = async (definition: AnyDefinition): Promise<AnyDefinition> => {
    const { name, behavior } = definition
    const limit = { asks: endpoint.asks, handlerTimeoutMs: importLimitOf(endpoint) }
    await withDeadline(limit, `open the services of ${name}`, endpoint.userServices.open(behavior))
    return definition
  }
  const load: Definitions['load'] = (wanted, given) => {
    if (wanted.isPlainModule) return loader.load(sourceOf(wanted))
    if (given === undefined) return onMain.importOnMain(endpoint.doors, loader, wanted).then(opened)
    return given.behavior.services?.length ? opened(given) : given
  }
  const host = new Host(endpoint, RandomKey.ofSeed(seed ?? Math.random()).stream(), {
    moduleOf: moduleUrlOf,
    checkServices: (definition) => void rules.keeps(definition),
    signatureOf: (definition) => rules.signatureOf(definition),
    load,
  })
  serveClosing(host)
  return {
    indexes: [MAIN],
    host,
    moduleOf: () => undefined,
    contentsOf: async (module) => contentsOf(await loader.load(plainSourceOf(module))),
    spawn: (_, order, definition) => host.spawn(order, load(order, definition)),
    kill: async () => {},
    isUp: () => true,
    close: async () => inEmptyContext(() => host.killAll()),
  }
}

/** Options of `WorkerThreads.start`. */
export interface WorkerThreadsOptions {
  readonly count: number
  /** Undefined unless the user has set it. */
  readonly blockedTimeoutMs: Millis | undefined
  readonly resourceLimits: ResourceLimits | undefined
  /** The threads run all modules of the process's `--import` and `--require`, and not only the loaders. */
  readonly inheritsPreloads: boolean
  /** Has the actors that a restarted thread starts with. */
  readonly directory: Directory
  /** A thread may stand at a breakpoint, so no `jobTimeout` ends it. */
  readonly isDebugged: boolean
}

/** Worker threads, each with a router. */
export class WorkerThreads implements Workers {
  readonly indexes: readonly number[]
  readonly #endpoint: Endpoint
  readonly #system: ThreadSystem
  readonly #options: WorkerThreadsOptions
  readonly #main: ThreadStart = { index: MAIN, generation: 1, word: createStateWord() }
  readonly #loop: PollLoop
  readonly #orders: SpawnOrders
  readonly #watchdog: JobWatchdog
  readonly blocked: BlockedThreads
  readonly #blockers: Blockers
  readonly imports: ImportRecovery
  readonly #tsx: string | undefined
  /** The threads that were told to end, until they have. */
  readonly #retiring = new Map<number, { readonly ended: Promise<void>; end(): void }>()
  readonly #generations = new Map<number, number>()
  /** The threads that are up. */
  readonly #starts = new Map<number, ThreadStart>()
  readonly #deaths: Map<number, DeathRecord>
  poolThreads: PoolThreads | undefined
  readonly #unwatch: () => void

  static async start(endpoint: Endpoint, options: WorkerThreadsOptions): Promise<WorkerThreads> {
    const inherited = inheritedOptions(options.inheritsPreloads)
    try {
      return await WorkerThreads.#start(endpoint, options, inherited)
    } catch (error) {
      if (inherited.preloads.length === 0) throw error
      // A preload may do what only the main thread can, such as `process.chdir`.
      const workers = await WorkerThreads.#start(endpoint, options, { ...inherited, preloads: [] })
      const cause = messageOf(error)
      process.emitWarning(
        `The worker threads run without the modules of --import and --require, as they could not start with them: ${cause}`,
        'ActorWarning',
      )
      return workers
    }
  }

  static async #start(
    endpoint: Endpoint,
    options: WorkerThreadsOptions,
    { flags, preloads, tsx }: InheritedOptions,
  ): Promise<WorkerThreads> {
    const { resourceLimits } = options
    const execArgv = [...flags, ...preloads]
    const blockers = new Blockers(endpoint)
    const { table, clock, handlerTimeoutMs } = endpoint
    const report = (event: BlockedEvent): void => void blockers.report(event)
    const main = { table, clock, handlerTimeoutMs, report }
    const blocked = new BlockedThreads(main, options.directory, options.blockedTimeoutMs)
    const system = await ThreadSystem.start({
      kinds: ownFile(() => new URL('./actors-thread.ts', import.meta.url)),
      outlines: kinds,
      threads: Array.from({ length: options.count }, (_, i) => threadOf(i + 1, options)),
      execArgv,
      arenaBytes: UNUSED_BYTES,
      dataRingBytes: UNUSED_BYTES,
      controlRingBytes: UNUSED_BYTES,
      mayBlock: (thread) => blocked.mayBlock(Number(thread)),
      heartbeatTimeoutMs: options.blockedTimeoutMs ?? BLOCKED_MS,
      reasonToEnd: (thread, silence) => blocked.reasonToEnd(Number(thread), silence),
      beforeEnd: (thread) => blockers.beforeEnd(Number(thread)),
      spareDelayMs: SPARE_DELAY_MS,
      spareFrom: 'first-restart',
    })
    const workers = new WorkerThreads(endpoint, system, { blocked, blockers }, options, {
      execArgv,
      resourceLimits,
      tsx,
      serviceSettings: endpoint.options.serviceSettings,
      interceptorSources: endpoint.options.interceptorSources,
    })
    try {
      await Promise.all(workers.indexes.map((index) => workers.#connect(index)))
    } catch (error) {
      await workers.close()
      throw error
    }
    return workers
  }

  private constructor(
    endpoint: Endpoint,
    system: ThreadSystem,
    { blocked, blockers }: { blocked: BlockedThreads; blockers: Blockers },
    options: WorkerThreadsOptions,
    trials: TrialOptions,
  ) {
    this.indexes = Array.from({ length: options.count }, (_, i) => i + 1)
    this.#deaths = new Map(this.indexes.map((index) => [index, new DeathRecord()]))
    this.#endpoint = endpoint
    this.#system = system
    this.#options = options
    this.#tsx = trials.tsx
    this.#orders = new SpawnOrders(endpoint)
    const { peers, table, doors } = endpoint
    this.#loop = new PollLoop(this.#main.word, endpoint.poll)
    peers.loop = this.#loop
    this.#watchdog = new JobWatchdog({
      table,
      doors,
      workers: () => this.#starts.keys(),
      overdue: (worker, now) => {
        for (const other of this.#starts.keys())
          if (other !== worker) endpoint.notify(other, 'overdue', worker, now)
        endpoint.jobsOverdue(worker, now)
      },
      kill: (worker, reason) => void this.#endBlocked(worker, reason),
    })
    this.blocked = blocked
    this.#blockers = blockers
    this.imports = this.#recoverImports(trials)
    endpoint.serve('keep', (worker, id: string, record?: Kept) =>
      options.directory.keep(worker, id, record),
    )
    this.#unwatch = system.watch((event) => this.#changed(event))
  }

  openPoolThreads(): PoolThreads {
    this.poolThreads ??= new pools.PoolThreads({
      endpoint: this.#endpoint,
      directory: this.#options.directory,
      imports: this.imports,
      connected: () => this.#starts.keys(),
      start: (worker) => this.#startNew(worker),
      expectStart: (waitMs) => this.#system.expectStart(waitMs),
      forget: (worker) => this.#system.removeNode(`${worker}`),
      kill: (worker, reason) => void this.kill(worker, reason),
    })
    return this.poolThreads
  }

  moduleOf(definition: AnyDefinition): string {
    return moduleUrlOf(definition)
  }

  /** Each thread imports the module at once, as the members will need it. The first answer counts. */
  contentsOf(module: string): Promise<ModuleContents> {
    const asked = this.indexes.map(async (index) => {
      this.imports.checkAllowed(index, plainSourceOf(module))
      return await this.#endpoint.call<ModuleContents>(index, module, 'contents', module)
    })
    return Promise.any(asked).catch((failure: AggregateError) => Promise.reject(failure.errors[0]))
  }

  async spawn(
    worker: number,
    order: SpawnOrder,
    definition: AnyDefinition | undefined,
  ): Promise<void> {
    this.imports.checkAllowed(worker, sourceOf(order))
    if (definition?.isPartition === true) this.blocked.partitionNames.add(definition.name)
    const { jobTimeoutMs = Number.POSITIVE_INFINITY } = order.address
    if (Number.isFinite(jobTimeoutMs) && !this.#options.isDebugged) this.#watchdog.start()
    if (this.poolThreads?.add(worker, order) !== true) await this.#orders.send(worker, order)
  }

  async kill(worker: number, reason?: string): Promise<void> {
    // A thread that is down already needs no kill.
    if (this.#system.nodes.includes(`${worker}`)) await this.#system.killNode(`${worker}`, reason)
  }

  isUp(worker: number): boolean {
    return this.#starts.has(worker)
  }

  async close(cutOff?: Promise<void>): Promise<void> {
    this.#unwatch()
    this.#watchdog.close()
    this.poolThreads?.close()
    const trialsEnded = this.imports.close()
    for (const { end } of this.#retiring.values()) end()
    await Promise.all([this.#system.close(cutOff), trialsEnded])
    this.#loop.close()
  }

  #startNew(worker: number): void {
    this.#deaths.set(worker, new DeathRecord())
    this.#system.addNode(threadOf(worker, this.#options))
    this.#system.startNode(`${worker}`).catch((error: unknown) => {
      // A thread that ends as it starts has its event.
      if (codeOf(error) !== 'ACTOR_NO_SUCH_NODE') throw error
    })
  }

  async #endBlocked(worker: number, reason: string): Promise<void> {
    const start = this.#starts.get(worker)
    await this.#blockers.beforeEnd(worker)
    if (this.#starts.get(worker) === start) await this.kill(worker, reason)
  }

  #recoverImports(trials: TrialOptions): ImportRecovery {
    const endpoint = this.#endpoint
    const { directory, isDebugged } = this.#options
    const imports = new ImportRecovery({
      doors: endpoint.doors,
      patienceMs: IMPORT_PATIENCE_MS,
      limitMs: Math.min(TIMER_MS_MAX, Math.max(IMPORT_PATIENCE_MS, importLimitOf(endpoint))),
      idsOn: (worker, source) =>
        directory
          .actorsOf(worker)
          .filter((order) => sourceKey(sourceOf(order)) === sourceKey(source))
          .map(({ address }) => address.id),
      isEmpty: (worker) => directory.countOn(worker) + endpoint.table.unlistedOf(worker) === 0,
      isDelayed: (worker) => {
        // It may be this thread that was blocked, so that it has not read the report, or not even started the worker.
        endpoint.receiveAll()
        return isDebugged || !this.#starts.has(worker) || endpoint.table.isInCall(worker)
      },
      tryImport: (...args) => tryImport(endpoint.doors, trials, ...args),
      import: (worker, source) => endpoint.notify(worker, 'import', source),
      refuse: (worker, source, error) =>
        endpoint.notify(worker, 'refuse', source, packThrown(error, endpoint.refs)),
      replace: (worker) => this.#replace(worker),
      report: (event) => endpoint.report(event),
    })
    endpoint.serve('imported', (worker, source: Source, report: ImportReport) => {
      if (report.state === 'failed')
        imports.failed(worker, source, unpackThrown(report.error, endpoint.refs))
      else if (report.state === 'loaded') imports.loaded(worker, source)
      else imports.began(worker, source)
    })
    endpoint.serve('retryImport', async (worker, source: Source) => {
      await imports.retry(source)
      // An attempt leaves this definition out if spawned actors need others of its module.
      if (imports.hasFailed(worker, source)) await imports.retry(source)
      imports.checkAllowed(worker, source)
    })
    return imports
  }

  #replace(worker: number): Promise<void> {
    const known = this.#retiring.get(worker)
    if (known !== undefined) return known.ended
    // An order to a thread that has not started would go to the next one too.
    if (this.#starts.has(worker)) this.#endpoint.notify(worker, 'retire')
    const killLater = (): DoorTimer =>
      this.#endpoint.doors.timer(RETIRE_MS, () => {
        timer = killLater()
        void this.kill(worker)
      })
    let timer = killLater()
    let end = (): void => {}
    const ended = new Promise<void>((resolve) => {
      end = () => {
        timer.cancel()
        this.#retiring.delete(worker)
        resolve()
      }
    })
    this.#retiring.set(worker, { ended, end })
    return ended
  }

  #stopped(worker: number, error: string | undefined, isOrderly = false): void {
    const { table, clock } = this.#endpoint
    const retiring = this.#retiring.get(worker)
    const cause = retiring === undefined ? error : undefined
    const wasInHandler = table.isInCall(worker) || table.jobsOf(worker) > 0
    if (cause !== undefined) this.#deaths.get(worker)?.died(cause, clock.now())
    const reason = retiring === undefined ? (error ?? 'it was killed') : REPLACED
    const losses = this.#disconnect(worker, isOrderly ? ENDED : reason)
    if (!isOrderly) this.#endpoint.report({ type: 'workerDied', worker, reason, ...losses })
    this.imports.died(worker, wasInHandler ? undefined : cause)
    retiring?.end()
  }

  #changed(event: SystemEvent): void {
    const worker = Number(event.node)
    if (event.type === 'nodeStopped') {
      if (this.poolThreads === undefined) this.#stopped(worker, event.error)
      else this.poolThreads.ended(worker, (it) => this.#stopped(worker, event.error, it))
    }
    if (event.type !== 'nodeStarted') return
    const isFresh = this.poolThreads?.isFresh(worker) === true
    this.#connect(worker).then(
      () => isFresh || this.#endpoint.report({ type: 'workerRestarted', worker }),
      // It has died again, which is reported, and restarts again.
      () => {},
    )
  }

  async #connect(index: number): Promise<void> {
    const endpoint = this.#endpoint
    const generation = (this.#generations.get(index) ?? 0) + 1
    this.#generations.set(index, generation)
    const ofPool = this.poolThreads?.connecting(index)
    const start: ThreadStart = {
      index,
      generation,
      word: createStateWord(),
      gate: ofPool?.props.gate,
    }
    const [toWorker, toMain] = routesBetween(start, this.#main)
    const props = {
      ...endpoint.options,
      index,
      word: start.word,
      main: toMain,
      actors: ofPool?.actors ?? this.#options.directory.actorsOf(index),
      pool: ofPool?.props,
      kept: this.#options.directory.keptOf(index),
      imports: this.imports.dueOn(index),
      tsx: this.#tsx,
      deaths: this.#deaths.get(index)?.forNextThread(endpoint.clock.now()),
    }
    try {
      const ref = await this.#system.spawn(router, props, { on: `${index}`, ports: [toMain.port] })
      if (this.#system.nodeOf(ref) === undefined) return toWorker.port.close()
    } catch (error) {
      for (const { port } of [toWorker, toMain]) port.close()
      throw error
    }
    if (this.poolThreads === undefined) this.#handOutRoutes(start, toWorker)
    else this.poolThreads.whileConnecting(index, () => this.#handOutRoutes(start, toWorker))
  }

  #handOutRoutes(start: ThreadStart, toWorker: Route): void {
    const endpoint = this.#endpoint
    const { index } = start
    endpoint.peers.up(toWorker)
    const movable = (route: Route): Route => ({ ...route, port: transfer(route.port) })
    for (const other of this.#starts.values()) {
      const [toNew, toOther] = routesBetween(start, other)
      endpoint.notify(other.index, 'up', movable(toNew))
      endpoint.notify(index, 'up', movable(toOther))
    }
    this.#starts.set(index, start)
    endpoint.peers.flush()
  }

  #disconnect(worker: number, reason: string): Losses {
    const endpoint = this.#endpoint
    const generation = this.#generations.get(worker) ?? 0
    this.#starts.delete(worker)
    // The thread may have died between signaling a sleeper and waking it, after which no other thread would wake it.
    for (const { word } of [this.#main, ...this.#starts.values()]) Atomics.notify(word, 0)
    this.#watchdog.died(worker)
    endpoint.peers.down(worker, generation, reason)
    // The thread's next start says which of its actors have not come back.
    for (const target of this.#options.directory
      .addressesOn(worker)
      .flatMap(({ targets }) => targets))
      if (target.worker === worker) endpoint.peers.at(worker).send([WATCH, target.key])
    for (const other of this.#starts.keys())
      endpoint.notify(other, 'down', worker, generation, reason)
    const unfinished = endpoint.table.lostOf(worker)
    const blocker = this.#blockers.died(worker)
    const actors = this.#options.directory.countOn(worker) + endpoint.table.unlistedOf(worker)
    endpoint.table.clear(worker)
    return { actors, unfinished, ...blocker }
  }
}

function threadOf(worker: number, { resourceLimits }: WorkerThreadsOptions): ThreadOptions {
  return { name: `${worker}`, restart: RESTART, ...(resourceLimits && { resourceLimits }) }
}
