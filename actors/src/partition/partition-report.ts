// The state of a replica, for consoles, invariants and post-mortems.
import type { Uuid } from '@actorlog/bytes'
import type { PartitionImage } from '@actorlog/metadata'
import type { ProducerView } from '@actorlog/storage'
import type { Leading } from './leading.ts'
import type { ReplicaParts } from './partition.ts'
import type { ReplicaLog } from './replica-log.ts'

/** One replica, between two messages. */
export interface PartitionReport {
  readonly broker: number
  readonly topic: string
  readonly topicId: Uuid
  readonly partition: number
  /** `none`: it waits for a leader, or is closed. */
  readonly role: 'leader' | 'follower' | 'none'
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  readonly logStartOffset: number
  readonly lastStableOffset: number
  readonly highWatermark: number
  readonly endOffset: number
  /** Everything below it is durable. */
  readonly syncedOffset: number
  /** As its leader knows it; on other replicas, as the metadata says. */
  readonly isr: readonly number[]
  /** Members that the high watermark waits for. */
  readonly maximalIsr: readonly number[]
  readonly minInsyncReplicas: number
  /** The controller has been asked to change the in-sync set. */
  readonly hasProposal: boolean
  /** Appends that wait for replication. */
  readonly waitingAppends: number
  /** Deadline of the append that waits longest, by the clock of its thread; Infinity when there is none. */
  readonly appendsDueAt: number
  /** Its log is closed: it serves nothing more. */
  readonly isOver: boolean
  /** Its disk has failed: the log it reports may not be there. */
  readonly hasFailed: boolean
  /** Where the log lies; between two messages it may move to another disk. */
  readonly folder: string
  /** Of the last record; only in a whole report. */
  readonly lastEpoch?: number
  /** Only in a whole report. */
  readonly producers?: readonly ProducerView[]
}

/** The replica to report on. */
export interface ReportedReplica {
  readonly props: ReplicaParts
  readonly partition: PartitionImage
  readonly data: ReplicaLog
  readonly leading: Leading | undefined
  readonly isOver: boolean
  readonly hasFailed: boolean
}

export function partitionReport(replica: ReportedReplica, depth?: 'whole'): PartitionReport {
  const { props, partition, leading, isOver, hasFailed } = replica
  const { log, minInsyncReplicas } = replica.data
  const follows = !isOver && partition.leader >= 0 && partition.leader !== props.view.brokerId
  const isr = leading?.isr ?? partition.isr
  const report = {
    broker: props.view.brokerId,
    topic: props.topicName,
    topicId: props.topicId,
    partition: props.index,
    role: leading !== undefined ? ('leader' as const) : follows ? 'follower' : 'none',
    leaderEpoch: partition.leaderEpoch,
    partitionEpoch: leading?.partitionEpoch ?? partition.partitionEpoch,
    logStartOffset: log.logStartOffset,
    lastStableOffset: log.lastStableOffset,
    highWatermark: log.highWatermark,
    endOffset: log.endOffset,
    syncedOffset: log.recoveryPoint,
    isr,
    maximalIsr: leading?.maximalIsr ?? isr,
    minInsyncReplicas,
    hasProposal: leading?.hasProposal ?? false,
    waitingAppends: leading?.waitingAppends ?? 0,
    appendsDueAt: leading?.appendsDueAt ?? Number.POSITIVE_INFINITY,
    isOver,
    hasFailed,
    folder: log.folder,
  } as const
  if (depth === undefined || isOver) return report
  const isEmpty = log.endOffset === log.logStartOffset
  const lastEpoch = isEmpty ? -1 : (log.epochAt(log.endOffset - 1) ?? -1)
  return { ...report, lastEpoch, producers: log.producers() }
}
