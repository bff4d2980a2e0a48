// Has a built checkout of a release write the data directory that `dead-letters.test.ts` opens:
// `node test/src/releases/write-dead-letters-main.ts CHECKOUT test/releases/VERSION`.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { FOREVER } from './actor-definitions.ts'
import { writeArchive } from './archive.ts'

const [checkout, target] = process.argv.slice(2).map((path) => resolve(path))
if (checkout === undefined || target === undefined) throw new Error('usage: CHECKOUT FOLDER')
const { resolve: fileOf } = createRequire(join(checkout, 'packages/actorlog/package.json'))
const library = pathToFileURL(fileOf('actorlog'))
const release: typeof import('actorlog') = await import(library.href)
const parent = mkdtempSync(join(tmpdir(), 'actorlog-release-'))

const cluster = await release.Cluster.start({
  brokers: 3,
  kafkaVersion: '4.4',
  storage: 'durable',
  dir: join(parent, 'data'),
  port: 'auto',
  config: {
    'offsets.topic.num.partitions': 1,
    'share.coordinator.state.topic.num.partitions': 1,
    // Small, because the broker that is killed leaves its indexes at their full size.
    'log.index.size.max.bytes': 4096,
  },
})
await cluster.admin.createTopics([
  { name: 'jobs', assignment: [[1, 2]], config: FOREVER },
  {
    name: 'dlq.jobs',
    assignment: [[3]],
    config: { ...FOREVER, 'errors.deadletterqueue.group.enable': true },
  },
])
await cluster.admin.alterConfigs(
  { type: 'group', name: 'workers' },
  Object.entries({
    'share.auto.offset.reset': 'earliest',
    'errors.deadletterqueue.topic.name': 'dlq.jobs',
    'errors.deadletterqueue.copy.record.enable': 'true',
  }).map(([name, value]) => ({ name, operation: 'set', value })),
)
await work({ 'dead-lettered': 'reject' })
await cluster.until.lag('workers', 0)
// Without the leader of the dead-letter topic, the next rejected record stays in the state "archiving".
await cluster.chaos.kill(3)
await work({ archiving: 'reject', accepted: 'accept', released: 'release' })
await cluster.producer().send('jobs', { value: 'unread' })
const features = (await cluster.admin.describeFeatures()).map(({ name, level }) => ({
  name,
  level,
}))
await cluster.close()
writeFileSync(join(target, 'dead-letters.expected.json'), `${JSON.stringify(features, null, 2)}\n`)
const archive = join(target, 'dead-letters.tar.gz')
writeArchive(archive, parent, 'data')
rmSync(parent, { recursive: true })

/** Writes a job for each key, and gives the job that acknowledgement. */
async function work(jobs: Record<string, 'accept' | 'reject' | 'release'>): Promise<void> {
  const records = Object.keys(jobs).map((value) => ({ value }))
  await cluster.producer().sendAll('jobs', records)
  const acknowledgements = Object.values(jobs)
  await using consumer = cluster.shareConsumer({ group: 'workers', topics: 'jobs' })
  for await (const record of consumer) {
    const acknowledgement = acknowledgements.shift()
    if (acknowledgement !== undefined) consumer[acknowledgement](record)
    if (acknowledgements.length === 0) break
  }
}
