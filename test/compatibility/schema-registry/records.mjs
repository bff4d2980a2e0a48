// Our commands and codecs beside the other clients: records.mjs BOOTSTRAP URL SCHEMAS_FOLDER write|read [TOPIC...]
// They write the same order to actorlog-FORMAT and produce-FORMAT, and read that of each topic.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { Client, codec, topic } from '../../../packages/actorlog/src/index.ts'

const [bootstrap, registry, folder, action, ...topics] = process.argv.slice(2)
const cli = fileURLToPath(new URL('../../../packages/actorlog/bin/actorlog.js', import.meta.url))
const ORDER = { id: 'o-1', customer: { name: 'Zoë' } }
const FORMATS = {
  avro: ['avsc', 'shop.Customer'],
  json: ['json', 'customer.json'],
  protobuf: ['proto', 'customer.proto'],
}
const text = (name) => readFileSync(`${folder}/${name}`, 'utf8')
const command = (words, input) =>
  execFileSync(process.execPath, [cli, ...words, '-b', bootstrap, '--schema-registry', registry], {
    input,
  })

async function check(name, run) {
  try {
    await run()
    console.log(`ok ${name}`)
  } catch (error) {
    console.log(`FAILED ${name}\n${error.stack}`)
  }
}

const kafka = await Client.connect(bootstrap)
for (const [kind, [extension, name]] of action === 'write' ? Object.entries(FORMATS) : []) {
  await check(`codec.${kind} and produce --schema write with a reference`, async () => {
    const subject = `actorlog-${kind}-customer`
    await codec[kind]({ registry, subject, schema: text(`customer.${extension}`) }).prepareEncode()
    // The client of kafkajs has no well-known types.
    const schema = text(`order.${extension}`).replace(/.*google.protobuf.*/g, '')
    const value = codec[kind]({ registry, schema, references: [{ name, subject, version: 1 }] })
    await kafka
      .producer()
      .send(topic(`actorlog-${kind}`, { key: codec.bytes, value }), { partition: 0, value: ORDER })
    command(
      ['produce', `produce-${kind}`, '-p', '0', '--schema', `actorlog-${kind}-value`],
      JSON.stringify(ORDER),
    )
  })
}
if (action === 'read') {
  await check(`consume decodes ${topics.join(', ')}`, async () => {
    const lines = String(command(['consume', ...topics, '-e', '--json', '--decode']))
      .trim()
      .split('\n')
    assert.equal(lines.length, topics.length)
    for (const {
      value: { id, customer },
    } of lines.map((it) => JSON.parse(it)))
      assert.deepEqual({ id, customer }, ORDER)
  })
  for (const name of topics) {
    await check(`our codec reads ${name}`, async () => {
      const typed = topic(name, {
        key: codec.bytes,
        value: codec[name.split('-').at(-1)]({ registry }),
      })
      const consumer = kafka.consumer({
        topics: typed,
        from: 'earliest',
        maxWait: 10,
        signal: AbortSignal.timeout(20_000),
      })
      const { id, customer } = (await consumer[Symbol.asyncIterator]().next()).value.value
      await consumer.close()
      assert.deepEqual({ id, customer }, ORDER)
    })
  }
}
await kafka.close()
