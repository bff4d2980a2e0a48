// A cluster on worker threads: one per broker, rings between them.
import { randomBytes } from 'node:crypto'
import { totalmem } from 'node:os'
import { outlines } from '@actorlog/actors/outlines'
import { uuidFromBytes } from '@actorlog/bytes'
import { nodeFiles } from '@actorlog/node-ports'
import { newDiskMemory } from '@actorlog/ports'
import { ThreadSystem } from '@actorlog/runtime'
import type { WorkerThread } from '@actorlog/runtime/hire'
import { Cluster } from './cluster.ts'
import type { ClusterOptions } from './cluster-options.ts'
import { descriptorBudget } from './descriptor-budget.ts'
import { diskNamesOf } from './disk-names.ts'
import { findHomes } from './homes.ts'
import { processTime } from './host.ts'
import { nodeName } from './member.ts'
import type { DoorOptions } from './thread-module.ts'

/** Starts each broker on its own thread; resolves when all of them serve requests. */
export async function startThreads(
  options: ClusterOptions,
  spares: readonly WorkerThread[] = [],
): Promise<Cluster> {
  const { clusterId = uuidFromBytes(randomBytes(16), 0), homes } = findHomes(nodeFiles, options)
  const diskNames = options.folder === undefined ? undefined : diskNamesOf(homes, () => nodeFiles)
  const threads = homes.map(({ id }) => ({
    name: nodeName(id),
    doors: doorsOf(options, homes.length),
  }))
  const kinds = new URL('./thread-module.js', import.meta.url)
  const system = await ThreadSystem.start({ kinds, outlines, threads, spares })
  const host = {
    ...processTime,
    system,
    links: system.links,
    inspect: (node: string) => system.inspect(node),
    pause: (node: string, woke: () => void) => system.pauseNode(node, PAUSE_MS_MAX, woke),
    resume: (node: string) => system.resumeNode(node),
  }
  return Cluster.start(host, clusterId, { ...options, homes, diskNames })
}

/** Files in memory belong to this thread, so that a killed broker finds them again, like a disk. */
function doorsOf({ folder }: ClusterOptions, nodes: number): DoorOptions {
  if (folder !== undefined) return { budget: descriptorBudget(nodes) }
  const disk = newDiskMemory(Math.floor((MEMORY_SHARE * machineBytes()) / nodes))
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
