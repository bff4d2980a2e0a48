// The route of the console's page History.

import type { HistoryEvent } from '@actorlog/broker'
import type { HistoryRow, HistoryView } from '@actorlog/console'
import * as v from 'valibot'
import { eventText, subjectText } from '../../../library/history/event-text.ts'
import { matches } from '../../../library/history/history-filter.ts'
import { printable } from '../../../library/text/printable.ts'
import { pageOf } from '../../console/paging.ts'
import { type Route, route } from '../route.ts'
import { consoleOf, pageNumber } from './console-route.ts'

const PAGE_SIZE = 100
const SUGGESTIONS_MAX = 200

export const consoleHistoryRoutes: readonly Route[] = [
  route({
    method: 'GET',
    path: '/v1/console/history',
    summary: 'Console: a page of the history, newest first',
    query: v.strictObject({
      page: pageNumber,
      topic: v.optional(v.string()),
      group: v.optional(v.string()),
      client: v.optional(v.string()),
    }),
    async handle(request): Promise<HistoryView> {
      consoleOf(request)
      const { cluster, query } = request
      const { events, dropped } = await cluster.history.events('run')
      const newest = events.toReversed()
      const recordsOf = recordFinder(events)
      const page = pageOf(
        newest.filter((it) => matches(it, query)),
        query.page,
        PAGE_SIZE,
      )
      const names = (field: keyof HistoryView['names']): string[] =>
        [...new Set(newest.flatMap((it) => it[field] ?? []))].slice(0, SUGGESTIONS_MAX).sort()
      return {
        ...page,
        items: page.items.map((event) => ({
          kind: event.kind,
          timestamp: Math.round(event.timestamp),
          // In a page too, a name could reverse the rest of its sentence.
          subject: printable(subjectText(event)),
          message: printable(eventText(event)),
          records: recordsOf(event),
        })),
        dropped,
        names: { topic: names('topic'), group: names('group'), client: names('client') },
      }
    },
  }),
]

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
    if (event.kind !== 'written' && event.kind !== 'sent' && !('offset' in event)) return undefined
    const { topic, topicId, partition } = event
    const place = { topic, topicId, partition, isTopicDeleted: deleted.has(topicId) }
    if (!('offset' in event))
      return { ...place, offsets: [...new Set([event.firstOffset, event.lastOffset])] }
    // A commit or a position is often the end of the log, where no record is yet.
    const isWritten = event.offset <= (lastOffsets.get(`${topicId} ${partition}`) ?? -1)
    return isWritten ? { ...place, offsets: [event.offset] } : undefined
  }
}
