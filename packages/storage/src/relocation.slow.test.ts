// A log that moves to another directory is unchanged there, whatever happened to it during the move; and a crash at any
// call leaves at least one folder with everything durable.
import { searchSize } from '@actorlog/assert/long-tests'
import {
  type FileCall,
  FileError,
  type FileFault,
  faultyFiles,
  MemoryFiles,
} from '@actorlog/io-interfaces'
import t from 'tap'
import { type Log, logFileName, StorageError } from './index.ts'
import { batch, FOLDER, NOW, open, readBytes, TOPIC_ID } from './log.test.kit.ts'

const FUTURE = '/other/topic-0.0123456789abcdef0123456789abcdef-future'
const PLACES = {
  folder: '/other/topic-0',
  aside: `${FOLDER}.0123456789abcdef0123456789abcdef-delete`,
}
const MOMENT = { timestamp: 1_000 }
/** Smaller than a batch, so that a step may end within one. */
const STEP_BYTES = 100

/** Operations on a log between two steps of its move. */
const EVENTS: readonly ((log: Log) => void)[] = [
  () => {},
  (log) => void log.append(batch({ count: 2, producerId: 7, sequence: log.endOffset }), NOW),
  (log) => void log.append(batch({ valueBytes: 900 }), NOW),
  (log) => void log.truncateTo(Math.max(log.logStartOffset, log.endOffset - 3), MOMENT),
  (log) => void log.truncateTo(log.logStartOffset, MOMENT),
  (log) => log.truncateFullyAndStartAt(log.endOffset + 5, MOMENT),
  (log) => log.roll(1_000),
  (log) => {
    log.highWatermark = log.endOffset
    log.advanceLogStart(Math.floor((log.logStartOffset + log.endOffset) / 2))
    log.retain({ isDeleted: true, retentionBytes: -1, retentionMs: -1 }, MOMENT)
  },
  (log) => log.flush(),
]

function filled(files = new MemoryFiles()): Log {
  const { log } = open(files, { topicId: TOPIC_ID })
  for (let count = 0; count < 12; count++) log.append(batch({ valueBytes: 300 }), NOW)
  return log
}

t.test('a log is unchanged by a move, whatever is done to it in between', async (t) => {
  for (let seed = 1; seed <= searchSize(30, 300); seed++) {
    let state = seed * 48_271
    const draw = (bound: number) => {
      state = (state * 48_271) % 2_147_483_647
      return state % bound
    }
    const files = new MemoryFiles()
    const log = filled(files)
    const move = log.relocateTo(FUTURE)
    for (let turn = draw(60); turn > 0; turn--) {
      move.step(STEP_BYTES)
      if (draw(3) === 0) EVENTS[draw(EVENTS.length)]?.(log)
    }
    move.complete()
    move.moveIn(PLACES)
    log.append(batch({ count: 3 }), NOW)
    const before = look(log)
    log.close()
    const { logStartOffset } = log
    const options = {
      folder: PLACES.folder,
      topicId: TOPIC_ID,
      cleanShutdown: true,
      logStartOffset,
    }
    const { log: again, report } = open(files, options)
    if (look(again) !== before || report.segmentsScanned > 0) t.fail(`seed ${seed}`)
    const recovered = open(files, { ...options, cleanShutdown: false }).log
    if (look(recovered) !== before) t.fail(`seed ${seed}, recovered`)
    t.notOk(files.exists(FOLDER), 'the old folder is gone')
  }
})

t.test('a log that is offline or truncated on disk cannot be moved', async (t) => {
  let isFull = false
  const disk = new MemoryFiles()
  const files = faultyFiles(disk, ({ operation }) =>
    isFull && operation === 'write' ? { code: 'ENOSPC', writtenBytes: 10 } : undefined,
  )
  const { log } = open(files, { topicId: TOPIC_ID })
  log.append(batch(), NOW)
  const move = log.relocateTo(FUTURE)
  isFull = true
  t.throws(() => log.append(batch(), NOW), { code: 'ENOSPC' })
  isFull = false
  t.throws(() => move.step(), { name: 'StorageError', code: 'OFFLINE' })

  const other = filled(disk)
  const cut = other.relocateTo(FUTURE)
  const file = disk.open(`${FOLDER}/${logFileName(0)}`, 'update')
  file.truncate(file.size() - 1)
  file.close()
  t.throws(() => cut.complete(), { name: 'StorageError', code: 'CORRUPT' })
})

t.test('a batch that is read wrong is not copied: the log stays where it is', async (t) => {
  const files = new MemoryFiles()
  const log = filled(files)
  const before = look(log)
  const move = log.relocateTo(FUTURE)
  const byte = new Uint8Array(1)
  const file = files.open(`${FOLDER}/${logFileName(0)}`, 'update')
  const position = Math.floor(file.size() / 2)
  file.read(byte, position)
  file.write(Uint8Array.of(~(byte[0] as number)), position)
  t.throws(() => move.complete(), { name: 'StorageError', code: 'CORRUPT' })
  file.write(byte, position)
  file.close()
  t.equal(look(log), before)
  move.complete()
  move.moveIn(PLACES)
  t.equal(look(log), before, 'it moves once it is read right')
})

function look(log: Log): string {
  const { logStartOffset, endOffset } = log
  const bytes = Buffer.from(readBytes(log)).toString('hex')
  return JSON.stringify([
    logStartOffset,
    endOffset,
    log.producers(),
    log.endOffsetForEpoch(0),
    bytes,
  ])
}

/** Moves a log while it grows, and reports each end offset that became durable. */
function script(
  files: ReturnType<typeof faultyFiles>,
  isDurable: (endOffset: number) => void,
): void {
  const { log } = open(files, { topicId: TOPIC_ID })
  const grow = (): void => {
    for (let count = 0; count < 3; count++) log.append(batch({ valueBytes: 400 }), NOW)
  }
  grow()
  log.flush()
  isDurable(log.endOffset)
  const move = log.relocateTo(FUTURE)
  while (move.step(1_000)) if (log.endOffset < 15) grow()
  move.complete()
  move.moveIn(PLACES)
  isDurable(log.endOffset)
  grow()
  log.flush()
  isDurable(log.endOffset)
}

t.test('a crash at any disk call of a move leaves a complete log', async (t) => {
  const run = (fault: (call: FileCall) => FileFault | undefined) => {
    const disk = new MemoryFiles({ powerLoss: true })
    for (const path of ['/data', '/other']) disk.makeFolder(path)
    disk.syncFolder('/')
    let durable = 0
    try {
      script(faultyFiles(disk, fault), (endOffset) => {
        durable = endOffset
      })
    } catch (error) {
      if (!(error instanceof StorageError) && !(error instanceof FileError)) throw error
    }
    return { disk, durable }
  }
  let calls = 0
  run(() => {
    calls++
    return undefined
  })
  for (let point = 0; point < 2 * calls; point++) {
    const index = point >> 1
    const { disk, durable } = run((call) => (call.index >= index ? { code: 'EIO' } : undefined))
    // Power fails at every other point; otherwise only the process dies.
    if (point % 2 === 0) disk.losePower()
    const present = [FOLDER, PLACES.folder].filter((folder) => disk.exists(folder))
    if (durable > 0 && present.length === 0) t.fail(`call ${index}: no folder is left`)
    for (const folder of present) {
      const { log } = open(disk, { folder, topicId: TOPIC_ID })
      // If both folders exist, the old one counts, and nothing was added to it since; a single one must be complete.
      const isWhole = present.length === 2 || log.endOffset >= durable
      if (!isWhole) t.fail(`call ${index}: ${folder} ends at ${log.endOffset}, not ${durable}`)
      readBytes(log)
    }
  }
  t.ok(calls > 0, `${2 * calls} crash points`)
})

t.test('a log whose old folder may come back does not grow in the new one', async (t) => {
  const disk = new MemoryFiles({ powerLoss: true })
  for (const path of ['/data', '/other']) disk.makeFolder(path)
  disk.syncFolder('/')
  let isBroken = false
  const files = faultyFiles(disk, ({ operation, path }) =>
    isBroken && operation === 'syncFolder' && path === '/data' ? { code: 'EIO' } : undefined,
  )
  const { log } = open(files, { topicId: TOPIC_ID })
  log.append(batch(), NOW)
  log.flush()
  disk.syncFolder('/data')
  const move = log.relocateTo(FUTURE)
  move.complete()
  isBroken = true
  t.throws(() => move.moveIn(PLACES), { code: 'EIO' })
  t.throws(() => log.append(batch(), NOW), StorageError)
  disk.losePower()
  for (const folder of [FOLDER, PLACES.folder])
    t.equal(open(disk, { folder, topicId: TOPIC_ID }).log.endOffset, 1, folder)
})

t.test('a copy that was renamed back stays a copy after a power loss', async (t) => {
  const disk = new MemoryFiles({ powerLoss: true })
  for (const path of ['/data', '/other']) disk.makeFolder(path)
  disk.syncFolder('/')
  const files = faultyFiles(disk, ({ operation, path }) =>
    operation === 'rename' && path === FOLDER ? { code: 'EIO' } : undefined,
  )
  const { log } = open(files, { topicId: TOPIC_ID })
  log.append(batch(), NOW)
  const move = log.relocateTo(FUTURE)
  move.complete()
  t.throws(() => move.moveIn(PLACES), { code: 'EIO' })
  disk.losePower()
  t.same([disk.exists(PLACES.folder), disk.exists(FUTURE)], [false, true])
})
