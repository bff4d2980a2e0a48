// One event of the history as the rest of a sentence, whose subject is its client or else the cluster.
import type { HistoryEvent, HistoryEventOf, MemberRemoval } from '@actorlog/broker'
import { count, plural, someOf } from '@actorlog/user-io/text'

const DURATION_MS_SHOWN = 100

/** The brokers cannot tell these apart. */
export const REFETCH_CAUSES = "as after a handler's error, a seek, a pause or a rebalance"

/** The words of an event. Events that differ only in `item`, which is about one partition, can share a line. */
export interface Wording {
  readonly before: string
  readonly item?: string
  readonly after?: string
}

/** The names in the result are not escaped for a terminal. */
export function eventText(event: HistoryEvent): string {
  const { before, item = '', after = '' } = wordingOf(event, true)
  return before + item + after + durationText(event.lastTimestamp - event.timestamp)
}

/** A run stands at the time of its first event, so later lines may lie within it. */
export function durationText(ms: number): string {
  return ms < DURATION_MS_SHOWN ? '' : ` (over ${(ms / 1_000).toFixed(1)} s)`
}

/** The client id, with the number of its member or its connection if several consumers have that id. */
export function subjectText({ client, member = 1, connection }: HistoryEvent): string {
  if (client === undefined) return '(cluster)'
  if (connection !== undefined) return `${bare(client)} (connection ${connection})`
  return `${bare(client)}${member > 1 ? ` #${member}` : ''}`
}

/** Without `namesGroup`, the events of fetches leave their group to the lines around them. */
export function wordingOf(event: HistoryEvent, namesGroup: boolean): Wording {
  const forGroup = namesGroup && event.group !== undefined ? ` for ${quoted(event.group)}` : ''
  const often = event.times === undefined ? '' : ` (${count(event.times)} times)`
  switch (event.kind) {
    case 'written':
      return writtenWording(event)
    case 'positioned': {
      const origins = { commit: ': the committed offset', end: ': the end' }
      return {
        before: event.isFirst ? 'began to read ' : 'went on to read ',
        item: `${partitionText(event)} at offset ${event.offset}`,
        after: forGroup + (event.origin === undefined ? '' : origins[event.origin]),
      }
    }
    case 'sent': {
      const aborted = event.hasAborted ? ', with aborted records that it skips' : ''
      const isolation = event.isReadUncommitted ? ', as read_uncommitted' : ''
      const after = `${event.isAgain ? ' again' : ''}${forGroup}${often}${aborted}${isolation}`
      if (event.isRefetch)
        return {
          before: 'refetched ',
          item: offsetsText(event),
          after: `${after}, ${REFETCH_CAUSES}`,
        }
      return { before: 'was sent ', item: offsetsText(event), after }
    }
    case 'looked-up':
      return { before: lookupText(event) }
    case 'acknowledged':
    case 'unacknowledged':
    case 'archived':
      return deliveryEndWording(event, often)
    case 'held-back': {
      const item = `${partitionText(event)} offset ${event.offset}`
      return { before: 'had to wait at ', item, after: `${forGroup}: a transaction was open` }
    }
    case 'below-minimum': {
      const { offset, bytes, minBytes, maxWaitMs } = event
      const after = `${forGroup}: ${plural(bytes, 'byte')} were there, but its Fetch waits up to ${seconds(maxWaitMs)} for ${count(minBytes)} (fetch.min.bytes)`
      return { before: 'had to wait at ', item: `${partitionText(event)} offset ${offset}`, after }
    }
    case 'records-deleted':
      return deletedWording(event)
    case 'dead-lettered':
    case 'dead-letters-failed':
      return deadLetterWording(event)
    case 'committed':
      return committedWording(event)
    case 'offset-deleted':
      return {
        before: 'deleted any committed offset of ',
        item: partitionText(event),
        after: ` for ${quoted(event.group)}`,
      }
    default:
      return { before: sentenceOf(event) + often }
  }
}

export function removalText({ cause, timeoutMs = 0 }: MemberRemoval): string {
  const texts: Record<MemberRemoval['cause'], string> = {
    'session-timeout': `no heartbeat for ${seconds(timeoutMs)}`,
    'rebalance-timeout': `it did not take part in a rebalance within ${seconds(timeoutMs)}`,
    disconnected:
      'it had closed its connections, and the timing fast does not wait for its session to expire',
    'join-timeout': `it had waited for ${seconds(timeoutMs)} to join`,
    'group-full': 'the group has more members than group.max.size',
    replaced: 'another member has joined with its group.instance.id',
  }
  return texts[cause]
}

export function rangeText(first: number, last: number): string {
  return first === last ? `offset ${first}` : `offsets ${first} to ${last}`
}

function sentenceOf(
  event: Exclude<HistoryEvent, { readonly partition: number } | { kind: 'looked-up' }>,
): string {
  switch (event.kind) {
    case 'topic-created': {
      const { topic, isAutoCreated, isAgain, partitionCount } = event
      return `${isAutoCreated ? 'auto-' : ''}created topic ${quoted(topic)}${isAgain ? ' again' : ''}, with ${plural(partitionCount, 'partition')}`
    }
    case 'topic-deleted':
      return `deleted topic ${quoted(event.topic)}`
    case 'partitions-added':
      return `increased topic ${quoted(event.topic)} to ${event.partitionCount} partitions`
    case 'joining':
      return `asked to join group ${quoted(event.group)}${event.isAgain ? ' again' : ''}${because(event.reason)}`
    case 'joined':
      return `joined group ${quoted(event.group)}${event.assignment ? `, and got ${assignmentText(event)}` : ''}`
    case 'assigned':
      return `${event.assignment ? `got ${assignmentText(event)}` : 'took part'} in a rebalance of ${quoted(event.group)}${because(event.reason)}`
    case 'left': {
      const { group, byClient, reason, sinceSentMs, timeoutMs = 0 } = event
      const overrun =
        sinceSentMs === undefined
          ? ''
          : ` ${(sinceSentMs / 1_000).toFixed(1)} s after its last records, either idle or too slow for its rebalance timeout (max.poll.interval.ms) of ${seconds(timeoutMs)}`
      if (event.isTemporary)
        return `left group ${quoted(group)}${overrun}, and keeps its partitions as a static member`
      if (byClient === undefined) return `left group ${quoted(group)}${overrun}${because(reason)}`
      return `was removed from ${quoted(group)} by ${bare(byClient)}${because(reason)}`
    }
    case 'disconnected':
      return `disconnected without leaving ${quoted(event.group)}${event.timeoutMs ? `, with a session timeout of ${seconds(event.timeoutMs)}` : ''}`
    case 'removed':
      return `${event.client === undefined ? 'removed a member' : 'was removed'} from ${quoted(event.group)}: ${removalText(event)}`
    case 'share-offsets-deleted':
      return `deleted the offsets of topic ${quoted(event.topic)} for ${quoted(event.group)}`
    case 'group-deleted':
      return `deleted group ${quoted(event.group)}`
    case 'transaction-ended':
      return transactionText(event)
    case 'refused': {
      const { api, error, reason, topic, group, transactionalId: transaction } = event
      const subjects = Object.entries({ topic, group, transaction }).flatMap(([what, name]) =>
        name === undefined ? [] : [`${what} ${quoted(name)}`],
      )
      return `got ${error} for ${api}${subjects.length > 0 ? ` of ${subjects.join(' and ')}` : ''}${because(reason)}`
    }
    case 'schema-refused':
      return `refused ${event.request} at the schema registry with ${event.error}: ${event.reason}`
    case 'connection-closed':
      return `${event.client === undefined ? 'closed a connection' : 'was disconnected'} (${event.fault.replaceAll('_', ' ')}): ${event.reason}`
    case 'connection-stalled':
      return stallText(event)
    case 'metadata-unfollowed':
      return `got metadata that advertises broker ${event.broker} at ${bare(event.address)}, and has not written, read or joined since`
    case 'fault':
      return event.text
    case 'gap':
      return gapText(event)
    default:
      return event satisfies never
  }
}

function writtenWording(event: HistoryEventOf<'written'>): Wording {
  const { transactionalId, error, isDuplicate } = event
  const item = recordsText(event)
  const failure = error === undefined ? '' : `, but got ${error}`
  if (isDuplicate)
    return { before: 'retried ', item, after: `, which the log has only once${failure}` }
  return { before: 'wrote ', item, after: inTransaction(transactionalId) + failure }
}

function lookupText({ topic, group, query, offsets }: HistoryEventOf<'looked-up'>): string {
  const queries: Record<typeof query, string> = {
    // Scripts wait for the word "committed" as the sign of a commit.
    commit: 'the stored offset of',
    start: 'the start of',
    end: 'the end of',
    time: 'a time in',
    other: 'an offset of',
  }
  const partitions = someOf(offsets.map(({ partition }) => partitionText({ topic, partition })))
  const answer = (offset: number): string => (offset < 0 ? 'none' : `offset ${offset}`)
  const answers = someOf(
    offsets.map(
      ({ offset, lastOffset }) =>
        answer(offset) + (lastOffset === undefined ? '' : ` (at last ${answer(lastOffset)})`),
    ),
  )
  const forGroup = group === undefined ? '' : ` for ${quoted(group)}`
  return `looked up ${queries[query]} ${partitions}${forGroup}: ${answers}`
}

function deliveryEndWording(
  event: HistoryEventOf<'acknowledged' | 'unacknowledged' | 'archived'>,
  often: string,
): Wording {
  const item = recordsText(event)
  const after = ` for ${quoted(event.group)}${often}`
  if (event.kind === 'archived') {
    const deliveries = `${event.deliveryCount} ${event.deliveryCount === 1 ? 'delivery' : 'deliveries'}`
    return { before: 'had ', item, after: ` archived${after} at the limit, after ${deliveries}` }
  }
  if (event.kind === 'unacknowledged') {
    const why = event.cause === 'lock-expired' ? 'its lock expired' : 'its share session ended'
    return { before: 'did not acknowledge ', item, after: `${after} before ${why}` }
  }
  const effect = event.outcome === 'rejected' ? ': archived, and not delivered again' : ''
  return { before: `${event.outcome} `, item, after: after + effect }
}

function deletedWording(event: HistoryEventOf<'records-deleted'>): Wording {
  const { cause, firstOffset, lastOffset, records, setting, isEarly } = event
  if (firstOffset === undefined)
    return { before: 'deleted ', item: `${partitionText(event)} up to offset ${lastOffset}` }
  return {
    before: 'deleted ',
    item: `${records ? `${plural(records, 'record')} within ` : ''}${offsetsText({ ...event, firstOffset })}`,
    after: ` by ${cause}${setting ? ` (${setting})` : ''}${isEarly ? ', early because of the timing fast' : ''}`,
  }
}

function deadLetterWording(
  event: HistoryEventOf<'dead-lettered' | 'dead-letters-failed'>,
): Wording {
  const { group, deadLetterTopic, cause } = event
  const item = recordsText(event)
  const why = cause === 'rejected' ? 'rejected' : 'at the delivery limit'
  const after = ` to ${quoted(deadLetterTopic)} for ${quoted(group)} (${why})`
  if (event.kind === 'dead-letters-failed')
    return { before: 'failed to dead-letter ', item, after: after + because(event.reason) }
  const uncopied = `, ${count(event.uncopied)} without a copy: too large, or gone from the log`
  return { before: 'dead-lettered ', item, after: event.uncopied === 0 ? after : after + uncopied }
}

function committedWording(event: HistoryEventOf<'committed'>): Wording {
  const { group, firstOffset, offset, previousOffset, isByMember, transactionalId } = event
  const outside = isByMember || transactionalId !== undefined ? '' : ', without being a member'
  const after = ` for ${quoted(group)}${inTransaction(transactionalId)}${outside}`
  if (previousOffset === undefined)
    return { before: 'committed ', item: `${partitionText(event)} to resume at ${offset}`, after }
  const further = offset === firstOffset ? '' : ` and then ${offset}`
  const item = `${partitionText(event)} from ${previousOffset} back to ${firstOffset}${further}`
  return { before: 'reset the committed offset of ', item, after }
}

function transactionText(event: HistoryEventOf<'transaction-ended'>): string {
  const { client, transactionalId, isCommitted, cause, timeoutMs } = event
  const name = `transaction ${quoted(transactionalId)}`
  if (cause === 'request') return `${isCommitted ? 'committed' : 'aborted'} ${name}`
  const why =
    cause === 'timeout'
      ? `it was open for more than ${seconds(timeoutMs)}`
      : 'a producer has started with its id'
  return `${client === undefined ? `aborted ${name}` : `had ${name} aborted`}: ${why}`
}

function assignmentText(event: HistoryEventOf<'joined' | 'assigned'>): string {
  const { assignment = [], partitionCount, unassignedTopics } = event
  const without = unassignedTopics.length === 0 ? '' : ` of ${someOf(unassignedTopics.map(bare))}`
  if (partitionCount === 0) return `no partition${without}`
  const shown = assignment.reduce((sum, { partitions }) => sum + partitions.length, 0)
  const names = assignment.flatMap(({ topic, partitions }) => {
    const [first = 0, last = 0] = [partitions[0], partitions.at(-1)]
    const isRange = partitions.length > 2 && last - first === partitions.length - 1
    const name = (partition: number): string => partitionText({ topic, partition })
    return isRange ? `${name(first)} to ${name(last)}` : partitions.map(name)
  })
  const total = shown < partitionCount ? ` (${count(partitionCount)} partitions in all)` : ''
  return `${someOf(names)}${total}${without && ` (no partition${without})`}`
}

function stallText({ broker, stage, isClosed }: HistoryEventOf<'connection-stalled'>): string {
  const texts: Record<typeof stage, string> = {
    tls: 'that its client closed in the TLS handshake, as after a certificate that it does not trust',
    request: isClosed ? 'that ended without a request' : 'on which no request has come',
    sasl: isClosed ? 'that ended before its SASL login' : 'whose SASL login has not finished',
  }
  return `had a connection to broker ${broker} ${texts[stage]}`
}

function gapText({ cause, broker, events = 0 }: HistoryEventOf<'gap'>): string {
  const texts: Record<typeof cause, string> = {
    overflow: `dropped ${plural(events, 'event')} of broker ${broker}, which came too fast`,
    'broker-ended': `may have lost the last events of broker ${broker}`,
    'lost-answer': `may have lost events of broker ${broker}`,
    'no-answer': `lacks the latest events of broker ${broker}, which does not answer`,
    limit: 'has too many consumers to follow: later lines may lack their group, or "again"',
  }
  return texts[cause]
}

interface Partition {
  readonly topic: string
  readonly partition: number
}

function partitionText({ topic, partition }: Partition): string {
  return `${bare(topic)}-${partition}`
}

function offsetsText(event: Partition & { firstOffset: number; lastOffset: number }): string {
  return `${partitionText(event)} ${rangeText(event.firstOffset, event.lastOffset)}`
}

/** Other records may lie between the offsets. */
function recordsText(
  event: Partition & { firstOffset: number; lastOffset: number; records: number },
): string {
  const isWhole = event.records === event.lastOffset - event.firstOffset + 1
  return `${isWhole ? '' : `${plural(event.records, 'record')} within `}${offsetsText(event)}`
}

function inTransaction(id: string | undefined): string {
  return id === undefined ? '' : ` in transaction ${quoted(id)}`
}

function because(reason: string | undefined): string {
  return reason === undefined ? '' : `: ${reason}`
}

function seconds(ms: number): string {
  return `${ms / 1_000} s`
}

function quoted(name: string): string {
  return JSON.stringify(name)
}

/** A name needs quotes only if it could be taken for a part of the sentence. */
function bare(name: string): string {
  return /^[\w.:@/-]+$/.test(name) ? name : quoted(name)
}
