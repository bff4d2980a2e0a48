// Changes of the voter set of a running quorum (KIP-853): one voter at a time, so that any old majority overlaps any
// new one. A change takes effect as soon as it is written, and is final once the new voters have committed it.
import { sometimes } from '@actorlog/assert'
import { ZERO_UUID } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import type { AddRaftVoterRequest, UpdateRaftVoterRequest } from '@actorlog/protocol/client'
import type { RaftRequest, RaftResponse } from './effects.ts'
import type { Leadership } from './leadership.ts'
import { isOutdated } from './membership.ts'
import { KRAFT_VERSIONS, type QuorumVoters } from './quorum-voters.ts'
import type { Replica } from './replica.ts'
import { becomeResigned } from './roles.ts'
import { VOTERS_MAX } from './voter-set.ts'
import { refusal } from './wire.ts'

/** A replica that has caught up counts as such if it fetched within this time. */
const CAUGHT_UP_MS = 3_600_000

/** One of the ids that Kafka reserves, and so gives to no directory. */
const NO_DIRECTORY = 'AAAAAAAAAAAAAAAAAAAAAQ'

type ChangeApi = 'addRaftVoter' | 'removeRaftVoter' | 'updateRaftVoter'
type ChangeRequest = Extract<RaftRequest, { api: ChangeApi }>

/** A request to change the voters. Returns undefined if it is answered later, when the change is committed. */
export function voterChangeAsked<W>(
  replica: Replica<W>,
  request: ChangeRequest,
  waiter: W,
): RaftResponse | undefined {
  const { api, body } = request
  if (body.clusterId !== null && body.clusterId !== replica.clusterId) {
    return answer(replica, api, errorCodes.INCONSISTENT_CLUSTER_ID)
  }
  const epoch = api === 'updateRaftVoter' ? body.currentLeaderEpoch : replica.epoch
  const notHere = replica.leaderErrorFor(epoch)
  const { role } = replica
  if (role.name !== 'leader' || notHere !== errorCodes.NONE) return answer(replica, api, notHere)
  const hasListeners = api === 'removeRaftVoter' || body.listeners.length > 0
  if (body.voterId < 0 || body.voterDirectoryId === ZERO_UUID || !hasListeners) {
    return answer(replica, api, errorCodes.INVALID_REQUEST)
  }
  const { voters } = replica
  if (api === 'updateRaftVoter' && voters.listed === undefined) {
    const error = voters.has(body.voterId) ? errorCodes.NONE : errorCodes.VOTER_NOT_FOUND
    if (error === errorCodes.NONE) role.leadership.introduced.set(body.voterId, voterOf(body))
    return answer(replica, api, error)
  }
  const error =
    busyErrorOf(replica, role.leadership) ?? changeErrorOf(replica, role.leadership, request)
  if (error !== undefined) return answer(replica, api, error)
  const next = api === 'removeRaftVoter' ? voters.without(body.voterId) : voters.with(voterOf(body))
  const endOffset = role.leadership.appendVoters(replica, next, 1)
  const isAwaited = api === 'removeRaftVoter' || (api === 'addRaftVoter' && body.ackWhenCommitted)
  sometimes('quorum.votersChanged')
  role.leadership.change = { api, endOffset, waiter: isAwaited ? waiter : undefined }
  const { now, timeouts } = replica
  const timeoutMs = api === 'addRaftVoter' ? body.timeoutMs : timeouts.checkQuorumMs
  replica.deadlines.set('voterChange', now + Math.min(timeoutMs, timeouts.checkQuorumMs))
  replica.deadlines.setIfSooner('checkQuorum', now + timeouts.checkQuorumMs)
  return isAwaited ? undefined : answer(replica, api, errorCodes.NONE)
}

/** Lets `listVoters` write the voters from now on; `absent` is listed with a directory that no replica has. */
export function startListing<W>(replica: Replica<W>, absent: number | undefined): void {
  const { role, self, voters } = replica
  if (role.name !== 'leader' || self.endpoints.length === 0) return
  replica.listsVoters = true
  const { introduced } = role.leadership
  if (absent === undefined || !voters.has(absent) || introduced.has(absent)) return
  introduced.set(absent, { ...self, voterId: absent, voterDirectoryId: NO_DIRECTORY })
}

/**
 * Writes the voters of a static quorum to the log, once all have introduced themselves. From then on the leader keeps
 * its own entry up to date; the other voters ask it to update theirs.
 */
export function listVoters<W>(replica: Replica<W>): void {
  const { role, listsVoters, voters, id, self } = replica
  if (role.name !== 'leader') return
  const { leadership } = role
  if (!leadership.isSettled(replica) || leadership.change !== undefined) return
  // Voters that a directory was formatted with are not in the log, so other replicas would not learn them.
  const isFirst = (replica.log.voterChanges.at(-1)?.offset ?? -1) === -1
  let next: QuorumVoters
  if (voters.listed === undefined) {
    if (!listsVoters) return
    const { introduced } = leadership
    const known = voters.ids.map((voterId) => (voterId === id ? self : introduced.get(voterId)))
    next = known.filter((voter) => voter !== undefined)
    if (next.length < known.length) return
  } else if (leadership.checked !== voters) {
    leadership.checked = voters
    if (!voters.includes(id, self.voterDirectoryId) || self.endpoints.length === 0) return
    const own = voters.listed.find(({ voterId }) => voterId === id)
    if (!isFirst && !isOutdated(own, self)) return
    next = voters.with(self)
  } else return
  const endOffset = leadership.appendVoters(replica, next, isFirst ? 2 : 1)
  leadership.change = { api: undefined, endOffset, waiter: undefined }
}

/**
 * Ends the change if it is committed now. A leader that was removed resigns only then, even if an earlier epoch made
 * the change: before that, a voter that does not know of it could still be elected.
 */
export function settleVoters<W>(replica: Replica<W>): void {
  const { role, highWatermark, voters, id } = replica
  if (role.name !== 'leader') return
  const { change } = role.leadership
  if (change !== undefined) {
    if (highWatermark < change.endOffset) return
    role.leadership.endChange(replica, errorCodes.NONE)
    replica.deadlines.clear('voterChange')
  }
  if (voters.has(id) || !isLastCommitted(replica)) return
  sometimes('quorum.leaderRemoved')
  becomeResigned(replica, role.leadership.preferredSuccessors)
}

/** Whether the newest voter set in the log is committed; false when there is none. */
function isLastCommitted<W>({ log, highWatermark }: Replica<W>): boolean {
  const last = log.voterChanges.at(-1)
  return last !== undefined && last.offset < highWatermark
}

/** The change has timed out: the client gets an error, though the change may still be committed. */
export function voterChangeDue<W>(replica: Replica<W>): void {
  const { role } = replica
  const change = role.name === 'leader' ? role.leadership.change : undefined
  if (role.name !== 'leader' || change?.waiter === undefined || change.api === undefined) return
  replica.reply(change.waiter, answer(replica, change.api, errorCodes.REQUEST_TIMED_OUT))
  role.leadership.change = { ...change, waiter: undefined }
}

/** Why the voters cannot be changed now, such as an earlier change that is not committed. */
function busyErrorOf<W>(replica: Replica<W>, leadership: Leadership<W>): number | undefined {
  // Committing the first record of this epoch also settles a change of an earlier one.
  const isFree = leadership.change === undefined && leadership.isSettled(replica)
  if (!isFree) return errorCodes.REQUEST_TIMED_OUT
  if (replica.voters.listed === undefined) return errorCodes.UNSUPPORTED_VERSION
  return isLastCommitted(replica) ? undefined : errorCodes.REQUEST_TIMED_OUT
}

function changeErrorOf<W>(
  { voters, now }: Replica<W>,
  leadership: Leadership<W>,
  { api, body }: ChangeRequest,
): number | undefined {
  const { voterId, voterDirectoryId } = body
  if (api === 'addRaftVoter') {
    if (voters.has(voterId)) return errorCodes.DUPLICATE_VOTER
    if (voters.ids.length >= VOTERS_MAX) return errorCodes.INVALID_REQUEST
    const progress = leadership.progressOf(voterId)
    // An absent voter could cost the quorum its majority permanently, even the one needed to remove it.
    const isThere = progress?.directoryId === voterDirectoryId && progress.lastCaughtUpAt >= 0
    const isCaughtUp = isThere && now - progress.lastFetchAt < CAUGHT_UP_MS
    return isCaughtUp ? undefined : errorCodes.REQUEST_TIMED_OUT
  }
  if (!voters.includes(voterId, voterDirectoryId)) return errorCodes.VOTER_NOT_FOUND
  // The last voter cannot be removed: no voter would be left to commit it.
  if (api === 'removeRaftVoter')
    return voters.ids.length > 1 ? undefined : errorCodes.VOTER_NOT_FOUND
  const { minSupportedVersion, maxSupportedVersion } = body.kRaftVersionFeature
  return minSupportedVersion <= 1 && maxSupportedVersion >= 1
    ? undefined
    : errorCodes.INVALID_REQUEST
}

function voterOf(body: AddRaftVoterRequest | UpdateRaftVoterRequest): QuorumVoters[number] {
  const { voterId, voterDirectoryId, listeners: endpoints } = body
  const kRaftVersionFeature =
    'kRaftVersionFeature' in body ? body.kRaftVersionFeature : KRAFT_VERSIONS
  return { voterId, voterDirectoryId, endpoints, kRaftVersionFeature }
}

function answer<W>({ leader }: Replica<W>, api: ChangeApi, errorCode: number): RaftResponse {
  if (api !== 'updateRaftVoter') return refusal(api, errorCode)
  const currentLeader = { ...leader, host: '', port: 0 }
  return { api, body: { throttleTimeMs: 0, errorCode, currentLeader } }
}
