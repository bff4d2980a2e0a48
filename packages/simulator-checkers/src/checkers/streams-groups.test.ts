// The checkers of streams groups: for each a history that it must report, and similar ones that it must not.
import t from 'tap'
import type { Operation } from '../history/operation.ts'
import { oneCopy } from './c70-one-copy.ts'
import { revokedCommit } from './c71-revoked-commit.ts'
import { called, seen } from './fixtures/by-hand.ts'

const TASK = { topic: 'orders', partition: 0 }
const by = (index: number, client: number) => {
  return { ...called(index), client, group: 'g', member: `m${client}`, generation: 2 }
}
const heartbeat = (index: number, client: number, also = {}): Operation => ({
  ...{ f: 'claim', api: 'StreamsGroupHeartbeat', process: 'p', partitions: [], standby: [] },
  ...by(index, client),
  ...also,
})

t.test('C70: a process holds a task once', async (t) => {
  const [runs, copies] = [{ partitions: [TASK] }, { standby: [TASK] }]
  const check = (second: object, last: object = runs) =>
    oneCopy.check(seen([heartbeat(0, 1, runs), heartbeat(1, 2, second), heartbeat(2, 1, last)]))
  t.match(check(copies), [{ checker: 'C70', operations: [1, 2] }])
  t.match(check({}, { ...runs, ...copies }), [{ checker: 'C70', operations: [2, 2] }])
  t.same(check({ ...copies, process: 'q' }), [])
  t.same(check(copies, {}), [], 'it was given up')
  t.same(check(copies, { ...runs, outcome: 'fail' }), [], 'its member was removed')
})

t.test('C71: an old epoch is no good for a task that was given up', async (t) => {
  const check = (before: object, also = {}) => {
    const commit = { f: 'commit', ...by(1, 1), ...TASK, offset: 5, mark: 'a', ...also } as const
    return revokedCommit.check(seen([heartbeat(0, 1, before), commit]))
  }
  t.match(check({ generation: 3 }), [{ checker: 'C71', operations: [0, 1] }])
  t.same(check({ generation: 3 }, { outcome: 'fail' }), [])
  t.same(check({ generation: 3, partitions: [TASK] }), [])
  t.same(check({ generation: 2 }), [])
})
