// The history agrees with the accounts of simulated clients, and its judge notices when it does not.
import { env } from 'node:process'
import { searchSize } from '@actorlog/assert/long-tests'
import type { HistoryEvent } from '@actorlog/broker'
import t from 'tap'
import { range } from './account.ts'
import { faultsOf, runSeed } from './run-seed.ts'

t.setTimeout(900_000)

/** Broker faults with own client ids, and consumers of one client id that are easy to confuse. */
const KNOWN_SEEDS = [24, 33, 65, 84, 600_711_258, 1_517_017_232, 1_833_249_555]
const first = Number(env['TEST_SEED'] ?? 1)

for (const seed of [...KNOWN_SEEDS, ...searchSize([], range(first, first + 99))])
  t.test(`seed ${seed}`, async (t) => t.strictSame(faultsOf(await runSeed(seed)), []))

const FALSIFICATIONS: [HistoryEvent['kind'], string, (value: never) => unknown][] = [
  ['written', 'lastOffset', (it: number) => it + 1],
  ['written', 'client', () => 'other'],
  ['sent', 'firstOffset', (it: number) => it - 1],
  ['sent', 'isAgain', (it) => !it],
  ['sent', 'isRefetch', (it) => !it],
  ['sent', 'group', () => 'other'],
  ['topic-created', 'client', () => undefined],
  ['topic-created', 'isAutoCreated', (it) => !it],
  ['joined', 'assignment', () => [{ topic: 'other', partitions: [0] }]],
  ['removed', 'cause', () => 'rebalance-timeout'],
  ['committed', 'offset', (it: number) => it + 1],
  ['transaction-ended', 'isCommitted', (it) => !it],
]

t.test('the judge finds planted falsifications', async (t) => {
  const run = await runSeed(2)
  const { events, activity } = run
  const verdict = (events: HistoryEvent[]) => faultsOf({ ...run, events }).join('\n')
  t.strictSame(faultsOf(run), [])
  for (const [kind, field, change] of FALSIFICATIONS) {
    const at = events.findIndex((it) => it.kind === kind)
    const event = events[at] as HistoryEvent
    const changed = { ...event, [field]: change(event[field as never]) }
    t.match(verdict(events.with(at, changed)), /^false/m, `${kind} with a wrong ${field}`)
    t.match(verdict(events.toSpliced(at, 1)), /^missing/m, `${kind} left out`)
    t.match(verdict(events.toSpliced(at, 0, event)), /^false/m, `${kind} twice`)
  }
  t.match(verdict([...events.slice(1), ...events.slice(0, 1)]), /^out of order/)
  const gap = { kind: 'gap', cause: 'overflow', timestamp: 0, lastTimestamp: 0 } as const
  t.match(verdict([gap, ...events]), /^false/, 'a gap without a fault')
  t.match(faultsOf({ ...run, activity: { ...activity, records: activity.records - 1 } }), [
    /^false count/,
  ])
})
