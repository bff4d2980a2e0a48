// Services on `actorlog/actors`, sound and with a planted bug.
import t, { type Test } from 'tap'
import { judgeShape } from './judge-shape.ts'
import { libraryShapeOf } from './library-shapes.ts'
import { runShape } from './run-shape.ts'
import { shapeOfText, shapeText } from './shape.ts'

t.setTimeout(900_000)

const API = 'output=api connections=each'

async function judged(t: Test, text: string, step: string) {
  const shape = shapeOfText(`brokers=1 ${text}`)
  const { mistake, report, line } = await judgeShape({ shape, seed: 2, step })
  t.equal(mistake, undefined, line)
  return report
}

t.test('seeds draw each part of the library, and each bug', async (t) => {
  const shapes = Array.from({ length: 100 }, (_, seed) => libraryShapeOf(seed))
  t.equal(new Set(shapes.map(({ library }) => library)).size, 4)
  t.equal(new Set(shapes.map(({ bug }) => bug)).size, 5)
  t.same(shapes.map(shapeText).map(shapeOfText), shapes)
})

// A message that has waited through the slow start makes an entity measure its clock, with acks=1.
for (const shape of [
  'entity startMs=2000',
  'entity input=http',
  'processor sharesKeys=true',
  'durable',
])
  t.test(`only the service's own topics are fed and judged: ${shape}`, async (t) => {
    const report = await judged(t, `output=topic library=${shape}`, 'crash-after-transaction')
    const topics = shape.includes('http') ? ['invoices'] : ['invoices', 'orders']
    t.match(report, { verdict: 'passed', findings: [], unfollowed: [], topics })
  })

for (const shape of ['entity', 'workflow', 'workflow input=http'])
  t.test(`a call needs its idempotency key: ${shape}`, async (t) => {
    const step = 'crash-after-call'
    t.match(await judged(t, `${API} library=${shape}`, step), { verdict: 'passed' })
    t.match(await judged(t, `${API} library=${shape} bug=repeats`, step), {
      verdict: 'violated',
      findings: [{ check: 'output-duplicated', remedy: /Idempotency-Key/ }],
    })
  })

t.test('a handler that does not await its call loses the input', async (t) => {
  const report = await judged(t, `${API} library=entity bug=early`, 'crash-before-call')
  t.match(report?.findings[0], { check: 'output-missing', remedy: /await the call there/ })
})

t.test('a request whose work was stored is lost in the crash after its timer', async (t) => {
  const shape = shapeOfText(`${API} input=http library=workflow workMs=2000 bug=early`)
  const { report } = await runShape(shape, 270114039, { step: 'crash-before-call' })
  t.match(report.findings, [{ check: 'request-lost', cause: 'answer-first' }])
})

t.test('the coordinator of a processor is restarted', async (t) => {
  const report = await judged(t, 'output=topic library=processor', 'coordinator-restart')
  t.equal(report?.verdict, 'passed')
})

t.test('a plain consumer of a journal is checked, and the journal is not fed', async (t) => {
  const step = 'crash-after-commit'
  t.match(await judged(t, 'output=topic library=journal', step), { verdict: 'passed' })
  const hanging = shapeOfText('brokers=1 output=topic library=durable listens=true bug=hangs')
  t.match((await runShape(hanging, 2, { step })).report, {
    verdict: 'inconclusive',
    inconclusive: [/did not catch up: \d+ records unread/],
  })
})

for (const [shape, summary] of [
  ['entity', /of the entity 'customer' stayed blocked for 60.0 s .*no such tariff/],
  ['workflow', /of the workflow 'billing' stayed blocked for 60.0 s .*no such tariff/],
  ['processor', /of the processor 'intake' stayed blocked for 60.0 s/],
  ['entity onFailure=dead-letter', /went to the dead letters .*no such tariff/],
  ['processor onFailure=dead-letter', /went to the dead letters .*no such tariff/],
  ['workflow onFailure=dead-letter', /runs? of the workflow 'billing' failed .*no such tariff/],
] as const)
  t.test(
    `a handler that always fails for some inputs is the only violation: ${shape}`,
    async (t) => {
      const report = await judged(t, `${API} bug=throws library=${shape}`, 'crash-after-commit')
      const violations = report?.findings.filter(({ severity }) => severity === 'violation')
      t.match(violations, [{ check: 'handler-failed', summary }])
    },
  )

for (const library of ['entity', 'workflow'])
  t.test(
    `what is given up in an outage is a violation, until it is accepted: ${library}`,
    async (t) => {
      const shape = shapeOfText(
        `brokers=1 ${API} onFailure=dead-letter retries=2 library=${library}`,
      )
      const { mistake, line, report } = await judgeShape({ shape, seed: 2, step: 'service-outage' })
      t.equal(mistake, undefined, line)
      t.match(line, /: violated in .*: ACCEPTING handler-failed: .*: passed in/)
      t.match(report?.findings, [
        {
          check: 'handler-failed',
          isAccepted: true,
          remedy: /correct the handler.*raise 'attempts'/,
        },
      ])
      t.same([...new Set(report?.coverage.map(({ to }) => to))], ['the receiver'])
    },
  )

t.test('the first output is awaited while a run sleeps', async (t) => {
  const report = await judged(t, `${API} library=workflow workMs=15000`, 'crash-after-commit')
  t.equal(report?.verdict, 'passed')
})

t.test('an output that comes during a slow look is awaited', async (t) => {
  const shape = shapeOfText(`brokers=1 ${API} library=workflow workMs=12000`)
  const { report } = await runShape(shape, 2, { step: 'crash-after-commit', readMs: 9000 })
  t.match(report.ledger, [{ to: ['the receiver'], fates: { delivered: Number } }])
})

t.test('the errors of a take-over need no wait for a further one', async (t) => {
  const report = await judged(t, 'output=topic library=entity', 'record-errors')
  t.ok((report?.durationMs ?? Infinity) < 30_000)
})
