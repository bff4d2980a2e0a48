// A broker's data directory: durability, checkpoints and deleted replicas.
import { type Uuid, ZERO_UUID } from '@actorlog/bytes'
import { faultyFiles, MemoryFiles, replaceWhole } from '@actorlog/io-interfaces'
import { BatchBuilder } from '@actorlog/records'
import {
  type Log,
  type LogConfig,
  OFFSET_CHECKPOINTS,
  readOffsetCheckpoint,
} from '@actorlog/storage'
import t from 'tap'
import { ORDERS } from '../api/fixtures/small-cluster.ts'
import { DataFolder } from './data-folder.ts'

const CONFIG: LogConfig = {
  segmentBytes: 1000,
  segmentMs: 1000,
  rollJitterMs: 0,
  segmentIndexBytes: 1000,
  indexIntervalBytes: 100,
  producerIdExpirationMs: 1000,
}
const ONE_AT_500: Uint8Array = Buffer.from('0\n1\norders 0 500\n')

t.test('replicas reassigned while the broker was down are renamed as stray', async (t) => {
  const files = new MemoryFiles()
  const path = '/data'
  for (const name of ['orders-0', 'orders-1', 'gone-0', '__cluster_metadata-0', 'notes']) {
    files.makeFolder(`${path}/${name}`)
  }
  const identity = { brokerId: 1, clusterId: ZERO_UUID, directoryId: ZERO_UUID }
  const folder = new DataFolder({ files, path, ...identity })
  const isOurs = ({ topic, partition }: { topic: string; partition: number }) =>
    topic === 'orders' && partition === 1
  const random = (length: number) => new Uint8Array(length)
  t.same(folder.setStraysAside(isOurs, random), ['gone-0', 'orders-0'])
  const aside = `.${'0'.repeat(32)}-stray`
  t.same(files.list(path).folders, [
    '__cluster_metadata-0',
    `gone-0${aside}`,
    'notes',
    `orders-0${aside}`,
    'orders-1',
  ])
  t.same(folder.setStraysAside(isOurs, random), [], 'once')
})

t.test(
  'deleted folders are removed together after a delay, however many replicas there were',
  async (t) => {
    const files = new MemoryFiles()
    const path = '/data'
    const identity = { brokerId: 1, clusterId: ZERO_UUID, directoryId: ZERO_UUID }
    files.makeFolder(path)
    const left = `${path}/orders-0.${'f'.repeat(32)}-delete`
    files.makeFolder(left)
    const folder = new DataFolder({ files, path, ...identity })
    const removesAt = (now: number): number => {
      folder.removeDeleted({ now, delayMs: 100 }, (error) => t.fail(error))
      return files.list(path).folders.length
    }
    t.equal(removesAt(1000), 1, 'of a previous process')
    for (let partition = 0; partition < 100; partition++) {
      files.makeFolder(`${path}/orders-${partition}`)
      folder.setDeleted({ topic: 'orders', partition }, new Uint8Array(16).fill(partition))
    }
    t.equal(removesAt(1050), 101)
    t.equal(removesAt(1100), 100)
    t.equal(removesAt(1149), 100)
    t.equal(removesAt(1150), 0)
  },
)

t.test('a folder that a replica still writes to is removed later, without an error', async (t) => {
  const memory = new MemoryFiles()
  let code: string | undefined = 'ENOTEMPTY'
  const files = faultyFiles(memory, ({ operation }) =>
    code !== undefined && operation === 'removeFolder' ? { code } : undefined,
  )
  const identity = { brokerId: 1, clusterId: ZERO_UUID, directoryId: ZERO_UUID }
  const folder = new DataFolder({ files, path: '/data', ...identity })
  files.makeFolder('/data/orders-0')
  folder.setDeleted({ topic: 'orders', partition: 0 }, new Uint8Array(16))
  const failures: Error[] = []
  const remove = () => folder.removeDeleted({ now: 1, delayMs: 0 }, (error) => failures.push(error))
  remove()
  t.same([failures.length, memory.list('/data').folders.length], [0, 1])
  code = 'EIO'
  remove()
  t.match(failures, [{ code }])
  code = undefined
  remove()
  t.equal(memory.list('/data').folders.length, 0)
})

t.test('a recreated topic does not inherit checkpoints', async (t) => {
  const files = new MemoryFiles()
  const path = '/data'
  files.makeFolder(path)
  for (const name of Object.values(OFFSET_CHECKPOINTS))
    replaceWhole(files, `${path}/${name}`, ONE_AT_500)
  const identity = { brokerId: 1, clusterId: ZERO_UUID, directoryId: ZERO_UUID }
  const folder = new DataFolder({ files, path, ...identity })
  const moment = { timestamp: 1, random: (n: number) => new Uint8Array(n), isCompacted: false }
  const at = { topic: 'orders', partition: 0 }
  const first = folder.open({ ...at, topicId: ZERO_UUID }, CONFIG, moment)
  t.match(first, { logStartOffset: 0, endOffset: 0 }, 'only its checkpoint was left')
  folder.forgetOthers(() => [{ ...at, log: first }])
  const starts = Object.values(OFFSET_CHECKPOINTS).map((name) =>
    readOffsetCheckpoint(files, `${path}/${name}`).map(({ offset }) => offset),
  )
  t.notOk(starts.flat().includes(500), 'the checkpoints are cleared')
})

t.test('a truncated log lowers its recovery point checkpoint', async (t) => {
  const files = new MemoryFiles()
  const path = '/data'
  const options = { files, path, brokerId: 1, clusterId: ZERO_UUID, directoryId: ZERO_UUID }
  const moment = { timestamp: 1, random: (n: number) => new Uint8Array(n), isCompacted: false }
  const at = { topic: 'orders', partition: 0, topicId: ORDERS }
  const before = new DataFolder(options)
  before.open(at, CONFIG, moment)
  before.release()
  const points = `${path}/${OFFSET_CHECKPOINTS.recoveryPoint}`
  replaceWhole(files, points, ONE_AT_500)
  const folder = new DataFolder(options)
  const log = folder.open(at, CONFIG, moment)
  folder.forgetOthers(() => [{ ...at, log }])
  t.match(readOffsetCheckpoint(files, points), [{ offset: 0 }])
})

t.test('a checkpoint keeps the entries of replicas that are not open yet', async (t) => {
  const files = new MemoryFiles()
  const [path, brokerId, topicId] = ['/data', 1, ORDERS]
  const highWatermarks = `${path}/${OFFSET_CHECKPOINTS.highWatermark}`
  const options = { files, path, brokerId, clusterId: ZERO_UUID, directoryId: ZERO_UUID }
  const moment = { timestamp: 1, random: (n: number) => new Uint8Array(n), isCompacted: false }
  const open = (folder: DataFolder, partition: number) => {
    const at = { topic: 'orders', partition, topicId }
    return { ...at, log: folder.open(at, CONFIG, moment) }
  }
  const named = () => readOffsetCheckpoint(files, highWatermarks).map(({ partition }) => partition)
  const before = new DataFolder(options)
  before.writeHighWatermarks([open(before, 0), open(before, 1)])
  before.release()
  const folder = new DataFolder(options)
  const first = open(folder, 1)
  folder.writeHighWatermarks([first])
  t.same(named().sort(), [0, 1])
  folder.allOpened()
  folder.writeHighWatermarks([first])
  t.same(named(), [1], 'the other one was never opened')
})

t.test('a new data directory is durable once files in it are', async (t) => {
  const files = new MemoryFiles({ powerLoss: true })
  const path = '/data/cluster/broker-1'
  new DataFolder({ files, path, brokerId: 1, clusterId: ZERO_UUID, directoryId: ZERO_UUID })
  replaceWhole(files, `${path}/vote`, Uint8Array.of(1))
  files.losePower()
  t.ok(files.exists(`${path}/meta.properties`))
  t.ok(files.exists(`${path}/vote`))
})

t.test('a damaged checkpoint is ignored', async (t) => {
  const files = new MemoryFiles()
  const path = '/data'
  files.makeFolder(path)
  for (const name of Object.values(OFFSET_CHECKPOINTS))
    replaceWhole(files, `${path}/${name}`, ONE_AT_500.subarray(0, 6))
  const identity = { brokerId: 1, clusterId: ZERO_UUID, directoryId: ZERO_UUID }
  const folder = new DataFolder({ files, path, ...identity })
  const moment = { timestamp: 1, random: (n: number) => new Uint8Array(n), isCompacted: false }
  const at = { topic: 'orders', partition: 0, topicId: ZERO_UUID }
  const log = folder.open(at, CONFIG, moment)
  folder.writeRecoveryPoints([{ ...at, log }])
  t.match(readOffsetCheckpoint(files, `${path}/${OFFSET_CHECKPOINTS.recoveryPoint}`), [
    { topic: 'orders', offset: 0 },
  ])
})

t.test('a copy of a compacted log keeps the records after its gaps', async (t) => {
  const files = new MemoryFiles()
  const identity = { brokerId: 1, clusterId: ZERO_UUID, directoryId: ZERO_UUID }
  const moment = { timestamp: 1, random: (n: number) => new Uint8Array(n), isCompacted: false }
  const at = { topic: 'orders', partition: 0, topicId: 'bWFkZS1mb3ItdGVzdHMtMQ' as Uuid }
  const open = () => {
    const folder = new DataFolder({ files, path: '/data', ...identity })
    return { folder, log: folder.open(at, CONFIG, moment) }
  }
  const { folder, log } = open()
  copyGaps(log)
  t.equal(log.segments().length, 3)
  folder.writeRecoveryPoints([{ ...at, log }])
  folder.release()
  t.equal(open().log.endOffset, 21, 'after a crash')
})

t.test(
  'gaps that appear while their checkpoint is being written are included in the next one',
  async (t) => {
    const waiting: (() => void)[] = []
    class SlowDisk extends MemoryFiles {
      override syncInBackground(...asked: Parameters<MemoryFiles['syncInBackground']>): void {
        waiting.push(() => super.syncInBackground(...asked))
      }
    }
    const synced = () => {
      for (let sync = waiting.shift(); sync !== undefined; sync = waiting.shift()) sync()
    }
    const files = new SlowDisk()
    const identity = { brokerId: 1, clusterId: ZERO_UUID, directoryId: ZERO_UUID }
    const moment = { timestamp: 1, random: (n: number) => new Uint8Array(n), isCompacted: false }
    const open = () => {
      const folder = new DataFolder({ files, path: '/data', ...identity })
      const logs = [0, 1].map((partition) => {
        const at = { topic: 'orders', partition, topicId: ORDERS }
        return { ...at, log: folder.open(at, CONFIG, moment) }
      })
      return { folder, logs }
    }
    const { folder, logs } = open()
    const failed = (error: Error) => t.fail(error)
    for (const { log } of logs) {
      copyGaps(log)
      folder.checkpointCleanPoints(logs, failed)
    }
    synced()
    folder.checkpointRecovery(logs, failed)
    synced()
    folder.release()
    t.same(
      open().logs.map(({ log }) => log.endOffset),
      [21, 21],
      'after a crash',
    )
  },
)

/** Three batches with gaps between them, each in its own segment. */
function copyGaps(log: Log): void {
  for (const baseOffset of [0, 10, 20]) {
    const builder = new BatchBuilder()
    builder.append(1, null, new Uint8Array(600))
    const batch = builder.build({ baseOffset, partitionLeaderEpoch: 0 })
    log.appendAsFollower(batch, { leaderEpochLimit: 0, timestamp: 1 })
  }
}
