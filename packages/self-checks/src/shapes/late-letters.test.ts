// Dead letters that only an outage brings about get their sends refused too.
import t from 'tap'
import { judgeShape } from './judge-shape.ts'
import { shapeOfText } from './shape.ts'

t.setTimeout(600_000)

for (const text of [
  'tables=plain onFailure=dead-letter letters=encoded',
  'tables=counter onFailure=retry-topic',
])
  t.test(`${text} passes with one refusal`, async (t) => {
    const shape = shapeOfText(`brokers=1 ${text}`)
    const { mistake, report, line } = await judgeShape({ shape, seed: 1, step: 'service-outage' })
    const letters = report?.roles.find(({ role }) => role === 'dead-letters')?.name
    const refusals = report?.spans.filter(({ text }) => text.startsWith('refusal'))
    t.same([mistake, report?.verdict], [undefined, 'passed'], line)
    t.same(
      refusals?.map(({ text }) => text.includes(`"${letters}"`)),
      [true],
    )
  })
