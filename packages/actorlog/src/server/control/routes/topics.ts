// The route that creates a topic, for test fixtures that have no Kafka client of their own.

import { awaitMetadata } from '@actorlog/broker'
import { Client } from '@actorlog/client'
import * as v from 'valibot'
import { ownConnection } from '../../../library/listeners/own-client.ts'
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
    async handle({ cluster, ownClient = { listener: 'PLAINTEXT' }, body, signal }) {
      const [servers, options] = ownConnection(ownClient, cluster.listeners)
      const connecting = Client.connect(servers, { ...options, clientId: 'actorlog-http' })
      await using client = await connecting.catch((error: unknown) => {
        throw refusalOf(error)
      })
      try {
        const [created] = await client.admin.createTopics(body, { signal })
        await awaitMetadata(cluster)
        return created
      } catch (error) {
        throw await withOutages(error, client)
      }
    },
  }),
]
