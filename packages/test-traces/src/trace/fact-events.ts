// Says which events show a fact. The page looks them up, so that a trace with many facts stays small.

import { closingCauseOf, type HistoryEvent, type HistoryEventOf } from '@actorlog/broker'
import type { TimedFact } from '@actorlog/cluster-history/facts'
import { groupBy, keyOf } from '@actorlog/cluster-history/facts'
import type { EventPattern } from '@actorlog/console'

/** The same pattern, with kinds that the history has. */
interface Pattern extends EventPattern {
  readonly kinds: readonly HistoryEvent['kind'][]
}

const COMINGS = ['joining', 'joined', 'assigned'] as const
const GOINGS = ['left', 'disconnected', 'removed'] as const
const TOPIC_CHANGES = ['topic-created', 'topic-deleted'] as const

/** What tells events of one kind apart, beside their names. */
export function detailOf(event: HistoryEvent): string | undefined {
  switch (event.kind) {
    case 'refused':
      return `${event.api} ${event.error}`
    case 'schema-refused':
      return `${event.request} ${event.error}`
    case 'connection-closed':
      return closingCauseOf(event)
    case 'written':
    case 'transaction-ended':
      return event.transactionalId
    case 'positioned':
      return event.origin
    case 'acknowledged':
      return event.outcome
    case 'records-deleted':
    case 'removed':
    case 'dead-lettered':
    case 'dead-letters-failed':
      return event.cause
    default:
      return undefined
  }
}

/** The result gives the patterns of a fact about these events. */
export function factPatterns(events: readonly HistoryEvent[]): (fact: TimedFact) => Pattern[] {
  const starts = groupBy(
    events.flatMap((it) => (it.kind === 'positioned' && it.origin === 'end' ? it : [])),
    (it) => [it.topic, it.client],
  )
  return (fact) =>
    fact.kind === 'began-at-end'
      ? skipPatterns(fact, starts.get(keyOf(fact.topic, fact.client)) ?? [])
      : patternsOf(fact)
}

/** Offsets say which records a consumer has skipped. Times do so only roughly, if the history has dropped its start. */
function skipPatterns(
  { client, group, topic, timestamp: until }: TimedFact & { readonly kind: 'began-at-end' },
  starts: readonly HistoryEventOf<'positioned'>[],
): Pattern[] {
  const own = starts.filter(
    (it) => it.group === undefined || group === undefined || it.group === group,
  )
  const below = Object.fromEntries(own.map((it) => [it.partition, it.offset]))
  return [
    { kinds: ['written'], topic, ...(own.length > 0 ? { below } : { until }) },
    { kinds: ['positioned'], client, group, topic, detail: 'end' },
  ]
}

function patternsOf(fact: Exclude<TimedFact, { readonly kind: 'began-at-end' }>): Pattern[] {
  switch (fact.kind) {
    case 'closed-connection':
      return [{ kinds: ['connection-closed'], client: fact.client, detail: closingCauseOf(fact) }]
    case 'refused-request': {
      const { client, topic, group, api, error, removal } = fact
      const refusals: Pattern = {
        kinds: ['refused'],
        client,
        topic,
        group,
        detail: `${api} ${error}`,
      }
      return removal ? [refusals, { kinds: ['removed'], client, group }] : [refusals]
    }
    case 'refused-schema-request':
      return [{ kinds: ['schema-refused'], detail: `${fact.request} ${fact.error}` }]
    case 'open-transaction':
    case 'aborted-transaction':
      return [
        { kinds: ['written', 'transaction-ended'], detail: fact.transactionalId },
        { kinds: ['held-back'], topic: fact.topic },
      ]
    case 'resumed-at-commit': {
      const { client, group, topic, timestamp: until } = fact
      return [
        { kinds: ['committed', 'acknowledged'], group, topic, until },
        { kinds: ['positioned'], client, group, topic, detail: 'commit' },
      ]
    }
    case 'earlier-records':
    case 'empty-topic': {
      const { client, group, topic } = fact
      return [
        { kinds: TOPIC_CHANGES, topic },
        { kinds: ['joined', 'assigned', 'positioned', 'sent'], client, group, topic },
      ]
    }
    case 'unfinished-join':
    case 'no-partition':
      return [{ kinds: [...COMINGS, ...GOINGS], group: fact.group }]
    case 'repeated-records':
    case 'refetched-records': {
      const { group, topic, timestamp: until } = fact
      return [
        { kinds: ['sent', 'committed', 'unacknowledged'], group, topic, until },
        { kinds: ['acknowledged'], group, topic, until, detail: 'released' },
        { kinds: ['assigned', ...GOINGS], group, until },
      ]
    }
    case 'archived-records': {
      const { group, topic, cause } = fact
      const detail = cause === 'rejected' ? cause : 'released'
      return [
        { kinds: ['acknowledged'], group, topic, detail },
        { kinds: cause === 'rejected' ? [] : ['unacknowledged', 'archived'], group, topic },
        { kinds: ['dead-lettered', 'dead-letters-failed'], group, topic, detail: cause },
      ]
    }
    case 'auto-created-topic':
      return [{ kinds: [...TOPIC_CHANGES, 'written'], topic: fact.topic }]
    case 'removed-by-timing':
      return fact.cause === 'disconnected'
        ? [{ kinds: ['disconnected', 'removed'], client: fact.client, group: fact.group }]
        : [{ kinds: ['records-deleted'], topic: fact.topic, detail: fact.cause }]
    case 'missing-topic':
      return [{ kinds: ['refused'], client: fact.client, topic: fact.topic }]
    case 'missing-partition':
      return [
        { kinds: [...TOPIC_CHANGES, 'partitions-added'], topic: fact.topic },
        { kinds: ['refused'], client: fact.client, topic: fact.topic },
      ]
    case 'unread-records':
      return unreadPatterns(fact)
    default:
      return fact satisfies never
  }
}

function unreadPatterns(fact: TimedFact & { readonly kind: 'unread-records' }): Pattern[] {
  const { client, topic, group, otherClient } = fact
  const reading = ['positioned', 'sent', 'held-back', 'below-minimum', 'looked-up'] as const
  const patterns: Pattern[] = [
    { kinds: ['written'], client, topic },
    { kinds: ['records-deleted', 'topic-deleted'], topic },
    { kinds: [...reading, 'refused'], client: otherClient, group, topic },
  ]
  if (group === undefined) return patterns
  return [...patterns, { kinds: [...COMINGS, ...GOINGS], client: otherClient, group }]
}
