// The calls between the supervisor and a worker, and a worker's initial data. They use comlink over a MessagePort:
// rare, typed, and able to transfer new shared memory, which a ring cannot.
import type { MessagePort } from 'node:worker_threads'
import type { ActorErrorCode } from '../errors.ts'
import type { NodeTraces } from '../hosting/hosted-system.ts'
import type { Inspector } from '../inspection/reports.ts'
import type { NodeCounters, SpawnOptions, SystemEvent } from '../system.ts'
import type { OutboxOptions } from './lane.ts'
import type { LinkCounts } from './link.ts'
import type { FaultCounts, LinkFaults } from './link-faults.ts'
import type { PeerMemory, ThreadMemory } from './topology.ts'

/** An actor to spawn on another thread. The kind is sent by name; props and options are structured clones. */
export interface SpawnOrder {
  readonly kind: string
  readonly props: unknown
  readonly options: SpawnOptions
}

/** Either a ref or a refusal. Errors lose their code on the way through comlink, so a refusal is a value. */
export interface SpawnAnswer {
  readonly ref?: number
  readonly refusal?: { readonly code: ActorErrorCode; readonly message: string }
}

/** The state of a thread's arena and links, and its recent dead letters. */
export interface ThreadInspection extends NodeTraces {
  readonly links: Readonly<Record<string, LinkCounts>>
  readonly arenaFreeBytes: number
  readonly arenaBlocks: number
  /** Blocks of this thread that other threads still hold. */
  readonly lentBlocks: number
  readonly heapUsedBytes: number
  readonly counters: NodeCounters
}

/** A worker's control interface, for its supervisor. */
export interface WorkerControl extends Inspector {
  join(peer: PeerMemory): void
  leave(index: number, thread: number): void
  /** Spawns a root actor. */
  spawn(order: SpawnOrder): SpawnAnswer
  inspect(): ThreadInspection
  setFaults(index: number, faults: LinkFaults | undefined): void
  faultCounts(index: number): FaultCounts | undefined
  /** Blocks the thread: nothing runs on it for `durationMs`. */
  pause(durationMs: number, gate: Int32Array): void
  /** Stops all actors, children first. */
  close(): void
  /** Ends the thread as `process.exit` does, so that its listeners of 'exit' run. It never answers. */
  exit(): void
}

/** The same interface with asynchronous answers. Comlink's own type would require users to include the DOM types. */
export type RemoteControl = {
  readonly [Name in keyof WorkerControl]: (
    ...given: Parameters<WorkerControl[Name]>
  ) => Promise<ReturnType<WorkerControl[Name]>>
}

/** The initial data of a worker. It loads its modules and waits for a WorkerInit on `port`. */
export interface WorkerSeed {
  /** The module that exports the kinds; see `ThreadModule`. */
  readonly module: string
  /** For the WorkerInit and the reports, since `parentPort` belongs to the code that the thread runs. */
  readonly port: MessagePort
  /** The NODE_OPTIONS for the thread's child processes. At its own start, Node would run their preloads. */
  readonly nodeOptions: string | undefined
  /** How many bytes of the worker's output the main thread has not printed yet. */
  readonly unprinted: Int32Array
}

/** Turns a worker into the thread of a node. */
export interface WorkerInit {
  readonly memory: ThreadMemory
  readonly doors: unknown
  readonly seed: string
  readonly askTimeoutMs: number
  readonly pollTurns: number
  readonly outbox: OutboxOptions
  readonly heartbeatMs: number
  readonly roots: readonly SpawnOrder[]
  /** The worker's end of the control plane. */
  readonly port: MessagePort
  /** The word of its `TerminationGuard`. */
  readonly guard: Int32Array
}

/** Reports that a worker sends unasked. */
export type WorkerReport =
  | { readonly type: 'ready' }
  | { readonly type: 'event'; readonly event: SystemEvent }
  /** The control lane to this incarnation of a thread is full, so the thread must be terminated. */
  | { readonly type: 'peerFailed'; readonly thread: number }
