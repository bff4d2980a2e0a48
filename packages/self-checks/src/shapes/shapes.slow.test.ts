// A few shapes in virtual time. `npm run shapes` judges many.
import t, { containing } from 'tap'
import { wrongBlame } from './blame.ts'
import { judgeShape, type ShapeTask } from './judge-shape.ts'
import { runShape } from './run-shape.ts'
import { shapeOf, shapeOfText, shapeText } from './shape.ts'
import { tableShapeOf } from './table-shapes.ts'

t.setTimeout(600_000)

const judged = (text: string, step?: ShapeTask['step']) =>
  judgeShape({ shape: shapeOfText(`brokers=1 ${text}`), seed: 0, step })

t.test('half of the shapes are sound, and the text of a shape gives it back', async (t) => {
  const shapes = Array.from({ length: 50 }, (_, seed) => [shapeOf(seed), tableShapeOf(seed)]).flat()
  t.equal(shapes.filter(({ bug }) => bug === 'none').length, 50)
  t.same(shapes.map(shapeText).map(shapeOfText), shapes)
})

t.test('a sound consumer with a database passes the whole battery', async (t) => {
  t.match(await judged('bug=none'), { mistake: undefined, report: { verdict: 'passed' } })
})

t.test('a mark that is committed before its row is a violation', async (t) => {
  const { mistake, report } = await judged('bug=marks-first kinds=2', 'crash-after-call')
  t.same([mistake, report?.verdict], [undefined, 'violated'])
  t.ok(report?.trials.some(({ name }) => name === 'a crash after call 8 of 8 (type paid)'))
})

t.test("the command that repeats crash-before-call meets each of an input's calls", async (t) => {
  const { mistake, report } = await judged('bug=marks-first', 'crash-before-call')
  t.same([mistake, report?.verdict], [undefined, 'violated'])
  t.ok(report?.trials.some(({ name }) => name.startsWith('a crash after call 4 of')))
})

for (const [shape, bug, step] of [
  ['input=http output=outbox connections=pooled', 'reads-by-counter', 'slow-connection'],
  ['connections=pooled', 'commits-past', 'crash-before-call'],
] as const) {
  t.test(`other work overtakes one slow call, which finds ${bug}`, async (t) => {
    for (const [planted, verdict] of [
      [bug, 'violated'],
      ['none', 'passed'],
    ])
      t.match(await judged(`${shape} bug=${planted}`, step), {
        mistake: undefined,
        report: { verdict },
      })
  })
}

for (const [shape, step, verdict] of [
  ['tables=status table=jobs bug=skips-unfinished', 'crash-after-call', 'violated'],
  ['tables=counter side=log_metrics bug=repeats', 'redelivery', 'violated'],
  ['tables=cache side=sessions', 'redelivery', 'passed'],
] as const)
  t.test(`the tables that a run finds give the true verdict: ${shape}`, async (t) => {
    const { mistake, report, line } = await judged(shape, step)
    t.same([mistake, report?.verdict], [undefined, verdict], line)
  })

for (const [name, shape, step] of [
  ['a doubled call is named by its request', 'input=http output=api bug=repeats', 'redelivery'],
  ['a relay need not connect before the feed', 'output=outbox layout=chain', 'crash-before-send'],
] as const)
  t.test(name, async (t) => {
    const { mistake, line } = await judged(shape, step)
    t.equal(mistake, undefined, line)
  })

t.test('the judge refuses a violation with any part of its blame changed', async (t) => {
  const shape = shapeOfText('brokers=1 tables=plain bug=repeats')
  const { report, outcome } = await runShape(shape, 0, { step: 'redelivery' })
  const finding = report.findings.find(({ check }) => check === 'output-duplicated')
  if (finding === undefined) return void t.fail('no row was doubled')
  t.equal(wrongBlame(shape, outcome, finding), undefined)
  for (const [change, complaint] of [
    [{ blame: 'library' }, /blames the library$/],
    [{ application: 'front' }, /blames front$/],
    [{ table: 'others' }, /nothing is doubled in others$/],
    [{ check: 'output-missing' }, /nothing is lost in payments$/],
    [{ check: 'consumer-stalled' }, /no process stood still$/],
    [{ count: outcome.doubled + 1 }, /counts \d+ of \d+ inputs$/],
    [{ inputs: ['key "orders-10001"'] }, /which is not doubled$/],
    [{ cause: 'commit-first' }, /has the remedy for commit-first$/],
  ] as const)
    t.match(wrongBlame(shape, outcome, { ...finding, ...change }), complaint)
})

t.test('an outage lasts for 30 s, unless the application exits', async (t) => {
  const outageOf = async (text: string) =>
    (await judged(text, 'service-outage')).details.find((line) => line.includes('long outage'))
  t.match(await outageOf('retries=1000'), /lasted 30\.0 s$/)
  t.match(await outageOf('retries=4'), containing('until the application exited'))
})
