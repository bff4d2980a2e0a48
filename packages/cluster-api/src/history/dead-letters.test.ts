// Dead letters of share groups on a whole cluster, and what the history and the console say about them.
import { eventually } from '@actorlog/assert/eventually'
import t from 'tap'
import { Cluster } from '../cluster/cluster.ts'

t.setTimeout(120_000)

const cluster = await Cluster.start({
  ...{ brokers: 3, kafkaVersion: '4.4', port: 'auto', console: true },
  config: {
    'errors.deadletterqueue.auto.create.topics.enable': true,
    'group.share.min.heartbeat.interval.ms': 50,
    'group.share.heartbeat.interval.ms': 50,
    'group.share.assignment.interval.ms': 0,
    'offsets.topic.num.partitions': 1,
    'share.coordinator.state.topic.num.partitions': 1,
  },
})
t.teardown(() => cluster.close())

async function get(path: string) {
  const { url, token } = cluster.http
  const response = await fetch(`${url}/v1/${path}`, {
    headers: { authorization: `Bearer ${token}` },
  })
  return JSON.parse(await response.text())
}

/** A group of the topic's name rejects the records `a` and `c`, and accepts `b`. */
async function rejectTwo(name: string, deadLetterTopic: string): Promise<void> {
  await cluster.admin.createTopics({ name, partitions: 1 })
  const settings = Object.entries({
    'share.auto.offset.reset': 'earliest',
    'errors.deadletterqueue.topic.name': deadLetterTopic,
    'errors.deadletterqueue.copy.record.enable': 'true',
  })
  await cluster.admin.alterConfigs(
    { type: 'group', name },
    settings.map(([name, value]) => ({ name, operation: 'set' as const, value })),
  )
  await cluster.producer().sendAll(
    name,
    ['a', 'b', 'c'].map((value) => ({ value })),
  )
  const consumer = cluster.shareConsumer({ group: name, topics: name })
  for await (const record of consumer) {
    if (record.offset !== 1n) consumer.reject(record)
    if (record.offset === 2n) break
  }
  await consumer.close()
}

/** The history's event about both dead letters. */
function eventAbout(topic: string) {
  return eventually(async () =>
    (await get(`history?topic=${topic}`)).events.find(
      (it: { deadLetterTopic?: string; records?: number }) =>
        it.deadLetterTopic && it.records === 2,
    ),
  )
}

t.test('rejected records reach a new topic, and the history and the console show it', async (t) => {
  await rejectTwo('jobs', 'dlq.jobs')
  t.match(await eventAbout('dlq.jobs'), {
    ...{ kind: 'dead-lettered', topic: 'jobs', group: 'jobs', cause: 'rejected', uncopied: 0 },
    message:
      /^dead-lettered 2 records within jobs-0 offsets 0 to 2 to "dlq.jobs" for "jobs" \(rejected\)/,
  })
  const values: string[] = []
  for await (const { value } of cluster.consumer({ topics: 'dlq.jobs', from: 'earliest' }))
    if (values.push(Buffer.from(value ?? []).toString()) === 2) break
  t.same(values, ['a', 'c'])
  t.same((await get('console/group?group=jobs')).deadLetters, {
    topic: 'dlq.jobs',
    copiesRecords: true,
  })
  const { items } = await get('console/history?topic=dlq.jobs')
  t.match(
    items.find((it: { kind: string }) => it.kind === 'dead-lettered'),
    { subject: '(cluster)', records: { topic: 'jobs', offsets: [0, 2] } },
  )
})

t.test('the history says why dead letters were given up, and the group goes on', async (t) => {
  await rejectTwo('mails', 'mails.dead')
  t.match(await eventAbout('mails'), {
    kind: 'dead-letters-failed',
    message:
      /^failed to dead-letter .* to "mails.dead" .*: the topic's name does not begin with "dlq\."/,
  })
  t.ok(await eventually(async () => (await cluster.admin.describeGroups(['mails']))[0]?.lag === 0n))
})
