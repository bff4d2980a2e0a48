// Where a system's actors run: on worker threads, which restart when they die, or on the main thread alone.
import { MessageChannel, type ResourceLimits } from 'node:worker_threads'
import type { Millis } from '@actorlog/ports'
import { LocalSystem } from '../local-system.ts'
import type { SystemEvent } from '../system.ts'
import { ownFile } from '../threads/own-files.ts'
import { ThreadSystem } from '../threads/thread-system.ts'
import { cell, guardian } from './cell.ts'
import type { AnyDefinition } from './definition.ts'
import { type Endpoint, MAIN } from './endpoint.ts'
import { DeathRecord } from './fatal-calls.ts'
import { Host, type SpawnOrder } from './host.ts'
import { moduleUrlOf } from './load-definition.ts'
import { type InheritedOptions, inheritedOptions } from './node-options.ts'
import type { Route } from './peers.ts'
import { labelOf } from './ref.ts'
import { kinds, router } from './router.ts'
import { transfer } from './values/transfer.ts'

// Chunks are copied into the rings, so the arenas stay empty.
const ARENA_BYTES = 1024 * 1024
/** A worker that loads its modules would take a core from the first messages. */
const SPARE_DELAY_MS = 1000
const BLOCKED_ADVICE =
  ". If a handler computes for that long, raise 'blockedTimeout' in System.start()."
const RESTART = { onDeath: 'restart', backoffMsMin: 10, backoffMsMax: 1000, quietMs: 5000 } as const

/** A route without the port, of which each pair of threads has its own. */
type Place = Omit<Route, 'port'>

/** The threads that host actors. */
export interface Workers {
  readonly indexes: readonly number[]
  /** What a thread imports to get the definition; throws if it could not. */
  moduleOf(definition: AnyDefinition): string | undefined
  spawn(worker: number, order: SpawnOrder, definition: AnyDefinition): Promise<void>
  kill(worker: number): Promise<void>
  /** `isStuck`: a thread may not answer, so it is not asked. */
  close(isStuck: boolean): Promise<void>
}

/** Runs the actors on the caller's thread. */
export async function startInline(endpoint: Endpoint, seed: string | undefined): Promise<Workers> {
  const system = await LocalSystem.start({
    kinds: [guardian, cell],
    ...(seed === undefined ? {} : { seed }),
  })
  // Both fail only once the system is closed, when no actor is left.
  const host = new Host(endpoint, {
    spawnGuardian: (props) => void system.spawn(guardian, props).catch(() => props.actor.finish()),
    stop: (ref) => void system.stop(ref).catch(() => {}),
  })
  return {
    indexes: [MAIN],
    moduleOf: () => undefined,
    spawn: (_, order, definition) => host.spawn(order, Promise.resolve(definition)),
    kill: async () => {},
    close: () => system.close(),
  }
}

/** Options of `WorkerThreads.start`. */
export interface WorkerThreadsOptions {
  readonly count: number
  readonly blockedTimeoutMs: Millis
  readonly resourceLimits: ResourceLimits | undefined
  /** The threads run all modules of the process's `--import` and `--require`, and not only the loaders. */
  readonly inheritsPreloads: boolean
  /** The actors that a restarted thread starts with. */
  readonly actorsOf: (worker: number) => readonly SpawnOrder[]
}

/** Worker threads, each with a router. */
export class WorkerThreads implements Workers {
  readonly indexes: readonly number[]
  readonly #endpoint: Endpoint
  readonly #system: ThreadSystem
  readonly #options: WorkerThreadsOptions
  readonly #main: Place
  readonly #tsx: string | undefined
  readonly #generations = new Map<number, number>()
  readonly #routes = new Map<number, Place>()
  readonly #deaths: ReadonlyMap<number, DeathRecord>
  readonly #unwatch: () => void

  static async start(endpoint: Endpoint, options: WorkerThreadsOptions): Promise<WorkerThreads> {
    const inherited = inheritedOptions(options.inheritsPreloads)
    try {
      return await WorkerThreads.#start(endpoint, options, inherited)
    } catch (error) {
      if (inherited.preloads.length === 0) throw error
      // A preload may do what only the main thread can, such as `process.chdir`.
      const workers = await WorkerThreads.#start(endpoint, options, { ...inherited, preloads: [] })
      const cause = error instanceof Error ? error.message : String(error)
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
    const system = await ThreadSystem.start({
      kinds: ownFile(() => new URL('./actors-thread.js', import.meta.url)),
      outlines: kinds,
      threads: Array.from({ length: options.count }, (_, i) => ({
        name: `${i + 1}`,
        restart: RESTART,
        ...(resourceLimits && { resourceLimits }),
      })),
      execArgv: [...flags, ...preloads],
      arenaBytes: ARENA_BYTES,
      heartbeatTimeoutMs: options.blockedTimeoutMs,
      heartbeatAdvice: BLOCKED_ADVICE,
      spareDelayMs: SPARE_DELAY_MS,
      spareFrom: 'first-restart',
    })
    const workers = new WorkerThreads(endpoint, system, options, tsx)
    try {
      await Promise.all(workers.indexes.map((index) => workers.#connect(index)))
    } catch (error) {
      await workers.close(false)
      throw error
    }
    return workers
  }

  private constructor(
    endpoint: Endpoint,
    system: ThreadSystem,
    options: WorkerThreadsOptions,
    tsx: string | undefined,
  ) {
    this.indexes = Array.from({ length: options.count }, (_, i) => i + 1)
    this.#deaths = new Map(this.indexes.map((index) => [index, new DeathRecord()]))
    this.#endpoint = endpoint
    this.#system = system
    this.#options = options
    this.#tsx = tsx
    const inbox = system.inbox(router, (chunk) => endpoint.peers.arrived(chunk))
    this.#main = { from: MAIN, generation: 1, router: inbox }
    endpoint.peers.attach({
      from: MAIN,
      generation: 1,
      tell: (to, chunk) => system.tell(to, chunk),
      publish: () => system.publish(),
    })
    this.#unwatch = system.watch((event) => this.#changed(event))
  }

  moduleOf(definition: AnyDefinition): string {
    return moduleUrlOf(definition)
  }

  spawn(worker: number, order: SpawnOrder): Promise<void> {
    return this.#endpoint.call(worker, labelOf(order.address), 'spawn', order)
  }

  async kill(worker: number): Promise<void> {
    // A thread that is down already needs no kill.
    if (this.#system.nodes.includes(`${worker}`)) await this.#system.killNode(`${worker}`)
  }

  async close(isStuck: boolean): Promise<void> {
    this.#unwatch()
    const kills = isStuck ? this.indexes.map((index) => this.kill(index)) : []
    await Promise.all([...kills, this.#system.close()])
  }

  #changed(event: SystemEvent): void {
    const worker = Number(event.node)
    if (event.type === 'nodeStopped' && event.error !== undefined)
      this.#deaths.get(worker)?.died(event.error, this.#endpoint.clock.now())
    if (event.type === 'nodeStopped') this.#disconnect(worker, event.error ?? 'it was killed')
    if (event.type !== 'nodeStarted') return
    this.#connect(worker).then(
      () => this.#endpoint.report({ type: 'workerRestarted', worker }),
      // It has died again, which is reported, and restarts again.
      () => {},
    )
  }

  async #connect(index: number): Promise<void> {
    const endpoint = this.#endpoint
    const generation = (this.#generations.get(index) ?? 0) + 1
    this.#generations.set(index, generation)
    const { port1, port2 } = new MessageChannel()
    const props = {
      ...endpoint.options,
      index,
      generation,
      main: { ...this.#main, port: port2 },
      actors: this.#options.actorsOf(index),
      tsx: this.#tsx,
      deaths: this.#deaths.get(index)?.forNextThread(endpoint.clock.now()),
    }
    const ref = await this.#system.spawn(router, props, { on: `${index}`, ports: [port2] })
    if (this.#system.nodeOf(ref) === undefined) return
    const place = { from: index, generation, router: ref }
    for (const other of this.#routes.values()) {
      const pair = new MessageChannel()
      endpoint.notify(other.from, 'up', { ...place, port: transfer(pair.port1) })
      endpoint.notify(index, 'up', { ...other, port: transfer(pair.port2) })
    }
    this.#routes.set(index, place)
    endpoint.peers.up({ ...place, port: port1 })
  }

  #disconnect(worker: number, reason: string): void {
    const generation = this.#generations.get(worker) ?? 0
    this.#routes.delete(worker)
    this.#endpoint.threadDown(worker, generation, reason)
    for (const other of this.indexes)
      if (other !== worker) this.#endpoint.notify(other, 'down', worker, generation, reason)
    const unfinished = this.#endpoint.takeUnfinishedOf(worker)
    this.#endpoint.report({ type: 'workerDied', worker, reason, unfinished })
  }
}
