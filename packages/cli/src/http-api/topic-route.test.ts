// `POST /v1/topics` keeps its client between requests, and that client follows its cluster.

import { Client } from '@actorlog/client'
import { Cluster } from '@actorlog/cluster-api'
import t from 'tap'

t.test('topics in a row need one client, which outlasts a reset and a broker', async (t) => {
  await using cluster = await Cluster.start({ http: true, port: 'auto', brokers: 3 })
  const connects = t.capture(Client, 'connect', Client.connect)
  const create = async (name: string): Promise<number> => {
    const response = await fetch(`${cluster.http.url}/v1/topics`, {
      method: 'POST',
      headers: { authorization: `Bearer ${cluster.http.token}` },
      body: JSON.stringify({ name, replicas: 1 }),
    })
    await response.arrayBuffer()
    return response.status
  }
  t.same([await create('a'), await create('b'), await create('c')], [200, 200, 200])
  t.equal(connects().length, 1)
  await cluster.reset()
  t.equal(await create('a'), 200, 'after a reset')
  for (const broker of [1, 2, 3]) {
    await cluster.chaos.kill(broker)
    t.equal(await create(`without-${broker}`), 200)
    await cluster.chaos.restart(broker)
    await cluster.until.healthy()
  }
  t.equal(await create('a'), 400, 'it exists')
})
