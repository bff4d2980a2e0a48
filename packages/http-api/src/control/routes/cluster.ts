// The routes for the cluster as a whole: its status, its events, its reset and its shutdown.

import * as v from 'valibot'
import { jsonLines, jsonLinesType } from '../json-lines.ts'
import { type Route, route } from '../route.ts'

/** Null if no broker responds. */
const count = v.nullable(v.number())

const broker = v.object({
  id: v.number(),
  host: v.string(),
  port: v.number(),
  state: v.picklist(['starting', 'running', 'paused', 'killed', 'stopped']),
  leads: count,
  replicas: count,
  counters: v.record(v.string(), v.number()),
})

export const clusterRoutes: readonly Route[] = [
  route({
    method: 'GET',
    path: '/v1/status',
    summary: 'The brokers, and the health of the partitions',
    response: v.object({
      clusterId: v.string(),
      controllerId: v.number(),
      brokers: v.array(broker),
      topics: count,
      partitions: count,
      underReplicated: count,
      offline: count,
      failures: v.array(
        v.object({ broker: v.number(), timestamp: v.number(), message: v.string() }),
      ),
    }),
    handle: ({ cluster }) => cluster.status(),
  }),
  route({
    method: 'GET',
    path: '/v1/events',
    summary: 'Elections, ISR changes, faults and other events from now on, one per line',
    mediaType: jsonLinesType,
    response: v.object({
      type: v.string(),
      timestamp: v.number(),
      text: v.string(),
      note: v.optional(v.string()),
      detail: v.record(v.string(), v.unknown()),
    }),
    handle: ({ cluster, signal }) => jsonLines(signal, (send) => cluster.onDescribedEvent(send)),
  }),
  route({
    method: 'POST',
    path: '/v1/reset',
    summary:
      'Heal all faults, delete all topics and groups, and create again what the start created; `keepTopics` empties the topics instead',
    body: v.strictObject({ keepTopics: v.exactOptional(v.boolean()) }),
    response: v.object({ reset: v.literal(true) }),
    async handle({ body, reset }) {
      // Without the request's signal: a caller that goes away must not leave the cluster half empty.
      await reset(body)
      return { reset: true }
    },
  }),
  route({
    method: 'POST',
    path: '/v1/stop',
    summary: 'Shut the cluster down; with `now`, without a controlled shutdown',
    body: v.strictObject({ now: v.optional(v.boolean()) }),
    response: v.object({ stopping: v.literal(true) }),
    handle({ body, stop, afterResponse }) {
      afterResponse(() => stop(body.now === true))
      return { stopping: true }
    },
  }),
]
