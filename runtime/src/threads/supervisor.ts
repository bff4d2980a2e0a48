// Starts, monitors and stops the threads of a system, and maintains the mesh between the live ones. It runs on the
// main thread, which hosts no actors, so a thread that hangs, throws or runs out of memory cannot take it down.
//
//   down ──start──▶ starting ──ready──▶ up ──error, exit, no heartbeat, kill──▶ down ──policy──▶ starting …
import type { ResourceLimits } from 'node:worker_threads'
import { assert } from '@actorlog/assert'
import { ActorError, describeError } from '../errors.ts'
import type { SystemEvent } from '../system.ts'
import type { SpawnOrder, WorkerInit, WorkerReport } from './control-plane.ts'
import type { LinkFaults } from './link-faults.ts'
import { RestartClock, type RestartPolicy } from './restart-policy.ts'
import type { PeerMemory, ThreadMemory, Topology } from './topology.ts'
import { type Silence, Watch } from './vitals.ts'
import { WorkerThread } from './worker-thread.ts'

// A thread that is not up after this time has failed to start, which counts as a death. On a starved machine, loading
// its modules alone can take a minute.
const START_TIMEOUT_MS = 300_000
const LOOKS_PER_TIMEOUT = 8

/** The configuration of one thread. */
export interface ThreadOptions {
  /** The name of its node. */
  readonly name: string
  /** Passed to `openDoors` of the module, as a structured clone. */
  readonly doors?: unknown
  /** Default: it stays down until started explicitly. */
  readonly restart?: RestartPolicy
  /** Actors to spawn at every start of the thread. */
  readonly roots?: readonly SpawnOrder[]
  readonly resourceLimits?: ResourceLimits
}

/** The supervisor's options besides the threads. */
export interface SupervisorOptions {
  readonly topology: Topology
  /** The URL of the module that exports the kinds. */
  readonly module: string
  readonly entry: URL | undefined
  readonly execArgv: readonly string[] | undefined
  /** Workers that are already loading the module, for the first threads. */
  readonly spares: readonly WorkerThread[]
  readonly initOf: (
    thread: ThreadOptions,
    memory: ThreadMemory,
  ) => Omit<WorkerInit, 'port' | 'guard'>
  readonly heartbeatTimeoutMs: number
  readonly reasonToEnd: (thread: string, silence: Silence) => string | undefined
  readonly beforeEnd: ((thread: string) => Promise<void>) | undefined
  readonly mayBlock: ((thread: string) => boolean) | undefined
  readonly spareDelayMs: number
  readonly spareFrom: 'start' | 'first-restart'
  /** Adds and removes the main thread's own links. */
  readonly joined: (peer: PeerMemory) => void
  readonly left: (index: number, thread: number) => void
  readonly onEvent: (event: SystemEvent) => void
}

interface Life {
  readonly worker: WorkerThread
  readonly watch: Watch
  readonly thread: number
  isReady: boolean
  /** It was found stuck. */
  isEnding?: boolean
}

interface Child {
  /** Its bit in the state words, and its index in the topology. */
  readonly index: number
  readonly options: ThreadOptions
  readonly clock: RestartClock
  /** Faults of its outgoing links, by the receiver's index; they survive its restarts. */
  readonly faults: Map<number, LinkFaults>
  life: Life | undefined
  starting: Promise<void> | undefined
  /** Of its latest restart; undefined until its policy has restarted it. */
  restartTimer: NodeJS.Timeout | undefined
}

/** The threads of one system. */
export class Supervisor {
  readonly #options: SupervisorOptions
  readonly #children = new Map<string, Child>()
  readonly #heartbeats: NodeJS.Timeout
  readonly #spares: WorkerThread[]
  /** The ends of the spares that no start has taken in time. */
  readonly #spareEnds = new Set<Promise<void>>()
  #isClosing = false

  constructor(threads: readonly ThreadOptions[], options: SupervisorOptions) {
    this.#options = options
    this.#spares = [...options.spares]
    for (const thread of threads) this.add(thread)
    const everyMs = options.heartbeatTimeoutMs / LOOKS_PER_TIMEOUT
    this.#heartbeats = setInterval(() => this.#look(), everyMs).unref()
  }

  /** The names of the threads that are up. */
  get names(): readonly string[] {
    return [...this.#children]
      .filter(([, child]) => child.life?.isReady === true)
      .map(([name]) => name)
  }

  /** The index of a thread, up or down. */
  indexOf(name: string): number {
    return this.#child(name).index
  }

  /** The worker of a thread that is up; otherwise throws ACTOR_NO_SUCH_NODE. */
  worker(name: string): WorkerThread {
    const life = this.#child(name).life
    if (life?.isReady === true) return life.worker
    throw isDown(name)
  }

  /** Declares a thread without starting it. */
  add(thread: ThreadOptions): void {
    if (this.#children.has(thread.name)) throw nameTaken(thread.name)
    this.#addChild(thread)
  }

  /** Forgets a thread that is down, so that another one may get its index. */
  remove(name: string): void {
    const child = this.#child(name)
    assert(child.life === undefined, 'only a thread that is down is removed', { name })
    clearTimeout(child.restartTimer)
    this.#children.delete(name)
    for (const { faults } of this.#children.values()) faults.delete(child.index)
  }

  /** Starts a thread that is new or down; resolves when it is up. */
  start(name: string): Promise<void> {
    const child = this.#children.get(name) ?? this.#addChild({ name })
    if (child.life?.isReady === true) return Promise.reject(nameTaken(name))
    clearTimeout(child.restartTimer)
    child.starting ??= this.#launch(child).finally(() => {
      child.starting = undefined
    })
    return child.starting
  }

  /** Loads a spare worker for a start that is likely to follow. It ends unless a start takes it within `waitMs`. */
  expectStart(waitMs: number): void {
    if (!this.#wantsSpare()) return
    const spare = this.#addSpare()
    setTimeout(() => this.#endSpare(spare), waitMs).unref()
  }

  /** Terminates a thread wherever it is; resolves when it has ended. Its restart policy applies. */
  async kill(name: string, error?: string): Promise<void> {
    const { life } = this.#child(name)
    if (life === undefined) throw isDown(name)
    await life.worker.terminate(error)
  }

  /** Terminates one incarnation of a thread by its number; a no-op if that one has already ended. */
  async killIncarnation(thread: number, error: string): Promise<void> {
    for (const { life } of this.#children.values()) {
      if (life?.thread === thread) await life.worker.terminate(error)
    }
  }

  setFaults(from: string, to: string, faults: LinkFaults | undefined): Promise<void> {
    const [sender, receiver] = [this.#child(from), this.#child(to)]
    if (faults === undefined) sender.faults.delete(receiver.index)
    else sender.faults.set(receiver.index, faults)
    const { life } = sender
    if (life === undefined) return Promise.resolve()
    return life.worker.answer(life.worker.control.setFaults(receiver.index, faults))
  }

  /** Stops all actors, the latest thread first, then terminates the threads. None is restarted. */
  async close(): Promise<void> {
    this.#isClosing = true
    clearInterval(this.#heartbeats)
    await Promise.all([...this.#spares.map((spare) => spare.terminate()), ...this.#spareEnds])
    const children = [...this.#children.values()].reverse()
    const exits: Promise<void>[] = []
    for (const { restartTimer, life } of children) {
      clearTimeout(restartTimer)
      if (life?.isReady === true) await life.worker.stopWithin(this.#options.heartbeatTimeoutMs)
      // Only a thread for users' code has such options, and so listeners to run.
      if (life?.isReady === true && this.#options.execArgv !== undefined)
        exits.push(life.worker.exit().then(() => life.worker.terminate()))
      else await life?.worker.terminate()
    }
    await Promise.all(exits)
  }

  terminateAll(): void {
    for (const { life } of this.#children.values()) void life?.worker.terminate()
  }

  async #launch(child: Child): Promise<void> {
    const { topology, initOf, heartbeatTimeoutMs } = this.#options
    assert(child.life === undefined, 'a thread has one life at a time')
    const memory = topology.incarnate(child.index, child.options.name)
    const ready = promiseOf<void>()
    const worker = this.#takeWorker(child.options)
    const watch = new Watch(memory.vitals, heartbeatTimeoutMs)
    const life: Life = { worker, watch, thread: memory.thread, isReady: false }
    child.life = life
    worker.init(initOf(child.options, memory), {
      report: (report) => this.#reported(child, report, ready.resolve),
      exited: (error) => {
        this.#died(child, life, error)
        const text = `The thread '${child.options.name}' ended while it started: ${error ?? 'it was killed'}`
        ready.reject(new ActorError('ACTOR_NO_SUCH_NODE', text))
      },
    })
    for (const [to, faults] of child.faults) {
      void this.#send(worker, worker.control.setFaults(to, faults))
    }
    this.#connectPeers(child)
    const timer = setTimeout(() => void worker.terminate('it did not start'), START_TIMEOUT_MS)
    try {
      await ready.promise
    } finally {
      clearTimeout(timer)
    }
    const { spareDelayMs, spareFrom } = this.#options
    if (spareFrom === 'first-restart' && child.restartTimer === undefined) return
    if (spareDelayMs === 0) this.#keepSpare()
    else setTimeout(() => this.#keepSpare(), spareDelayMs).unref()
  }

  /** A suitable spare worker, if there is one, or a new one. */
  #takeWorker({ resourceLimits }: ThreadOptions): WorkerThread {
    const { module, entry, execArgv } = this.#options
    while (resourceLimits === undefined && this.#spares.length > 0) {
      const spare = this.#spares.shift() as WorkerThread
      if (!spare.isGone) return spare
    }
    return new WorkerThread({ module, entry, execArgv, resourceLimits })
  }

  /** Keeps a worker ready for the next restart, as loading modules takes most of its time. */
  #keepSpare(): void {
    const children = [...this.#children.values()]
    const isCalm = children.every(({ starting, life }) => starting === undefined || life?.isReady)
    if (isCalm && this.#wantsSpare()) this.#addSpare()
  }

  #wantsSpare(): boolean {
    if (this.#isClosing || this.#spares.some((spare) => !spare.isGone)) return false
    return [...this.#children.values()].some(
      ({ options }) =>
        options.restart?.onDeath === 'restart' && options.resourceLimits === undefined,
    )
  }

  #addSpare(): WorkerThread {
    const { module, entry, execArgv } = this.#options
    const spare = new WorkerThread({ module, entry, execArgv })
    this.#spares.push(spare)
    return spare
  }

  #endSpare(spare: WorkerThread): void {
    const at = this.#spares.indexOf(spare)
    if (at < 0) return
    this.#spares.splice(at, 1)
    const end = spare.terminate().finally(() => this.#spareEnds.delete(end))
    this.#spareEnds.add(end)
  }

  #connectPeers(newcomer: Child): void {
    const { topology, joined } = this.#options
    joined(topology.peerMemory(newcomer.index, 0))
    for (const child of this.#children.values()) {
      if (child === newcomer || child.life === undefined) continue
      const { worker } = child.life
      const { control } = worker
      void this.#send(worker, control.join(topology.peerMemory(newcomer.index, child.index)))
      // A link is new if either end is; its faults must be set again.
      const faults = child.faults.get(newcomer.index)
      if (faults !== undefined) void this.#send(worker, control.setFaults(newcomer.index, faults))
    }
  }

  #reported(child: Child, report: WorkerReport, ready: () => void): void {
    if (report.type === 'event') this.#options.onEvent(report.event)
    if (report.type === 'peerFailed')
      void this.killIncarnation(report.thread, 'it takes no messages')
    if (report.type !== 'ready' || child.life === undefined) return
    child.life.isReady = true
    child.clock.started(performance.now())
    this.#options.onEvent({ type: 'nodeStarted', node: child.options.name })
    ready()
  }

  #died(child: Child, life: Life, error: string | undefined): void {
    child.life = undefined
    const { topology, left, onEvent } = this.#options
    topology.retire(child.index)
    left(child.index, life.thread)
    for (const other of this.#children.values()) {
      const worker = other.life?.worker
      if (worker === undefined) continue
      void this.#send(worker, worker.control.leave(child.index, life.thread))
    }
    const { name } = child.options
    onEvent({ type: 'nodeStopped', node: name, ...(error === undefined ? {} : { error }) })
    // A listener may have removed the thread.
    if (this.#isClosing || this.#children.get(name) !== child) return
    const pauseMs = child.clock.pauseAfterDeath(performance.now())
    if (pauseMs === undefined) return
    // A failed start counts as a death and leads to the next pause.
    child.restartTimer = setTimeout(() => this.start(name).catch(() => {}), pauseMs)
  }

  /** Makes a call without a result; a thread that fails it is broken and terminated, which `exited` then reports. */
  async #send(worker: WorkerThread, call: Promise<unknown>): Promise<void> {
    try {
      await call
    } catch (error) {
      await worker.terminate(describeError(error))
    }
  }

  #look(): void {
    const now = performance.now()
    for (const { life, options } of this.#children.values()) {
      if (life?.isReady !== true || this.#options.mayBlock?.(options.name) === true) continue
      if (!life.watch.isStuck(now)) continue
      const reason = this.#options.reasonToEnd(options.name, life.watch.silence)
      if (reason !== undefined) void this.#endStuck(options.name, life, reason)
    }
  }

  async #endStuck(name: string, life: Life, reason: string): Promise<void> {
    if (life.isEnding) return
    life.isEnding = true
    if (this.#options.beforeEnd !== undefined) await this.#options.beforeEnd(name)
    await life.worker.terminate(reason)
  }

  #addChild(options: ThreadOptions): Child {
    const taken = [...this.#children.values()].map(({ index }) => index)
    let index = 1
    while (taken.includes(index)) index++
    const child: Child = {
      index,
      options,
      clock: new RestartClock(options.restart ?? { onDeath: 'stayDead' }),
      faults: new Map(),
      life: undefined,
      starting: undefined,
      restartTimer: undefined,
    }
    this.#children.set(options.name, child)
    return child
  }

  #child(name: string): Child {
    const child = this.#children.get(name)
    if (child !== undefined) return child
    throw new ActorError('ACTOR_NO_SUCH_NODE', `This system has no thread called '${name}'.`)
  }
}

function isDown(name: string): ActorError {
  return new ActorError('ACTOR_NO_SUCH_NODE', `The thread '${name}' is down.`)
}

function nameTaken(name: string): ActorError {
  return new ActorError('ACTOR_NAME_TAKEN', `There is a thread called '${name}', and it is up.`)
}

function promiseOf<T>(): {
  readonly promise: Promise<T>
  readonly resolve: (value: T) => void
  readonly reject: (error: unknown) => void
} {
  let resolve: (value: T) => void = () => {}
  let reject: (error: unknown) => void = () => {}
  const promise = new Promise<T>((ok, fail) => {
    resolve = ok
    reject = fail
  })
  return { promise, resolve, reject }
}
