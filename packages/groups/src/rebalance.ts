// The rebalance: members join, the generation begins, members sync. All transitions into and out of it are here.

import { sometimes } from '@actorlog/assert'
import { errorCodes } from '@actorlog/protocol'
import type { JoinGroupResponseInput } from '@actorlog/protocol/client'
import type { ClassicGroup } from './classic-group.ts'
import { type ClassicMember, NO_BYTES, type Parked } from './classic-member.ts'
import { groupRecord } from './group-record.ts'
import { joinKey, type Shard, syncKey } from './shard.ts'

/** Starts a rebalance, or completes the current one if all members have joined. */
export function rebalance<W>(shard: Shard<W>, group: ClassicGroup<W>): void {
  if (group.state === 'PreparingRebalance') completeIfAllJoined(shard, group)
  else prepare(shard, group)
}

/** Asks all members to rejoin; from Empty, waits for more members first. */
export function prepare<W>(shard: Shard<W>, group: ClassicGroup<W>): void {
  const isInitial = group.state === 'Empty'
  if (group.state === 'CompletingRebalance') {
    answerSyncs(shard, group, errorCodes.REBALANCE_IN_PROGRESS)
  }
  group.unsynced.clear()
  group.isWriting = false
  shard.cancelTimer(syncKey(group))
  sometimes('group.preparing')
  group.enter('PreparingRebalance', shard.timestamp)
  if (isInitial) {
    const delayMs = shard.settings.initialRebalanceDelayMs
    const leftMs = Math.max(group.rebalanceTimeoutMs - delayMs, 0)
    waitForCompany(shard, group, delayMs, leftMs)
  } else if (group.haveAllJoined) {
    completeJoin(shard, group)
  } else {
    startJoinTimer(shard, group)
  }
}

/** Ends the join phase once all members have joined, unless the initial delay is still running. */
export function completeIfAllJoined<W>(shard: Shard<W>, group: ClassicGroup<W>): void {
  if (group.state !== 'PreparingRebalance' || group.isInitialRebalance) return
  if (group.haveAllJoined) completeJoin(shard, group)
}

/** The JoinGroup response for the current generation. */
export function joinedResponse<W>(
  group: ClassicGroup<W>,
  member: ClassicMember<W>,
): JoinGroupResponseInput {
  return {
    errorCode: 0,
    generationId: group.generation,
    protocolType: group.protocolType,
    protocolName: group.protocol ?? '',
    leader: group.leaderId ?? '',
    memberId: member.id,
    members: group.leaderId === member.id ? group.joined() : [],
  }
}

/** An error response to JoinGroup. Below version 7 the protocol's name cannot be null. */
export function joinRefused(
  apiVersion: number,
  errorCode: number,
  memberId: string,
): JoinGroupResponseInput {
  return {
    errorCode,
    protocolName: apiVersion >= 7 ? null : '',
    leader: '',
    memberId,
    members: [],
  }
}

/** Parks a JoinGroup, and ends one that was parked before: the client has retried. */
export function parkJoin<W>(
  shard: Shard<W>,
  group: ClassicGroup<W>,
  member: ClassicMember<W>,
  join: Parked<W>,
): void {
  refuseJoin(shard, group.parkJoin(member, join), errorCodes.REBALANCE_IN_PROGRESS, member.id)
}

/** Answers the member's parked requests, and removes it from its group. */
export function removeMember<W>(
  shard: Shard<W>,
  group: ClassicGroup<W>,
  member: ClassicMember<W>,
  errorCode: number = errorCodes.UNKNOWN_MEMBER_ID,
): void {
  shard.cancelSession(group, member.id)
  answerParked(shard, group, member, errorCode, '')
  group.remove(member.id)
}

/** Answers a member's parked requests with an error. */
export function answerParked<W>(
  shard: Shard<W>,
  group: ClassicGroup<W>,
  member: ClassicMember<W>,
  errorCode: number,
  memberId: string,
): void {
  refuseJoin(shard, group.unparkJoin(member), errorCode, memberId)
  const { sync } = member
  member.sync = undefined
  if (sync !== undefined) shard.reply(sync.waiter, { errorCode, assignment: NO_BYTES })
}

/** Answers every parked SyncGroup: with assignments, or with an error that makes the members rejoin. */
export function answerSyncs<W>(shard: Shard<W>, group: ClassicGroup<W>, errorCode: number): void {
  for (const member of group.members.values()) {
    if (errorCode !== 0) member.assignment = NO_BYTES
    const { sync } = member
    if (sync === undefined) continue
    member.sync = undefined
    keepAlive(shard, group, member)
    shard.reply(sync.waiter, {
      errorCode,
      protocolType: errorCode === 0 ? group.protocolType : null,
      protocolName: errorCode === 0 ? group.protocol : null,
      assignment: member.assignment,
    })
  }
}

/** Renews the member's session, by default for its session timeout. */
export function keepAlive<W>(
  shard: Shard<W>,
  group: ClassicGroup<W>,
  member: ClassicMember<W>,
  timeoutMs?: number,
): void {
  shard.renewSession(group, member, () => expire(shard, group, member, timeoutMs), timeoutMs)
}

/** The member's session has expired: removes it, unless it is waiting for our response. */
function expire<W>(
  shard: Shard<W>,
  group: ClassicGroup<W>,
  member: ClassicMember<W>,
  timeoutMs: number = member.membership.sessionTimeoutMs,
): void {
  if (group.state === 'Dead' || group.members.get(member.id) !== member) return
  if (member.isExcused) {
    keepAlive(shard, group, member)
  } else {
    const cause = member.isNew ? 'join-timeout' : 'session-timeout'
    shard.reportRemoval(group.id, member.id, { cause, timeoutMs })
    removeMember(shard, group, member)
    afterDepartures(shard, group)
  }
}

/** After members left or failed: starts a rebalance, or completes one that waited only for them. */
export function afterDepartures<W>(shard: Shard<W>, group: ClassicGroup<W>): void {
  if (group.state !== 'Empty' && group.state !== 'Dead') rebalance(shard, group)
}

function refuseJoin<W>(
  shard: Shard<W>,
  join: Parked<W> | undefined,
  errorCode: number,
  memberId: string,
): void {
  if (join === undefined) return
  shard.reply(join.waiter, joinRefused(join.apiVersion, errorCode, memberId))
}

/** New members extend the initial delay, up to the rebalance timeout in total. */
function waitForCompany<W>(
  shard: Shard<W>,
  group: ClassicGroup<W>,
  delayMs: number,
  leftMs: number,
): void {
  shard.startTimer(joinKey(group), delayMs, () => {
    if (!group.memberAdded || leftMs === 0) {
      completeJoin(shard, group)
      return
    }
    group.memberAdded = false
    const nextMs = Math.min(shard.settings.initialRebalanceDelayMs, leftMs)
    waitForCompany(shard, group, nextMs, Math.max(leftMs - delayMs, 0))
  })
}

function startJoinTimer<W>(shard: Shard<W>, group: ClassicGroup<W>): void {
  shard.startTimer(joinKey(group), group.rebalanceTimeoutMs, () => completeJoin(shard, group))
}

/** Ends the join phase: removes dynamic members that did not rejoin, and begins the generation. */
function completeJoin<W>(shard: Shard<W>, group: ClassicGroup<W>): void {
  shard.cancelTimer(joinKey(group))
  const { rebalanceTimeoutMs } = group
  for (const member of [...group.members.values()]) {
    if (member.join === undefined && member.instanceId === null)
      removeLateMember(shard, group, member, rebalanceTimeoutMs)
  }
  if (group.members.size > 0 && !group.electLeader()) {
    // Only static members are left, and none has rejoined: they may until their sessions expire.
    startJoinTimer(shard, group)
    return
  }
  group.beginGeneration(shard.timestamp)
  if (group.members.size === 0) writeEmpty(shard, group)
  else answerJoins(shard, group)
}

function removeLateMember<W>(
  shard: Shard<W>,
  group: ClassicGroup<W>,
  member: ClassicMember<W>,
  timeoutMs: number,
): void {
  shard.reportRemoval(group.id, member.id, { cause: 'rebalance-timeout', timeoutMs })
  removeMember(shard, group, member)
}

function answerJoins<W>(shard: Shard<W>, group: ClassicGroup<W>): void {
  for (const member of group.members.values()) {
    group.unsynced.add(member.id)
    const join = group.unparkJoin(member)
    if (join !== undefined) shard.reply(join.waiter, joinedResponse(group, member))
    member.isNew = false
    keepAlive(shard, group, member)
  }
  startSyncTimer(shard, group)
}

function writeEmpty<W>(shard: Shard<W>, group: ClassicGroup<W>): void {
  const record = groupRecord(
    group.id,
    group.record(() => NO_BYTES),
  )
  // If this write is lost, a new coordinator finds the previous generation, whose members time out there.
  shard.append([record], () => {})
}

/** Removes members that do not send SyncGroup within the rebalance timeout. */
function startSyncTimer<W>(shard: Shard<W>, group: ClassicGroup<W>): void {
  const { generation, rebalanceTimeoutMs } = group
  shard.startTimer(syncKey(group), rebalanceTimeoutMs, () => {
    if (group.generation !== generation || group.unsynced.size === 0) return
    if (group.state !== 'CompletingRebalance' && group.state !== 'Stable') return
    for (const memberId of [...group.unsynced]) {
      const member = group.members.get(memberId)
      if (member !== undefined) removeLateMember(shard, group, member, rebalanceTimeoutMs)
    }
    prepare(shard, group)
  })
}
