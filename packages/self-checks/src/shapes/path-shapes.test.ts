// Bugs that are on one path only, or that show at one kind of moment, each beside its sound twin.
import t from 'tap'
import { judgeShape } from './judge-shape.ts'
import { pathShapeOf } from './path-shapes.ts'
import { shapeOfText, shapeText } from './shape.ts'

t.setTimeout(600_000)

const judged = (text: string, step?: string) =>
  judgeShape({ shape: shapeOfText(`brokers=1 ${text}`), seed: 1, step })

t.test('seeds draw each bug, on each topic', async (t) => {
  const shapes = Array.from({ length: 400 }, (_, seed) => pathShapeOf(seed, true))
  const buggy = shapes.filter(({ bug }) => bug !== 'none')
  t.equal(buggy.length, 200)
  t.equal(new Set(buggy.map(({ bug }) => bug)).size, 12)
  t.same([...new Set(buggy.map(({ bugTopic }) => bugTopic))].sort(), [0, 1, 2])
  t.same(shapes.map(shapeText).map(shapeOfText), shapes)
})

for (const [step, shape, bug] of [
  ['statement-error', 'tables=marks topics=2 bugTopic=1', 'bug=swallows-sql-error'],
  ['duplicate-event', 'topics=2', 'offsets=stored bug=marks-offsets'],
  ['duplicate-event', 'output=total', 'offsets=stored bug=marks-offsets'],
] as const)
  t.test(`${step} finds ${bug} with ${shape}`, async (t) => {
    for (const [planted, verdict] of [
      [bug, 'violated'],
      ['bug=none', 'passed'],
    ]) {
      const { mistake, report, line } = await judged(`${shape} ${planted}`, step)
      t.same([mistake, report?.verdict], [undefined, verdict], line)
    }
  })

for (const output of ['rows', 'total'])
  t.test(`unless the user asks, a doubled event is a note: ${output}`, async (t) => {
    const { mistake, report, line } = await judged(`output=${output} offsets=stored`)
    t.same([mistake, report?.verdict], [undefined, 'passed'], line)
    t.match(
      report?.findings.find(({ check }) => check === 'event-repeated'),
      { severity: 'note', cause: 'fed-twice' },
    )
  })

t.test('a consumer that exits at the duplicate fails only if the user asks', async (t) => {
  const { report } = await judged('onDuplicate=exit')
  t.equal(report?.verdict, 'passed')
  t.match(
    report?.findings.find(({ check }) => check === 'event-repeated'),
    { severity: 'note', summary: /did not get past/ },
  )
  t.equal((await judged('onDuplicate=exit', 'duplicate-event')).report?.verdict, 'violated')
})

t.test('a request that its own consumer has lost was not answered too early', async (t) => {
  const { mistake, report } = await judged('input=http bug=marks-first', 'crash-after-call')
  t.same([mistake, report?.verdict], [undefined, 'violated'])
})
