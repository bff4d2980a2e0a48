// One service whose shape is chosen by SHAPE, and that has at most one planted bug. It exits at an error that outlasts its
// retries, and relies on being started again. It writes what it gets and what it achieves to files, from which the
// suite counts the outcome. Its twin in virtual time is packages/self-checks/src/shapes/model-service.ts.
//
//   node service.mjs [front | back]      without a word, the whole service in one process
import { randomUUID } from 'node:crypto'
import { appendFileSync } from 'node:fs'
import { Agent, createServer, request } from 'node:http'
import { json } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka, Partitioners } from 'kafkajs'

const shape = JSON.parse(process.env.SHAPE)
const { input, output, connections, work, layout, retries, kinds, listens, bug } = shape
const role = process.argv[2]
const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(','), logLevel: 0 })
const log = (file, line) => appendFileSync(file, `${line}\n`)
const fail = (error) => {
  console.error(String(error))
  process.exit(1)
}

/** Of several kinds of records, only refunds have the bug. */
const hasBug = (name, orders) =>
  bug === name && (kinds === 1 || orders.some(({ type }) => type === 'refunded'))

async function retried(attempt) {
  for (let tries = 0; ; tries++, await sleep(1000))
    try {
      return await attempt()
    } catch (error) {
      if (tries === retries) throw error
    }
}

/** `isBuggy`: this is the part that has the bug. */
function guarded(handle, orders, isBuggy) {
  const isDropped = isBuggy && (hasBug('swallows', orders) || hasBug('gives-up', orders))
  return retried(() => handle(orders)).catch(isDropped ? () => {} : fail)
}

async function sender(topic) {
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  // One record in each send: kafkajs may drop a part of a send to several partitions.
  return (order) =>
    producer.send({ topic, messages: [{ key: order.id, value: JSON.stringify(order) }] })
}

async function database() {
  const { default: pg } = await import('pg')
  const options = { connectionString: process.env.DATABASE_URL }
  const open = async () => {
    const client = new pg.Client(options).on('error', () => {})
    await client.connect()
    return client
  }
  const pool = new pg.Pool({ ...options, max: 4 }).on('error', () => {})
  pool.on('connect', (client) => client.on('error', () => {}))
  let lasting
  const withConnection = async (use) => {
    const client = await (connections === 'pooled' ? pool.connect() : (lasting ?? open()))
    if (connections === 'lasting') lasting = client
    let isBroken = true
    try {
      await use((text, ...values) => client.query(text, values))
      isBroken = false
    } finally {
      if (isBroken) lasting = undefined
      if (connections === 'pooled') client.release(isBroken)
      else if (lasting === undefined) client.end().catch(() => {})
    }
  }
  if (connections !== 'lasting') return withConnection
  // Requests take turns on the one connection. Otherwise the commit of one request would store half of another.
  let last
  return (use) => {
    last = Promise.allSettled([last]).then(() => withConnection(use))
    return last
  }
}

async function store() {
  const withConnection = await database()
  const write = (query, { id, amount }) =>
    output !== 'total'
      ? query('insert into invoices values ($1)', id)
      : query('update account set balance = balance + $1', amount)
  const publish = bug === 'dual-write' && (await toTopic('invoices', 'done.txt'))
  return async (orders) => {
    const fresh = []
    await withConnection(async (query) => {
      await query('begin')
      for (const order of orders) {
        const mark = () =>
          query('insert into processed values ($1) on conflict do nothing', order.id)
        if (hasBug('repeats', orders) || (await mark()).rowCount === 1) fresh.push(order)
      }
      if (hasBug('marks-first', orders)) for (const text of ['commit', 'begin']) await query(text)
      for (const order of fresh) await write(query, order)
      for (const { id } of output === 'outbox' && !publish ? fresh : [])
        await query('insert into outbox values ($1)', id)
      await query('commit')
    })
    if (publish) await publish(fresh)
  }
}

async function relay() {
  const [withConnection, publish] = [await database(), await toTopic('invoices', 'done.txt')]
  for (; ; await sleep(300))
    await withConnection(async (query) => {
      const { rows } = await query('select id from outbox')
      if (rows.length === 0) return
      const mark = () =>
        query(
          'delete from outbox where id = any($1)',
          rows.map(({ id }) => id),
        )
      if (bug === 'marks-before-send') await mark()
      await publish(rows)
      if (bug !== 'marks-before-send') await mark()
    })
}

function api() {
  const maxSockets = connections === 'lasting' ? 1 : 4
  const agent = new Agent({ keepAlive: connections !== 'each', maxSockets })
  return async (orders) => {
    for (const { id, amount } of orders) {
      const key = bug === 'repeats' ? randomUUID() : id
      log('calls.txt', `${id} ${key}`)
      await new Promise((resolve, reject) => {
        const options = { method: 'POST', agent, headers: { 'idempotency-key': key } }
        request(process.env.PAYMENTS_URL, options, (response) => {
          response.resume()
          if (response.statusCode === 200) resolve()
          else reject(new Error(`status ${response.statusCode}`))
        })
          .on('error', reject)
          .end(JSON.stringify({ id, amount }))
      })
      log('done.txt', id)
    }
  }
}

async function toTopic(topic, file) {
  const send = await sender(topic)
  return async (orders) => {
    for (const order of orders) {
      await send(order)
      if (file) log(file, order.id)
    }
  }
}

async function consume(topic, handle, isBuggy) {
  const consumer = kafka.consumer({
    groupId: topic,
    heartbeatInterval: 1000,
    maxWaitTimeInMs: 400,
    retry: { initialRetryTime: 100, maxRetryTime: 500 },
  })
  consumer.on(consumer.events.CRASH, ({ payload }) => fail(payload.error))
  process.on('SIGTERM', () => consumer.disconnect().then(() => process.exit(0), fail))
  await consumer.subscribe({ topic, fromBeginning: true })
  const finish = async (partition, messages) => {
    const orders = messages.map(({ value }) => JSON.parse(value))
    // A request that got no response is an input too, once its record has arrived.
    for (const each of topic === 'invoices' ? [] : orders)
      log('inputs.txt', `${each.id} ${each.amount}`)
    const offset = String(BigInt(messages.at(-1).offset) + 1n)
    const commit = () => consumer.commitOffsets([{ topic, partition, offset }])
    if (isBuggy && bug === 'early') await commit()
    await guarded(handle, orders, isBuggy)
    await commit()
  }
  await consumer.run({
    autoCommit: false,
    partitionsConsumedConcurrently: connections === 'pooled' ? 3 : 1,
    ...(work === 'single'
      ? { eachMessage: ({ partition, message }) => finish(partition, [message]) }
      : { eachBatch: ({ batch }) => finish(batch.partition, batch.messages) }),
  })
}

function serve(handle, isBuggy) {
  createServer(async (incoming, response) => {
    const order = await json(incoming)
    log('tried.txt', `${order.id} ${order.amount}`)
    const accept = () => {
      log('inputs.txt', `${order.id} ${order.amount}`)
      response.end()
    }
    const isEarly = isBuggy && bug === 'early'
    if (isEarly) accept()
    await guarded(handle, [order], isBuggy)
    if (!isEarly) accept()
  }).listen(process.env.PORT, '127.0.0.1')
}

const take = (handle, isBuggy) =>
  input === 'http' ? serve(handle, isBuggy) : consume('orders', handle, isBuggy)
const last = () =>
  output === 'topic' ? toTopic('invoices', 'done.txt') : output === 'api' ? api() : store()

if (listens) await consume('invoices', async () => {}, false)
if (output === 'outbox') {
  if (role !== 'back') await take(await store(), true)
  if (role !== 'front' && bug !== 'dual-write') await relay().catch(fail)
}
// A web API reaches a database or another API through a topic, so that it has to do with Kafka.
else if (layout === 'alone' && (input === 'topic' || output === 'topic'))
  await take(await last(), true)
else {
  if (role !== 'front') await consume('accepted', await last(), true)
  if (role !== 'back') await take(await toTopic('accepted'), false)
}
