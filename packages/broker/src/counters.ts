// A broker's counters under flat names: those of its rooms, and those of the actor system.
import type { NodeMeasures } from '@actorlog/actors'
import type { NodeCounters } from '@actorlog/runtime'
import type { Host } from './host.ts'

/** Counters by name since the broker's start: `bad_input.corrupt_message`, `connections.accepted`, `actors.turns`. */
export type Counters = Readonly<Record<string, number>>

/** A live broker's replicas and traffic. */
export type BrokerMeasures = NodeMeasures

/** A node's counters so far and its current memory use, sorted by name. */
export async function readCounters({ system, inspect }: Host, node: string): Promise<Counters> {
  if (inspect === undefined) return countersOf(await system.counters(node), {})
  const { counters, arenaBlocks, lentBlocks, heapUsedBytes } = await inspect(node)
  return countersOf(counters, {
    'memory.arena_blocks': arenaBlocks,
    'memory.arena_lent_blocks': lentBlocks,
    'memory.heap_used_bytes': heapUsedBytes,
  })
}

function countersOf(node: NodeCounters, memory: Counters): Counters {
  const own = {
    'actors.dead_letters': node.deadLetters,
    'actors.expired': node.expired,
    'actors.failures': node.failures,
    'actors.late_replies': node.lateReplies,
    'actors.living': node.actors,
    'actors.overloaded': node.overloaded,
    'actors.received': node.received,
    'actors.restarts': node.restarts,
    'actors.turns': node.turns,
  }
  const all = Object.entries({ ...node.named, ...own, ...memory })
  return Object.fromEntries(all.sort(([a], [b]) => (a < b ? -1 : 1)))
}
