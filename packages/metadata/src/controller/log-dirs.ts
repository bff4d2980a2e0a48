// Brokers with several log directories (KIP-858): they report the directory of each replica, and failed directories.
import type { Uuid } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import type {
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsResponse,
} from '@actorlog/protocol/client'
import { MV_DIRECTORIES } from '../batch.ts'
import {
  directoryOfReplica,
  isOnline,
  isReservedDirectory,
  LOST_DIRECTORY,
} from '../directories.ts'
import { type BrokerImage, type MetadataImage, NO_LEADER, type PartitionImage } from '../image.ts'
import type { MetadataRecord } from '../metadata-record.ts'
import { brokerEpochError } from './broker-epoch.ts'
import type { Decision } from './decision.ts'
import { metadataVersionOf } from './features.ts'
import { canLead } from './leader-places.ts'
import { leaderRulesOf } from './leader-rules.ts'
import { changePartition, UNCHANGED } from './partition-change.ts'
import { PartitionChanges } from './partition-changes.ts'
import { registrationChange } from './registration-change.ts'
import { isMissed } from './replaced-disk.ts'
import type { View } from './settings.ts'

/** Whether `metadata.version` has replica directories (KIP-858). */
export function knowsDirectories(image: MetadataImage): boolean {
  return metadataVersionOf(image) >= MV_DIRECTORIES
}

/** A broker has assigned replicas to directories. A directory that has failed since takes its replicas offline. */
export function assignReplicas(
  view: View,
  { brokerId, brokerEpoch, directories }: AssignReplicasToDirsRequest,
): Decision<AssignReplicasToDirsResponse> {
  const refusal = knowsDirectories(view.image)
    ? brokerEpochError(view.image, brokerId, brokerEpoch)
    : errorCodes.UNSUPPORTED_VERSION
  const broker = view.image.brokers.get(brokerId)
  if (refusal !== errorCodes.NONE || broker === undefined) {
    return { records: [], reply: { throttleTimeMs: 0, errorCode: refusal, directories: [] } }
  }
  const records: MetadataRecord[] = []
  const answers = directories.map(({ id, topics }) => ({
    id,
    topics: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partitionIndex }) => {
        const place = { topicId, partitionId: partitionIndex, directory: id }
        return { partitionIndex, errorCode: assignOne(view, broker, place, records) }
      }),
    })),
  }))
  return {
    records,
    reply: { throttleTimeMs: 0, errorCode: errorCodes.NONE, directories: answers },
  }
}

interface Place {
  readonly topicId: Uuid
  readonly partitionId: number
  readonly directory: Uuid
}

function assignOne(
  view: View,
  broker: BrokerImage,
  { topicId, partitionId, directory }: Place,
  records: MetadataRecord[],
): number {
  const topic = view.image.topics.get(topicId)
  if (topic === undefined) return errorCodes.UNKNOWN_TOPIC_ID
  const before = topic.partitions[partitionId]
  if (before === undefined) return errorCodes.UNKNOWN_TOPIC_OR_PARTITION
  if (!before.replicas.includes(broker.id)) return errorCodes.NOT_LEADER_OR_FOLLOWER
  const known = directoryOfReplica(before, broker.id)
  // Its old directory is lost, so the replica was created again, empty, in the new one.
  const isRemade = !isReservedDirectory(known) && !isOnline(broker, known)
  if (isRemade && isMissed(before, broker.id)) return errorCodes.KAFKA_STORAGE_ERROR
  const directories = before.replicas.map((id, at) =>
    id === broker.id ? directory : (before.directories[at] as Uuid),
  )
  const partition = { ...before, directories }
  const isOffline = !isOnline(broker, directory)
  const rules = leaderRulesOf(view)(topic.name)
  const wanted = isRemade
    ? { isr: partition.isr.filter((id) => id !== broker.id), uncleanlyStopped: broker.id }
    : withoutReplica(view, partition, broker.id)
  const place = { topicId, partitionId, partition }
  // A replica that was reported lost is back, and nothing else would give its partition a leader.
  const isBack =
    known === LOST_DIRECTORY && before.leader === NO_LEADER && !isMissed(before, broker.id)
  const change =
    isOffline || isRemade
      ? changePartition(view.image, place, rules, wanted)
      : isBack
        ? changePartition(view.image, place, rules, { election: 'online' })
        : undefined
  if (change !== undefined || known !== directory) {
    // The change may have finished a reassignment, and with it removed replicas and their directories.
    const left = change?.directories ?? directories
    const body = { ...UNCHANGED, topicId, partitionId, ...change, directories: left }
    records.push({ type: 'partitionChange', body })
  }
  return errorCodes.NONE
}

/** Removes the replicas in failed directories from every ISR, then the directories from the registration. */
export function directoriesFailed(
  view: View,
  broker: BrokerImage,
  offline: readonly Uuid[],
): MetadataRecord[] {
  const failed = broker.directories.filter((id) => offline.includes(id))
  const left = broker.directories.filter((id) => !offline.includes(id))
  // A broker without any directory left shuts down, and is fenced for that.
  if (failed.length === 0 || left.length === 0) return []
  const moved = new PartitionChanges(view).changeEach((partition) => {
    const isConcerned = failed.includes(directoryOfReplica(partition, broker.id))
    return isConcerned ? withoutReplica(view, partition, broker.id) : undefined
  })
  return [...moved, registrationChange(broker, { logDirs: left })]
}

function withoutReplica({ image }: View, partition: PartitionImage, brokerId: number) {
  return {
    isr: partition.isr.filter((id) => id !== brokerId),
    isAcceptable: (id: number) => id !== brokerId && canLead(image, partition, id),
  }
}
