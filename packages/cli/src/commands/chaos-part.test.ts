// The values of `--battery` and `--shard`.
import t from 'tap'
import { partOf } from './chaos-part.ts'

t.test('a part is read, or refused with its cause', async (t) => {
  t.same(partOf({ faults: [] }, { quick: true }), {})
  t.same(partOf({}, { battery: 'quick', shard: '2/4' }), {
    battery: 'quick',
    shard: { index: 2, count: 4 },
  })
  for (const shard of ['', '2', '0/4', '5/4', '1/0', '-1/4', '1.5/4', '1/4/2'])
    t.throws(() => partOf({}, { shard }), /such as 2\/4/)
  t.throws(() => partOf({}, { shard: `1/${'9'.repeat(400)}` }), /more shards than/)
  t.throws(() => partOf({}, { battery: 'fast' }), /quick or whole/)
  t.throws(() => partOf({}, { shard: '1/2', quick: true }), /--battery quick/)
  t.throws(() => partOf({}, { shard: '1/2', step: ['backlog'] }), /only one/)
  t.throws(() => partOf({ faults: [] }, { battery: 'quick' }), /faults field/)
})
