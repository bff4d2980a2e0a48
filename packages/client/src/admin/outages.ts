// Finds out what is unavailable, to explain why a call has timed out.

import { activeControllerOf, errorCodes } from '@actorlog/protocol'
import { describeQuorumApi, metadataApi } from '@actorlog/protocol/client'
import { ActorlogError } from '../errors.ts'
import { refused } from '../wire/refused.ts'
import type { Calls } from './calls.ts'
import { coordinatorTopics } from './partial-results.ts'

const quorumRequest = {
  topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
}
const noController: readonly number[] = [
  errorCodes.NOT_CONTROLLER,
  errorCodes.NOT_LEADER_OR_FOLLOWER,
  errorCodes.REQUEST_TIMED_OUT,
]

let lanes = 0

/** Asks every broker once, on connections that no other request holds up. */
export async function findOutages({ cluster, deadline }: Calls): Promise<ActorlogError[]> {
  const lane = `outages-${++lanes}`
  const names = new Set([...cluster.topicsInUse, ...Object.keys(coordinatorTopics)])
  const request = { topics: [...names].map((name) => ({ name })), allowAutoTopicCreation: false }
  const probes = cluster.view.brokers.map(async ({ id }) => {
    const link = cluster.link(id, lane)
    if (link === undefined) return { id }
    const metadata = await deadline
      .race(() => link.call(metadataApi, () => request))
      .catch(() => undefined)
    if (metadata === undefined) return { id }
    const report = (controllerId: number, metadataOffset = -1) => ({
      nodeId: id,
      controllerId,
      metadataOffset,
    })
    // Undefined if the cluster does not know the request or refuses it, since it says nothing by that.
    const quorum = await deadline
      .race(() => link.call(describeQuorumApi, () => quorumRequest))
      .then(
        (it) => {
          const partition = it.topics[0]?.partitions[0]
          const code = it.errorCode || (partition?.errorCode ?? 0)
          if (noController.includes(code)) return report(-1)
          return code === 0 && partition
            ? report(partition.leaderId, Number(partition.highWatermark))
            : undefined
        },
        (error: unknown) =>
          error instanceof ActorlogError && error.retriable ? report(-1) : undefined,
      )
    return { id, metadata, quorum }
  })
  const results = await Promise.all(probes).finally(() => cluster.closeLane(lane))
  const answered = results.filter(({ metadata }) => metadata !== undefined)
  const [{ topics = [] } = {}] = answered.map(({ metadata }) => metadata)
  const reports = answered.flatMap(({ quorum }) => quorum ?? [])
  const isKnown = reports.length > 0 && reports.length === answered.length
  const error = (code: string, message: string): ActorlogError =>
    new ActorlogError(code, message, { retriable: true })
  return [
    ...topics.flatMap(({ name, partitions }) =>
      partitions
        .filter(({ leaderId }) => leaderId < 0)
        .map(({ partitionIndex: partition }) =>
          refused(errorCodes.LEADER_NOT_AVAILABLE, { topic: name ?? '', partition }),
        ),
    ),
    ...results
      .filter(({ metadata }) => metadata === undefined)
      .map(({ id }) =>
        Object.assign(error('BROKER_UNREACHABLE', `broker ${id} does not respond`), { broker: id }),
      ),
    ...(isKnown && activeControllerOf(reports) < 0
      ? [error('NOT_CONTROLLER', 'no controller responds')]
      : []),
  ]
}
