// Faults that the library has had, or could have, are found, in runs that have no findings without them.
import { LONG } from '@actorlog/assert/long-tests'
import t from 'tap'
import { bank, type Cases, findingsWithout } from './library.test.kit.ts'

t.setTimeout(1_200_000)

const expiry = {
  'log.initial.task.delay.ms': 0,
  'log.retention.check.interval.ms': 500,
  'producer.id.expiration.ms': 2_000,
  'producer.id.expiration.check.interval.ms': 500,
}

const cases: Cases = {
  L01: [
    'C80',
    {
      cluster: { brokers: 1, properties: expiry },
      workloads: [{ kind: 'producer', params: { refuses: true } }],
    },
  ],
  L40: [
    'C79',
    {
      time: '60s',
      cluster: { brokers: 1 },
      workloads: [{ kind: 'consumer', params: { seeks: 'often', rate: 10 } }],
    },
  ],
  L02: [
    'C85',
    {
      cluster: {
        brokers: 3,
        properties: {
          'broker.session.timeout.ms': 3_000,
          'transaction.state.log.num.partitions': 1,
        },
      },
      workloads: [{ kind: 'durable-actors', params: { moves: 'when-slow', rate: 3 } }],
      faults: [
        { at: '3s', for: '15s', kind: 'isolate-leader', target: { leaderOf: ['W1-journal', 0] } },
      ],
    },
  ],
  L03: [
    'C81',
    {
      cluster: { brokers: 1 },
      workloads: [{ kind: 'transactional-producer', params: { hasRivals: true } }],
      faults: [
        {
          at: '1s',
          for: '15s',
          kind: 'lost-answer',
          target: { calls: { api: 'EndTxn', rate: 0.3 } },
        },
      ],
    },
  ],
  L04: [
    'C86',
    {
      cluster: { brokers: 1 },
      workloads: [{ kind: 'processor', params: { change: 'other-input' } }],
    },
  ],
  L14: [
    'C86',
    {
      cluster: { brokers: 1 },
      workloads: [
        { kind: 'processor', params: { state: 'hopping', keyBy: 'patient', partitions: 3 } },
      ],
    },
  ],
  L15: [
    'C86',
    {
      cluster: { brokers: 1 },
      workloads: [{ kind: 'processor', params: { state: 'sessions', table: true } }],
    },
  ],
  L29: [
    'C86',
    {
      time: '10s',
      cluster: bank().cluster ?? {},
      workloads: [
        { kind: 'processor', params: { state: 'keys', change: 'add-partitions', partitions: 1 } },
      ],
      // Nothing is committed until the processes are killed. The next feeder moves keys to the new partition.
      // Client 3 is the feeder, and client 5 the processor.
      faults: [
        {
          at: '0s',
          for: '9s',
          kind: 'refusal',
          target: { calls: { api: 'TxnOffsetCommit' } },
          params: { error: 'COORDINATOR_LOAD_IN_PROGRESS' },
        },
        ...[3, 5].map((client) => ({
          at: '8s' as const,
          kind: 'crash-client',
          target: { client },
          params: { downMs: 100 },
        })),
      ],
    },
  ],
}

for (const [mutant, its] of Object.entries(cases))
  t.test(`${its[0]} finds ${mutant}`, LONG, async (t) =>
    t.same(await findingsWithout(mutant, its), []),
  )
