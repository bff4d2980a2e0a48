// Where a system's actors run: on worker threads, which restart when they die, or on the main thread alone.
import type { Millis } from '@actorlog/ports'
import { LocalSystem } from '../local-system.ts'
import type { SystemEvent } from '../system.ts'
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

const THREAD_MODULE = new URL('./actors-thread.js', import.meta.url)
// Chunks are copied into the rings, so the arenas stay empty.
const ARENA_BYTES = 1024 * 1024
const RESTART = { onDeath: 'restart', backoffMsMin: 10, backoffMsMax: 1000, quietMs: 5000 } as const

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
  readonly #main: Route
  readonly #tsx: string | undefined
  readonly #generations = new Map<number, number>()
  readonly #routes = new Map<number, Route>()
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
    const system = await ThreadSystem.start({
      kinds: THREAD_MODULE,
      outlines: kinds,
      threads: Array.from({ length: options.count }, (_, i) => ({
        name: `${i + 1}`,
        restart: RESTART,
      })),
      execArgv: [...flags, ...preloads],
      arenaBytes: ARENA_BYTES,
      heartbeatTimeoutMs: options.blockedTimeoutMs,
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
      route: this.#main,
      tell: (to, chunk) => system.tell(to, chunk),
      publish: () => {},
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
    const { askTimeoutMs, handlerTimeoutMs, data } = endpoint
    const actors = this.#options.actorsOf(index)
    const props = {
      index,
      generation,
      main: this.#main,
      actors,
      tsx: this.#tsx,
      deaths: this.#deaths.get(index)?.forNextThread(endpoint.clock.now()),
      askTimeoutMs,
      handlerTimeoutMs,
      data,
    }
    const ref = await this.#system.spawn(router, props, { on: `${index}` })
    if (this.#system.nodeOf(ref) === undefined) return
    const route = { from: index, generation, router: ref }
    endpoint.peers.up(route)
    for (const other of this.#routes.values()) {
      endpoint.notify(other.from, 'up', route)
      endpoint.notify(index, 'up', other)
    }
    this.#routes.set(index, route)
  }

  #disconnect(worker: number, reason: string): void {
    const generation = this.#generations.get(worker) ?? 0
    this.#routes.delete(worker)
    this.#endpoint.threadDown(worker, generation, reason)
    for (const other of this.indexes)
      if (other !== worker) this.#endpoint.notify(other, 'down', worker, generation, reason)
    this.#endpoint.report({ type: 'workerDied', worker, reason })
  }
}
