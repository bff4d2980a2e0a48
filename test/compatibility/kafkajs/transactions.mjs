// Transactions with kafkajs; checks.mjs runs them.
import assert from 'node:assert/strict'

export async function checkTransactions({ kafka, admin, check, consumerOf, eventually }) {
  const topic = 'tx'
  await admin.createTopics({ topics: [{ topic, numPartitions: 1, replicationFactor: 3 }] })
  const producerOf = async (transactionalId) => {
    const producer = kafka.producer({ transactionalId, idempotent: true, maxInFlightRequests: 1 })
    await producer.connect()
    return producer
  }

  await check('transactions: only committed records and offsets take effect', async () => {
    const producer = await producerOf('outcomes')
    for (const [value, offset] of [['first', '1'], ['aborted', '2'], ['last']]) {
      const transaction = await producer.transaction()
      await transaction.send({ topic, messages: [{ value }] })
      const topics = [{ topic, partitions: [{ partition: 0, offset }] }]
      if (offset !== undefined)
        await transaction.sendOffsets({ consumerGroupId: 'tx-copier', topics })
      await (value === 'aborted' ? transaction.abort() : transaction.commit())
    }
    await producer.disconnect()
    const consumer = consumerOf('tx-reader')
    const values = []
    await consumer.subscribe({ topic, fromBeginning: true })
    await consumer.run({ eachMessage: async ({ message }) => void values.push(`${message.value}`) })
    await eventually(() => values.includes('last'), 'the last record')
    await consumer.disconnect()
    assert.deepEqual(values, ['first', 'last'])
    const [{ partitions }] = await admin.fetchOffsets({ groupId: 'tx-copier', topics: [topic] })
    assert.equal(partitions[0].offset, '1')
  })

  await check('transactions: a second producer fences the first', async () => {
    const [older, newer] = [await producerOf('fenced'), await producerOf('fenced')]
    const zombie = await older.transaction()
    await zombie.send({ topic, messages: [{ value: 'zombie' }] })
    await newer.transaction()
    await assert.rejects(zombie.commit(), /old epoch/)
    await Promise.all([older.disconnect(), newer.disconnect()])
  })
}
