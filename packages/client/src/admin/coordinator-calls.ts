// Sends requests about many groups to their coordinators: one series of calls for each broker and batch of groups,
// repeated for groups whose coordinator has moved.

import { errorCodes } from '@actorlog/protocol'
import { findCoordinatorApi } from '@actorlog/protocol/client'
import type { Deadline } from '../deadline.ts'
import { ActorlogError } from '../errors.ts'
import { isRetriable, retrying } from '../retry.ts'
import type { BrokerLink } from '../wire/broker-link.ts'
import type { Cluster } from '../wire/cluster.ts'
import { refused } from '../wire/refused.ts'

const groupsPerRequest = 500
const firstVersionWithLists = 4

/** By group, what was found or why not. */
export type GroupResults<Found> = Map<string, Found | ActorlogError>

/** Asks one coordinator about its groups. */
export type CoordinatorAsk<Found> = (
  link: BrokerLink,
  groups: readonly string[],
  coordinator: number,
) => Promise<GroupResults<Found>>

/** A result for every group; one whose coordinator fails or is silent until the deadline has that error. */
export async function askCoordinators<Found>(
  cluster: Cluster,
  groups: readonly string[],
  deadline: Deadline,
  ask: CoordinatorAsk<Found>,
): Promise<GroupResults<Found>> {
  const results: GroupResults<Found> = new Map()
  const isOpen = (group: string): boolean => !results.has(group) || isRetriable(results.get(group))
  const askBroker = async (broker: number, its: readonly string[]): Promise<void> => {
    for (const batch of batchesOf(its, groupsPerRequest)) {
      if (deadline.isOver) return
      try {
        const link = cluster.link(broker)
        if (link === undefined) throw refused(errorCodes.COORDINATOR_NOT_AVAILABLE, {})
        for (const [group, result] of await ask(link, batch, broker)) results.set(group, result)
      } catch (error) {
        if (!(error instanceof ActorlogError)) throw error
        for (const group of batch) results.set(group, error)
      }
    }
  }
  const attempt = async (): Promise<void> => {
    const located: [group: string, broker: number][] = []
    for (const [group, result] of await coordinatorsOf(cluster, groups.filter(isOpen))) {
      if (typeof result === 'number') located.push([group, result])
      else results.set(group, result)
    }
    const byBroker = [...Map.groupBy(located, ([, broker]) => broker)]
    await Promise.all(
      byBroker.map(([broker, its]) =>
        askBroker(
          broker,
          its.map(([group]) => group),
        ),
      ),
    )
    const group = groups.find(isOpen)
    if (group === undefined) return
    cluster.refreshSoon()
    throw results.get(group) ?? refused(errorCodes.COORDINATOR_NOT_AVAILABLE, { group })
  }
  try {
    await retrying(deadline, cluster, attempt)
  } catch (error) {
    if (!(error instanceof ActorlogError)) throw error
    for (const group of groups) if (!results.has(group)) results.set(group, error)
  }
  // A copy, since a late response may still arrive.
  return new Map(results)
}

/** Consecutive parts of at most `size` items. */
export function batchesOf<Item>(items: readonly Item[], size: number): Item[][] {
  const length = Math.ceil(items.length / size)
  return Array.from({ length }, (_, at) => items.slice(at * size, (at + 1) * size))
}

async function coordinatorsOf(
  cluster: Cluster,
  groups: readonly string[],
): Promise<GroupResults<number>> {
  const link = cluster.anyLink()
  const results: GroupResults<number> = new Map()
  const hasLists =
    (await link.connection()).versions.choose(findCoordinatorApi) >= firstVersionWithLists
  for (const keys of batchesOf(groups, hasLists ? groupsPerRequest : 1)) {
    const [key = ''] = keys
    const response = await link.call(findCoordinatorApi, () =>
      hasLists ? { coordinatorKeys: keys } : { key },
    )
    for (const found of hasLists ? response.coordinators : [{ ...response, key }]) {
      const { key: group, nodeId, host, port, errorCode, errorMessage } = found
      if (errorCode !== errorCodes.NONE) {
        results.set(group, refused(errorCode, { group }, errorMessage))
        continue
      }
      if (cluster.view.broker(nodeId) === undefined)
        cluster.view.applyEndpoints([{ nodeId, host, port, rack: null }])
      results.set(group, nodeId)
    }
  }
  return results
}
