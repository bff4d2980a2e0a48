// The checkers of dead letters: for each, histories that it must report, and similar ones that it must not.
import t from 'tap'
import type { Operation } from '../history/operation.ts'
import { keyOf } from '../history/record-key.ts'
import type { DeadLetter } from '../history/share-operations.ts'
import { deadLetterKept } from './c57-dead-letter-kept.ts'
import { deadLetterTrue } from './c58-dead-letter-true.ts'
import type { Evidence, FaultSpan } from './checker.ts'
import { called, readAll, seen } from './fixtures/by-hand.ts'

const SECOND_US = 1_000_000
const record = { topic: 'orders', partition: 0, offset: 0, value: 'w1/1/1', deliveryCount: 1 }
const by = (index: number) => ({ ...called(index), group: 'g', session: '1' })

function letter(changes: Partial<DeadLetter> = {}, headers: object = {}): DeadLetter {
  return {
    ...{
      partition: 0,
      offset: 0,
      key: keyOf(record.value),
      value: `${record.value}|0|`,
      ...changes,
    },
    headers: {
      '__dlq.errors.topic': 'orders',
      '__dlq.errors.partition': '0',
      '__dlq.errors.offset': '0',
      '__dlq.errors.group': 'g',
      '__dlq.errors.delivery.count': '1',
      '__dlq.errors.message': 'Offset rejected by client.',
      ...headers,
    },
  }
}

function run(
  type: 'accept' | 'release' | 'reject',
  letters: readonly DeadLetter[],
  also: Partial<Evidence> = {},
  { startOffset, lag } = { startOffset: 1, lag: 0 },
): Evidence {
  const topic = { deadLetterTopic: 'dlq', partitions: 2, copiesRecords: true }
  const operations: Operation[] = [
    { f: 'acquire', ...by(0), records: [record], lockMs: 30_000 },
    { f: 'acknowledge', ...by(1), records: [{ ...record, type }] },
    { f: 'shareOffsets', ...by(150), offsets: [{ ...record, startOffset, lag }] },
    { f: 'deadLetters', ...by(151), ...topic, letters },
  ]
  return seen(operations, { finalReads: [readAll([record.value])], ...also })
}

function kill(broker: number, seconds: number): Partial<Evidence> {
  const where = `broker-${broker}`
  const span: FaultSpan = {
    fault: 'F1',
    kind: 'P01',
    where,
    fromUs: 0,
    untilUs: seconds * SECOND_US,
  }
  const election = { topic: 'dlq', partition: 0, leaderEpoch: 1, isHome: false }
  return {
    faultSpans: [span],
    elections: [{ ...election, leaderBefore: 1, leader: 3, atUs: 90 * SECOND_US }],
  }
}

t.test('C57: a record that is finished without an accept has a dead letter', async (t) => {
  const { check } = deadLetterKept
  t.same(check(run('reject', [letter()])), [])
  t.match(check(run('reject', [])), [{ checker: 'C57', offset: 0, operations: [1, 151] }])
  t.match(check(run('release', [])), [{ sentence: /was delivered 1 times/ }])
  t.match(check(run('reject', [letter({ key: null, value: null })])), [{ sentence: /no copy/ }])
  t.equal(check(run('reject', [], {}, { startOffset: 0, lag: 0 })).length, 1, 'a trailing start')
  t.same(check(run('accept', [])), [])
  t.same(check(run('reject', [], {}, { startOffset: 0, lag: 1 })), [], 'not finished')
  t.same(check(run('reject', [], { finalReads: [readAll([])] })), [], 'gone from the log')
})

t.test('C57: only a long outage of the dead-letter topic excuses a loss', async (t) => {
  const { check } = deadLetterKept
  t.same(check(run('reject', [], kill(1, 40))), [])
  t.equal(check(run('reject', [], kill(1, 10))).length, 1, 'a short one')
  t.equal(check(run('reject', [], kill(2, 40))).length, 1, 'of another broker')
})

t.test('C58: a dead letter is true to its record', async (t) => {
  const faults = (evidence: Evidence) => deadLetterTrue.check(evidence).map((it) => it.sentence)
  const atLimit = { '__dlq.errors.message': 'Offset delivery count exceeded the threshold.' }
  t.same(faults(run('reject', [letter()])), [])
  t.same(
    faults(run('release', [letter({}, { ...atLimit, '__dlq.errors.delivery.count': '5' })])),
    [],
  )
  t.match(faults(run('release', [letter({}, atLimit)])), [/has the delivery count 1$/])
  t.match(faults(run('accept', [letter()])), [/a reject that no member has sent$/])
  t.match(faults(run('reject', [letter({ value: 'w1/1/2|0|' })])), [/is no copy of w1\/1\/1$/])
  t.match(faults(run('reject', [letter({ partition: 1 })])), [/wrong partition$/])
  t.match(faults(run('reject', [letter({}, { '__dlq.errors.group': 'h' })])), [/another group$/])
  t.match(faults(run('reject', [letter({}, { '__dlq.errors.offset': '7' })])), [/no member got$/])
  const twice = [letter(), letter({ offset: 1 })]
  t.match(faults(run('reject', twice)), [/is a second one/])
  t.same(faults(run('reject', twice, kill(1, 1))), [])
})
