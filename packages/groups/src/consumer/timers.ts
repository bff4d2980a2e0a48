// The two deadlines of a member of a consumer group: its session, and its part in a rebalance. A member that misses
// either is removed.
import type { Shard } from '../shard.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { isClassic, type Member, MemberState } from './member.ts'

export function renewSession<W>(shard: Shard<W>, group: ConsumerGroup, member: Member): void {
  const timeoutMs =
    member.subscription.classicMemberMetadata?.sessionTimeoutMs ??
    shard.settings.groupConfig(group.id).consumerSessionTimeoutMs
  shard.startTimer(keyOf('session', group.id, member.id), timeoutMs, () =>
    group.onTimeout(shard, group.id, member.id, { cause: 'session-timeout', timeoutMs }),
  )
}

/** The member has its rebalance timeout to give up partitions; a classic one, to send JoinGroup or SyncGroup. */
export function startRebalanceTimer<W>(
  shard: Shard<W>,
  group: ConsumerGroup,
  member: Member,
): void {
  const timeoutMs = Math.max(member.subscription.rebalanceTimeoutMs, 0)
  shard.startTimer(keyOf('rebalance', group.id, member.id), timeoutMs, () =>
    group.onTimeout(shard, group.id, member.id, { cause: 'rebalance-timeout', timeoutMs }),
  )
}

export function cancelRebalanceTimer<W>(shard: Shard<W>, groupId: string, memberId: string): void {
  shard.cancelTimer(keyOf('rebalance', groupId, memberId))
}

/** For a member that was restored from records. */
export function startTimers<W>(shard: Shard<W>, group: ConsumerGroup, member: Member): void {
  renewSession(shard, group, member)
  const isRevoking = member.current.state === MemberState.unrevoked
  if (isRevoking && !isClassic(member)) startRebalanceTimer(shard, group, member)
}

export function cancelTimers<W>(shard: Shard<W>, groupId: string, memberId: string): void {
  shard.cancelTimer(keyOf('session', groupId, memberId))
  cancelRebalanceTimer(shard, groupId, memberId)
}

/** The longest that a heartbeat is delayed. */
export function startDelayTimer<W>(
  shard: Shard<W>,
  groupId: string,
  memberId: string,
  afterMs: number,
  due: () => void,
): void {
  shard.startTimer(keyOf('delay', groupId, memberId), afterMs, due)
}

export function cancelDelayTimer<W>(shard: Shard<W>, groupId: string, memberId: string): void {
  shard.cancelTimer(keyOf('delay', groupId, memberId))
}

function keyOf(kind: string, groupId: string, memberId: string): string {
  return `consumer ${kind} ${groupId.length} ${groupId} ${memberId}`
}
