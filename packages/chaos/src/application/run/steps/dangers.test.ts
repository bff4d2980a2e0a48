// A fault that has fired with nothing at stake meets no danger.
import t from 'tap'
import { coverageOf } from './coverage-table.ts'

/** Five records are fetched at 100 ms, and committed at 5 s. */
function statesOf(step: string, stepMs: number, fault: object, dropped: object[] = []) {
  const paths = ['invoices', 'mails'].map(
    (to) => ({ input: 'topic', from: 'orders', output: 'topic', to }) as const,
  )
  const fetches = [{ atMs: 100, from: 0, to: 5, instance: 1 }]
  const history = {
    events: [{ type: 'step', name: step, atMs: stepMs }, fault],
    reads: [{ topic: 'orders', fetches, commits: [], commitOf: () => ({ atMs: 5_000 }) }],
    counts: { commits: 1 },
    dropped,
  }
  return coverageOf(paths, [{ step, name: step, state: 'done' }], history as never)
    .map(({ state }) => state)
    .join()
}

t.test('a failed call needs an input of its step', async (t) => {
  t.equal(statesOf('statement-error', 0, { type: 'fault', atMs: 9_000 }), 'met,met')
  t.equal(statesOf('statement-error', 8_000, { type: 'fault', atMs: 9_000 }), 'unmet,unmet')
})

t.test('SIGTERM meets no records that only wait for their commit', async (t) => {
  t.equal(statesOf('deployment', 0, { type: 'terminated', atMs: 150, instance: 1 }), 'met,met')
  t.equal(
    statesOf('deployment', 0, { type: 'terminated', atMs: 4_000, instance: 1 }),
    'unmet,unmet',
  )
})

t.test('a held send counts for its own topic', async (t) => {
  const crash = { type: 'crashed', atMs: 200, heldSinceMs: 150, instance: 1 }
  t.equal(
    statesOf('crash-before-send', 0, crash, [{ topic: 'invoices', instance: 1 }]),
    'met,unmet',
  )
})
