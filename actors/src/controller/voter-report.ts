// The state of a voter of the quorum, for consoles, invariants and post-mortems.
import type { Controller, MetadataImage } from '@actorlog/metadata'
import type { Raft, RoleName } from '@actorlog/raft'
import type { VoterMeasures } from '../protocols/controller-protocol.ts'
import type { MetadataLog } from './metadata-log.ts'

/** One voter, between two messages. */
export interface VoterReport {
  readonly broker: number
  readonly role: RoleName
  readonly epoch: number
  /** -1 when unknown. */
  readonly leaderId: number
  /** -1 when it has not voted in this epoch. */
  readonly votedFor: number
  /** The voters, as far as this one knows. */
  readonly voters: readonly number[]
  readonly highWatermark: number
  readonly endOffset: number
  /** Everything below it is durable, as far as the voter knows. */
  readonly syncedOffset: number
  readonly folder: string
  /** The committed state, as one immutable object. */
  readonly image: MetadataImage
}

export function voterMeasures<Waiter>(
  nodeId: number,
  raft: Raft<Waiter>,
  log: MetadataLog,
): VoterMeasures {
  return {
    nodeId,
    role: raft.voterIds.includes(nodeId) || raft.role === 'leader' ? raft.role : 'observer',
    epoch: raft.epoch,
    leaderId: raft.leaderId ?? -1,
    votedFor: raft.votedId ?? -1,
    voters: raft.voterIds.length,
    highWatermark: raft.highWatermark,
    endOffset: log.endOffset,
    lastEpoch: log.lastEpoch,
  }
}

export function voterReport(
  broker: number,
  raft: Raft<never>,
  log: MetadataLog,
  controller: Controller,
): VoterReport {
  return {
    broker,
    role: raft.role,
    epoch: raft.epoch,
    leaderId: raft.leaderId ?? -1,
    votedFor: raft.votedId ?? -1,
    voters: raft.voterIds,
    highWatermark: raft.highWatermark,
    endOffset: log.endOffset,
    syncedOffset: raft.syncedOffset,
    folder: log.folder,
    image: controller.committed,
  }
}
