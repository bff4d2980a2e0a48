// Which events a fact selects, which role a client has, and what a filter matches, from the data of a trace.
import type { HistoryEvent } from '@actorlog/broker'
import { sumOfOutcomes, type TimedFact } from '@actorlog/cluster-history/facts'
import { factsOfSpan, isOfFact, partsMatch } from '@actorlog/console/trace-choices'
import t from 'tap'
import { traceView } from './trace-view.ts'

const ORDERS = { topic: 'orders', topicId: 'id', partition: 0 }
const APP = { client: 'app', topic: 'orders' }
const BILLING = { ...APP, group: 'billing' }
const offset = (at: number) => ({ ...ORDERS, firstOffset: at, lastOffset: at, records: 1 })
const refusal = { kind: 'refused', api: 'Produce', ...APP }

/** Each has its index as its time. */
const EVENTS = [
  { kind: 'topic-created', ...APP, partitionCount: 1 },
  { kind: 'written', ...APP, ...offset(0) },
  { kind: 'written', ...APP, ...offset(1), transactionalId: 'pay' },
  { kind: 'joined', ...BILLING, unassignedTopics: [] },
  { kind: 'positioned', ...BILLING, ...ORDERS, offset: 1, origin: 'end' },
  { kind: 'positioned', ...APP, ...ORDERS, group: 'audit', offset: 2, origin: 'end' },
  { ...refusal, error: 'MESSAGE_TOO_LARGE' },
  { ...refusal, error: 'INVALID_RECORD' },
  { kind: 'acknowledged', ...BILLING, ...offset(0), outcome: 'accepted' },
  { kind: 'acknowledged', ...BILLING, ...offset(1), outcome: 'rejected' },
  { kind: 'looked-up', ...BILLING, query: 'commit', offsets: [] },
  { kind: 'looked-up', ...APP, client: 'che\u202eck', query: 'end', offsets: [] },
].map((it, at) => ({ ...it, timestamp: at, lastTimestamp: at }) as HistoryEvent)

function traceOf(...facts: object[]) {
  const timed = facts.map((it) => ({ timestamp: 9, ...it }) as TimedFact)
  const outcome = { ...sumOfOutcomes([], 'all'), facts: timed }
  const history = { startedAt: 0, events: EVENTS, dropped: 0 }
  return traceView(
    { exitCode: 1, endedAt: 20, outcome, history, tests: [], warnings: [] },
    undefined,
  )
}

t.test('a fact selects its own events', async (t) => {
  const unread = { kind: 'unread-records', ...APP, records: 2 }
  for (const [fact, times] of [
    [{ kind: 'began-at-end', ...BILLING, records: 1 }, [1, 4]],
    [{ kind: 'began-at-end', ...BILLING, records: 1, container: 'other' }, []],
    [{ kind: 'open-transaction', ...APP, transactionalId: 'pay' }, [2]],
    [{ ...refusal, kind: 'refused-request', error: 'INVALID_RECORD', times: 1 }, [7]],
    [{ kind: 'archived-records', ...BILLING, ...offset(1), cause: 'rejected' }, [9]],
    [{ ...unread, cause: 'only-looked-up', otherClient: 'che\u202eck' }, [1, 2, 11]],
  ] as const) {
    const { events, facts } = traceOf(fact)
    const selected = events.filter((event) => facts.some((it) => isOfFact(event, it)))
    t.same(
      selected.map((it) => it.timestamp),
      times,
      fact.kind,
    )
  }
})

t.test('a span has its own facts, and those about its topics and clients', async (t) => {
  const { facts, events } = traceOf(
    { kind: 'unread-records', ...APP, records: 2 },
    { kind: 'began-at-end', ...BILLING, records: 1 },
    { kind: 'missing-topic', ...APP, topic: 'ordres' },
    { kind: 'empty-topic', ...BILLING, container: 'other' },
    { kind: 'unfinished-join', client: 'app', group: 'billing', waitedMs: 300, timestamp: 1 },
  )
  const kindsIn = (from: number, to: number) =>
    Object.values(factsOfSpan(facts, events, { from, to })).map((chosen) =>
      chosen.map(({ kind }: { kind: string }) => kind).join(' '),
    )
  t.same(kindsIn(9, 9), [
    'began-at-end missing-topic empty-topic unread-records',
    'unfinished-join',
    '',
    '',
  ])
  t.same(kindsIn(2, 3), [
    '',
    'unfinished-join',
    'began-at-end unread-records',
    'missing-topic empty-topic',
  ])
})

t.test('one client id has a role for each thing that it does', async (t) => {
  const [billing, audit] = ['consumer in "billing"', 'consumer in "audit"']
  t.same(
    traceOf().events.map(({ role }) => role),
    [
      ...['admin', 'producer', 'producer', billing, billing, audit],
      ...['producer', 'producer', billing, billing, billing, undefined],
    ],
  )
})

t.test('a filter matches part of a name, also by its escape', async (t) => {
  const timesOf = (filter: Parameters<typeof partsMatch>[1]) =>
    traceOf().events.flatMap((it) => (partsMatch(it, filter) ? it.timestamp : []))
  t.same(timesOf({ group: 'UDI' }), [5])
  t.same(timesOf({ client: 'e\u202ec' }), [11])
  t.same(timesOf({ client: String.raw`\u202e`, topic: 'rder' }), [11])
  t.same(timesOf({ topic: 'orders2' }), [])
})
