// Our consumer in a consumer group (KIP-848): partitions move one by one, and no record is lost or read twice while
// members come and go, change protocol, or lose their coordinator.
import { eventually } from '@actorlog/assert/eventually'
import { Cluster, type ConsumerOptions } from 'actorlog'
import t, { type Test } from 'tap'

/** With a longer wait, a session of 45 s would hide a member that does not leave. */
const WAIT_MS_MAX = 25_000

t.setTimeout(120_000)

const cluster = await Cluster.start({
  brokers: 3,
  config: {
    'group.consumer.min.heartbeat.interval.ms': 50,
    'group.consumer.heartbeat.interval.ms': 50,
    'group.consumer.assignment.interval.ms': 0,
    'group.initial.rebalance.delay.ms': 0,
    'offsets.topic.num.partitions': 1,
  },
})
t.teardown(() => cluster.close())
const producer = cluster.producer()

/** A topic of six partitions, and a group of the same name. */
async function scene(t: Test, name: string) {
  await cluster.admin.createTopics({ name, partitions: 6, replicas: 3 })
  const [sent, read, overlaps]: [string[], string[], string[]] = [[], [], []]
  const owners = new Map<number, string>()
  const join = (
    who: string,
    options: Partial<ConsumerOptions<string>> = { groupProtocol: 'consumer' },
  ) => {
    const revoked: number[] = []
    const consumer = cluster.consumer({
      topics: name,
      group: name,
      maxWait: 20,
      ...options,
      onAssigned: (partitions) => {
        for (const { partition } of partitions) {
          if (owners.has(partition))
            overlaps.push(`${who} and ${owners.get(partition)} own ${partition}`)
          owners.set(partition, who)
        }
      },
      onRevoked: (partitions) => {
        for (const { partition } of partitions) owners.delete(partition)
        revoked.push(...partitions.map(({ partition }) => partition))
      },
    })
    t.teardown(() => consumer.close())
    const loop = (async () => {
      for await (const { value } of consumer) read.push(Buffer.from(value ?? []).toString())
    })()
    return { consumer, revoked, loop }
  }
  const send = async () => {
    const records = Array.from({ length: 60 }, (_, at) => ({
      partition: at % 6,
      value: `${sent.length + at}`,
    }))
    sent.push(...records.map(({ value }) => value))
    await producer.sendAll(name, records)
  }
  /** Sends records while the group rebalances, until its members own these numbers of partitions. */
  const settle = (counts: Record<string, number>) =>
    eventually(
      async () => {
        await send()
        const owned = [...owners.values()]
        return Object.entries(counts).every(
          ([who, count]) => owned.filter((it) => it === who).length === count,
        )
      },
      { what: `the members own ${JSON.stringify(counts)}`, timeoutMs: WAIT_MS_MAX },
    )
  const verify = async () => {
    await eventually(() => read.length >= sent.length, {
      what: 'everything is read',
      timeoutMs: WAIT_MS_MAX,
    })
    t.same(read.toSorted(), sent.toSorted(), 'every record is read once')
    t.same(overlaps, [], 'no partition had two owners')
  }
  const type = async () =>
    (await cluster.admin.listGroups()).find(({ group }) => group === name)?.type
  return { join, settle, verify, type }
}

t.test('a rebalance moves only the partitions that it has to', async (t) => {
  const { join, settle, verify, type } = await scene(t, 'orders')
  const anna = join('anna')
  await settle({ anna: 6 })
  const bert = join('bert')
  await settle({ anna: 3, bert: 3 })
  t.equal(anna.revoked.length, 3)
  join('carl')
  await settle({ anna: 2, bert: 2, carl: 2 })
  t.same([anna.revoked.length, bert.revoked.length], [4, 1])
  await bert.consumer.close()
  await settle({ anna: 3, carl: 3 })
  t.equal(anna.revoked.length, 4)
  await verify()
  t.equal(await type(), 'consumer')
})

t.test('a group is upgraded and downgraded while its members read', async (t) => {
  const { join, settle, verify, type } = await scene(t, 'mixed')
  join('old', { heartbeatInterval: 50 })
  await settle({ old: 6 })
  t.equal(await type(), 'classic')
  const newer = join('new')
  await settle({ old: 3, new: 3 })
  t.equal(await type(), 'consumer')
  await newer.consumer.close()
  await settle({ old: 6 })
  t.equal(await type(), 'classic')
  await verify()
})

t.test('a static member gets its partitions back without a rebalance', async (t) => {
  const { join, settle, verify } = await scene(t, 'static')
  const options = {
    groupProtocol: 'consumer',
    groupInstanceId: 'one',
    serverAssignor: 'range',
  } as const
  const first = join('first', options)
  await settle({ first: 6 })
  const other = join('other')
  await settle({ first: 3, other: 3 })
  await first.consumer.close()
  join('second', options)
  await settle({ second: 3, other: 3 })
  t.same(other.revoked, [])
  await verify()
})

t.test('what cannot work is an error', async (t) => {
  const { join } = await scene(t, 'wrong')
  const { loop } = join('anna', { groupProtocol: 'consumer', serverAssignor: 'sticky' })
  await t.rejects(loop, { code: 'UNSUPPORTED_ASSIGNOR', message: /uniform, range/ })
  t.throws(() => join('anna', { groupProtocol: 'consumer', sessionTimeout: '10s' }), {
    message: /sessionTimeout cannot be combined/,
  })
  t.throws(() => join('anna', { serverAssignor: 'range' }), { code: 'INVALID_ARGUMENT' })
  t.throws(() => cluster.consumer({ topics: 'wrong', groupProtocol: 'consumer' }), /needs a group/)
})

t.test('members keep their partitions when the coordinator is killed', async (t) => {
  const { join, settle, verify } = await scene(t, 'failover')
  const anna = join('anna')
  await settle({ anna: 6 })
  const [{ coordinator = -1 } = {}] = await cluster.admin.describeGroups(['failover'])
  await cluster.chaos.kill(coordinator)
  join('bert')
  await settle({ anna: 3, bert: 3 })
  t.equal(anna.revoked.length, 3)
  await verify()
})

for (const groupProtocol of ['classic', 'consumer'] as const) {
  t.test(`a ${groupProtocol} group follows the topics that match an expression`, async (t) => {
    const read: string[] = []
    const members = [1, 2].map(() => {
      const consumer = cluster.consumer({
        // `__consumer_offsets` matches too, but is internal.
        topics: new RegExp(`^${groupProtocol}\\.|offsets`),
        group: `matching-${groupProtocol}`,
        groupProtocol,
        discoveryInterval: 50,
        maxWait: 20,
        ...(groupProtocol === 'classic' ? { heartbeatInterval: 50 } : {}),
      })
      const ended = consumer.run(({ topic }) => read.push(topic))
      return { consumer, ended }
    })
    const owned = (count: number) => () =>
      members.every(({ consumer }) => consumer.assignment().length === count)
    const [first, second] = [`${groupProtocol}.a`, `${groupProtocol}.b`]
    for (const [at, name] of [first, second].entries()) {
      await cluster.admin.createTopics({ name, partitions: 2 })
      await producer.send(name, { value: 'x' })
      await eventually(() => read.includes(name), {
        what: `${name} is read`,
        timeoutMs: WAIT_MS_MAX,
      })
      await eventually(owned(at + 1), { what: `${name} is shared`, timeoutMs: WAIT_MS_MAX })
    }
    await cluster.admin.deleteTopics([first])
    await eventually(owned(1), { what: `${first} is given up`, timeoutMs: WAIT_MS_MAX })
    for (const { consumer, ended } of members) await Promise.all([consumer.close(), ended])
    t.same(read, [first, second])
  })
}
