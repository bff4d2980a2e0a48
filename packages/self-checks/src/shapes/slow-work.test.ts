// The faults against applications that take their time: a slow consumer, a batch, and a worker behind an inbox.
import t from 'tap'
import { remedied } from './remedied.ts'
import { runShape } from './run-shape.ts'
import { shapeOfText } from './shape.ts'

t.setTimeout(600_000)

const run = (shape: string, step: string) =>
  runShape(shapeOfText(`brokers=1 ${shape}`), 0, { step })

t.test('a batch every 10 s has one call for an input, and each outage meets it', async (t) => {
  const { report } = await run('tables=plain flushMs=10000', 'service-outage')
  t.match(report, { verdict: 'passed', plan: { calls: [{ count: 1 }] } })
  const cuts = report.spans.filter(({ kind }) => kind === 'cut-service')
  t.equal(cuts.length, 2, 'none had to be repeated')
})

t.test(
  'the calls of a slow consumer are counted and hit, although they are 1.5 s late',
  async (t) => {
    const { report, outcome } = await run(
      'tables=marks workMs=1500 bug=marks-first',
      'crash-after-call',
    )
    t.match(report, { verdict: 'violated', plan: { calls: [{ count: 2 }] } })
    t.equal(outcome.lost, 1)
  },
)

t.test('a crash meets a worker between its mark and its row', async (t) => {
  const { report, outcome } = await run(
    'tables=inbox workMs=1500 bug=job-first',
    'crash-during-work',
  )
  const [fetchedMs = 0, killedMs = 0] = [/^fetched/, /killed/].map(
    (text) => report.findings[0]?.story.find((each) => text.test(each.text))?.atMs,
  )
  t.same([report.verdict, outcome.lost > 0], ['violated', true])
  t.ok(killedMs - fetchedMs > 500, 'the worker had polled by then')
})

t.test('each group of a process gets the errors of a group', async (t) => {
  const { report } = await run('output=topic listens=true bug=stops', 'group-errors')
  t.match(report.findings[0], { check: 'consumer-stalled', severity: 'violation' })
  t.equal(report.errors.filter(({ api }) => api === 'OffsetFetch').length, 2)
})

t.test('a batch that is dropped in the rebalance after a crash has met that crash', async (t) => {
  const shape = shapeOfText('brokers=1 instances=2 bug=commits-buffered tables=plain flushMs=10000')
  const { report } = await runShape(shape, 270114031)
  const causes = report.findings.map(({ cause }) => cause)
  t.same([causes.includes('commit-first'), causes.includes('dropped')], [true, false])
  t.notMatch(report.findings.map(({ summary }) => summary).join(), /met no fault/)
})

t.test('the remedy for a total that was committed too early cures the model', async (t) => {
  const shape = shapeOfText(
    'brokers=1 output=total connections=pooled work=batched instances=2 retries=4 prefetches=true bug=early',
  )
  const { report } = await runShape(shape, 270114113)
  t.match(report.findings[0], { remedy: /commit the offset, or answer the request, only after/ })
  t.equal(remedied(shape, report.findings).bug, 'none')
})
