// Settings may allow batches and fetches that are larger than the memory through which brokers pass records on.
import { eventually } from '@actorlog/assert/eventually'
import t from 'tap'
import { Cluster } from './cluster/cluster.ts'

t.setTimeout(300_000)

const MIB = 1024 * 1024
const GIB = 1024 * MIB
const config = { 'message.max.bytes': GIB, 'socket.request.max.bytes': GIB }
const topic = { name: 'big', partitions: 1, replicas: 2, config: { 'min.insync.replicas': 2 } }

for (const placement of [{}, { threads: true }, { threadsPerBroker: 2 }])
  t.test(`a batch is replicated or refused with ${JSON.stringify(placement)}`, async (t) => {
    await using cluster = await Cluster.start({ brokers: 2, config, ...placement })
    await cluster.admin.createTopics(topic)
    const producer = cluster.producer({ deliveryTimeout: '60s' })
    const send = (size: number) => producer.send('big', { value: Buffer.alloc(size) })
    t.match(await send(70 * MIB), { offset: 0 })
    await t.rejects(send(128 * MIB), {
      code: 'MESSAGE_TOO_LARGE',
      message: /at most 128 MiB/,
      hint: 'send smaller records',
    })
    t.match(await send(1), { offset: 1 })
  })

t.test('a follower catches up although its settings allow answers of any size', async (t) => {
  const fetches = {
    'fetch.max.bytes': GIB,
    'replica.fetch.max.bytes': GIB,
    'replica.fetch.response.max.bytes': GIB,
  }
  await using cluster = await Cluster.start({
    brokers: 3,
    threads: true,
    config: { ...config, ...fetches },
  })
  await cluster.admin.createTopics({ name: 'big', partitions: 1, replicas: 3 })
  const described = async () => (await cluster.admin.describeTopics(['big']))[0]?.partitions[0]
  const follower = (await described())?.replicas[1] ?? -1
  await cluster.chaos.kill(follower)
  await eventually(async () => (await described())?.isr.length === 2)
  const producer = cluster.producer()
  for (let n = 0; n < 7; n++) await producer.send('big', { value: Buffer.alloc(20 * MIB) })
  await cluster.chaos.restart(follower)
  t.ok(await eventually(async () => (await described())?.isr.length === 3))
})
