// Decides which events of the history are alike, and makes one event of two.
import type { HistoryEvent, HistoryEventOf } from './history-event.ts'
import { keyOf } from './tables.ts'

type DeliveryEnd = HistoryEventOf<'acknowledged' | 'unacknowledged' | 'archived'>

/** After a longer pause, records and lookups begin a new event, so that the history shows the pause. */
export const PAUSE_MS_MAX = 2_000

/** Equal for events that may be one run; undefined for an event that stands alone, and ends all runs. */
export function runKeyOf(event: HistoryEvent): string | undefined {
  const { kind, client, member, group, topic } = event
  const key = (...parts: unknown[]): string => keyOf(kind, client, member, group, topic, ...parts)
  switch (event.kind) {
    case 'written':
      return key(event.partition, event.transactionalId, event.error, event.isDuplicate)
    case 'sent':
      return key(
        event.partition,
        event.connection,
        event.isAgain,
        event.isRefetch,
        event.hasAborted,
        event.isReadUncommitted === true,
      )
    case 'committed':
      return event.previousOffset === undefined
        ? key(event.partition, event.isByMember, event.transactionalId)
        : undefined
    case 'records-deleted':
      return key(event.partition, event.cause, event.setting, event.isEarly)
    case 'acknowledged':
      return key(event.topicId, event.partition, event.outcome)
    case 'unacknowledged':
      return key(event.topicId, event.partition, event.cause)
    case 'archived':
      return key(event.topicId, event.partition, event.deliveryCount)
    case 'dead-lettered':
      return key(event.topicId, event.partition, event.deadLetterTopic, event.cause)
    case 'dead-letters-failed':
      return key(event.topicId, event.partition, event.deadLetterTopic, event.cause, event.reason)
    case 'transaction-ended':
      return event.isCommitted ? key(event.transactionalId) : undefined
    case 'refused':
      return key(event.api, event.error, event.transactionalId)
    case 'schema-refused':
      return key(event.request, event.error)
    case 'connection-closed':
      return key(closingCauseOf(event))
    default:
      return undefined
  }
}

/** Each unsupported request has a remedy of its own. The reasons of other faults may differ in every connection. */
export function closingCauseOf({
  fault,
  reason,
}: {
  readonly fault: string
  readonly reason: string
}): string {
  return fault === 'unsupported_version' || fault === 'unknown_api' ? reason : fault
}

/** The steady work of sound clients. Any other event ends its runs, so that the history shows what came after. */
export function isRoutine(event: HistoryEvent): boolean {
  if (event.kind === 'written') return event.error === undefined && !event.isDuplicate
  if (event.kind === 'sent') return !event.isAgain && !event.isRefetch
  if (event.kind === 'dead-lettered' || isDeliveryEnd(event)) return true
  return event.kind === 'committed' || event.kind === 'transaction-ended'
}

export function isAfterPause(run: HistoryEvent, next: HistoryEvent): boolean {
  return isRoutine(run) && next.timestamp - run.lastTimestamp > PAUSE_MS_MAX
}

/** For two events with the same key. Undefined if the second does not continue the first. */
export function merged(run: HistoryEvent, next: HistoryEvent): HistoryEvent | undefined {
  const lastTimestamp = Math.max(run.lastTimestamp, next.lastTimestamp)
  const repeated = { ...run, lastTimestamp, times: (run.times ?? 1) + (next.times ?? 1) }
  if (isAfterPause(run, next)) return undefined
  if (run.kind === 'written' && next.kind === 'written') {
    if (next.firstOffset <= run.lastOffset) return undefined
    return {
      ...run,
      lastTimestamp,
      lastOffset: next.lastOffset,
      records: run.records + next.records,
    }
  }
  if (run.kind === 'sent' && next.kind === 'sent') {
    const isSame = run.firstOffset === next.firstOffset && run.lastOffset === next.lastOffset
    if ((run.isAgain || run.isRefetch) && isSame) return repeated
    // Only markers and removed records lie between the two if the consumer has not jumped.
    const follows = next.afterOffset === run.lastOffset && run.times === undefined
    return follows ? { ...run, lastTimestamp, lastOffset: next.lastOffset } : undefined
  }
  if (run.kind === 'committed' && next.kind === 'committed')
    return next.firstOffset < run.offset
      ? undefined
      : { ...run, lastTimestamp, offset: next.offset }
  if (run.kind === 'records-deleted' && next.kind === 'records-deleted') {
    const records = run.records && run.records + (next.records ?? 0)
    return { ...run, lastTimestamp, lastOffset: Math.max(run.lastOffset, next.lastOffset), records }
  }
  if (isDeliveryEnd(run) && isDeliveryEnd(next)) {
    const [firstOffset, lastOffset] = [
      Math.min(run.firstOffset, next.firstOffset),
      Math.max(run.lastOffset, next.lastOffset),
    ]
    const records = run.records + next.records
    const longer = { ...run, lastTimestamp, firstOffset, lastOffset, records }
    // A record is finished only once, but in any order. Other ends may come again for the same record.
    if (isFinal(run)) return longer
    const isSame = run.firstOffset === next.firstOffset && run.lastOffset === next.lastOffset
    if (isSame && run.records === next.records) return repeated
    return run.times === undefined && next.firstOffset > run.lastOffset ? longer : undefined
  }
  if ('deadLetterTopic' in run && 'deadLetterTopic' in next) {
    // Records are rejected in any order.
    const sums = {
      firstOffset: Math.min(run.firstOffset, next.firstOffset),
      lastOffset: Math.max(run.lastOffset, next.lastOffset),
      records: run.records + next.records,
    }
    return run.kind === 'dead-lettered' && next.kind === 'dead-lettered'
      ? { ...run, lastTimestamp, ...sums, uncopied: run.uncopied + next.uncopied }
      : { ...run, lastTimestamp, ...sums }
  }
  return repeated
}

function isDeliveryEnd(event: HistoryEvent): event is DeliveryEnd {
  const { kind } = event
  return kind === 'acknowledged' || kind === 'unacknowledged' || kind === 'archived'
}

function isFinal(event: DeliveryEnd): boolean {
  return (
    event.kind === 'archived' || (event.kind === 'acknowledged' && event.outcome !== 'released')
  )
}
