// Disk calls that follow background work run outside of any actor's turn. Their errors must go to the callback: thrown,
// they would end the broker's thread.
import { BrokerSettings, NO_LAYERS } from '@actorlog/config'
import { type FileCall, type Files, faultyFiles, MemoryFiles } from '@actorlog/io-interfaces'
import { snapshotBytes } from '@actorlog/raft'
import type { Log } from '@actorlog/storage'
import t from 'tap'
import { MetadataLog } from './controller/metadata-log.ts'
import { CheckpointFile } from './node/checkpoint-file.ts'
import { wholeCheckpoint } from './node/checkpoint-store.ts'

const change = { epoch: 1, leaderId: 1, voters: [1], grantingVoters: [1] }

/** Background syncs wait for `finish`, during which the calls that `fails` chooses fail. */
function disk() {
  const waiting: (() => void)[] = []
  let fails = (_: FileCall) => false
  const faulty = faultyFiles(new MemoryFiles(), (call) =>
    fails(call) ? { code: 'EIO' } : undefined,
  )
  const files: Files = {
    ...faulty,
    syncInBackground: (_paths, done) => void waiting.push(() => done(undefined)),
  }
  files.makeFolder('/data')
  const errors: (string | undefined)[] = []
  const note = (error?: { code: string }) => void errors.push(error?.code)
  const openLog = () =>
    new MetadataLog({
      ...{ files, dataFolder: '/data', timestamp: 0, settings: new BrokerSettings(NO_LAYERS) },
      synced: ({ error }) => note(error),
    })
  function finish(chosen: typeof fails): void {
    fails = chosen
    while (waiting.length > 0) waiting.shift()?.()
  }
  return { files, errors, note, openLog, finish }
}

t.test('a snapshot that cannot be opened once it is durable', async (t) => {
  const { errors, note, openLog, finish } = disk()
  const log = openLog()
  const id = { endOffset: 1, epoch: 1 }
  const draft = log.beginSnapshot(id)
  for (const piece of snapshotBytes(id, { lastTimestamp: 5, voters: undefined }, []))
    draft.write(piece)
  draft.keepInBackground(note)
  finish(({ operation }) => operation === 'open')
  t.same(errors, ['EIO'])
  t.equal(log.latestSnapshot, undefined)
})

t.test('a sync of the metadata log that had to wait, and has a sealed segment', async (t) => {
  const { errors, openLog, finish } = disk()
  const log = openLog()
  log.appendLeaderChange({ ...change, baseOffset: 0 }, 0)
  log.sync()
  const monthsLater = 90 * 24 * 3600 * 1000
  log.appendLeaderChange({ ...change, baseOffset: 1 }, monthsLater)
  log.sync()
  finish(() => true)
  t.same(errors, [undefined, 'EIO'])
})

t.test('a checkpoint that had to wait, and cannot be written', async (t) => {
  const { files, errors, note, finish } = disk()
  let offset = 0
  const checkpoint = new CheckpointFile(
    wholeCheckpoint(files, '/data/checkpoint'),
    () => ++offset,
    { isDurable: false },
  )
  const logs = [{ topic: 'orders', partition: 0, log: {} as Log }]
  checkpoint.writeSoon(logs, note)
  checkpoint.writeSoon(logs, note)
  finish(({ operation }) => operation === 'open')
  t.same(errors, ['EIO'])
})
