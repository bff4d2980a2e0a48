// A call about many partitions or topics sends few Metadata requests, as each answer lists all their partitions.
import t from 'tap'
import { clientWorld } from '../testing/client-world.ts'

const TARGETS = {
  date: (at: number) => new Date(1000 + at),
  offset: (at: number) => BigInt(1 + at),
  end: () => 'latest' as const,
}

for (const [topics, partitions] of [
  [1, 300],
  [30, 1],
] as const) {
  t.test(`${topics} topics of ${partitions} partitions`, async (t) => {
    const { world, cluster, client, until, end } = await clientWorld(1, { onEvent: () => {} })
    const create = (prefix: string) =>
      Array.from({ length: topics }, (_, at) => cluster.createTopic(prefix + at, partitions).name)
    const check = async (what: string, act: () => unknown) => {
      const before = cluster.requests('Metadata').length
      await act()
      await world.pass(2000)
      const count = cluster.requests('Metadata').length - before
      t.ok(count >= 1 && count <= 2, `${what}: ${count} requests`)
    }
    const consumer = client.consumer({ topics: create('read'), from: 'earliest' })
    await check('start', () => void consumer[Symbol.asyncIterator]().next())
    t.equal(consumer.assignment().length, topics * partitions)
    for (const [name, target] of Object.entries(TARGETS)) {
      await check(`seek by ${name}`, () => {
        for (const [at, place] of consumer.assignment().entries()) consumer.seek(place, target(at))
      })
    }
    const places = create('listed').map((topic) => ({ topic, partition: 0 }))
    await check('listOffsets', () => until(client.admin.listOffsets(places, 'latest')))
    const producer = client.producer()
    await check('send', () =>
      until(Promise.all(create('sent').map((topic) => producer.send(topic, { value: 'v' })))),
    )
    await end()
  })
}
