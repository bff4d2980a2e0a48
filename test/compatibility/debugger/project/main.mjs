// Stops once, at the place that the argument names, and prints what came of it. A stop has the default timeouts.
import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'
import { cart, clerk, order, stopHere } from './shop.mjs'

const [place, workers = '1', threads] = process.argv.slice(2)
const cluster = await Cluster.start({ threads: threads === 'threads' })
// By default, a plain actor may block its thread for as long as its `handlerTimeout`.
const limits = place === 'loop' ? { blockedTimeout: '10s' } : {}
const system = await System.start({ workers: Number(workers), cluster, ...limits })
const problems = []
system.watch(({ type }) => {
  if (/died|failed|timedOut/i.test(type)) problems.push(type)
})
if (place !== 'consumer') await system.run(cart)
await cluster.admin.createTopics({ name: 'orders' })
const producer = cluster.producer()

/** Other work is under way at the stop, so transactions and requests are open. */
async function amidWork(stop) {
  let isOver = false
  let added = 0
  let items = 0
  const other = system.entity(cart, 'other')
  const round = async () => {
    ;[items] = await Promise.all([other.ask.add(), producer.send('orders', { value: 'paid' })])
    added++
  }
  await round()
  const working = (async () => {
    while (!isOver) await round()
  })()
  const result = await stop()
  isOver = true
  await working
  await round()
  if (items !== added) problems.push(`${items} of ${added} items`)
  return result
}

const places = {
  test: () => amidWork(() => new Promise((resolve) => setImmediate(() => resolve(stopHere())))),
  handler: () => amidWork(() => system.entity(cart, 'a').ask.look()),
  async consumer() {
    await producer.send('orders', { value: 'first' })
    const consumer = cluster.consumer({ topics: 'orders', group: 'billing', from: 'earliest' })
    return await new Promise((resolve, reject) => {
      const handle = async ({ value }) => {
        if (String(value) === 'second') return resolve('went on')
        const sending = producer.send('orders', { value: 'second' })
        stopHere()
        await sending
        await consumer.commit()
      }
      consumer.run(handle).catch(reject)
    })
  },
  async step() {
    await system.run(order)
    const run = system.workflow(order, 'a')
    await run.start()
    return await run.result()
  },
  async closing() {
    await (await system.spawn(clerk, 'a')).tell.look()
    await system.close()
    return 'went on'
  },
  loop: async () => (await system.spawn(clerk, 'a')).ask.spin().catch(({ code }) => code),
}
const result = await places[place]()
await system.close()
await cluster.close()
console.log([result, ...problems].join(', '))
