// Kafka's console tools work in batches, and the consumer commits exactly the records that it has written.

import { Readable } from 'node:stream'
import { eventually } from '@actorlog/assert/eventually'
import { Client } from '@actorlog/client'
import { Cluster } from '@actorlog/cluster-api'
import t from 'tap'
import { CommandHome, runAttended, startHeld } from '../testing/commands.ts'

const RECORDS = 2_000
const BATCH = 64

const cluster = await Cluster.start({ port: 'auto', brokers: 1 })
const observer = await Client.connect(cluster.bootstrapServers)
const home = new CommandHome()
t.teardown(async () => {
  home.end()
  await observer.close()
  await cluster.close()
})
const server = `--bootstrap-server=${cluster.bootstrapServers}`
const values = Array.from({ length: RECORDS }, (_, at) => `${at}`)
await cluster.admin.createTopics({ name: 'numbers', partitions: 1 })
await cluster.producer().sendBatch(
  'numbers',
  values.map((value) => ({ value })),
)

function consume(flags: string, freeWrites = Infinity) {
  const words = ['kafka-console-consumer', server, '--from-beginning', ...flags.split(' ')]
  return startHeld(home.folder, words, freeWrites)
}

async function committed(group: string): Promise<number> {
  const [first] = await observer.committedOffsets(group)
  return Number(first?.offset ?? 0)
}

function produce(topic: string, lines: readonly string[], ...flags: string[]) {
  const stdin = Readable.from([`${lines.join('\n')}\n`])
  const words = ['kafka-console-producer', server, `--topic=${topic}`, ...flags]
  return runAttended({ stdin, interrupted: new AbortController().signal }, words)
}

t.test('a write has many records, with and without a group', async (t) => {
  for (const group of ['', ' --group=all']) {
    const { code, writes, lines } = consume(`--topic=numbers --max-messages=${RECORDS}${group}`)
    t.same([await code, lines(), writes.length], [0, values, Math.ceil(RECORDS / BATCH)])
  }
})

t.test('--max-messages commits what it prints, within a batch and at its end', async (t) => {
  let from = 0
  for (const count of [1, BATCH, BATCH + 1]) {
    const { code, lines, stderr } = consume(`--topic=numbers --group=some --max-messages=${count}`)
    t.same([await code, lines()], [0, values.slice(from, from + count)])
    t.equal(stderr.read(), `Processed a total of ${count} messages\n`)
    from += count
    t.equal(await committed('some'), from)
  }
})

t.test('Ctrl-C waits for a write, and commits it unless it fails', async (t) => {
  for (const [group, error, expected] of [
    ['interrupted', undefined, 2 * BATCH],
    ['failed', new Error('EPIPE'), BATCH],
  ] as const) {
    const { code, held, interrupt } = consume(`--topic=numbers --group=${group}`, 1)
    const release = await eventually(() => held[0])
    t.ok((await committed(group)) <= BATCH)
    interrupt.abort()
    release(error)
    t.same([await code, await committed(group)], [130, expected], group)
  }
})

t.test('a record that cannot be read is committed only if it is skipped', async (t) => {
  await cluster.admin.createTopics({ name: 'shorts', partitions: 1 })
  await produce('shorts', ['\0\x01', 'odd', '\0\x02'])
  const deserializer = 'org.apache.kafka.common.serialization.ShortDeserializer'
  const flags = `--topic=shorts --group=shorts --value-deserializer=${deserializer} --max-messages=2`
  const strict = consume(flags)
  t.same([await strict.code, strict.lines(), await committed('shorts')], [1, ['1'], 1])
  const lenient = consume(`${flags} --skip-message-on-error`)
  t.same([await lenient.code, lenient.lines(), await committed('shorts')], [0, ['2'], 3])
  t.match(lenient.stderr.read(), /it is skipped\nProcessed a total of 2 messages\n$/)
})

t.test('the producer names a refused line, and sends all others before a bad one', async (t) => {
  await cluster.admin.createTopics({ name: 'lines', partitions: 1 })
  const lines = ['k\tone', `k\t${'x'.repeat(2_000_000)}`, 'k\tthree', 'no key', 'k\tfive']
  const { code, stderr } = await produce('lines', lines, '--reader-property=parse.key=true')
  t.not(code, 0)
  t.same(stderr.match(/line \d+ was not acknowledged/g), ['line 2 was not acknowledged'])
  t.match(stderr, /No key separator found on line number 4/)
  const read = consume('--topic=lines --max-messages=2')
  t.same([await read.code, read.lines()], [0, ['one', 'three']])
  t.match(await cluster.admin.describeTopics(['lines']), [{ partitions: [{ highWatermark: 2n }] }])
})
