// Translates the subscriptions and assignments that classic consumers exchange, which name topics, to those of a
// consumer group, which use topic ids.
import { MalformedError } from '@actorlog/bytes'
import { decodeSubscription, encodeAssignment } from '@actorlog/protocol/consumer-protocol'
import type { TopicDirectory } from '../call.ts'
import type { Membership } from '../classic-member.ts'
import { type Member, NO_SUBSCRIPTION, type Subscription } from './member.ts'
import { type Partitions, union } from './partitions.ts'

const ASSIGNMENT_VERSION_MAX = 3

/** What a classic member says in its JoinGroup. */
export interface Declared {
  readonly subscription: Subscription
  /** Empty for a member that gives up everything before it joins. */
  readonly owned: Partitions
}

/** undefined if the member's metadata is not a consumer's subscription. */
export function declaredBy(
  topics: TopicDirectory,
  membership: Membership,
  instanceId: string | null,
): Declared | undefined {
  const { clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs, protocols } = membership
  const metadata = protocols[0]?.metadata
  const embedded = metadata && unlessMalformed(() => decodeSubscription(metadata))
  if (embedded === undefined) return undefined
  const subscription = {
    ...NO_SUBSCRIPTION,
    instanceId,
    rackId: embedded.rackId || null,
    clientId,
    clientHost,
    subscribedTopicNames: [...new Set(embedded.topics)].sort(),
    rebalanceTimeoutMs,
    classicMemberMetadata: { sessionTimeoutMs, supportedProtocols: protocols },
  }
  return { subscription, owned: byTopicId(topics, embedded.ownedPartitions) }
}

/** Without the topics that do not exist. */
export function byTopicId(
  topics: TopicDirectory,
  named: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
): Partitions {
  const known = named.flatMap(({ topic, partitions }) => {
    const topicId = topics.idOf(topic)
    return topicId === undefined ? [] : [{ topicId, partitions }]
  })
  return union(known, [])
}

/** What a classic member holds, in the version of its subscription. */
export function classicAssignment(topics: TopicDirectory, member: Member): Uint8Array {
  const assignedPartitions = member.current.assignedPartitions.flatMap(
    ({ topicId, partitions }) => {
      const topic = topics.nameOf(topicId)
      return topic === undefined ? [] : [{ topic, partitions }]
    },
  )
  const [high = 0, low = 0] =
    member.subscription.classicMemberMetadata?.supportedProtocols[0]?.metadata ?? []
  const version = Math.min((high << 8) | low, ASSIGNMENT_VERSION_MAX)
  return encodeAssignment({ assignedPartitions, userData: null }, version)
}

export function unlessMalformed<T>(decode: () => T): T | undefined {
  try {
    return decode()
  } catch (error) {
    if (error instanceof MalformedError) return undefined
    throw error
  }
}
