// What a run says of its outputs and its feeds, and the function that gives its verdict.

import { compileScenario } from '@actorlog/chaos/scenario'
import t from 'tap'
import { foreseenDoubts } from './checks/doubts.ts'
import { ledgerOf } from './checks/ledger/ledger.ts'
import { whyUnfitTotal } from './checks/unjudgeable.ts'
import { fitted } from './facts/fit.ts'
import { withInferredExpectations } from './facts/infer.ts'
import { unfollowedOf } from './facts/outputs.ts'
import type { RunPlan } from './facts/run-plan.ts'
import { type Handler, modelRun } from './fixtures/model-run.ts'
import { planLines, progressText } from './report/plan-text.ts'
import { type Grounds, verdictOf } from './report/verdict.ts'
import { progressAt } from './run/phases/forecast.ts'

const evidenceOf = (handle: Handler, scenario = {}) =>
  modelRun({ time: '3s', ...scenario }, handle, { isBattery: true }).evidence

t.test('a pass needs every row settled and no trial open, whatever the checks say', async (t) => {
  const none: Grounds = {
    ledger: { rows: [], totals: [] },
    trials: [],
    findings: [],
    doubts: [],
    isPlanOnly: false,
  }
  const verdict = (grounds: Partial<Grounds>) => verdictOf({ ...none, ...grounds }).verdict
  const rows = (...rows: Grounds['ledger']['rows']) => ({ ledger: { rows, totals: [] } })
  const accepted = [{ check: 'duplicated-by-retry', severity: 'note', isAccepted: true }] as const
  const about = { step: undefined, application: undefined }
  const total = {
    ...{ name: 'the total', measure: { of: 'count', factors: new Map() }, unknown: new Map() },
    rows: [{ ...about, fate: 'undecided', cause: 'restless' } as const],
  }
  t.equal(verdict(rows({ fate: 'delivered' }, { fate: 'set-aside' })), 'passed')
  t.equal(verdict(rows({ fate: 'doubled' })), 'inconclusive')
  t.equal(verdict({ ...rows({ fate: 'doubled' }), findings: accepted }), 'passed')
  const lost = rows({ fate: 'lost', cause: 'requests' })
  t.equal(verdict({ ...lost, findings: accepted }), 'inconclusive')
  t.equal(verdict({ ...lost, findings: [{ ...accepted[0], check: 'output-missing' }] }), 'passed')
  t.equal(
    verdict({ ...rows({ fate: 'pending', cause: 'queued' }), findings: accepted }),
    'inconclusive',
  )
  t.equal(verdict({ ledger: { rows: [], totals: [total] } }), 'inconclusive')
  t.equal(
    verdict({ trials: [{ step: 'a', name: 'a', state: 'open', reason: 'never fired' }] }),
    'inconclusive',
  )
  t.equal(
    verdict({
      findings: [{ check: 'output-missing', severity: 'violation' }],
      doubts: ['x'],
      isPlanOnly: true,
    }),
    'violated',
  )
  t.equal(verdict({ isPlanOnly: true }), 'planned')
})

t.test('a topic without the ids of the input is not followed', async (t) => {
  const evidence = withInferredExpectations(
    evidenceOf((work) => {
      work.send('out')
      work.send('metrics', 'rate', '1')
      work.send('out.dlq', 'x', 'y')
      work.send('payment-failed', 'x', 'y')
      if (work.n === 3) work.fault('kill')
      if (work.n > 4) work.send('errors', 'x', 'y')
      return void work.commit()
    }),
  )
  t.same(unfollowedOf(evidence.plan, [{ name: undefined, evidence, called: [] }]), [
    ...['metrics', 'out.dlq', 'payment-failed', 'errors'].map((name) => ({
      output: `topic ${name}`,
      reason: 'it got the ids of few or none of the inputs',
    })),
  ])
  t.same(foreseenDoubts(evidence), [])
})

t.test('an input without any followed output rules out a pass', async (t) => {
  const evidence = evidenceOf((work) => void [work.send('metrics', 'rate', '1'), work.commit()])
  t.same(foreseenDoubts(evidence), [
    {
      reason: 'delivery was not checked: no id of the records of in is in metrics',
      needs: 'expect',
    },
  ])
})

t.test('accepted requests must reach each output that gets their ids', async (t) => {
  const given = evidenceOf((work) => {
    work.send('orders')
    if (work.n < 29) work.send('mails')
    if (work.n % 9 === 0) work.send('samples')
    return void work.commit()
  })
  const http = { kind: 'http', params: { url: 'http://127.0.0.1:1/{{id}}' } }
  for (let n = 1; n <= 30; n++)
    given.history.http.add(
      {
        workload: 0,
        id: `in-${n}`,
        line: 'POST /',
        body: undefined,
        atMs: n,
        endMs: n,
        instance: 1,
      },
      { type: 'response', status: 200, body: '' },
    )
  const evidence = { ...given, plan: compileScenario({ workloads: [http] }) }
  const { requests } = ledgerOf({ ...evidence, plan: fitted(evidence) })
  t.same(
    requests.map(({ comparison, rows }) => [
      ...comparison.targets,
      rows.filter(({ fate }) => fate === 'lost').length,
    ]),
    [
      ['orders', 0],
      ['mails', 2],
    ],
  )
})

t.test(
  'a field that the feed has replaced is the only hint for input without output',
  async (t) => {
    const params = { topic: 'in', value: '{"accountId":1,"amount":25}' }
    const hints = (unique?: string) => {
      const workloads = [{ kind: 'feed', params: { ...params, ...(unique && { unique }) } }]
      return whyUnfitTotal(
        evidenceOf((work) => void work.commit(), { workloads }),
        'the total',
        0,
        [],
      ).slice(1)
    }
    t.match(hints('value.accountId'), [
      /^ {2}actorlog has put new ids into the field accountId of in; /,
    ])
    t.match(hints(), [
      /^ {2}check that the application writes where the command reads/,
      /add: --job-interval 120s$/,
    ])
  },
)

t.test('the plan has a line for each branch of its chain', async (t) => {
  const plan: RunPlan = {
    nodes: [
      { kind: 'requests', name: 'POST /orders' },
      { kind: 'application', name: 'api' },
      { kind: 'receiver', name: 'the receiver' },
      { kind: 'table', name: 'orders', columns: ['id'] },
      { kind: 'application', name: 'relay' },
      { kind: 'topic', name: 'orders' },
    ],
    edges: [
      [0, 1],
      [1, 2],
      [1, 3],
      [3, 4],
      [4, 5],
      [5, 4],
    ].map(([from = 0, to = 0]) => ({ from, to })),
    unfollowed: [{ output: 'table sessions', reason: 'it has no id' }],
    replaced: [{ topic: 'orders', field: 'orderId' }],
    ...{ calls: [{ count: 4 }], trials: 62, estimatedMs: 125_000, obstacles: [], lines: ['more'] },
  }
  t.same(planLines(plan), [
    'POST /orders ──> api ──> table orders (id) ──> relay ──> topic orders ──> relay',
    'api ──> the receiver',
    'feed: replaced the field orderId     calls for one input: 4     62 trials, about 2 minutes',
    'not checked: table sessions, since it has no id',
    'more',
  ])
})

t.test('the time that is left follows the pace of the run', async (t) => {
  const stretches = [20, 10, 30].map((trials) => ({
    step: 'a',
    trials,
    ms: 1_000 * trials,
    done: 0,
  }))
  t.equal(
    progressText(progressAt(stretches, 1, 20_000)),
    '20 of 60 trials done, about 45 seconds left',
  )
  t.equal(
    progressText(progressAt(stretches, 1, 100_000)),
    '20 of 60 trials done, about 2 minutes left',
  )
})
