// The counts and facts of `exec`, from the notes of brokers in this process.
import { eventually } from '@actorlog/assert/eventually'
import type { Activity } from '@actorlog/broker'
import {
  failureLines,
  notesOf,
  type Outcome,
  outcomeOf,
  RegistryNotes,
  stoppedLine,
} from '@actorlog/cluster-history/facts'
import * as fc from 'fast-check'
import t from 'tap'
import { Cluster } from '../cluster/cluster.ts'

const outcomeLines = (outcome: Outcome, exitCode: number) =>
  [...failureLines(outcome), stoppedLine(outcome, exitCode)].map((line) =>
    line.replace(/^- \d\d:\d\d:\d\d\.\d{3} /, '- '),
  )
const untimed = ({ facts }: Outcome) => facts.map(({ timestamp: _, ...fact }) => fact)
const outcomeOfBrokers = (activity: Activity | undefined) =>
  outcomeOf({ activity, registry: new RegistryNotes() }, 'first')

async function started(brokers = 1) {
  const history = { ignoredClients: ['own'], hasRunTotals: true }
  const cluster = await Cluster.start(
    { brokers, port: 'auto' },
    { client: { clientId: 'own' }, secure: (it) => ({ brokerOptions: { ...it, history } }) },
  )
  const notes = notesOf(cluster.ownBrokers)
  return {
    cluster,
    activity: async () => (await notes.read('run')).activity,
    connect: (clientId: string) => Cluster.connect(cluster.bootstrapServers, { clientId }),
    outcome: async (hasFailed = true) =>
      outcomeOf(await notes.read('run'), hasFailed ? 'first' : 'none'),
    [Symbol.asyncDispose]: () => cluster.close(),
  }
}

t.test('the unread records are those that no consumer got, in any order of steps', async (t) => {
  await using world = await started(2)
  await using writer = await world.connect('writer')
  const producer = writer.producer()
  const step = fc.record({
    partition: fc.integer({ min: 0, max: 2 }),
    writes: fc.integer({ min: 0, max: 3 }),
    isOwn: fc.boolean(),
  })
  let written = 0
  const stories = await fc.sample(fc.array(step, { minLength: 4, maxLength: 12 }), { numRuns: 12 })
  for (const [at, steps] of stories.entries()) {
    const topic = `topic-${at}`
    await world.cluster.admin.createTopics({ name: topic, partitions: 3 })
    const logs: { isOwn: boolean; isRead: boolean }[][] = [[], [], []]
    for (const { partition, writes, isOwn } of steps) {
      const log = logs[partition] ?? []
      if (writes > 0) {
        const records = Array.from({ length: writes }, () => ({ partition, value: 'a' }))
        await (isOwn ? world.cluster.producer() : producer).sendBatch(topic, records)
        log.push(...records.map(() => ({ isOwn, isRead: false })))
        written += isOwn ? 0 : writes
      } else if (log.length > 0) {
        await using reader = await world.connect(isOwn ? 'own' : 'reader')
        const consumer = reader.consumer({
          topics: topic,
          partitions: [partition],
          from: 'earliest',
        })
        for await (const { offset } of consumer) if (Number(offset) === log.length - 1) break
        for (const record of log) record.isRead ||= !isOwn
        // Until a broker has seen the connection's end, it sends new records to the fetch that waits.
        await reader.close()
        await writer.admin.describeTopics([topic])
      }
    }
    const unread = logs.flat().filter(({ isOwn, isRead }) => !isOwn && !isRead).length
    const { facts, records } = await world.outcome()
    t.equal(records, written)
    const found = facts.filter((fact) => 'topic' in fact && fact.topic === topic)
    t.equal(found.length, Math.min(unread, 1))
    t.match(
      found,
      unread === 0 ? [] : [{ kind: 'unread-records', client: 'writer', records: unread }],
    )
  }
})

t.test('a cause names the client that had the partition when the record came', async (t) => {
  await using world = await started()
  const empty = await world.activity()
  const place = { topic: 'orders', topicId: 'id', partition: 1 }
  const runs = [{ from: 0, to: 1, records: 1 }]
  const writings = [{ ...place, client: 'shop', isCompacted: false, records: 1, runs, lastAt: 50 }]
  const factWith = (fields: Partial<Activity>) =>
    outcomeOfBrokers(empty && { ...empty, writings, ...fields }).facts.at(-1)
  const reading = {
    ...{ ...place, client: 'first', group: 'billing', isEarlier: false, origin: undefined },
    ...{ at: 1, firstAt: 1, lastAt: 10, isHeldBack: false, firstOffset: 0, highWatermark: 0 },
  }
  const withSecond = (partition: number, leftAt?: number) => {
    const partitions = [{ topic: 'orders', partitions: [partition] }]
    const second = { client: 'second', group: 'billing', topics: ['orders'], partitions, leftAt }
    return factWith({ readings: [reading], members: [second] })
  }
  t.has(withSecond(1), { cause: 'never-fetched', otherClient: 'second' })
  t.has(withSecond(1, 60), { cause: 'never-fetched', otherClient: 'second' })
  t.has(withSecond(1, 40), { cause: 'stopped-fetching', otherClient: 'first' })
  t.has(withSecond(0), { cause: 'stopped-fetching', otherClient: 'first' })

  const clients = ['idle', 'listener', 'shop']
  t.has(factWith({ clients, topicAskers: ['listener'] }), { idleClient: 'idle' })
})

t.test('records of a share group, and with acks=0, count as read', async (t) => {
  await using world = await started()
  const { admin } = world.cluster
  await admin.createTopics({ name: 'jobs', partitions: 1 })
  const earliest = { name: 'share.auto.offset.reset', operation: 'set', value: 'earliest' } as const
  await admin.alterConfigs({ type: 'group', name: 'workers' }, [earliest])
  await using client = await world.connect('worker')
  await client.producer().send('jobs', { value: 'a' })
  await client.producer({ acks: 0, idempotent: false }).send('jobs', { value: 'b' })
  let left = 2
  for await (const _ of client.shareConsumer({ group: 'workers', topics: 'jobs' }))
    if (--left === 0) break
  t.match(await world.outcome(), { clients: 1, topics: 1, records: 2, groups: 1, facts: [] })
})

t.test('a topic is missing if it never existed, and is not one of Kafka itself', async (t) => {
  await using world = await started()
  await using client = await world.connect('checkout')
  for (const topic of ['__consumer_offsets', 'later', 'ordres'])
    await t.rejects(client.admin.describeTopics([topic]), { code: 'UNKNOWN_TOPIC_OR_PARTITION' })
  await client.admin.createTopics({ name: 'later' })
  await client.admin.deleteTopics(['later'])
  t.same(untimed(await world.outcome()), [
    { kind: 'missing-topic', client: 'checkout', topic: 'ordres' },
  ])
})

t.test('facts and names are bounded, and names stay text', async (t) => {
  await using world = await started()
  await using client = await world.connect(`\u001b[2J\n\u009b"${'x'.repeat(30_000)}`)
  const topics = ['a', 'b', 'c', 'd', 'e']
  await client.admin.createTopics(topics.map((name) => ({ name })))
  for (const topic of topics) await client.producer().send(topic, { value: 'a' })
  const lines = outcomeLines(await world.outcome(), 1)
  const name = `\\u001b[2J\\n\\u009b\\"${'x'.repeat(247)}…`
  t.equal(lines.length, 6)
  t.equal(
    lines[1]?.replace(/topic "."/, 'T'),
    `- 1 record that client "${name}" wrote to T reached no consumer: no consumer came for the topic`,
  )
  t.equal(lines[4], '- and 2 more facts; --all-facts shows all')
  t.same((await world.outcome(false)).facts, [])
})

t.test(
  'past the limit of their notes, brokers do not say that records were not read',
  async (t) => {
    await using world = await started()
    await using client = await world.connect('checkout')
    await client.producer().send('orders', { value: 'a' })
    for (const round of [1, 2, 3, 4, 5, 6, 7, 8, 9]) {
      const topics = Array.from({ length: 3_400 }, (_, at) => `missing-${round}-${at}`)
      await using asker = await world.connect('checkout')
      await t.rejects(asker.admin.describeTopics(topics), { code: 'UNKNOWN_TOPIC_OR_PARTITION' })
    }
    t.equal((await world.activity())?.refusals.length, 30_000)
    t.same(outcomeLines(await world.outcome(), 1), [
      'facts may be missing, because the clients did more than the brokers keep notes of',
      'stopped, exit 1: at least 1 client, 1 topic, 1 record, 0 groups',
    ])
  },
)

t.test('no fact denies a client that came, however far it got', async (t) => {
  await using world = await started()
  await using writer = await world.connect('writer')
  await writer.producer().send('orders', { value: 'a' })
  const notes = await world.activity()
  const causeWith = (more: object) => {
    const { facts } = outcomeOfBrokers(notes && { ...notes, ...more })
    const unread = facts.find((it) => it.kind === 'unread-records')
    return [unread?.cause, unread?.otherClient]
  }
  const reader = { client: 'reader', group: 'billing' }
  const refusal = { client: 'reader', errorCode: 30, times: 1, lastAt: 1 }
  const closing = { client: 'reader', fault: 'authentication', reason: '', times: 1, lastAt: 1 }
  t.same(causeWith({}), ['no-consumer', undefined])
  t.same(causeWith({ metadataRequests: [{ ...reader, topic: 'orders' }] }), [
    'no-consumer',
    'reader',
  ])
  for (const api of [
    'JoinGroup',
    'ConsumerGroupHeartbeat',
    'ShareGroupHeartbeat',
    'StreamsGroupHeartbeat',
  ])
    t.same(
      causeWith({ refusals: [{ ...refusal, ...reader, api }] }),
      ['never-joined', 'reader'],
      api,
    )
  t.same(causeWith({ refusals: [{ ...refusal, api: 'ListOffsets', topic: 'orders' }] }), [
    'only-looked-up',
    'reader',
  ])
  t.same(
    causeWith({ seekers: [reader], refusals: [{ ...refusal, ...reader, api: 'FindCoordinator' }] }),
    [undefined, undefined],
    'an admin client is refused a coordinator just as a consumer is',
  )
  t.same(causeWith({ members: [reader] }), [undefined, undefined], 'a streams group has any topic')
  t.same(causeWith({ closings: [closing] }), [undefined, undefined])
  t.equal(outcomeOfBrokers(notes && { ...notes, clients: [] }).isUnused, true)
  t.equal(outcomeOfBrokers(notes && { ...notes, clients: [], hasStalls: true }).isUnused, false)
})

t.test('a group in which no member has a partition is a fact', async (t) => {
  await using world = await started()
  const notes = await world.activity()
  const member = { group: 'billing', topics: [] }
  const lines = (first: object) => {
    const members = [
      { ...member, client: 'reader', idleSince: 20, ...first },
      { ...member, client: 'check', idleSince: 21, leftAt: 30 },
    ]
    const outcome = outcomeOfBrokers(notes && { ...notes, members })
    return outcomeLines(outcome, 1).filter((line) => line.startsWith('- '))
  }
  const line =
    '- group "billing" gave no partition to client "check", and none to its other member, client "reader"'
  for (const idleSince of [20, 21, 22]) t.same(lines({ idleSince }), [line])
  t.same(lines({ topics: ['orders'], idleUntil: 35 }), [line], 'the first got its partition back')
  t.same(lines({ leftAt: 10, idleSince: 5 }), [], 'the members were not in the group together')
  t.same(lines({ topics: ['orders'], idleSince: undefined }), [])
})

t.test("a member that got only another member's topic is a fact", async (t) => {
  await using world = await started()
  const notes = await world.activity()
  const member = { group: 'billing' }
  const facts = (topics: string[]) => {
    const members = [
      { ...member, client: 'reader', subscription: ['orders'], topics: [], idleSince: 20 },
      { ...member, client: 'check', subscription: ['invoices'], topics },
    ]
    return untimed(outcomeOfBrokers(notes && { ...notes, members }))
  }
  const fact = { kind: 'no-partition', client: 'check', group: 'billing', otherClient: 'reader' }
  t.same(facts(['orders']), [{ ...fact, topic: undefined, unsubscribedTopic: 'orders' }])
  t.same(facts(['orders', 'invoices']), [])
})

t.test('a topic that was written, deleted and created again is not called unwritten', async (t) => {
  await using world = await started()
  const { admin } = world.cluster
  await admin.createTopics({ name: 'orders', partitions: 1 })
  await using writer = await world.connect('writer')
  await writer.producer().send('orders', { value: 'a' })
  await admin.deleteTopics(['orders'])
  await admin.createTopics({ name: 'orders', partitions: 1 })
  await using reader = await world.connect('reader')
  await using consumer = reader.consumer({ topics: 'orders', from: 'earliest' })
  void consumer[Symbol.asyncIterator]().next()
  const hasFetched = async () => (await world.activity())?.readings.length
  await eventually(hasFetched, { intervalMs: 0 })
  t.match((await world.outcome()).facts, [
    { kind: 'unread-records', topic: 'orders', records: 1, cause: 'topic-deleted' },
  ])
})
