// Each way of writing tables, sound and with its bug, under the step that shows that bug.
import t from 'tap'
import { judgeShape } from './judge-shape.ts'
import { shapeOfText } from './shape.ts'

t.setTimeout(1_800_000)

for (const [shape, bug, step] of [
  ['tables=plain workMs=1500', 'early', 'crash-after-commit'],
  ['tables=plain table=pending_orders flushMs=10000', 'commits-buffered', 'crash-after-commit'],
  ['tables=inbox table=jobs side=received workMs=330', 'job-first', 'crash-during-work'],
  ['tables=plain', 'wipes', 'crash-after-commit'],
  ['tables=plain wipe=some', 'wipes', 'deployment'],
  ['tables=plain wipe=drop', 'wipes', 'redelivery'],
  ['tables=status input=http layout=chain', 'skips-unfinished', 'crash-after-call'],
  ['tables=transfer table=versions side=locks', 'half-transfer', 'crash-after-call'],
  ['tables=log side=shop_consumerlog', 'swallows', 'service-outage'],
  ['tables=counter side=stats column=deliveries adds=amount', 'marks-first', 'crash-after-call'],
  [
    'tables=plain output=outbox side=messages deletes=true',
    'marks-before-send',
    'crash-before-send',
  ],
] as const)
  t.test(`${shape} passes, and is blamed for ${bug}`, async (t) => {
    for (const [planted, verdict] of [
      ['none', 'passed'],
      [bug, 'violated'],
    ]) {
      const task = { shape: shapeOfText(`brokers=1 ${shape} bug=${planted}`), seed: 0, step }
      const { mistake, report, line } = await judgeShape(task)
      t.same([mistake, report?.verdict], [undefined, verdict], line)
    }
  })
