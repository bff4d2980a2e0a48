// What C100 finds, and what it leaves alone.
import t from 'tap'
import { checkFailingTells, type FailingTell } from './c100-failing-tells.ts'

function found(fields: Partial<FailingTell>, applied: number): string {
  const account = { balance: 0, traces: Array(applied).fill('call:0'), dueAt: {}, firstDueAt: {} }
  const tell = { id: 'a', isStuck: false, isStored: true, ...fields }
  return checkFailingTells([tell], { accounts: new Map([['a', account]]), atUs: 0 })
    .map(({ sentence }) => sentence)
    .join()
}

t.test('a stored tell is applied once, unless it was skipped', async (t) => {
  t.equal(found({}, 1), '')
  t.match(found({}, 0), /applied 0 times/)
  t.match(found({ isStored: false }, 2), /applied 2 times/)
  t.equal(found({ isStored: false }, 0), '')
  t.equal(found({ skip: 'unknown' }, 0), '')
  t.equal(found({ skip: 'done' }, 0), '')
  t.match(found({ skip: 'done' }, 1), /executed afterwards/)
  t.match(found({ skip: 'done', wasAttemptedAfterSkip: true }, 0), /executed afterwards/)
})
