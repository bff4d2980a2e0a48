// Changes the members of an application's groups, of any type: one joins and leaves, or dead ones are removed.
import { errorCodes } from '@actorlog/protocol'
import {
  consumerGroupHeartbeatApi,
  initProducerIdApi,
  joinGroupApi,
  leaveGroupApi,
  shareGroupHeartbeatApi,
  streamsGroupHeartbeatApi,
} from '@actorlog/protocol/client'
import { decodeSubscription, encodeSubscription } from '@actorlog/protocol/consumer-protocol'
import type { GroupMember } from '../../tap/events.ts'
import type { RunnerContext } from './context.ts'
import { type HarnessClient, withClient } from './harness-client.ts'

/** The lowest that brokers allow by default: a fault may keep the new member from leaving. */
const SESSION_MS = 6_000
/** The last version that joins in one request, which lasts until the other members have joined again. */
const JOIN = { apiVersion: 3, timeoutMs: 30_000 }
/** Long enough for members whose coordinator assigns to be told to give partitions up. */
const STAY_MS = 2_000
/** Time for a new coordinator to be elected and to load. */
const EXPIRE_MS = 10_000
/** Short beside `EXPIRE_MS`, and long enough not to flood a coordinator that is loading. */
const RETRY_MS = 250
/** The assignors that clients come with. They need no user data. */
const COMMON_ASSIGNORS = /^(range|roundrobin(assigner)?|(cooperative-)?sticky)$/i
const COORDINATOR_ERRORS: readonly number[] = [
  errorCodes.COORDINATOR_LOAD_IN_PROGRESS,
  errorCodes.COORDINATOR_NOT_AVAILABLE,
  errorCodes.NOT_COORDINATOR,
]

type Response = { readonly errorCode: number; readonly memberId?: string | null } | undefined

/** Joins and leaves the group of this member; resolves to whether the coordinator let it join. */
export function rebalance(context: RunnerContext, member: GroupMember): Promise<boolean> {
  return withClient(context, async (client) => {
    const own = { ...member, memberId: `rebalance-${client.parts.client}`, instanceId: null }
    const topics = [...new Set(context.history.reads.map(({ topic }) => topic))]
    const joined = await join(client, own, topics)
    if (joined?.errorCode !== errorCodes.NONE) return false
    if (member.groupType !== 'classic') await context.waits.sleep(STAY_MS)
    await leave(client, { ...own, memberId: joined.memberId || own.memberId })
    return true
  })
}

/**
 * Does at once what the timeouts of an ended instance would do: its transactions are aborted (60 s with most clients),
 * and its members leave their groups (45 s). If a fault prevents that, the timeouts remain.
 */
export async function expire(
  context: RunnerContext,
  hasEnded: (instance: number | undefined) => boolean,
): Promise<void> {
  const { history, waits, world } = context
  const members = [...history.members.values()].filter((each) => hasEnded(each.instance))
  const ids = [...history.transactionalOwners].filter(([, owner]) => hasEnded(owner))
  if (members.length + ids.length === 0 || waits.isOver) return
  const endMs = world.nowMs + EXPIRE_MS
  const isLeft = (id: string): boolean => hasEnded(history.transactionalOwners.get(id))
  const insist = async (send: () => Promise<Response>, isDue = () => true): Promise<void> => {
    do {
      const response = await send()
      if (response !== undefined && !COORDINATOR_ERRORS.includes(response.errorCode)) return
    } while (world.nowMs < endMs && (await waits.sleep(RETRY_MS)) && isDue())
  }
  await withClient(context, async (client) => {
    // First: the next owner of a partition may take over its transactional id, and must not be fenced.
    await Promise.all(
      ids.map(([id]) =>
        insist(
          () => initTransactions(client, id),
          () => isLeft(id),
        ),
      ),
    )
    await Promise.all(members.map((member) => insist(() => leave(client, member))))
  })
  for (const [id] of ids) if (isLeft(id)) history.transactionalOwners.delete(id)
}

/** Takes a transactional id over, which aborts its open transaction. */
export function initTransactions(
  client: HarnessClient,
  transactionalId: string,
): Promise<Record<'errorCode' | 'producerId' | 'producerEpoch', number> | undefined> {
  const body = { transactionalId, transactionTimeoutMs: EXPIRE_MS }
  return client.call({ of: 'transaction', key: transactionalId }, initProducerIdApi, () => body)
}

function join(
  client: HarnessClient,
  member: GroupMember,
  topics: readonly string[],
): Promise<Response> {
  const { group: groupId, memberId, assignor = '', topology } = member
  const to = { of: 'group', key: groupId } as const
  const own = { groupId, memberId, memberEpoch: 0 }
  const subscribed = { ...own, subscribedTopicNames: topics }
  const rebalanceTimeoutMs = SESSION_MS
  switch (member.groupType) {
    case 'share':
      return client.call(to, shareGroupHeartbeatApi, () => subscribed)
    case 'consumer': {
      const body = { ...subscribed, rebalanceTimeoutMs, topicPartitions: [] }
      return client.call(to, consumerGroupHeartbeatApi, () => body)
    }
    case 'streams': {
      const tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] }
      const process = { processId: memberId, endpointInformationEpoch: 0, topology }
      const body = { ...own, ...tasks, ...process, rebalanceTimeoutMs }
      return client.call(to, streamsGroupHeartbeatApi, () => body)
    }
    case 'classic': {
      const protocols = [{ name: assignor, metadata: subscriptionOf(member) }]
      const timeouts = { sessionTimeoutMs: SESSION_MS, rebalanceTimeoutMs }
      const body = { groupId, ...timeouts, memberId: '', protocolType: 'consumer', protocols }
      return client.call(to, joinGroupApi, () => body, JOIN)
    }
  }
}

/**
 * The application's own assignor reads this. One like that of Kafka Streams fails without its user data, so it gets
 * the member's, without the partitions that the member owns.
 */
function subscriptionOf({ assignor = '', subscription }: GroupMember): Uint8Array {
  if (subscription === undefined || COMMON_ASSIGNORS.test(assignor))
    return encodeSubscription({ topics: [] }, 0)
  // The version is the assignor's own with some clients, and the fields of later versions are then missing.
  const { topics, userData } = decodeSubscription(Uint8Array.from(subscription).fill(0, 0, 2))
  return encodeSubscription({ topics, userData }, 0)
}

/** Removes a member from its group. */
export function leave(client: HarnessClient, member: GroupMember): Promise<Response> {
  const { group: groupId, groupType, memberId, instanceId } = member
  const to = { of: 'group', key: groupId } as const
  const own = { groupId, memberId, memberEpoch: -1 }
  if (groupType === 'share') return client.call(to, shareGroupHeartbeatApi, () => own)
  if (groupType === 'streams')
    return client.call(to, streamsGroupHeartbeatApi, () => ({
      ...own,
      endpointInformationEpoch: 0,
    }))
  const members = [{ memberId, groupInstanceId: instanceId }]
  return client.call(to, leaveGroupApi, () => ({ groupId, members }))
}
