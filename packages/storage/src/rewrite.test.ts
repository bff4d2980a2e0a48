// A failed sync is never made good by a second sync alone. The disk behaves as Linux does, and a power failure judges.

import { faultyFiles, MemoryFiles, readWhole, syncPath } from '@actorlog/io-interfaces'
import t from 'tap'
import { type Log, REWRITE_BYTES, readTopicId } from './index.ts'
import { batch, CONFIG, FOLDER, NOW, open, readBytes, TOPIC_ID } from './log.test.kit.ts'

const SEGMENT = `${FOLDER}/${'0'.repeat(20)}.log`
const LARGE = { ...CONFIG, segmentBytes: 1 << 30 }

/** A disk on which the sync with the number `failing` fails. */
function disk() {
  const memory = new MemoryFiles({ powerLoss: true })
  memory.makeFolder('/data')
  memory.syncFolder('/')
  const seen = { failing: -1, syncs: 0, logBytes: 0 }
  const files = faultyFiles(memory, ({ operation, path, sizeBytes }) => {
    if (operation === 'write' && path.endsWith('.log')) seen.logBytes += sizeBytes
    if (operation !== 'sync' || seen.syncs++ !== seen.failing) return undefined
    memory.open(path, 'update').failSync()
    return { code: 'EIO' }
  })
  return { memory, files, seen }
}

/** The process is killed during a flush, so the outcome of its sync is unknown. */
function killInFlush(memory: MemoryFiles, log: Log): void {
  log.beginFlush().next()
  memory.endLife()
}

function fill(log: Log, from: number, to: number): void {
  for (let sequence = from; sequence < to; sequence++)
    log.append(batch({ producerId: 7, sequence }), NOW)
}

for (const end of ['flush', 'close'] as const) {
  for (const durable of [0, 5, 13]) {
    t.test(`whichever sync of a ${end} fails, with ${durable} durable records`, async (t) => {
      for (let failing = 0; ; failing++) {
        const { memory, files, seen } = disk()
        const { log } = open(files, { topicId: TOPIC_ID })
        fill(log, 0, durable)
        log.flush()
        fill(log, durable, 40)
        const written = readBytes(log)
        seen.failing = seen.syncs + failing
        try {
          log[end]()
          return void t.ok(failing > 3, 'each file has failed once')
        } catch (error) {
          t.match(error, { code: 'EIO' })
        }
        memory.endLife()
        open(files, { recoveryPoint: durable }).log[end]()
        const snapshots = memory.list(FOLDER).files.filter((name) => name.endsWith('.snapshot'))
        const read = () => snapshots.map((name) => readWhole(memory, `${FOLDER}/${name}`))
        const cached = read()
        memory.losePower()
        t.same(read(), cached, 'the state of producers')
        t.equal(readTopicId(memory, FOLDER), TOPIC_ID)
        t.same(readBytes(open(memory, { recoveryPoint: 40 }).log), written)
      }
    })
  }
}

t.test(
  'only batches beyond the recovery point are written again, and not by the start',
  async (t) => {
    const { memory, files, seen } = disk()
    const { log } = open(files)
    fill(log, 0, 8)
    const batchBytes = log.sizeBytes / 8
    killInFlush(memory, log)
    seen.logBytes = 0
    const again = open(files, { recoveryPoint: 5 }).log
    t.equal(seen.logBytes, 0)
    again.truncateTo(7, NOW)
    t.same([again.rewriteUnproven(), again.rewriteUnproven()], [2 * batchBytes, 0])
    again.close()
    open(files, { cleanShutdown: true }).log.close()
    t.equal(seen.logBytes, 2 * batchBytes)
  },
)

for (const [history, before] of Object.entries({
  'no sync': () => {},
  'a truncation': (log: Log) => log.truncateTo(7, NOW),
  'a flush of the sealed segment': (log: Log) => {
    log.roll(NOW.timestamp)
    log.flush(8)
  },
})) {
  t.test(`a kill after ${history} costs no second write`, async (t) => {
    const { memory, files, seen } = disk()
    const { log } = open(files, { config: LARGE })
    fill(log, 0, 8)
    before(log)
    log.append(batch({}), NOW)
    memory.endLife()
    seen.logBytes = 0
    const { recoveryPoint, endOffset } = log
    open(files, { config: LARGE, recoveryPoint }).log.close()
    t.equal(seen.logBytes, 0)
    t.notOk(memory.exists(`${FOLDER}/.sync-begun`))
    memory.losePower()
    t.equal(open(memory, { config: LARGE }).log.endOffset, endOffset)
  })
}

t.test('the failed sync of a truncation is not made good by the next sync', async (t) => {
  const { memory, files, seen } = disk()
  const { log } = open(files, { config: LARGE })
  fill(log, 0, 8)
  seen.failing = seen.syncs
  t.throws(() => log.truncateTo(7, NOW), { code: 'EIO' })
  memory.endLife()
  open(files, { config: LARGE }).log.close()
  memory.losePower()
  t.equal(open(memory, { config: LARGE }).log.endOffset, 7)
})

for (const code of ['ENOSPC', 'EDQUOT'])
  t.test(
    `a full disk takes a flush, and a failed one is still written again (${code})`,
    async (t) => {
      const { memory, files, seen } = disk()
      const full = faultyFiles(files, ({ operation, path }) =>
        operation === 'write' && path.endsWith('.sync-begun') ? { code } : undefined,
      )
      const { log } = open(full, { config: LARGE })
      fill(log, 0, 4)
      log.flush()
      log.roll(NOW.timestamp)
      fill(log, 4, 8)
      seen.failing = seen.syncs
      t.throws(() => log.flush(), { code: 'EIO' })
      memory.endLife()
      open(files, { config: LARGE, recoveryPoint: 4 }).log.close()
      memory.losePower()
      t.equal(open(memory, { config: LARGE }).log.endOffset, 8)
    },
  )

t.test('a flush writes a long tail again in steps', async (t) => {
  const { memory, files, seen } = disk()
  const { log } = open(files, { config: LARGE })
  for (let count = 0; count < 20; count++) log.append(batch({ valueBytes: 1_000_000 }), NOW)
  killInFlush(memory, log)
  const again = open(files, { config: LARGE }).log
  const flush = again.beginFlush()
  const steps: number[] = []
  seen.logBytes = 0
  for (let paths = flush.next(); paths !== undefined; paths = flush.next()) {
    steps.push(seen.logBytes)
    seen.logBytes = 0
    for (const path of paths) syncPath(files, path)
  }
  t.ok(Math.max(...steps) < 2 * REWRITE_BYTES)
  t.same([steps.reduce((sum, each) => sum + each), again.recoveryPoint], [log.sizeBytes, 20])
})

t.test('pages that the system has dropped since the start never count as durable', async (t) => {
  const { memory, files } = disk()
  const first = open(files).log
  fill(first, 0, 3)
  killInFlush(memory, first)
  const { log } = open(files)
  memory.open(SEGMENT, 'update').patch(log.sizeBytes - 30, new Uint8Array(30).fill(9))
  t.throws(() => log.flush(), { code: 'LOST_WRITE' })
  t.equal(log.recoveryPoint, 0)
  t.equal(open(files).log.endOffset, 2)
})
