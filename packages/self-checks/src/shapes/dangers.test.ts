// The table of steps and paths against shapes whose bug a fault can miss.
import { planLines, reportHtml, reportJunit, reportLines } from '@actorlog/chaos-run'
import t from 'tap'
import { runShape } from './run-shape.ts'
import { shapeOfText } from './shape.ts'

t.setTimeout(600_000)

const run = (shape: string, step?: string) =>
  runShape(shapeOfText(`brokers=1 ${shape}`), 1, { step })

t.test('a start that ends just too late is no pass', async (t) => {
  const { report } = await run('input=http output=outbox bug=dual-write warmUpMs=60300')
  t.match(report, {
    verdict: 'inconclusive',
    inconclusive: [/nothing was tested.*--start-timeout/],
  })
})

t.test('each input has its own cells and its own arrows', async (t) => {
  const { report } = await run('topics=2 work=looped', 'deployment')
  t.same([report.verdict, report.untried], ['passed', []])
  t.same(report.coverage.map(({ step, from, to, state }) => [step, from, to, state]).sort(), [
    ['deployment', 'orders', 'the store', 'met'],
    ['deployment', 'refunds', 'the store', 'met'],
  ])
  t.same(report.plan && planLines(report.plan).slice(0, 2).sort(), [
    'topic orders ──> application ──> the store',
    'topic refunds ──> application ──> the store',
  ])
  t.match(reportHtml(report), /<th>refunds to the store.*<td class="passed">met/s)
})

t.test('a deployment comes amid a batch of each topic', async (t) => {
  const { report, outcome } = await run(
    'topics=2 bugTopic=1 work=looped bug=drops-batch',
    'deployment',
  )
  t.ok(outcome.lost > 0)
  t.match(report.findings[0], { check: 'output-missing', record: { topic: 'refunds' } })
})

t.test(
  'a topic whose records are all rejected is named, and is no pass once that is evident',
  async (t) => {
    const shape = 'topics=2 bugTopic=1 onFailure=dead-letter bug=rejects-topic'
    t.match(reportLines((await run(shape, 'redelivery')).report).at(-1), /not tried: .*refunds/)
    t.match((await run(shape, 'service-outage')).report, {
      verdict: 'inconclusive',
      inconclusive: [/--feed refunds=FILE/],
    })
  },
)

t.test('dead letters must end with their fault', async (t) => {
  const { report } = await run('onFailure=dead-letter bug=never-reconnects', 'lost-response')
  t.match(report.findings[0], {
    check: 'output-diverted',
    severity: 'violation',
    step: 'lost-response',
  })
  const sound = (await run('onFailure=dead-letter', 'service-outage')).report
  t.match(sound, { verdict: 'passed', coverage: [{ output: 'store' }, { output: 'dead-letters' }] })
})

for (const [shape, step] of [
  ['onFailure=dead-letter', 'service-outage'],
  ['onFailure=dead-letter tables=plain retries=0', 'statement-error'],
] as const)
  t.test(`the send after a failed call must be awaited: ${step}`, async (t) => {
    const { report, outcome } = await run(`${shape} bug=unawaited-letter`, step)
    t.ok(outcome.lost > 0)
    t.match(report.findings[0], { step, count: outcome.lost, remedy: /send to shop.other.*await/ })
    const sound = (await run(shape, step)).report
    t.equal(sound.verdict, 'passed')
    t.ok(sound.spans.some(({ label }) => label === 'crash: held-send'))
  })

t.test('a part runs only its steps, and each form of its verdict names it', async (t) => {
  const reportOf = async (index: number, count: number) => {
    const { report } = await runShape(shapeOfText('brokers=1 output=topic'), 1, {
      changed: (request) => ({ ...request, battery: 'quick', shard: { index, count } }),
    })
    return report
  }
  const report = await reportOf(1, 4)
  t.match(report, { verdict: 'passed', part: { battery: 'quick', shard: { index: 1, count: 4 } } })
  t.ok(report.trials.every(({ step }) => report.part?.steps.includes(step)))
  for (const text of [reportLines(report).at(-1), reportJunit(report), reportHtml(report)])
    t.match(text, /shard 1\/4 of the quick steps of standard battery/)
  t.match(await reportOf(6, 12), { verdict: 'inconclusive', inconclusive: [/use fewer shards/] })
})

t.test('another instance takes over a record between a look and an insert', async (t) => {
  const shape = 'tables=plain looks=true instances=2'
  const { report } = await run(`${shape} bug=looks-first`, 'takeover')
  t.match(report.findings[0], { check: 'output-duplicated', step: 'takeover' })
  t.match((await run(shape, 'takeover')).report, {
    verdict: 'passed',
    coverage: [{ state: 'met' }, { state: 'met' }],
  })
})

t.test('a step alone tells the loss after a commit from a filter', async (t) => {
  const { report } = await run('output=topic bug=early', 'crash-after-commit')
  t.match(report.findings[0], { severity: 'violation', cause: 'commit-first' })
  const twice = { ...report, findings: report.findings.flatMap((each) => [each, each]) }
  t.match(reportLines(twice).join('\n'), /by the same cause: .*, 1 violation,/s)
})

t.test('feeds that share a counter do not share their outputs', async (t) => {
  const shape = 'output=topic topics=2 bugTopic=1 onFailure=dead-letter bug=rejects-topic'
  const { report } = await run(shape, 'redelivery')
  t.same(report.coverage.map(({ from, to }) => `${from} ${to}`).sort(), [
    'orders invoices',
    'refunds shop.other',
  ])
  t.match(reportLines(report).at(-1), /refunds, whose made-up records reached only shop.other/)
})
