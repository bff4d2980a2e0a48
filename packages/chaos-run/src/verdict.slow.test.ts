// Correct applications of many shapes are not accused, and buggy ones do not pass: each in a model of a whole run.

import { compileScenario, readScenario, type Scenario } from '@actorlog/chaos/scenario'
import t, { containing } from 'tap'
import { committedUnfetched } from './checks/committed-unfetched.ts'
import { byCause } from './checks/explain-output.ts'
import { knownBugOf, withLibraryCause } from './checks/known-bugs.ts'
import { outputDuplicated } from './checks/output-duplicated.ts'
import { type Handler, modelRun, type Work } from './fixtures/model-run.ts'
import {
  ApplicationHistory,
  batteryFeeds,
  explainCommand,
  fedCount,
  hasFinding,
  inputStories,
  judge,
  policyOf,
  printedId,
  reportHtml,
  reportLines,
  reportOf,
  suspectsLoss,
  withAbortedRecords,
} from './index.ts'
import { fileTrials } from './run/phases/fault-outcomes.ts'

t.setTimeout(300_000)

const toOut: Scenario = { expect: [{ from: 'in', to: 'out' }] }
const feeding = (params: object): Scenario => ({
  workloads: [{ kind: 'feed', params: { topic: 'in', ...params } }],
})
const stated = (scenario: Scenario, handle: Handler) => modelRun(scenario, handle).report
const battery = (handle: Handler, scenario: Scenario = {}) =>
  modelRun(scenario, handle, { isBattery: true }).report
const isCrashDue = ({ n, delivery }: Work) => n % 60 === 0 && delivery === 1

/** Does the work, is sometimes killed, and commits. */
const correct =
  (work: (it: Work) => unknown = (it) => it.send('out')): Handler =>
  (it) => {
    work(it)
    if (isCrashDue(it)) return 'crash'
    return void it.commit()
  }
const commitsFirst =
  (work: (it: Work) => unknown = (it) => it.send('out')): Handler =>
  (it) => {
    it.commit()
    return isCrashDue(it) ? 'crash' : void work(it)
  }

const traceable: Record<string, (it: Work) => unknown> = {
  'the same key': (it) => it.send('out'),
  'another key': (it) => it.send('out', 'customer', JSON.stringify({ order: { ref: it.key } })),
  'a changed id': (it) => it.send('out', `invoice/${it.key}`, 'v'),
  'fan-out': (it) => ['out', 'audit', 'out'].map((topic) => it.send(topic)),
  'a dead-letter topic': (it) => it.send(it.n % 25 === 0 ? 'dead' : 'out'),
  'two routes': (it) => it.send(it.n % 2 === 0 ? 'even' : 'odd'),
  'an outbox': (it) => it.later(1_000, () => it.send('out')),
  'slow work': (it) => [it.spend(500), it.send('out')],
}
for (const [shape, work] of Object.entries(traceable))
  t.test(`the battery follows ${shape}`, async (t) => {
    t.match(battery(correct(work)), { verdict: 'passed' })
    // The slow consumer reaches only its first crash.
    t.match(battery(commitsFirst(work), { time: shape === 'slow work' ? '11s' : '40s' }), {
      verdict: 'violated',
      findings: Array(shape === 'fan-out' ? 2 : 1).fill({
        check: 'output-missing',
        record: { label: 'key "in-60"' },
        remedy: /committed before/,
      }),
    })
  })

const untraceable: Record<string, readonly [(it: Work) => unknown, RegExp]> = {
  'rejects everything': [() => {}, /wrote to no topic/],
  'dead-letters everything': [(it) => it.send('in.DLT'), /reached only in.DLT/],
  filters: [(it) => Number(it.fields['amount']) >= 500 && it.send('out'), /filters.*value.amount/],
  'filters just where it is killed, and elsewhere': [
    (it) => it.n % 20 === 0 || it.send('out'),
    /filters/,
  ],
  aggregates: [(it) => it.n % 10 === 0 && it.send('totals', 'all', `{"count":${it.n}}`), /no id/],
  'retries later': [
    (it) => (it.n % 20 === 1 ? it.later(5_000, () => it.send('out')) : it.send('out')),
    /ordered/,
  ],
}
for (const [shape, [work, reason]] of Object.entries(untraceable))
  t.test(`an application that ${shape} gets a file that would decide`, async (t) => {
    const report = battery(correct(work))
    t.match(report, { verdict: 'inconclusive', inconclusive: [reason] })
    t.ok(compileScenario(readScenario(report.scenario ?? '')).expect?.length)
    t.match(reportLines(report).join('\n'), containing(String(report.scenario)))
    t.not(battery(commitsFirst(work)).verdict, 'passed')
  })

t.test('an aggregate beside the output is named as not checked', async (t) => {
  const work = (it: Work) => [it.send('out'), it.send('totals', 'all', '1')]
  const { verdict, unchecked } = battery(correct(work))
  t.same([verdict, unchecked[0]], ['passed', 'totals, which has no id of the input'])
  t.equal(battery(commitsFirst(work), { time: '40s' }).verdict, 'violated')
})

t.test('the suggested file decides', async (t) => {
  const shapes: ((it: Work) => unknown)[] = [
    (it) => Number(it.fields['amount']) >= 100 && it.send('out'),
    (it) => it.send(it.n % 25 === 0 ? 'dead' : 'out'),
    (it) => it.send('out', 'customer', JSON.stringify({ order: it.key })),
  ]
  for (const work of shapes) {
    const { verdict, scenario = '' } = stated(toOut, correct(work))
    t.equal(verdict, 'inconclusive')
    t.equal(stated(readScenario(scenario), correct(work)).verdict, 'passed', scenario)
    t.equal(stated(readScenario(scenario), commitsFirst(work)).verdict, 'violated')
  }
})

t.test('the suggested file allows the order that the application has shown', async (t) => {
  const late = correct((it) =>
    it.n % 20 === 1 ? it.later(5_000, () => it.send('out')) : it.send('out'),
  )
  const { scenario = '' } = battery(late, { time: '8s' })
  t.match(scenario, /# The application changed the order/)
  t.equal(stated({ ...readScenario(scenario), time: '8s' }, late).verdict, 'passed')
})

t.test('an application that finishes no record is quoted', async (t) => {
  const { evidence } = modelRun({ time: '1s', heal: { within: '5s' } }, () => 'again', {
    isBattery: true,
  })
  evidence.history.lines.add({ atMs: 0, instance: 1, text: 'unknown topic' })
  t.match(judge({ ...evidence }).inconclusive, [/wrote to no topic/, /was: unknown topic/])
})

t.test('no fault is blamed for what fails without one', async (t) => {
  t.match(
    stated(
      toOut,
      commitsFirst(() => {}),
    ),
    { verdict: 'inconclusive', inconclusive: [/may reject the made-up/] },
  )
  const { findings } = stated(
    toOut,
    commitsFirst((it) => it.n % 3 === 0 || it.send('out')),
  )
  t.match(findings, [{ summary: /met no fault/, remedy: /where/ }])
  t.equal(findings.length, 1)
})

t.test('faults may end early at a likely loss, but only silence makes it a finding', async (t) => {
  const asked = (scenario: Scenario, handle: Handler, earlierMs = 0) => {
    const { evidence } = modelRun(scenario, handle)
    const then = { ...evidence, endMs: evidence.endMs - earlierMs }
    return [suspectsLoss(then), hasFinding(then)]
  }
  t.same(asked(toOut, commitsFirst()), [false, true])
  t.same(asked(toOut, commitsFirst(), 10_000), [true, false])
  const filters = commitsFirst((it) => it.n % 3 === 0 || it.send('out'))
  t.same(asked(toOut, filters, 10_000), [false, false])
  t.same(asked({ expect: [{ from: 'in', to: 'out', delivery: 'exactly-once' }] }, correct()), [
    false,
    true,
  ])
})

t.test(
  'a record that is marked as done before its output is told from an early commit',
  async (t) => {
    const report = stated(toOut, (it) => {
      if (isCrashDue(it)) return 'crash'
      if (it.delivery === 1) it.send('out')
      return void it.commit()
    })
    t.match(report.findings, [{ count: 3, remedy: /marked as done/ }])
  },
)

t.test('output is awaited for all of its time, and no longer', async (t) => {
  const late = (ms: number) =>
    correct((it) => (it.n === 199 ? it.later(ms, () => it.send('out')) : it.send('out')))
  const within = (time: '10s' | '2m'): Scenario => ({
    expect: [{ from: 'in', to: 'out', within: time }],
  })
  t.equal(stated(toOut, late(58_000)).verdict, 'passed')
  t.equal(battery(correct((it) => it.later(15_000, () => it.send('out')))).verdict, 'passed')
  t.equal(stated(toOut, late(100_000)).verdict, 'violated')
  t.equal(stated(within('2m'), late(100_000)).verdict, 'passed')
  t.match(stated(within('10s'), late(55_000)), { verdict: 'violated', durationMs: /^[34]\d{4}$/ })
})

t.test('a poison record and a livelock are named; slow work is neither', async (t) => {
  const poisoned =
    (outcome: 'again' | 'hang'): Handler =>
    (it) =>
      it.n === 50 ? outcome : correct()(it)
  const record = { label: 'key "in-50"', offset: 49 }
  for (const scenario of [toOut, {}]) {
    t.match(stated(scenario, poisoned('again')).findings, [
      { check: 'consumer-livelocked', record, remedy: /dead-letter/ },
    ])
    t.match(stated(scenario, poisoned('hang')).findings, [{ check: 'consumer-stalled', record }])
  }
  const batchTooLong = stated(toOut, (it) => {
    it.send('out')
    if (it.n < 50) return void it.commit()
    it.spend(120)
    return it.n === 201 ? 'again' : undefined
  })
  t.match(batchTooLong.findings, [
    { check: 'consumer-livelocked', record, remedy: /max.poll/ },
    { check: 'output-repeated', severity: 'note' },
  ])
  const tooSlow = stated(
    toOut,
    correct((it) => [it.spend(5_000), it.send('out')]),
  )
  t.match(tooSlow, { verdict: 'inconclusive', scenario: /within: 180s/ })
  t.match(tooSlow.inconclusive.at(-1), /finished 0.\d+ records a second, and is fed 10/)
  t.match(
    battery(() => 'again'),
    { verdict: 'inconclusive' },
  )
})

t.test('a consumer that hangs is awaited until what it has fetched has had its time', async (t) => {
  const { report } = modelRun({ ...toOut, time: '30s' }, (it) => {
    if (it.n === 60) return 'hang'
    it.later(200, () => it.send('out'))
    return void (it.n % 20 === 0 && it.later(300, () => it.commit()))
  })
  t.match(report.findings, [{ check: 'consumer-stalled', record: { offset: 59 } }])
})

t.test('a consumer that waits to be let into its group has not stalled', async (t) => {
  const { evidence } = modelRun(toOut, (it) => (it.n === 50 ? 'hang' : correct()(it)))
  evidence.history.observe({ type: 'joining', request: 0 })
  t.equal(judge({ ...evidence }).verdict, 'inconclusive')
})

t.test('rare commits, none at all, and losses by design are allowed', async (t) => {
  t.equal(
    stated(toOut, (it) => void [it.send('out'), it.n % 70 === 0 && it.commit()]).verdict,
    'passed',
  )
  t.equal(stated(toOut, (it) => void it.send('out')).verdict, 'passed')
  const atMostOnce: Scenario = { expect: [{ from: 'in', to: 'out', delivery: 'at-most-once' }] }
  t.equal(stated(atMostOnce, commitsFirst()).verdict, 'passed')
  t.match(stated(atMostOnce, correct()).findings, [{ check: 'output-duplicated' }])
})

t.test(
  'odd records may be skipped or dead-lettered, and the last ones left uncommitted',
  async (t) => {
    const values = [...Array(30).fill('{"id":"{{key}}","n":{{n}}}'), 'not json']
    t.equal(
      battery(
        correct((it) => it.send(it.n > 0 ? 'out' : 'other')),
        feeding({ values }),
      ).verdict,
      'passed',
    )
    const byId: Scenario = {
      ...feeding({ values }),
      expect: [{ from: 'in', to: 'out', by: 'value.id' }],
    }
    t.match(stated(byId, correct()).unchecked, [
      '6 records of in without value.id',
      /^the order of a key, since no key was fed twice; write ordered: key/,
      /^two instances/,
    ])
    const early: Scenario = {
      expect: [{ from: 'in', to: 'out', where: { 'value.n': { max: 150 } } }],
    }
    t.equal(stated(early, (it) => (it.n > 150 ? undefined : correct()(it))).verdict, 'passed')
    const throwing = stated(feeding({ values }), (it) => (it.n > 0 ? correct()(it) : 'again'))
    t.match(throwing.findings, [{ record: { label: 'key "in-31"' }, remedy: /dead-letter/ }])
  },
)

t.test('transactions that double their output do not pass the battery', async (t) => {
  const doubling =
    (hasOffsets: boolean): Handler =>
    (it) => {
      it.send('out', it.key, it.value, true)
      return isCrashDue(it) ? 'crash' : void it.commit(hasOffsets)
    }
  t.match(battery(doubling(true)), {
    verdict: 'violated',
    findings: [{ check: 'output-duplicated' }],
  })
  t.match(battery(doubling(false)), {
    verdict: 'inconclusive',
    inconclusive: [/outside the transaction/],
  })
})

t.test('the battery feeds no topic that the application or its framework writes', async (t) => {
  const history = new ApplicationHistory({ now: () => 0 })
  const topics = [
    'in',
    'deadlines',
    'in.retry',
    'app-by-id-repartition',
    'repartition__app--in--id',
  ]
  const positions = topics.map((topic) => ({ topic, partition: 0, offset: 0 }))
  history.observe({ type: 'fetch', request: 1, positions })
  t.same(
    batteryFeeds(history, []).map(({ params }) => params),
    [{ topic: 'in' }, { topic: 'deadlines' }],
  )
})

t.test(
  'the battery aborts input only for offsets in transactions, and says what it left out',
  async (t) => {
    const fed = (isTransactional: boolean): Scenario => {
      const { history } = modelRun({ time: '1s' }, (it) => void it.commit(isTransactional)).evidence
      return { workloads: withAbortedRecords(history, batteryFeeds(history, [])) }
    }
    t.same(fed(false), feeding({}))
    const exact: Handler = (it) => void [it.send('out', it.key, it.value, true), it.commit(true)]
    t.match(modelRun(fed(true), exact, { isBattery: true, readsAborted: true }).report.findings, [
      { check: 'aborted-delivered' },
    ])
    t.match(
      battery(exact, fed(true)).unchecked.join('\n'),
      /^duplicate, tombstone, malformed .*\ntwo instances/m,
    )
    t.match(stated({ expect: [{ to: 'out' }] }, correct()).unchecked, [
      /what becomes of in/,
      /^two instances/,
    ])
  },
)

t.test("a feed's extra records need no output, and aborted ones must have none", async (t) => {
  const every = { duplicate: 7, aborted: 11, tombstone: 13, malformed: 17 }
  const scenario: Scenario = {
    ...feeding({ every }),
    expect: [{ from: 'in', to: 'out', delivery: 'exactly-once' }],
  }
  const application = (remembers: boolean): Handler => {
    const seen = new Set<number>()
    return (it) => {
      if (it.value === null || (it.n > 0 && !(remembers && seen.has(it.n)))) it.send('out')
      seen.add(it.n)
      return void it.commit()
    }
  }
  const { report, evidence } = modelRun(scenario, application(true))
  t.equal(report.verdict, 'passed')
  t.equal(fedCount(evidence), 201)
  t.match(stated(scenario, application(false)).findings, [
    { count: 28, remedy: /input has the record twice/ },
  ])
  t.match(modelRun(scenario, application(true), { readsAborted: true }).report.findings, [
    { check: 'aborted-delivered', count: 18, remedy: /read_committed/ },
  ])
})

t.test(
  'ids that repeat prove nothing, and long ones are compared by all their digits',
  async (t) => {
    const byId: Scenario = { expect: [{ from: 'in', to: 'out', by: 'value.id' }] }
    t.match(stated({ ...byId, ...feeding({ keys: 3 }) }, commitsFirst()).inconclusive, [
      /only 3 different ids/,
    ])
    const long = feeding({ value: '{"id":1234567890123456{{n}},"n":{{n}}}' })
    t.match(stated({ ...byId, ...long }, commitsFirst()).findings, [{ count: 3 }])
  },
)

t.test('a fault that meets no traffic proves nothing', async (t) => {
  const { evidence } = modelRun({ ...toOut, ...feeding({ count: 5 }) }, correct())
  evidence.history.events.push({
    type: 'fault',
    text: 'kill',
    kind: 'kill',
    forMs: 1_000,
    atMs: 10_000,
  })
  t.match(judge({ ...evidence }), {
    verdict: 'inconclusive',
    inconclusive: [/kill met no traffic/],
  })
})

t.test('records that wait for a full batch are not called filtered', async (t) => {
  const { report } = modelRun(
    feeding({ count: 50 }),
    (work) => {
      if (work.n <= 48) work.send('out')
      work.commit()
    },
    { isBattery: true },
  )
  t.match(report, { verdict: 'inconclusive', inconclusive: [/2 of 50 .* until a batch is full/] })
})

t.test('a pass names the windows that were never tried', async (t) => {
  const { evidence } = modelRun({ ...toOut, time: '8s' }, correct())
  const windows = [1, 0].map((tried) => ({ name: 'crash', tried }))
  t.match(judge(evidence, { windows }).unchecked, [
    /^the order/,
    /^1 of the moments/,
    /^two instances/,
  ])
})

t.test('added partitions meet all later traffic', async (t) => {
  const { evidence } = modelRun({ ...toOut, ...feeding({ rate: 0.1 }) }, correct())
  const verdictAt = (atMs: number) => {
    evidence.history.events.push({
      type: 'fault',
      text: '',
      kind: 'add-partitions',
      forMs: 0,
      atMs,
    })
    return judge({ ...evidence }).verdict
  }
  t.same([verdictAt(25_000), verdictAt(4_000)], ['inconclusive', 'passed'])
})

t.test('the ids that a command prints get their stories', async (t) => {
  t.same(['missing in-60', 'Twice: 7', 'missing 3 of 5'].map(printedId), [
    { kind: 'missing', id: 'in-60' },
    { kind: 'twice', id: '7' },
    undefined,
  ])
  const told = (handle: Handler, missing: string[], twice: string[]) =>
    explainCommand(
      { line: 'check', exit: 'exited with code 1', output: [], ids: { missing, twice } },
      inputStories(modelRun({}, handle).evidence, 'value.n'),
    )
  t.match(told(commitsFirst(), ['120', '60'], []), [
    { count: 2, record: { offset: 59 }, remedy: /commit only after/ },
  ])
  t.match(told(correct(), [], ['60']), [
    {
      story: [
        { text: /^fetched/ },
        { text: /killed/ },
        { text: /^fetched again/ },
        { text: /committed offset 60/ },
        {},
      ],
      remedy: /idempotent/,
    },
  ])
  t.match(told(commitsFirst(), ['60', '30'], []), [{ remedy: /1 of them met no fault/ }])
  t.match(told(correct(), ['x'], []), [{ remedy: /say with by/ }])
})

t.test(
  'the page has the chart, the windows, and what was printed around a finding, as text',
  async (t) => {
    const { evidence } = modelRun(toOut, commitsFirst())
    evidence.history.lines.add({ atMs: 5_900, instance: 1, text: '<img src=x>' })
    evidence.history.lines.add({ atMs: 100, instance: 1, text: 'long before' })
    const report = reportOf(evidence, {
      faults: [],
      windows: [{ name: 'crash after commit', tried: 3 }],
    })
    const page = reportHtml(report)
    t.match(page, /&#60;img src=x&#62;.*<svg.*crash-client.*<polyline class="lag".*tried 3 times/s)
    t.notMatch(page, /<img|long before|NaN/)
    t.equal(
      report.samples.reduce((sum, { sent }) => sum + sent, 0),
      198,
    )
  },
)

t.test('output that a shutdown might have sent is not missed after a kill', async (t) => {
  const run = (isSent: (n: number) => boolean, options = {}) =>
    modelRun(toOut, (it) => void [isSent(it.n) && it.send('out'), it.commit()], options).report
  const last = fedCount(modelRun(toOut, correct()).evidence)
  const killed = { killed: 'Windows has no SIGTERM' }
  t.match(run((n) => n !== last, killed).inconclusive, [
    /^not checked: .* the last 1 record of in, since Windows has no SIGTERM/,
  ])
  t.notMatch(run((n) => n !== last).inconclusive.join(), /not checked/)
  t.match(modelRun(toOut, commitsFirst(), killed).report, { verdict: 'violated' })
})

t.test('no battery passes with a fault that never fired, or showed nothing', async (t) => {
  const { evidence } = modelRun({}, (it) => void [it.send('out'), it.commit()], { isBattery: true })
  const judged = (fault: object) =>
    judge(evidence, { trials: fileTrials([{ name: 'other', fired: 1, ...fault }], '') })
  t.equal(judged({}).verdict, 'passed')
  t.same(judged({ fired: 0 }).inconclusive, ['other never fired'])
  t.same(judged({ ineffective: 'no leader changed' }).inconclusive, [
    'other showed nothing: no leader changed',
  ])
  const gap = {
    step: 'rebalance',
    name: 'a',
    state: 'inapplicable',
    reason: 'X',
    gap: 'pauses',
  } as const
  t.match(
    reportLines(reportOf(evidence, { trials: [gap] })).at(-1),
    /^PASSED .*; not tried: pauses$/,
  )
})

t.test('a loss in a crash is awaited for the whole time, which its finding names', async (t) => {
  for (const [scenario, ms, field] of [
    [toOut, 60_000, 'heal.within'],
    [{ ...toOut, heal: { within: '9s' } }, 9_000, 'heal.within'],
    [{ expect: [{ from: 'in', to: 'out', within: '20s' }] }, 20_000, 'within'],
  ] as const) {
    const report = stated(scenario, commitsFirst())
    t.match(report.findings, [{ remedy: /committed before/, waited: { ms, field } }])
    // The faults take 20 s, and the model looks every 8 s.
    t.equal(Math.floor((report.durationMs - 20_000 - ms) / 9_000), 0)
    t.match(reportLines(report).join('\n'), containing(`waited: ${ms / 1_000}.0 s for the`))
  }
})

t.test('records that were held for long and lost in a crash are not called filtered', async (t) => {
  const held = [20, 25, 30, 35, 40, 45]
  const handle =
    (dropped: number[]): Handler =>
    (it) => {
      if (!dropped.includes(it.n)) it.send('out')
      it.commit()
      return it.n === 70 && it.delivery === 1 ? 'crash' : undefined
    }
  t.match(battery(handle(held)), {
    verdict: 'violated',
    findings: [{ count: 6, remedy: /committed before/ }],
  })
  t.match(battery(handle([...held, 150])), { verdict: 'inconclusive', inconclusive: [/filters/] })
})

t.test('a quick run does not pass an application that has failed at made-up values', async (t) => {
  const { evidence } = modelRun({}, () => 'hang', { isBattery: true })
  evidence.history.note({ type: 'exited', isFailure: true, text: 'exited with code 1' })
  const policy = policyOf(evidence.plan, 'battery', 'settings')
  t.match(judge({ ...evidence, policy }), { verdict: 'inconclusive', inconclusive: [/code 1/] })
})

t.test('a suggested file says so if it does not decide the run', async (t) => {
  const lines = (work: (it: Work) => unknown) =>
    reportLines(battery(correct(work), { time: '8s' })).join('\n')
  t.match(
    lines((it) => Number(it.fields['amount']) >= 500 && it.send('out')),
    /would decide it.*\n\nname:/,
  )
  t.match(
    lines(() => {}),
    /is a start.*\n\n# This file does not decide the run yet: .* has to be written/,
  )
  const { scenario } = stated(
    { ...toOut, time: '2s' },
    correct(() => {}),
  )
  t.match(scenario, /^# This file does not decide the run yet: no record of in reached out/)
})

t.test('offsets in transactions mean exactly-once, however much is doubled', async (t) => {
  // The second process reads everything again.
  const startsOver: Handler = (it) => {
    it.send('out', it.key, it.value, true)
    if (it.delivery > 1 || it.n === 1) it.commit(true)
    return isCrashDue(it) ? 'crash' : undefined
  }
  t.match(battery(startsOver, { time: '8s' }), {
    expect: [{ delivery: 'exactly-once' }],
    findings: [{ check: 'output-duplicated', severity: 'violation', count: 59 }],
  })
  const fansOut: Handler = (it) =>
    void [it.send('out', it.key, 'a', true), it.send('out', it.key, 'b', true), it.commit(true)]
  t.match(battery(fansOut, { time: '8s' }), { verdict: 'passed' })
  const doublesEarly: Handler = (it) => {
    if (it.n === 3 && it.delivery === 1) it.send('out', it.key, it.value, true)
    return startsOver(it)
  }
  const workloads = [{ kind: 'feed', params: { topic: 'in', every: { duplicate: 50 } } }]
  t.equal(battery(doublesEarly, { time: '8s' }).verdict, 'violated')
  t.equal(battery(startsOver, { time: '8s', workloads }).verdict, 'violated')
})

t.test(
  'an exit is put down to the fault whose error it prints, and to none long past',
  async (t) => {
    const storyOf = (output: string[], atMs: number) => {
      const { evidence } = modelRun({ ...toOut, time: '1s' }, correct())
      const fault = { type: 'fault', kind: 'request-errors', forMs: 0 } as const
      evidence.history.events.push(
        { ...fault, text: 'OffsetFetch got NOT_COORDINATOR', atMs: 20_000 },
        { ...fault, text: 'Fetch got KAFKA_STORAGE_ERROR', atMs: 29_000 },
        { type: 'exited', isFailure: true, text: 'exited with code 1', output, atMs },
      )
      return judge({ ...evidence })
        .findings[0]?.story.slice(0, -1)
        .map(({ text }) => text)
    }
    t.same(storyOf(['Broker: Not coordinator'], 30_000), ['OffsetFetch got NOT_COORDINATOR'])
    t.same(storyOf([], 30_000), ['Fetch got KAFKA_STORAGE_ERROR'])
    t.same(storyOf([], 50_000), [])
  },
)

t.test(
  'a consumer that reads again is not stuck, and one that hangs behind its prefetch is',
  async (t) => {
    const again = stated({ ...toOut, time: '8s', heal: { within: '10s' } }, (it) => {
      if (it.delivery > 1) it.spend(1_000)
      it.send('out')
      it.commit()
      return it.n === 70 && it.delivery === 1 ? 'rewind' : undefined
    })
    t.equal(again.verdict, 'inconclusive')
    t.match(again.inconclusive.at(-1), /reading earlier records again/)
    const hung = stated({ ...toOut, heal: { within: '10s' } }, (it) => {
      it.spend(500)
      return it.n === 30 ? 'hang' : void [it.send('out'), it.commit()]
    })
    t.match(hung.findings, [{ check: 'consumer-stalled', severity: 'violation' }])
  },
)

t.test("a known bug is the library's, and can be accepted by its name", async (t) => {
  const judged = (client: string, accept: string[] = [], errorCode = 16) => {
    const { evidence } = modelRun({ ...toOut, accept, time: '8s' }, (it) =>
      it.n === 30 ? 'hang' : void [it.send('out'), it.commit()],
    )
    const { tap, protocol } = evidence.history
    tap.clients.add(client)
    protocol.answers.set('in-0', { api: 'OffsetFetch', errorCode, offset: -1, atMs: 9_000 })
    return judge({ ...evidence }).findings
  }
  const knownBug = 'librdkafka-offset-fetch'
  t.match(judged('kafkajs'), [{ blame: 'application' }])
  t.match(judged('rdkafka'), [{ blame: 'library', knownBug, severity: 'violation' }])
  t.match(judged('rdkafka', [], 15), [{ blame: 'library', knownBug }])
  t.match(judged('rdkafka', [knownBug]), [{ isAccepted: true, severity: 'note' }])
})

t.test('a transaction that hangs after the loss of a broker is a known bug', async (t) => {
  const bugOf = (...apiKeys: number[]) => {
    const { evidence } = modelRun({ ...toOut, time: '8s' }, (it) => {
      if (it.n < 30) return void [it.send('out'), it.commit()]
      it.fault('kill')
      return 'hang'
    })
    evidence.history.tap.clients.add('rdkafka')
    for (const apiKey of apiKeys)
      evidence.history.protocol.observe({ type: 'other', request: 0, apiKey }, 5_000)
    return judge({ ...evidence }).findings[0]?.knownBug
  }
  t.same([bugOf(25), bugOf(25, 28)], ['librdkafka-lost-coordinator', undefined])
})

t.test('a changelog may be read with read_uncommitted', async (t) => {
  const { evidence } = modelRun({ ...toOut, time: '1s' }, correct())
  for (const topic of ['bill-changelog', 'prices'])
    evidence.history.observe({ type: 'readUncommitted', request: 0, topic, isTransactional: true })
  t.match(judge({ ...evidence }).findings, [{ summary: /^prices is written/ }])
})

t.test('a record that was committed while its call was held has met that crash', async (t) => {
  const { evidence } = modelRun({ ...toOut, time: '1s' }, correct())
  evidence.history.events.push({ type: 'crashed', text: '', heldSinceMs: 0, atMs: 7_000 })
  t.match(inputStories(evidence, 'key', new Set(['in-2'])), [
    { metFault: true, endedAfterCommit: true },
  ])
})

t.test(
  "a hang is librdkafka's only just after a broker was down, and without an error",
  async (t) => {
    const bugAfter = (...faults: (readonly [kind: string, api: string, atMs: number])[]) => {
      const { history } = modelRun({ time: '1s' }, (it) => void it.commit()).evidence
      history.tap.clients.add('rdkafka')
      for (const [kind, api, atMs] of faults)
        history.events.push({ type: 'fault', kind, text: '', api, atMs, forMs: 1_000 })
      const step = {
        atMs: 84_000,
        text: '',
        failure: { api: 'TxnOffsetCommit', error: 'NOT_SENT' },
      }
      return knownBugOf(history, 'consumer-stalled', [step])?.name
    }
    const error = ['request-errors', 'AddOffsetsToTxn', 84_000] as const
    t.same(
      [
        bugAfter(['kill', '', 80_000]),
        bugAfter(['kill', '', 200]),
        bugAfter(['kill', '', 80_000], error),
      ],
      ['librdkafka-lost-coordinator', undefined, undefined],
    )
  },
)

t.test('records that a known bug explains are not grouped with others', async (t) => {
  const { evidence } = modelRun({ time: '1s' }, (it) => void it.commit())
  evidence.history.tap.clients.add('aiokafka-0.15.0')
  const told = ['NOT_COORDINATOR', 'UNSTABLE_OFFSET_COMMIT'].map((error) =>
    withLibraryCause(evidence, 'output-duplicated', {
      cause: 'reset',
      story: [{ atMs: 0, text: '', failure: { api: 'OffsetFetch', error } }],
    }),
  )
  t.match(byCause(told, 2), [
    { cause: 'library', count: 1 },
    { cause: 'reset', count: 1 },
  ])
})

t.test('an accepted rewind does not hide the duplicates of a crash', async (t) => {
  const expect = [{ from: 'in', to: 'out', delivery: 'exactly-once' as const }]
  const others = (crashes: boolean) => {
    const { evidence } = modelRun({ time: '8s', expect, accept: ['position-rewound'] }, (it) => {
      it.send('out')
      if (crashes && isCrashDue(it)) return 'crash'
      it.commit()
      return it.n === 5 && it.delivery === 1 ? 'rewind' : undefined
    })
    const rewound = {
      check: 'position-rewound',
      severity: 'violation',
      blame: 'application',
    } as const
    const known = [{ ...rewound, summary: '', count: 5, story: [] }]
    return outputDuplicated.find(evidence, known, {}).map(({ count }) => count)
  }
  t.same([others(false), others(true)], [[], [1]])
})

t.test('a suggested file has no password', async (t) => {
  const { scenario } = stated(
    { time: '4s', services: [{ env: 'DB', address: 'postgres://app:S3CRET@localhost:5432/x' }] },
    correct((it) => Number(it.fields['amount']) >= 500 && it.send('out')),
  )
  t.match(scenario, containing('postgres://app:PASSWORD@localhost:5432/x'))
})

t.test('a commit past the last record is found, though the reset fetches everything', async (t) => {
  let [now, request] = [0, 0]
  const history = new ApplicationHistory({ now: () => now++ })
  const place = { topic: 'in', partition: 0 }
  const fetch = (offset: number) =>
    history.observe({ type: 'fetch', request: ++request, positions: [{ ...place, offset }] })
  history.note({ type: 'started' })
  for (const from of [0, 1, 2]) {
    fetch(from)
    history.observe({ type: 'fetched', request, ...place, from, to: from + 1 })
    const offsets = [{ ...place, offset: from + 2 }]
    history.observe({
      type: 'commit',
      request: ++request,
      group: 'g',
      isTransactional: false,
      offsets,
    })
    history.observe({ type: 'committed', request, group: 'g', refused: [], accepted: 1 })
  }
  history.note({ type: 'crashed', text: '', instance: 1 })
  history.note({ type: 'started' })
  fetch(4)
  fetch(0)
  const { evidence } = modelRun({ time: '100ms' }, correct())
  t.match(committedUnfetched.find({ ...evidence, history }, [], {}), [
    { severity: 'violation', summary: /past the last record/, remedy: /ahead of what was read/ },
  ])
})

t.test('a group that never commits gets a note, however little it has repeated', async (t) => {
  const { findings } = battery((it) => {
    it.send('out')
    return it.n === 30 && it.delivery === 1 ? 'crash' : undefined
  })
  t.match(findings, [{ check: 'output-repeated', count: 30, remedy: /commits no offsets/ }])
})
