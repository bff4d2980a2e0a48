// The route that creates a topic, for test fixtures that have no Kafka client of their own.

import { awaitMetadata } from '@actorlog/broker'
import * as v from 'valibot'
import { type Route, route } from '../route.ts'
import { int32, refusalOf, topicName, withOutages } from './console-route.ts'

export const topicRoutes: readonly Route[] = [
  route({
    method: 'POST',
    path: '/v1/topics',
    summary: 'Create a topic; responds when every running broker knows it',
    body: v.strictObject({
      name: topicName,
      partitions: v.exactOptional(int32),
      replicas: v.exactOptional(int32),
      config: v.exactOptional(v.record(v.string(), v.union([v.string(), v.number(), v.boolean()]))),
    }),
    response: v.object({
      name: v.string(),
      id: v.string(),
      partitions: v.number(),
      replicas: v.number(),
    }),
    async handle({ cluster, clients, body, signal }) {
      const creating = clients.use(async (client) => {
        try {
          const [created] = await client.admin.createTopics(body, { signal })
          await awaitMetadata(cluster)
          return created
        } catch (error) {
          throw await withOutages(error, client)
        }
      })
      return await creating.catch((error: unknown) => {
        throw refusalOf(error)
      })
    },
  }),
]
