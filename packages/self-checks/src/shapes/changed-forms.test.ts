// No name and no form of a dead letter lets a loss pass, or gets a sound service violated.
import t from 'tap'
import { changedFormsOf } from './changed-forms.ts'
import { judgeShape } from './judge-shape.ts'
import { shapeOfText } from './shape.ts'

t.setTimeout(600_000)

t.test('seeds draw each change', async (t) => {
  const shape = shapeOfText('tables=plain onFailure=dead-letter')
  const forms = Array.from({ length: 30 }, (_, seed) => changedFormsOf(shape, seed)).flat()
  t.equal(new Set(forms.map(({ letters }) => letters)).size, 6)
  t.equal(new Set(forms.map(({ names }) => names)).size, 3)
})

for (const [text, verdict, name, role] of [
  ['tables=plain bug=logs-id names=misleading', 'violated', 'orders.dlq', 'notice'],
  ['tables=plain bug=logs-id names=misleading letters=table', 'violated', 'dead_letters', 'notice'],
  [
    'tables=counter onFailure=dead-letter letters=columns',
    'passed',
    'dead_letters',
    'dead-letters',
  ],
  ['tables=plain onFailure=dead-letter letters=encoded', 'passed', 'shop.other', 'dead-letters'],
  ['tables=counter onFailure=retry-topic names=other', 'passed', 'Bestellung.nochmal', 'retry'],
  [
    'tables=plain onFailure=dead-letter bug=never-reconnects letters=table',
    'violated',
    'dead_letters',
    'dead-letters',
  ],
  [
    'tables=plain topics=2 bugTopic=1 onFailure=dead-letter bug=rejects-topic letters=table',
    'inconclusive',
    'dead_letters',
    'dead-letters',
  ],
] as const)
  t.test(`${text} is ${verdict}`, async (t) => {
    const shape = shapeOfText(`brokers=1 ${text}`)
    const { mistake, report, line } = await judgeShape({ shape, seed: 1, step: 'statement-error' })
    const found = report?.roles.find((each) => each.name === name)?.role
    t.same([mistake, report?.verdict, found], [undefined, verdict, role], line)
  })
