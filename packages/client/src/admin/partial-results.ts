// Asks leaders or all brokers. With `onUnavailable` it returns what can be had, and reports each part that is missing.

import { errorCodes } from '@actorlog/protocol'
import { metadataApi } from '@actorlog/protocol/client'
import { placeOf } from '../consumer/assigned.ts'
import type { TopicPartition } from '../consumer/consumer.ts'
import type { Deadline } from '../deadline.ts'
import { ActorlogError } from '../errors.ts'
import { retrying } from '../retry.ts'
import { refused } from '../wire/refused.ts'
import type { Calls } from './calls.ts'

/** The internal topics whose leaders are the coordinators, and what these keep. */
export const coordinatorTopics = {
  __consumer_offsets: 'groups',
  __transaction_state: 'transactions',
} as const

/** Calls `ask` for all partitions, or leader by leader if one that fails is to hide only its own. */
export async function fromLeaders<Found extends TopicPartition>(
  calls: Calls,
  partitions: readonly TopicPartition[],
  ask: (partitions: readonly TopicPartition[], deadline: Deadline) => Promise<Found[]>,
): Promise<Found[]> {
  const { cluster, onUnavailable } = calls
  if (onUnavailable === undefined) return await ask(partitions, calls.deadline)
  const leaderOf = ({ topic, partition }: TopicPartition): number | undefined =>
    cluster.view.topic(topic)?.partitions[partition]?.leader
  const noLeader = refused(errorCodes.LEADER_NOT_AVAILABLE, {})
  const parts = [...Map.groupBy(partitions, leaderOf)].map(async ([leader, its]) => {
    // Their topic was deleted.
    if (leader === undefined) return []
    const result = leader < 0 ? [] : await calls.stepAt(leader, (deadline) => ask(its, deadline))
    const [found, cause] = result instanceof ActorlogError ? [[], result] : [result, noLeader]
    if (found.length === its.length) return found
    const places = new Set(found.map(placeOf))
    for (const { topic, partition } of its.filter((it) => !places.has(placeOf(it)))) {
      const why = (leaderOf({ topic, partition }) ?? 0) < 0 ? noLeader : cause
      onUnavailable(about(placeOf({ topic, partition }), why, { topic, partition }))
    }
    // So that a caller who asks again meets the next leader.
    cluster.refreshSoon()
    return found
  })
  return (await Promise.all(parts)).flat()
}

/** Asks every broker for what it coordinates as a leader of `topic`. */
export async function fromCoordinators<Found>(
  calls: Calls,
  topic: keyof typeof coordinatorTopics,
  ask: (broker: number) => Promise<Found>,
): Promise<Found[]> {
  const { cluster, onUnavailable } = calls
  const brokers = (): number[] => cluster.view.brokers.map(({ id }) => id)
  if (onUnavailable === undefined) {
    // If one broker fails, all are asked again: its part may have moved to brokers that had already answered.
    return await retrying(calls.deadline, cluster, async () => {
      await cluster.refresh()
      return await Promise.all(brokers().map(ask))
    })
  }
  const leaders = async (): Promise<Map<number, number>> => {
    await calls.refresh()
    const request = { topics: [{ name: topic }], allowAutoTopicCreation: false }
    const partitions = (await calls.any(metadataApi, () => request)).topics[0]?.partitions ?? []
    return new Map(partitions.map((it) => [it.partitionIndex, it.leaderId]))
  }
  const askAll = (): Promise<(Found | ActorlogError)[]> =>
    Promise.all(
      brokers().map((id) =>
        calls.stepAt(id, (deadline) => retrying(deadline, cluster, () => ask(id))),
      ),
    )
  let led = await leaders()
  let results = await askAll()
  if (results.some((it) => it instanceof ActorlogError)) {
    const before = led
    led = await leaders()
    if ([...led].some(([partition, id]) => before.get(partition) !== id)) results = await askAll()
  }
  const what = coordinatorTopics[topic]
  for (const [partition, leader] of led) {
    if (leader >= 0) continue
    const cause = refused(errorCodes.LEADER_NOT_AVAILABLE, {})
    onUnavailable(about(`the ${what} in ${topic}-${partition}`, cause, { topic, partition }))
  }
  return results.flatMap((result) => {
    if (!(result instanceof ActorlogError)) return [result]
    onUnavailable(about(`some ${what}`, result, {}))
    return []
  })
}

/** The error that says `subject: cause`. */
export function about(
  subject: string,
  cause: ActorlogError,
  fields: Partial<TopicPartition> & { readonly group?: string },
): ActorlogError {
  const why = cause.message.slice(cause.message.lastIndexOf(': ') + 1).trim()
  return new ActorlogError(cause.code, `${subject}: ${why}`, { ...fields, retriable: true, cause })
}
