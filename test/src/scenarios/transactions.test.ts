// What users of `producer.transaction()` rely on: under both protocols, on clusters of every size, and while brokers
// fail.
import { type Client, Cluster } from 'actorlog'
import t, { type Test } from 'tap'
import { useOldProtocol } from './old-transactions.ts'

const config = { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': 100 }

type Connected = Pick<Client, 'admin' | 'producer' | 'consumer'>

/** The committed values of a topic, sorted, once no transaction is open in it. */
async function committedValues(client: Connected, topic: string): Promise<string[]> {
  const [described] = await client.admin.describeTopics([topic])
  const partitions = (described?.partitions ?? []).map(({ partition }) => ({ topic, partition }))
  await using plain = client.producer()
  // A reader of committed records gets these only after all earlier transactions have ended.
  const ends = await Promise.all(
    partitions.map(({ partition }) => plain.send(topic, { partition, value: 'end' })),
  )
  await using consumer = client.consumer({
    topics: topic,
    from: 'earliest',
    isolation: 'read_committed',
  })
  const values: string[] = []
  let left = partitions.length
  for await (const { value, offset, partition } of consumer) {
    const text = Buffer.from(value ?? []).toString()
    if (text !== 'end') values.push(text)
    else if (offset === ends[partition]?.offset) left -= 1
    if (left === 0) break
  }
  return values.sort()
}

async function checkTransactions(t: Test, client: Connected): Promise<void> {
  const named = async (name: string): Promise<string> => {
    await client.admin.createTopics({ name: name, partitions: 3 })
    return name
  }

  await t.test('commit, abort, and leaving the block', async (t) => {
    const name = await named('outcomes')
    await using producer = client.producer({ transactionalId: name })
    await t.rejects(producer.send(name, { value: 'outside' }), { code: 'INVALID_ARGUMENT' })
    for (const outcome of ['commit', 'abort', 'leave', 'commit'] as const) {
      await using tx = await producer.transaction()
      await t.rejects(producer.transaction(), { code: 'INVALID_ARGUMENT' })
      await tx.send(name, { partition: 0, value: `${outcome}0` })
      void tx.send(name, { partition: 1, value: `${outcome}1` })
      void tx.sendAll(name, [{ partition: 2, value: `${outcome}2` }])
      if (outcome !== 'leave') await tx[outcome]()
    }
    await (await producer.transaction()).abort()
    const empty = await producer.transaction()
    await empty.commit()
    await t.rejects(empty.send(name, { value: 'late' }), { code: 'INVALID_ARGUMENT' })
    await t.rejects(empty.abort(), { code: 'INVALID_ARGUMENT' })
    const expected = ['commit0', 'commit0', 'commit1', 'commit1', 'commit2', 'commit2']
    t.same(await committedValues(client, name), expected)
  })

  await t.test('the records of a sendBatch are committed together, or not at all', async (t) => {
    const name = await named('batches')
    await using producer = client.producer({ transactionalId: name })
    const spread = (...values: string[]) => values.map((value, partition) => ({ partition, value }))
    await t.rejects(producer.sendBatch(name, spread('outside')), { code: 'INVALID_ARGUMENT' })
    const failing = await producer.transaction()
    void failing.sendBatch(name, spread('lost', 'x'.repeat(2_000_000)))
    await t.rejects(failing.commit(), { code: 'MESSAGE_TOO_LARGE' })
    const next = await producer.transaction()
    void next.sendBatch(name, spread('a', 'b', 'c'))
    await next.commit()
    t.same(await committedValues(client, name), ['a', 'b', 'c'])
  })

  await t.test('a failed send aborts, and the producer goes on', async (t) => {
    const name = await named('failed')
    await using producer = client.producer({ transactionalId: name })
    const failing = await producer.transaction()
    await failing.send(name, { partition: 0, value: 'lost' })
    void failing.send(name, { partition: 0, value: 'x'.repeat(2_000_000) })
    await t.rejects(failing.commit(), { code: 'MESSAGE_TOO_LARGE', retriable: false })
    const next = await producer.transaction()
    await next.send(name, { partition: 0, value: 'kept' })
    await next.commit()
    t.same(await committedValues(client, name), ['kept'])
  })

  for (const call of ['send', 'commit', 'sendOffsets'] as const) {
    await t.test(`a newer producer fences the older one's ${call}`, async (t) => {
      const name = await named(`fenced-${call}`)
      await using older = client.producer({ transactionalId: name })
      await using newer = client.producer({ transactionalId: name })
      const tx = await older.transaction()
      await tx.send(name, { partition: 0, value: 'older' })
      await newer.initTransactions()
      const offsets = [{ topic: name, partition: 0, offset: 1n }]
      const calls = {
        send: () => tx.send(name, { partition: 0, value: 'zombie' }),
        commit: () => tx.commit(),
        sendOffsets: () => tx.sendOffsets({ group: name, offsets }),
      }
      await t.rejects(async () => await calls[call](), { code: 'PRODUCER_FENCED' })
      await t.rejects(older.transaction(), { code: 'PRODUCER_FENCED' })
      const next = await newer.transaction()
      await next.send(name, { value: 'newer' })
      await next.commit()
      t.same(await committedValues(client, name), ['newer'])
    })
  }

  await t.test('offsets move with the records, or not at all', async (t) => {
    const [input, output] = [await named('input'), await named('output')]
    await client.producer().sendAll(
      input,
      ['a', 'b', 'c'].map((value) => ({ partition: 0, value })),
    )
    await using producer = client.producer({ transactionalId: input })
    const copy = async (abortAt: string): Promise<void> => {
      await using consumer = client.consumer({ group: input, topics: input, commit: 'manual' })
      for await (const { value } of consumer) {
        const text = Buffer.from(value ?? []).toString()
        await using tx = await producer.transaction()
        await tx.send(output, { value: text })
        await tx.sendOffsets(consumer)
        if (text === abortAt) return
        await tx.commit()
        if (text === 'c') return
      }
    }
    await copy('b')
    await copy('none')
    t.same(await committedValues(client, output), ['a', 'b', 'c'])
    const stranger = await producer.transaction()
    const offsets = [{ topic: input, partition: 0, offset: 0n }]
    const refused = stranger.sendOffsets({ group: input, offsets, memberId: 'gone', generation: 1 })
    await t.rejects(refused, { code: /UNKNOWN_MEMBER_ID|ILLEGAL_GENERATION/ })
  })

  await t.test('a transaction that takes too long is aborted', async (t) => {
    const name = await named('slow')
    await using producer = client.producer({ transactionalId: name, transactionTimeout: '500ms' })
    const tx = await producer.transaction()
    await tx.send(name, { value: 'slow' })
    t.same(await committedValues(client, name), [])
    await t.rejects(tx.commit(), { code: /TRANSACTION_ABORTED|PRODUCER_FENCED/, retriable: false })
    await using endless = client.producer({ transactionalId: name, transactionTimeout: '16m' })
    await t.rejects(endless.transaction(), { code: 'INVALID_TRANSACTION_TIMEOUT' })
  })

  await t.test('administrators list, describe and abort', async (t) => {
    const name = await named('admin')
    const { admin } = client
    await using producer = client.producer({ transactionalId: name })
    const tx = await producer.transaction()
    await tx.send(name, { partition: 1, value: 'open' })
    await tx.send(name, { partition: 2, value: 'open' })
    const listed = await admin.listTransactions({ states: ['Ongoing'], pattern: `${name}.*` })
    t.same(
      listed.map((it) => it.transactionalId),
      [name],
    )
    const [described] = await admin.describeTransactions([name])
    t.match(described, { state: 'Ongoing', timeoutMs: 60_000, partitions: { length: 2 } })
    const at = { topic: name, partition: 1 }
    t.match(await admin.describeProducers([at]), [{ transactionStartOffset: 0n }])
    await t.rejects(admin.abortTransaction({ ...at, startOffset: 5n }), {
      code: 'INVALID_ARGUMENT',
    })
    await t.rejects(admin.abortTransaction({ ...at, startOffset: 0n }), /does not hang/)
    await admin.abortTransaction({ ...at, startOffset: 0n }, { force: true })
    t.equal((await admin.describeProducers([at]))[0]?.transactionStartOffset, undefined)
    await admin.abortTransaction(name)
    await t.rejects(tx.commit(), { code: 'PRODUCER_FENCED' })
    t.same(await committedValues(client, name), [])
    await t.rejects(admin.abortTransaction('unknown'), { code: 'TRANSACTIONAL_ID_NOT_FOUND' })
    await t.rejects(admin.listTransactions({ pattern: '(' }), {
      code: 'INVALID_REGULAR_EXPRESSION',
    })
  })
}

for (const brokers of [1, 2, 3]) {
  t.test(`${brokers} brokers`, async (t) => {
    await using cluster = await Cluster.start({ brokers, config })
    await checkTransactions(t, cluster)
  })
}

t.test('the protocol before KIP-890', async (t) => {
  await using cluster = await Cluster.start({ config, port: 'auto' })
  await useOldProtocol(cluster)
  await checkTransactions(t, cluster)
  const [{ producerEpoch } = {}] = await cluster.admin.describeTransactions(['input'])
  t.equal(producerEpoch, 0, 'its transactions have shared an epoch')
})

t.test('transactions stay whole while each broker in turn is killed', async (t) => {
  await using cluster = await Cluster.start({ brokers: 3, config })
  // Markers have to pass through a topic that rewrites batches.
  const configs = { 'compression.type': 'gzip', 'message.timestamp.type': 'LogAppendTime' }
  await cluster.admin.createTopics({ name: 'whole', partitions: 3, config: configs })
  await using producer = cluster.producer({ transactionalId: 'whole' })
  const expected: string[] = []
  for (const [round, { id }] of (await cluster.admin.describeCluster()).brokers.entries()) {
    for (const outcome of ['commit', 'abort'] as const) {
      const tx = await producer.transaction()
      const values = [0, 1, 2].map((partition) => ({
        partition,
        value: `${outcome}${round}${partition}`,
      }))
      await tx.sendAll('whole', values)
      const fault = await cluster.chaos.kill(id)
      await tx[outcome]()
      if (outcome === 'commit') expected.push(...values.map(({ value }) => value))
      await fault.heal()
      await cluster.until.healthy()
    }
  }
  t.same(await committedValues(cluster, 'whole'), expected)
})

t.test('a commit that was not confirmed can be repeated, but not aborted', async (t) => {
  await using cluster = await Cluster.start({ config })
  await cluster.admin.createTopics({ name: 'doubt' })
  const producer = cluster.producer({ transactionalId: 'doubt' })
  const tx = await producer.transaction()
  await tx.send('doubt', { value: 'once' })
  const pause = await cluster.chaos.pause(1)
  await t.rejects(tx.commit({ timeout: '50ms' }), { code: 'TIMED_OUT', retriable: true })
  await t.rejects(tx.abort(), { code: 'INVALID_ARGUMENT' })
  await pause.heal()
  await tx.commit()
  await (await producer.transaction()).send('doubt', { value: 'never' })
  await producer.close()
  t.same(await committedValues(cluster, 'doubt'), ['once'], 'closing has aborted the next one')
})

t.test('offsets are refused if partitions were revoked during the transaction', async (t) => {
  await using cluster = await Cluster.start({ config })
  await cluster.admin.createTopics({ name: 'moving' })
  await cluster.producer().send('moving', { value: 'first' })
  const options = {
    group: 'movers',
    topics: 'moving',
    commit: 'manual',
    heartbeatInterval: '20ms',
  } as const
  const consumer = cluster.consumer(options)
  const records = consumer[Symbol.asyncIterator]()
  await records.next()
  const tx = await cluster.producer({ transactionalId: 'mover' }).transaction()
  // Nothing is committed, so the record comes again after the rebalance, to one of the two.
  const again = [records, cluster.consumer(options)[Symbol.asyncIterator]()].map((it) => it.next())
  await Promise.race(again)
  await t.rejects(tx.sendOffsets(consumer), { code: 'REBALANCE_IN_PROGRESS' })
})
