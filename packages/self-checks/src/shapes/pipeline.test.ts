// Three applications with a store at each end: who is drawn as the writer of each, and who is blamed for a loss.
import { planLines, type RunRequest, type RunStep } from '@actorlog/chaos-run'
import t from 'tap'
import { INVOICES } from './request.ts'
import { runShape } from './run-shape.ts'
import { shapeOfText } from './shape.ts'

t.setTimeout(600_000)

type Scenario = RunRequest['scenario']
type Change = (scenario: Scenario) => Scenario

const ORDERS = 'psql "$DATABASE_URL"'
const REST = 'the store ──> back ──> topic invoices ──> billing ──> store 2'
const feed = {
  kind: 'feed',
  params: { topic: 'orders', value: '{"id":"o-{{n}}","amount":{{random}}}' },
}

const inOrder =
  (...order: number[]): Change =>
  ({ applications = [], workloads = [feed] }) => ({
    applications: order.flatMap((at) => applications[at] ?? []),
    workloads,
  })
const onlyInvoices: Change = () => ({ expect: [{ to: { stored: INVOICES } }] })
const totals: Change = () => ({ totals: [{ command: INVOICES }, { command: ORDERS }] })

const run = (shape: string, step: RunStep | 'plan', change: Change = () => ({})) =>
  runShape(shapeOfText(`brokers=1 output=outbox layout=pipeline input=http ${shape}`), 1, {
    step: step === 'plan' ? undefined : step,
    changed: (request) => ({
      ...request,
      planOnly: step === 'plan',
      scenario: { ...request.scenario, ...change(request.scenario) },
    }),
  })

const PLANS: [string, string, Change, string[]][] = [
  ['requests', '', inOrder(0, 1, 2), [`POST /orders ──> front ──> ${REST}`]],
  ['the relay last', '', inOrder(0, 2, 1), [`POST /orders ──> front ──> ${REST}`]],
  ['a feed', 'input=topic', inOrder(0, 1, 2), [`topic orders ──> front ──> ${REST}`]],
  ['a feed, reversed', 'input=topic', inOrder(2, 1, 0), [`topic orders ──> front ──> ${REST}`]],
  [
    'only the last store',
    '',
    onlyInvoices,
    ['POST /orders ──> front ──> back ──> topic invoices ──> billing ──> the store'],
  ],
  [
    'totals',
    '',
    totals,
    [`POST /orders ──> front ──> ${REST}`, 'front ──> total 2', 'billing ──> the total'],
  ],
]

for (const [name, shape, change, chain] of PLANS)
  t.test(`the plan has each output at its writer: ${name}`, async (t) => {
    const { report } = await run(shape || 'bug=none', 'plan', change)
    t.same([report.verdict, report.inconclusive, report.plan?.unfollowed], ['planned', [], []])
    const lines = report.plan ? planLines(report.plan) : []
    t.same(lines.filter((line) => line.includes('──>')).sort(), chain.toSorted())
    const calls = report.plan?.calls.map(({ application, count }) => [application, count]) ?? []
    t.same(Object.fromEntries(calls), { front: 5, back: 3, billing: 1 })
  })

const LOSSES: [string, RunStep, string | undefined, Change?][] = [
  ['bug=swallows', 'service-outage', 'front'],
  ['bug=marks-before-send', 'crash-before-send', 'back'],
  ['bug=skips-invoice', 'service-outage', 'billing'],
  ['input=topic bug=marks-before-send', 'crash-before-send', 'back', inOrder(2, 1, 0)],
  // Without the first store, nothing tells a loss of the API from one of its relay.
  ['bug=marks-before-send', 'crash-before-send', undefined, onlyInvoices],
  [
    'bug=swallows',
    'service-outage',
    'front',
    () => ({ expect: [], totals: [{ command: ORDERS }] }),
  ],
]

for (const [shape, step, application, change] of LOSSES)
  t.test(`a loss is blamed on ${application ?? 'no application'}: ${shape}`, async (t) => {
    const { report, outcome } = await run(shape, step, change)
    t.ok(outcome.lost > 0)
    const violations = report.findings.filter(({ severity }) => severity === 'violation')
    // Beside a wrong total, the same request is missing behind the relay, where nothing shows who has lost it.
    const totals = violations.filter(({ check }) => check === 'total-wrong')
    t.same(
      [...new Set((totals[0] ? totals : violations).map((it) => it.application))],
      [application],
    )
    t.ok(violations.every((each) => (each.application ?? application) === application))
  })

for (const input of ['http', 'topic'])
  t.test(`a sound pipeline passes, and drains from its start: ${input}`, async (t) => {
    const { report, outcome } = await run(`input=${input}`, 'crash-after-call', inOrder(0, 2, 1))
    t.same([report.verdict, report.unfollowed, outcome.lost], ['passed', [], 0])
  })
