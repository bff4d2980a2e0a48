// The route that returns what the brokers have done for clients.

import { historyJson, historyLines, matches } from '@actorlog/cluster-history/history'
import { isWithin } from '@actorlog/console/history-filter'
import * as v from 'valibot'
import { type Route, route } from '../route.ts'

const time = v.optional(
  v.pipe(v.string(), v.regex(/^\d{1,15}$/, 'must be milliseconds since 1970')),
)

export const historyRoutes: readonly Route[] = [
  route({
    method: 'GET',
    path: '/v1/history',
    summary:
      'What the brokers have done for clients since the last mark or reset, or since the start',
    query: v.strictObject({
      format: v.optional(v.picklist(['json', 'text']), 'json'),
      since: v.optional(v.picklist(['mark', 'start']), 'mark'),
      tail: v.optional(v.pipe(v.string(), v.regex(/^\d{1,9}$/, 'must be a whole number'))),
      from: time,
      to: time,
      topic: v.optional(v.string()),
      group: v.optional(v.string()),
      client: v.optional(v.string()),
    }),
    response: v.object({
      startedAt: v.number(),
      events: v.array(
        v.looseObject({
          kind: v.string(),
          timestamp: v.number(),
          lastTimestamp: v.number(),
          message: v.string(),
        }),
      ),
      omitted: v.number(),
      dropped: v.number(),
    }),
    async handle({ cluster, query }) {
      const all = await cluster.history.events(query.since === 'start' ? 'run' : 'mark')
      const span = {
        from: Number(query.from ?? 0),
        to: Number(query.to ?? Number.POSITIVE_INFINITY),
      }
      const events = all.events.filter((event) => matches(event, query) && isWithin(event, span))
      const history = { ...all, events }
      const tail = query.tail === undefined ? undefined : Number(query.tail)
      if (query.format === 'json') return historyJson(history, tail)
      const end = tail === undefined ? undefined : { lines: tail, howToSeeAll: '' }
      return new Response(historyLines(history, 'the history', end).join('\n'))
    },
  }),
]
