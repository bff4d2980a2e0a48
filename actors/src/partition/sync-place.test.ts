// Syncs happen in place while they are quick, and a slow disk blocks the thread only briefly.
import t from 'tap'
import { SyncPlace } from './sync-place.ts'
import { SyncQueue } from './sync-queue.ts'

/** A thread in virtual time, which reads requests for 0.5 ms between two rounds of syncs. */
function thread(logCount = 8) {
  const place = new SyncPlace()
  const logs = Array.from({ length: logCount }, () => ({}))
  let now = 0
  return (rounds: number, ms: number) => {
    const seen = { inPlace: 0, background: 0 }
    for (let round = 0; round < rounds; round++) {
      for (const log of logs) {
        const [begunAt, isInPlace] = [now, place.isInPlace(log, now)]
        place.ended({ isInPlace, paths: 1, begunAt, endedAt: begunAt + ms })
        if (isInPlace) now += ms
        seen[isInPlace ? 'inPlace' : 'background']++
      }
      now += 0.5 + ms
    }
    return seen
  }
}

t.test('a quick disk is synced in place after eight syncs', async (t) => {
  t.same(thread(4)(100, 0.125), { inPlace: 392, background: 8 })
})

t.test('a slow disk never blocks the thread', async (t) => {
  t.same(thread()(1000, 5), { inPlace: 0, background: 8000 })
})

t.test('nor does it beside a quick disk', async (t) => {
  let now = 0
  const inPlace = { '/quick/a-0': 0, '/slow/b-0': 0 }
  const sync = (path: string) => {
    now += path.startsWith('/slow') ? 15 : 0.1
  }
  const files = {
    syncInBackground([path = '']: readonly string[], done: (error: undefined) => void) {
      sync(path)
      done(undefined)
    },
  }
  const queue = new SyncQueue(files, { now: () => now })
  const logOf = (folder: keyof typeof inPlace) => ({
    folder,
    syncNow(path: string) {
      inPlace[folder]++
      sync(path)
    },
  })
  const [quick, slow] = [logOf('/quick/a-0'), logOf('/slow/b-0')]
  for (let at = 1; at <= 1000; at++) {
    const log = at % 50 === 0 ? slow : quick
    queue.syncSoon(log, [log.folder], () => {})
  }
  t.same(inPlace, { '/quick/a-0': 972, '/slow/b-0': 0 })
})

t.test('a disk that turns slow blocks five syncs, and one that stalls only one', async (t) => {
  for (const [ms, blocked] of [
    [5, 5],
    [3000, 1],
  ] as const) {
    const run = thread()
    run(10, 0.25)
    t.equal(run(100, ms).inPlace, blocked)
  }
})

t.test('a single slow sync changes nothing', async (t) => {
  const run = thread(1)
  run(10, 0.25)
  run(1, 15)
  t.same(run(100, 0.25), { inPlace: 100, background: 0 })
})

t.test('the pause in the background doubles while the disk keeps turning slow', async (t) => {
  const run = thread(1)
  run(10, 0.5)
  const pauses = [1, 2, 3].map(() => {
    run(1, 22)
    let ms = 0
    while (run(1, 0.5).inPlace === 0) ms++
    return Math.round(ms / 250)
  })
  t.same(pauses, [1, 2, 4])
})

t.test('of a thousand logs in a row, those beyond half a millisecond overlap', async (t) => {
  const run = thread(1000)
  run(1, 0.25)
  t.same(run(3, 0.25), { inPlace: 6, background: 2994 })
})
