import { Consumer, Producer } from '@platformatic/kafka'

const options = { clientId: 'billing', bootstrapBrokers: process.env.KAFKA_BROKERS.split(',') }
const producer = new Producer({ ...options, idempotent: true, acks: -1 })
const consumer = new Consumer({ ...options, groupId: 'billing' })
const orders = await consumer.consume({
  topics: ['orders'],
  mode: 'committed',
  fallbackMode: 'earliest',
  autocommit: false,
  maxWaitTime: 500,
})
for await (const order of orders) {
  await producer.send({ messages: [{ topic: 'invoices', key: order.key, value: order.value }] })
  await order.commit()
}
