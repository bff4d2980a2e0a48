// `cluster.actors` on the caller's thread, on threads, and with several threads per broker.
import { eventually } from '@actorlog/assert/eventually'
import t, { containing } from 'tap'
import { Cluster } from './cluster.ts'

t.setTimeout(180_000)

const PLACEMENTS = [{}, { threads: true }, { threadsPerBroker: 3 }]

for (const placement of PLACEMENTS) {
  t.test(`with ${JSON.stringify(placement)}`, async (t) => {
    const cluster = await Cluster.start({ brokers: 2, ...placement })
    t.teardown(() => cluster.close())
    const { actors, admin } = cluster
    await admin.createTopics({ name: 'orders', partitions: 6 })
    const producer = cluster.producer()
    const send = () => producer.send('orders', { partition: 0, value: 'a private value' })
    await send()
    for await (const _ of cluster.consumer({ topics: ['orders'], group: 'g', from: 'earliest' }))
      break
    await cluster.until.healthy()
    const leader = await cluster.until.leader('orders', 0)
    const partition = `broker-${leader}/partition-orders-0`

    const listing = await actors.list()
    t.same(JSON.parse(JSON.stringify(listing)), listing, 'a listing is plain data')
    const paths = listing.actors.map(({ path }) => path)
    t.ok(listing.actors.every(({ parent }, at) => parent === null || paths.indexOf(parent) < at))
    if ('threadsPerBroker' in placement) {
      const threadsOf = (kind: string) =>
        listing.actors.filter((it) => it.kind === kind).map(({ thread }) => thread.split('.')[1])
      t.equal(new Set(threadsOf('partition')).size, 3, 'partitions are on all threads')
      t.equal(new Set(threadsOf('group-shard')).size, 3, 'and so are coordinators')
      t.equal(listing.threads[0]?.rings.length, 6)
    }
    t.match(await actors.list({ pattern: 'partition-orders-*', limit: 5 }), { omitted: 7 })
    t.match(await actors.inspect(partition), { state: { role: 'leader', endOffset: 1 } })
    await t.rejects(actors.inspect('partition-orders-0'), { code: 'AMBIGUOUS_ACTOR' })
    await t.rejects(actors.crash('partition-ordres-0'), { code: 'UNKNOWN_ACTOR' })
    await t.rejects(actors.trace('partition-ordres-0').ready, { code: 'UNKNOWN_ACTOR' })

    const trace = actors.trace(partition, { types: ['append'], limit: 1 })
    await trace.ready
    const stall = await actors.stall(partition, '1m')
    const sent = send()
    await eventually(async () => (await actors.inspect(partition)).mailbox > 0)
    t.match(await actors.inspect(partition), { status: 'stalled', state: { endOffset: 1 } })
    await stall.heal()
    await sent
    const traced = []
    for await (const message of trace) traced.push(message)
    t.match(traced, [{ broker: leader, type: 'append', fields: { records: /^<\d+ bytes>$/ } }])

    t.match(await actors.crash('group-shard-0'), { outcome: 'restarted' })
    t.match(await actors.inspect('group-shard-0'), { restarts: 1 })

    const statuses = async () => {
      const { threads, actors: listed } = await actors.list({ broker: 2 })
      return [...new Set(threads.map(({ status }) => status)), listed.length]
    }
    await cluster.chaos.pause(2)
    t.same(await statuses(), ['paused', 0])
    const kill = await cluster.chaos.kill(2)
    t.same(await statuses(), ['down', 0])
    await t.rejects(actors.inspect('broker-2/controller'), { message: /broker 2 is down/ })
    await kill.heal()
    t.match(await actors.inspect('broker-2'), { restarts: 1 })
    t.match(await actors.crash(partition), { outcome: 'broker-restarted' })
  })
}

t.test('neither a state nor a trace shows a record or the value of a setting', async (t) => {
  await using cluster = await Cluster.start()
  const { actors, admin } = cluster
  const trace = actors.trace('*')
  await trace.ready
  const name = 'leader.replication.throttled.replicas'
  await admin.createTopics({ name: 'orders', config: { [name]: '7:4242' } })
  await cluster.producer().send('orders', { key: 'hunter2', value: 'hunter2' })
  const seen: unknown[] = []
  for await (const message of trace) {
    seen.push(message)
    if (message.type === 'append') trace.close()
  }
  for (const { path } of (await actors.list()).actors) seen.push(await actors.inspect(path))
  t.match(JSON.stringify(seen), containing(name))
  t.notMatch(JSON.stringify(seen), /7:4242|hunter2/)
})
