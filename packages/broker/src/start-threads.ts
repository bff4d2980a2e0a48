// A cluster on worker threads: one or more per broker, rings between them.
import { totalmem } from 'node:os'
import { outlines } from '@actorlog/actors/outlines'
import { uuidFromBytes } from '@actorlog/bytes'
import { newDiskMemory, newFileChanges } from '@actorlog/io-interfaces'
import { NodeRandom, nodeFiles } from '@actorlog/io-node'
import { BATCH_BYTES_MAX } from '@actorlog/records'
import { ThreadSystem } from '@actorlog/runtime'
import type { WorkerThread } from '@actorlog/runtime/hire'
import { Cluster } from './cluster.ts'
import type { ClusterOptions } from './cluster-options.ts'
import { descriptorBudget, newOpenFiles } from './descriptor-budget.ts'
import { diskNamesOf } from './disk-names.ts'
import type { ProgressCounts } from './disk-progress.ts'
import { groupedHost } from './grouped-host.ts'
import { findHomes } from './homes.ts'
import { ClusterHooks } from './hooks/cluster-hooks.ts'
import { type NodeChanges, processTime } from './host.ts'
import { nodeName } from './member.ts'
import { OperationError } from './operation-error.ts'
import { threadNames, threadsPerBroker } from './thread-count.ts'
import type { DoorOptions, SharedByThreads } from './thread-module.ts'
import { newMutex, resetMutex } from './thread-mutex.ts'

/** Rings join at most 30 threads, and one of them is the caller's. */
const THREADS_MAX = 29
/**
 * Whole requests cross between the threads of a broker: an arena takes the largest one (100 MiB by default), and an
 * outbox one message for each of very many partitions. Both use memory only as they fill.
 */
const BETWEEN_THREADS = {
  arenaBytes: 256 * 1024 * 1024,
  outboxBytes: 32 * 1024 * 1024,
  outboxRecords: 131_072,
} as const

/** The options of a cluster on threads. */
export interface ThreadsOptions extends ClusterOptions {
  /** What the threads run in place of the runtime's `worker-main.ts`, such as a module that first sets hooks. */
  readonly entry?: URL | undefined
  /** A thread that blocks for longer is killed. */
  readonly heartbeatTimeoutMs?: number
  /** Where the threads count the logs that they open and close. */
  readonly progress?: ProgressCounts | undefined
}

/** Starts each broker on its own threads; resolves when all of them serve requests. */
export async function startThreads(
  { entry, heartbeatTimeoutMs, progress, ...options }: ThreadsOptions,
  spares: readonly WorkerThread[] = [],
): Promise<Cluster> {
  const found = findHomes(nodeFiles, options)
  const {
    clusterId = options.clusterId ?? uuidFromBytes(new NodeRandom().bytes(16), 0),
    homes,
    changed,
  } = found
  const diskNames = options.folder === undefined ? undefined : diskNamesOf(homes, () => nodeFiles)
  const count = threadsPerBroker(options)
  const threadsOf = threadNames(homes, count)
  const sharedOf = new Map(homes.map(({ id }) => [nodeName(id), newShared(count)]))
  const all = [...sharedOf].flatMap(([node, shared]) =>
    threadsOf(node).map((name) => ({ name, shared })),
  )
  if (all.length > THREADS_MAX) throw new RangeError(tooManyThreads(all.length))
  const hooks = process.env['ACTORLOG_FAULT_HOOKS'] === 'off' ? undefined : new ClusterHooks()
  const openFiles = newOpenFiles(THREADS_MAX)
  const places: (string | undefined)[] = Array.from({ length: THREADS_MAX })
  const countsFor = (name: string): Required<DoorOptions>['counts'] => {
    const place = places.indexOf(undefined)
    places[place] = name
    return { openFiles, place }
  }
  const threads = all.map(({ name, shared }) => ({
    name,
    doors: {
      ...doorsOf(options, all.length, shared),
      counts: countsFor(name),
      hooks: hooks?.channelFor(name),
      progress,
    },
  }))
  const kinds = new URL('./thread-module.ts', import.meta.url)
  const sizes = count === 1 ? {} : BETWEEN_THREADS
  const system = await ThreadSystem.start({
    kinds,
    outlines,
    threads,
    spares,
    ...sizes,
    // The largest batch must reach a follower, however full or fragmented the rest of the arena is.
    arenaReserveBytes: BATCH_BYTES_MAX,
    entry,
    ...(heartbeatTimeoutMs === undefined ? {} : { heartbeatTimeoutMs }),
  })
  system.watch(({ type, node }) => {
    if (type === 'nodeStopped') openFiles[places.indexOf(node)] = 0
  })
  const nodeChanges: NodeChanges = {
    files: nodeFiles,
    add: ({ id }) => {
      const node = nodeName(id)
      const needed = [...sharedOf.keys(), node].flatMap(threadsOf).length
      if (needed > THREADS_MAX) throw new OperationError('LIMIT_REACHED', tooManyThreads(needed))
      const shared = newShared(count)
      sharedOf.set(node, shared)
      for (const name of threadsOf(node))
        system.addNode({
          name,
          doors: {
            ...doorsOf(options, needed, shared),
            counts: countsFor(name),
            hooks: hooks?.channelFor(name),
            progress,
          },
        })
    },
    remove: ({ id }) => {
      sharedOf.delete(nodeName(id))
      for (const name of threadsOf(nodeName(id))) {
        system.removeNode(name)
        places[places.indexOf(name)] = undefined
      }
    },
  }
  const host = {
    nodeChanges,
    ...processTime,
    system,
    links: system.links,
    hooks,
    inspector: (thread: string) => system.inspector(thread),
    inspect: (node: string) => system.inspect(node),
    pause: (node: string, woke: () => void) => system.pauseNode(node, PAUSE_MS_MAX, woke),
    resume: (node: string) => system.resumeNode(node),
  }
  const starting = (node: string): void => {
    const shared = sharedOf.get(node)
    if (shared === undefined) return
    resetMutex(shared.mutex)
    resetMutex(shared.changesMutex)
  }
  const grouped = count === 1 ? host : groupedHost(host, { threadsOf, starting })
  const kafkaVersion = options.kafkaVersion ?? found.kafkaVersion
  return Cluster.start(grouped, clusterId, {
    ...options,
    ...changed,
    kafkaVersion,
    homes,
    diskNames,
  })
}

function newShared(threadCount: number): SharedByThreads | undefined {
  if (threadCount === 1) return undefined
  return { mutex: newMutex(), changes: newFileChanges(), changesMutex: newMutex() }
}

function tooManyThreads(needed: number): string {
  return `a cluster has at most ${THREADS_MAX} threads, and this one needs ${needed}`
}

/**
 * Files in memory belong to this thread, so that a killed broker finds them again, like a disk. Each of a broker's
 * threads has its own, and finds the same partitions there at every start.
 */
function doorsOf(
  { folder }: ClusterOptions,
  threads: number,
  shared: SharedByThreads | undefined,
): DoorOptions {
  if (folder !== undefined) return { budget: descriptorBudget(threads), shared }
  const disk = newDiskMemory(Math.floor((MEMORY_SHARE * machineBytes()) / threads))
  return { disk, budget: descriptorBudget(0) }
}

/** The share of memory that all in-memory files may use. */
const MEMORY_SHARE = 0.5

/** The machine's memory, or the limit of this process if that is lower. */
function machineBytes(): number {
  const constrained = process.constrainedMemory() ?? 0
  return constrained > 0 ? Math.min(constrained, totalmem()) : totalmem()
}

/** A paused broker resumes on its own after this time, in case it was forgotten. */
const PAUSE_MS_MAX = 3_600_000
