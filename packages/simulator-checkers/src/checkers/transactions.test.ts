// Each checker of transactions finds its own breach in a history that the others accept.
import t from 'tap'
import { abortedRead } from './c14-aborted-read.ts'
import { tornTransaction } from './c16-torn-transaction.ts'
import { offsetsWithOutput } from './c22-offsets-with-output.ts'
import { zombieCommit } from './c23-zombie-commit.ts'
import { hangingTransaction } from './c25-hanging-transaction.ts'
import type { Evidence } from './checker.ts'

const all = [abortedRead, tornTransaction, offsetsWithOutput, zombieCommit, hangingTransaction]
const placed = (...texts: string[]) => texts.map((value) => ({ partition: 0, value }))

/** A committed and an aborted transaction, a takeover, and the final read; `changes` are by index. */
function findings(
  changes: Record<number, object>,
  excused: object[] = [],
  repeatedRequests: object[] = [],
): string[] {
  const operations = [
    { f: 'init' },
    { f: 'transaction', init: 0, values: placed('a', 'b'), mark: 'first', commitAtUs: 11 },
    {
      f: 'transaction',
      init: 0,
      values: placed('c'),
      mark: 'second',
      lateValue: 'late',
      outcome: 'fail',
    },
    { f: 'init' },
    { f: 'committedRead', isFinal: true, values: ['a', 'b'], marks: { id: 'first' } },
  ].map((one, index) => ({
    ...{ index, workload: 'W1', transactionalId: 'id', outcome: 'ok' },
    ...{ calledAtUs: 10 * index, endedAtUs: 10 * index + 5, ...one, ...changes[index] },
  }))
  const plan = { healing: { mode: 'all' }, cluster: { properties: {} }, faults: [] }
  const evidence = {
    plan,
    operations,
    excused,
    repeatedRequests,
    faultSpans: [],
    unsettled: [],
  } as unknown as Evidence
  return all.flatMap((checker) => checker.check(evidence)).map(({ checker }) => checker)
}

t.test('whole transactions pass, also if their outcome was unknown', async (t) => {
  t.same(findings({}), [])
  t.same(findings({ 1: { outcome: 'info' } }), [])
  t.same(findings({ 1: { outcome: 'info' }, 4: { values: [], marks: { id: '' } } }), [])
})

t.test('each breach has its checker', async (t) => {
  t.same(findings({ 4: { values: ['a', 'b', 'c'] } }), ['C14', 'C22'])
  t.same(findings({ 4: { values: ['a', 'b', 'late'] } }), ['C14'])
  t.same(findings({ 1: { outcome: 'info' }, 4: { values: ['a'] } }), ['C16'])
  t.same(findings({ 4: { values: ['a', 'b', 'b'] } }), ['C16'])
  t.same(findings({ 4: { marks: { id: '' } } }), ['C22'])
  t.same(findings({ 1: { commitAtUs: 36 } }), ['C23'])
  t.same(findings({ 4: { outcome: 'fail', error: 'open' } }), ['C25'])
})

t.test('a copy of an EndTxn excuses only an open transaction of the old protocol', async (t) => {
  const read = (isOldProtocol: boolean, atUs: number) =>
    findings(
      { 2: { client: 7, isOldProtocol }, 4: { values: ['a', 'b', 'c'] } },
      [],
      [{ from: 'client-7', apiKey: 26, atUs }],
    )
  t.same(read(true, 22), [])
  for (const found of [read(false, 22), read(true, 18), read(true, 27)])
    t.same(found, ['C14', 'C22'])
  const torn = { 2: { client: 7, isOldProtocol: true }, 4: { values: ['a'] } }
  t.same(findings(torn, [], [{ from: 'client-7', apiKey: 26, atUs: 22 }]), ['C16'], 'no other one')
})

t.test('only a loss in one of its own topics excuses a transaction', async (t) => {
  const torn = { 4: { values: ['a'] } }
  t.same(findings(torn, [{ topic: '__transaction_state' }]), [])
  t.same(findings(torn, [{ topic: 'orders' }]), ['C16'])
})
