// The routes with which a test fixture learns what the clients of one test have done.

import {
  outcomeJson,
  sumOfOutcomes,
  testHistoryText,
  testText,
} from '@actorlog/cluster-history/facts'
import { END_LINES, historyJson } from '@actorlog/cluster-history/history'
import * as v from 'valibot'
import { type FactsContext, type Route, route } from '../route.ts'

export const factRoutes: readonly Route<FactsContext>[] = [
  route({
    method: 'POST',
    path: '/v1/mark',
    summary: 'Begin the facts of a test, and delete nothing',
    body: v.strictObject({}),
    response: v.object({ marked: v.literal(true) }),
    async handle({ facts }) {
      await facts.mark()
      return { marked: true }
    },
  }),
  route({
    method: 'GET',
    path: '/v1/facts',
    summary: 'What clients have done since the last mark or reset that may explain a failed test',
    query: v.strictObject({
      format: v.optional(v.picklist(['json', 'text', 'set-up']), 'json'),
      all: v.optional(v.picklist(['true', 'false']), 'false'),
      history: v.optional(v.picklist(['none', 'end', 'all']), 'none'),
    }),
    response: v.object({
      clients: v.number(),
      topics: v.number(),
      records: v.number(),
      groups: v.number(),
      incomplete: v.nullable(v.picklist(['broker-down', 'limit', 'no-mark'])),
      facts: v.array(
        v.looseObject({ kind: v.string(), timestamp: v.number(), message: v.string() }),
      ),
      factsOmitted: v.number(),
      history: v.optional(v.looseObject({})),
    }),
    async handle({ facts, query }) {
      const notes = await facts.read()
      const outcome = sumOfOutcomes([notes.outcome], query.all === 'true' ? 'all' : 'first')
      const history = query.history === 'none' ? undefined : notes.history
      const isEnd = query.history === 'end'
      if (query.format === 'json')
        return {
          ...outcomeJson(outcome),
          ...(history && { history: historyJson(history, isEnd ? END_LINES : undefined) }),
        }
      const howToSeeAll = isEnd ? '; history=all shows all' : undefined
      // A set-up gets no facts, since the records that it leaves unread are there for its tests.
      if (query.format === 'set-up')
        return new Response(testHistoryText(notes.history, howToSeeAll, 'the set-up'))
      const lines = history && testHistoryText(history, howToSeeAll)
      return new Response([testText(outcome), lines].filter(Boolean).join('\n'))
    },
  }),
]
