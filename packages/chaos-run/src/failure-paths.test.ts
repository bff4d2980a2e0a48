// A service that stores each input and sends a result, with a retry topic and dead letters for its failures.

import type { Scenario } from '@actorlog/chaos/scenario'
import t from 'tap'
import { pathsOf } from './checks/ledger/paths.ts'
import { whyUnjudgeable } from './checks/unjudgeable.ts'
import { fitted } from './facts/fit.ts'
import { modelRun, type Work } from './fixtures/model-run.ts'
import { groupedByCause } from './report/finding-groups.ts'
import { reportOf } from './report/report.ts'
import { trialRows } from './report/report-text.ts'

const json = JSON.stringify
const value = '{"id":"order-{{n}}","n":{{n}},"amount":{{random}},"customer":"Zoë"}'
const fed: Scenario = { time: '8s', workloads: [{ kind: 'feed', params: { topic: 'in', value } }] }
const store = { stored: 'list' }
const succeed = (it: Work) => void [it.store(), it.send('out', it.key, 'done')]

/** The call for one input fails. */
function failing(failed: (it: Work) => void, more: Scenario = {}) {
  const expect = [
    { from: 'in', to: store },
    { from: store, to: 'out', as: 'key' },
  ]
  return modelRun({ ...fed, expect, ...more }, (it) => {
    if (it.n === 40) {
      it.fault('cut-service')
      it.spend(10)
      failed(it)
    } else succeed(it)
    return void it.commit()
  })
}

t.test('a row needs no record if its input is among the dead letters', async (t) => {
  const run = (letter: (it: Work) => string | null, more?: Scenario) =>
    failing((it) => void [it.store(), it.send('x', it.key, letter(it))], more)
  const part = (it: Work) => json([it.fields['id'], it.fields['amount']])
  const { report, evidence } = run((it) => it.value)
  t.equal(report.verdict, 'passed')
  t.same(
    pathsOf(evidence).map(({ to }) => to),
    ['the store', 'out'],
  )
  t.match(run(part).report.inconclusive, [/^1 row of the store .*--role x=dead-letters$/])
  t.equal(run(part, { roles: { x: 'dead-letters' } }).report.verdict, 'passed')
  t.equal(run(() => 'failed').report.verdict, 'violated', 'a notice')
})

t.test('a dead letter that was refused and given up is named as the cause', async (t) => {
  const { findings } = failing((it) => it.sendInVain('x')).report
  t.match(
    findings.find(({ check }) => check === 'output-missing')?.remedy,
    /send to x had failed with NOT_ENOUGH_REPLICAS/,
  )
})

t.test('a table excuses only the row whose input it has', async (t) => {
  const { report, evidence } = failing((it) => it.store())
  t.equal(report.verdict, 'violated')
  const verdicts = [39, 60].map((offset) => {
    const payload = evidence.logs.ofTopic('in')[0]?.records[offset]?.text?.value
    const rows = [
      { text: { key: null, value: json({ payload }), headers: [] }, atMs: 9_000, isGone: false },
    ]
    evidence.logs.tables = [{ kind: 'table', name: 'x', isChecked: false, rows }]
    return reportOf({ ...evidence }).verdict
  })
  t.same(verdicts, ['passed', 'violated'])
})

t.test('dead letters that come first, and are many, are not taken for the result', async (t) => {
  const { evidence } = modelRun(
    { ...fed, time: '2s', expect: [{ to: store }] },
    (it) => void [it.n % 3 === 1 ? it.send('x') : succeed(it), it.commit()],
    { isBattery: true },
  )
  const plan = fitted(evidence)
  t.match(plan.expect?.at(-1), { from: 'in', to: ['out', 'x'] })
  t.equal(whyUnjudgeable({ ...evidence, plan }), undefined)
})

t.test('a loss behind a retry topic is one violation, which names that topic', async (t) => {
  const expect = [store, 'out'].map((to) => ({ from: 'in', to }))
  const { report } = failing(
    (it) => {
      it.send('x')
      it.later(500, () => void [it.fetch('x'), it.commitAll('x')])
    },
    { expect, roles: { x: 'retry' } },
  )
  const groups = groupedByCause(report).filter(([it]) => it.severity === 'violation')
  const loss = { cause: 'lost-in-retry', remedy: /^the consumer of x committed/ }
  t.equal(groups.length, 1)
  t.match(groups[0], [loss, loss])
})

t.test('a gap is listed as not tried', async (t) => {
  const trial = { step: 's', name: 's', state: 'inapplicable' } as const
  const trials = [
    { ...trial, reason: 'a' },
    { ...trial, reason: 'b', gap: 's, since b' },
  ]
  t.same(trialRows({ ...failing(succeed).report, trials, times: [] }), [
    ['does not apply', 's: a'],
    ['not tried', 's: b'],
  ])
})
