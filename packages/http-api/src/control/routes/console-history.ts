// The route of the console's page History.

import { historyRows, matches, namesOf } from '@actorlog/cluster-history/history'
import type { HistoryView } from '@actorlog/console'
import { suggestedNames } from '@actorlog/console/history-filter'
import { pageOf } from '@actorlog/console/paging'
import * as v from 'valibot'
import { type Route, route } from '../route.ts'
import { consoleOf, pageNumber } from './console-route.ts'

const PAGE_SIZE = 100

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
      /** The `now` of an earlier response: later events are left out. */
      until: v.optional(v.pipe(v.string(), v.regex(/^\d{1,15}$/), v.transform(Number))),
    }),
    async handle(request): Promise<HistoryView> {
      consoleOf(request)
      const { cluster } = request
      const { until = Infinity, ...query } = request.query
      const now = Date.now()
      const { events, dropped } = await cluster.history.events('run')
      const newest = events.toReversed()
      const page = pageOf(
        newest.filter((it) => it.timestamp <= until && matches(it, query)),
        query.page,
        PAGE_SIZE,
      )
      const items = page.items.map(historyRows(events))
      return { ...page, items, dropped, now, names: suggestedNames(newest.map(namesOf)) }
    },
  }),
]
