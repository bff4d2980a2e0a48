// Carries out the `log_dirs` of a reassignment: puts replicas into certain data directories of their brokers (KIP-113).

import { ActorlogError, type Admin, type ReplicaMove } from '@actorlog/client'
import { usageError } from '../command-error.ts'
import type { Cutoff } from '../cutoff.ts'
import type { Target } from './plan-file.ts'

const LOOK_MS = 200

/** Throws unless every directory exists; called before anything moves. */
export async function expectDirectories(
  admin: Admin,
  targets: readonly Target[],
  timeout: number,
): Promise<void> {
  for (const [broker, moves] of byBroker(targets)) {
    const paths = (await admin.describeDirectories(broker, { timeout })).map(({ path }) => path)
    const unknown = moves.find(({ path }) => !paths.includes(path))
    if (unknown === undefined) continue
    throw usageError(
      `broker ${broker} has no data directory ${unknown.path}, only ${paths.join(', ')}`,
    )
  }
}

/** Starts the moves. A broker knows a new replica only some time after its reassignment began. */
export async function moveToDirectories(
  admin: Admin,
  targets: readonly Target[],
  cutoff: Cutoff,
  timeout: number,
): Promise<void> {
  const deadline = performance.now() + timeout
  for (const [broker, moves] of byBroker(targets)) {
    for (;;) {
      try {
        await admin.moveReplicas(broker, moves, { timeout })
        break
      } catch (error) {
        const isEarly = error instanceof ActorlogError && error.code === 'REPLICA_NOT_AVAILABLE'
        if (!isEarly || performance.now() > deadline) throw error
        if (cutoff.isReached)
          throw cutoff.error(
            `partitions are moving, but broker ${broker} has not got its directories`,
          )
        await cutoff.pause(LOOK_MS)
      }
    }
  }
}

/** The number of replicas that are not yet in their directories. */
export async function misplacedCount(
  admin: Admin,
  targets: readonly Target[],
  timeout: number,
): Promise<number> {
  let count = 0
  for (const [broker, moves] of byBroker(targets)) {
    const directories = await admin.describeDirectories(broker, { timeout })
    const placed = new Set(
      directories.flatMap(({ path, replicas }) =>
        replicas
          .filter(({ isOnItsWay }) => !isOnItsWay)
          .map((it) => `${it.topic}:${it.partition}:${path}`),
      ),
    )
    count += moves.filter((it) => !placed.has(`${it.topic}:${it.partition}:${it.path}`)).length
  }
  return count
}

function byBroker(targets: readonly Target[]): Map<number, ReplicaMove[]> {
  const moves = new Map<number, ReplicaMove[]>()
  for (const { topic, partition, directories = [] } of targets) {
    for (const { broker, path } of directories) {
      const its = moves.get(broker) ?? []
      its.push({ topic, partition, path })
      moves.set(broker, its)
    }
  }
  return moves
}
