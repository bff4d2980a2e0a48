// The plan of a run against shapes of the model service: what it shows, what it follows, and when the run ends at it.
import {
  planLines,
  type RunPlan,
  type RunRequest,
  reportLines,
  shortReportLines,
  type TrialProgress,
} from '@actorlog/chaos-run'
import t from 'tap'
import { runShape, type ShapeOptions } from './run-shape.ts'
import { shapeOfText } from './shape.ts'

t.setTimeout(600_000)

const run = (shape: string, options: ShapeOptions) => runShape(shapeOfText(shape), 1, options)
const withScenario = (fields: RunRequest['scenario']) => (request: RunRequest) => ({
  ...request,
  scenario: { ...request.scenario, ...fields },
})
const planOnly = (request: RunRequest) => ({ ...request, planOnly: true })
const step = 'crash-before-send'

t.test('a dual write is found although the service listens to its own topic', async (t) => {
  const { report, outcome } = await run('input=http output=outbox listens=true bug=dual-write', {
    step,
  })
  t.ok(outcome.lost > 0)
  t.match(report.findings[0], {
    check: 'output-missing',
    severity: 'violation',
    remedy: /dual write/,
  })
  t.match(reportLines(report)[0], /^at least \d+ rows? of the store never reached /)
})

t.test('an API and its relay get the verdicts of one process', async (t) => {
  const shape = 'input=http output=outbox layout=chain'
  const faulty = await run(`${shape} bug=marks-before-send`, { step })
  t.ok(faulty.outcome.lost > 0)
  t.match(faulty.report.findings[0], { check: 'output-missing', application: 'back' })
  const { report } = await run(shape, { step })
  t.same([report.verdict, report.unfollowed], ['passed', []])
  t.match(
    reportLines(report).join('\n'),
    /^POST \/orders ──> front ──> the store ──> back ──> topic \w+$/m,
  )
})

t.test('without its outbox, the requests are followed to the topic of the relay', async (t) => {
  const shape = 'input=http output=outbox layout=chain bug=marks-before-send'
  const { report } = await run(shape, { step, changed: withScenario({ expect: [] }) })
  t.match(report.findings[0], { check: 'request-lost', severity: 'violation', remedy: /relay/ })
  t.equal(report.findings[0]?.application, undefined)
})

t.test('the plan comes before any fault, and the progress counts its trials', async (t) => {
  const [order, plans, progress] = [[] as string[], [] as RunPlan[], [] as TrialProgress[]]
  let planMs = 0
  const { report } = await run('output=rows', {
    step: 'crash-after-call',
    told: (atMs, { type }) => {
      if (type === 'step' && plans.length === 1) planMs ||= atMs
      order.push(type)
    },
    shown: {
      planned: (plan) => void (order.push('plan') && plans.push(plan)),
      progressed: (each) => void progress.push(each),
    },
  })
  t.same(order.slice(0, 5), ['started', 'baseline', 'faults', 'plan', 'step'])
  t.same(plans, [report.plan])
  t.ok(planMs < 15_000, `the plan came after ${planMs} ms`)
  const done = report.trials.filter(({ state }) => state === 'done').length
  // One trial for each call, and one amid a batch.
  t.match(report.plan, { trials: done, calls: [{ count: done - 1 }], unfollowed: [] })
  t.same([...new Set(progress.map((it) => it.trials))], [done])
  t.same([...new Set(progress.map((it) => it.done))], [...Array(done).keys()])
  t.equal(reportLines(report)[0], `no violation was found in ${done} trials`)
})

t.test('a run for the plan alone has no fault, and says what a feed has replaced', async (t) => {
  const params = {
    topic: 'orders',
    values: ['{"id":"o-1","type":"created","amount":5}'],
    unique: 'value.id',
  }
  const changed = (request: RunRequest) =>
    planOnly(withScenario({ workloads: [{ kind: 'feed', params }] })(request))
  const { report } = await run('output=rows bug=early', { changed })
  t.same([report.verdict, report.spans, report.trials], ['planned', [], []])
  t.match(report.plan && planLines(report.plan), [
    'topic orders ──> application ──> the store',
    /^feed: replaced the field id {5}calls for one input: \d {5}\d\d trials, about \d minutes$/,
  ])
})

t.test('an output that nothing follows is named in the plan and in the last line', async (t) => {
  const { report } = await run('output=outbox', {
    step: 'deployment',
    changed: withScenario({ expect: [] }),
  })
  t.match(report.plan?.unfollowed, [{ output: 'the calls to DATABASE_URL' }])
  t.match(
    shortReportLines(report).join('\n'),
    /^not checked: the calls to DATABASE_URL, since .*^PASSED .*; not checked: 1 output/ms,
  )
})

t.test('a run in which no pass is possible ends at its plan, and says what to add', async (t) => {
  const params = {
    topic: 'orders',
    key: 'k-{{n}}',
    keys: 2,
    value: '{"id":"{{key}}","type":"created","amount":5}',
  }
  const workloads = [{ kind: 'feed', params }]
  const expect = [{ from: 'orders', to: 'invoices', by: 'value.id' }]
  const { report } = await run('output=topic', { changed: withScenario({ workloads, expect }) })
  t.same([report.verdict, report.spans, report.plan?.trials], ['inconclusive', [], 0])
  t.match(reportLines(report)[0], /only 2 different ids at value\.id.*put \{\{n\}\} there/)
})
