// A log syncs every file that has changed, and no other. The disk judges: it knows what a power failure would keep.

import { searchSize } from '@actorlog/assert/long-tests'
import { crc32c } from '@actorlog/bytes'
import { FileError, faultyFiles, MemoryFiles, syncPath } from '@actorlog/io-interfaces'
import { endTransactionBatch } from '@actorlog/records'
import t from 'tap'
import type { Log, LogFlush, LogOptions } from './index.ts'
import { batch, contents, FOLDER, NOW, open, readBytes, TOPIC_ID } from './log.test.kit.ts'

/** A disk that lists its syncs, with offsets left out of the names. */
function disk() {
  const memory = new MemoryFiles({ powerLoss: true })
  memory.makeFolder('/data')
  memory.syncFolder('/')
  const synced: string[] = []
  const files = faultyFiles(memory, ({ operation, path }) => {
    if (operation.startsWith('sync')) synced.push(path.replace(/.*\/\d*/, ''))
    return undefined
  })
  const opened = (options: Partial<LogOptions> = {}) =>
    open(files, { topicId: TOPIC_ID, ...options }).log
  /** Performs the rest of a flush, whose `paths` are in flight. */
  const finish = (flush: LogFlush, paths = flush.next()): void => {
    for (let next = paths; next !== undefined; next = flush.next())
      for (const path of next) syncPath(files, path)
  }
  return { memory, files, opened, finish, taken: () => synced.splice(0).sort() }
}

t.setTimeout(600_000)

t.test('a start and a stop sync only what has changed', async (t) => {
  const { opened, taken } = disk()
  const first = opened()
  first.append(batch(), NOW)
  first.close()
  const changed = ['.log', '.snapshot', '.timeindex', 'leader-epoch-checkpoint.tmp', 'topic-0']
  t.same(taken(), [...changed, 'data', 'partition.metadata'].sort(), 'a new log')
  for (const epoch of [1, 2]) {
    const unchanged = opened({ cleanShutdown: true })
    unchanged.beginEpoch(epoch)
    unchanged.close()
    t.same(taken(), [], 'an election changes no file')
  }
  const log = opened({ cleanShutdown: true })
  log.append(batch({ timestamp: 2_000 }), { ...NOW, leaderEpoch: 3 })
  log.close()
  t.same(taken(), changed)
})

t.test('a flush syncs only the segment, once the names are durable', async (t) => {
  const { opened, taken } = disk()
  const log = opened()
  log.append(batch(), NOW)
  log.flush()
  taken()
  log.append(batch(), NOW)
  log.flush()
  log.flush()
  t.same(taken(), ['.log'])
})

t.test('after a kill, nothing beyond the recovery point counts as synced', async (t) => {
  const { memory, opened } = disk()
  const killed = opened()
  for (let count = 0; count < 30; count++) killed.append(batch(), NOW)
  killed.close(false)
  opened().close()
  const durable = contents(memory.copy('durable'))
  // The marker's removal is not synced: a marker that returns can only cause a second write.
  durable.delete('.sync-begun')
  t.same(durable, contents(memory))
})

t.test(
  'a log that was cut to nothing keeps no index entries through a power failure',
  async (t) => {
    const { memory, opened } = disk()
    const first = opened()
    for (let timestamp = 0; timestamp < 8; timestamp++) first.append(batch({ timestamp }), NOW)
    first.close()
    const log = opened({ cleanShutdown: true })
    log.truncateTo(0, NOW)
    log.close()
    t.same(kept(memory.copy('durable')), kept(memory))
  },
)

t.test('what is appended during a flush waits for the next', async (t) => {
  const { opened, finish, memory } = disk()
  const log = opened()
  log.append(batch(), NOW)
  const flush = log.beginFlush()
  const paths = flush.next() ?? []
  for (const path of paths) syncPath(memory, path)
  log.append(batch(), NOW)
  finish(flush)
  t.equal(log.recoveryPoint, 1)
  finish(log.beginFlush())
  t.equal(open(memory.copy('durable')).log.endOffset, 2)
})

t.test('a failed sync takes the log offline, even if it was cut meanwhile', async (t) => {
  const outcome = (code: string, isCut: boolean) => {
    const log = disk().opened()
    log.appendAll([batch(), batch()], NOW)
    const flush = log.beginFlush()
    flush.next()
    if (isCut) log.truncateTo(1, NOW)
    try {
      flush.next(new FileError(code, 'sync', FOLDER))
      return `goes on from ${log.recoveryPoint}`
    } catch {
      t.throws(() => log.append(batch(), NOW), { code: 'OFFLINE' })
      return `offline at ${log.recoveryPoint}`
    }
  }
  t.equal(outcome('EIO', false), 'offline at 0')
  t.equal(outcome('EIO', true), 'offline at 0')
  t.equal(outcome('ENOENT', false), 'offline at 0')
  t.equal(outcome('ENOENT', true), 'goes on from 0', 'the log may have dropped the file itself')
})

t.test('random work between the steps of flushes, with kills and stops', async (t) => {
  for (let seed = 1; seed <= searchSize(25, 1000); seed++) {
    let state = seed
    const below = (count: number): number => {
      state = (Math.imul(state, 1_103_515_245) + 12_345) >>> 0
      return (state >>> 8) % count
    }
    const { memory, files, opened } = disk()
    let log: Log = opened()
    let leaderEpoch = 0
    let running: { flush: LogFlush; paths: readonly string[] | undefined } | undefined
    const step = (): void => {
      running ??= { flush: log.beginFlush(), paths: [] }
      let error: FileError | undefined
      for (const path of running.paths ?? []) {
        if (files.exists(path)) syncPath(files, path)
        else error = new FileError('ENOENT', 'sync', path)
      }
      running.paths = running.flush.next(error)
      if (running.paths === undefined) running = undefined
    }
    for (let turn = 0; turn < 80; turn++) {
      const at = { leaderEpoch, timestamp: 1_000 }
      const choice = below(20)
      if (choice < 7) log.append(batch({ valueBytes: below(600), timestamp: turn }), at)
      else if (choice < 9) {
        const marker = { producerId: turn, producerEpoch: 0, coordinatorEpoch: 1, timestamp: turn }
        log.append(batch({ producerId: turn, transactional: true }), at)
        log.append(endTransactionBatch({ type: 'abort', ...marker }), {
          ...at,
          origin: 'coordinator',
        })
      } else if (choice < 15) step()
      else if (choice === 15) log.beginEpoch(++leaderEpoch)
      else if (choice === 16) log.truncateTo(Math.max(1, log.endOffset - below(4)), at)
      else if (choice === 17) log.roll(1_000)
      else if (choice === 18) {
        const { recoveryPoint } = log
        log.close(false)
        running = undefined
        log = opened({ recoveryPoint })
      } else if (log.endOffset > 0) {
        while (running !== undefined) step()
        log.close()
        t.same(
          kept(memory.copy('durable')),
          kept(memory),
          `seed ${seed}: a stop leaves nothing unsynced`,
        )
        log = opened({ cleanShutdown: true })
      }
      const { recoveryPoint: to } = log
      if (to === 0) continue
      const left = open(memory.copy('durable'), { recoveryPoint: to }).log
      const seen = (its: Log) =>
        JSON.stringify([
          Buffer.from(readBytes(its, { to })).toString('base64'),
          its.epochAt(to - 1),
          its
            .abortedTransactions({ fromOffset: 0, toOffset: to - 1 })
            .filter((it) => it.firstOffset < to - 1),
        ])
      if (seen(left) !== seen(log)) t.fail(`seed ${seed}, turn ${turn}: lost below ${to}`)
    }
  }
})

/** The files that a start would use. It removes all snapshots but the newest and those of segments. */
function kept(files: MemoryFiles) {
  const all = Array.from(contents(files), ([name, bytes]) => [name, crc32c(bytes)] as const)
  const newest = all.findLast(([name]) => name.endsWith('.snapshot'))
  return all.filter(
    (file) => file === newest || !/\.(snapshot|deleted|tmp|sync-begun)$/.test(file[0]),
  )
}
