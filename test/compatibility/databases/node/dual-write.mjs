// A web API that stores an order, and then sends its event. Its twin sends the events from an outbox.
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from 'kafkajs'
import pg from 'pg'

const isFixed = process.argv.includes('fixed')
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
pool.on('error', console.error)
await pool.query('create table if not exists orders (id text primary key, sent boolean not null)')
const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(',') })
const producer = kafka.producer({ retry: { maxRetryTime: 1000 } })
await producer.connect()
// One record each: of a send to several partitions, kafkajs may drop a part when a leader moves.
const send = (id) => producer.send({ topic: 'orders', messages: [{ key: id, value: 'placed' }] })

createServer(async (request, response) => {
  try {
    const { id } = await json(request)
    await pool.query('insert into orders values ($1, $2)', [id, !isFixed])
    if (!isFixed) await send(id)
    response.writeHead(201).end()
  } catch (error) {
    response.writeHead(503).end(error.message)
  }
}).listen(process.env.PORT, '127.0.0.1')

while (isFixed) {
  try {
    const ids = (await pool.query('select id from orders where not sent')).rows.map(({ id }) => id)
    await Promise.all(ids.map(send))
    await pool.query('update orders set sent = true where id = any($1)', [ids])
  } catch (error) {
    console.error(error)
  }
  await sleep(200)
}
