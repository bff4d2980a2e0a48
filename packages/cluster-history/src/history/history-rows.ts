// Events as the rows of a page: of the console, or of a trace.
import type { HistoryEvent } from '@actorlog/broker'
import type { HistoryRow } from '@actorlog/console'
import { printable } from '@actorlog/user-io/text'
import { eventText, subjectText } from './event-text.ts'

/** The result gives the row of one of these events. */
export function historyRows(events: readonly HistoryEvent[]): (event: HistoryEvent) => HistoryRow {
  const recordsOf = recordFinder(events)
  return (event) => ({
    kind: event.kind,
    timestamp: Math.floor(event.timestamp),
    // In a page too, a name could reverse the rest of its sentence.
    subject: printable(subjectText(event)),
    message: printable(eventText(event)),
    records: recordsOf(event),
  })
}

/** The result gives the records that one of these events links to. */
function recordFinder(
  events: readonly HistoryEvent[],
): (event: HistoryEvent) => HistoryRow['records'] {
  const deleted = new Set<string>()
  const lastOffsets = new Map<string, number>()
  for (const event of events) {
    if (event.kind === 'topic-deleted') deleted.add(event.topicId)
    if (event.kind !== 'written' && event.kind !== 'sent') continue
    const key = `${event.topicId} ${event.partition}`
    lastOffsets.set(key, Math.max(event.lastOffset, lastOffsets.get(key) ?? 0))
  }
  return (event) => {
    const hasOffsets = 'lastOffset' in event && event.kind !== 'records-deleted'
    if (!hasOffsets && !('offset' in event)) return undefined
    const { topic, topicId, partition } = event
    const place = { topic, topicId, partition, isTopicDeleted: deleted.has(topicId) }
    if (!('offset' in event))
      return { ...place, offsets: [...new Set([event.firstOffset, event.lastOffset])] }
    // A commit or a position is often the end of the log, where no record is yet.
    const isWritten = event.offset <= (lastOffsets.get(`${topicId} ${partition}`) ?? -1)
    return isWritten ? { ...place, offsets: [event.offset] } : undefined
  }
}
