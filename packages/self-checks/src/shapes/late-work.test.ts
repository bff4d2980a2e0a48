// Work that no commit covers: that of a polling worker, of a consumer without commits, and behind a request.
import t from 'tap'
import { judgeShape } from './judge-shape.ts'
import { shapeOfText } from './shape.ts'

t.setTimeout(600_000)

const WORKER = 'tables=inbox bug=job-first'
const AT_END = 'offsets=stored hasGroup=false bug=starts-at-end'

for (const [name, text, step, seed] of [
  ['the calls of a worker are tried', `${WORKER} pollMs=500`, 'crash-after-call', 0],
  ['also if it polls seldom', `${WORKER} pollMs=3000`, 'crash-after-call', 0],
  [
    'a relay that has nothing left to send is judged',
    'output=outbox layout=chain bug=marks-before-send',
    'crash-after-call',
    0,
  ],
  ['a sound worker passes', 'tables=inbox pollMs=3000', 'crash-after-call', 0],
  [
    'a total lacks a request that was skipped at the start',
    `${AT_END} output=total input=http`,
    'crash-during-work',
    1,
  ],
  ['a start at the end explains a missing row', AT_END, 'crash-before-call', 0],
  [
    'records that a restart would bring back are not lost',
    'offsets=stored bug=swallows',
    'service-outage',
    0,
  ],
] as const)
  t.test(name, async (t) => {
    const { mistake, line } = await judgeShape({
      shape: shapeOfText(`brokers=1 ${text}`),
      seed,
      step,
    })
    t.equal(mistake, undefined, line)
  })
