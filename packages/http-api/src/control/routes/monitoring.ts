// The routes that Prometheus and orchestrators call. They change nothing, and need no token.

import * as v from 'valibot'
import { type Route, route } from '../route.ts'

export const monitoringRoutes: readonly Route[] = [
  route({
    method: 'GET',
    path: '/metrics',
    summary: "Metrics in Prometheus' text format",
    isPublic: true,
    query: v.object({ without: v.optional(v.string(), '') }),
    handle: async ({ metrics, query }) =>
      (await metrics.scraper()).metrics(query.without.split(',').filter((prefix) => prefix !== '')),
  }),
  route({
    method: 'GET',
    path: '/public_metrics',
    summary: "Fewer metrics, under Redpanda's names",
    isPublic: true,
    handle: async ({ metrics }) => (await metrics.scraper()).publicMetrics(),
  }),
  route({
    method: 'GET',
    path: '/health',
    summary: 'The process is alive',
    isPublic: true,
    handle: () => ({ status: 'alive' }),
  }),
  // The second path is Redpanda's.
  ...['/ready', '/v1/status/ready'].map((path) =>
    route({
      method: 'GET',
      path,
      summary: 'There is a controller, and every partition has a leader; otherwise status 503',
      isPublic: true,
      async handle({ cluster }) {
        const { controllerId, offline, underReplicated } = await cluster.status()
        const isReady = controllerId >= 0 && offline === 0
        const body = {
          status: isReady ? 'ready' : 'not ready',
          controllerId,
          offline,
          underReplicated,
        }
        return Response.json(body, { status: isReady ? 200 : 503 })
      },
    }),
  ),
]
