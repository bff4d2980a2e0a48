// The route that streams the history, for `logs --history`.

import type { Cluster, HistoryEvent } from '@actorlog/broker'
import { onAbort } from '@actorlog/client'
import { eventJson, type HistoryFilter, matches, omission } from '@actorlog/cluster-history/history'
import * as v from 'valibot'
import { jsonLinesFrom, jsonLinesType } from '../json-lines.ts'
import { type Route, route } from '../route.ts'

/** So many new events wait for a slow reader, such as a pager. */
const UNREAD_MAX = 10_000

interface Choice extends HistoryFilter {
  readonly tail?: number | undefined
  readonly follow: 'true' | 'false'
}

export const historyStreamRoutes: readonly Route[] = [
  route({
    method: 'GET',
    path: '/v1/history/stream',
    summary: 'The history since the start as lines of JSON, and with follow=true each new event',
    mediaType: jsonLinesType,
    query: v.strictObject({
      follow: v.optional(v.picklist(['true', 'false']), 'false'),
      tail: v.optional(
        v.pipe(v.string(), v.regex(/^\d+$/, 'must be a whole number'), v.transform(Number)),
      ),
      topic: v.optional(v.string()),
      group: v.optional(v.string()),
      client: v.optional(v.string()),
    }),
    handle: ({ cluster, query, signal }) =>
      jsonLinesFrom(signal, (send) => streamHistory(cluster.history, query, signal, send)),
  }),
]

export async function streamHistory(
  history: Pick<Cluster['history'], 'events' | 'onEvent'>,
  choice: Choice,
  signal: AbortSignal,
  send: (line: object) => Promise<void>,
): Promise<void> {
  const { events, dropped, startedAt } = await history.events('run')
  const unread: HistoryEvent[] = []
  let missed = 0
  let wake = (): void => {}
  const unsubscribe = history.onEvent((event) => {
    if (!matches(event, choice)) return
    if (unread.length < UNREAD_MAX) unread.push(event)
    else missed += 1
    wake()
  })
  const unlisten = onAbort(signal, () => wake())
  try {
    const past = events.filter((event) => matches(event, choice))
    const { tail = Number.POSITIVE_INFINITY } = choice
    if (dropped > 0 && tail > past.length)
      await send(omission(startedAt, dropped, 'the history keeps only the latest'))
    for (const event of past.slice(Math.max(0, past.length - tail))) await send(eventJson(event))
    while (choice.follow === 'true' && !signal.aborted) {
      if (unread.length === 0)
        await new Promise<void>((resolve) => {
          wake = resolve
        })
      const lines = unread.splice(0).map(eventJson)
      if (missed > 0)
        lines.push(omission(Date.now(), missed, 'they came faster than they were read'))
      missed = 0
      for (const line of lines) await send(line)
    }
  } finally {
    unsubscribe()
    unlisten()
  }
}
