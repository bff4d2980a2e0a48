// Limits the replication traffic of moving partitions (KIP-73): a rate in bytes per second for each broker, and a list
// of throttled replicas for each topic. Both are removed once nothing moves.
import { ActorlogError, type Admin, type ConfigResource } from '@actorlog/client'
import type { Placed } from './spread.ts'

/** A partition with its target replicas. */
export interface Move extends Placed {
  readonly to: readonly number[]
}

const RATES = ['leader.replication.throttled.rate', 'follower.replication.throttled.rate']
const LEADERS = 'leader.replication.throttled.replicas'
const FOLLOWERS = 'follower.replication.throttled.replicas'
const REPLICAS = [LEADERS, FOLLOWERS]

/** Must be called before the moves start. */
export async function throttle(
  admin: Admin,
  moves: readonly Move[],
  bytesPerSecond: number,
  timeout: number,
): Promise<void> {
  const operation = 'set' as const
  const rates = RATES.map((name) => ({ name, operation, value: String(bytesPerSecond) }))
  for (const id of brokersOf(moves)) await admin.alterConfigs(brokerOf(id), rates, { timeout })
  for (const topic of topicsOf(moves)) {
    const its = moves.filter((move) => move.topic === topic)
    const named = (of: (move: Move) => readonly number[]) => {
      return its.flatMap((move) => of(move).map((id) => `${move.partition}:${id}`)).join()
    }
    const coming = named(({ replicas, to }) => to.filter((id) => !replicas.includes(id)))
    const changes = [
      { name: LEADERS, operation, value: named((it) => it.replicas) },
      { name: FOLLOWERS, operation, value: coming },
    ]
    await admin
      .alterConfigs({ type: 'topic', name: topic }, changes, { timeout })
      .catch(unlessDeleted)
  }
}

/** Removes the throttle of these moves, or, if there are none, any throttle that is found. */
export async function endThrottle(
  admin: Admin,
  moves: readonly Move[],
  timeout: number,
): Promise<void> {
  if (moves.length > 0) {
    // Not queried first: the broker that answers may not know the new settings yet.
    for (const id of brokersOf(moves)) await unset(admin, brokerOf(id), RATES, timeout)
    for (const name of topicsOf(moves)) {
      await unset(admin, { type: 'topic', name }, REPLICAS, timeout).catch(unlessDeleted)
    }
    return
  }
  const { brokers } = await admin.describeCluster({ timeout })
  let isThrottled = false
  for (const { id } of brokers) {
    isThrottled = (await unsetWhatIs(admin, brokerOf(id), RATES, timeout)) || isThrottled
  }
  // Lists without a rate have no effect, so they are not searched for.
  if (!isThrottled) return
  for (const { name } of await admin.listTopics({ timeout, internal: true })) {
    await unsetWhatIs(admin, { type: 'topic', name }, REPLICAS, timeout).catch(unlessDeleted)
  }
}

/** A topic may be deleted at any time, which ends its moves and removes its settings. */
export function unlessDeleted(error: unknown): void {
  if (!(error instanceof ActorlogError && error.code === 'UNKNOWN_TOPIC_OR_PARTITION')) throw error
}

async function unsetWhatIs(
  admin: Admin,
  resource: ConfigResource,
  names: readonly string[],
  timeout: number,
): Promise<boolean> {
  const own = `DYNAMIC_${resource.type.toUpperCase()}_CONFIG`
  const settings = await admin.describeConfigs(resource, { timeout })
  const set = settings.filter(({ name, source }) => names.includes(name) && source === own)
  if (set.length === 0) return false
  await unset(
    admin,
    resource,
    set.map(({ name }) => name),
    timeout,
  )
  return true
}

function unset(
  admin: Admin,
  resource: ConfigResource,
  names: readonly string[],
  timeout: number,
): Promise<void> {
  const changes = names.map((name) => ({ name, operation: 'delete' as const }))
  return admin.alterConfigs(resource, changes, { timeout })
}

function brokersOf(moves: readonly Move[]): ReadonlySet<number> {
  return new Set(moves.flatMap(({ replicas, to }) => [...replicas, ...to]))
}

function topicsOf(moves: readonly Move[]): ReadonlySet<string> {
  return new Set(moves.map(({ topic }) => topic))
}

function brokerOf(id: number): ConfigResource {
  return { type: 'broker', name: String(id) }
}
