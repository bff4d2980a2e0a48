// Values with a schema: the codecs beside avsc, protobufjs and ajv, and the client beside kafkajs with its registry
// client. The size is the number of an invoice's positions.
import assert from 'node:assert/strict'
import { env } from 'node:process'
import {
  brokers,
  connect,
  installed,
  measured,
  measuredCalls,
  newName,
  newTopic,
  positions,
} from './measure.mjs'

const FIELDS = { article: 'string', title: 'string', count: 'int', price: 'double' }
const JSON_TYPES = { string: 'string', int: 'integer', double: 'number' }
/** Each load handles about this many positions. */
const CODEC_POSITIONS = 1_000_000
const CLIENT_POSITIONS = 400_000
const BATCH_POSITIONS = 2_000

function jsonObject(properties) {
  return { type: 'object', properties, required: Object.keys(properties) }
}

const SCHEMAS = {
  avro: JSON.stringify({
    type: 'record',
    name: 'Invoice',
    namespace: 'bench',
    fields: [
      { name: 'number', type: 'string' },
      { name: 'remark', type: ['null', 'string'], default: null },
      {
        name: 'positions',
        type: {
          type: 'array',
          items: {
            type: 'record',
            name: 'Position',
            fields: Object.entries(FIELDS).map(([name, type]) => ({ name, type })),
          },
        },
      },
    ],
  }),
  protobuf: `syntax = "proto3";
    message Invoice { string number = 1; optional string remark = 2; repeated Position positions = 3; }
    message Position { string article = 1; string title = 2; int32 count = 3; double price = 4; }`,
  json: JSON.stringify(
    jsonObject({
      number: { type: 'string' },
      remark: { type: ['null', 'string'] },
      positions: {
        type: 'array',
        items: jsonObject(
          Object.fromEntries(
            Object.entries(FIELDS).map(([name, type]) => [name, { type: JSON_TYPES[type] }]),
          ),
        ),
      },
    }),
  ),
}

/** Each checks a value that it encodes as far as its library can. */
const LIBRARIES = {
  avro(schema) {
    const type = installed('avsc').Type.forSchema(JSON.parse(schema))
    return { encode: (value) => type.toBuffer(value), decode: (bytes) => type.fromBuffer(bytes) }
  },
  protobuf(schema) {
    const type = installed('protobufjs').parse(schema).root.lookupType('Invoice')
    return {
      encode: (value) => (type.verify(value) === null ? type.encode(value).finish() : undefined),
      decode: (bytes) => type.toObject(type.decode(bytes), { defaults: true }),
    }
  },
  json(schema) {
    const isValid = new (installed('ajv'))({ strict: false }).compile(JSON.parse(schema))
    return {
      encode: (value) => (isValid(value) ? Buffer.from(JSON.stringify(value)) : undefined),
      decode: (bytes) => JSON.parse(bytes.toString()),
    }
  },
}

function invoice(size) {
  return { number: 'INV-2041', remark: 'Due in 30 days', positions: positions(size) }
}

function typedTopic(format, name) {
  const { codec, topic } = installed('actorlog')
  return topic(name, { value: codec[format]({ schema: SCHEMAS[format] }) })
}

async function theirRegistry(format) {
  const { SchemaRegistry } = installed('@kafkajs/confluent-schema-registry')
  const registry = new SchemaRegistry({ host: env.SCHEMA_REGISTRY_URL })
  const schema = { type: format.toUpperCase(), schema: SCHEMAS[format] }
  const { id } = await registry.register(schema, { subject: newName() })
  return { encode: (value) => registry.encode(id, value), decode: (it) => registry.decode(it) }
}

function kafkajs() {
  const { Kafka, logLevel } = installed('kafkajs')
  return new Kafka({ brokers: brokers.split(','), logLevel: logLevel.NOTHING })
}

async function codecCalls(codec, verb, size) {
  const value = invoice(size)
  await codec.prepareEncode?.()
  const bytes = Buffer.from(codec.encode(value))
  await codec.prepareDecode?.(bytes)
  assert.equal(JSON.stringify(codec.decode(bytes).positions), JSON.stringify(value.positions))
  const given = verb === 'encode' ? value : bytes
  const count = Math.ceil(CODEC_POSITIONS / size)
  const repeat = () => {
    for (let left = count; left > 0; left--) assert(codec[verb](given))
  }
  repeat()
  return measured(count, repeat)
}

function codecLoad(format, verb) {
  return {
    actorlog: (size) => codecCalls(typedTopic(format, newName()).value, verb, size),
    other: (size) => codecCalls(LIBRARIES[format](SCHEMAS[format]), verb, size),
  }
}

/** `send` gets the values of one batch. */
async function sendAll(size, send) {
  const values = Array.from({ length: Math.ceil(BATCH_POSITIONS / size) }, () => invoice(size))
  const batches = CLIENT_POSITIONS / BATCH_POSITIONS
  const { cpuSeconds } = await measuredCalls(batches, 4, () => send(values))
  return { count: batches * values.length, cpuSeconds }
}

function produceLoad(format) {
  return {
    async actorlog(size) {
      const cluster = await connect()
      const topic = typedTopic(format, await newTopic(cluster, 6))
      const producer = cluster.producer()
      return sendAll(size, (values) =>
        producer.sendBatch(
          topic,
          values.map((value) => ({ value })),
        ),
      )
    },
    async other(size) {
      const topic = await newTopic(await connect(), 6)
      const { encode } = await theirRegistry(format)
      const createPartitioner = installed('kafkajs').Partitioners.DefaultPartitioner
      const producer = kafkajs().producer({ createPartitioner })
      await producer.connect()
      return sendAll(size, async (values) => {
        const encoded = await Promise.all(values.map(encode))
        await producer.send({ topic, messages: encoded.map((value) => ({ value })) })
      })
    },
  }
}

/** Fills a topic, and measures the second of two groups that read it. `read` passes each value to `isLast`. */
async function readAll(format, size, read) {
  const cluster = await connect()
  const name = await newTopic(cluster, 6)
  const count = Math.ceil(CLIENT_POSITIONS / size)
  const records = Array(count).fill({ value: invoice(size) })
  await cluster.producer().sendAll(typedTopic(format, name), records)
  const once = () => {
    let left = count
    return read(cluster, name, (value) => {
      assert.equal(value.positions.length, size)
      return --left === 0
    })
  }
  await once()
  return measured(count, once)
}

function consumeLoad(format) {
  return {
    actorlog: (size) =>
      readAll(format, size, async (cluster, name, isLast) => {
        const consumer = cluster.consumer({ group: newName(), topics: typedTopic(format, name) })
        for await (const { value } of consumer) if (isLast(value)) return
      }),
    async other(size) {
      const { decode } = await theirRegistry(format)
      return readAll(format, size, async (_, topic, isLast) => {
        const consumer = kafkajs().consumer({ groupId: newName() })
        await consumer.subscribe({ topic, fromBeginning: true })
        await new Promise((resolve, reject) => {
          const eachMessage = async ({ message }) => {
            if (isLast(await decode(message.value))) resolve()
          }
          consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error))
          consumer.run({ eachMessage }).catch(reject)
        })
      })
    },
  }
}

export const LOADS = Object.fromEntries(
  Object.keys(SCHEMAS).flatMap((format) => [
    [`encode-${format}`, codecLoad(format, 'encode')],
    [`decode-${format}`, codecLoad(format, 'decode')],
    [`produce-${format}`, produceLoad(format)],
    [`consume-${format}`, consumeLoad(format)],
  ]),
)
