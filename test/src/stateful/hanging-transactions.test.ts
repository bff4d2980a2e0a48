// Transactions whose markers the coordinator skips, as Apache Kafka's can. In virtual time.
import { Cluster } from '@actorlog/broker'
import { Client, type ClientEvent, codec, topic } from '@actorlog/client'
import { actor, entity, StatefulSystem } from '@actorlog/stateful-system'
import t, { containing, type Test } from 'tap'
import { CLUSTER_ID, OPTIONS, until, world } from '../scenarios/fixtures/virtual-cluster.ts'
import { Network } from './fixtures/network.ts'

t.setTimeout(240_000)

const KIND = 'entity.account'
const INBOX = `${KIND}.inbox`
const CHANGELOG = `${KIND}.changelog`
const OFFSETS = '__consumer_offsets'
const [PRODUCE, FETCH, END_TXN, WRITE_MARKERS, DESCRIBE_PRODUCERS] = [0, 1, 26, 27, 61]

const AUTHORIZER = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
}

const account = entity('account', {
  partitions: 1,
  sessionTimeout: '6s',
  state: () => ({ paid: 0, credits: 0 }),
  on: {
    pay(state) {
      this.send('ledger', { value: `${++state.paid}` })
      this.entity(account, 'b').tell.credit()
      return state.paid
    },
    credit: (state) => void state.credits++,
    read: (state) => ({ ...state }),
  },
})

const tally = actor('tally', {
  journal: topic('tallies', { key: codec.string, value: codec.string, partitions: 1 }),
  state: () => ({ count: 0 }),
  on: { add: (state) => ++state.count },
})

interface Marker {
  topic: string
  committed: boolean
}

async function stage(t: Test, { oldProtocol = false, mayAlter = true, properties = {} } = {}) {
  const skipped: string[] = []
  const faults: { skips?: ((marker: Marker) => boolean) | undefined } = {}
  const omits = (step: object) =>
    faults.skips?.(step as Marker) === true && skipped.push((step as Marker).topic) > 0
  const { system, doors, host } = await world(1, { nodes: ['broker-1'], omits })
  const run = <T>(promise: Promise<T>) => until(system, promise)
  const pass = (ms: number) => run(new Promise<void>((done) => system.defer(done, ms)))
  const all = {
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
    'group.initial.rebalance.delay.ms': '0',
    ...(mayAlter ? {} : AUTHORIZER),
    ...properties,
  }
  const options = { ...OPTIONS, brokers: 1, properties: all }
  const kafkaVersion = oldProtocol ? ('3.9' as const) : undefined
  const cluster = await run(Cluster.start(host, CLUSTER_ID, { ...options, kafkaVersion }))
  const reports: Extract<ClientEvent, { type: 'transactionHanging' }>[] = []
  const onEvent = (event: ClientEvent) =>
    void (event.type === 'transactionHanging' && reports.push(event))
  const client = await run(Client.connect(cluster.bootstrapServers, { doors, onEvent }))
  await run(client.admin.createTopics({ name: 'ledger', partitions: 1 }))
  const onCluster = {
    principal: 'User:*',
    resourceType: 'cluster',
    resourceName: 'kafka-cluster',
  } as const
  // Once the cluster has an ACL, it allows nothing else.
  if (!mayAlter)
    await run(client.admin.createAcls([{ ...onCluster, operation: 'describe-configs' }]))
  const systems: StatefulSystem[] = []
  const process = async ({ runs = true } = {}) => {
    const network = new Network(doors)
    const options = { doors: network.doors, onEvent }
    const connection = { bootstrap: cluster.bootstrapServers, options }
    const actors = await run(StatefulSystem.start({ workers: 0, cluster: { connection } }))
    actors.watch(() => {})
    systems.push(actors)
    const running = runs ? actors.run(account) : undefined
    const ref = (id: string) => actors.entity(account, id).with({ timeout: '50s' })
    return { network, actors, ref, running }
  }
  const owner = async () => {
    const its = await process()
    await run(Promise.resolve(its.running))
    await run(its.ref('a').ask.read())
    await pass(2000)
    return its
  }
  t.capture(globalThis.process, 'emitWarning')
  t.teardown(async () => {
    faults.skips = undefined
    await run(Promise.allSettled(systems.map((it) => it.close({ timeout: '1s' }))))
    await run(client.close())
    await cluster.close({ now: true })
  })
  /** Each of these topics loses its next marker with that outcome. */
  const skip = (topics: string[], committed = true, when = () => true) => {
    const left = new Set(topics)
    faults.skips = (marker) => when() && marker.committed === committed && left.delete(marker.topic)
  }
  const open = async (topic: string) => {
    const producers = await run(client.admin.describeProducers([{ topic, partition: 0 }]))
    return producers.flatMap((it) => it.transactionStartOffset ?? [])
  }
  const ledger = async () => {
    const values: string[] = []
    const consumer = client.consumer({
      topics: 'ledger',
      from: 'earliest',
      isolation: 'read_committed',
    })
    const read = (async () => {
      for await (const { value } of consumer) values.push(`${value}`)
    })()
    await pass(500)
    await run(Promise.all([consumer.close(), read]))
    return values
  }
  return {
    cluster,
    client,
    run,
    pass,
    process,
    owner,
    faults,
    skip,
    skipped,
    open,
    ledger,
    reports,
  }
}

const keyOf = (request: Buffer) => request.readInt16BE(4)

/** The process is cut off just before or after it asks for the commit of its next tell. */
function cutAtCommit(network: Network, when: 'before' | 'after') {
  let hasTold = false
  network.cutsAfter = (request) => {
    hasTold ||= keyOf(request) === PRODUCE && request.includes('credit')
    return hasTold && keyOf(request) === END_TXN
  }
  network.drops = () => when === 'before' && network.isCut
}

const ALL = [INBOX, CHANGELOG, `${KIND}.replies`, 'ledger', OFFSETS]

const CLUSTERS = {
  'Kafka 4': {},
  'Kafka 3': { oldProtocol: true },
  'without Alter': { mayAlter: false },
}

for (const [protocol, options] of Object.entries(CLUSTERS)) {
  for (const topics of [[INBOX], ['ledger'], [OFFSETS], [CHANGELOG], ALL]) {
    const where = topics === ALL ? 'all partitions' : topics[0]
    t.test(`${protocol}: a running owner finishes its commit in ${where}`, async (t) => {
      const { run, pass, owner, faults, skipped, open, ledger, reports } = await stage(t, options)
      const { ref } = await owner()
      // All markers of the next two seconds, or the commit of the credit would end them.
      faults.skips = ({ topic }) => topics.includes(topic)
      const paid = ref('a').ask.pay()
      await pass(2000)
      faults.skips = undefined
      await pass(15_000)
      t.ok(skipped.length > 0)
      for (const topic of ALL) t.strictSame(await open(topic), [], topic)
      t.equal(await run(paid), 1)
      t.match(await run(ref('b').ask.read()), { credits: 1 })
      t.strictSame([await ledger(), reports], [['1'], []])
    })
  }

  for (const topics of [[INBOX, 'ledger'], ALL]) {
    const where = topics === ALL ? 'all partitions' : 'its outputs'
    t.test(`${protocol}: the next owner finishes a commit in ${where}`, async (t) => {
      const { run, pass, owner, process, skip, skipped, ledger, reports } = await stage(t, options)
      const { ref, network } = await owner()
      cutAtCommit(network, 'after')
      skip(topics, true, () => network.isCut)
      await run(ref('a').tell.pay())
      await pass(1000)
      t.ok(skipped.includes(INBOX))
      const next = await process()
      t.match(await run(next.ref('b').ask.read()), { credits: 1 })
      t.match(await run(next.ref('a').ask.read()), { paid: 1 })
      await pass(15_000)
      t.strictSame([await ledger(), reports], [['1'], []])
    })
  }
}

for (const [topics, mayAlter] of [[INBOX, 'ledger'], [CHANGELOG], ALL].flatMap((it) => [
  [it, true] as const,
  [it, false] as const,
]))
  t.test(
    `no later commit ends an abort that hangs in ${topics.join(', ')}${mayAlter ? '' : ', without Alter'}`,
    async (t) => {
      const { run, pass, owner, process, skip, skipped, ledger, reports } = await stage(t, {
        mayAlter,
      })
      const { ref, network } = await owner()
      cutAtCommit(network, 'before')
      skip(topics, false)
      await run(ref('a').tell.pay())
      const next = await process()
      await pass(25_000)
      t.ok(skipped.includes(topics[0] ?? ''))
      t.match(await run(next.ref('a').ask.read()), { paid: 1 })
      t.match(await run(next.ref('b').ask.read()), { credits: 1 })
      t.strictSame([await ledger(), reports], [['1'], []])
    },
  )

for (const mayAlter of [true, false])
  t.test(
    `after a lost connection, no abort ends a commit that hangs${mayAlter ? '' : ', without Alter'}`,
    async (t) => {
      const { run, pass, cluster, owner, process, skip, ledger } = await stage(t, { mayAlter })
      const { ref, network } = await owner()
      skip(['ledger'])
      await run(ref('a').ask.pay())
      await pass(200)
      await run(cluster.kill(1))
      await run(cluster.restart(1))
      cutAtCommit(network, 'before')
      await run(ref('a').tell.pay())
      await pass(mayAlter ? 3000 : 20_000)
      t.ok(network.isCut)
      const next = await process()
      t.match(await run(next.ref('a').ask.read()), { paid: 2 })
      await pass(1000)
      t.strictSame(await ledger(), ['1', '2'])
    },
  )

t.test('an abort at the timeout is finished by the next owner', async (t) => {
  const { run, pass, owner, process, skip, skipped, reports } = await stage(t)
  const { ref, network } = await owner()
  cutAtCommit(network, 'before')
  skip([INBOX], false)
  await run(ref('a').tell.pay())
  await pass(25_000)
  t.strictSame(skipped, [INBOX])
  const next = await process()
  await pass(15_000)
  t.match(await run(next.ref('b').ask.read()), { credits: 1 })
  t.strictSame(reports, [])
})

t.test('a take-over whose own marker is skipped writes another', async (t) => {
  const { run, process, skip, skipped } = await stage(t)
  skip([CHANGELOG])
  const { ref } = await process()
  t.equal(await run(ref('a').with({ timeout: '10s' }).ask.pay()), 1)
  t.strictSame(skipped, [CHANGELOG])
})

for (const verb of ['commit', 'abort'] as const)
  t.test(`an outcome that nothing proves is left to the operator, who may ${verb}`, async (t) => {
    const { run, pass, client, owner, process, skip, open, ledger, reports } = await stage(t)
    const { ref, network } = await owner()
    cutAtCommit(network, verb === 'commit' ? 'after' : 'before')
    skip(ALL, verb === 'commit', () => network.isCut)
    await run(ref('a').tell.pay())
    await pass(1000)
    // The coordinator forgets the outcome.
    await run(client.producer({ transactionalId: `${KIND}/0` }).initTransactions())
    const [offset = -1n] = await open(CHANGELOG)
    const next = await process()
    await pass(20_000)
    const place = { topic: CHANGELOG, partition: 0 }
    t.match(reports, [{ ...place, offset, transactionalId: `${KIND}/0`, outcome: undefined }])
    t.match(
      reports[0]?.message,
      containing(`actorlog txn ${verb} -t ${CHANGELOG} -p 0 --start-offset ${offset}`),
    )
    t.strictSame(await open(CHANGELOG), [offset])
    await run(client.admin[`${verb}Transaction`]({ ...place, startOffset: offset }))
    await pass(20_000)
    t.match(await run(next.ref('a').ask.read()), { paid: 1 })
    t.match(await run(next.ref('b').ask.read()), { credits: 1 })
    t.strictSame(await ledger(), ['1'], 'the changelog proves the rest')
  })

t.test('a commit of an expired transactional id is proved by the changelog', async (t) => {
  const properties = {
    'transactional.id.expiration.ms': '3000',
    'transaction.remove.expired.transaction.cleanup.interval.ms': '500',
  }
  const { run, pass, client, owner, process, skip, reports } = await stage(t, { properties })
  const { ref, network } = await owner()
  await run(ref('a').tell.pay())
  await pass(500)
  cutAtCommit(network, 'after')
  skip([INBOX], true, () => network.isCut)
  await run(ref('a').tell.pay())
  await pass(8000)
  t.strictSame(await run(client.admin.listTransactions()), [])
  const next = await process()
  t.match(await run(next.ref('b').ask.read()), { credits: 2 })
  t.strictSame(reports, [])
})

for (const id of ['a', 'b'])
  t.test(`a commit that hangs in a journal is finished by the recovery of ${id}`, async (t) => {
    const { run, pass, process, skip, open, reports } = await stage(t)
    const first = await process({ runs: false })
    await run((await run(first.actors.spawn(tally, 'b'))).ask.add())
    const ref = await run(first.actors.spawn(tally, 'a'))
    await run(ref.ask.add())
    await pass(100)
    skip(['tallies'])
    await run(ref.ask.add())
    await pass(100)
    first.network.isCut = true
    t.equal((await open('tallies')).length, 1)
    const { actors } = await process({ runs: false })
    await run(actors.spawn(tally, id))
    t.strictSame([await open('tallies'), reports], [[], []])
    const again = await run((await process({ runs: false })).actors.spawn(tally, 'a'))
    t.equal(await run(again.ask.add()), 3)
  })

t.test('among many actors, a recovery lists the producers only if a commit hangs', async (t) => {
  const { run, pass, process, skip, open, reports } = await stage(t)
  const ids = Array.from({ length: 110 }, (_, at) => `other-${at}`)
  const first = await process({ runs: false })
  await run(Promise.all(ids.map(async (id) => (await first.actors.spawn(tally, id)).ask.add())))
  const ref = await run(first.actors.spawn(tally, 'a'))
  const { actors, network } = await process({ runs: false })
  const add = async (id: string) => (await actors.spawn(tally, id)).ask.add()
  let lists = 0
  network.drops = (request) => keyOf(request) === DESCRIBE_PRODUCERS && ++lists < 0
  t.equal(await run(add('other-0')), 2)
  t.strictSame(await run(Promise.all(ids.slice(1, 21).map(add))), Array(20).fill(2))
  t.equal(lists, 1, 'only the first')

  await pass(100)
  skip(['tallies'])
  await run(ref.ask.add())
  await pass(100)
  first.network.isCut = true
  t.equal((await open('tallies')).length, 1)
  t.equal(await run(add('a')), 2)
  t.ok(lists > 1)
  await pass(100)
  t.strictSame([await open('tallies'), reports], [[], []])
})

t.test(
  "without Alter, another actor's commit is reported with its outcome and that right",
  async (t) => {
    const { run, pass, process, skip, reports } = await stage(t, { mayAlter: false })
    const first = await process({ runs: false })
    await run((await run(first.actors.spawn(tally, 'b'))).ask.add())
    const ref = await run(first.actors.spawn(tally, 'a'))
    await pass(100)
    skip(['tallies'])
    await run(ref.ask.add())
    const spawned = (await process({ runs: false })).actors.spawn(tally, 'b')
    await pass(20_000)
    t.match(reports, [
      { topic: 'tallies', outcome: 'commit', message: /txn commit .* lacks Alter on the cluster/ },
    ])
    await run(ref.ask.add())
    t.equal(await run((await run(spawned)).ask.add()), 2)
  },
)

t.test('a consumer reports a transaction that hangs, and none that is alive', async (t) => {
  const { run, pass, client, skip, reports } = await stage(t)
  const producer = client.producer({ transactionalId: 'import', transactionTimeout: '10m' })
  const transaction = await run(producer.transaction())
  await run(transaction.send('ledger', { value: 'x' }))
  const first = client
    .consumer({ topics: 'ledger', from: 'earliest', isolation: 'read_committed' })
    [Symbol.asyncIterator]()
    .next()
  await pass(90_000)
  t.strictSame(reports, [])
  const place = { topic: 'ledger', partition: 0, startOffset: 0n }
  await t.rejects(run(client.admin.commitTransaction(place)), /does not hang/)
  skip(['ledger'])
  await run(transaction.commit())
  await pass(30_000)
  const [{ producerId } = {}] = await run(client.admin.describeTransactions(['import']))
  t.match(reports, [
    { topic: 'ledger', partition: 0, offset: 0n, producerId, transactionalId: 'import' },
  ])
  await run(client.admin.commitTransaction(place))
  t.equal(`${(await run(first)).value?.value}`, 'x')
})

t.test('without a skip, commits ask for no producers and write no markers', async (t) => {
  const { run, pass, owner } = await stage(t)
  const { ref, network } = await owner()
  const keys = new Set<number>()
  network.drops = (request) => keys.add(keyOf(request)).size < 0
  for (let count = 0; count < 20; count++) {
    await run(ref('a').ask.pay())
    await pass(500)
  }
  t.strictSame(
    [PRODUCE, WRITE_MARKERS, DESCRIBE_PRODUCERS].map((key) => keys.has(key)),
    [true, false, false],
  )
})

t.test('without Alter, no abort of the next owner ends a commit that hangs', async (t) => {
  const { run, pass, owner, process, skip, ledger } = await stage(t, { mayAlter: false })
  const { ref, network } = await owner()
  cutAtCommit(network, 'after')
  skip(['ledger'], true, () => network.isCut)
  await run(ref('a').tell.pay())
  await pass(1000)
  const second = await process()
  await run(second.ref('a').tell.pay())
  second.network.cutsAfter = (request) => keyOf(request) === PRODUCE && request.includes('ledger')
  await pass(20_000)
  t.ok(second.network.isCut)
  const third = await process()
  t.match(await run(third.ref('a').ask.read()), { paid: 2 })
  await pass(15_000)
  t.strictSame(await ledger(), ['1', '2'])
})

const WITH_ACLS = { properties: AUTHORIZER }
const NO_READ = {
  principal: 'User:*',
  resourceType: 'topic',
  resourceName: 'ledger',
  operation: 'write',
} as const
const ON_ID = {
  principal: 'User:*',
  resourceType: 'transactional-id',
  resourceName: 'import',
} as const
const NO_DESCRIBE = [
  { ...ON_ID, operation: 'write' },
  { ...ON_ID, operation: 'describe', permission: 'deny' },
] as const
const [INVALID_REQUEST, UNSUPPORTED_VERSION, TOPIC_REFUSED, CLUSTER_REFUSED] = [42, 35, 29, 31]

/** Replaces an error code for partition 0 in the answers to DescribeProducers and WriteTxnMarkers. */
function replaceCode(network: Network, topic: string, from: number, to: number) {
  const answer = Buffer.concat([Buffer.from(topic), Buffer.of(2, 0, 0, 0, 0, 0, from)])
  network.rewrites = (received) => {
    const at = received.indexOf(answer)
    if (at >= 0) received[at + answer.length - 1] = to
  }
}

/** A live transaction in the ledger, whose id no client may describe from now on. */
async function hiddenTransaction({ run, client }: Awaited<ReturnType<typeof stage>>) {
  const producer = client.producer({ transactionalId: 'import', transactionTimeout: '10m' })
  const transaction = await run(producer.transaction())
  await run(transaction.send('ledger', { value: 'x' }))
  await run(client.admin.createAcls(NO_DESCRIBE))
  return transaction
}

t.test('a transaction that may be live is reported so, and ended only by force', async (t) => {
  const staged = await stage(t, WITH_ACLS)
  const { run, pass, client, open, reports } = staged
  await hiddenTransaction(staged)
  const consumer = client.consumer({
    topics: 'ledger',
    from: 'earliest',
    isolation: 'read_committed',
  })
  const first = consumer[Symbol.asyncIterator]().next()
  await pass(55_000)
  t.match(reports, [
    { message: /may be live, if this client lacks Describe .*actorlog txn commit/ },
  ])
  const place = { topic: 'ledger', partition: 0, startOffset: 0n }
  await t.rejects(run(client.admin.commitTransaction(place)), /may be live/)
  await t.rejects(run(client.admin.abortTransaction(place)), /may be live/)
  t.strictSame(await open('ledger'), [0n])
  await run(client.admin.commitTransaction(place, { force: true }))
  t.equal(`${(await run(first)).value?.value}`, 'x')
})

t.test('an output without Read leaves the inbox guarded', async (t) => {
  const { run, pass, client, owner, process, skip, skipped } = await stage(t, WITH_ACLS)
  await run(client.admin.createAcls([NO_READ, { ...NO_READ, operation: 'describe-configs' }]))
  const { ref, network } = await owner()
  cutAtCommit(network, 'before')
  skip([INBOX], false)
  await run(ref('a').tell.pay())
  const next = await process()
  await pass(25_000)
  t.strictSame(skipped, [INBOX])
  t.match(await run(next.ref('b').ask.read()), { credits: 1 })
})

t.test(
  'a foreign transaction that goes on writing costs one search of the changelog',
  async (t) => {
    const staged = await stage(t, WITH_ACLS)
    const { run, pass, owner } = staged
    const { ref, network } = await owner()
    const transaction = await hiddenTransaction(staged)
    let searches = 0
    network.drops = (request) => {
      if (keyOf(request) === FETCH && request.includes(CHANGELOG)) searches++
      return false
    }
    await run(ref('a').ask.pay())
    for (let count = 0; count < 6; count++) {
      await run(transaction.send('ledger', { value: 'x' }))
      await pass(5000)
    }
    t.equal(searches, 1)
  },
)

t.test('a search of the changelog that never ends does not hold back the report', async (t) => {
  const staged = await stage(t, WITH_ACLS)
  const { run, pass, owner, reports } = staged
  const { ref, network } = await owner()
  await hiddenTransaction(staged)
  await run(ref('a').ask.pay())
  // NOT_LEADER_OR_FOLLOWER, for ListOffsets too.
  replaceCode(network, CHANGELOG, 0, 6)
  await pass(60_000)
  t.match(reports, [{ topic: 'ledger', offset: 0n }])
})

for (const [name, code] of Object.entries({ INVALID_REQUEST, UNSUPPORTED_VERSION }))
  t.test(`${name} for DescribeProducers stops no owner, and a wait is reported`, async (t) => {
    const { run, pass, client, owner, process, skip, reports } = await stage(t, WITH_ACLS)
    await run(client.admin.createAcls([NO_READ, { ...NO_READ, operation: 'describe-configs' }]))
    await run((await owner()).actors.close())
    const { ref, network } = await process()
    replaceCode(network, 'ledger', TOPIC_REFUSED, code)
    skip(['ledger'])
    t.equal(await run(ref('a').ask.pay()), 1)
    await pass(60_000)
    t.match(reports, [{ topic: 'ledger', offset: 0n, message: containing(name) }])
  })

t.test('a marker that is refused for another reason is not blamed on Alter', async (t) => {
  const { run, pass, process, skip, reports } = await stage(t, { mayAlter: false })
  const first = await process({ runs: false })
  await run((await run(first.actors.spawn(tally, 'b'))).ask.add())
  const ref = await run(first.actors.spawn(tally, 'a'))
  await pass(100)
  skip(['tallies'])
  await run(ref.ask.add())
  const { actors, network } = await process({ runs: false })
  replaceCode(network, 'tallies', CLUSTER_REFUSED, INVALID_REQUEST)
  const spawned = actors.spawn(tally, 'b')
  await pass(20_000)
  t.match(reports, [{ outcome: 'commit', message: /marker with INVALID_REQUEST$/ }])
  await run(ref.ask.add())
  await run(spawned)
})

t.test('a program that waits for a hanging transaction is not ready', async (t) => {
  const { run, pass, client, owner, skip, open } = await stage(t)
  const { actors } = await owner()
  t.match(await run(actors.inspect()), { isReady: true, programs: [{ lag: 0 }] })
  skip([INBOX], false)
  const producer = client.producer({ transactionalId: 'other' })
  const transaction = await run(producer.transaction())
  await run(transaction.send(INBOX, { key: 'a', value: '{}' }))
  await run(transaction.abort())
  await pass(60_000)
  const [offset = -1n] = await open(INBOX)
  const reason = `Partition 0 waits for a hanging transaction at offset ${offset} of '${INBOX}'.`
  t.match(await run(actors.inspect()), { isReady: false, programs: [{ lag: undefined, reason }] })
  await run(client.admin.abortTransaction({ topic: INBOX, partition: 0, startOffset: offset }))
  t.match(await run(actors.inspect()), { isReady: true })
})
