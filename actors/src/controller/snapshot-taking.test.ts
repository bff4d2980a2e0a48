// A failed snapshot leaves no files behind, and is retried a minute later.
import { BrokerSettings, NO_LAYERS } from '@actorlog/config'
import { faultyFiles, MemoryFiles } from '@actorlog/io-interfaces'
import { EMPTY_IMAGE, encodeBatch, replay } from '@actorlog/metadata'
import t from 'tap'
import { MetadataLog } from './metadata-log.ts'
import { type SnapshotKept, SnapshotTaking } from './snapshot-taking.ts'

const FOLDER = '/data/__cluster_metadata-0'
/** Only new records make a snapshot due. */
const settings = new BrokerSettings({
  ...NO_LAYERS,
  fixed: new Map([
    ['metadata.log.max.record.bytes.between.snapshots', '1'],
    ['metadata.log.max.snapshot.interval.ms', '0'],
  ]),
})

for (const operation of ['write', 'sync'] as const) {
  t.test(`a snapshot is retried a minute after a failed ${operation}`, async (t) => {
    const disk = new MemoryFiles()
    let isFull = true
    const files = faultyFiles(disk, (call) => {
      const isRefused = isFull && call.operation === operation && call.path.endsWith('.part')
      return isRefused ? { code: 'ENOSPC', writtenBytes: 10 } : undefined
    })
    const log = new MetadataLog({
      files,
      dataFolder: '/data',
      timestamp: 0,
      settings,
      synced: () => {},
    })
    const records = [{ type: 'featureLevel', body: { name: 'x', featureLevel: 1 } }] as const
    log.append(encodeBatch(records, 25, 0), 0, 1, 0)
    const image = replay(EMPTY_IMAGE, { records, endOffset: 1, epoch: 1 })
    const ends: (string | undefined)[] = []
    const kept = ({ error }: SnapshotKept) => ends.push(error?.code)
    const taking = new SnapshotTaking(log, settings, 0, kept)
    const take = (now: number) => {
      // Limits the steps, as a snapshot that is not due never completes.
      const { length } = ends
      for (let step = 0; step < 10 && ends.length === length; step++) taking.step(image, now)
    }
    take(0)
    t.same(ends, ['ENOSPC'])
    const left = disk.list(FOLDER).files.filter((name) => name.includes('checkpoint'))
    t.same(left, [], 'no file is left on a full disk')
    isFull = false
    t.equal(taking.dueAt(image), 60_000)
    take(60_000)
    t.same(ends, ['ENOSPC', undefined])
    t.same(log.latestSnapshot, { endOffset: 1, epoch: 1 })
  })
}
