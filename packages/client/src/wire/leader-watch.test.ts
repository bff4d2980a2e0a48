// How often a producer asks for metadata while a response is overdue.

import t from 'tap'
import { clientWorld } from '../testing/client-world.ts'
import { answerers } from '../testing/memory-answers.ts'

t.test('a slow leader of ten times the partitions is asked for no more metadata', async (t) => {
  const describedOf = async (partitions: number) => {
    const { cluster, client, world, end } = await clientWorld()
    cluster.createTopic('t', partitions)
    cluster.intercept = ({ api }) => (api === 'Produce' ? 'silence' : undefined)
    const producer = client.producer()
    const sent = producer.send('t', { value: 'a' }).catch(() => {})
    await world.pass(1000)
    cluster.seen.length = 0
    await world.pass(12_000)
    const lookups = cluster.seen.filter(({ api }) => api === 'Metadata').length
    cluster.intercept = () => undefined
    await world.until(sent)
    await end()
    return lookups * partitions
  }
  const [few, many] = [await describedOf(1000), await describedOf(10_000)]
  t.ok(many > 0 && many <= 1.5 * few, `partitions described: ${few} and ${many}`)
})

t.test('a leader that is far away is not taken for a silent one', async (t) => {
  const { cluster, client, world, until, end } = await clientWorld()
  cluster.createTopic('t')
  let delayMs = 600
  cluster.intercept = ({ api, broker, body, version }) => {
    if (api !== 'Produce') return undefined
    const late = new Promise<void>((resolve) => world.after(delayMs, resolve))
    return { answer: late.then(() => answerers['Produce']?.(cluster, broker, body, version)) }
  }
  const producer = client.producer()
  const lookupsIn = async (sends: number) => {
    cluster.seen.length = 0
    for (let sent = 0; sent < sends; sent++) await until(producer.send('t', { value: 'a' }))
    return cluster.requests('Metadata').length
  }
  await lookupsIn(2)
  t.equal(await lookupsIn(10), 0)
  delayMs = 1200
  t.ok((await lookupsIn(1)) > 0, 'a response that is late for this leader')
  await end()
})
