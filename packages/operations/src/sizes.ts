// The bytes that the logs take on the brokers' disks, by broker and by topic.

import { ActorlogError, type Admin, type LogDirectory } from '@actorlog/client'
import { allTopics } from './topics/all-topics.ts'
import { mayBeOutage, type PartialCall } from './unavailable.ts'

const BROKER_MS = 5_000

/** The bytes of all replicas; null if none is known. */
export interface Size {
  readonly sizeBytes: number | null
  /** There are more: a broker or a disk with a replica has not told. */
  readonly isSizeLowerBound?: true
}

/** A broker's size, with what it has of each topic. */
export interface BrokerSize extends Size {
  /** On the fullest of its disks; null if it has not told. */
  readonly freeBytes: number | null
  readonly topics: ReadonlyMap<string, number>
}

/** Brokers that have replicas and do not run are listed too, and so are internal topics. */
export async function sizesOf(
  admin: Admin,
  { onUnavailable, ...call }: PartialCall,
): Promise<{ brokers: Map<number, BrokerSize>; topics: Map<string, Size> }> {
  const running = (await admin.describeCluster(call)).brokers.map(({ id }) => id)
  const topics = await allTopics(admin, { ...call, internal: true })
  const holders = topics.map(({ name, partitions }) => {
    return { name, ids: [...new Set(partitions.flatMap(({ replicas }) => replicas))] }
  })
  const directoriesOf = async (id: number): Promise<LogDirectory[]> => {
    try {
      const timeout = Math.min(BROKER_MS, Math.ceil(call.timeout / 2))
      if (running.includes(id)) return await admin.describeDirectories(id, { ...call, timeout })
    } catch (error) {
      if (!(error instanceof ActorlogError && mayBeOutage(error))) throw error
    }
    onUnavailable({ message: `sizes: broker ${id} does not respond` })
    return []
  }
  const ids = [...new Set([...running, ...holders.flatMap((it) => it.ids)])].sort((a, b) => a - b)
  const brokers = new Map(
    await Promise.all(ids.map(async (id) => [id, brokerSize(await directoriesOf(id))] as const)),
  )
  const sizes = holders.map(({ name, ids: its }): [string, Size] => {
    const known = its.map((id) => brokers.get(id)).filter((it) => it?.sizeBytes !== null)
    const isPartial = known.length < its.length || known.some((it) => it?.isSizeLowerBound)
    return [
      name,
      sizeOf(
        known.map((it) => it?.topics.get(name) ?? 0),
        known.length > 0,
        isPartial,
      ),
    ]
  })
  return { brokers, topics: new Map(sizes) }
}

function brokerSize(all: readonly LogDirectory[]): BrokerSize {
  const online = all.filter(({ isOnline }) => isOnline)
  const topics = new Map<string, number>()
  for (const { topic, sizeBytes } of online.flatMap(({ replicas }) => replicas))
    topics.set(topic, (topics.get(topic) ?? 0) + sizeBytes)
  const free = online.map(({ freeBytes }) => freeBytes).filter((it) => it >= 0)
  return {
    ...sizeOf([...topics.values()], online.length > 0, online.length < all.length),
    freeBytes: free.length === 0 ? null : Math.min(...free),
    topics,
  }
}

function sizeOf(parts: readonly number[], isKnown: boolean, isPartial: boolean): Size {
  if (!isKnown) return { sizeBytes: null }
  return {
    sizeBytes: parts.reduce((a, b) => a + b, 0),
    ...(isPartial && { isSizeLowerBound: true }),
  }
}
