// The events and facts of share groups, and of clients that only look offsets up, on a whole cluster.
import { eventually } from '@actorlog/assert/eventually'
import { factMessage, notesOf, outcomeOf } from '@actorlog/cluster-history/facts'
import { eventText, subjectText } from '@actorlog/cluster-history/history'
import t from 'tap'
import { Cluster } from '../cluster/cluster.ts'

t.setTimeout(240_000)

const history = { ignoredClients: ['own'] }
const config = {
  'group.share.min.heartbeat.interval.ms': 50,
  'group.share.heartbeat.interval.ms': 50,
  'group.share.assignment.interval.ms': 0,
  'offsets.topic.num.partitions': 1,
  'share.coordinator.state.topic.num.partitions': 1,
}
const cluster = await Cluster.start(
  { brokers: 1, port: 'auto', config },
  { client: { clientId: 'own' }, secure: (it) => ({ brokerOptions: { ...it, history } }) },
)
const connect = (clientId: string) => Cluster.connect(cluster.bootstrapServers, { clientId })
const [shop, worker] = [await connect('shop'), await connect('worker')]
t.teardown(async () => {
  await Promise.all([shop.close(), worker.close()])
  await cluster.close()
})
const notes = notesOf(cluster.ownBrokers)

/** Begins a test with a topic and a group of this name. */
async function begin(name: string, records: number, settings: Record<string, string> = {}) {
  await notes.mark()
  await cluster.admin.createTopics({ name, partitions: 1 })
  for (const [setting, value] of Object.entries(settings))
    await cluster.admin.alterConfigs({ type: 'group', name }, [
      { name: setting, operation: 'set', value },
    ])
  await shop.producer().sendBatch(name, Array(records).fill({ value: 'a' }))
}

async function lines(...kinds: string[]): Promise<string[]> {
  return (await notes.read('mark')).history.events
    .filter(({ kind }) => kinds.includes(kind))
    .map((it) => `${subjectText(it)} ${eventText({ ...it, lastTimestamp: it.timestamp })}`)
}

async function facts(): Promise<string[]> {
  return outcomeOf(await notes.read('mark'), 'first').facts.map(factMessage)
}

/** Resolves when the history has the start of a new member, which then leaves. */
async function joinAndLeave(name: string): Promise<void> {
  await using consumer = worker.shareConsumer({ group: name, topics: name })
  void consumer[Symbol.asyncIterator]().next()
  await eventually(async () => (await lines('positioned')).length > 0, { timeoutMs: 100_000 })
}

t.test('a new share group that begins at the end gets the fact of a consumer group', async (t) => {
  await begin('jobs', 3)
  await joinAndLeave('jobs')
  t.same(await lines('positioned'), ['worker began to read jobs-0 at offset 3 for "jobs": the end'])
  t.same(await facts(), [
    'group "jobs" (client "worker") began at the end of topic "jobs", after 3 records had been written',
  ])
})

t.test('a share group that an earlier member has finished resumes at its start', async (t) => {
  await begin('done', 2)
  await cluster.admin.alterConfigs({ type: 'group', name: 'done' }, [
    { name: 'share.auto.offset.reset', operation: 'set', value: 'earliest' },
  ])
  const earlier = cluster.shareConsumer({ group: 'done', topics: 'done' })
  for await (const record of earlier) {
    earlier.accept(record)
    if (record.offset === 1n) break
  }
  await earlier.close()
  await joinAndLeave('done')
  t.same(await lines('positioned'), [
    'worker began to read done-0 at offset 2 for "done": the committed offset',
  ])
  t.match(await facts(), [/"done" .* resumed topic "done"/, /"worker"\) began at a later offset/])
})

t.test('a share group that has resumed is served by any of its members', async (t) => {
  await begin('tasks', 1, { 'share.auto.offset.reset': 'earliest' })
  const work = async (client: Pick<Cluster, 'shareConsumer'>) => {
    await using consumer = client.shareConsumer({ group: 'tasks', topics: 'tasks' })
    for await (const record of consumer) return void consumer.accept(record)
  }
  await work(cluster)
  await notes.mark()
  await joinAndLeave('tasks')
  t.match(await facts(), [/"worker"\) resumed topic "tasks"/])
  await shop.producer().send('tasks', { value: 'b' })
  await work(shop)
  t.same(await facts(), [])
})

t.test('a client that has only connected is not denied', async (t) => {
  await begin('quotes', 1)
  await using reader = await connect('reader')
  await reader.admin.listTopics()
  t.match(await facts(), [
    /no consumer came for the topic; client "reader" connected, but named no/,
  ])
})

t.test('a rejected record and a record at its delivery limit are archived', async (t) => {
  await begin('mails', 3, {
    'share.auto.offset.reset': 'earliest',
    'share.delivery.count.limit': '2',
  })
  const consumer = worker.shareConsumer({ group: 'mails', topics: 'mails' })
  for await (const record of consumer) {
    if (record.offset === 0n) consumer.accept(record)
    else if (record.offset === 1n) consumer.reject(record)
    else consumer.release(record)
    await consumer.commit()
    if (record.deliveryCount === 2) break
  }
  await consumer.close()
  const told = await lines('positioned', 'acknowledged', 'archived')
  t.same(
    [...new Set(told.map((it) => it.replace(' (2 times)', '')))],
    [
      'worker began to read mails-0 at offset 0 for "mails"',
      'worker accepted mails-0 offset 0 for "mails"',
      'worker rejected mails-0 offset 1 for "mails": archived, and not delivered again',
      'worker released mails-0 offset 2 for "mails"',
      'worker had mails-0 offset 2 archived for "mails" at the limit, after 2 deliveries',
    ],
  )
  const { facts: found } = outcomeOf(await notes.read('mark'), 'all')
  const fact = { kind: 'archived-records', client: 'worker', group: 'mails', records: 1 }
  t.match(
    found.filter(({ kind }) => kind === 'archived-records'),
    [
      { ...fact, cause: 'rejected', firstOffset: 1 },
      { ...fact, cause: 'delivery-limit', firstOffset: 2 },
    ],
  )
})

t.test('a client that only looks offsets up is not denied', async (t) => {
  await begin('orders', 2)
  const unread = '2 records that client "shop" wrote to topic "orders" reached no consumer: '
  t.same(await facts(), [`${unread}no consumer came for the topic`])
  await using check = await connect('check')
  await check.admin.listOffsets([{ topic: 'orders', partition: 0 }], 'latest')
  t.same(await lines('looked-up'), ['check looked up the end of orders-0: offset 2'])
  t.same(await facts(), [`${unread}client "check" only looked up offsets, and did not fetch`])
  for await (const { offset } of check.consumer({ topics: 'orders', from: 'earliest' }))
    if (offset === 1n) break
  t.same([await lines('looked-up'), await facts()], [[], []], 'a Fetch takes both back')
})

t.test("a look for a topic before its creation is no consumer's miss", async (t) => {
  await begin('events', 1)
  await using app = await connect('app')
  await app.admin.createTopics({ name: 'audit', partitions: 1 })
  await app.producer().send('audit', { value: 'a' })
  for await (const _ of app.consumer({ topics: 'events', group: 'app', from: 'earliest' })) break
  t.same(await facts(), [
    '1 record that client "app" wrote to topic "audit" reached no consumer: no consumer came for the topic',
  ])
})
