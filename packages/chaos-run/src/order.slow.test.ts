// The order of each key: the feeds for it, outputs that lose their key, and retry topics.

import { compileScenario, readScenario } from '@actorlog/chaos/scenario'
import t from 'tap'
import { feedRecords, feedsOf } from './facts/feed.ts'
import { type Handler, modelRun, type Work } from './fixtures/model-run.ts'

const BY_KEY = { from: 'in', to: 'out', by: 'value.n', ordered: 'key' } as const
const feed = (params = {}) => [{ kind: 'feed', params: { topic: 'in', ...params } }]

t.test('keys repeat only where the ids stay apart', async (t) => {
  const countsOf = (expectation: object, params = {}) => {
    const plan = compileScenario({
      workloads: feed(params),
      expect: [{ ...BY_KEY, ...expectation }],
    })
    const records = feedsOf(plan).flatMap((it) =>
      [1, 2, 3, 4, 5, 6].flatMap((n) => feedRecords(it, n, 0)),
    )
    const ids = records.map(({ value }) => JSON.parse(value ?? '').id)
    return [new Set(records.map(({ key }) => key)).size, new Set(ids).size]
  }
  t.same(countsOf({ by: 'value.id' }), [2, 6])
  t.same(countsOf({ by: 'value.id' }, { key: '{{uuid}}', value: '{"id":"{{uuid}}"}' }), [2, 6])
  t.same(countsOf({ by: 'value.id' }, { value: '{"id":"{{key}}"}' }), [6, 6])
  t.same(countsOf({ by: 'key' }), [6, 6])
  t.same(countsOf({ ordered: true }), [6, 6])
  t.same(countsOf({}, { keys: 4 }), [4, 4])
})

t.test('the outputs of one key must share a partition', async (t) => {
  const reportOf = (
    placeOf: (work: Work) => [key: string | null, partition: number],
    params = {},
  ) =>
    modelRun(
      {
        time: '4s',
        topics: [{ name: 'out', partitions: 2 }],
        workloads: feed(params),
        expect: [BY_KEY],
      },
      (work) => {
        const [key, partition] = placeOf(work)
        work.send({ topic: 'out', partition }, key)
        return void work.commit()
      },
    ).report
  const hashOf = (key: string) => Number(key.at(-1)) % 2
  const violated = (remedy: RegExp) => ({
    verdict: 'violated',
    findings: [{ check: 'output-reordered', remedy }],
  })
  const kept = reportOf(({ key }) => [key, hashOf(key)])
  t.same([kept.verdict, kept.untried], ['passed', []])
  t.equal(reportOf(({ key }) => [null, hashOf(key)]).verdict, 'passed')
  t.match(
    reportOf(({ n }) => [null, n % 2], { value: '{"n":{{n}}}' }),
    violated(/with the key of its input/),
  )
  t.match(
    reportOf(({ key, n }) => [key, n % 2]),
    violated(/let the key decide/),
  )
  t.match(
    reportOf(({ n }) => [`id-${n}`, n % 2], { keys: 3 }),
    violated(/with the key of its input/),
  )
  t.match(
    reportOf(() => [null, 1]),
    { verdict: 'passed', untried: [/has no key/] },
  )
  t.match(
    reportOf(({ n }) => [null, n % 2]),
    { verdict: 'inconclusive', inconclusive: [/have no key/] },
  )
  for (const params of [{ keys: 1_000 }, { key: 'c-{{n}}', value: '{"n":{{n}},"of":"c-{{n}}"}' }])
    t.match(
      reportOf(({ n }) => [null, n % 2], params),
      { verdict: 'passed', untried: [/the order of each key/] },
    )
  t.match(
    reportOf(({ n }) => [`in-${n}`, n % 2]),
    { verdict: 'passed', untried: [/the order of each key/] },
  )
})

t.test('a suggested file with repeated keys can be run', async (t) => {
  const values = ['{"n":{{n}},"kind":"a"}', '{"n":{{n}},"kind":"b"}']
  const { report } = modelRun(
    { time: '8s', workloads: feed({ values }), expect: [BY_KEY] },
    (work) => {
      if (work.fields['kind'] === 'a') work.send('out')
      return void work.commit()
    },
  )
  t.equal(feedsOf(compileScenario(readScenario(report.scenario ?? '')))[0]?.perKey, 3)
})

t.test('a sticky partitioner shows at a restart', async (t) => {
  for (const sendsTwice of [false, true]) {
    let partition = 0
    const topics = [{ name: 'out', partitions: 2 }]
    const { report } = modelRun(
      { time: '8s', topics, workloads: feed(), expect: [BY_KEY] },
      (work) => {
        const crashes = work.n === (sendsTwice ? 30 : 31) && work.delivery === 1
        if (!crashes || sendsTwice) work.send({ topic: 'out', partition }, null)
        if (!crashes) return void work.commit()
        partition = 1
        return 'crash'
      },
    )
    t.match(report, { verdict: 'inconclusive', inconclusive: [/have no key/] })
  }
})

t.test('a record that is put off may be passed only by other keys', async (t) => {
  const putsOff =
    (topic?: string): Handler =>
    (work) => {
      if (work.n === 31) {
        work.fault('refusal')
        if (topic) work.send(topic)
        work.later(1_500, () => {
          if (topic) work.fetch(topic)
          work.send('out')
        })
      } else work.send('out')
      return void work.commit()
    }
  const reportOf = (topic?: string, given = {}) =>
    modelRun({ time: '8s', ...given }, putsOff(topic)).report
  for (const topic of ['in-retry', 'errors', 'x']) t.equal(reportOf(topic).verdict, 'passed', topic)
  t.match(reportOf(), { verdict: 'inconclusive', inconclusive: [/before earlier ones/] })
  t.equal(reportOf('x', { workloads: feed({ keys: 40 }), expect: [BY_KEY] }).verdict, 'passed')
  for (const ordered of ['key', true])
    t.match(reportOf('x', { expect: [{ ...BY_KEY, ordered }] }).findings, [
      { check: 'output-reordered', severity: 'violation', remedy: /went through x/ },
    ])
})

t.test('a lost record is named by its id where keys repeat', async (t) => {
  const { report } = modelRun({ time: '8s', expect: [BY_KEY] }, (work) => {
    if (work.n === 40) work.fault('cut-service')
    else work.send('out')
    return void work.commit()
  })
  t.match(report.findings, [
    {
      check: 'output-missing',
      inputs: ['id "40"'],
      remedy: /do not swallow the error of that call/,
    },
  ])
})
