// Truncation to a new leader's history, at any batch and in any segment.
import { faultyFiles, MemoryFiles } from '@actorlog/io-interfaces'
import t from 'tap'
import { batch, FOLDER, filled, NOW, open, readBytes, spans } from './log.test.kit.ts'

t.test('truncate', async (t) => {
  t.test('ends at a batch boundary in any segment, and truncates derived state', async (t) => {
    for (let target = 0; target <= 80; target += 5) {
      const files = new MemoryFiles()
      const log = filled(40, files)
      const before = readBytes(log)
      const end = log.truncateTo(target, NOW)
      t.equal(end, target - (target % 2))
      t.equal(log.endOffset, end)
      t.equal(log.highWatermark, end)
      t.same(readBytes(log), before.subarray(0, log.sizeBytes))
      t.match(log.append(batch(), { ...NOW, leaderEpoch: 1 }), { baseOffset: end })
      t.same(log.endOffsetForEpoch(0), { epoch: 0, endOffset: end })
      t.equal(log.removeDropped(100), 0)
      log.close()
      t.equal(open(files, { cleanShutdown: true }).log.endOffset, end + 1)
    }
  })

  t.test('a reader continues at its offset, not at its old file position', async (t) => {
    const { log } = open()
    const append = (valueBytes: number) => log.append(batch({ valueBytes }), NOW)
    for (const valueBytes of [10, 10, 10]) append(valueBytes)
    readBytes(log)
    log.truncateTo(1, NOW)
    // Enough for another segment: the newest batches of the active one are cached separately.
    for (let count = 0; count < 20; count++) append(90)
    t.same(spans(readBytes(log, { from: 3, to: 4 })), [[3, 3]])
  })

  t.test('a batch whose offset is misread leaves no records above the new end', async (t) => {
    const files = new MemoryFiles()
    let reads = Number.NEGATIVE_INFINITY
    const door = faultyFiles(files, ({ operation, path }) => {
      if (operation !== 'read' || !path.endsWith('.log') || ++reads !== 2) return undefined
      // The first read finds the batch's position; the second returns its offset.
      const file = files.open(path, 'update')
      file.write(new Uint8Array(8), (file.size() / 5) * 3)
      file.close()
      return undefined
    })
    const { log } = open(door)
    for (let count = 0; count < 5; count++) log.append(batch(), NOW)
    reads = 0
    const end = log.truncateTo(3, NOW)
    log.append(batch(), { ...NOW, leaderEpoch: 1 })
    const kept = Array.from({ length: end + 1 }, (_, offset) => [offset, offset])
    t.same(spans(readBytes(log)), kept)
  })

  t.test('below the first segment, the log restarts empty at that offset', async (t) => {
    const log = filled(5)
    log.truncateFullyAndStartAt(100, NOW)
    t.match(log, { endOffset: 100, logStartOffset: 100, highWatermark: 100, recoveryPoint: 100 })
    log.append(batch(), NOW)
    t.equal(log.truncateTo(50, NOW), 50)
    t.match(log.append(batch(), { ...NOW, leaderEpoch: 1 }), { baseOffset: 50 })
  })

  t.test('restores the producer state as of the new end offset', async (t) => {
    const { log } = open()
    for (let sequence = 0; sequence < 30; sequence++) {
      log.append(batch({ producerId: 3, sequence, transactional: sequence === 20 }), NOW)
    }
    t.match(log.append(batch({ producerId: 3, sequence: 99, transactional: true }), NOW), {
      error: 'OUT_OF_ORDER_SEQUENCE_NUMBER',
    })
    log.truncateTo(10, NOW)
    t.match(log.producers(), [{ producerId: 3, lastSequence: 9, transactionStartOffset: -1 }])
    t.match(log.append(batch({ producerId: 3, sequence: 10 }), NOW), { baseOffset: 10 })
  })

  t.test('dropped segments are removed in small steps', async (t) => {
    const files = new MemoryFiles()
    const log = filled(40, files)
    log.truncateTo(2, NOW)
    const left = log.removeDropped(2)
    t.ok(left > 0)
    t.equal(files.list(FOLDER).files.filter((name) => name.endsWith('.deleted')).length, left)
    log.removeDropped(left)
    t.same(
      files.list(FOLDER).files.filter((name) => name.endsWith('.deleted')),
      [],
    )
  })
})
