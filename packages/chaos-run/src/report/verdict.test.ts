// The verdict that follows from a table of steps and paths.
import t from 'tap'
import { verdictOf } from './verdict.ts'

t.test('a sound application does not hide another that rejects every record', async (t) => {
  const cell = { input: 'topic', from: 'orders', step: 'deployment', danger: '', state: 'met' }
  const sound = { ...cell, application: 'billing', to: 'invoices', output: 'topic' }
  const rejecting = { ...cell, application: 'shipping', to: 'failed', output: 'dead-letters' }
  const rest = { ledger: { rows: [], totals: [] }, trials: [], findings: [], doubts: [] }
  const verdict = (...coverage: object[]) => verdictOf({ ...rest, coverage } as never).verdict
  t.same([verdict(sound), verdict(sound, rejecting)], ['passed', 'inconclusive'])
})
