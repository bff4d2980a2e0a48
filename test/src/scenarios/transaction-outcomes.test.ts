// What a transaction tells its caller is true, also when answers are lost, in both protocols.
import { eventually } from '@actorlog/assert/eventually'
import { type ActorlogError, Cluster } from 'actorlog'
import t from 'tap'
import { useOldProtocol } from './old-transactions.ts'

const topic = 'payments'
const failureOf = (call: Promise<unknown>): Promise<ActorlogError | undefined> =>
  call.then(
    () => undefined,
    (error) => error,
  )

for (const level of [2, 0]) {
  await t.test(`transaction.version ${level}`, async (t) => {
    await using cluster = await Cluster.start({ port: 'auto' })
    if (level === 0) await useOldProtocol(cluster)
    await cluster.admin.createTopics({ name: topic, partitions: 1 })
    let from = 0n
    /** The values committed since the last call. */
    const committed = async (): Promise<string[]> => {
      const { offset: end } = await cluster.producer().send(topic, { value: 'end' })
      await using reader = cluster.consumer({ topics: topic, from, isolation: 'read_committed' })
      from = end + 1n
      const values: string[] = []
      for await (const { value, offset } of reader) {
        if (offset === end) break
        values.push(Buffer.from(value ?? []).toString())
      }
      return values
    }

    await t.test('a commit whose answer is lost, and whose producer is then fenced', async (t) => {
      await using client = await Cluster.connect(cluster.bootstrapServers)
      const tx = await client.producer({ transactionalId: 'lost' }).transaction()
      await tx.send(topic, { value: 'paid' })
      const fault = await cluster.chaos.inject({
        kind: 'false-refusal',
        target: { calls: { api: 'EndTxn' } },
        params: { error: 'REQUEST_TIMED_OUT' },
      })
      const commit = failureOf(tx.commit())
      t.same(await committed(), ['paid'])
      await cluster.producer({ transactionalId: 'lost' }).initTransactions()
      await fault.heal()
      const expected = { code: 'OUTCOME_UNKNOWN', outcome: 'unknown', retriable: false }
      t.match(await commit, { ...expected, cause: { code: 'PRODUCER_FENCED' } })
      t.match(await failureOf(tx.commit()), expected)
      t.match(await failureOf(tx.abort()), expected)
    })

    await t.test('a commit that is refused at its first attempt is aborted', async (t) => {
      const producer = cluster.producer({ transactionalId: 'fenced' })
      const tx = await producer.transaction()
      await tx.send(topic, { value: 'never' })
      await cluster.producer({ transactionalId: 'fenced' }).initTransactions()
      const code = 'PRODUCER_FENCED'
      t.match(await failureOf(tx.commit()), { code, outcome: 'aborted' })
      t.match(await failureOf(producer.transaction()), { code, outcome: 'not-written' })
      t.same(await committed(), [])
    })

    await t.test('a function commits by returning, and aborts in any other way', async (t) => {
      const producer = cluster.producer({ transactionalId: 'work' })
      const thrown = new Error('no funds')
      const throwing = producer.transaction(async (tx) => {
        await tx.send(topic, { value: 'thrown' })
        throw thrown
      })
      t.equal(await failureOf(throwing), thrown)
      const refused = producer.transaction((tx) => {
        void tx.sendBatch(topic, [{ value: 'beside' }, { value: new Uint8Array(2_000_000) }])
      })
      t.match(await failureOf(refused), { code: 'MESSAGE_TOO_LARGE', outcome: 'aborted' })
      const aborted = { code: 'TRANSACTION_ABORTED', outcome: 'aborted' }
      t.match(await failureOf(producer.transaction((tx) => tx.abort())), aborted)
      const hurried = cluster.producer({ transactionalId: 'hangs', transactionTimeout: 50 })
      t.match(await failureOf(hurried.transaction(() => new Promise(() => {}))), aborted)
      const result = await producer.transaction((tx) => {
        void tx.send(topic, { value: 'paid' })
        return 7
      })
      t.equal(result, 7)
      t.same(await committed(), ['paid'])
    })
  })
}

for (const level of [2, 0]) {
  await t.test(`an expired transactional id costs one transaction, level ${level}`, async (t) => {
    const config = {
      'transactional.id.expiration.ms': 2000,
      'transaction.remove.expired.transaction.cleanup.interval.ms': 100,
    }
    await using cluster = await Cluster.start({ port: 'auto', config })
    if (level === 0) await useOldProtocol(cluster)
    await cluster.admin.createTopics({ name: topic, partitions: 1 })
    const producer = cluster.producer({ transactionalId: 'idle' })
    await producer.initTransactions()
    const isExpired = async () => (await cluster.admin.listTransactions()).length === 0
    await eventually(isExpired, { what: 'the id has expired' })
    t.match(await failureOf(producer.transaction((tx) => tx.send(topic, { value: 'never' }))), {
      code: 'INVALID_PRODUCER_ID_MAPPING',
      outcome: 'aborted',
    })
    t.equal((await producer.transaction((tx) => tx.send(topic, { value: 'paid' }))).offset, 0n)
  })
}
