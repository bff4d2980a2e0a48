// Sends one request about many partitions to their leaders: one call per broker, repeated for partitions whose leader
// has moved.

import { errorCodes } from '@actorlog/protocol'
import { placeOf } from '../consumer/assigned.ts'
import type { TopicPartition } from '../consumer/consumer.ts'
import type { Deadline } from '../deadline.ts'
import { ActorlogError } from '../errors.ts'
import { backoffMs } from '../retry.ts'
import type { BrokerLink } from './broker-link.ts'
import type { Cluster, Lane } from './cluster.ts'
import { movesLeader, refused } from './refused.ts'

/** The deadline, and how to treat partitions without a leader. */
export interface LeaderOptions {
  readonly deadline: Deadline
  /** Skips partitions without a leader instead of waiting for one. */
  readonly skipLeaderless?: boolean
  /** For a request that a broker may hold. Default 'main'. */
  readonly lane?: Lane
}

/** A leader's answer for one partition. */
export type LeaderAnswer<Found extends TopicPartition> = Found & { readonly errorCode: number }

/** Sends the request for these partitions to their leader. */
export type LeaderAsk<Asked extends TopicPartition, Found extends TopicPartition> = (
  link: BrokerLink,
  partitions: readonly Asked[],
) => Promise<readonly LeaderAnswer<Found>[]>

interface Outcome<Asked, Found> {
  readonly found: readonly Found[]
  readonly failed: readonly Asked[]
  readonly failure?: ActorlogError | undefined
}

/** Asks all leaders; fails with the first error that is not retriable, or with the latest when time runs out. */
export async function askLeaders<Asked extends TopicPartition, Found extends TopicPartition>(
  cluster: Cluster,
  partitions: readonly Asked[],
  options: LeaderOptions,
  ask: LeaderAsk<Asked, Found>,
): Promise<Found[]> {
  const found: Found[] = []
  let left = [...partitions]
  for (let attempt = 1; ; attempt += 1) {
    const failed: Asked[] = []
    let failure: ActorlogError | undefined
    for (const { topic } of left) cluster.use(topic)
    const byLeader = Map.groupBy(left, (each) => leaderOf(cluster, each))
    const homeless = byLeader.get(-1) ?? []
    byLeader.delete(-1)
    if (options.skipLeaderless !== true && homeless.length > 0) {
      for (const each of homeless) failed.push(each)
      failure = refused(errorCodes.LEADER_NOT_AVAILABLE, homeless[0] as Asked)
    }
    const askOne = async ([leader, its]: [number, Asked[]]): Promise<void> => {
      const outcome = await askLeader(cluster, cluster.link(leader, options.lane), its, ask)
      for (const each of outcome.found) found.push(each)
      for (const each of outcome.failed) failed.push(each)
      failure ??= outcome.failure
    }
    await options.deadline.race(() => Promise.all([...byLeader].map(askOne)))
    if (failure === undefined || failed.length === 0) return found
    if (!failure.retriable || options.deadline.isOver) throw failure
    // Without a leader no request is sent, which would have failed.
    cluster.closeSignal.throwIfAborted()
    cluster.refreshSoon()
    await options.deadline.wait(backoffMs(attempt, cluster.doors.random))
    left = failed
  }
}

function leaderOf(cluster: Cluster, { topic, partition }: TopicPartition): number {
  const leader = cluster.view.topic(topic)?.partitions[partition]?.leader ?? -1
  return cluster.view.broker(leader) === undefined ? -1 : leader
}

async function askLeader<Asked extends TopicPartition, Found extends TopicPartition>(
  cluster: Cluster,
  link: BrokerLink | undefined,
  partitions: readonly Asked[],
  ask: LeaderAsk<Asked, Found>,
): Promise<Outcome<Asked, Found>> {
  if (link === undefined)
    return { found: [], failed: partitions, failure: refused(errorCodes.LEADER_NOT_AVAILABLE, {}) }
  try {
    return judged(cluster, partitions, await ask(link, partitions))
  } catch (error) {
    if (!(error instanceof ActorlogError)) throw error
    return { found: [], failed: partitions, failure: error }
  }
}

function judged<Asked extends TopicPartition, Found extends TopicPartition>(
  cluster: Cluster,
  partitions: readonly Asked[],
  answers: readonly LeaderAnswer<Found>[],
): Outcome<Asked, Found> {
  const found: Found[] = []
  const failed: Asked[] = []
  let failure: ActorlogError | undefined
  let byPlace: Map<string, Asked> | undefined
  for (const answer of answers) {
    const { topic, partition, errorCode } = answer
    if (errorCode === errorCodes.NONE) {
      found.push(answer)
      continue
    }
    byPlace ??= new Map(partitions.map((each) => [placeOf(each), each]))
    const asked = byPlace.get(placeOf(answer))
    if (asked !== undefined) failed.push(asked)
    failure ??= refused(errorCode, { topic, partition })
    if (movesLeader(errorCode)) cluster.refreshSoon()
  }
  return { found, failed, failure }
}
