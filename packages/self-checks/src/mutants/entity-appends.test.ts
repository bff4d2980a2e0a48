// Commits of entities without a transaction are found if they are not fenced, and so are calls that are stored twice.
import { LONG } from '@actorlog/assert/long-tests'
import type { Scenario } from '@actorlog/chaos/scenario'
import t from 'tap'
import { bank, type Cases, findingsWithout } from './library.test.kit.ts'

t.setTimeout(1_200_000)

const EXPIRY = {
  'log.initial.task.delay.ms': 0,
  'log.retention.check.interval.ms': 500,
  'producer.id.expiration.ms': 2_000,
  'producer.id.expiration.check.interval.ms': 500,
}

/** An old write reaches the changelog again, while its process is paused. The next process recovers from it. */
function lateWrites(properties: Record<string, number> = {}): Scenario {
  const { cluster } = bank()
  const calls = { api: 'Produce', topic: 'entity.W1.changelog', nth: 1 }
  return {
    time: '7s',
    cluster: { ...cluster, properties: { ...cluster?.properties, ...properties } },
    workloads: [{ kind: 'entities', params: { rate: 10, fewOutputs: true } }],
    faults: [
      {
        at: '1600ms',
        for: '300ms',
        kind: 'executed-twice',
        target: { calls },
        params: { gapMs: 4500 },
      },
      // The first two clients are the run's own.
      { at: '2500ms', kind: 'pause-client', target: { client: 3 }, params: { ms: 8000 } },
      { at: '6800ms', kind: 'crash-client', target: { client: 3 }, params: { downMs: 100 } },
    ],
  }
}

/** A call is stored, the inbox is trimmed, and the retry meets a leader that was down meanwhile. */
const lateRetry: Scenario = {
  time: '12s',
  cluster: { ...bank().cluster, brokers: 3 },
  workloads: [{ kind: 'entities', params: { rate: 4 } }],
  faults: [
    {
      at: '1s',
      for: '11s',
      kind: 'late-retry',
      target: { calls: { api: 'Produce', topic: 'entity.W1.inbox' } },
      params: { ms: 9000, leader: 'late-follower', writes: 'without-transaction' },
    },
  ],
}

const cases: Cases = {
  L22: ['V01', lateWrites()],
  L23: ['V01', { ...lateWrites(), time: '4s', faults: [] }],
  L24: ['V01', lateWrites(EXPIRY)],
  L25: ['C89', lateRetry],
}

for (const [mutant, its] of Object.entries(cases))
  t.test(`${its[0]} finds ${mutant}`, LONG, async (t) =>
    t.same(await findingsWithout(mutant, its), []),
  )
