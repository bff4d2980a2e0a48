// When a broker may report a clean shutdown.
import { FileError, MemoryFiles, syncNow } from '@actorlog/io-interfaces'
import type { AskFailure } from '@actorlog/runtime'
import { Log } from '@actorlog/storage'
import t from 'tap'
import { batch } from '../partition/partition.test.kit.ts'
import { SYNCS_MAX, SyncQueue } from '../partition/sync-queue.ts'
import { Closing, type ClosingStep } from './closing.ts'

const config = {
  segmentBytes: 1500,
  segmentMs: 1_000_000,
  rollJitterMs: 0,
  segmentIndexBytes: 1 << 20,
  indexIntervalBytes: 200,
  producerIdExpirationMs: 1000,
}

/** Closes `count` logs of one record each; the syncs of paths that begin with `broken` fail. */
function close(count: number, failure?: AskFailure, broken = 'none') {
  const files = new MemoryFiles({ powerLoss: true })
  const logs = Array.from({ length: count }, (_, at) => {
    const { log } = Log.open(files, { folder: `/t-${at}`, config, timestamp: 0 })
    log.append(batch(), { leaderEpoch: 0, timestamp: 0 })
    return log
  })
  const steps: ClosingStep[] = []
  const inFlight: (() => void)[] = []
  const seen = { outcomes: [] as unknown[], failed: [] as string[], mostInFlight: 0 }
  const closing = new Closing({
    replicas: count,
    logs: () => logs,
    syncs: new SyncQueue(
      {
        syncInBackground(paths, done) {
          const bad = paths.find((path) => path.startsWith(broken))
          inFlight.push(() =>
            bad === undefined
              ? syncNow(files, paths, done)
              : done(new FileError('EIO', 'sync', bad)),
          )
          seen.mostInFlight = Math.max(seen.mostInFlight, inFlight.length)
        },
      },
      { now: () => 0 },
    ),
    later: (step) => void steps.push(step),
    closed: () => {},
    failed: ({ code, folder }) => void seen.failed.push(`${code} ${folder}`),
    done: (isClean) => {
      const durable = logs.filter((log) => log.recoveryPoint === 1).length
      seen.outcomes.push({ isClean, durable })
    },
  })
  for (let at = 0; at < count; at++) closing.replicaStopped(at === 0 ? failure : undefined)
  while (steps.length + inFlight.length > 0) {
    for (const step of steps.splice(0)) closing.step(step)
    inFlight.shift()?.()
  }
  return seen
}

t.test('a shutdown is clean only if every replica has given up its log', async (t) => {
  t.same(close(0).outcomes, [{ isClean: true, durable: 0 }])
  t.same(close(2, 'dead').outcomes, [{ isClean: true, durable: 2 }], 'it had already ended')
  for (const failure of ['deadline', 'overloaded'] as const)
    t.same(close(2, failure).outcomes, [{ isClean: false, durable: 0 }], failure)
})

t.test('the syncs of different logs overlap, up to a limit, and all are awaited', async (t) => {
  const outcomes = [{ isClean: true, durable: 40 }]
  t.same(close(40), { outcomes, failed: [], mostInFlight: SYNCS_MAX })
})

t.test('a failed sync is reported, and its log does not count as durable', async (t) => {
  const { failed, outcomes } = close(3, undefined, '/t-1/')
  t.same(failed, ['EIO /t-1'])
  t.match(outcomes, [{ durable: 2 }])
})
