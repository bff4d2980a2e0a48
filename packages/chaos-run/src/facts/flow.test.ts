// Writers and predecessors, from what frozen applications have stopped.
import t from 'tap'
import { flowOf } from './flow.ts'

// api > orders > relay > billing > invoices > mailer > archive > letters; audit also reads the relay's topic.
const FROZEN = [
  { name: 'api', stopped: ['orders', 'relayed', 'invoices', 'mailed', 'letters', 'audited'] },
  { name: 'relay', stopped: ['relayed', 'invoices', 'mailed', 'letters', 'audited'] },
  { name: 'billing', stopped: ['invoices', 'mailed', 'letters'] },
  { name: 'mailer', stopped: ['mailed', 'letters'] },
  { name: 'archive', stopped: ['letters'] },
  { name: 'audit', stopped: ['audited'] },
]
const SENDERS = new Map([
  ['relayed', 'relay'],
  ['mailed', 'mailer'],
])

t.test('two outboxes and a branch give the same flow in any order', async (t) => {
  for (const at of FROZEN.keys()) {
    const turned = [...FROZEN.slice(at), ...FROZEN.slice(0, at)]
    for (const all of [turned, turned.toReversed()]) {
      const { writerOf, predecessorOf } = flowOf(all, SENDERS)
      const writers = ['orders', 'invoices', 'letters', 'audited'].map(writerOf)
      t.same(writers, ['api', 'billing', 'archive', 'audit'])
      const before = FROZEN.map(({ name }) => predecessorOf(name))
      t.strictSame(before, [undefined, 'api', 'relay', 'billing', 'mailer', 'relay'])
    }
  }
})

t.test('of two that stop the same, the later one is the writer', async (t) => {
  const all = ['api', 'relay'].map((name) => ({ name, stopped: ['relayed', 'receipts'] }))
  const flow = flowOf(all, SENDERS)
  t.same([flow.writerOf('receipts'), flow.predecessorOf('relay')], ['relay', 'api'])
})
