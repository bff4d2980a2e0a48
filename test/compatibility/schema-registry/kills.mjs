// Twenty clients register through two registries on one topic, while its leaders are killed and then the cluster's
// process: kills.mjs CLI NAME URL SECOND_URL [KILLS]. Every answered id must still name its schema.

import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { eventually } from '@actorlog/assert/eventually'
import { SchemaRegistryClient } from '@actorlog/schema-registry/client'

const [cli, name, url, secondUrl, kills = '2'] = process.argv.slice(2)
const registries = [url, secondUrl].map((it) => new SchemaRegistryClient({ url: it }))
const actorlog = async (...words) =>
  (await promisify(execFile)('node', [cli, ...words, '--name', name])).stdout

const answered = []
let unanswered = 0
let isDone = false

async function registerAll(client) {
  for (let count = 0; !isDone; count += 1) {
    // Clients share subjects, so that they compete for versions as well as for ids.
    const subject = `kills-${count % 5}`
    const schema = JSON.stringify({
      type: 'record',
      name: 'R',
      doc: `${client} ${count}`,
      fields: [],
    })
    try {
      const id = await registries[client % 2].register(subject, { schemaType: 'AVRO', schema })
      answered.push({ subject, schema, id })
    } catch (error) {
      if (!error.retriable) throw error
      unanswered += 1
      await sleep(100)
    }
  }
}

async function progress() {
  const goal = answered.length + 40
  await eventually(() => answered.length >= goal, { timeoutMs: 180_000 })
}

const clients = Promise.all(Array.from({ length: 20 }, (_, client) => registerAll(client)))
await progress()
for (let left = Number(kills); left > 0; left -= 1) {
  const { partitions } = JSON.parse(await actorlog('topic', 'describe', '_schemas', '--json'))
  await actorlog('chaos', 'kill', String(partitions[0].leader))
  await progress()
  await actorlog('chaos', 'restart', String(partitions[0].leader))
}
process.kill(
  JSON.parse(readFileSync(`${process.env.ACTORLOG_HOME}/run/${name}.json`, 'utf8')).pid,
  'SIGKILL',
)
await progress()
isDone = true
await clients

const wrong = []
for (const registry of registries) {
  const all = await (await fetch(`${registry.url}/schemas?subjectPrefix=kills-`)).json()
  const stored = new Set(all.map(({ subject, id, schema }) => `${subject} ${id} ${schema}`))
  wrong.push(
    ...answered.filter(({ subject, id, schema }) => !stored.has(`${subject} ${id} ${schema}`)),
  )
  if (new Set(all.map(({ id }) => id)).size !== all.length) wrong.push('an id was given twice')
}
const verdict = wrong.length === 0 ? 'ok' : `FAILED ${JSON.stringify(wrong.slice(0, 3))}:`
console.log(
  `${verdict} ${answered.length} answered ids name their schemas; ${unanswered} requests failed`,
)
