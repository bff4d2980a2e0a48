// Which records may be missing from a compacted topic.
import t from 'tap'
import type { Operation } from '../history/operation.ts'
import { inconsistentOffset } from './c01-inconsistent-offset.ts'
import { compaction } from './c37-compaction.ts'
import type { Evidence } from './checker.ts'
import { compacted, polled, seen, sent } from './fixtures/by-hand.ts'
import { staleness } from './v07-staleness.ts'

const unknown = { outcome: 'info', baseOffset: -1 } as const

/** The same run with one replica and no delete retention, where tombstones are dropped immediately. */
function forgotten(run: Evidence, replicas = 1): Evidence {
  const topics = run.plan.topics.map((topic) => {
    return { ...topic, replicas, config: { ...topic.config, 'delete.retention.ms': '0' } }
  })
  return { ...run, plan: { ...run.plan, topics } }
}

// v and f have the same key, and f is a tombstone; b has a different key.
t.test('C37: a tombstone is kept for its retention time, and outlives older records', async (t) => {
  const operations = [sent(0, 0, ['v', 'f', 'b'])]
  const gone = compacted(operations, [['b', 2]])
  t.match(compaction.check(gone), [{ offset: 0 }, { offset: 1, sentence: /^tombstone f of key/ }])
  t.same(
    compaction.check(
      compacted(operations, [
        ['f', 1],
        ['b', 2],
      ]),
    ),
    [],
  )
  t.same(compaction.check(forgotten(gone)), [], 'its retention time was over')
  const clock = { fault: 'F1', kind: 'T01', where: 'broker-1', fromUs: 0, untilUs: undefined }
  t.same(
    compaction.check({ ...gone, faultSpans: [clock] }),
    [],
    "a broker's clock may have said so",
  )

  const back = forgotten(
    compacted(operations, [
      ['v', 0],
      ['b', 2],
    ]),
  )
  t.match(compaction.check(back), [{ offset: 1, sentence: /its newest record is at 0$/ }])
  t.same(compaction.check(forgotten(back, 3)), [], 'a follower may have missed the tombstone')
  const both = compacted(operations, [
    ['v', 0],
    ['f', 1],
    ['b', 2],
  ])
  t.same(compaction.check(forgotten(both)), [], 'not compacted yet')
})

t.test('C37: a record may only be missing if a tombstone can have followed it', async (t) => {
  const gone = (...others: readonly Operation[]) =>
    compaction.check(forgotten(compacted([sent(0, 1, ['v', 'b']), ...others], [['b', 2]])))
  t.match(gone(), [{ offset: 1 }])
  t.match(gone(sent(1, 0, ['f'])), [{ offset: 1 }], 'it came before')
  t.same(gone(sent(1, 0, ['f'], { session: undefined })), [], 'it may have been written twice')
  t.same(gone(sent(1, -1, ['f'], unknown)), [])
})

t.test('lost records may have replaced older ones, which are excused, too', async (t) => {
  const thinned = compacted([sent(0, 0, ['b', 'c', 'r'])], [['c', 1]])
  t.equal(compaction.check(thinned).length, 2)
  const loss = { topic: 'orders', partition: 0, fromOffset: 2, toOffset: 3, faults: ['F1'] }
  t.same(compaction.check({ ...thinned, excused: [loss] }), [])
  const anew = [sent(0, 0, ['a']), polled(1, 0, ['a']), sent(2, 0, ['b']), polled(3, 0, ['b'])]
  const run = { ...compacted(anew, [['b', 0]]), excused: [loss] }
  t.same(inconsistentOffset.check(run), [], 'the log restarted')
  t.equal(inconsistentOffset.check({ ...run, plan: seen([]).plan }).length, 1)
})

t.test('V07: compaction may remove all records of a batch', async (t) => {
  const late = { calledAtUs: 130_000_000, endedAtUs: 130_000_005 }
  const operations = [sent(0, 0, ['b', 'c', 'r']), polled(1, 0, ['b']), polled(2, 0, [], late)]
  const left = (value: string, offset: number) => compacted(operations, [[value, offset]])
  t.same(staleness.check(left('r', 2)), [])
  t.equal(staleness.check(left('b', 0)).length, 1)
})
