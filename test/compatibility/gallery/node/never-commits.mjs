// Writes an invoice for each order. Bug: it never commits, so each start repeats everything.
import { Kafka } from 'kafkajs'

const isFixed = process.argv[2] === 'fixed'
const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(',') })
const producer = kafka.producer()
const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 200 })
await Promise.all([producer.connect(), consumer.connect()])
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
const invoice = ({ key, value }) => producer.send({ topic: 'invoices', messages: [{ key, value }] })
await consumer.run({ autoCommit: isFixed, eachMessage: ({ message }) => invoice(message) })
