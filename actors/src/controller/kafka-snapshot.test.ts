// A snapshot written by Apache Kafka can be opened, and ours of the same cluster has the same records.
import { readFileSync } from 'node:fs'
import { BrokerSettings, NO_LAYERS } from '@actorlog/config'
import { MemoryFiles } from '@actorlog/io-interfaces'
import {
  bootstrapRecords,
  decodeBatch,
  type MetadataImage,
  snapshotBatches,
  topicByName,
} from '@actorlog/metadata'
import { readSnapshot } from '@actorlog/raft'
import t from 'tap'
import { readBootstrap, writeBootstrap } from './bootstrap-file.ts'
import { MetadataLog } from './metadata-log.ts'

const NAME = '00000000000000000190-0000000001.checkpoint'
const bytes = readFileSync(new URL(`../../fixtures/${NAME}`, import.meta.url))

const PATH = `/data/__cluster_metadata-0/${NAME}`

function withSnapshot(): MemoryFiles {
  const files = new MemoryFiles()
  files.makeFolder('/data/__cluster_metadata-0')
  files.open(PATH, 'create').write(bytes, 0)
  return files
}

function opened(files: MemoryFiles = withSnapshot()): {
  readonly log: MetadataLog
  readonly image: MetadataImage
} {
  const settings = new BrokerSettings(NO_LAYERS)
  const options = { files, dataFolder: '/data', timestamp: 0, settings, synced: () => {} }
  const log = new MetadataLog(options)
  return { log, image: log.takeBeginning() }
}

t.test('a log without segments continues from the end of its snapshot', async (t) => {
  const { log, image } = opened()
  t.match(log, { startOffset: 190, endOffset: 190, lastEpoch: 1 })
  t.match(image, { endOffset: 190, epoch: 1 })
  t.equal(topicByName(image, 'orders')?.partitions.length, 3)
  t.equal(topicByName(image, 'shop.clicks')?.partitions[1]?.leader, 1)
  t.equal(image.features.get('metadata.version'), 30)
})

t.test('a snapshot that was misread once is not deleted', async (t) => {
  const files = withSnapshot()
  opened(files).log.close()
  const file = files.open(PATH, 'update')
  const at = bytes.length - 10
  file.write(Uint8Array.of(~(bytes[at] as number)), at)
  t.throws(() => opened(files), { name: 'MissingSnapshotError' })
  file.write(bytes, 0)
  t.match(opened(files).log, { startOffset: 190, endOffset: 190 })
})

t.test('our snapshot of an image has the records that Kafka wrote', async (t) => {
  const { batchesAt } = readSnapshot(bytes)
  const theirs = batchesAt.flatMap((at) => decodeBatch(bytes, at).records)
  const ours = [...snapshotBatches(opened().image, 0)].flatMap(
    (batch) => decodeBatch(batch).records,
  )
  const sorted = (records: readonly unknown[]) =>
    records.map((record) => JSON.stringify(record)).sort()
  t.same(sorted(ours), sorted(theirs))
})

t.test(
  'a cluster starts with the bootstrap records that Kafka wrote when formatting its directory',
  async (t) => {
    const files = new MemoryFiles()
    files.makeFolder('/data')
    t.equal(readBootstrap(files, '/data'), undefined)
    const file = files.open('/data/bootstrap.checkpoint', 'create')
    file.write(readFileSync(new URL('../../fixtures/bootstrap.checkpoint', import.meta.url)), 0)
    t.match(readBootstrap(files, '/data')?.[0], {
      type: 'featureLevel',
      body: { name: 'metadata.version', featureLevel: 30 },
    })
    file.truncate(100)
    t.equal(readBootstrap(files, '/data'), undefined, 'a damaged file is ignored')
    file.close()
    writeBootstrap(files, '/data', 1000)
    t.same(readBootstrap(files, '/data'), bootstrapRecords())
    // Since 4.4, Kafka's storage tool writes the same contents as the log's first snapshot.
    files.makeFolder('/newer/__cluster_metadata-0')
    writeBootstrap(files, '/newer', 1000, '4.4')
    files.rename(
      '/newer/bootstrap.checkpoint',
      '/newer/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint',
    )
    t.same(readBootstrap(files, '/newer'), bootstrapRecords('4.4'))
  },
)
