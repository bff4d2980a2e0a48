// Has a built checkout of a release write the data directory that `releases.test.ts` opens:
// `node test/src/releases/write-main.ts CHECKOUT test/releases/VERSION`. Only the release's own code touches the data.
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { eventually } from '@actorlog/assert/eventually'
import type { Cluster } from 'actorlog'
import { writeArchive } from './archive.ts'
import { readContents } from './contents.ts'

const CODECS = ['gzip', 'snappy', 'lz4', 'zstd'] as const
const FOREVER = { 'retention.ms': -1 }
const TIME = Date.UTC(2026, 0, 1)
/** A producer is forgotten a day after its newest timestamp, so those of `orders` lie in the future. */
const FUTURE = Date.UTC(2100, 0, 1)

const [checkout, target] = process.argv.slice(2).map((path) => resolve(path))
if (checkout === undefined || target === undefined) throw new Error('usage: CHECKOUT FOLDER')
const { resolve: fileOf } = createRequire(join(checkout, 'packages/actorlog/package.json'))
const library = pathToFileURL(fileOf('actorlog'))
const release: typeof import('actorlog') = await import(library.href)
const parent = mkdtempSync(join(tmpdir(), 'actorlog-release-'))
const dir = join(parent, 'data')

const cluster = await release.Cluster.start({
  brokers: 3,
  storage: 'durable',
  dir,
  threads: true,
  // Small, because the broker that is killed leaves its indexes at their full size.
  config: { 'log.cleaner.backoff.ms': 100, 'log.index.size.max.bytes': 4096 },
})
await writeTopics(cluster)
await writeCompacted(cluster)
await writeSettings(cluster)
await writeGroups(cluster)
await cluster.until.healthy()
const contents = await readContents(cluster)
await cluster.chaos.kill(3)
await cluster.close()
writeFileSync(join(target, 'data.expected.json'), `${JSON.stringify(contents, null, 1)}\n`)
writeArchive(join(target, 'data.tar.gz'), parent, 'data')
rmSync(parent, { recursive: true })

async function writeTopics(cluster: Cluster): Promise<void> {
  const { admin } = cluster
  await admin.createTopics([
    {
      name: 'orders',
      partitions: 3,
      replicas: 3,
      config: { ...FOREVER, 'min.insync.replicas': 2, 'message.timestamp.after.max.ms': FUTURE },
    },
    { name: 'compressed', partitions: 4, replicas: 2, config: FOREVER },
    { name: 'trimmed', partitions: 1, replicas: 3, config: FOREVER },
    { name: 'empty', partitions: 1, replicas: 1 },
    { name: 'deleted', partitions: 1, replicas: 3 },
  ])
  await admin.deleteTopics(['deleted'])
  await using producer = cluster.producer({ idempotent: true })
  for (let at = 0; at < 30; at++) {
    await producer.send('orders', {
      partition: at % 3,
      key: at === 7 ? null : `cart-${at}`,
      value: at === 8 ? null : at === 9 ? Uint8Array.of(0, 255, 128) : `{"id":${at}}`,
      headers: at % 4 === 0 ? { trace: `t${at}`, flag: null } : {},
      timestamp: new Date(FUTURE + at * 1000),
    })
  }
  for (let at = 0; at < 10; at++) await producer.send('trimmed', { value: `line ${at}` })
  await admin.deleteRecords([{ topic: 'trimmed', partition: 0, before: 6n }])
  for (const [partition, compression] of CODECS.entries()) {
    await using packing = cluster.producer({ compression })
    const value = `${compression} `.repeat(8)
    const records = Array.from({ length: 8 }, (_, at) => ({ partition, key: `${at}`, value }))
    await packing.sendAll('compressed', records)
  }
}

/** Three rounds over the same keys, each in its own segment, until the cleaner has removed the first. */
async function writeCompacted(cluster: Cluster): Promise<void> {
  const config = {
    'cleanup.policy': 'compact',
    'segment.ms': 60_000,
    'min.cleanable.dirty.ratio': 0.01,
    'delete.retention.ms': 100 * 365 * 86_400_000,
  }
  await cluster.admin.createTopics({ name: 'prices', partitions: 1, replicas: 3, config })
  await using producer = cluster.producer()
  for (const [round, keys] of ['abcd', 'abc', 'e'].entries()) {
    const timestamp = new Date(TIME + round * 3_600_000)
    for (const key of keys) {
      const value = round === 1 && key === 'c' ? null : `${key}${round}`
      await producer.send('prices', { key, value, timestamp })
    }
  }
  await eventually(
    async () => {
      const { topics } = await readContents(cluster)
      const logs = (broker: number): string[] =>
        readdirSync(join(dir, `broker-${broker}/prices-0`)).filter((name) => name.endsWith('.log'))
      const isMerged = [1, 2, 3].every((broker) => logs(broker).length === 2)
      return isMerged && topics['prices']?.partitions[0]?.records.length === 5
    },
    { what: 'the first round is compacted on every broker' },
  )
}

async function writeSettings({ admin }: Cluster): Promise<void> {
  for (const [type, owner, name, value] of [
    ['topic', 'orders', 'max.message.bytes', '500000'],
    ['broker', '', 'message.max.bytes', '2000000'],
    ['broker', '2', 'log.cleaner.backoff.ms', '20000'],
    ['group', 'billing', 'consumer.session.timeout.ms', '50000'],
  ] as const) {
    await admin.alterConfigs({ type, name: owner }, [{ name, operation: 'set', value }])
  }
}

async function writeGroups(cluster: Cluster): Promise<void> {
  await using consumer = cluster.consumer({ group: 'billing', topics: 'orders', from: 'earliest' })
  let count = 0
  for await (const _ of consumer) if (++count === 25) break
  await consumer.close()
  await cluster.admin.alterGroupOffsets('audit', [{ topic: 'trimmed', partition: 0, offset: 8n }])
}
