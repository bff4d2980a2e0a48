// `console -b` with values that Confluent's serializers have written: confluent.mjs BOOTSTRAP REGISTRY_URL
// What the console sends is compared with the serializers' own bytes.
import assert from 'node:assert/strict'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { Client } from '../../../packages/actorlog/src/index.ts'
import {
  browser,
  cellsOf,
  check,
  click,
  dialog,
  eventually,
  fill,
  open,
  page,
  problems,
  serve,
} from './browser.mjs'

const [bootstrap, url] = process.argv.slice(2)
const installed = createRequire(join(process.env.CLIENT_FOLDER, 'x.js'))
const confluent = installed('@confluentinc/schemaregistry')
const buf = installed('@bufbuild/protobuf')
const { FileDescriptorProtoSchema } = installed('@bufbuild/protobuf/wkt')
const { VALUE } = confluent.SerdeType

const registry = new confluent.SchemaRegistryClient({ baseURLs: [url] })
const kafka = await Client.connect(bootstrap)
const producer = kafka.producer()
const served = await serve([
  'console',
  '-b',
  bootstrap,
  '--schema-registry',
  url,
  '--console-port',
  'auto',
])
await page.goto(served.consoleUrl)

async function latestOf(Serializer, topic, schemaType, schema) {
  await registry.register(`${topic}-value`, { schemaType, schema: JSON.stringify(schema) })
  return new Serializer(registry, VALUE, { useLatestVersion: true })
}

/** For each topic: a function that serializes an order of that customer, and a filter that finds Ann's. */
const FORMATS = {
  async avro(topic) {
    const serializer = await latestOf(confluent.AvroSerializer, topic, 'AVRO', {
      type: 'record',
      name: 'Order',
      fields: [
        { name: 'name', type: 'string' },
        { name: 'u', type: ['null', 'int', 'string'] },
      ],
    })
    return [
      (name) => serializer.serialize(topic, { name, u: name === 'ann' ? 7 : 7 * name.length }),
      'u=7',
    ]
  },
  async json(topic) {
    const serializer = await latestOf(confluent.JsonSerializer, topic, 'JSON', { type: 'object' })
    return [(name) => serializer.serialize(topic, { name, lines: [1.5] }), 'name=ann']
  },
  async protobuf(topic) {
    const field = [{ name: 'name', number: 1, type: 'TYPE_STRING', label: 'LABEL_OPTIONAL' }]
    const file = buf.fromJson(FileDescriptorProtoSchema, {
      name: 'order.proto',
      package: 'shop',
      syntax: 'proto3',
      messageType: [{ name: 'First' }, { name: 'Order', field }],
    })
    const Order = buf.createFileRegistry(file, () => undefined).getMessage('shop.Order')
    const serializer = new confluent.ProtobufSerializer(registry, VALUE, {
      autoRegisterSchemas: true,
    })
    serializer.registry.add(Order)
    return [(name) => serializer.serialize(topic, buf.create(Order, { name })), 'name=ann']
  },
}

async function expectSent(topic, offset, value) {
  await click('Send', dialog)
  await dialog.waitFor({ state: 'detached' })
  for await (const record of kafka.consumer({ topics: topic, partitions: [0], from: offset }))
    return assert.deepEqual(Buffer.from(record.value), value)
}

for (const [format, prepare] of Object.entries(FORMATS))
  await check(`Confluent's ${format} is found, edited and sent again`, async () => {
    const topic = `confluent-${format}`
    const [serialize, filter] = await prepare(topic)
    await kafka.admin.createTopics({ name: topic, partitions: 1 })
    for (const key of ['ann', 'eve'])
      await producer.send(topic, { key, value: await serialize(key) })
    await open(`#/records/${topic}`)
    await fill({ Field: filter })
    await click('Read')
    await eventually(async () =>
      assert.deepEqual(
        (await cellsOf(page)).map((it) => it[3]),
        ['ann'],
      ),
    )
    await open(`#/records/${topic}?record=0:1`)
    await click('Send again')
    const editor = dialog.getByLabel('Value as JSON')
    await editor.fill((await editor.inputValue()).replace('eve', 'bob'))
    await expectSent(topic, 2n, await serialize('bob'))
    if (format !== 'protobuf') return
    await click('Produce')
    await fill({ 'Message of the value': 'shop.Order', Value: '{"name":"kim"}' }, dialog)
    await expectSent(topic, 3n, await serialize('kim'))
  })

await check('no script failed', () => assert.deepEqual(problems, []))
await Promise.all([kafka.close(), browser.close(), served.stop()])
