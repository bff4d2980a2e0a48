// The host of brokers that have several threads each: whatever the cluster does to a broker, it does to all of them.
import type { BrokenLinks, Host, NodeMemory } from './host.ts'
import { sumOf, sumOfCounters, ThreadGroups, type ThreadGroupsOptions } from './thread-groups.ts'

/** Groups the threads of `host`. */
export function groupedHost(host: Host, options: Omit<ThreadGroupsOptions, 'system'>): Host {
  const { system, links, inspect, pause, resume } = host
  const { threadsOf } = options
  return {
    ...host,
    threadsOf,
    system: new ThreadGroups({ ...options, system }),
    ...(links && { links: groupedLinks(links, threadsOf) }),
    ...(inspect && {
      inspect: async (node) => sumOfMemory(await Promise.all(threadsOf(node).map(inspect))),
    }),
    ...(pause && {
      pause: async (node, woke) => {
        await Promise.all(threadsOf(node).map((thread) => pause(thread, woke)))
      },
    }),
    ...(resume && { resume: (node) => threadsOf(node).forEach(resume) }),
  }
}

function groupedLinks(
  links: BrokenLinks,
  threadsOf: ThreadGroupsOptions['threadsOf'],
): BrokenLinks {
  return {
    set: async (from, to, faults) => {
      // A broker is never cut off from itself.
      if (from === to) return
      const pairs = threadsOf(from).flatMap((a) => threadsOf(to).map((b) => [a, b] as const))
      await Promise.all(pairs.map(([a, b]) => links.set(a, b, faults)))
    },
  }
}

function sumOfMemory(all: readonly NodeMemory[]): NodeMemory {
  const sizes = all.map(({ arenaBlocks, lentBlocks, heapUsedBytes }) => {
    return { arenaBlocks, lentBlocks, heapUsedBytes }
  })
  return { ...sumOf(sizes), counters: sumOfCounters(all.map(({ counters }) => counters)) }
}
