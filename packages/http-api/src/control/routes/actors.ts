// The routes for the actors that the brokers are made of.

import { jsonLine } from '@actorlog/user-io/text'
import * as v from 'valibot'
import { jsonLinesType } from '../json-lines.ts'
import { type Route, route } from '../route.ts'

const pattern = v.pipe(
  v.string(),
  v.description('A kind, or a path or the end of one; * stands for any characters'),
)
const digits = v.pipe(v.string(), v.regex(/^\d+$/, 'must be a whole number'))
const place = { broker: v.number(), thread: v.string(), path: v.string() }
const actor = {
  ...place,
  parent: v.nullable(v.string()),
  kind: v.string(),
  status: v.picklist(['running', 'stalled', 'restarting']),
  mailbox: v.number(),
  mailboxCapacity: v.number(),
  received: v.number(),
  restarts: v.number(),
}
const ring = v.object({
  to: v.string(),
  usedBytes: v.number(),
  capacityBytes: v.number(),
  waiting: v.number(),
})
const thread = v.object({
  name: v.string(),
  broker: v.number(),
  status: v.picklist(['running', 'paused', 'down', 'unresponsive']),
  actors: v.number(),
  restarts: v.number(),
  ringFill: v.number(),
  rings: v.array(ring),
})

export const actorRoutes: readonly Route[] = [
  route({
    method: 'GET',
    path: '/v1/actors',
    summary: 'The supervision trees of all threads, and how full their rings are',
    query: v.object({
      pattern: v.optional(pattern),
      broker: v.optional(digits),
      limit: v.optional(digits),
    }),
    response: v.object({
      threads: v.array(thread),
      actors: v.array(v.object(actor)),
      omitted: v.number(),
    }),
    handle: ({ cluster, query }) =>
      cluster.actors.list({
        pattern: query.pattern,
        broker: numberOf(query.broker),
        limit: numberOf(query.limit),
      }),
  }),
  route({
    method: 'GET',
    path: '/v1/actors/inspect',
    summary: "A summary of one actor's state",
    query: v.object({ pattern }),
    response: v.object({
      ...actor,
      onFailure: v.picklist(['restart', 'stop', 'escalate']),
      children: v.number(),
      timers: v.array(v.string()),
      state: v.unknown(),
    }),
    handle: ({ cluster, query }) => cluster.actors.inspect(query.pattern),
  }),
  route({
    method: 'POST',
    path: '/v1/actors/crash',
    summary: 'Fail one actor as if it had thrown',
    body: v.strictObject({ pattern }),
    response: v.object({
      ...place,
      kind: v.string(),
      outcome: v.picklist(['restarted', 'stopped', 'broker-restarted']),
    }),
    handle: ({ cluster, body }) => cluster.actors.crash(body.pattern),
  }),
  route({
    method: 'POST',
    path: '/v1/actors/stall',
    summary: 'Give one actor no messages for a while; 0 ends a stall',
    body: v.strictObject({ pattern, durationMs: v.number() }),
    response: v.object(actor),
    handle: ({ cluster, body }) => cluster.actors.stall(body.pattern, body.durationMs),
  }),
  route({
    method: 'GET',
    path: '/v1/actors/trace',
    summary: 'The messages of actors from now on, one per line; `types` is separated by commas',
    query: v.object({ pattern, types: v.optional(v.string()), limit: v.optional(digits) }),
    mediaType: jsonLinesType,
    response: v.object({
      ...place,
      timestamp: v.number(),
      type: v.string(),
      fields: v.unknown(),
      dropped: v.number(),
    }),
    async handle({ cluster, query, signal }) {
      const options = { types: query.types?.split(','), limit: numberOf(query.limit), signal }
      const trace = cluster.actors.trace(query.pattern, options)
      await trace.ready
      return pulledLines(trace[Symbol.asyncIterator]())
    },
  }),
]

function numberOf(text: string | undefined): number | undefined {
  return text === undefined ? undefined : Number(text)
}

/** Unlike `jsonLines` it takes only what the client reads: a slow one misses messages, but stays connected. */
function pulledLines(values: AsyncIterator<unknown>): Response {
  const body = new ReadableStream<Uint8Array>({
    async pull(controller) {
      const { done, value } = await values.next()
      if (done === true) controller.close()
      else controller.enqueue(Buffer.from(jsonLine(value)))
    },
  })
  const headers = { 'content-type': jsonLinesType, 'transfer-encoding': 'chunked' }
  return new Response(body, { headers })
}
