// A pass on a terminal.
import type { ApplicationReport } from '@actorlog/chaos-run'
import t from 'tap'
import { summaryLines } from './chaos-summary.ts'

function passWith(length: number, words = '') {
  const some = <Item>(make: (name: string) => Item) =>
    Array.from({ length }, (_, at) => make(`n${at}${words}`))
  return {
    ...{ verdict: 'passed', name: 'standard battery', durationMs: 9_000 },
    ...{ topics: [], groups: [], expect: [], faults: [], spans: [] },
    roles: some((name) => ({ kind: 'topic', name, role: 'result', evidence: 'it is declared' })),
    ledger: some((name) => ({ from: 'orders', to: [name], fates: { delivered: 7 } })),
    trials: some((step) => ({ step, state: 'done' })),
    findings: some((name) => ({
      severity: 'note',
      summary: `${name} exited`,
      output: ['  at main (app.js:1)'],
    })),
    untried: some((name) => `failures of ${name}`),
    unchecked: some((name) => `failures of ${name}`),
    unfollowed: some((name) => ({ output: `table ${name}`, reason: 'it has no id' })),
  } as unknown as ApplicationReport
}

t.test('it has the roles, what was tried, the gaps and the verdict, and no stack', async (t) => {
  t.same(summaryLines(passWith(1), 80), [
    'role:        topic n0: result, since it is declared',
    'checked:     orders to n0: 7 delivered',
    'tried:       1 trial in 1 step: n0',
    'note:        n0 exited',
    'not tried:   failures of n0',
    'not checked: table n0, since it has no id',
    'add -v to see the whole report',
    '',
    'PASSED  standard battery, 9.0 s; not checked: 1 output; not tried: failures of n0',
  ])
})

t.test('it fits 20 rows at any size, and counts what it leaves out', async (t) => {
  for (const columns of [40, 80, 200])
    for (const length of [0, 1, 3, 50])
      for (const words of ['', ' long\n\u001b[2J'.repeat(30), 'x'.repeat(300)]) {
        const lines = summaryLines(passWith(length, words), columns)
        const rows = lines.reduce((sum, it) => sum + (Math.ceil(it.length / columns) || 1), 0)
        t.ok(rows <= 20 && !/\p{Cc}/u.test(lines.join('')), `${rows} rows of ${columns}`)
      }
  t.match(
    summaryLines(passWith(50), 80).join('\n'),
    /table n2, .*\n +and 47 more\n.*\n\nPASSED.*; not checked: 50 outputs; not tried: see above$/,
  )
})
