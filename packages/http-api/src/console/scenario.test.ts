// The exported scenario repeats the faults of the history, and is one that the simulator reads.

import type { ToldEvent } from '@actorlog/broker'
import t from 'tap'
import { EventHistory } from './event-history.ts'
import { scenarioText } from './scenario.ts'

const cluster = { brokers: [1, 2, 5], topics: [], consumedTopics: [], actorKinds: ['partition'] }
const event = (type: ToldEvent['type'], timestamp: number, detail: ToldEvent['detail']) => ({
  type,
  timestamp,
  text: 'first\nsecond',
  detail,
})
const faultsOf = (events: ToldEvent[], now: number) =>
  scenarioText(events, cluster, now)
    .split('\n')
    .filter((line) => /at: |Left out|^time/.test(line))

t.test('faults keep their order and overlap; long pauses are shortened', async (t) => {
  const delay = { fault: 'delay', id: 'delay-1', target: 'broker-1 <> broker-2', params: { ms: 9 } }
  const events = [
    event('broker', 1000, { broker: 5, state: 'killed' }),
    event('fault', 2000, { fault: 'cut', between: [1, 2] }),
    event('fault', 2500, { ...delay, state: 'injected' }),
    event('fault', 3000, { fault: 'mend', between: [2, 1] }),
    event('broker', 4000, { broker: 5, state: 'running' }),
    event('fault', 5000, { ...delay, state: 'healed' }),
    event('fault', 900_000, { fault: 'pause', broker: 1 }),
  ]
  const link = '{ links: { from: broker-1, to: broker-2 } }'
  t.same(faultsOf(events, 901_000), [
    '  - { at: 2000ms, kind: kill, target: broker-3, for: 3000ms }',
    `  - { at: 3000ms, kind: partition, target: ${link}, for: 1000ms }`,
    `  - { at: 3500ms, kind: delay, target: ${link}, params: {"ms":9}, for: 2500ms }`,
    '  - { at: 21000ms, kind: pause, target: broker-1, for: 1000ms }',
    'time: 27s',
  ])
})

t.test('what a scenario cannot repeat is named in a comment of one line', async (t) => {
  const events = [
    event('fault', 1, { fault: 'actorCrash', broker: 1, kind: 'other' }),
    event('broker', 2, { broker: 3, state: 'killed' }),
  ]
  t.same(faultsOf(events, 3), [
    '# Left out: first\\nsecond',
    '# Left out: kill of node 3, not a broker now',
    'time: 5s',
  ])
})

t.test('many elections do not push a fault out of the history', async (t) => {
  const history = new EventHistory()
  history.add(event('fault', 0, {}))
  for (let at = 1; at <= 10_000; at++) history.add(event('election', at, {}))
  const kept = history.list()
  t.same([kept.length, kept[0]?.type, kept.at(-1)?.timestamp], [501, 'fault', 10_000])
})
