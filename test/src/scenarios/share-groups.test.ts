// Our share consumer against whole clusters: acknowledgements, locks, transactions, administration, dying brokers.
import { eventually } from '@actorlog/assert/eventually'
import { type AcquiredRecord, Cluster, codec, type ShareConsumer, topic } from 'actorlog'
import t from 'tap'

/** With a longer wait, the default lock of 30 s would hide a lock that is not released. */
const WAIT_MS_MAX = 25_000

t.setTimeout(120_000)

const cluster = await Cluster.start({
  brokers: 3,
  config: {
    'group.share.min.heartbeat.interval.ms': 50,
    'group.share.heartbeat.interval.ms': 50,
    'group.share.assignment.interval.ms': 0,
    'group.share.min.record.lock.duration.ms': 1000,
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'share.coordinator.state.topic.num.partitions': 3,
    'share.coordinator.state.topic.prune.interval.ms': 100,
    'share.coordinator.snapshot.update.records.per.snapshot': 5,
  },
})
t.teardown(() => cluster.close())
const { admin } = cluster

const numbers = (count: number, from = 0) =>
  Array.from({ length: count }, (_, at) => String(from + at))

/** A topic, and a group of the same name that starts at its beginning. */
async function queue(name: string, count: number, settings = {}, partitions = 1, on = cluster) {
  const jobs = topic(name, { key: codec.raw, value: codec.string })
  await on.admin.createTopics({ name, partitions })
  const changes = Object.entries({ 'share.auto.offset.reset': 'earliest', ...settings })
  await on.admin.alterConfigs(
    { type: 'group', name },
    changes.map(([name, value]) => ({ name, operation: 'set' as const, value: String(value) })),
  )
  const producer = on.producer()
  const send = (values: string[]) =>
    Promise.all(
      values.map((value) =>
        producer.send(jobs, { key: null, value, partition: Number(value) % partitions }),
      ),
    )
  await send(numbers(count))
  return { jobs, send, options: { group: name, topics: jobs, maxWait: 50 } }
}

type Job = AcquiredRecord<Uint8Array | null, string>

/** Takes records until the last is delivered; a consumer with implicit acknowledgement releases that one. */
async function take(
  consumer: ShareConsumer<Uint8Array | null, string>,
  count: number,
  each = (_: Job) => {},
) {
  const taken: Job[] = []
  for await (const record of consumer) {
    each(record)
    if (taken.push(record) === count) break
  }
  return taken
}

const named = (records: Job[]) => records.map((it) => `${it.value}#${it.deliveryCount}`).join(' ')
const lagOf = async (group: string) => (await admin.describeGroups([group]))[0]?.lag

t.test('default settings work on one and on two brokers', async (t) => {
  for (const brokers of [1, 2]) {
    await using small = await Cluster.start({ brokers })
    const { options } = await queue('small', 3, {}, 1, small)
    t.equal(named(await take(small.shareConsumer(options), 3)), '0#1 1#1 2#1')
  }
})

t.test('a record is accepted when the loop moves on, and released by break', async (t) => {
  const { options } = await queue('implicit', 5)
  const first = cluster.shareConsumer({ ...options, maxRecords: 4 })
  const taken = await take(first, 3, (record) => record.value === '1' && first.reject(record))
  t.throws(() => first.accept(taken[0] as Job), { code: 'INVALID_ARGUMENT' })
  await first.close()
  t.equal(await lagOf('implicit'), 3n)
  await using second = cluster.shareConsumer(options)
  t.equal(named(await take(second, 3)), '2#2 3#2 4#1')
})

t.test('a record that is always released is archived at the limit', async (t) => {
  const { options } = await queue('poison', 1, { 'share.delivery.count.limit': 3 })
  await using consumer = cluster.shareConsumer(options)
  t.equal(named(await take(consumer, 3, (record) => consumer.release(record))), '0#1 0#2 0#3')
  await consumer.commit()
  t.equal(await lagOf('poison'), 0n)
})

t.test('a lock runs out unless it is renewed', async (t) => {
  const { options } = await queue('locks', 2, { 'share.record.lock.duration.ms': 2000 })
  await using slow = cluster.shareConsumer({ ...options, acknowledgement: 'explicit' })
  const [kept, lost] = (await take(slow, 2)) as [Job, Job]
  await using other = cluster.shareConsumer(options)
  let again: Job[] | undefined
  const waiting = take(other, 1, (record) => other.accept(record)).then((it) => (again = it))
  await eventually(
    async () => {
      await slow.renew(kept)
      return again !== undefined
    },
    { what: 'the other member has the record', timeoutMs: WAIT_MS_MAX },
  )
  t.equal(named(await waiting), '1#2')
  await t.rejects(slow.renew(lost), { code: 'INVALID_RECORD_STATE' })
  slow.accept(kept)
  await slow.commit()
})

t.test('aborted records and markers are not delivered', async (t) => {
  const { jobs, options } = await queue('committed', 0, {
    'share.isolation.level': 'read_committed',
  })
  await using producer = cluster.producer({ transactionalId: 'share-writer' })
  for (const value of ['aborted', 'kept', 'aborted', 'last']) {
    const transaction = await producer.transaction()
    await transaction.send(jobs, { key: null, value })
    await (value === 'aborted' ? transaction.abort() : transaction.commit())
  }
  await using consumer = cluster.shareConsumer(options)
  const reading = take(consumer, 3, (record) => t.match(record.value, /kept|last/))
  await eventually(
    async () => {
      const [group] = await admin.describeGroups(['committed']).catch(() => [])
      return group?.offsets[0]?.lag === 0n
    },
    { what: 'the lag is 0', timeoutMs: WAIT_MS_MAX },
  )
  await consumer.close()
  t.equal(named(await reading), 'kept#1 last#1')
})

t.test(
  'a record that the codec refuses ends the loop after the others, and is released',
  async (t) => {
    const { options } = await queue('unreadable', 1)
    await cluster.producer().send('unreadable', { key: null, value: '{' })
    const topics = topic('unreadable', { key: codec.raw, value: codec.json() })
    await using consumer = cluster.shareConsumer({ ...options, topics })
    const values: unknown[] = []
    await t.rejects(
      async () => {
        for await (const { value } of consumer) values.push(value)
      },
      { code: 'INVALID_RECORD' },
    )
    await consumer.commit()
    t.same([values, await lagOf('unreadable')], [[0], 1n])
  },
)

t.test('groups are listed, moved, trimmed and deleted', async (t) => {
  const { options } = await queue('managed', 6)
  const group = 'managed'
  const at = (offset: bigint) => [{ topic: 'managed', partition: 0, offset }]
  const next = async () => {
    await using consumer = cluster.shareConsumer({ ...options, maxRecords: 1 })
    return named(await take(consumer, 1, (record) => consumer.accept(record)))
  }
  await admin.alterShareGroupOffsets(group, at(3n))
  t.equal(await next(), '3#1')
  const member = cluster.shareConsumer(options)
  await take(member, 1)
  t.match(
    (await admin.listGroups()).find((it) => it.group === group),
    { type: 'share', state: 'Stable' },
  )
  await t.rejects(admin.alterGroupOffsets(group, at(0n)), { code: 'NON_EMPTY_GROUP' })
  await t.rejects(admin.deleteGroups([group]), { code: 'NON_EMPTY_GROUP' })
  await member.close()
  await admin.alterGroupOffsets(group, at(1n))
  t.match(await admin.describeGroups([group]), [{ offsets: [{ committed: 1n, lag: 5n }] }])
  await admin.deleteRecords([{ topic: 'managed', partition: 0, before: 2n }])
  t.equal(await next(), '2#1')
  await admin.deleteShareGroupOffsets(group, ['managed'])
  t.equal(await next(), '2#1')
  await admin.deleteGroups([group])
  await t.rejects(admin.describeGroups([group]), { code: 'GROUP_ID_NOT_FOUND' })
})

t.test('invalid options, and the name of a consumer group, are refused', async (t) => {
  const { options } = await queue('taken', 1)
  for (const wrong of [{ group: '' }, { topics: [] }, { maxRecords: 0 }]) {
    t.throws(() => cluster.shareConsumer({ ...options, ...wrong }), { code: 'INVALID_ARGUMENT' })
  }
  await admin.alterGroupOffsets('taken', [{ topic: 'taken', partition: 0, offset: 0n }])
  await using consumer = cluster.shareConsumer(options)
  await t.rejects(take(consumer, 1), { code: 'GROUP_ID_NOT_FOUND', message: /not a share group/ })
})

t.test(
  'while each broker dies in turn, all records are accepted, and none comes after that',
  async (t) => {
    const { options, send } = await queue('failover', 0, {}, 3)
    const accepted = new Set<string>()
    const again: string[] = []
    const consumers = [1, 2, 3, 4].map(() =>
      cluster.shareConsumer({
        ...options,
        maxRecords: 10,
        onAcknowledged: ({ partition, firstOffset, lastOffset, error }) => {
          for (let at = firstOffset; error === undefined && at <= lastOffset; at++)
            accepted.add(`${partition}:${at}`)
        },
      }),
    )
    const seen = new Set<string>()
    const loops = consumers.map((consumer) =>
      take(consumer, -1, ({ partition, offset, value }) => {
        if (accepted.has(`${partition}:${offset}`)) again.push(value)
        seen.add(value)
      }),
    )
    for (const broker of [1, 2, 3]) {
      const sending = send(numbers(300, 300 * (broker - 1)))
      await eventually(() => seen.size > 300 * (broker - 1), {
        what: 'records are being read',
        timeoutMs: WAIT_MS_MAX,
      })
      const fault = await cluster.chaos.kill(broker)
      await sending
      await eventually(() => seen.size === 300 * broker, { what: 'all records are read' })
      await fault.heal()
      await cluster.until.healthy()
    }
    await eventually(async () => (await lagOf('failover')) === 0n, {
      what: 'all records are accepted',
      timeoutMs: WAIT_MS_MAX,
    })
    await Promise.all([...consumers.map((it) => it.close()), ...loops])
    t.same(again, [])
    const starts = await admin.listOffsets(
      [0, 1, 2].map((partition) => ({ topic: '__share_group_state', partition })),
      'latest',
    )
    t.ok(
      starts.every(({ offset }) => (offset ?? 0n) > 0n),
      'every coordinator took part',
    )
  },
)
