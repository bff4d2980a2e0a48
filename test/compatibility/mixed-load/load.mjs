// Idempotent producers of all codecs, a group, and somebody who deletes records, for as long as it is asked for and
// while brokers are killed. In the end every compacted key must have the value that was acknowledged last, or a
// later one.
//
//   node load.mjs BOOTSTRAP SECONDS NAME PID     with the cluster's name, and the pid of its `actorlog start`
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import { promisify } from 'node:util'
import { eventually } from '@actorlog/assert/eventually'
import { Client } from '@actorlog/client'
import { drive, report } from '../../src/driver/driver.ts'
import { readToEnd } from '../../src/driver/read-back.ts'

const CLI = `${import.meta.dirname}/../../../packages/actorlog/bin/actorlog.js`
const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd']
const PARTITIONS = 3
/** A producer sends so many records at a time, and rests in between. */
const BURST = 40
const REST_MS = 200
const KEYS = 400
const TRIM_EVERY_MS = 3_000

const small = { 'internal.segment.bytes': 262_144, 'file.delete.delay.ms': 1_000 }
const compacted = {
  ...small,
  'cleanup.policy': 'compact',
  'segment.ms': 4_000,
  'min.cleanable.dirty.ratio': 0.2,
  'delete.retention.ms': 3_000,
}
/** What becomes of a topic's records, and how they are kept. */
const TOPICS = {
  kept: { 'segment.ms': 20_000, 'segment.jitter.ms': 10_000, 'index.interval.bytes': 0 },
  forgotten: { ...small, 'retention.ms': 10_000, 'segment.ms': 3_000 },
  bounded: { ...small, 'retention.bytes': 1_000_000, 'message.timestamp.type': 'LogAppendTime' },
  recoded: { ...small, 'retention.bytes': 1_000_000, 'compression.type': 'zstd' },
  trimmed: { ...small, 'flush.messages': 500 },
  compact: compacted,
  'compact-delete': { ...compacted, 'cleanup.policy': 'compact,delete', 'retention.ms': 15_000 },
}

const [bootstrap, seconds, clusterName, pid] = process.argv.slice(2)
const client = await Client.connect(bootstrap)
const ending = new AbortController()
const ended = ending.signal
const rest = (ms) => pause(ms, undefined, { signal: ended }).catch(() => undefined)
const faults = []
/** By key of the compacted topic: the number sent last, and the one acknowledged last. */
const history = new Map()
let sent = 0
let read = 0
let restarted = 0

// On a busy machine the first kill and restart outlast a short run.
void pause(Number(seconds) * 1_000)
  .then(() =>
    eventually(() => restarted > 0, {
      what: 'a broker is killed and comes back',
      timeoutMs: 300_000,
    }),
  )
  .catch(wrong)
  .then(() => ending.abort())

// One broker after the other, and now and then all of them, until this program ends.
void drive({
  faults: {
    async 'killed broker'(round) {
      await chaos('kill', ((round + 1) % 3) + 1)
      await pause(2000)
      await chaos('restart', ((round + 1) % 3) + 1)
      restarted++
    },
    // The cluster's process, not the one at the terminal, which starts it again.
    async 'killed cluster'() {
      for (const child of readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g))
        process.kill(Number(child), 'SIGKILL')
    },
  },
  schedule: (function* () {
    for (let round = 1; ; round++) yield round % 6 === 0 ? 'killed cluster' : 'killed broker'
  })(),
  settle: () => pause(5000),
})

await client.admin.createTopics(
  Object.entries(TOPICS).map(([name, config]) => ({
    name,
    partitions: PARTITIONS,
    replicas: 3,
    config,
  })),
)
const consumer = client.consumer({ topics: 'forgotten', group: 'readers', from: 'earliest' })
const reading = consume()
await Promise.all([...CODECS.map(produce), trim()].map((work) => work.catch(wrong)))
await consumer.close()
await reading

report(`${sent} records of ${CODECS.length} codecs are acknowledged`, faults)
report(`a group has read ${read}`, read > 0 ? [] : ['nothing'])
report(`${history.size} compacted keys have their newest value`, await lostKeys())
await client.close()
report(`${restarted} brokers were killed and came back`, restarted > 0 ? [] : ['none'])
process.exit()

/** Whoever was killed comes back, however busy the machine is. The `run` script bounds the time. */
function chaos(verb, broker) {
  const words = [CLI, 'chaos', verb, broker, '--name', clusterName, '--quiet']
  return promisify(execFile)(process.execPath, words).catch((error) => {
    console.log(error.stderr)
    return pause(1000).then(() => chaos(verb, broker))
  })
}

async function produce(compression) {
  const producer = client.producer({ compression })
  for (let number = 0; !ended.aborted; number += BURST) {
    const sends = Object.keys(TOPICS).flatMap((topic) =>
      Array.from({ length: BURST }, (_, at) =>
        send(producer, { topic, compression, number: number + at }),
      ),
    )
    await Promise.all(sends)
    sent += sends.length
    await rest(REST_MS)
  }
  await producer.close()
}

/** Every tenth record of a key deletes it. */
async function send(producer, { topic, compression, number }) {
  const key = `${compression}-${number % KEYS}`
  const isTombstone = topic.startsWith('compact') && Math.floor(number / KEYS) % 10 === 9
  const value = isTombstone ? null : `${number} ${'.'.repeat((number * 37) % 400)}`
  if (topic === 'compact') history.set(key, { ...history.get(key), sent: number })
  await producer.send(topic, { key, value })
  if (topic === 'compact')
    history.set(key, { ...history.get(key), acknowledged: number, isTombstone })
}

async function consume() {
  try {
    for await (const _ of consumer) read++
  } catch (error) {
    wrong(error)
  }
}

/** Deletes the older half of what is there, in the midst of batches. */
async function trim() {
  while (!ended.aborted) {
    await rest(TRIM_EVERY_MS)
    const [topic] = await client.admin.describeTopics(['trimmed'])
    const deletions = topic.partitions
      .filter(({ highWatermark }) => highWatermark !== undefined)
      .map(({ partition, logStartOffset, highWatermark }) => {
        return { topic: 'trimmed', partition, before: (logStartOffset + highWatermark) / 2n }
      })
    await client.admin.deleteRecords(deletions).catch((error) => {
      // A leader that has just begun does not know yet how much is replicated.
      if (error.code !== 'OFFSET_OUT_OF_RANGE') throw error
    })
  }
}

/** Keys whose last acknowledged value is gone, and no later one is there. */
async function lostKeys() {
  const records = await readToEnd(client, 'compact', PARTITIONS)
  const numberIn = (value) => (value === '' ? undefined : Number.parseInt(value, 10))
  const newest = new Map(records.map(({ key, value }) => [key, numberIn(value)]))
  return [...history]
    .filter(([key, { acknowledged, isTombstone }]) => {
      const found = newest.get(key)
      return isTombstone ? found !== undefined && found < acknowledged : !(found >= acknowledged)
    })
    .map(([key, it]) => `${key}: ${JSON.stringify(it)}, read ${newest.get(key)}`)
}

function wrong(error) {
  faults.push(String(error?.stack ?? error))
}
