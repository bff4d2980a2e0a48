// What the process, each of its threads and the brokers hold between two rounds, and how much of it may be added.
import { readdirSync, readlinkSync } from 'node:fs'
import process from 'node:process'
import type { Cluster } from '@actorlog/broker'
import type { Limit, Vital } from './growth.ts'
import type { ThreadMemory } from './thread-memory.ts'

const KIB = 1024

const LIMITS = {
  'heap KiB': { noise: 192, perRound: 0.1, settling: 12_000 },
  'external KiB': { noise: 4_096, perRound: 0.1 },
  'resident KiB': { noise: 65_536, perRound: 4 },
  // The replicas of a partition roll their segments together.
  descriptors: { noise: 96, perRound: 0 },
  actors: { noise: 24, perRound: 0 },
  'arena blocks': { noise: 24, perRound: 0 },
  'lent blocks': { noise: 24, perRound: 0 },
} as const satisfies Record<string, Limit>

/** By name. Each thread is judged alone: a sum would hide one thread's leak in the noise of all. */
export async function takeVitals(
  cluster: Cluster,
  threads: readonly ThreadMemory[],
): Promise<Map<string, Vital>> {
  const vitals = new Map<string, Vital>()
  const add = (owner: string, kind: keyof typeof LIMITS, value: number): void => {
    vitals.set(`${owner}${kind}`, { value: Math.round(value), limit: LIMITS[kind] })
  }
  for (const { threadId, heapBytes, externalBytes } of threads) {
    const owner = threadId === 0 ? 'clients: ' : `thread ${threadId}: `
    add(owner, 'heap KiB', heapBytes / KIB)
    add(owner, 'external KiB', externalBytes / KIB)
  }
  const counters = await countersOf(cluster)
  const sum = (name: string): number => counters(name).reduce((all, each) => all + each, 0)
  if (sum('actors.failures') > 0) throw new Error(`${sum('actors.failures')} actors have failed`)
  add('', 'resident KiB', process.memoryUsage.rss() / KIB)
  add('', 'descriptors', readdirSync('/dev/fd').length)
  add('', 'actors', sum('actors.living'))
  add('', 'arena blocks', sum('memory.arena_blocks'))
  add('', 'lent blocks', sum('memory.arena_lent_blocks'))
  return vitals
}

/** Resolves to a counter's value on each broker. A missing counter throws, since 0 would pass every check. */
export async function countersOf(cluster: Cluster): Promise<(name: string) => number[]> {
  const brokers = [...(await cluster.counters())]
  if (brokers.length === 0) throw new Error('no broker has given its counters')
  return (name) =>
    brokers.map(([id, counters]) => {
      const value = counters[name]
      if (value === undefined) throw new Error(`broker ${id} has no counter ${name}`)
      return value
    })
}

/** The deleted files below `folder`, a real path, that this process holds open. Linux only. */
export function openDeletedFiles(folder: string): string[] {
  const targets = readdirSync('/proc/self/fd').flatMap((descriptor) => {
    try {
      return readlinkSync(`/proc/self/fd/${descriptor}`)
    } catch (error) {
      // It has been closed since it was listed.
      if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return []
      throw error
    }
  })
  return targets.filter((path) => path.startsWith(folder) && path.endsWith(' (deleted)'))
}
