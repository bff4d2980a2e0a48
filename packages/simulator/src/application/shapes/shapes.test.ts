// A few shapes in virtual time. `npm run shapes` judges many.
import t, { containing } from 'tap'
import { judgeShape, type ShapeTask } from './judge-shape.ts'
import { shapeOf, shapeOfText, shapeText } from './shape.ts'

t.setTimeout(600_000)

const judged = (text: string, step?: ShapeTask['step']) =>
  judgeShape({ shape: shapeOfText(`brokers=1 ${text}`), seed: 0, step })

t.test('half of the shapes are sound, and the text of a shape gives it back', async (t) => {
  const shapes = Array.from({ length: 100 }, (_, seed) => shapeOf(seed))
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

t.test('an outage lasts for 30 s, unless the application exits', async (t) => {
  const outageOf = async (text: string) =>
    (await judged(text, 'service-outage')).details.find((line) => line.includes('long outage'))
  t.match(await outageOf('retries=1000'), /lasted 30\.0 s$/)
  t.match(await outageOf('retries=4'), containing('until the application exited'))
})
