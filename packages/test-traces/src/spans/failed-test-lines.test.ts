// Which facts and events the failed tests get.

import { sumOfOutcomes } from '@actorlog/cluster-history/facts'
import t from 'tap'
import { failedTestLines } from './failed-test-lines.ts'

const test = (name: string, from: number, to: number, caveat?: string) =>
  ({ name, result: 'failed', durationMs: 1, span: { from, to }, caveat }) as const
const event = (text: string, timestamp: number, lastTimestamp = timestamp) =>
  ({ kind: 'fault', text, timestamp, lastTimestamp }) as const
const fact = (topic: string, timestamp: number) =>
  ({ kind: 'missing-topic', client: 'shop', topic, timestamp }) as const
const run = {
  outcome: { ...sumOfOutcomes([], 'all'), facts: [fact('early', 1_000), fact('own', 2_500)] },
  history: {
    startedAt: 0,
    dropped: 7,
    events: [
      event('early', 1_000),
      event('lasting', 1_900, 2_100),
      event('own', 2_500),
      event('late', 4_000),
    ],
  },
  showsEvents: true,
}

t.test('tests that overlap share the lines of their time', async (t) => {
  t.match(failedTestLines([test('a\u001b', 2_000, 2_600), test('b', 2_400, 3_000, 'why')], run), [
    'failed: a\\u001b',
    'failed: b',
    'that was within the seconds 2.00 to 3.00, which may include other tests: why',
    'the brokers saw this in that time:',
    /topic "own"/,
    /^the history of that time/,
    /^1.90 .*lasting.* \(partly earlier\)$/,
    /^2.50 .*own$/,
    /^1 fact last happened at other times/,
  ])
})

t.test('a time without events is told from a time whose events were dropped', async (t) => {
  const tests = [test('a', 100, 200), test('b', 3_000, 3_100)]
  t.match(failedTestLines(tests, { ...run, outcome: undefined }), [
    'failed: a',
    'that was in the seconds 0.10 to 0.20',
    /^the history of that time/,
    '(the history has dropped its 7 oldest events)',
    'failed: b',
    'that was in the seconds 3.00 to 3.10',
    'the history has no event in that time; --history shows all',
  ])
})

t.test(
  'an earlier or later fact is printed if it is about a topic of the failed test',
  async (t) => {
    const used = {
      ...event('', 2_500),
      kind: 'partitions-added',
      topic: 'shared',
      partitionCount: 2,
    } as const
    const lines = failedTestLines([test('a', 2_000, 3_000)], {
      outcome: {
        ...run.outcome,
        facts: [
          fact('shared', 500),
          fact('own', 2_500),
          fact('shared', 5_000),
          fact('other', 5_000),
        ],
      },
      history: { ...run.history, events: [used] },
      showsEvents: false,
    })
    t.match(lines.slice(4), [
      /^this happened earlier/,
      /topic "shared"/,
      /^this last happened later/,
      /topic "shared"/,
      /^1 fact last happened at other times/,
    ])
  },
)

t.test('a test without a fact of its own gets the facts of the run', async (t) => {
  t.match(failedTestLines([test('waits', 3_000, 3_100)], run).slice(2), [
    /^the history has no event in that time/,
    'the brokers saw this at other times:',
    /topic "own"/,
    /topic "early"/,
  ])
})

t.test('a run of events that only surrounds a test is not given as its own', async (t) => {
  const lineOf = (from: number, to: number) =>
    failedTestLines([test('a', from, to)], { ...run, outcome: undefined }).at(-1)
  t.match(lineOf(1_950, 2_050), /lasting.* \(perhaps only earlier and later\)$/)
  t.match(lineOf(1_800, 2_050), /lasting.* \(partly later\)$/)
})

t.test(
  'other tests of that time are named, and a test without an end is not called failed',
  async (t) => {
    const overlapping = ['b\n', 'c', 'd', 'e', 'f', 'g']
    const killed = {
      ...test('a', 0, 1, 'why'),
      isUnfinished: true,
      overlapping,
      overlappingCount: 12,
    }
    t.same(failedTestLines([killed], run).slice(0, 7), [
      'did not end: a',
      ...['b\\n', 'c', 'd', 'e', 'f', '7 more tests'].map((it) => `  at the same time: ${it}`),
    ])
  },
)

t.test('many failed tests are counted', async (t) => {
  const many = (stepMs: number) =>
    Array.from({ length: 12 }, (_, n) => test(`${n}`, n * stepMs, n * stepMs + 1))
  t.ok(failedTestLines(many(10), run).includes('and 7 more failed tests'))
  t.ok(failedTestLines(many(0), run).includes('failed: 2 more tests'))
})

t.test('a failure that only the XML has does not widen the time of the others', async (t) => {
  const lines = failedTestLines(
    [{ ...test('outer', 0, 9_000, 'why'), isOnlyInXml: true }, test('a', 2_400, 2_600)],
    run,
  )
  t.same(lines.slice(0, 2), ['failed: a', 'that was in the seconds 2.40 to 2.60'])
  t.match(lines.slice(-3), [
    /^the XML also has as failed, .*outer$/,
    /at other times/,
    /topic "early"/,
  ])
})
