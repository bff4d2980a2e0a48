// The routes that add and remove brokers. Partitions are moved through Kafka's protocol, by the client.

import * as v from 'valibot'
import { HttpError } from '../http-error.ts'
import { type Route, route } from '../route.ts'

export const brokerRoutes: readonly Route[] = [
  route({
    method: 'POST',
    path: '/v1/brokers',
    summary: 'Start one more broker, without partitions; port 0 chooses a free one',
    body: v.strictObject({ port: v.optional(v.number()) }),
    response: v.object({ id: v.number(), host: v.string(), port: v.number() }),
    handle: ({ cluster, body, signal }) => cluster.addBroker({ port: body.port, signal }),
  }),
  route({
    method: 'DELETE',
    path: '/v1/brokers/:id',
    summary: 'Take a drained broker out of the cluster for good',
    query: v.strictObject({ validateOnly: v.optional(v.picklist(['true', 'false'])) }),
    response: v.object({ id: v.number(), removed: v.boolean() }),
    async handle({ cluster, params: { id = '' }, query, signal }) {
      if (!/^\d+$/.test(id))
        throw new HttpError(400, 'INVALID_ARGUMENT', 'id: must be a whole number')
      const validateOnly = query.validateOnly === 'true'
      await cluster.removeBroker(Number(id), { validateOnly, signal })
      return { id: Number(id), removed: !validateOnly }
    },
  }),
]
