// Directories that Apache Kafka 4.3.1 wrote, started as they are: clients read what Kafka's own clients had read, write
// on, and find all of it again after a restart.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type LocalCluster, startLocal } from '@actorlog/broker'
import { Client, type ConsumedRecord } from '@actorlog/client'
import { NodeRandom, nodeClock } from '@actorlog/io-node'
import t, { type Test } from 'tap'
import { temporaryFolder } from './temporary-folder.ts'

t.setTimeout(180_000)

const FIXTURES = new URL('../../../packages/storage/fixtures/', import.meta.url)

/** The records are of the day on which the samples were made: nothing of them may expire. */
const PATIENT = {
  'log.cleaner.enable': 'false',
  'log.retention.ms': '-1',
  'offsets.retention.minutes': '5000000',
  'producer.id.expiration.ms': '2000000000',
}

interface Expected {
  readonly clusterId: string
  readonly topics: Readonly<Record<string, ExpectedTopic>>
  readonly groups: Readonly<Record<string, ExpectedGroup>>
}

interface ExpectedTopic {
  readonly topicId: string
  readonly internal: boolean
  readonly configs: Readonly<Record<string, string>>
  readonly partitions: readonly {
    readonly partition: number
    readonly logStartOffset: number
    readonly highWatermark: number
    readonly readUncommitted: ExpectedRecords
    readonly readCommitted: ExpectedRecords
  }[]
}

interface ExpectedRecords {
  readonly count: number
  readonly sha256: string
}

interface ExpectedGroup {
  readonly type: string
  readonly offsets?: Readonly<Record<string, { readonly offset: number }>>
}

async function start(folder: string, brokers: number): Promise<[LocalCluster, Client]> {
  const options = { brokers, host: 'local', ports: [], folder, properties: PATIENT }
  const local = await startLocal({ ...options, isInternal: true })
  const doors = {
    clock: nodeClock,
    random: new NodeRandom(),
    sockets: local.sockets,
    timer: (afterMs: number, due: () => void) => {
      const timer = setTimeout(due, afterMs)
      return () => clearTimeout(timer)
    },
  }
  return [local, await Client.connect(local.cluster.bootstrapServers, { doors })]
}

const hex = (bytes: Uint8Array | null): string =>
  bytes === null ? '-' : Buffer.from(bytes).toString('hex')

/** As the samples' digests are made: one line for each record. */
function lineOf(record: ConsumedRecord<Uint8Array | null, Uint8Array | null>): string {
  const headers = Array.from(record.headers, ([key, value]) => `${key}=${hex(value)}`).join(',')
  const { offset, timestamp, key, value } = record
  return `${offset}|0|${timestamp.getTime()}|${hex(key)}|${hex(value)}|${headers}\n`
}

async function digest(
  client: Client,
  at: { readonly topic: string; readonly partition: number },
  isolation: 'read_committed' | 'read_uncommitted',
  wanted: ExpectedRecords,
): Promise<ExpectedRecords> {
  const hash = createHash('sha256')
  let count = 0
  if (wanted.count > 0) {
    const { topic: topics, partition } = at
    await using consumer = client.consumer({
      topics,
      partitions: [partition],
      from: 'earliest',
      isolation,
    })
    for await (const record of consumer) {
      hash.update(lineOf(record as never))
      if (++count === wanted.count) break
    }
  }
  return { count, sha256: hash.digest('hex') }
}

/** `written` records of ours are at the end of each partition. */
async function compare(
  t: Test,
  client: Client,
  expected: Expected,
  written: number,
): Promise<void> {
  const { admin } = client
  const topics = Object.entries(expected.topics)
  const listed = await admin.listTopics({ internal: true })
  t.same(
    listed.map(({ name, id }) => [name, id]).sort(),
    topics.map(([name, { topicId }]) => [name, topicId]).sort(),
  )
  for (const [topic, { configs, internal, partitions }] of topics) {
    const described = await admin.describeConfigs({ type: 'topic', name: topic })
    const own = described.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG')
    t.same(Object.fromEntries(own.map(({ name, value }) => [name, value])), configs, topic)
    if (internal) continue
    const found = (await admin.describeTopics([topic]))[0]?.partitions ?? []
    for (const wanted of partitions) {
      const { partition, logStartOffset, highWatermark } = wanted
      const at = { topic, partition }
      const label = `${topic}-${partition}`
      t.match(
        found[partition],
        { logStartOffset: BigInt(logStartOffset), highWatermark: BigInt(highWatermark + written) },
        label,
      )
      for (const [isolation, records] of [
        ['read_uncommitted', wanted.readUncommitted],
        ['read_committed', wanted.readCommitted],
      ] as const) {
        const { count, sha256 } = records
        t.same(
          await digest(client, at, isolation, records),
          { count, sha256 },
          `${label} ${isolation}`,
        )
      }
    }
  }
  const groups = Object.entries(expected.groups).filter(([, { offsets }]) => offsets !== undefined)
  for (const { group, offsets } of await admin.describeGroups(groups.map(([group]) => group))) {
    // The members of a killed cluster's groups still own their partitions, also those without a commit.
    const found = offsets
      .filter(({ committed }) => committed !== undefined)
      .map(({ topic, partition, committed }) => [`${topic}-${partition}`, Number(committed)])
    const wanted = Object.entries(expected.groups[group]?.offsets ?? {})
    t.same(
      Object.fromEntries(found),
      Object.fromEntries(wanted.map(([at, { offset }]) => [at, offset])),
      group,
    )
  }
}

for (const [sample, brokers] of [
  ['one-node-clean', 1],
  ['one-node-killed', 1],
  ['transactional-compacted', 1],
  ['three-node-clean', 3],
] as const) {
  t.test(sample, async (t) => {
    const parent = temporaryFolder(t)
    const archive = fileURLToPath(new URL(`${sample}.tar.gz`, FIXTURES))
    execFileSync('tar', ['-xzf', archive, '-C', parent])
    const json = readFileSync(new URL(`${sample}.expected.json`, FIXTURES), 'utf8')
    const expected = JSON.parse(json) as Expected
    const folder = join(parent, sample)
    for (const written of [0, 1]) {
      const [local, client] = await start(folder, brokers)
      t.equal(local.cluster.clusterId, expected.clusterId)
      await compare(t, client, expected, written)
      await using producer = client.producer()
      for (const [topic, { internal, partitions }] of Object.entries(expected.topics)) {
        if (internal) continue
        for (const { partition, highWatermark } of partitions) {
          const sent = await producer.send(topic, { key: 'ours', value: 'new', partition })
          t.equal(Number(sent.offset), highWatermark + written, `${topic}-${partition} goes on`)
        }
      }
      await producer.close()
      await client.close()
      await local.cluster.close()
    }
  })
}
