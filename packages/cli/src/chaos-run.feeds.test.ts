// When the user names a feed, `chaos run` makes up records only for topics that the application leaves unwritten.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { CommandHome } from './testing/command-line.ts'

t.setTimeout(600_000)
const LIBRARY = JSON.stringify(new URL('../../actorlog/src/index.ts', import.meta.url).href)
const home = new CommandHome()
t.teardown(() => home.end())
const [application, feed] = [join(home.folder, 'shop.mjs'), join(home.folder, 'orders.jsonl')]
// The first records of the feed have neither its second kind nor its large amount.
const order = (type: string, amount = 1): string =>
  `{"id":"o-{{n}}","type":"${type}","amount":${amount}}\n`
writeFileSync(
  feed,
  order('usual').repeat(30) + order('gift') + order('usual').repeat(30) + order('usual', 5000),
)
// It fills `priced` with each order, and `gifts` only with a gift that has come back from `priced`.
// It fills `reviews` only with the large order. Nothing fills `refunds`.
writeFileSync(
  application,
  `import { appendFileSync } from 'node:fs'
  import { Cluster } from ${LIBRARY}
  const cluster = await Cluster.connect(process.env.KAFKA_BROKERS)
  const producer = cluster.producer()
  const topics = ['orders', 'priced', 'gifts', 'reviews', 'refunds']
  const consumer = cluster.consumer({ topics, group: 'shop', from: 'earliest', commit: 'manual' })
  for await (const { topic, key, value } of consumer) {
    const { type = 'made-up', amount } = JSON.parse(value)
    appendFileSync(process.argv[2], topic + ' ' + type + '\\n')
    if (topic === 'priced' && type === 'gift') await producer.send('gifts', { key, value })
    if (topic === 'orders' && amount > 1000) await producer.send('reviews', { key, value })
    if (topic !== 'gifts' && topic !== 'reviews') await producer.send(topic === 'orders' ? 'priced' : 'invoices', { key, value })
    await consumer.commit()
  }`,
)

for (const mode of ['--plan', '--quick'])
  t.test(`with ${mode}, only a topic that nothing fills gets made-up records`, async (t) => {
    const log = join(home.folder, `${mode}.log`)
    const words = [mode, '--feed', `orders=${feed}`, '--', process.execPath, application, log]
    const topics = ['orders', 'priced', 'gifts', 'reviews', 'refunds'].flatMap((it) => [
      '--topic',
      it,
    ])
    const { code, stdout } = await home.run('chaos', 'run', ...topics, ...words)
    const madeUp = new Set(readFileSync(log, 'utf8').match(/^\w+(?= made-up$)/gm))
    t.same([...madeUp], ['refunds'], stdout)
    t.equal(code, 0, stdout)
  })

t.test('the remedy keeps made-up records from a topic that only a failure fills', async (t) => {
  const parking = join(home.folder, 'parking.mjs')
  writeFileSync(
    parking,
    `import { Cluster } from ${LIBRARY}
    const cluster = await Cluster.connect(process.env.KAFKA_BROKERS)
    const producer = cluster.producer()
    const consumer = cluster.consumer({ topics: ['orders', 'later'], group: 'shop', from: 'earliest', commit: 'manual' })
    for await (const { topic, key, value } of consumer) {
      const order = topic === 'later' ? JSON.parse(value).order.toString() : value.toString()
      await producer.send('invoices', { key, value: order }).catch(() => producer.send('later', { key, value: JSON.stringify({ order }) }))
      await consumer.commit()
    }`,
  )
  const topics = ['orders', 'later', 'invoices'].flatMap((it) => ['--topic', it])
  const words = [...topics, '--plan', '--feed', `orders=${feed}`, '--', process.execPath, parking]
  const first = await home.run('chaos', 'run', ...words)
  const [, role = ''] = /fills later itself, add --role (later=retry)/.exec(first.stdout) ?? []
  t.ok(role, first.stdout)
  const second = await home.run('chaos', 'run', '--role', role, ...words)
  t.equal(second.code, 0, second.stdout)
})
