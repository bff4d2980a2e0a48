// Placement of replicas on several data directories, and the failure of one.
import { uuidFromBytes, ZERO_UUID } from '@actorlog/bytes'
import { faultyFiles, MemoryFiles } from '@actorlog/io-interfaces'
import { BatchBuilder } from '@actorlog/records'
import { Log, type LogConfig, StorageError } from '@actorlog/storage'
import t from 'tap'
import { DataFolders } from './data-folders.ts'

const CONFIG: LogConfig = {
  segmentBytes: 1000,
  segmentMs: 1000,
  rollJitterMs: 0,
  segmentIndexBytes: 1000,
  indexIntervalBytes: 100,
  producerIdExpirationMs: 1000,
}
const MOMENT = { timestamp: 1, random: (n: number) => new Uint8Array(n), isCompacted: false }
const TOPIC_ID = 'bWFkZS1mb3ItdGVzdHMtMQ'

function opened(files = new MemoryFiles(), broken: readonly string[] = []): DataFolders {
  const faulty = faultyFiles(files, ({ path }) =>
    broken.some((folder) => path.startsWith(folder)) ? { code: 'EIO' } : undefined,
  )
  let ids = 0
  return new DataFolders({
    files: faulty,
    paths: ['/a', '/b', '/c'],
    brokerId: 1,
    clusterId: 'cluster',
    newDirectoryId: () => uuidFromBytes(new Uint8Array(16).fill(200 + ids++)),
  })
}

function place(folders: DataFolders, partition: number, assigned = ZERO_UUID) {
  const replica = { topic: 't', partition, topicId: TOPIC_ID, assigned, hasRecords: false }
  return folders.open(replica, CONFIG, MOMENT)
}

t.test('a new replica goes to the emptiest directory, an old one stays', async (t) => {
  const files = new MemoryFiles()
  const folders = opened(files)
  const homes = [0, 1, 2, 3].map((partition) => place(folders, partition)?.log.folder)
  t.same(homes, ['/a/t-0', '/b/t-1', '/c/t-2', '/a/t-3'])
  const [, second = ''] = folders.directoryIds
  t.equal(place(folders, 4, second)?.log.folder, '/b/t-4', 'or as assigned by the metadata')
  folders.release()
  t.equal(place(opened(files), 2)?.log.folder, '/c/t-2')
})

t.test('a deleted replica writes nothing to the folder of its successor', async (t) => {
  const files = new MemoryFiles()
  const folders = opened(files)
  const old = place(folders, 0)?.log as Log
  const builder = new BatchBuilder(100)
  builder.append(1, null, new Uint8Array(9))
  old.append(builder.build(), { leaderEpoch: 6, timestamp: 1 })
  folders.setDeleted(old, { topic: 't', partition: 0 }, new Uint8Array(16), t.fail)
  t.equal(place(folders, 0)?.log.folder, '/a/t-0')
  const names = files.list('/a/t-0').files
  old.roll(2)
  old.flush()
  t.same(files.list('/a/t-0').files, names)
})

t.test('a cordoned directory gets no new replicas, and keeps its old ones', async (t) => {
  const files = new MemoryFiles()
  const folders = opened(files)
  const [first, second] = folders.directoryIds
  place(folders, 0)
  folders.cordoned = () => ['/a', '/b']
  t.same(folders.cordonedIds, [first, second])
  const homes = [1, 2, 0].map((partition) => place(folders, partition)?.log.folder)
  t.same(homes, ['/c/t-1', '/c/t-2', '/a/t-0'])
  t.equal(place(folders, 3, second)?.log.folder, '/b/t-3', 'unless the metadata assigns it')
  t.match(folders.describe([]), [{ isCordoned: true }, { isCordoned: true }, { isCordoned: false }])
  folders.cordoned = () => ['*']
  t.equal(folders.cordonedIds.length, 3)
  t.ok(place(folders, 4), 'a replica assigned to this broker is placed')
})

t.test('a replica that may be in a failed directory is not recreated', async (t) => {
  const files = new MemoryFiles()
  const before = opened(files)
  const placed = place(before, 1, before.directoryIds[1])
  before.release()
  const folders = opened(files, ['/b'])
  t.equal(folders.directoryIds.length, 2)
  t.equal(place(folders, 1, placed?.directoryId), undefined)
  t.equal(place(folders, 7)?.log.folder, '/a/t-7', 'a new one is created')
  t.match(folders.describe([]), [{ path: '/a' }, { path: '/b', errorCode: 56 }, { path: '/c' }])
})

t.test('a disk that returns with an outdated replica does not replace the new one', async (t) => {
  const files = new MemoryFiles()
  const before = opened(files)
  const [first = '', second] = before.directoryIds
  place(before, 1, second)
  before.release()
  files.makeFolder('/a/t-1')
  files.rename('/b/t-1/partition.metadata', '/a/t-1/partition.metadata')
  const folders = opened(files)
  t.equal(place(folders, 1, first)?.log.folder, '/a/t-1', 'the metadata decides')
  t.match(files.list('/b').folders, [/^t-1\.0+-stray$/])
})

t.test(
  'a future replica that the metadata already assigns is promoted, though not yet renamed',
  async (t) => {
    const files = new MemoryFiles()
    const before = opened(files)
    const [, , third = ''] = before.directoryIds
    const old = place(before, 1, third)?.log as Log
    const builder = new BatchBuilder(100)
    builder.append(1, null, new Uint8Array(9))
    old.append(builder.build(), { leaderEpoch: 6, timestamp: 1 })
    before.release()
    files.rename('/c/t-1', `/c/t-1.${'0'.repeat(32)}-future`)
    const folders = opened(files, ['/b'])
    const { log } = place(folders, 1, third) ?? {}
    t.match(log, { folder: '/c/t-1', endOffset: 1 })
    t.same(folders.dropFutures(MOMENT.random), [])
  },
)

t.test('only a failure of the first directory stops the broker', async (t) => {
  const folders = opened()
  t.equal(folders.fail(new StorageError('EIO', '/a/t-0')), undefined)
  t.same(folders.fail(new StorageError('EIO', '/b/t-1')), { path: '/b', isNews: true })
  t.same(folders.fail(new StorageError('EIO', '/b/t-2')), { path: '/b', isNews: false })
  t.equal(folders.failedIds.length, 1)
  t.throws(() => opened(new MemoryFiles(), ['/a']), { code: 'EIO' })
})

t.test('a failure to write checkpoints is reported', async (t) => {
  const broken: string[] = []
  const folders = opened(new MemoryFiles(), broken)
  const logs = [0, 1].map((partition) => {
    return { topic: 't', partition, log: place(folders, partition)?.log as Log }
  })
  broken.push('/b')
  const failures: Error[] = []
  folders.writeRecoveryPoints(logs, (error) => failures.push(error))
  t.match(failures, [{ code: 'EIO' }])
  t.equal(folders.failedIds.length, 1, 'nothing more is written there')
  t.same(folders.fail(failures[0] as Error), { path: '/b', isNews: true }, 'its replicas fail')
})

t.test('a failure to delete replicas is reported', async (t) => {
  const broken: string[] = []
  const folders = opened(new MemoryFiles(), broken)
  const logs = [0, 1, 2].map((partition) => place(folders, partition)?.log as Log)
  broken.push('/b', '/c')
  const failures: Error[] = []
  const failed = (error: Error) => failures.push(error)
  folders.setDeleted(logs[1] as Log, { topic: 't', partition: 1 }, new Uint8Array(16), failed)
  t.match(failures, [{ code: 'EIO', path: '/b/t-1' }])
  folders.removeDeleted({ now: 1, delayMs: 0 }, failed)
  t.match(failures, [{}, { path: '/b' }, { path: '/c' }])
})

t.test('a shutdown before all logs are open keeps the previous clean state', async (t) => {
  const files = new MemoryFiles()
  const life = (leave: (folders: DataFolders) => void): number => {
    const folders = opened(files)
    leave(folders)
    folders.release()
    return folders.previousBrokerEpoch
  }
  const leaveAll = (folders: DataFolders, brokerEpoch: number): void => {
    folders.allOpened()
    folders.leaveClean([], brokerEpoch)
  }
  life((folders) => folders.leaveClean([], 3))
  t.equal(
    life((folders) => leaveAll(folders, 5)),
    -1,
    'after a crash, the logs were not checked',
  )
  t.equal(
    life((folders) => folders.leaveClean([], -1)),
    5,
  )
  t.equal(
    life((folders) => folders.leaveClean([], 7)),
    5,
    'that process was never registered',
  )
  t.equal(
    life(() => {}),
    7,
  )
})

t.test('a directory that cannot be listed fails only its own replicas', async (t) => {
  const broken: string[] = []
  const folders = opened(new MemoryFiles(), broken)
  place(folders, 0)
  broken.push('/b')
  const failures: Error[] = []
  folders.removeDeleted({ now: 1, delayMs: 0 }, (error) => failures.push(error))
  t.match(failures, [{ operation: 'list', path: '/b' }])
  t.same(folders.fail(failures[0] as Error), { path: '/b', isNews: true })
})

t.test('the folder of an earlier topic is not taken for the replica', async (t) => {
  const files = new MemoryFiles()
  const before = opened(files)
  const [first = '', second = '', third = ''] = before.directoryIds
  const log = place(before, 0, third)?.log as Log
  const builder = new BatchBuilder(100)
  builder.append(1, null, new Uint8Array(9))
  log.append(builder.build(), { leaderEpoch: 0, timestamp: 1 })
  log.close()
  before.release()
  const stale = () => {
    const options = { config: CONFIG, timestamp: 1, topicId: 'bWFkZS1mb3ItdGVzdHMtMg' }
    Log.open(files, { ...options, folder: '/b/t-0' }).log.close()
  }
  stale()
  const withoutThird = opened(files, ['/c'])
  t.equal(place(withoutThird, 0, third), undefined, 'not while its own directory has failed')
  withoutThird.release()
  for (const assigned of [first, second]) {
    for (const name of files.list('/b').folders) files.removeFolder(`/b/${name}`)
    stale()
    const folders = opened(files)
    t.match(place(folders, 0, assigned)?.log, { folder: '/c/t-0', endOffset: 1 })
    t.match(files.list('/b').folders, [/-stray$/])
    folders.release()
  }
})

t.test('a further directory that is in use is not a failed one: the start fails', async (t) => {
  const files = new MemoryFiles()
  files.makeFolder('/b')
  files.lock('/b')
  t.throws(() => opened(files), { code: 'EBUSY', path: '/b' })
})
