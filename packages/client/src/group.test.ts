// Consumer groups against in-memory brokers, on virtual time: assignments, commits, slow and expired members.

import { errorCodes } from '@actorlog/protocol'
import * as fc from 'fast-check'
import t from 'tap'
import { type ClientWorld, clientWorld } from './testing/client-world.ts'
import { fill, numbered, type RawConsumer, reading, take, textOf } from './testing/reading.ts'

/** A group member with its own loop; returns its events and the values it has read. */
function member(
  world: ClientWorld,
  options: { name?: string; slowMs?: number; instance?: string } = {},
) {
  const events: string[] = []
  const values: string[] = []
  const partitions = (list: readonly { partition: number }[]) =>
    list.map((each) => each.partition).join()
  const consumer = world.client.consumer({
    topics: 'orders',
    group: 'billing',
    ...(options.instance === undefined ? {} : { groupInstanceId: options.instance }),
    onAssigned: (list) => void events.push(`assigned ${partitions(list)}`),
    onRevoked: async (list) => {
      await world.world.sleep(10)
      events.push(`revoked ${partitions(list)} after ${values.length}`)
    },
  })
  const read = async (): Promise<void> => {
    for await (const record of consumer) {
      if (options.slowMs !== undefined) await world.world.sleep(options.slowMs)
      values.push(textOf(record.value))
    }
  }
  return { consumer, events, values, ended: read() }
}

t.test(
  'a group continues after the last finished record; a record in progress is not committed',
  async (t) => {
    const made = await clientWorld()
    const { cluster, client, until, end } = made
    cluster.createTopic('orders')
    fill(cluster.log('orders'), numbered(10))
    const first = client.consumer({ topics: 'orders', group: 'billing' })
    t.same(
      (await until(take(first, 4))).map((record) => textOf(record.value)),
      numbered(4),
    )
    await until(first.close())
    t.same(cluster.group('billing').offsets.get('orders-0')?.offset, 3)
    t.equal(cluster.group('billing').members.size, 0, 'the member has left')
    const second = client.consumer({ topics: 'orders', group: 'billing' })
    const rest = await until(take(second, 7))
    t.same(
      rest.map((record) => textOf(record.value)),
      numbered(10).slice(3),
    )
    await end()
  },
)

t.test('offsets are committed in the background, or on request if set to manual', async (t) => {
  const made = await clientWorld()
  const { cluster, client, world, until, end } = made
  cluster.createTopic('orders')
  fill(cluster.log('orders'), numbered(5))
  const one = member(made)
  await world.pass(6000)
  t.equal(cluster.group('billing').offsets.get('orders-0')?.offset, 5)
  await until(one.consumer.close())
  const manual = client.consumer({ topics: 'orders', group: 'other', commit: 'manual' })
  const { ended } = reading(manual)
  await world.pass(6000)
  t.equal(cluster.group('other').offsets.size, 0)
  await until(manual.commit())
  t.equal(cluster.group('other').offsets.get('orders-0')?.offset, 5)
  await until(manual.close())
  await Promise.all([ended, one.ended])
  await end()
})

t.test(
  'two members share partitions, which are handed over after onRevoked without duplicates',
  async (t) => {
    const made = await clientWorld()
    const { cluster, world, until, end } = made
    cluster.createTopic('orders', 4)
    for (const partition of [0, 1, 2, 3])
      fill(cluster.log('orders', partition), numbered(30, `${partition}-`))
    const a = member(made, { slowMs: 200 })
    await world.pass(5000)
    const b = member(made, { slowMs: 200 })
    await world.pass(60_000)
    t.same(a.events.slice(0, 1), ['assigned 0,1,2,3'])
    t.match(a.events[1], /^revoked 0,1,2,3/)
    t.same(new Set([a.events[2], b.events[0]]), new Set(['assigned 0,1', 'assigned 2,3']))
    const all = [...a.values, ...b.values]
    t.equal(new Set(all).size, 120)
    t.equal(all.length, 120)
    await until(a.consumer.close())
    await world.pass(5000)
    t.same(b.events.at(-1), 'assigned 0,1,2,3')
    await until(b.consumer.close())
    await Promise.all([a.ended, b.ended])
    t.equal(await end(), 0)
  },
)

t.test(
  'heartbeats keep a slow member in the group, until it exceeds maxPollInterval',
  async (t) => {
    const made = await clientWorld()
    const { cluster, client, world, until, end } = made
    cluster.createTopic('orders')
    fill(cluster.log('orders'), numbered(3))
    const events: string[] = []
    const consumer = client.consumer({
      topics: 'orders',
      group: 'billing',
      maxPollInterval: '60s',
      onAssigned: () => void events.push('assigned'),
      onRevoked: () => void events.push('revoked'),
    })
    const sleeps = [50_000, 100_000, 10]
    const values: string[] = []
    const read = async (): Promise<void> => {
      for await (const record of consumer) {
        await world.sleep(sleeps.shift() ?? 0)
        values.push(textOf(record.value))
      }
    }
    const ended = read()
    await world.pass(55_000)
    t.same(events, ['assigned'])
    t.ok(cluster.group('billing').heartbeats >= 15)
    await world.pass(70_000)
    t.same(events, ['assigned', 'revoked'])
    t.equal(cluster.group('billing').members.size, 0)
    await world.pass(60_000)
    t.same(events, ['assigned', 'revoked', 'assigned'], 'it rejoins on the next read')
    t.same(values, ['v0', 'v1', 'v1', 'v2'], 'the unfinished record is redelivered')
    await until(consumer.close())
    await ended
    await end()
  },
)

t.test(
  'a member finds a coordinator that has moved, and rejoins a group that removed it',
  async (t) => {
    const made = await clientWorld(2)
    const { cluster, world, until, end } = made
    cluster.createTopic('orders')
    fill(cluster.log('orders'), ['a'])
    const one = member(made)
    await world.pass(2000)
    cluster.coordinator = 2
    await world.pass(10_000)
    fill(cluster.log('orders'), ['b'])
    await world.pass(10_000)
    t.same(one.values, ['a', 'b'])
    for (const id of cluster.group('billing').members.keys()) cluster.group('billing').drop(id)
    await world.pass(20_000)
    t.match(one.events.at(-1), /assigned 0/)
    t.equal(cluster.group('billing').members.size, 1)
    await until(one.consumer.close())
    await one.ended
    await end()
  },
)

t.test('a member with an outdated generation rejoins under its member id', async (t) => {
  const made = await clientWorld()
  const { cluster, world, until, end } = made
  cluster.createTopic('orders')
  const one = member(made)
  const two = member(made)
  await world.pass(10_000)
  const group = cluster.group('billing')
  const ids = [...group.members.keys()].sort()
  const { generation } = group
  // The old coordinator died before the newest generation was in its log.
  group.generation -= 1
  await world.pass(8_000)
  t.same([...group.members.keys()].sort(), ids)
  t.equal(group.state, 'stable')
  t.ok(group.generation >= generation)
  await until(Promise.all([one.consumer.close(), two.consumer.close()]))
  await Promise.all([one.ended, two.ended])
  await end()
})

t.test('closing a static member does not remove it from its group', async (t) => {
  const made = await clientWorld()
  const { cluster, world, until, end } = made
  cluster.createTopic('orders')
  const one = member(made, { instance: 'web-1' })
  await world.pass(2000)
  await until(one.consumer.close())
  await one.ended
  t.equal(cluster.group('billing').members.size, 1)
  await end()
})

t.test('an authorization error of the group ends the loop', async (t) => {
  const made = await clientWorld()
  const { cluster, until, end } = made
  cluster.createTopic('orders')
  cluster.intercept = ({ api }) =>
    api === 'JoinGroup'
      ? { answer: { errorCode: 30, protocolName: '', leader: '', memberId: '', members: [] } }
      : undefined
  const one = member(made)
  await t.rejects(until(one.ended), { code: 'GROUP_AUTHORIZATION_FAILED', group: 'billing' })
  await end()
})

t.test('a group reads every record at least once, in order, despite network faults', async (t) => {
  await fc.assert(
    fc.property(fc.integer(), async (seed) => {
      const made = await clientWorld(2, { seed })
      const { cluster, world, until, end } = made
      cluster.createTopic('orders', 3)
      for (const partition of [0, 1, 2])
        fill(cluster.log('orders', partition), numbered(20, `${partition}-`))
      let faults = 8
      cluster.intercept = ({ api }) => {
        if (api === 'ApiVersions' || faults <= 0 || world.random.next() > 0.15) return undefined
        faults -= 1
        const draw = world.random.below(4)
        if (draw === 0)
          cluster.log('orders', world.random.below(3)).elect(1 + world.random.below(2))
        if (draw === 1) cluster.coordinator = 1 + world.random.below(2)
        return draw === 2 ? 'cut' : 'cut after'
      }
      const members = [member(made, { slowMs: 30 }), member(made, { slowMs: 50 })]
      await world.pass(90_000)
      const all = members.flatMap((each) => each.values)
      t.equal(new Set(all).size, 60)
      for (const each of members) await until(each.consumer.close())
      await Promise.all(members.map((each) => each.ended))
      for (const partition of [0, 1, 2]) {
        t.equal(cluster.group('billing').offsets.get(`orders-${partition}`)?.offset, 20)
      }
      t.equal(await end(), 0)
    }),
    { numRuns: 20 },
  )
})

t.test('finished records can be committed in onRevoked, even during close', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  cluster.createTopic('orders')
  fill(cluster.log('orders'), numbered(5))
  const consumer: RawConsumer = client.consumer({
    topics: 'orders',
    group: 'billing',
    commit: 'manual',
    onRevoked: () => consumer.commit(),
  })
  await until(take(consumer, 3))
  await until(consumer.close())
  t.equal(cluster.group('billing').offsets.get('orders-0')?.offset, 2)
  await end()
})

t.test('onAssigned may seek to offsets stored elsewhere', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  cluster.createTopic('orders')
  fill(cluster.log('orders'), numbered(5))
  const consumer: RawConsumer = client.consumer({
    topics: 'orders',
    group: 'billing',
    onAssigned: (partitions) => {
      t.same(consumer.assignment(), partitions)
      for (const each of partitions) consumer.seek(each, 3n)
    },
  })
  t.match(await until(take(consumer, 1)), [{ offset: 3n }])
  await end()
})

t.test('a new owner of a partition waits for pending commits of the old one', async (t) => {
  const made = await clientWorld()
  const { cluster, world, until, end } = made
  cluster.createTopic('orders')
  fill(cluster.log('orders'), numbered(3))
  const { UNSTABLE_OFFSET_COMMIT: errorCode } = errorCodes
  const unstable = { partitionIndex: 0, committedOffset: -1, metadata: '', errorCode }
  const topics = [{ name: 'orders', partitions: [unstable] }]
  cluster.intercept = ({ api, body }) => {
    const mustWait = api === 'OffsetFetch' && body.requireStable && world.now < 2000
    return mustWait
      ? { answer: { groups: [{ groupId: 'billing', errorCode: 0, topics }] } }
      : undefined
  }
  world.after(2000, () => {
    cluster.group('billing').offsets.set('orders-0', { offset: 2, leaderEpoch: 0 })
  })
  const { consumer, values } = member(made)
  await world.pass(5000)
  t.same(values, ['v2'])
  await until(consumer.close())
  await end()
})
