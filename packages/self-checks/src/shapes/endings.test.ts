// What a run says without a full verdict: when no fault acts, when it is stuck, and when it is interrupted.
import { type Judged, type RunEvent, reportLines, systemReport } from '@actorlog/chaos-run'
import t, { containing } from 'tap'
import { runShape, type ShapeOptions } from './run-shape.ts'
import { shapeOfText } from './shape.ts'

t.setTimeout(600_000)

const run = (shape: string, options: ShapeOptions) =>
  runShape(shapeOfText(`brokers=1 ${shape}`), 1, options)

t.test('a step whose fault never acts is no pass', async (t) => {
  const { report } = await run('offsets=stored', { step: 'crash-after-commit' })
  t.same(
    [report.verdict, report.inconclusive],
    [
      'inconclusive',
      ['no fault has acted, so nothing was tested: the application commits no offsets'],
    ],
  )
})

t.test('a file that asks for no fault passes, and its last line says so', async (t) => {
  const { report } = await run('output=topic', {
    changed: (request) => ({
      ...request,
      hasFile: true,
      scenario: {
        ...request.scenario,
        time: '2s',
        faults: [],
        workloads: [{ kind: 'feed', params: { topic: 'orders' } }],
      },
    }),
  })
  t.match(reportLines(report).at(-1), /^PASSED .*; not tried: any fault$/)
})

t.test('a pass with one instance says that two were not tried', async (t) => {
  const said = async (shape: string) => {
    const { report } = await run(shape, { step: 'deployment' })
    return [report.verdict, report.unchecked.filter((line) => line.includes('instances'))]
  }
  const line = 'two instances at once; to try that, write instances: 2 in a scenario file'
  t.same(await said('instances=1'), ['passed', [line]])
  t.same(await said('instances=2'), ['passed', []])
})

t.test('a trial that stays open is named at once, and a step ends at its second', async (t) => {
  const said: string[] = []
  let tries = 0
  const random = () => {
    tries += 1
    throw new Error('no instance')
  }
  const shown = { random, noticed: (text: string) => void said.push(text) }
  const { report } = await run('bug=none', { step: 'crash-before-first-commit', shown })
  const reason = 'a crash before the first records of a partition never fired: no instance'
  t.equal(said.at(-1), `no pass is possible, but further faults may show a violation: ${reason}`)
  t.same([report.verdict, report.trials.length, tries], ['inconclusive', 3, 2])
})

t.test('an application that is stuck is named before the wait after the faults', async (t) => {
  const said: string[] = []
  await run('bug=hangs', {
    step: 'service-outage',
    shown: { noticed: (text) => void said.push(text.replace(/[\d.]+ s/, 'N s')) },
    told: (_, { type }) => void (type === 'healed' && said.push(type)),
  })
  t.same(said.slice(-2), [
    'the application has not resumed since N s, so the faults end here',
    'healed',
  ])
})

t.test(
  'an interrupted run reports its trials, and only the findings that are certain',
  async (t) => {
    const interrupted = async (
      shape: string,
      isDue: (event: RunEvent) => boolean,
      looks = Infinity,
    ) => {
      let looked = 0
      const stop = new AbortController()
      let judged: readonly Judged[] = []
      const running = run(shape, {
        told: (_, event) => void (isDue(event) && stop.abort()),
        shown: {
          signal: stop.signal,
          planned: () => void (looks === 0 && stop.abort()),
          judgingMs: () => {
            if (++looked === looks) stop.abort()
            return 0
          },
          interrupted: (seen) => {
            judged = seen
          },
        },
      })
      await t.rejects(running)
      return systemReport(judged[0]?.evidence.plan as never, judged)
    }
    const sound = await interrupted(
      'bug=none',
      (it) => it.type === 'step' && it.name === 'redelivery',
    )
    t.match(sound, {
      verdict: 'inconclusive',
      findings: [],
      inconclusive: [/^the run was interrupted after 3 of \d+ trials$/],
    })
    t.same(
      sound.trials.filter(({ state }) => state === 'done').map(({ step }) => step),
      ['crash-before-first-commit', 'crash-before-call', 'crash-after-commit'],
    )
    t.notOk(sound.checks.some(({ status }) => status === 'passed'))
    t.match(await interrupted('bug=none', ({ type }) => type === 'started'), {
      inconclusive: ['the run was interrupted before its first fault'],
    })
    // That look comes between the crash that loses a record and the certainty of the loss.
    const losing = await interrupted('bug=marks-first', () => false, 15)
    t.match(
      reportLines(losing).join('\n'),
      /\d+ inputs? seems? lost on the way to the store \(key "orders-/,
    )
    const skipping = await interrupted(
      'tables=plain hasGroup=false offsets=stored readsOne=true',
      () => false,
      0,
    )
    t.match(skipping.inconclusive[1], 'the application never fetched from orders-1, orders-2')
    const doubling = await interrupted('bug=repeats', ({ type }) => type === 'healed')
    t.match(doubling, {
      verdict: 'violated',
      findings: [{ summary: containing('more than once') }],
    })
  },
)
