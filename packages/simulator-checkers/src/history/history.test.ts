// Operations are ordered by call and by end; those still open at the end have an unknown outcome.
import t from 'tap'
import { toEdn } from './edn.ts'
import { History } from './history.ts'
import { fromJsonLines, HISTORY_VERSION, toJsonLines } from './json-lines.ts'
import type { PollOperation, SendOperation } from './operation.ts'
import { keyOf } from './record-key.ts'

function send(ordinal: number) {
  return {
    f: 'send',
    client: 1,
    workload: 'W1',
    ordinal,
    topic: 'orders',
    partition: 0,
    acks: -1,
    session: undefined,
    values: [`${ordinal}`],
    timestamp: 1_000,
    baseOffset: -1,
    leaderEpoch: -1,
  } as const
}

t.test('operations are numbered by call and by end', async (t) => {
  let us = 0
  const ended: number[] = []
  const history = new History(
    () => us++,
    ({ index }) => ended.push(index),
  )
  const one = history.called<SendOperation>(send(0))
  const two = history.called<SendOperation>(send(1))
  history.called<SendOperation>(send(2))
  history.end(two, 'ok', { baseOffset: 7 })
  history.end(one, 'fail', { error: 'NOT_LEADER_OR_FOLLOWER' })
  history.close()
  t.same(ended, [1, 0, 2])
  t.match(history.operations, [
    { index: 0, outcome: 'fail', endedAs: 1, endedAtUs: 4, error: 'NOT_LEADER_OR_FOLLOWER' },
    { index: 1, outcome: 'ok', endedAs: 0, endedAtUs: 3, baseOffset: 7 },
    { index: 2, outcome: 'info', endedAs: 2 },
  ])
  t.throws(() => history.end(one, 'ok'), /an operation ends once/)
})

t.test('a history survives a round trip', async (t) => {
  let us = 0
  const history = new History(() => us++)
  history.end(history.called<SendOperation>(send(0)), 'ok', { baseOffset: 7 })
  history.called<SendOperation>(send(1))
  history.close()
  const header = { history: HISTORY_VERSION, name: 'by hand', seed: '7', clock: 'virtual' } as const
  const lines = [...toJsonLines(header, history.operations)]
  t.equal(lines.length, 3)
  t.strictSame(fromJsonLines(`${lines.join('\n')}\n`), { header, operations: history.operations })
  t.throws(() => fromJsonLines(lines.slice(1).join('\n')), /line 1: a history of version 1/)
  t.throws(() => fromJsonLines(`${lines[0]}\n{`), /line 2 is no line of a history/)
  t.throws(() => fromJsonLines(`${lines[0]}\n${lines[2]}`), /line 2: operations have an order/)
})

t.test("a history is exported to EDN in Jepsen's format", async (t) => {
  let us = 0
  const history = new History(() => us++)
  const one = history.called<SendOperation>(send(0))
  const poll = history.called<PollOperation>({
    ...{ f: 'poll', client: 2, workload: 'W1', ordinal: 1, topic: 'orders', partition: 0 },
    ...{ via: 'assign', isolation: 'uncommitted', fromOffset: 0, leaderEpoch: 0 },
    ...{ askedEpoch: -1, readEpoch: -1, offsets: [], values: [], damaged: [] },
    ...{ highWatermark: -1, lastStableOffset: -1, logStartOffset: -1 },
  } as const)
  history.end(one, 'ok', { baseOffset: 7 })
  history.end(poll, 'ok', { offsets: [7], values: ['0'] })
  t.strictSame(
    [...toEdn(history.operations)],
    [
      '{:index 0 :time 0 :process 1 :type :invoke :f :send :value [[:send 0 0]]}',
      '{:index 1 :time 1000 :process 2 :type :invoke :f :poll :value [[:poll]]}',
      '{:index 2 :time 2000 :process 1 :type :ok :f :send :value [[:send 0 [7 0]]]}',
      '{:index 3 :time 3000 :process 2 :type :ok :f :poll :value [[:poll {0 [[7 0]]}]]}',
    ],
  )
})

t.test('most records share a few keys, and some keys are almost unique', async (t) => {
  const counts = new Map<string, number>()
  for (let at = 0; at < 4_000; at++) {
    const key = keyOf(`W1/${at >> 2}/${at & 3}`)
    counts.set(key, (counts.get(key) ?? 0) + 1)
  }
  const [often, seldom] = [/^key-\d+$/, /^key-1?[a-z]$/].map((form) =>
    [...counts].filter(([key]) => form.test(key)),
  ) as [[string, number][], [string, number][]]
  t.equal(often.length, 16)
  t.ok(seldom.length > 16)
  t.equal(often.length + seldom.length, counts.size)
  t.ok(seldom.some(([, count]) => count < 3))
})
