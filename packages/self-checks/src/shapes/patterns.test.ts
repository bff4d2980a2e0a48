// A trial makes the patterns that it needs in the input, and says so if it could not.
import { partitionOfKey } from '@actorlog/bytes'
import { type ApplicationReport, feedRecords, type RunRequest } from '@actorlog/chaos-run'
import t from 'tap'
import { runShape, type ShapeOptions } from './run-shape.ts'
import { shapeOfText } from './shape.ts'

t.setTimeout(600_000)

const PARTITIONS = 'a fetch with several partitions'
const VALUES = ['{"id":"o-{{n}}","amount":1}']

const run = (shape: string, options: ShapeOptions, seed = 1) =>
  runShape(shapeOfText(`brokers=1 work=polled prefetches=true ${shape}`), seed, options)

const having =
  (fields: RunRequest['scenario']) =>
  (request: RunRequest): RunRequest => ({
    ...request,
    scenario: { ...request.scenario, ...fields },
  })
const withPartitions = (partitions: number) => having({ topics: [{ name: 'orders', partitions }] })
const withFeed = (params: object) =>
  having({ workloads: [{ kind: 'feed', params: { topic: 'orders', ...params } }] })
const crashesOf = ({ spans }: ApplicationReport) =>
  spans.filter(({ label }) => label.startsWith('crash'))

for (const [shape, partitions] of [
  ['tables=plain', 3],
  ['output=api', 2],
  ['output=total', 3],
  ['output=topic', 3],
  ['instances=2', 3],
  ['topics=2 bugTopic=1', 3],
  ['slowness=100', 3],
] as const)
  t.test(`each run finds a commit of all ${partitions} partitions: ${shape}`, async (t) => {
    const options = { step: 'crash-after-commit', changed: withPartitions(partitions) }
    for (const seed of [1, 2]) {
      const { report, outcome } = await run(`${shape} bug=commits-all`, options, seed)
      t.ok(outcome.lost > 0)
      t.match(report.findings[0], { remedy: /commit only the offsets of the finished partition/ })
      // Each topic has a crash of its own.
      const firsts = crashesOf(report).slice(0, shape.startsWith('topics') ? 2 : 1)
      const times = report.findings[0]?.story.map(({ atMs }) => atMs)
      t.ok(
        firsts.some(({ fromMs }) => times?.includes(fromMs)),
        'at the first attempt',
      )
    }
    const { report } = await run(shape, options)
    t.same([report.verdict, report.untried], ['passed', []])
  })

for (const [shape, changed, untried] of [
  [
    'bug=none',
    withPartitions(1),
    [`${PARTITIONS}, since the application reads one partition of orders`],
  ],
  [
    'instances=2',
    withPartitions(2),
    [`${PARTITIONS}, since each instance reads one partition of orders`],
  ],
  [
    'bug=none',
    withFeed({ keys: 1, values: VALUES }),
    [`${PARTITIONS}, since all records of orders go to one partition`],
  ],
  [
    'bug=none',
    withFeed({ count: 400 }),
    ['a batch of several records', PARTITIONS].map((it) => `${it}, since the feed has a count`),
  ],
] as const)
  t.test(`a pass names ${untried[0]}`, async (t) => {
    const { report } = await run(shape, { step: 'deployment', changed })
    t.same([report.verdict, report.untried], ['passed', untried])
  })

t.test('a pass names two partitions that the application may have polled one by one', async (t) => {
  const options = { step: 'crash-after-commit', changed: withPartitions(2) }
  const { report, outcome } = await run('prefetches=false bug=commits-all', options)
  t.same([report.verdict, outcome.lost], ['passed', 0])
  t.match(report.untried, [
    /^a fetch with several partitions, since .* two partitions .* one by one/,
  ])
})

t.test('a fetch of two topics hides no doubt about the partitions of one', async (t) => {
  const changed = having({ topics: ['orders', 'refunds'].map((name) => ({ name, partitions: 2 })) })
  const shape = 'topics=2 prefetches=false bug=none'
  const { report } = await run(shape, { step: 'crash-after-commit', changed })
  t.equal(report.verdict, 'passed')
  t.match(report.untried.join(), /two partitions of orders one by one/)
})

/** Sends all records to one partition during the step that `from` names. */
function narrowFrom(from: string): Pick<ShapeOptions, 'told' | 'shown'> {
  let isNarrow = false
  const keyInFirstPartition = (key: string): string =>
    partitionOfKey(Buffer.from(key), 3) === 0 ? key : keyInFirstPartition(`${key}x`)
  return {
    told: (_, event) => {
      if (event.type === 'step') isNarrow = event.name === from
    },
    shown: {
      feedMaker: async (feed) => (n) =>
        feedRecords(feed, n, 0).map((it) =>
          isNarrow ? { ...it, key: keyInFirstPartition(it.key) } : it,
        ),
    },
  }
}

t.test('a trial that misses its pattern has three attempts, and is no pass', async (t) => {
  const { report } = await run('bug=none', {
    changed: (request) => ({ ...withFeed({ values: VALUES })(request), battery: 'quick' }),
    ...narrowFrom('deployment'),
  })
  t.same(
    [report.verdict, report.inconclusive[0]],
    ['inconclusive', `a deployment showed nothing: it never met ${PARTITIONS}`],
  )
  t.equal(report.spans.filter(({ label }) => /SIGTERM|deployment/.test(label)).length, 3)
})

t.test('an outage that misses its pattern has three attempts too', async (t) => {
  const step = 'service-outage'
  const changed = withFeed({ values: VALUES })
  const narrow = narrowFrom(step)
  let outages = 0
  const told: ShapeOptions['told'] = (atMs, event) => {
    narrow.told?.(atMs, event)
    if (event.type === 'fault' && event.text.endsWith('every service, for 3.0 s')) outages += 1
  }
  const { report } = await run('retries=1000', { step, changed, ...narrow, told })
  t.same([report.verdict, outages], ['inconclusive', 3])
})

t.test('an application does not rule out a pattern that was never stored for it', async (t) => {
  const step = 'crash-after-commit'
  const changed = withFeed({ values: VALUES })
  const { report } = await run('bug=commits-all', { step, changed, ...narrowFrom(step) })
  t.equal(report.verdict, 'inconclusive')
})

t.test('topics of one partition each give several partitions together', async (t) => {
  const topics = ['orders', 'refunds'].map((name) => ({ name, partitions: 1 }))
  const options = { step: 'crash-after-commit', changed: having({ topics }) }
  const { report } = await run('topics=2', options)
  t.same([report.verdict, report.untried], ['passed', []])
})

t.test('a slow service with many keys passes', async (t) => {
  const { report } = await run('slowness=50 work=single', {
    changed: (request) => ({
      ...withFeed({ keys: 200, values: VALUES })(request),
      battery: 'quick',
    }),
  })
  t.same([report.verdict, report.inconclusive], ['passed', []])
  t.match(report.untried, [/^several records of one key .* the keys of orders are too many/])
})

t.test('a batch has several records of a key, also if the feed has many keys', async (t) => {
  const changed = withFeed({ keys: 90, values: VALUES })
  const held = await run('bug=none', { step: 'crash-before-call', changed })
  t.same([held.report.verdict, held.report.untried], ['passed', []])
  t.ok(held.outcome.inputs > 3 * 90)
})

t.test('a crash leaves a batch half done', async (t) => {
  const { report } = await run('bug=none', { step: 'crash-after-call' })
  t.same([report.verdict, report.untried], ['passed', []])
  t.match(report.trials.at(-1), { name: 'a crash when a batch is half done', state: 'done' })
})
