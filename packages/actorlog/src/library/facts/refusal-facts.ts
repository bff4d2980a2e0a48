// The facts about what the brokers refused, without the errors that every sound client meets and overcomes.
import type { Activity } from '@actorlog/broker'
import { errorCodes, errorOf } from '@actorlog/protocol'
import { type Found, groupBy, keyOf, largest, sum } from './fact.ts'

/** Steps of the protocol, and the answers to "create it if it is missing" and "delete it if it is there". */
const ROUTINE: ReadonlySet<number> = new Set([
  errorCodes.MEMBER_ID_REQUIRED,
  errorCodes.REBALANCE_IN_PROGRESS,
  errorCodes.TOPIC_ALREADY_EXISTS,
  errorCodes.GROUP_ID_NOT_FOUND,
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

export function closingFacts(brokers: readonly Activity[]): Found[] {
  const all = brokers.flatMap(({ closings }) => closings)
  return [...groupBy(all, (it) => [it.client, it.fault]).values()].map((same) => {
    const [{ client, fault, reason }] = same
    const times = sum(same, (it) => it.times)
    const at = largest(same, (it) => it.lastAt)
    return { fact: { kind: 'closed-connection', client, fault, reason, times }, at }
  })
}

/** Without `isComplete`, a retry may have succeeded unseen. */
export function refusalFacts(brokers: readonly Activity[], isComplete: boolean): Found[] {
  const existing = new Set(brokers.flatMap(({ existingTopics }) => existingTopics))
  const known = new Set(
    brokers.flatMap((it) => [...it.knownTopics.map(({ topic }) => topic), ...it.topics]),
  )
  const deleted = new Set(brokers.flatMap(({ deletedTopics }) => deletedTopics))
  const successes = groupBy(
    brokers.flatMap((it) => it.successes),
    (it) => [it.client, it.api],
  )
  const refusals = groupBy(
    brokers.flatMap((it) => it.refusals).filter(({ errorCode }) => !ROUTINE.has(errorCode)),
    (it) => [it.client, it.api, it.errorCode, it.topic, it.group, it.transactionalId],
  )
  return [...refusals.values()].flatMap((same): Found[] => {
    const [first] = same
    const { client, api, errorCode, topic, group, transactionalId, reason } = first
    // Clients ask this first, and go on with DescribeGroups where there are only classic groups.
    if (api === 'ConsumerGroupDescribe' && errorCode === errorCodes.UNSUPPORTED_VERSION) return []
    const times = sum(same, (it) => it.times)
    const at = largest(same, (it) => it.lastAt)
    if (errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION && topic !== undefined) {
      // Tools ask for Kafka's internal topics, which are created only when they are needed.
      if (topic.startsWith('__')) return []
      const isMissing = isComplete && !known.has(topic) && !existing.has(topic)
      if (api === 'Metadata')
        return isMissing ? [{ fact: { kind: 'missing-topic', client, topic }, at }] : []
      if (!existing.has(topic) || deleted.has(topic)) return []
    }
    if (isRetried(first)) {
      const succeededAt = largest(successes.get(keyOf(client, api)) ?? [], (it) => it.lastAt)
      if (!isComplete || succeededAt >= at || (times < RETRIES_MIN && api !== 'Produce')) return []
    }
    const error = errorOf(errorCode).name
    const subject = { topic, group, transactionalId }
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
