// An actor system on worker threads: one thread per node, connected by rings, and supervised by the main thread. See
// supervisor.ts for the lifecycle of threads and worker-host.ts for their parts.

import { availableParallelism } from 'node:os'
import type { MessagePort } from 'node:worker_threads'
import { assert } from '@actorlog/assert'
import { transfer } from 'comlink'
import { nanoid } from 'nanoid'
import type { ActorRef, AnyRef, AskOf, MessageOf, ReplyOf, Sent, TellOf } from '../actor.ts'
import type { AnyMessage } from '../core/control.ts'
import { queueMicrotask } from '../core/ticks.ts'
import { ActorError } from '../errors.ts'
import { remoteInspector } from '../inspection/remote-inspector.ts'
import type { RemoteInspector } from '../inspection/reports.ts'
import { type AnyOutline, type KindOutline, KindTable } from '../kinds.ts'
import { threadOf } from '../refs.ts'
import type {
  ActorSystem,
  NodeCounters,
  OutsideAskOptions,
  RootSpawnOptions,
  SystemEvent,
} from '../system.ts'
import type { ThreadInspection } from './control-plane.ts'
import type { OutboxOptions } from './lane.ts'
import type { FaultCounts, LinkFaults } from './link-faults.ts'
import { MainHost } from './main-host.ts'
import { PauseGate } from './pause-gate.ts'
import { Supervisor, type ThreadOptions } from './supervisor.ts'
import { importThreadModule } from './thread-module.ts'
import { Topology, type TopologyOptions } from './topology.ts'
import type { Silence } from './vitals.ts'
import type { WorkerThread } from './worker-thread.ts'

const ASK_TIMEOUT_MS = 30_000
/** A thread that loads its modules, or writes to a busy disk, may give no heartbeat for seconds. */
const HEARTBEAT_TIMEOUT_MS = 5000
const BEATS_PER_TIMEOUT = 4
const POLL_TURNS = 20

/** Options of `ThreadSystem.start`. */
export interface ThreadSystemOptions extends TopologyOptions, OutboxOptions {
  /** The module that exports the kinds for all threads; see `ThreadModule`. */
  readonly kinds: URL
  /** The outlines of the same kinds, in the same order. With them, this thread need not import the module itself. */
  readonly outlines?: readonly AnyOutline[]
  readonly threads: readonly ThreadOptions[]
  /** Workers from `hireWorkers` for the same module, which speed up the first starts. They end with the system. */
  readonly spares?: readonly WorkerThread[]
  /** What the threads run in place of `worker-main.ts`, such as a bundled copy from the bundle that `kinds` is in. */
  readonly entry?: URL | undefined
  /** Node's command-line options for the threads. Default: none. */
  readonly execArgv?: readonly string[]
  /** The seed of all random streams. Default: a random one. */
  readonly seed?: string
  /** The default timeout of asks. Default 30 s. */
  readonly askTimeoutMs?: number
  /** A thread without a heartbeat for this long is terminated. Default 5 s. */
  readonly heartbeatTimeoutMs?: number
  /** Asked again and again while such a thread is silent. It is terminated only once a reason is returned. */
  readonly reasonToEnd?: (thread: string, silence: Silence) => string | undefined
  /** Awaited before such a thread is terminated. It must not reject. */
  readonly beforeEnd?: (thread: string) => Promise<void>
  /** While it is true of a thread, that thread may go without a heartbeat. */
  readonly mayBlock?: (thread: string) => boolean
  /** How long after a start the spare worker for the next restart is begun. Default 0. */
  readonly spareDelayMs?: number
  /** From when on there is such a spare, which takes 12 MB. Default 'start'. */
  readonly spareFrom?: 'start' | 'first-restart'
  /**
   * Empty turns before a thread sleeps: more of them wake it faster but burn CPU. Default 20 with a spare core, else
   * 0.
   */
  readonly pollTurns?: number
}

/** Injects faults into the links between threads. */
export interface Links {
  /** Replaces the faults of one direction; undefined removes them. They survive restarts of both ends. */
  set(from: string, to: string, faults: LinkFaults | undefined): Promise<void>
  /** How often each fault of that direction has occurred since it was set. */
  counts(from: string, to: string): Promise<FaultCounts | undefined>
}

/** Actors on worker threads. Each node is a thread; they start and die together. */
export class ThreadSystem implements ActorSystem {
  readonly links: Links
  readonly #kinds: KindTable<AnyOutline>
  readonly #supervisor: Supervisor
  readonly #main: MainHost
  readonly #first: string
  readonly #listeners = new Set<(event: SystemEvent) => void>()
  readonly #pauses = new Map<string, PauseGate>()
  #closing: Promise<void> | undefined

  /** Starts all threads; resolves when they are up. */
  static async start(options: ThreadSystemOptions): Promise<ThreadSystem> {
    const isFitting = (options.spares ?? []).every(({ module }) => module === options.kinds.href)
    assert(isFitting, 'spare workers have loaded the module of their system')
    const kinds = options.outlines ?? (await importThreadModule(options.kinds.href)).kinds
    const system = new ThreadSystem(options, new KindTable(kinds))
    try {
      await Promise.all(options.threads.map(({ name }) => system.#supervisor.start(name)))
    } catch (error) {
      await system.close()
      throw error
    }
    return system
  }

  /**
   * The recommended UV_THREADPOOL_SIZE for a process with this many threads, to be set before it starts: all threads
   * share one pool, and a disk sync occupies a place in it for a long time.
   */
  static threadPoolSize(threads: number): number {
    return 2 * threads + 4
  }

  private constructor(options: ThreadSystemOptions, kinds: KindTable<AnyOutline>) {
    const { threads, askTimeoutMs = ASK_TIMEOUT_MS } = options
    const { heartbeatTimeoutMs = HEARTBEAT_TIMEOUT_MS } = options
    const pollTurns =
      options.pollTurns ?? (threads.length < availableParallelism() ? POLL_TURNS : 0)
    const seed = options.seed ?? nanoid(16)
    const { outboxBytes, outboxRecords } = options
    const outbox: OutboxOptions = {
      ...(outboxBytes === undefined ? {} : { outboxBytes }),
      ...(outboxRecords === undefined ? {} : { outboxRecords }),
    }
    const first = threads[0]
    if (first === undefined) throw new ActorError('ACTOR_NO_SUCH_NODE', 'Name at least one thread.')
    this.#first = first.name
    this.#kinds = kinds
    const topology = new Topology(options)
    this.#main = new MainHost({
      memory: topology.incarnate(0, 'outside'),
      kinds,
      askTimeoutMs,
      outbox,
      peerFailed: (thread) => void this.#supervisor.killIncarnation(thread, 'it takes no messages'),
    })
    this.#supervisor = new Supervisor(threads, {
      topology,
      module: options.kinds.href,
      entry: options.entry,
      execArgv: options.execArgv,
      spares: options.spares ?? [],
      heartbeatTimeoutMs,
      reasonToEnd: options.reasonToEnd ?? (() => `no sign of life for ${heartbeatTimeoutMs} ms`),
      beforeEnd: options.beforeEnd,
      mayBlock: options.mayBlock,
      spareDelayMs: options.spareDelayMs ?? 0,
      spareFrom: options.spareFrom ?? 'start',
      joined: (peer) => this.#main.join(peer),
      left: (index, thread) => this.#main.leave(index, thread),
      onEvent: (event) => this.#tellListeners(event),
      initOf: ({ doors, roots = [] }, memory) => ({
        memory,
        doors,
        seed,
        askTimeoutMs,
        pollTurns,
        outbox,
        heartbeatMs: heartbeatTimeoutMs / BEATS_PER_TIMEOUT,
        roots,
      }),
    })
    this.links = {
      set: async (from, to, faults) => this.#supervisor.setFaults(from, to, faults),
      counts: async (from, to) => {
        const worker = this.#supervisor.worker(from)
        return worker.answer(worker.control.faultCounts(this.#supervisor.indexOf(to)))
      },
    }
  }

  get nodes(): readonly string[] {
    return this.#supervisor.names
  }

  /** `ports` are those in `props`, which are transferred. */
  async spawn<P, Props>(
    kind: KindOutline<P, Props>,
    props: Props,
    options: RootSpawnOptions & { readonly ports?: readonly MessagePort[] } = {},
  ): Promise<ActorRef<P>> {
    this.#checkOpen()
    this.#kinds.of(kind)
    const { on = this.#first, ports = [], ...spawnOptions } = options
    const worker = this.#supervisor.worker(on)
    const order = { kind: kind.name, props, options: spawnOptions }
    const { ref, refusal } = await worker.answer(worker.control.spawn(transfer(order, [...ports])))
    if (refusal !== undefined) throw new ActorError(refusal.code, refusal.message)
    return ref as ActorRef<P>
  }

  tell<P, T extends TellOf<P>>(to: ActorRef<P>, message: Sent<P, T>): boolean {
    this.#checkOpen()
    return this.#main.tell(to, message as AnyMessage)
  }

  /** Shows the threads what was told so far, instead of in the next turn of the event loop. */
  publish(): void {
    this.#main.publish()
  }

  async ask<P, T extends AskOf<P>>(
    to: ActorRef<P>,
    message: Sent<P, T>,
    options?: OutsideAskOptions,
  ): Promise<ReplyOf<P[T]>> {
    this.#checkOpen()
    return (await this.#main.ask(to, message as AnyMessage, options)) as ReplyOf<P[T]>
  }

  /**
   * A ref through which actors send tells of `kind`'s protocol to this thread. `receive` is called for each as it
   * arrives, and must not throw.
   */
  inbox<P, Props>(
    kind: KindOutline<P, Props>,
    receive: (message: MessageOf<P>) => void,
  ): ActorRef<P> {
    this.#checkOpen()
    return this.#main.inbox(this.#kinds.numberOf(this.#kinds.of(kind)), receive)
  }

  async stop(ref: AnyRef): Promise<void> {
    this.#checkOpen()
    const end = this.#main.terminated(ref)
    this.#main.stop(ref)
    await end
  }

  async terminated(ref: AnyRef, options?: { readonly signal?: AbortSignal }): Promise<void> {
    this.#checkOpen()
    await this.#main.terminated(ref, options?.signal)
  }

  watch(listener: (event: SystemEvent) => void): () => void {
    this.#checkOpen()
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  async startNode(node: string): Promise<void> {
    this.#checkOpen()
    await this.#supervisor.start(node)
  }

  /** Declares one more thread, which `startNode` then starts with these options. */
  addNode(thread: ThreadOptions): void {
    this.#checkOpen()
    this.#supervisor.add(thread)
  }

  /** Has a spare worker load for the next `startNode`. The spare ends unless that comes within `waitMs`. @internal */
  expectStart(waitMs: number): void {
    this.#supervisor.expectStart(waitMs)
  }

  /** Forgets a thread that is down: it no longer counts toward the limit of threads. */
  removeNode(node: string): void {
    this.#supervisor.remove(node)
    this.#pauses.delete(node)
  }

  /** `reason` becomes the `error` of the event. */
  async killNode(node: string, reason?: string): Promise<void> {
    this.#checkOpen()
    // The other threads get what they were told about this kill before they can notice it.
    this.#main.publish()
    await this.#supervisor.kill(node, reason)
  }

  /**
   * Blocks a thread for `durationMs`: nothing runs on it, and its missing heartbeat is tolerated. Resolves once the
   * thread is blocked; `woke` is called if the pause runs out before `resumeNode`.
   */
  async pauseNode(node: string, durationMs: number, woke?: () => void): Promise<void> {
    this.#checkOpen()
    const worker = this.#supervisor.worker(node)
    const gate = new PauseGate()
    // A thread that is already blocked would not reach a new gate until its pause ends.
    this.resumeNode(node)
    this.#pauses.set(node, gate)
    // Answered when the pause is over; fails if the thread ends before it begins.
    const over = worker.answer(worker.control.pause(durationMs, gate.words)).then(() => {
      if (this.#pauses.get(node) !== gate) return
      this.#pauses.delete(node)
      woke?.()
    })
    await Promise.race([gate.closed(), over])
  }

  /** Ends a pause early; a no-op if the node is not paused. */
  resumeNode(node: string): void {
    this.#pauses.get(node)?.open()
    this.#pauses.delete(node)
  }

  async counters(node: string): Promise<NodeCounters> {
    return (await this.inspect(node)).counters
  }

  /** The state of a thread's links, arena and heap. */
  async inspect(node: string): Promise<ThreadInspection> {
    this.#checkOpen()
    const worker = this.#supervisor.worker(node)
    return worker.answer(worker.control.inspect())
  }

  /** Lists, inspects, crashes, stalls and traces the actors of a thread. A paused thread answers once it resumes. */
  inspector(node: string): RemoteInspector {
    return remoteInspector(async (call) => {
      this.#checkOpen()
      const worker = this.#supervisor.worker(node)
      return await worker.answer(Promise.resolve(call(worker.control)))
    })
  }

  /** The name of the node an actor lives on; undefined if that incarnation of the node is dead. */
  nodeOf(ref: AnyRef): string | undefined {
    return this.#main.nameOf(threadOf(ref))
  }

  /** Once `cutOff` has resolved, the threads are terminated without being asked to stop their actors. */
  close(cutOff?: Promise<void>): Promise<void> {
    this.#closing ??= this.#close(cutOff)
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #close(cutOff: Promise<void> | undefined): Promise<void> {
    void cutOff?.then(() => this.#supervisor.terminateAll())
    await this.#supervisor.close()
    this.#main.close()
  }

  #tellListeners(event: SystemEvent): void {
    for (const listener of [...this.#listeners]) {
      try {
        listener(event)
      } catch (error) {
        // A listener's error must not fail the supervisor.
        queueMicrotask(() => {
          throw error
        })
      }
    }
  }

  #checkOpen(): void {
    if (this.#closing === undefined) return
    throw new ActorError('ACTOR_SYSTEM_CLOSED', 'The system is closed.')
  }
}
