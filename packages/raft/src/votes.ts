// Elections: requesting votes, granting them, and counting the responses.

import { sometimes } from '@actorlog/assert'
import { ZERO_UUID } from '@actorlog/bytes'
import { exponentialBackoffMs } from '@actorlog/io-interfaces'
import { errorCodes } from '@actorlog/protocol'
import type { VoteRequest, VoteRequestPartitionData, VoteResponse } from '@actorlog/protocol/client'
import type { RaftResponse } from './effects.ts'
import type { Replica } from './replica.ts'
import {
  becomeCandidate,
  becomeFollower,
  becomeLeader,
  becomeProspective,
  becomeUnattached,
  learn,
  vote,
} from './roles.ts'
import { onlyPartition, refusal, voteRequest, voteResponse } from './wire.ts'

/** Answers a Vote. A granted vote is persisted before the response is sent. */
export function voteAsked<W>(replica: Replica<W>, body: VoteRequest): RaftResponse {
  const partition = onlyPartition(body.topics)
  const error = refusalOf(replica, body, partition)
  if (partition === undefined || error !== errorCodes.NONE) return refusal('vote', error)
  if (partition.replicaEpoch < replica.epoch) {
    return voteResponse(replica.leader, errorCodes.FENCED_LEADER_EPOCH, false)
  }
  if (partition.replicaEpoch > replica.epoch) becomeUnattached(replica, partition.replicaEpoch)
  const isGranted = mayGrant(replica, partition)
  const { role } = replica
  const isFree = role.name === 'unattached' || role.name === 'prospective'
  if (isGranted && !partition.preVote && isFree) {
    vote(replica, partition.replicaId, partition.replicaDirectoryId)
  }
  return voteResponse(replica.leader, errorCodes.NONE, isGranted)
}

/** Requests the votes of all voters that have not answered yet. */
export function askForVotes<W>(replica: Replica<W>): void {
  const { role } = replica
  if (role.name !== 'prospective' && role.name !== 'candidate') return
  if (role.name === 'candidate' && role.isBackingOff) return
  const preVote = role.name === 'prospective'
  for (const voterId of role.ballot.unanswered) {
    if (!replica.peers.mayAsk(voterId, replica.now)) continue
    const request = voteRequest({
      clusterId: replica.clusterId,
      voterId,
      voterDirectoryId: replica.voters.directoryOf(voterId),
      candidateId: replica.id,
      candidateDirectoryId: replica.voters.directoryOf(replica.id),
      epoch: replica.epoch,
      lastEpoch: replica.log.lastEpoch,
      lastOffset: replica.log.endOffset,
      preVote,
    })
    replica.ask(voterId, request, preVote)
  }
}

/**
 * A majority of voters is up and none knows a leader, so there is no need to wait for an election timeout. They stand
 * for election one after another, in an order known to all, to avoid split votes.
 */
export function votersMet<W>(replica: Replica<W>): void {
  const { role, voters, peers, clusterId, id, now, timeouts } = replica
  const met = voters.others(id).filter((other) => peers.isUp(other)).length + 1
  if (met !== voters.majority || !replica.isVoter) return
  if (role.name !== 'unattached' && role.name !== 'resigned') return
  const lot = [...clusterId].reduce((sum, letter) => sum + letter.charCodeAt(0), 0)
  replica.deadlines.setIfSooner('election', now + voters.turnOf(id, lot) * timeouts.electionTurnMs)
}

/** Counts a response in the current election. */
export function voteAnswered<W>(
  replica: Replica<W>,
  from: number,
  isPreVote: boolean,
  body: VoteResponse,
): void {
  const answer = onlyPartition(body.topics)
  // A voter that does not support pre-votes counts as granting one: the real vote decides.
  const isTooOld = isPreVote && body.errorCode === errorCodes.UNSUPPORTED_VERSION
  if (answer !== undefined && learn(replica, answer.leaderEpoch, answer.leaderId)) return
  const { role } = replica
  if (role.name !== 'prospective' && role.name !== 'candidate') return
  if (
    !isTooOld &&
    (answer === undefined ||
      body.errorCode !== errorCodes.NONE ||
      answer.errorCode !== errorCodes.NONE)
  ) {
    replica.peers.pause(from, replica.now + replica.timeouts.retryBackoffMs)
    return
  }
  if (isTooOld || answer?.voteGranted === true) role.ballot.grant(from)
  else role.ballot.reject(from)
  if (role.ballot.isWon) {
    if (role.name === 'prospective') becomeCandidate(replica)
    else becomeLeader(replica, role.ballot)
  } else if (role.ballot.isLost) {
    if (role.name === 'prospective') giveUp(replica)
    else backOff(replica)
  }
}

/** The election deadline has passed: time to start an election, or to end one. */
export function electionDue<W>(replica: Replica<W>): void {
  switch (replica.role.name) {
    case 'unattached':
    case 'candidate':
      // A replica that was removed from the voters becomes an observer.
      if (replica.isVoter) becomeProspective(replica)
      else becomeUnattached(replica, replica.epoch)
      break
    case 'prospective':
      giveUp(replica)
      break
    case 'resigned':
      // It has led this epoch, and must neither lead nor vote in it again.
      becomeUnattached(replica, replica.epoch + 1)
      if (!replica.isStopping && replica.isVoter) becomeProspective(replica)
      break
    default:
      break
  }
}

/** Returns to the state before the pre-vote: following the known leader, or waiting for one. */
function giveUp<W>(replica: Replica<W>): void {
  const { epoch, leaderId } = replica
  if (leaderId === undefined) becomeUnattached(replica, epoch)
  else becomeFollower(replica, epoch, leaderId)
}

/** Waits for a random time, whose maximum doubles with every lost election. */
function backOff<W>(replica: Replica<W>): void {
  const { role, now, timeouts } = replica
  if (role.name !== 'candidate' || role.isBackingOff) return
  role.isBackingOff = true
  replica.electionsLost += 1
  const { electionBackoffMaxMs, retryBackoffMs } = timeouts
  const upTo = exponentialBackoffMs(retryBackoffMs, replica.electionsLost, electionBackoffMaxMs)
  replica.deadlines.set(
    'election',
    now + replica.draw() * (upTo + replica.roundTrips.allowanceMs(now)),
  )
}

function refusalOf<W>(
  replica: Replica<W>,
  body: VoteRequest,
  partition: VoteRequestPartitionData | undefined,
): number {
  if (body.clusterId !== null && body.clusterId !== replica.clusterId) {
    return errorCodes.INCONSISTENT_CLUSTER_ID
  }
  if (partition === undefined || partition.replicaId < 0 || partition.lastOffset < 0) {
    return errorCodes.INVALID_REQUEST
  }
  if (body.voterId !== -1 && body.voterId !== replica.id) return errorCodes.INVALID_VOTER_KEY
  // A new disk in place of the voter's has an empty log: its vote could elect a leader that lacks committed records.
  const { voterDirectoryId } = partition
  const isMeant = voterDirectoryId === ZERO_UUID || voterDirectoryId === replica.directoryId
  if (!isMeant) return errorCodes.INVALID_VOTER_KEY
  if (replica.voters.listed === undefined) {
    return replica.isVoter && replica.voters.has(partition.replicaId)
      ? errorCodes.NONE
      : errorCodes.INCONSISTENT_VOTER_SET
  }
  // Either side may not know the newest voter set yet, so membership is not checked.
  return errorCodes.NONE
}

function mayGrant<W>(replica: Replica<W>, asked: VoteRequestPartitionData): boolean {
  const { role, votedId, leaderId } = replica
  const isUpToDate = replica.isUpToDate(asked.lastOffsetEpoch, asked.lastOffset)
  if (!isUpToDate) sometimes('quorum.voteDenied')
  if (asked.preVote) {
    // Neither a leader nor a follower that hears from it lets a candidate disrupt the quorum.
    if (role.name === 'leader') return false
    return isUpToDate && !(role.name === 'follower' && role.hasLeaderContact)
  }
  if (role.name !== 'unattached' && role.name !== 'prospective') return false
  if (votedId !== undefined) {
    const isSame = replica.votedDirectoryId === asked.replicaDirectoryId
    return votedId === asked.replicaId && isSame
  }
  return leaderId === undefined && isUpToDate
}
