// What a call to an entity costs, and that commits without a transaction are as exact as the others. In virtual time.

import { Cluster } from '@actorlog/broker'
import { Client, fenceAndMark } from '@actorlog/client'
import { isAboutSpeed } from '@actorlog/runtime/actors'
import {
  describeEntityKind,
  entity,
  readEntity,
  readUpTo,
  StatefulSystem,
} from '@actorlog/stateful-system'
import t, { type Test } from 'tap'
import { CLUSTER_ID, OPTIONS, until, world } from '../scenarios/fixtures/virtual-cluster.ts'
import { Network, WRITES } from './fixtures/network.ts'

t.setTimeout(240_000)

const GROUP = 'entity.counter'
const INBOX = `${GROUP}.inbox`
const CHANGELOG = `${GROUP}.changelog`
const REPLIES = `${GROUP}.replies`

const described: number[] = []
const told = { isSo: false }

function counterOf(partitions: number) {
  return entity('counter', {
    partitions,
    sessionTimeout: '6s',
    state: () => ({ count: 0 }),
    on: {
      add: (state) => ++state.count,
      read: (state) => state.count,
      describe(state) {
        described.push(state.count)
        return `secret ${state.count}`
      },
      addIfTold: (state) => (told.isSo ? ++state.count : 'no'),
      publish(state) {
        this.send('counts', { value: `${state.count}` })
      },
    },
  })
}

async function stage(
  t: Test,
  partitions: number,
  properties: Record<string, string> = {},
  seed = 1,
) {
  const appends = { count: 0 }
  const { system, doors, host } = await world(seed, {
    observe: ({ kind, message }) => {
      if (kind === 'partition' && message.type === 'append') appends.count++
    },
  })
  const run = <T>(promise: Promise<T>) => until(system, promise, 1)
  const pass = (ms: number) => until(system, new Promise<void>((done) => system.defer(done, ms)))
  const all = {
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
    'group.initial.rebalance.delay.ms': '0',
    ...properties,
  }
  const cluster = await run(Cluster.start(host, CLUSTER_ID, { ...OPTIONS, properties: all }))
  const client = await run(Client.connect(cluster.bootstrapServers, { doors }))
  const counter = counterOf(partitions)
  const started: { network: Network; actors: StatefulSystem }[] = []
  const process = async () => {
    const network = new Network(doors)
    const connection = { bootstrap: cluster.bootstrapServers, options: { doors: network.doors } }
    const actors = await run(StatefulSystem.start({ workers: 0, cluster: { connection } }))
    actors.watch(() => {})
    started.push({ network, actors })
    const ask = (id = 'a') => actors.entity(counter, id).with({ timeout: '25s' }).ask
    return { network, actors, ask }
  }
  const owner = async () => {
    const its = await process()
    await run(its.actors.run(counter))
    return its
  }
  t.teardown(async () => {
    for (const { network } of started) network.heal()
    await run(Promise.all(started.map(({ actors }) => actors.close())))
    await run(client.close())
    await cluster.close({ now: true })
  })
  const groupOffset = async () =>
    (await run(client.admin.describeGroups([GROUP])))[0]?.offsets[0]?.committed
  /** After a start has gone well, a call whose transaction lets the next second's commits do without one. */
  const warm = async (call: () => Promise<unknown>) => {
    await run(call())
    await pass(4000)
    await run(call())
    // The coordinator completes it a little later.
    await pass(300)
  }
  return { cluster, counter, doors, run, pass, client, appends, process, owner, groupOffset, warm }
}

const isProduce = (request: Buffer) => request.readInt16BE(4) === 0
const toChangelog = (request: Buffer) => isProduce(request) && request.includes('progress')

t.test('the cost of a call', async (t) => {
  const { run, pass, client, appends, owner, groupOffset, warm } = await stage(t, 1)
  const { network, ask } = await owner()
  const costOf = async (work: () => Promise<unknown>) => {
    network.counts = {}
    appends.count = 0
    await run(work())
    await pass(20)
    return { ...network.counts, replicatedWrites: appends.count }
  }
  await run(ask().publish())
  await warm(ask().read)
  t.strictSame(
    await costOf(ask().add),
    { Produce: 2, replicatedWrites: 2 },
    'a change, whose reply stays on the thread',
  )
  const end = async () =>
    (await run(client.admin.listOffsets([{ topic: CHANGELOG, partition: 0 }], 'latest')))[0]?.offset
  const before = (await end()) ?? 0n
  t.strictSame(await costOf(ask().read), { Produce: 3, replicatedWrites: 3 }, 'a read')
  t.equal(await end(), before + 2n, "which stores only the progress and its producer's sequence")
  t.equal(await groupOffset(), 3n, 'the group is behind')
  t.match(await run(describeEntityKind(client, 'counter')), { backlog: 0, handled: 5 })
  await costOf(ask().publish)
  t.match(
    network.counts,
    { EndTxn: 2, InitProducerId: undefined, TxnOffsetCommit: undefined },
    'a record needs a new epoch and a transaction',
  )
  await pass(1000)
  t.equal(await groupOffset(), 6n, 'the group has caught up')
  t.strictSame(
    await costOf(() => pass(3000)),
    { replicatedWrites: 0 },
    'and nothing more is written',
  )
})

t.test('a call from another process costs three writes', async (t) => {
  const { run, pass, appends, process, owner, warm } = await stage(t, 1)
  await owner()
  const { ask } = await process()
  await warm(ask().add)
  appends.count = 0
  t.equal(await run(ask().add()), 3)
  await pass(20)
  t.equal(appends.count, 3)
})

t.test('a reply on the thread waits for the acknowledgement of its append', async (t) => {
  const { run, pass, owner, warm } = await stage(t, 1)
  const { network, ask } = await owner()
  await warm(ask().add)
  network.holdsFrom = toChangelog
  const answers: number[] = []
  const asked = ask()
    .add()
    .then((count) => answers.push(count))
  await pass(200)
  t.strictSame([answers, network.held.length > 0], [[], true])
  network.heal()
  await run(asked)
  t.strictSame([answers, await run(ask().add())], [[3], 4])
})

t.test('the cost of 50 calls at a time, on 8 partitions', async (t) => {
  const { run, appends, owner, warm } = await stage(t, 8)
  const { network, ask } = await owner()
  const all = () => Promise.all(Array.from({ length: 50 }, (_, id) => ask(`${id}`).add()))
  await warm(all)
  network.counts = {}
  appends.count = 0
  t.strictSame(await run(all()), Array(50).fill(3))
  t.equal(appends.count, 2 * 8, 'two replicated writes for each partition')
  t.strictSame(Object.keys(network.counts), ['Produce'])
  t.ok((network.counts['Produce'] ?? 0) < 2 * 8, 'which share requests')
})

for (const setting of ['producer.id.expiration.ms', 'transactional.id.expiration.ms']) {
  t.test(`with a short ${setting}, each commit is a transaction`, async (t) => {
    const { run, owner, warm } = await stage(t, 1, { [setting]: '600000' })
    const { network, ask } = await owner()
    await warm(ask().add)
    network.counts = {}
    t.equal(await run(ask().add()), 3)
    t.equal(network.counts['EndTxn'], 1)
  })
}

t.test('a clean stop gives the group its offsets', async (t) => {
  const { run, pass, owner, groupOffset, warm } = await stage(t, 1)
  const { actors, ask } = await owner()
  await warm(ask().add)
  await run(ask().add())
  await run(actors.close())
  await pass(20)
  t.equal(await groupOffset(), 3n)
})

t.test('close() grants the default stopTimeout, as it does one that is written out', async (t) => {
  const { doors, run, pass, client, process } = await stage(t, 1)
  let hasBegun = false
  const wait = () => {
    hasBegun = true
    return new Promise<void>((done) => doors.timer(6500, done))
  }
  const slow = entity('slow', { partitions: 1, on: { wait } })
  const { actors } = await process()
  await run(actors.run(slow))
  await run(actors.entity(slow, 'a').tell.wait())
  while (!hasBegun) await pass(10)
  await run(actors.close())
  await pass(100)
  t.match(await run(describeEntityKind(client, 'slow')), { handled: 1, waiting: 0 })
})

t.test('a stop waits only a second for those offsets', async (t) => {
  const { counter, doors, run, process, warm } = await stage(t, 1)
  const { network, actors, ask } = await process()
  const job = await run(actors.run(counter))
  await warm(ask().add)
  await run(ask().add())
  network.holdsFrom = (request) => WRITES[request.readInt16BE(4)] === 'EndTxn'
  const beganAt = doors.clock.now()
  const closed = job.close({ timeout: '20s' })
  await run(new Promise<void>((done) => doors.timer(1100, done)))
  const requests = network.counts['TxnOffsetCommit']
  network.heal()
  await run(closed)
  t.ok(doors.clock.now() - beganAt < 2000)
  t.equal(network.counts['TxnOffsetCommit'], requests, 'the commit was given up')
})

t.test('also if their commit has been hanging for long', async (t) => {
  const { counter, doors, run, pass, process, warm } = await stage(t, 1)
  const { network, actors, ask } = await process()
  const job = await run(actors.run(counter))
  await warm(ask().add)
  // The task's upkeep, five seconds after its next commit, is to wake it while the commit hangs.
  await pass(7000)
  await run(ask().add())
  await pass(300)
  await run(ask().add())
  network.drops = (request) => WRITES[request.readInt16BE(4)] === 'EndTxn'
  await pass(6000)
  const beganAt = doors.clock.now()
  await run(job.close({ timeout: '20s' }))
  t.ok(doors.clock.now() - beganAt < 2000)
})

t.test('a stop that fails to write only those offsets warns of no repeats', async (t) => {
  const { run, client, owner, warm } = await stage(t, 1)
  const { actors, ask } = await owner()
  await warm(ask().add)
  await run(ask().add())
  const rival = client.producer({ transactionalId: `${GROUP}/0` })
  await run(fenceAndMark(rival, [{ topic: CHANGELOG, partition: 0 }]))
  const warnings = t.capture(process, 'emitWarning')
  await run(actors.close())
  t.strictSame(warnings.args(), [])
})

t.test('replies are idempotent, as a chaos run expects of an application', async (t) => {
  const { run, client, process, owner, warm } = await stage(t, 1)
  await owner()
  const { ask } = await process()
  await warm(ask().add)
  await run(ask().add())
  const producers = await run(client.admin.describeProducers([{ topic: REPLIES, partition: 0 }]))
  t.equal(producers.length, 2, 'one for transactions, and one for the replies after an append')
})

t.test('an owner that was fenced neither stores nor answers', async (t) => {
  const { run, pass, client, owner, warm } = await stage(t, 1)
  const { ask } = await owner()
  await warm(ask().add)
  const rival = client.producer({ transactionalId: `${GROUP}/0` })
  await run(fenceAndMark(rival, [{ topic: CHANGELOG, partition: 0 }]))
  const answers: number[] = []
  const asked = ask()
    .add()
    .then((count) => answers.push(count))
  await pass(200)
  t.strictSame(answers, [])
  t.match(await run(readEntity(client, 'counter', 'a')), { state: { count: 2 } })
  await run(asked)
  t.strictSame(answers, [3], 'until it has taken the partition back')
})

t.test("an owner that was fenced leaves its successor's transaction alone", async (t) => {
  const { run, pass, client, owner, warm } = await stage(t, 1)
  const { ask } = await owner()
  await warm(ask().add)
  await run(ask().add())
  const rival = client.producer({ transactionalId: `${GROUP}/0` })
  await run(fenceAndMark(rival, [{ topic: CHANGELOG, partition: 0 }]))
  const open = await run(rival.transaction())
  await run(open.send(REPLIES, { partition: 0, value: '' }))
  // Meanwhile the group's offsets are due, for which the first owner needs a new epoch.
  await pass(1000)
  await t.resolves(run(open.commit()))
})

t.test('a write that arrives after the next owner has begun is refused', async (t) => {
  const { run, pass, client, process, owner, warm } = await stage(t, 1)
  const [first, { ask }] = [await owner(), await process()]
  await warm(ask().add)
  first.network.holdsFrom = toChangelog
  const asked = ask().add()
  await pass(20)
  t.equal(first.network.held.length > 0, true)
  await owner()
  t.strictSame([await run(asked), await run(ask().add())], [3, 4])
  await pass(2000)
  first.network.held.shift()?.()
  await pass(200)
  t.match(await run(readEntity(client, 'counter', 'a')), { state: { count: 4 } })
})

t.test('the next owner sends the replies that the last one could not', async (t) => {
  const { run, pass, client, process, owner, groupOffset, warm } = await stage(t, 1)
  const [first, { ask }] = [await owner(), await process()]
  await warm(ask().add)
  first.network.holdsFrom = (request) => isProduce(request) && !toChangelog(request)
  const asked = ask().add()
  await pass(20)
  t.match(await run(readEntity(client, 'counter', 'a')), { state: { count: 3 } })
  await owner()
  t.equal(await run(asked), 3)
  await pass(20)
  t.equal(await groupOffset(), 3n)
  t.equal(await run(ask().add()), 4)
})

t.test(
  'a call counts once although its producer was forgotten, and it was stored twice',
  async (t) => {
    const { cluster, counter, run, pass, client, process, owner } = await stage(t, 1)
    const [first, caller] = [await owner(), await process()]
    const offsetAt = async (end: 'earliest' | 'latest') =>
      (await run(client.admin.listOffsets([{ topic: INBOX, partition: 0 }], end)))[0]?.offset
    const leader = async () =>
      (await run(client.admin.describeTopics([INBOX])))[0]?.partitions[0]?.leader ?? 0
    const absent = await leader()
    await run(cluster.stop(absent))
    await run(caller.ask().read())
    caller.network.cutsAfter = isProduce
    const added = caller.actors.entity(counter, 'a').with({ timeout: '110s' }).tell.add()
    await pass(8000)
    t.strictSame([await offsetAt('earliest'), await offsetAt('latest')], [2n, 2n], 'it is trimmed')
    await run(first.actors.close())
    await run(cluster.restart(absent))
    await pass(5000)
    await run(client.admin.electLeaders('preferred', [{ topic: INBOX, partition: 0 }]))
    await pass(500)
    t.equal(await leader(), absent)
    caller.network.heal()
    await run(added)
    t.equal(await offsetAt('latest'), 3n, 'the leader has stored the retry')
    const { ask } = await owner()
    t.equal(await run(ask().read()), 1)
  },
)

t.test('an answer that changes nothing', async (t) => {
  const { run, pass, client, process, owner, warm } = await stage(t, 1)
  const { ask } = await process()
  let { network } = await owner()
  const replaceOwner = async () => {
    ;({ network } = await owner())
  }
  await warm(ask().add)
  network.counts = {}
  t.equal(await run(ask().describe()), 'secret 2')
  await pass(20)
  t.equal(network.counts['EndTxn'], undefined, 'needs no transaction')
  network.holdsFrom = () => true
  await replaceOwner()
  await warm(ask().add)
  t.strictSame(described.splice(0), [2], 'is not made again once it was sent')

  network.holdsFrom = (request) => isProduce(request) && !toChangelog(request)
  const asked = ask().describe()
  await pass(20)
  const added = ask().add()
  await replaceOwner()
  t.strictSame([await run(asked), await run(added)], ['secret 4', 5], 'is made again if it was not')
  t.strictSame(described.splice(0), [4, 4])

  await warm(ask().add)
  network.holdsFrom = (request) => isProduce(request) && !toChangelog(request)
  const refused = ask()
    .addIfTold()
    .catch((error) => error)
  await pass(20)
  told.isSo = true
  await replaceOwner()
  t.match(await run(refused), { outcome: 'not-written', message: /Repeat the call/ })
  t.equal(await run(ask().read()), 7, 'and then changes nothing either')

  const place = { topic: CHANGELOG, partition: 0 }
  const [last] = await run(client.admin.listOffsets([place], 'latest'))
  const copies: string[] = []
  const each = ({ key, value }: { key: unknown; value: unknown }) => {
    const { replies = [] } = `${key}` === 'progress' ? JSON.parse(`${value}`) : {}
    for (const [, copy] of replies) copies.push(Buffer.from(copy, 'base64').toString())
  }
  await run(readUpTo(client, { ...place, from: 0n, end: last?.offset ?? 0n, each }))
  t.strictSame(
    copies.filter((it) => /secret|no/.test(it)),
    [],
    'has no copy in the changelog',
  )
})

t.test('no append is sent before the marker of the last transaction is written', async (t) => {
  const { run, owner, pass, warm } = await stage(t, 1)
  const { network, ask } = await owner()
  await warm(ask().add)
  let writes = 0
  network.drops = (request) => {
    writes += Number(toChangelog(request))
    return false
  }
  await pass(2000)
  // The first is a transaction, and the second waits for nothing but its response.
  const first = ask().add()
  await pass(1)
  t.strictSame(await run(Promise.all([first, first.then(() => ask().add())])), [3, 4])
  t.equal(writes, 2)
})

t.test('a write without a response is repeated in a transaction, and counts once', async (t) => {
  const { run, pass, client, process, owner, warm } = await stage(t, 1)
  const [{ network, actors }, { ask }] = [await owner(), await process()]
  const events: unknown[] = []
  actors.watch((event) => isAboutSpeed(event) || events.push(event))
  await warm(ask().add)
  network.holdsFrom = toChangelog
  const asked = ask().add()
  await pass(1500)
  network.heal()
  t.strictSame([await run(asked), await run(ask().add())], [3, 4])
  t.match(await run(describeEntityKind(client, 'counter')), { handled: 4 })
  t.strictSame(events, [], 'without a new start')
})

t.test(
  "a copy of the topics continues behind the changelog, not at the group's offset",
  async (t) => {
    const source = await stage(t, 1)
    const { network, ask } = await source.owner()
    await source.warm(ask().add)
    for (let count = 0; count < 3; count++) await source.run(ask().add())
    network.holdsFrom = () => true
    t.equal(await source.groupOffset(), 2n)
    // Another seed gives the topics other ids.
    const { run, client, process, owner } = await stage(t, 1, {}, 2)
    // A first call creates the topics, and moves the offsets in the inbox.
    const caller = await process()
    await run(caller.actors.entity(counterOf(1), 'a').tell.add())
    const producer = client.producer()
    for (const topic of [INBOX, CHANGELOG, REPLIES]) {
      const place = { topic, partition: 0 }
      const [last] = await source.run(source.client.admin.listOffsets([place], 'latest'))
      const records: { key: Uint8Array | null; value: Uint8Array | null }[] = []
      const each = ({
        key,
        value,
        headers,
      }: Parameters<Parameters<typeof readUpTo>[1]['each']>[0]) =>
        void records.push({ key, value, ...{ headers } })
      await source.run(
        readUpTo(source.client, { ...place, from: 0n, end: last?.offset ?? 0n, each }),
      )
      await run(producer.sendBatch(topic, records))
    }
    await run(client.admin.alterGroupOffsets(GROUP, [{ topic: INBOX, partition: 0, offset: 3n }]))
    await owner()
    t.equal(await run(caller.ask().add()), 6)
  },
)
