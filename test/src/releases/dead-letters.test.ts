// A share group that a release has left in a directory of Kafka 4.4 goes on, and writes the dead letter that it owed.
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Cluster } from 'actorlog'
import t from 'tap'
import { temporaryFolder } from '../scenarios/temporary-folder.ts'
import { readContents } from './contents.ts'
import { releaseFile, releasesWith } from './release-files.ts'

t.setTimeout(180_000)

const textOf = (bytes: Uint8Array | null) => Buffer.from(bytes ?? []).toString()

for (const version of releasesWith('dead-letters.tar.gz')) {
  t.test(`the share group of ${version}`, async (t) => {
    const parent = temporaryFolder(t)
    execFileSync('tar', ['-xzf', releaseFile(version, 'dead-letters.tar.gz'), '-C', parent])
    await using cluster = await Cluster.start({
      brokers: 3,
      kafkaVersion: '4.4',
      storage: 'durable',
      dir: join(parent, 'data'),
      port: 'auto',
      config: { 'offsets.retention.minutes': 50_000_000 },
    })
    await cluster.until.healthy()
    const deadLetters = async () =>
      (await readContents(cluster)).topics['dlq.jobs']?.partitions[0]?.records.length
    const features = readFileSync(releaseFile(version, 'dead-letters.expected.json'), 'utf8')
    t.has(await cluster.admin.describeFeatures(), JSON.parse(features))
    t.equal(await deadLetters(), 1, 'the second dead letter is not written yet')

    const deliveries: string[] = []
    const worker = cluster.shareConsumer({ group: 'workers', topics: 'jobs' })
    for await (const record of worker) {
      worker.accept(record)
      deliveries.push(`${textOf(record.value)} ${record.deliveryCount}`)
      if (textOf(record.value) === 'unread') break
    }
    await worker.close()
    t.same(deliveries, ['released 2', 'unread 1'], 'only the unfinished jobs are delivered')

    await cluster.until.lag('workers', 0)
    t.equal(await deadLetters(), 2)
    const values: string[] = []
    for await (const { value } of cluster.consumer({ topics: 'dlq.jobs', from: 'earliest' }))
      if (values.push(textOf(value)) === 2) break
    t.same(values, ['dead-lettered', 'archiving'])
  })
}
