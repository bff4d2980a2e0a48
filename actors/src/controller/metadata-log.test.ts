// A voter acknowledges everything in its log, so all of it must be durable, even records of a previous process.
import { BrokerSettings, NO_LAYERS } from '@actorlog/config'
import { faultyFiles, MemoryFiles, replaceWhole } from '@actorlog/io-interfaces'
import { encodeBatch } from '@actorlog/metadata'
import { type SnapshotId, snapshotBytes } from '@actorlog/raft'
import t from 'tap'
import { MetadataLog, type Synced } from './metadata-log.ts'

const settings = new BrokerSettings(NO_LAYERS)
const change = { epoch: 1, leaderId: 1, voters: [1], grantingVoters: [1] }

t.test('records that a previous process did not sync are synced when opened', async (t) => {
  const files = new MemoryFiles({ powerLoss: true })
  const options = { files, dataFolder: '/data', timestamp: 1000, settings, synced: () => {} }
  const open = () => new MetadataLog(options)
  files.makeFolder('/data')
  files.syncFolder('/')
  open().appendLeaderChange({ ...change, baseOffset: 0 }, 1000)
  files.endLife()
  t.equal(open().endOffset, 1, 'written, but not synced')
  files.losePower()
  t.equal(open().endOffset, 1)
})

t.test("a new segment at the end of a previous process's log has a durable name", async (t) => {
  const files = new MemoryFiles({ powerLoss: true })
  const options = { files, dataFolder: '/data', timestamp: 1000, settings, synced: () => {} }
  files.makeFolder('/data')
  files.syncFolder('/')
  new MetadataLog(options).appendLeaderChange({ ...change, baseOffset: 0 }, 1000)
  files.endLife()
  const log = new MetadataLog(options)
  const monthsLater = 1000 + 90 * 24 * 3600 * 1000
  log.appendLeaderChange({ ...change, baseOffset: 1 }, monthsLater)
  log.sync()
  files.losePower()
  t.equal(new MetadataLog(options).endOffset, 2)
})

t.test('a disk that returns the wrong data is detected', async (t) => {
  const files = new MemoryFiles()
  const options = { files, dataFolder: '/data', timestamp: 1000, settings, synced: () => {} }
  files.makeFolder('/data')
  const log = new MetadataLog(options)
  for (const baseOffset of [0, 1, 2]) log.appendLeaderChange({ ...change, baseOffset }, 1000)
  t.equal([...log.batches(0, 3)].length, 3)
  const file = files.open(`${log.folder}/${'0'.repeat(20)}.log`, 'update')
  const third = new Uint8Array(file.size() / 3)
  file.read(third, 2 * third.length)
  file.write(third, third.length)
  t.throws(() => [...log.batches(0, 3)], { code: 'CORRUPT' }, 'the last batch, twice')
  t.throws(() => [...log.batches(1, 2)], { code: 'CORRUPT' })
})

t.test('a log behind its newest snapshot restarts at the end of the snapshot', async (t) => {
  const files = new MemoryFiles()
  const options = { files, dataFolder: '/data', timestamp: 1000, settings, synced: () => {} }
  files.makeFolder('/data')
  const log = new MetadataLog(options)
  log.appendLeaderChange({ ...change, baseOffset: 0 }, 1000)
  const ids: readonly SnapshotId[] = [
    { endOffset: 1, epoch: 1 },
    { endOffset: 95, epoch: 7 },
  ]
  for (const id of ids) {
    const draft = log.beginSnapshot(id)
    for (const piece of snapshotBytes(id, { lastTimestamp: 5, voters: undefined }, []))
      draft.write(piece)
    draft.keep()
  }
  const reopened = new MetadataLog(options)
  t.equal(reopened.startOffset, 95, 'the log was behind its newest snapshot')
  t.same(reopened.earliestSnapshot, ids[1])
})

t.test(
  'a follower takes what continues its log, and stops if the leader has another one',
  async (t) => {
    const logOf = (...batches: readonly number[]): MetadataLog => {
      const files = new MemoryFiles()
      files.makeFolder('/data')
      const options = { files, dataFolder: '/data', timestamp: 1, settings, synced: () => {} }
      const log = new MetadataLog(options)
      for (const recordCount of batches) {
        const records = Array.from(
          { length: recordCount },
          () => ({ type: 'noOp', body: {} }) as const,
        )
        log.append(encodeBatch(records, 25, 1), log.endOffset, 1, 1)
      }
      return log
    }
    const leader = logOf(1, 3)
    const log = logOf(1)
    const damaged = leader.read(1, 1)
    damaged.fill(255, -1)
    for (const useless of [leader.read(0, 1), damaged]) {
      log.appendAsFollower(useless, 1, 1)
      t.equal(log.endOffset, 1)
      t.equal(log.writtenBytes, logOf(1).writtenBytes)
    }
    log.appendAsFollower(leader.read(1, 1), 1, 1)
    t.equal(log.endOffset, 4)
    const other = logOf(1, 1)
    t.throws(() => other.appendAsFollower(leader.read(2, 1), 1, 1), {
      code: 'DIVERGED_METADATA',
      message: /before offset 2, .* without its folder .*__cluster_metadata-0$/,
    })
  },
)

t.test(
  'records whose sync has failed are written again, and those of a closed log are not',
  async (t) => {
    const memory = new MemoryFiles({ powerLoss: true })
    memory.makeFolder('/data')
    memory.syncFolder('/')
    let isFailing = false
    let writes = 0
    const files = faultyFiles(memory, ({ operation, path }) => {
      if (!path.endsWith('.log')) return undefined
      if (operation === 'write') writes++
      if (operation !== 'sync' || !isFailing) return undefined
      isFailing = false
      memory.open(path, 'update').failSync()
      return { code: 'EIO' }
    })
    const outcomes: unknown[] = []
    const open = () => {
      const synced = ({ error }: Synced) => outcomes.push(error?.code)
      return new MetadataLog({ files, dataFolder: '/data', timestamp: 1000, settings, synced })
    }
    const log = open()
    log.appendLeaderChange({ ...change, baseOffset: 0 }, 1000)
    isFailing = true
    log.sync()
    log.sync()
    t.same(outcomes, ['EIO'], 'no second sync reports a success')
    log.close()
    open().close()
    open().close()
    t.equal(writes, 2)
    memory.losePower()
    const later = open()
    t.equal(later.endOffset, 1)

    // Version 0.4 does not know the marker, and leaves it in place when its own sync fails.
    replaceWhole(memory, `${later.folder}/.flushed`, new TextEncoder().encode('1\n'))
    later.appendLeaderChange({ ...change, baseOffset: 1 }, 1000)
    isFailing = true
    later.sync()
    memory.endLife()
    open().close()
    memory.losePower()
    t.equal(open().endOffset, 2)
  },
)
