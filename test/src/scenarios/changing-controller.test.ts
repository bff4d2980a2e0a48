// The controller loses its leadership with a client's change in its log, as on a busy machine. Kafka's brokers hide
// that from clients, and kafkajs logs every NOT_CONTROLLER as an error.
import { Cluster } from '@actorlog/broker'
import { Client } from '@actorlog/client'
import type { SimulatedSystem } from '@actorlog/runtime'
import t from 'tap'
import { CLUSTER_ID, OPTIONS, until, world } from './fixtures/virtual-cluster.ts'

/** Longer than the controller leads without hearing from a majority. */
const OUTAGE_MS = 3_000

/** Takes brokers 2 and 3 away from the controller, and resolves to the function that brings them back. */
type Outage = (cluster: Cluster, system: SimulatedSystem) => Promise<() => unknown>

const paused: Outage = async (_, system) => {
  const paces = ['broker-2', 'broker-3'].map((node) => system.pace(node))
  for (const pace of paces) pace.pause()
  return () => paces.map((pace) => pace.resume())
}

/** They elect one of themselves before the old controller can tell them of the change. */
const replaced: Outage = async (cluster, system) => {
  await Promise.all([cluster.kill(2), cluster.kill(3)])
  return async () => {
    system.pace('broker-1').pause()
    await Promise.all([cluster.restart(2), cluster.restart(3)])
    system.pace('broker-1').resume()
  }
}

/** The codes of the errors that the client has retried, and the topics. Clients send changes to broker 1. */
async function createDuring(outage: Outage, outageMs: number) {
  const { system, doors, host } = await world(11)
  const retried = new Set<string>()
  const story = async () => {
    const cluster = await Cluster.start(host, CLUSTER_ID, OPTIONS)
    const client = await Client.connect(cluster.bootstrapServers, {
      doors,
      onEvent: (event) => void (event.type === 'retry' && retried.add(event.error.code)),
    })
    await client.admin.createTopics({ name: 'before' })
    const { controllerId } = await cluster.status()
    const end = await outage(cluster, system)
    doors.timer(outageMs, end)
    await client.admin.createTopics({ name: 'during', replicas: 1 })
    const topics = (await client.admin.listTopics()).map(({ name }) => name).sort()
    await client.close()
    await cluster.close({ now: true })
    return { controllerId, topics, retried: [...retried] }
  }
  return await until(system, story())
}

const CREATED = { controllerId: 1, topics: ['before', 'during'], retried: [] }

t.test('a change that the next controller has is answered, and not repeated', async (t) => {
  t.same(await createDuring(paused, OUTAGE_MS), CREATED)
})

t.test('a change that the next controller lacks is sent to it', async (t) => {
  t.same(await createDuring(replaced, 500), CREATED)
})

t.test('a controller that stays without a majority refuses', async (t) => {
  t.same(await createDuring(paused, 10_000), { ...CREATED, retried: ['NOT_CONTROLLER'] })
})
