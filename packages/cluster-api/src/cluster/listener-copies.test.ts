// `chaos run` tells several applications apart by their listeners.

import { compileScenario } from '@actorlog/chaos/scenario'
import { ApplicationHistory, HARNESS_CLIENT_ID } from '@actorlog/chaos-run'
import { programsOf } from '@actorlog/chaos-run-live/testing'
import { Client } from '@actorlog/client'
import t from 'tap'
import { Cluster } from './cluster.ts'

t.test('the listener that a client began at tells whose its requests are', async (t) => {
  const applications = ['a', 'b'].map((name) => ({ name, command: name }))
  const newHistory = () => new ApplicationHistory({ now: () => 0 })
  const programs = programsOf(compileScenario({ applications }), [], newHistory)
  await using cluster = await Cluster.start(
    { brokers: 2, port: 'auto' },
    {
      client: { clientId: HARNESS_CLIENT_ID },
      listenerCopies: programs.flatMap(({ listeners }) => listeners),
      wrapSockets: (id, sockets) => programs.reduce((inner, it) => it.tapped(id, inner), sockets),
    },
  )
  await cluster.admin.createTopics(applications.map(({ name }) => ({ name, partitions: 2 })))
  for (const program of programs) {
    program.connect(cluster)
    await using client = await Client.connect(program.envOf(cluster.env)['KAFKA_BROKERS'] ?? '')
    const producer = client.producer()
    for (const partition of [0, 1])
      await producer.send(program.name ?? '', { partition, value: 'x' })
  }
  const acknowledged = programs.map(({ history: { topics, sends } }) => [
    topics,
    new Set(sends.all.map(({ broker }) => broker)).size,
  ])
  t.same(acknowledged, [
    [['a'], 2],
    [['b'], 2],
  ])
})
