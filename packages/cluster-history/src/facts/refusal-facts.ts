// The facts about what the brokers refused, without the errors that every sound client meets and overcomes.
import type { Activity } from '@actorlog/broker'
import { errorCodes, errorOf } from '@actorlog/protocol'
import { type Found, keyOf } from './fact.ts'
import { JOINING_API } from './group-apis.ts'

/** Steps of the protocol, and the answers to "does it exist?", "create it if missing" and "delete it if there". */
const ROUTINE: ReadonlySet<number> = new Set([
  errorCodes.MEMBER_ID_REQUIRED,
  errorCodes.REBALANCE_IN_PROGRESS,
  errorCodes.TOPIC_ALREADY_EXISTS,
  errorCodes.GROUP_ID_NOT_FOUND,
  errorCodes.TRANSACTIONAL_ID_NOT_FOUND,
  errorCodes.UNKNOWN_TOPIC_ID,
  errorCodes.ELECTION_NOT_NEEDED,
])
/** A member answers these by joining again or with a new epoch. */
const REJOINING: ReadonlySet<number> = new Set([
  errorCodes.UNKNOWN_MEMBER_ID,
  errorCodes.ILLEGAL_GENERATION,
  errorCodes.STALE_MEMBER_EPOCH,
  errorCodes.FENCED_MEMBER_EPOCH,
])
/** A retriable error that came less often may only have been the last before the client was closed. */
const RETRIES_MIN = 3

export function closingFacts(activity: Activity): Found[] {
  return activity.closings.map(({ lastAt: at, ...closing }) => ({
    fact: { kind: 'closed-connection', ...closing },
    at,
  }))
}

export function missingPartitionFacts({ missedPartitions }: Activity): Found[] {
  return missedPartitions.map(({ topicId: _, at, group, ...missed }) => ({
    fact: { kind: 'missing-partition', group, ...missed },
    at,
  }))
}

/** Without `isComplete`, a retry may have succeeded unseen. */
export function refusalFacts(activity: Activity, isComplete: boolean): Found[] {
  const existing = new Set(activity.existingTopics)
  const known = new Set(activity.knownTopics.map(({ topic }) => topic))
  const deleted = new Set(activity.deletedTopics)
  const missed = new Set(activity.missedPartitions.map((it) => keyOf(it.client, it.topic)))
  const successes = new Map(activity.successes.map((it) => [keyOf(it.client, it.api), it.lastAt]))
  return activity.refusals.flatMap((refusal): Found[] => {
    const { client, api, errorCode, topic, group, transactionalId, reason } = refusal
    const { times, lastAt: at, removal } = refusal
    // To a client that joins, this error says that the group is of another kind.
    const isTurnedAway = errorCode === errorCodes.GROUP_ID_NOT_FOUND && JOINING_API.test(api)
    if (ROUTINE.has(errorCode) && !isTurnedAway) return []
    // Clients ask this first, and go on with DescribeGroups where there are only classic groups.
    if (api === 'ConsumerGroupDescribe' && errorCode === errorCodes.UNSUPPORTED_VERSION) return []
    if (errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION && topic !== undefined) {
      // Tools ask for Kafka's internal topics, which are created only when they are needed.
      if (topic.startsWith('__')) return []
      const isMissing = isComplete && !known.has(topic) && !existing.has(topic)
      if (api === 'Metadata')
        return isMissing ? [{ fact: { kind: 'missing-topic', client, topic }, at }] : []
      if (!existing.has(topic) || deleted.has(topic)) return []
      // The fact `missing-partition` says more.
      if (isComplete && api !== 'Produce' && missed.has(keyOf(client, topic))) return []
    }
    if (isRetried(refusal)) {
      const succeededAt = successes.get(keyOf(client, api)) ?? 0
      if (!isComplete || succeededAt >= at || (times < RETRIES_MIN && api !== 'Produce')) return []
    }
    const error = errorOf(errorCode).name
    const subject = { topic, group, transactionalId, ...(removal && { removal }) }
    return [
      { fact: { kind: 'refused-request', client, api, error, ...subject, reason, times }, at },
    ]
  })
}

function isRetried({ api, errorCode }: Activity['refusals'][number]): boolean {
  if (!REJOINING.has(errorCode)) return errorOf(errorCode).retriable
  // A consumer that was dropped from its group loses this commit, and its records are delivered again.
  return api !== 'OffsetCommit' || errorCode === errorCodes.STALE_MEMBER_EPOCH
}
