// What a cluster requires of the system that hosts its brokers.

import type { Clock, Files } from '@actorlog/io-interfaces'
import { nodeClock, startTimer } from '@actorlog/io-node'
import type { ActorError, ActorSystem, NodeCounters, RemoteInspector } from '@actorlog/runtime'
import type { Home } from './homes.ts'
import type { ClusterHooks } from './hooks/cluster-hooks.ts'

/** Injects faults between brokers, if the system has links. */
export interface BrokenLinks {
  set(from: string, to: string, faults: { readonly cut: boolean } | undefined): Promise<void>
}

/** The counters and memory use of a node's thread. */
export interface NodeMemory {
  readonly counters: NodeCounters
  /** Blocks in use in its arena. */
  readonly arenaBlocks: number
  /** Those of them that other threads hold. */
  readonly lentBlocks: number
  readonly heapUsedBytes: number
}

/** Makes a running system ready for a new node, or lets it forget one that is down. */
export interface NodeChanges {
  /** Throws an OperationError if the system cannot take it. */
  add(home: Home): void
  remove(home: Home): void
  /** The disk with the cluster's folder. */
  readonly files: Files
}

/** The system that hosts the brokers, with its optional capabilities. */
export interface Host {
  readonly system: ActorSystem
  /** The names of a node's threads, its own first; left out: it has only that one. */
  readonly threadsOf?: (node: string) => readonly string[]
  readonly links?: BrokenLinks
  readonly nodeChanges?: NodeChanges
  /** The hooks through which faults act on brokers that run in real time. */
  readonly hooks?: ClusterHooks | undefined
  /** Only if nodes have their own threads. */
  readonly inspect?: (node: string) => Promise<NodeMemory>
  /** Reaches the actors of one thread, by its name. */
  readonly inspector?: (thread: string) => RemoteInspector
  /** Freezes a node until `resume`; resolves once it is frozen. `woke` is called if the pause exceeds its limit. */
  readonly pause?: (node: string, woke: () => void) => Promise<void>
  readonly resume?: (node: string) => void
  /** The owner's clock, for restart delays and log lines. */
  readonly clock: Clock
  /** Runs `due` once after `afterMs`; the returned function cancels it. */
  readonly timer: (afterMs: number, due: () => void) => () => void
  /** The same two, out of the reach of a test that mocks `Date` or the timers. Left out: no test can. */
  readonly unmocked?: Pick<Host, 'clock' | 'timer'>
}

/** Terminates a node, unless it is down. */
export async function endNode({ system }: Pick<Host, 'system'>, node: string): Promise<void> {
  try {
    await system.killNode(node)
  } catch (error) {
    if ((error as ActorError).code !== 'ACTOR_NO_SUCH_NODE') throw error
  }
}

const { setTimeout: realSetTimeout, clearTimeout: realClearTimeout } = globalThis

/** The clock and timers of this process. */
export const processTime: Pick<Host, 'clock' | 'timer' | 'unmocked'> = {
  clock: nodeClock,
  timer: startTimer,
  unmocked: {
    clock: { now: nodeClock.now, timestamp: Date.now },
    timer(afterMs, due) {
      const timeout = realSetTimeout(due, afterMs)
      return () => realClearTimeout(timeout)
    },
  },
}
