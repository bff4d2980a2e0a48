// Controllers that are nodes of their own (process.roles=controller): the brokers follow their quorum, and outlive its
// leader; both are found again in their folder.
import { eventually } from '@actorlog/assert/eventually'
import { startLocal } from '@actorlog/broker'
import { Client } from '@actorlog/client'
import t from 'tap'
import { temporaryFolder } from './temporary-folder.ts'

t.test('three brokers and three controllers', async (t) => {
  const folder = temporaryFolder(t)
  const options = { brokers: 3, host: '127.0.0.1', ports: [0, 0, 0], folder, properties: {} }
  const start = async (controllers: number) => {
    const { cluster } = await startLocal({ ...options, controllers, isInternal: false })
    return { cluster, client: await Client.connect(cluster.bootstrapServers) }
  }
  const { cluster, client } = await start(3)
  const ids = (list: readonly { readonly id: number }[]) => list.map(({ id }) => id)
  t.same(
    [ids(cluster.brokers), ids(cluster.controllers)],
    [
      [1, 2, 3],
      [4, 5, 6],
    ],
  )
  const { voters, observers, leaderId } = await client.admin.describeQuorum()
  t.same(
    [voters, observers].map((each) => each.map(({ replicaId }) => replicaId).sort()),
    [
      [4, 5, 6],
      [1, 2, 3],
    ],
  )
  await client.admin.createTopics({ name: 'orders', partitions: 3, replicas: 3 })

  await cluster.kill(leaderId)
  await eventually(
    async () => {
      const now = await client.admin.describeQuorum()
      return now.leaderId !== leaderId && now.leaderId > 3
    },
    { what: 'another controller leads' },
  )
  await client.admin.createTopics({ name: 'payments', partitions: 1, replicas: 3 })
  await cluster.restart(leaderId)
  await client.close()
  await cluster.close()

  await t.rejects(start(0), { code: 'OTHER_CONTROLLERS', message: /nodes 4, 5, 6, but 0/ })
  const again = await start(3)
  const topics = await again.client.admin.listTopics()
  t.same(topics.map(({ name }) => name).sort(), ['orders', 'payments'])
  await again.client.close()
  await again.cluster.close()
})
