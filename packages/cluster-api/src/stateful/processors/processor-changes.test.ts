// A processor whose input, changelog or code changes skips nothing and forgets nothing in silence.
import { rejects } from 'node:assert/strict'
import { eventually } from '@actorlog/assert/eventually'
import { LONG } from '@actorlog/assert/long-tests'
import type { ClientEvent } from '@actorlog/client'
import {
  type ProcessorDefinition,
  type ProcessorOptions,
  processor,
} from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { punctual } from '../fixtures/shop.ts'

const events: ClientEvent[] = []
const cluster = await Cluster.start({ onEvent: (event) => events.push(event) })
const producer = cluster.producer()
t.teardown(() => cluster.close())

const eventOf = (type: string, topic: string) =>
  eventually(() =>
    events.find((each) => each.type === type && 'topic' in each && each.topic === topic),
  )

async function fill(name: string, count: number, key = 'k'): Promise<void> {
  await cluster.admin.createTopics({ name, partitions: 1 }, { ifNotExists: true })
  await producer.sendAll(name, Array(count).fill({ key, value: 'x', partition: 0 }))
}

type State = Record<string, number>

/** Counts the records of each key; `seen` gets each state. */
function counting(
  name: string,
  input: string,
  more: Partial<ProcessorOptions<string, State>> = {},
) {
  const seen: State[] = []
  const definition = processor(name, {
    input,
    state: (): State => ({ n: 0 }),
    process(s) {
      s['n'] = Number(s['n']) + 1
      seen.push({ ...s })
    },
    ...more,
  })
  return { definition, seen }
}

/** Runs until so many records are processed, and resolves with the last state. */
async function run({ definition, seen }: ReturnType<typeof counting>, count: number) {
  await using system = await System.start({ workers: 0, cluster })
  await system.run(definition)
  await eventually(() => seen.length >= count)
  await cluster.until.lag(definition.name, 0)
  return seen.at(-1)
}

async function failureOf(definition: ProcessorDefinition, meanwhile = async () => {}) {
  await using system = await System.start({ workers: 0, cluster })
  const failed = new Promise((resolve) =>
    system.watch((event) => 'error' in event && resolve(event.error)),
  )
  await system.run(definition)
  await meanwhile()
  return String(await failed)
}

t.test('another input is refused', async (t) => {
  await fill('orders', 2)
  await fill('orders-v2', 3)
  await run(counting('billing', 'orders'), 2)
  const { definition, seen } = counting('billing', 'orders-v2')
  t.match(await failureOf(definition), /has read 'orders' so far.*'orders-v2'/)
  t.same(seen, [])
})

t.test('an input that was created again is read from its start', async (t) => {
  await fill('again', 2)
  await run(counting('again', 'again'), 2)
  await cluster.admin.deleteTopics(['again'])
  await fill('again', 3)
  t.same(await run(counting('again', 'again'), 3), { n: 5 })
  t.match(await eventOf('offsetReset', 'again'), { reason: 'topic-recreated', from: 2n, to: 0n })
  await fill('again', 1)
  t.same(await run(counting('again', 'again'), 1), { n: 6 }, 'once')
})

t.test('after a restore that has renumbered its input, no record is skipped', async (t) => {
  await fill('restored', 3)
  await run(counting('restored', 'restored'), 3)
  const changes = []
  await using consumer = cluster.consumer({ topics: 'restored-changelog', from: 'earliest' })
  for await (const { key, value, headers } of consumer) {
    changes.push({ key, value, headers })
    if (String(value).includes('"offset":"3"')) break
  }
  await consumer.close()
  // What `snapshot restore` makes of an input that had lost its first two records, and gained four.
  await cluster.admin.deleteTopics(['restored', 'restored-changelog'])
  await fill('restored', 5)
  await cluster.admin.createTopics({
    name: 'restored-changelog',
    partitions: 1,
    config: { 'cleanup.policy': 'compact' },
  })
  await producer.sendAll('restored-changelog', changes)
  await cluster.admin.alterGroupOffsets('restored', [
    { topic: 'restored', partition: 0, offset: 1n },
  ])
  t.same(await run(counting('restored', 'restored'), 1), { n: 7 })
})

t.test('records that retention has passed are reported', async (t) => {
  await fill('short', 1)
  await run(counting('slow', 'short'), 1)
  await fill('short', 3)
  await cluster.admin.deleteRecords([{ topic: 'short', partition: 0, before: 3n }])
  t.same(await run(counting('slow', 'short'), 1), { n: 2 })
  t.match(await eventOf('recordsSkipped', 'short'), { from: 1n, to: 3n })
})

t.test('an offset that a broker wrongly calls out of range repeats no record', async (t) => {
  await fill('behind', 2)
  await run(counting('steady', 'behind'), 2)
  await fill('behind', 1)
  // What a deposed leader answers whose log ends before the offset.
  await cluster.chaos.respond('Fetch', { error: 'OFFSET_OUT_OF_RANGE', topic: 'behind', times: 1 })
  t.same(await run(counting('steady', 'behind'), 1), { n: 3 })
  t.match(await eventOf('offsetReset', 'behind'), { from: 2n, to: 0n })
})

t.test('more partitions are refused with a state, and taken without', async (t) => {
  await fill('grown', 1)
  const { definition, seen } = counting('keyed', 'grown')
  const grow = async () => {
    await cluster.until.lag('keyed', 0)
    await cluster.admin.createPartitions('grown', 2)
    await fill('grown', 1)
  }
  const refusal = /'grown' has 2 partitions, but the state of the processor 'keyed' is for 1/
  t.match(await failureOf(definition, grow), refusal, 'while it runs')
  t.equal(seen.length, 1)
  await using system = await System.start({ workers: 0, cluster })
  await rejects(system.run(definition), { message: refusal })

  await fill('spread', 1)
  const partitions: number[] = []
  const plain = processor('plain', {
    input: 'spread',
    process: (_, r) => partitions.push(r.partition),
  })
  const job = await system.run(plain)
  await cluster.until.lag('plain', 0)
  await job.close()
  await cluster.admin.createPartitions('spread', 2)
  await producer.send('spread', { partition: 1, value: 'x' })
  await system.run(plain)
  await eventually(() => partitions.length === 2)
  t.same(partitions, [0, 1])
})

t.test('partitions that are added before the first commit are refused too', async (t) => {
  await cluster.admin.createTopics({ name: 'early', partitions: 2 })
  const { definition, seen } = counting('unused', 'early')
  const failures: { id: string; error: unknown }[] = []
  await using system = await System.start({ workers: 0, cluster })
  system.watch((event) => event.type === 'actorFailed' && failures.push(event))
  await system.run(definition)
  // A partition is taken with a marker in the changelog.
  const changelog = [{ topic: 'unused-changelog', partition: 0 }]
  await eventually(
    async () => (await cluster.admin.listOffsets(changelog, 'latest'))[0]?.offset !== 0n,
  )
  // Its member would refuse too, but only after a rebalance.
  const fault = await cluster.chaos.respond('JoinGroup', { error: 'COORDINATOR_LOAD_IN_PROGRESS' })
  await cluster.admin.createPartitions('early', 3)
  // The key has moved between two of the old partitions.
  for (const partition of [0, 1]) await producer.send('early', { key: 'k', value: 'x', partition })
  const count = (id: string) => failures.filter((each) => each.id === id).length
  await eventually(() => seen.length > 0 || count('0') >= 2 || count('group') > 0)
  await fault.heal()
  t.same(seen, [], 'a partition refuses also when it starts again')
  t.match(String(failures[0]?.error), /'early' has 3 partitions, .* for 2, .*new name and 'keyBy/)
})

t.test('after more partitions, only keyBy brings the records of a key together', async (t) => {
  await fill('moved', 1)
  await cluster.admin.createPartitions('moved', 2)
  await producer.send('moved', { key: 'k', value: 'x', partition: 1 })
  t.same(await run(counting('apart', 'moved'), 2), { n: 1 })
  const keyBy = (record: { key: unknown }) => String(record.key)
  t.same(await run(counting('together', 'moved', { keyBy } as never), 2), { n: 2 })
})

t.test('fewer partitions are refused also by one that has had no record', async (t) => {
  await cluster.admin.createTopics({ name: 'shrunk', partitions: 2 })
  await producer.send('shrunk', { key: 'k', value: 'x', partition: 1 })
  await run(counting('divided', 'shrunk'), 1)
  await cluster.admin.deleteTopics(['shrunk'])
  await fill('shrunk', 1)
  const { definition, seen } = counting('divided', 'shrunk')
  t.match(
    await failureOf(definition),
    /'shrunk' has 1 partitions, but the state of the processor 'divided' is for 2/,
  )
  t.same(seen, [])
})

t.test('new partitions refuse also if the changelog has grown with the input', async (t) => {
  await cluster.admin.createTopics({ name: 'doubled', partitions: 2 })
  await producer.send('doubled', { key: 'k', value: 'x', partition: 1 })
  await run(counting('regrown', 'doubled'), 1)
  for (const topic of ['doubled', 'regrown-changelog'])
    await cluster.admin.createPartitions(topic, 4)
  await producer.send('doubled', { key: 'k', value: 'x', partition: 3 })
  const { definition, seen } = counting('regrown', 'doubled')
  const failures = new Map<string, string>()
  await using system = await System.start({ workers: 0, cluster })
  system.watch((event) => {
    if (event.type === 'actorFailed') failures.set(event.id, String(event.error))
  })
  await system.run(definition)
  await eventually(() => seen.length > 0 || failures.size === 4)
  t.same(seen, [])
  for (const failure of failures.values())
    t.match(
      failure,
      /'doubled' has 4 partitions, but the state of the processor 'regrown' is for 2/,
    )
})

t.test('an idle processor finds an added partition', LONG, async (t) => {
  await fill('widened', 1)
  const partitions: number[] = []
  const idle = processor('idle', {
    input: 'widened',
    process: (_, r) => partitions.push(r.partition),
  })
  await using system = await System.start({ workers: 0, cluster })
  await system.run(idle)
  await cluster.until.lag('idle', 0)
  await cluster.admin.createPartitions('widened', 2)
  await producer.send('widened', { partition: 1, value: 'x' })
  await eventually(() => partitions.length === 2)
  t.same(partitions, [0, 1])
})

t.test('all new keys go on when the input comes back with fewer partitions', LONG, async (t) => {
  const keys = [...'abcdefgh']
  const seen = new Set<unknown>()
  const rekey = processor('narrowed', {
    input: 'narrowed',
    keyBy: ({ value }) => `${value}`,
    process: (_, { key }) => void seen.add(key),
  })
  await cluster.admin.createTopics({ name: 'narrowed', partitions: 2 })
  await using system = await System.start({ workers: 0, cluster })
  system.watch(() => {})
  await system.run(rekey)
  await cluster.admin.deleteTopics(['narrowed'])
  await cluster.admin.createTopics({ name: 'narrowed', partitions: 1 })
  await using writer = cluster.producer()
  await writer.sendAll(
    'narrowed',
    keys.map((value) => ({ value, partition: 0 })),
  )
  await eventually(() => seen.size === keys.length)
  t.same([...seen].sort(), keys)
})

t.test('a changelog that has lost states is refused', async (t) => {
  await fill('keys', 1, 'a')
  await run(counting('lossy', 'keys'), 1)
  await producer.send('lossy-changelog', { key: 'all:a', value: null })
  t.match(await failureOf(counting('lossy', 'keys').definition), /lacks 1 of the states/)
})

t.test('a state gains new fields, and migrates', async (t) => {
  const step = async (more: Parameters<typeof counting>[2]) => {
    await fill('shapes', 1)
    return run(counting('shapes', 'shapes', more), 1)
  }
  await step({})
  t.same(await step({ state: () => ({ n: 0, added: 7 }) }), { n: 2, added: 7 })
  await fill('shapes', 1)
  t.match(await failureOf(counting('shapes', 'shapes', { version: 2 }).definition), /'migrate'/)
  const migrate = (s: State) => ({ n: Number(s['n']) * 10 })
  t.same(await run(counting('shapes', 'shapes', { version: 2, migrate }), 1), { n: 21 })
  t.same(await step({ version: 2, migrate }), { n: 22 }, 'once')
  await fill('shapes', 1)
  t.match(await failureOf(counting('shapes', 'shapes').definition), /stored with version 2/)
  const process = (s: object) => Object.assign(s, { url: new URL('http://localhost') })
  t.match(await failureOf(counting('url', 'shapes', { process }).definition), /instance of URL/)
})

t.test("late records on a worker thread reach the cluster's hook", async (t) => {
  await cluster.admin.createTopics({ name: 'arrivals', partitions: 1 })
  const now = Date.now()
  const records = [0, 5000, 6000, 0].map((age) => ({ value: 'x', timestamp: now - age }))
  await producer.sendBatch('arrivals', records)
  await using system = await System.start({ workers: 1, cluster })
  await system.run(punctual)
  t.match(await eventOf('recordsLate', 'arrivals'), { processor: 'punctual', offset: 1n })
  // Each commit reports its own, and one may fall between the two.
  const reported = () =>
    events.reduce(
      (sum, it) => sum + (it.type === 'recordsLate' && it.topic === 'arrivals' ? it.count : 0),
      0,
    )
  await eventually(() => reported() >= 2)
  t.equal(reported(), 2)
})

t.test('an output has the time of its input record, or of its window', async (t) => {
  await cluster.admin.createTopics(['timed', 'out'].map((name) => ({ name, partitions: 1 })))
  const base = Math.floor(Date.now() / 1000) * 1000 - 60_000
  await producer.sendBatch(
    'timed',
    [100, 2500].map((at) => ({ value: 'x', timestamp: base + at })),
  )
  await using system = await System.start({ workers: 0, cluster })
  await system.run(
    processor('timed', {
      input: 'timed',
      window: { size: '1s' },
      state: () => ({}),
      process() {
        this.send('out', { value: 'each' })
      },
      closed() {
        this.send('out', { value: 'closed' })
        this.send('out', { value: 'own', timestamp: base })
      },
    }),
  )
  const times: number[] = []
  await using consumer = cluster.consumer({ topics: 'out', from: 'earliest' })
  for await (const { timestamp } of consumer) if (times.push(+timestamp - base) === 4) break
  t.same(times, [100, 999, 0, 2500])
})
