// Both sides of replication: the leader answers Fetch requests, a follower or observer sends them. The offset of each
// Fetch acknowledges what the sender has on disk.
import { sometimes } from '@actorlog/assert'
import { errorCodes } from '@actorlog/protocol'
import type {
  FetchRequest,
  FetchRequestFetchPartition,
  FetchResponse,
} from '@actorlog/protocol/client'
import type { EpochEndOffset, LogView, RaftResponse } from './effects.ts'
import { leaderHeard, leaderLost } from './leader-silence.ts'
import { LostMetadataError } from './lost-metadata-error.ts'
import type { Replica } from './replica.ts'
import { learn } from './roles.ts'
import type { SnapshotId } from './snapshot-id.ts'
import { askForSnapshot } from './snapshots.ts'
import { FETCH_BYTES_MAX, fetchedPartition, fetchRequest, fetchResponse, refusal } from './wire.ts'

/** Answers a Fetch. Returns undefined if the response was emitted as an effect, or will be later. */
export function fetchAsked<W>(
  replica: Replica<W>,
  body: FetchRequest,
  waiter: W,
): RaftResponse | undefined {
  if (body.clusterId !== null && body.clusterId !== replica.clusterId) {
    return refusal('fetch', errorCodes.INCONSISTENT_CLUSTER_ID)
  }
  const partition = fetchedPartition(body)
  const replicaId = Math.max(body.replicaState.replicaId, body.replicaId)
  if (partition === undefined || !isSound(partition) || replicaId < 0 || replicaId === replica.id) {
    return refusal('fetch', errorCodes.INVALID_REQUEST)
  }
  const { role, log, highWatermark, leader, now, timeouts } = replica
  const answer = (errorCode: number, invalid: InvalidFetch = {}): RaftResponse => {
    const fields = { errorCode, highWatermark, logStartOffset: log.startOffset }
    return { api: 'fetch', body: fetchResponse(leader, { ...fields, ...invalid }) }
  }
  const error = replica.leaderErrorFor(partition.currentLeaderEpoch)
  if (role.name !== 'leader' || error !== errorCodes.NONE) return answer(error)
  const { fetchOffset: offset, replicaDirectoryId: directoryId } = partition
  const isReplaced = replica.voters.isReplaced(replicaId, directoryId)
  const invalid = validateOffsetAndEpoch(log, partition)
  if (invalid !== undefined) {
    if (!isReplaced) role.leadership.heard(replicaId, now)
    return answer(errorCodes.NONE, invalid)
  }
  if (!isReplaced) role.leadership.fetched(replicaId, partition, now)
  role.leadership.commit(replica)
  role.leadership.answerOrWait(replica, {
    waiter,
    replicaId,
    offset,
    maxBytes: Math.min(partition.partitionMaxBytes, FETCH_BYTES_MAX),
    deadline: now + Math.min(body.maxWaitMs, timeouts.fetchMaxWaitMs),
    highWatermark: partition.highWatermark,
  })
  return undefined
}

/** Fetches from the leader; an observer without one asks any voter for it. */
export function fetchMore<W>(replica: Replica<W>): void {
  const { role, leaderId, peers, now, log, timeouts } = replica
  // The fetch offset is an acknowledgement, so it must wait for the disk.
  if (replica.isSyncing) return
  if (role.name === 'follower' && leaderId !== undefined) {
    if (!peers.mayAsk(leaderId, now)) return
    const isStuck = role.endOffsetBefore === log.endOffset
    role.endOffsetBefore = undefined
    // The last response was of no use, and the leader would repeat it immediately.
    if (isStuck) return peers.pause(leaderId, now + timeouts.retryBackoffMs)
    if (role.snapshot === undefined) askForRecords(replica, leaderId)
    else askForSnapshot(replica, leaderId, role.snapshot)
  } else if (role.name === 'unattached' && !replica.isVoter && !peers.isAsking) {
    const idle = replica.voters.others(replica.id).filter((id) => peers.mayAsk(id, now))
    const target = idle[Math.floor(replica.draw() * idle.length)]
    if (target !== undefined) askForRecords(replica, target)
  }
}

/** The leader's response: records, a divergence, or that it no longer leads. */
export function fetchAnswered<W>(replica: Replica<W>, from: number, body: FetchResponse): void {
  const partition = body.responses[0]?.partitions[0]
  const retryAt = replica.now + replica.timeouts.retryBackoffMs
  if (partition === undefined) {
    replica.peers.pause(from, retryAt)
    return
  }
  const { leaderId, leaderEpoch } = partition.currentLeader
  if (learn(replica, leaderEpoch, leaderId)) return
  const { role } = replica
  if (partition.errorCode !== errorCodes.NONE || role.name !== 'follower') {
    if (partition.errorCode === errorCodes.NOT_LEADER_OR_FOLLOWER) leaderLost(replica, from)
    replica.peers.pause(from, retryAt)
    return
  }
  leaderHeard(replica)
  const { divergingEpoch, snapshotId, records } = partition
  if (snapshotId.endOffset >= 0) {
    const { endOffset } = snapshotId
    if (endOffset < replica.highWatermark)
      throw new LostMetadataError(endOffset, replica.highWatermark)
    sometimes('quorum.snapshotNeeded')
    role.snapshot = { id: snapshotId, position: 0 }
    return
  }
  if (divergingEpoch.epoch >= 0) {
    cut(replica, divergingEpoch)
    return
  }
  role.leaderHighWatermark = Math.max(role.leaderHighWatermark, partition.highWatermark)
  if (records !== null && records.length > 0) {
    role.endOffsetBefore = replica.log.endOffset
    replica.emit({ type: 'appendAsFollower', records })
    replica.sync()
  }
  followHighWatermark(replica)
}

/** Advances a follower's high watermark to the leader's, limited to what is durable here. */
export function followHighWatermark<W>(replica: Replica<W>): void {
  const { role } = replica
  if (role.name !== 'follower') return
  const highWatermark = Math.min(role.leaderHighWatermark, replica.syncedOffset)
  if (highWatermark <= replica.highWatermark) return
  replica.highWatermark = highWatermark
  replica.emit({ type: 'commit', highWatermark })
}

function askForRecords<W>(replica: Replica<W>, to: number): void {
  const { log } = replica
  const request = fetchRequest({
    clusterId: replica.clusterId,
    replicaId: replica.id,
    directoryId: replica.directoryId,
    epoch: replica.epoch,
    fetchOffset: log.endOffset,
    lastFetchedEpoch: log.lastEpoch,
    highWatermark: replica.highWatermark,
    maxWaitMs: replica.timeouts.fetchMaxWaitMs,
  })
  replica.ask(to, request)
}

function isSound(partition: FetchRequestFetchPartition): boolean {
  const { fetchOffset, lastFetchedEpoch, currentLeaderEpoch } = partition
  return fetchOffset >= 0 && lastFetchedEpoch >= 0 && currentLeaderEpoch >= 0
}

/** Why a follower cannot get records: it must truncate its log, or start from a snapshot. */
type InvalidFetch = { readonly divergingEpoch?: EpochEndOffset; readonly snapshotId?: SnapshotId }

/** Undefined when the follower's log is a prefix of this one, as far as can be known. */
function validateOffsetAndEpoch(
  log: LogView,
  asked: FetchRequestFetchPartition,
): InvalidFetch | undefined {
  const { fetchOffset: offset, lastFetchedEpoch: epoch } = asked
  const { earliestSnapshot, latestSnapshot, startOffset } = log
  if (latestSnapshot !== undefined && earliestSnapshot !== undefined) {
    // Epochs from below the first snapshot may be forgotten, so logs cannot be compared there.
    const isComparable =
      offset > 0 &&
      offset >= startOffset &&
      epoch >= earliestSnapshot.epoch &&
      (offset > startOffset || epoch === earliestSnapshot.epoch)
    if (!isComparable) return { snapshotId: latestSnapshot }
  } else if (offset === 0) return undefined
  const here = log.endOffsetForEpoch(epoch)
  if (here === undefined) return { divergingEpoch: { epoch: 0, endOffset: startOffset } }
  return here.epoch === epoch && here.endOffset >= offset ? undefined : { divergingEpoch: here }
}

/** Truncates to the last offset where both logs may agree; the next fetch verifies it. */
function cut<W>(replica: Replica<W>, diverging: EpochEndOffset): void {
  const { log } = replica
  const here = log.endOffsetForEpoch(diverging.epoch)
  const ownEnd = here?.endOffset ?? log.startOffset
  const agreed = here?.epoch === diverging.epoch ? Math.min(ownEnd, diverging.endOffset) : ownEnd
  const endOffset = Math.min(agreed, log.endOffset)
  if (endOffset < replica.highWatermark)
    throw new LostMetadataError(endOffset, replica.highWatermark)
  sometimes('quorum.truncated')
  if (replica.role.name === 'follower') replica.role.endOffsetBefore = log.endOffset
  replica.emit({ type: 'truncate', endOffset })
  replica.sync()
  replica.syncedOffset = Math.min(replica.syncedOffset, endOffset)
}
