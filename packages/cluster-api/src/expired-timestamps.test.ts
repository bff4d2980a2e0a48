// A send refuses a given timestamp that its topic's retention has passed.
import { topic } from '@actorlog/client'
import t, { containing } from 'tap'
import { Cluster } from './cluster/cluster.ts'
import { codec } from './schemas/codec.ts'

const DAY = 86_400_000
const EXPIRED = {
  code: 'INVALID_TIMESTAMP',
  outcome: 'not-written',
  message: containing('is older than retention.ms=604800000'),
}
const aged = (days: number) => ({ key: 'a', value: `${days}`, timestamp: Date.now() - days * DAY })

async function countOf({ admin }: Cluster, name: string) {
  const [end] = await admin.listOffsets([{ topic: name, partition: 0 }], 'latest')
  return end?.offset
}

t.test('each kind of send refuses it, and writes nothing', async (t) => {
  await using cluster = await Cluster.start()
  const producer = cluster.producer()
  const inSeconds = { value: 'a', timestamp: Math.floor(Date.now() / 1000) }
  await t.rejects(producer.send('orders', inSeconds), EXPIRED)
  await t.rejects(producer.send('orders', { ...inSeconds, timestamp: new Date(0) }), EXPIRED)
  await t.rejects(producer.sendBatch('orders', [aged(1), aged(30)]), EXPIRED)
  await t.rejects(producer.sendAll('orders', [aged(30)]), EXPIRED)
  t.equal(await countOf(cluster, 'orders'), 0n)
  const transactional = cluster.producer({ transactionalId: 'import' })
  await t.rejects(
    transactional.transaction((it) => it.send('orders', aged(30))),
    { code: EXPIRED.code },
  )
})

t.test('other records keep their order beside it', async (t) => {
  await using cluster = await Cluster.start()
  const producer = cluster.producer()
  const records = [aged(6), { value: 'now' }, aged(30), aged(1), { value: 'now' }]
  const sent = records.map((it) =>
    producer.send('orders', it).then(
      ({ offset }) => offset,
      ({ code }) => code,
    ),
  )
  t.same(await Promise.all(sent), [0n, 1n, EXPIRED.code, 2n, 3n])
})

t.test('the option, and each topic that keeps the record, allows it', async (t) => {
  await using cluster = await Cluster.start()
  const producer = cluster.producer()
  const keeping = [
    { 'retention.ms': -1 },
    { 'cleanup.policy': 'compact' },
    { 'message.timestamp.type': 'LogAppendTime' },
  ]
  for (const [at, config] of keeping.entries()) {
    const declared = topic(`kept-${at}`, { key: codec.string, value: codec.string, config })
    t.match(await producer.send(declared, aged(30)), { offset: 0n })
  }
  const allowing = cluster.producer({ allowExpiredTimestamps: true })
  t.match(await allowing.send('orders', aged(30)), { offset: 0n })
  await t.rejects(producer.send('orders', aged(30)), EXPIRED)
  const raise = { name: 'retention.ms', operation: 'set', value: `${40 * DAY}` } as const
  await cluster.admin.alterConfigs({ type: 'topic', name: 'orders' }, [raise])
  t.match(await producer.send('orders', aged(30)), { offset: 1n })
})

t.test(
  'only an old timestamp costs a request, and nothing is refused without its answer',
  async (t) => {
    await using started = await Cluster.start({ port: 'auto' })
    const apis: string[] = []
    await using cluster = await Cluster.connect(started.bootstrapServers, {
      onRequest: (api) => apis.push(api),
    })
    const lookups = () => apis.filter((it) => it === 'DescribeConfigs').length
    const producer = cluster.producer()
    await producer.sendBatch('orders', [{ value: 'a' }, aged(0)])
    t.equal(lookups(), 0)
    await Promise.all([1, 2].map((days) => producer.send('orders', aged(days))))
    await producer.send('orders', aged(3))
    t.equal(lookups(), 1)
    await started.chaos.respond('DescribeConfigs', { error: 'TOPIC_AUTHORIZATION_FAILED' })
    t.match(await producer.send('orders', aged(30)), { offset: 5n })
  },
)
