// What a broker reports for metrics, beyond its status: its traffic, its replicas, and the partitions as it knows them.

import type { SendPath } from '@actorlog/io-interfaces'
import type { BaseContext } from '@actorlog/runtime'
import { isOffline } from '../api/cluster-answers.ts'
import type { Traffic } from '../network/traffic-meter.ts'
import type { HostedStatus, ThreadMeasures } from '../protocols/data-thread-protocol.ts'
import type { BrokerView } from '../view/broker-view.ts'

/** One broker since its start. */
export interface NodeMeasures {
  readonly brokerId: number
  /** Changes with every start, at which all counts begin again. */
  readonly brokerEpoch: number
  readonly metadataOffset: number
  readonly traffic: Traffic
  /** How records reach plaintext consumers, each way once. Empty unless the replicas were asked for. */
  readonly sendPaths: readonly SendPath[]
  /** Empty unless the replicas were asked for. The sizes are -1 where they are not known. */
  readonly directories: readonly {
    readonly path: string
    readonly isOnline: boolean
    readonly totalBytes: number
    readonly freeBytes: number
  }[]
  /** Empty unless asked for. */
  readonly replicas: readonly HostedStatus[]
  /** Empty unless the replicas were asked for. */
  readonly threads: readonly ThreadMeasures[]
}

/** A topic as the metadata has it. */
export interface TopicState {
  readonly name: string
  readonly minInsyncReplicas: number
  /** By partition. */
  readonly partitions: readonly {
    readonly leader: number
    readonly leaderEpoch: number
    readonly replicas: readonly number[]
    readonly inSync: number
    readonly offline: readonly number[]
  }[]
}

export function sendPaths({ dataFolders }: BrokerView, { doors }: BaseContext): SendPath[] {
  if (doors.sendPathOf === undefined)
    return [{ path: 'copy', reason: 'the files or the sockets are in memory' }]
  const paths = dataFolders.map(doors.sendPathOf)
  return [...new Map(paths.map((each) => [each.reason, each])).values()]
}

export function topicStates(view: BrokerView): TopicState[] {
  return Array.from(view.image.topics.values(), ({ name, partitions }) => ({
    name,
    minInsyncReplicas: view.topicConfig(name).minInsyncReplicas,
    partitions: partitions.map((partition) => {
      const { leader, leaderEpoch, replicas, isr } = partition
      const offline = replicas.filter((id) => isOffline(view, partition, id))
      return { leader, leaderEpoch, replicas, inSync: isr.length, offline }
    }),
  }))
}
