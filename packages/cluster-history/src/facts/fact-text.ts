// One fact as a sentence.
import { seconds } from '@actorlog/io-interfaces/wording'
import { count, plural, someOf } from '@actorlog/user-io/text'
import { REFETCH_CAUSES, rangeText, removalText } from '../history/event-text.ts'
import type { Fact, UnreadCause } from './fact.ts'

/** Each gets the consumer that the cause is about, and the number of records. */
const CAUSES: Readonly<Record<UnreadCause, (who: string, records: number) => string>> = {
  retention: (_, records) =>
    `retention had deleted ${records === 1 ? 'it, going by its timestamp' : 'them, going by their timestamps'} or the topic's size`,
  'delete-records': (_, records) => `a DeleteRecords request had deleted ${them(records)}`,
  'topic-deleted': (who) => `the topic was deleted and created again before ${who} read it`,
  'open-transaction': (who, records) =>
    `an open transaction held ${them(records)} back from ${who}`,
  'later-offset': (who) => `${who} began at a later offset`,
  'stopped-fetching': (who, records) =>
    `${who} had fetched before ${records === 1 ? 'it was' : 'they were'} written, but did not ask again`,
  'other-partitions': () => 'consumers fetched only other partitions',
  'missing-partition': (who) => `${who} asked for a partition that does not exist`,
  'still-joining': (who) => `${who} had subscribed, but was still joining`,
  'no-partition': (who) => `${who} had subscribed, but had no partition of the topic`,
  'never-fetched': (who, records) =>
    `${who} had partitions of the topic, but did not fetch ${them(records)}`,
  'topic-came-later': (who) =>
    `${who} asked for the topic before it existed, and has not found it since`,
  pattern: (who) =>
    `no client fetched the topic; if ${who} subscribes by a pattern, that has not seen this new topic`,
  'no-subscription': (who) => `${who} had joined, but subscribed to no topic`,
  'never-joined': (who) => `${who} looked for its coordinator, but never joined`,
  'left-group': (who) => `${who} had left its group, as a consumer does when it closes or crashes`,
  'only-looked-up': (who) => `${who} only looked up offsets, and did not fetch`,
  'no-consumer': () => 'no consumer came for the topic',
}

/** For the errors whose names do not say what has happened. */
const MEANINGS: Readonly<Record<string, string>> = {
  UNKNOWN_MEMBER_ID: 'the group no longer has this member',
  ILLEGAL_GENERATION: 'the group has rebalanced, and this member has not joined again',
  INCONSISTENT_GROUP_PROTOCOL:
    'the group is of another kind, or its members have no assignor in common with this client',
}

export function factText(fact: Fact): string {
  if (fact.kind === 'refused-schema-request') return schemaRefusalText(fact)
  if (fact.kind === 'removed-by-timing') return timingText(fact)
  const client = fact.client === undefined ? 'an unknown client' : named('client', fact.client)
  switch (fact.kind) {
    case 'closed-connection':
      return `the brokers closed ${plural(fact.times, 'connection')} of ${client} (${fact.fault.replaceAll('_', ' ')}): ${fact.reason}`
    case 'refused-request':
      return refusalText(fact, client)
    case 'open-transaction':
      return `${client} left ${named('transaction', fact.transactionalId)} open after writing to ${named('topic', fact.topic)}`
    case 'aborted-transaction':
      return `${client} aborted ${named('transaction', fact.transactionalId)} after writing to ${named('topic', fact.topic)}, and committed none`
    case 'began-at-end':
      return `${consumer(fact)} began at the end of ${named('topic', fact.topic)}, after ${plural(fact.records, 'record')} had been written`
    case 'resumed-at-commit':
      return `${consumer(fact)} resumed ${named('topic', fact.topic)} at its committed offset, and got no record after that`
    case 'earlier-records':
      return `${consumer(fact)} got records of ${named('topic', fact.topic)} that were written before this test`
    case 'empty-topic':
      if (fact.hasEarlierRecords)
        return `${consumer(fact)} began at the end of ${named('topic', fact.topic)}, whose records are all from before this test`
      return `${consumer(fact)} read from ${named('topic', fact.topic)}, to which nobody wrote`
    case 'unfinished-join':
      return joinText(fact, client)
    case 'no-partition':
      if (fact.unsubscribedTopic !== undefined)
        return `${named('group', fact.group)} gave ${client} no partition of the topics that it subscribed to, only of ${named('topic', fact.unsubscribedTopic)}; its other member is ${otherMember(fact.otherClient, fact)}`
      if (fact.topic === undefined && fact.otherClient === fact.client)
        return `${named('group', fact.group)} gave no partition to two members, which are both ${client}`
      if (fact.topic === undefined)
        return `${named('group', fact.group)} gave no partition to ${client}, and none to its other member, ${named('client', fact.otherClient)}`
      return `${named('group', fact.group)} gave ${client} no partition; its other member, ${otherMember(fact.otherClient, fact)}, got records of ${named('topic', fact.topic)}`
    case 'refetched-records':
    case 'repeated-records': {
      const { topic, partition, partitions, firstOffset, lastOffset, times } = fact
      const often = times === 1 ? '' : `, and went back there ${count(times)} times`
      const others =
        partitions.length === 1
          ? ''
          : `; also in ${plural(partitions.length - 1, 'other partition')}`
      const offsets = `${rangeText(firstOffset, lastOffset)} of partition ${partition}${often}${others}`
      return fact.kind === 'repeated-records'
        ? `${consumer(fact)} was sent records of ${named('topic', topic)} again: ${offsets}`
        : `${consumer(fact)} refetched records of ${named('topic', topic)}, ${REFETCH_CAUSES}: ${offsets}`
    }
    case 'archived-records':
      return archivedText(fact)
    case 'auto-created-topic':
      return `${client} auto-created ${named('topic', fact.topic)}${fact.isAgain ? ' again after it had been deleted' : ''}, and no consumer read it`
    case 'missing-topic':
      return `${client} asked for ${named('topic', fact.topic)}, which does not exist`
    case 'missing-partition':
      return `${consumer(fact)} asked for partition ${fact.partition} of ${named('topic', fact.topic)}, which has only ${plural(fact.partitionCount, 'partition')}`
    case 'unread-records': {
      const { partitions = [], cause, otherClient = '', group } = fact
      const why =
        cause === undefined
          ? ''
          : `: ${CAUSES[cause](consumer({ client: otherClient, group }), fact.records)}`
      const asker =
        cause === 'no-consumer' && fact.otherClient !== undefined
          ? `'s records; ${named('client', otherClient)} only asked for its metadata`
          : ''
      const idler =
        fact.idleClient === undefined
          ? ''
          : `; ${named('client', fact.idleClient)} connected, but named no topic`
      const word = partitions.length === 1 ? 'partition' : 'partitions'
      const part = partitions.length === 0 ? '' : `${word} ${someOf(partitions.map(String))} of `
      return `${plural(fact.records, 'record')} that ${client} wrote to ${part}${named('topic', fact.topic)} reached no consumer${why}${asker}${idler}`
    }
    default:
      return fact satisfies never
  }
}

function refusalText(fact: Fact & { readonly kind: 'refused-request' }, client: string): string {
  const { api, error, topic, group, transactionalId, removal, times } = fact
  const reason = removal
    ? `the member had been removed: ${removalText(removal)}`
    : (fact.reason ?? MEANINGS[error])
  // A listener with SASL answers a client's first handshake with another error, or none.
  if (api === 'SaslHandshake' && error === 'ILLEGAL_SASL_STATE')
    return `${client} tried to log in with SASL, but the port has no SASL (${error})`
  const subjects = Object.entries({ topic, group, transaction: transactionalId }).flatMap(
    ([what, name]) => (name === undefined ? [] : [named(what, name)]),
  )
  const about = subjects.length === 0 ? '' : ` for ${subjects.join(' and ')}`
  const often = times === 1 ? '' : ` ${count(times)} times`
  return `${api} of ${client}${about} was refused${often} with ${error}${reason === undefined ? '' : `: ${reason}`}`
}

function archivedText(fact: Fact & { readonly kind: 'archived-records' }): string {
  const { topic, cause, records, partition, firstOffset, lastOffset } = fact
  const what = `${plural(records, 'record')} of ${named('topic', topic)}`
  const last = `${records === 1 ? '' : 'last within '}${rangeText(firstOffset, lastOffset)} of partition ${partition}`
  return cause === 'rejected'
    ? `${consumer(fact)} rejected ${what}, which archived ${them(records)}: ${last}`
    : `${consumer(fact)} accepted no delivery of ${what}, so the delivery limit archived ${them(records)}: ${last}`
}

function timingText(fact: Fact & { readonly kind: 'removed-by-timing' }): string {
  if (fact.cause === 'disconnected')
    return `the timing fast removed ${named('client', fact.client)} from ${named('group', fact.group)} because it had closed its connections; Kafka waits for its session to expire`
  return `the timing fast made ${fact.cause} delete records of ${named('topic', fact.topic)} sooner than Kafka would`
}

function schemaRefusalText(fact: Fact & { readonly kind: 'refused-schema-request' }): string {
  const { request, subject, error, reason, times } = fact
  const about = subject === undefined ? '' : ` for ${named('subject', subject)}`
  const often = times === 1 ? '' : ` ${count(times)} times`
  return `the schema registry refused ${request}${about}${often} with ${error}: ${reason}`
}

function joinText(fact: Fact & { readonly kind: 'unfinished-join' }, client: string): string {
  const waited = `${client} was still waiting to join ${named('group', fact.group)} after ${seconds(fact.waitedMs)}`
  if (fact.otherClient === undefined) return waited
  const state = fact.isOtherDisconnected
    ? 'had disconnected without leaving'
    : 'had not joined again'
  return `${waited}; its other member, ${otherMember(fact.otherClient, fact)}, ${state}`
}

/** Members often share their library's default client id. */
function otherMember(other: string, { client }: { readonly client: string }): string {
  return `${other === client ? 'also ' : ''}${named('client', other)}`
}

function them(records: number): string {
  return records === 1 ? 'it' : 'them'
}

function consumer({ client, group }: { client: string; group: string | undefined }): string {
  const own = named('client', client)
  return group === undefined ? own : `${named('group', group)} (${own})`
}

/** The quotes show where a name ends, also an empty one, or one with spaces. */
function named(what: string, name: string): string {
  return `${what} ${JSON.stringify(name)}`
}
