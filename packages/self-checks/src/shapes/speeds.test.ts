// Sound shapes at speeds that once got them violated, and faults that must meet their bug.
import t from 'tap'
import { judgeShape } from './judge-shape.ts'
import { remedied } from './remedied.ts'
import { runShape } from './run-shape.ts'
import { shapeOfText } from './shape.ts'

t.setTimeout(600_000)

const shapeOf = (text: string) => shapeOfText(`brokers=1 ${text}`)

for (const [text, step] of [
  ['output=outbox hidesOutbox=true leaseMs=55000', 'crash-before-send'],
  ['input=http output=api backlogMs=80000', 'crash-after-call'],
  ['input=http output=outbox layout=chain startMs=40000', 'crash-after-call'],
  ['offsets=timed tables=transfer leaseMs=55000', 'crash-before-call'],
  ['output=none work=batched startMs=12000 leaseMs=55000', 'crash-during-work'],
  ['input=http output=topic overlapMs=700 sharesKeys=true', 'refused-sends'],
] as const)
  t.test(`a sound shape passes: ${text}`, async (t) => {
    const { mistake, line } = await judgeShape({ shape: shapeOf(text), seed: 0, step })
    t.equal(mistake, undefined, line)
  })

for (const [text, step] of [
  // Its response comes later than the timeout of a request.
  ['input=http output=topic bug=swallows slowness=100', 'refused-sends'],
  // Its consumer writes 2 s after the response.
  ['input=http retries=9 bug=gives-up slowness=100', 'service-outage'],
  // The first application exits at its refusal, and the second has no input until that has started again.
  ['input=http output=topic layout=chain bug=swallows startMs=40000', 'refused-sends'],
] as const)
  t.test(`a slow shape is violated, with the remedy for its bug: ${text}`, async (t) => {
    const { mistake, line, report } = await judgeShape({ shape: shapeOf(text), seed: 1, step })
    t.same([report?.verdict, mistake], ['violated', undefined], line)
  })

for (const [text, step] of [
  ['tables=plain flushMs=10000 slowness=100', 'statement-error'],
  [
    'connections=pooled work=batched layout=chain instances=2 table=versions side=processed_events bug=skips-unfinished tables=status backlogMs=80000',
    'crash-after-call',
  ],
] as const)
  t.test(`an inconclusive run names the time that it needs: ${text}`, async (t) => {
    const { report } = await runShape(shapeOf(text), 384099355, { step })
    t.equal(report.verdict, 'inconclusive')
    t.match(report.inconclusive.join('\n'), /--(within|job-interval) \d+s/)
  })

t.test('a dead letter that an earlier process has lost is not blamed for a mark', async (t) => {
  const shape = shapeOf('work=batched bug=marks-first tables=marks onFailure=retry-topic')
  const task = { shape, seed: 384099359, step: 'service-outage' }
  const { mistake, line, report } = await judgeShape(task)
  t.same([report?.verdict, mistake], ['violated', undefined], line)
})

t.test('the step rebalance alone says that it has tried no takeover', async (t) => {
  const untried = async (text: string) =>
    (await runShape(shapeOf(text), 0, { step: 'rebalance' })).report.untried.join()
  t.match(await untried('instances=2'), /--step takeover/)
  t.notMatch(await untried('instances=1'), /--step takeover/)
})

t.test('workers commit past a refused send, and the remedy says so', async (t) => {
  const shape = shapeOf('output=topic bug=commits-past')
  const { report, outcome } = await runShape(shape, 0, {
    step: 'crash-before-send',
    changed: (request) => ({
      ...request,
      scenario: { ...request.scenario, expect: [{ from: 'orders', to: 'invoices' }] },
    }),
  })
  const violations = report.findings.filter(({ severity }) => severity === 'violation')
  t.match(violations, [{ check: 'output-missing', count: outcome.lost, waited: { ms: 60_000 } }])
  t.match(JSON.stringify(violations[0]?.story), /refused with NOT_ENOUGH_REPLICAS/)
  t.match(violations[0]?.remedy, /no further than the oldest record/)
  t.equal(remedied(shape, violations).bug, 'none')
  t.equal(remedied({ ...shape, bug: 'repeats' }, violations).bug, 'repeats')
})

t.test('a step begins when a slow consumer has finished its input', async (t) => {
  const shape = shapeOf('output=topic slowness=100')
  const { report } = await runShape(shape, 0, { step: 'crash-after-send' })
  const stepMs = report.timeline.find(({ text }) => text.startsWith('step'))?.atMs ?? 0
  t.match(report.coverage, [{ state: 'met' }])
  // Two of three partitions get the first 20 records, and each record takes 2 s.
  t.ok(stepMs > 20_000, `${stepMs}`)
})

t.test('a step that cannot wait for the backlog is not met, and the report says so', async (t) => {
  const { report } = await runShape(shapeOf('input=http output=rows slowness=300'), 0, {
    step: 'crash-after-commit',
  })
  t.equal(report.verdict, 'inconclusive')
  t.match(report.coverage[0], { state: 'unmet', backlog: Number })
  t.match(report.inconclusive.join(), /--within 180s/)
})
