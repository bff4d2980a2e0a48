// A log after a clean or unclean shutdown, on a disk that lost or damaged something; and when it goes offline.
import { MemoryFiles } from '@actorlog/io-interfaces'
import { RecordBatch } from '@actorlog/records'
import t from 'tap'
import type { Log } from './index.ts'
import { batch, contents, FOLDER, filled, NOW, open, readBytes, TOPIC_ID } from './log.test.kit.ts'

t.test('a flush advances the recovery point, and recovery scans only above it', async (t) => {
  const files = new MemoryFiles()
  const log = filled(20, files)
  t.match(log.unflushed, { records: 40, sizeBytes: log.sizeBytes })
  const active = log.segments().at(-1)?.baseOffset ?? 0
  log.flush(active)
  t.equal(log.recoveryPoint, active)
  t.equal(log.unflushed.records, 40 - active)
  log.flush()
  t.same(log.unflushed, { records: 0, sizeBytes: 0 })
  t.match(open(files, { recoveryPoint: active }).report, { segmentsScanned: 1 })
  t.match(open(files).report, { segmentsScanned: log.segments().length })
})

t.test('recovery', async (t) => {
  const broke = (change: (files: MemoryFiles, log: Log) => void, recoveryPoint = 0) => {
    const files = new MemoryFiles()
    const before = filled(40, files)
    const segments = before.segments()
    before.close()
    change(files, before)
    return { segments, ...open(files, { recoveryPoint }) }
  }
  const second = filled(40).segments()[1]?.baseOffset ?? 0
  const secondFile = `${FOLDER}/${String(second).padStart(20, '0')}`

  t.test('truncates at a torn tail, zeros or flipped bits, and drops later segments', async (t) => {
    const cases: [string, (files: MemoryFiles) => void, number][] = [
      ['torn', (files) => files.open(`${secondFile}.log`, 'update').truncate(200), second + 2],
      ['zeros', (files) => files.open(`${secondFile}.log`, 'update').truncate(9_999), -1],
      ['flipped', (files) => flip(files, `${secondFile}.log`, 70), second],
      ['flipped length', (files) => flip(files, `${secondFile}.log`, 10), second],
    ]
    for (const [name, change, end] of cases) {
      const { log, report, segments } = broke(change)
      const wanted = end === -1 ? segments[1]?.endOffset : end
      t.equal(log.endOffset, wanted, name)
      t.ok(report.bytesCut > 0 && report.segmentsDropped > 0, name)
      t.match(log.append(batch(), NOW), { baseOffset: wanted })
      t.equal(readBytes(log).length, log.sizeBytes)
    }
  })

  t.test('a missing segment ends a contiguous log, but not a compacted one', async (t) => {
    const files = new MemoryFiles()
    filled(40, files).close()
    files.remove(`${secondFile}.log`)
    const copy = new MemoryFiles()
    filled(40, copy).close()
    copy.remove(`${secondFile}.log`)
    t.equal(open(files, { isContiguous: true }).log.endOffset, second)
    t.equal(open(copy).log.endOffset, 80)
  })

  t.test(
    'a batch missing within a segment ends a log that is declared gapless at that segment',
    async (t) => {
      const files = new MemoryFiles()
      filled(40, files).close()
      const path = `${secondFile}.log`
      const bytes = contents(files).get(`${secondFile}.log`.slice(FOLDER.length + 1)) as Uint8Array
      const left = bytes.slice(RecordBatch.sizeBytes(bytes, 0))
      const file = files.open(path, 'update')
      file.truncate(0)
      file.write(left, 0)
      file.close()
      const copy = files.copy()
      t.equal(open(copy).log.endOffset, 80)
      t.equal(open(files, { isContiguous: true, isGapless: true }).log.endOffset, second)
    },
  )

  t.test('rebuilds a missing index even after a clean shutdown', async (t) => {
    const files = new MemoryFiles()
    filled(40, files).close()
    const wanted = contents(files)
    files.remove(`${secondFile}.index`)
    const { log, report } = open(files, { cleanShutdown: true })
    t.match(report, { segmentsScanned: 1, indexesRebuilt: 1, bytesCut: 0 })
    log.close()
    t.same(contents(files), wanted)
  })

  t.test('rebuilds a lost or damaged leader epoch checkpoint from the batches', async (t) => {
    const name = 'leader-epoch-checkpoint'
    const path = `${FOLDER}/${name}`
    const textOf = (files: MemoryFiles) => Buffer.from(contents(files).get(name) ?? []).toString()
    const damages: ((files: MemoryFiles) => void)[] = [
      (files) => files.remove(path),
      (files) => flip(files, path, 0),
      (files) => files.open(path, 'update').truncate(5),
    ]
    for (const damage of damages)
      for (const cleanShutdown of [true, false]) {
        const files = new MemoryFiles()
        const before = filled(20, files)
        for (const leaderEpoch of [3, 3, 7]) before.append(batch(), { ...NOW, leaderEpoch })
        before.close()
        const wanted = textOf(files)
        damage(files)
        open(files, { cleanShutdown, recoveryPoint: 30 }).log.close()
        t.same(textOf(files), wanted)
        t.match(wanted, /0 0\n3 40\n7 42/)
      }
  })

  t.test('rebuilds the epochs of deleted records that reappear', async (t) => {
    for (const cleanShutdown of [true, false])
      for (const deletedTo of [10, 40, 42]) {
        const files = new MemoryFiles()
        const before = filled(20, files)
        for (const leaderEpoch of [3, 5]) before.append(batch(), { ...NOW, leaderEpoch })
        before.highWatermark = before.endOffset
        before.advanceLogStart(deletedTo)
        before.close()
        const { log } = open(files, { cleanShutdown, recoveryPoint: 30, logStartOffset: 4 })
        t.equal(log.latestEpoch, 5)
        t.same(log.endOffsetForEpoch(0), { epoch: 0, endOffset: 40 })
        t.same(log.endOffsetForEpoch(3), { epoch: 3, endOffset: 41 })
      }
  })

  t.test('a log that ends below its start offset restarts there, empty', async (t) => {
    const files = new MemoryFiles()
    filled(5, files).close()
    const { log, report } = open(files, { logStartOffset: 500 })
    t.match(log, { logStartOffset: 500, endOffset: 500 })
    t.equal(report.segmentsDropped, 1)
    t.equal(log.latestEpoch, undefined)
  })

  t.test('removes leftovers of a crash, and completes an interrupted swap', async (t) => {
    const files = new MemoryFiles()
    const before = filled(40, files)
    const bases = before.segments().map(({ baseOffset }) => baseOffset)
    before.close()
    const put = (name: string) => files.open(`${FOLDER}/${name}`, 'create').close()
    const name = (offset: number | undefined, suffix: string) =>
      `${String(offset ?? 0).padStart(20, '0')}${suffix}`
    put(name(0, '.log.deleted'))
    put(name(7, '.index'))
    put(name(9, '.timeindex.cleaned'))
    put('00000000000000000009-0000000001.checkpoint.deleted')
    // The first two segments were merged into one, and the crash interrupted the swap.
    const whole = readBytes(open(files).log, { to: bases[2] as number })
    const merged = files.open(`${FOLDER}/${name(0, '.log.swap')}`, 'create')
    merged.write(whole, 0)
    const { log, report } = open(files)
    t.ok(report.leftoversRemoved > 6, `${report.leftoversRemoved} files`)
    t.equal(log.endOffset, 80)
    t.same(
      log.segments().map(({ baseOffset }) => baseOffset),
      [0, ...bases.slice(2)],
    )
    const left = files.list(FOLDER).files.filter((file) => /deleted|swap|cleaned/.test(file))
    t.same(left, ['00000000000000000009-0000000001.checkpoint.deleted'])
  })
})

function flip(files: MemoryFiles, path: string, position: number): void {
  const file = files.open(path, 'update')
  const byte = new Uint8Array(1)
  file.read(byte, position)
  file.write(
    byte.map((value) => value ^ 64),
    position,
  )
}

t.test('a log is offline after a failed write, and after it was closed', async (t) => {
  const files = new MemoryFiles({ capacityBytes: 3_000 })
  const log = filled(5, files)
  t.throws(
    () => {
      for (;;) log.append(batch({ valueBytes: 500 }), NOW)
    },
    { name: 'StorageError', code: 'ENOSPC', folder: FOLDER },
  )
  t.throws(() => log.append(batch(), NOW), { code: 'OFFLINE' })
  t.throws(() => log.read(0, { maxBytes: 1, upTo: 1 }), { code: 'OFFLINE' })
  log.close()
  const { log: again } = open(files)
  t.ok(again.endOffset >= 10)
  again.close(false)
  t.throws(() => again.flush(), { code: 'OFFLINE' })
})

t.test('a log folder opens only for the topic id it was created with', async (t) => {
  const files = new MemoryFiles()
  open(files, { topicId: TOPIC_ID }).log.close()
  open(files, { topicId: TOPIC_ID }).log.close()
  t.throws(() => open(files, { topicId: 'AAAAAAAAAAAAAAAAAAAAAQ' }), {
    code: 'INCONSISTENT_TOPIC_ID',
  })
})
