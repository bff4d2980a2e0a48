// Pipelines of model applications, each of which handles its whole input in turn.

import { compileScenario, type Scenario } from '@actorlog/chaos/scenario'
import t from 'tap'
import { reportHtml, reportJunit, reportLines } from '../index.ts'
import { systemReport } from '../report/system-report.ts'
import { ApplicationHistory } from '../tap/application-history.ts'
import { FinalLogs } from '../tap/final-logs.ts'
import { policyOf } from './policy.ts'
import { stagesOf, stopOrder } from './stages.ts'

type Fields = Record<string, string | number>
type Output = [topic: string, key: string, value: Fields]
/** One pass of an application over a topic; without output, it is killed after its commit if `crashes`. */
type Pass = [name: string, from: string, handle: (value: Fields) => Output[] | 'crashes']

function run(expect: Scenario['expect'], passes: Pass[]) {
  const names = [...new Set(passes.map(([name]) => name))]
  const plan = compileScenario({
    applications: names.map((name) => ({ name, command: name })),
    workloads: [{ kind: 'feed', params: { topic: 'orders' } }],
    ...(expect && { expect }),
  })
  let [now, request] = [0, 0]
  const histories = names.map(() => new ApplicationHistory({ now: () => now, expect: plan.expect }))
  const logs = new FinalLogs(histories[0]?.bys ?? [])
  const logOf = (topic: string) =>
    logs.of({ topic, partition: 0 }) ??
    logs.open({ topic, partition: 0, startOffset: 0, endOffset: 0, isCompacted: false })
  const append = (...[topic, key, value]: Output) => {
    const bytes = { key: Buffer.from(key), value: Buffer.from(JSON.stringify(value)) }
    const record = { offset: logOf(topic).endOffset++, timestamp: now, headers: [], ...bytes }
    logs.add(logOf(topic), record)
    return record
  }
  for (let n = 1; n <= 110; n++) append('orders', `orders-${n}`, { id: `orders-${n}`, n })
  for (const history of histories) history.note({ type: 'started', instance: 1 })
  for (const [name, topic, handle] of passes) {
    const history = histories[names.indexOf(name)] as ApplicationHistory
    const place = { topic, partition: 0 }
    history.observe({ type: 'other', request: ++request })
    for (const { offset, text } of [...logOf(topic).records]) {
      now += 1_000
      history.observe({ type: 'fetch', request: ++request, positions: [{ ...place, offset }] })
      history.observe({ type: 'fetched', request, ...place, from: offset, to: offset + 1 })
      const outputs = handle(JSON.parse(text?.value ?? ''))
      for (const output of outputs === 'crashes' ? [] : outputs) {
        const [record, to] = [append(...output), { topic: output[0], partition: 0 }]
        const batches = [{ ...to, producerId: 1, isTransactional: false, records: [record] }]
        const sender = { broker: 1, connection: 1, acks: -1 }
        history.observe({ type: 'produce', request: ++request, ...sender, batches })
        const results = [{ ...to, errorCode: 0, baseOffset: record.offset, isLogAppendTime: false }]
        history.observe({ type: 'produced', request, results })
      }
      const offsets = [{ ...place, offset: offset + 1 }]
      const commit = { group: name, isTransactional: false, offsets }
      history.observe({ type: 'commit', request: ++request, ...commit })
      if (outputs !== 'crashes') continue
      history.note({ type: 'crashed', text: '', instance: 1, subject: name })
      history.note({ type: 'started', instance: 2, subject: name })
      history.observe({ type: 'other', request: ++request })
    }
  }
  for (const history of histories) history.note({ type: 'healed' })
  const shared = { plan, logs, endMs: now + 200_000, policy: policyOf(plan, 'file') }
  const { stages, unrouted } = stagesOf(histories.map((history) => ({ ...shared, history })))
  const harness = { inconclusive: unrouted }
  const report = systemReport(
    plan,
    stages.map((evidence, at) => ({ application: names[at], evidence, harness })),
  )
  const order = stopOrder(names, (name) => histories[names.indexOf(name)] as ApplicationHistory)
  const blamed = report.findings.map((each) => `${each.application} ${each.check} ${each.count}`)
  return { report, order, outcome: [report.verdict, ...blamed] }
}

const whole = { from: 'orders', to: 'invoices' }
const intake = ({ id = '', n = 0 }: Fields): Output[] => [
  ['accepted', `customer-${Number(n) % 7}`, { orderId: id, n }],
]
const pricing = ({ orderId = '', n = 0 }: Fields): Output[] => [
  ['priced', 'all', { order: orderId, n }],
]
const billing = ({ order = '' }: Fields): Output[] => [['invoices', String(order), {}]]
const shop = (changed: Partial<Record<'intake' | 'pricing' | 'billing', Pass[2]>> = {}): Pass[] => [
  ['intake', 'orders', changed.intake ?? intake],
  ['pricing', 'accepted', changed.pricing ?? pricing],
  ['billing', 'priced', changed.billing ?? billing],
]
const losing = (handle: Pass[2]) => (value: Fields) =>
  value['n'] === 40 ? 'crashes' : handle(value)
/** The copies differ, as with the time of processing. */
const doubling = (value: Fields): Output[] => {
  const [output] = intake(value) as [Output]
  const copy: Output = [output[0], output[1], { ...output[2], attempt: 2 }]
  return Number(value['n']) % 4 === 0 ? [output, copy] : [output]
}

t.test('the stage that loses a record is named, though each changes the key', async (t) => {
  for (const expect of [[whole], undefined]) {
    t.same(run(expect, shop()).outcome, ['passed'])
    for (const [name, handle] of Object.entries({ intake, pricing, billing }))
      t.same(run(expect, shop({ [name]: losing(handle) })).outcome, [
        'violated',
        `${name} output-missing 1`,
      ])
  }
})

t.test('every format names it, and the story begins at the feed', async (t) => {
  const { report } = run([whole], shop({ billing: losing(billing) }))
  for (const text of [reportLines(report).join('\n'), reportJunit(report), reportHtml(report)])
    t.match(text, /never reached invoices, which expects at-least-once: the fault of billing/)
  t.match(reportJunit(report), /message="billing: 1 record of priced/)
  const story = report.findings[0]?.story.map(({ text }) => text) ?? []
  t.equal(story[0], 'intake: fetched from orders-0 at offset 39, with key "orders-40"')
  t.same(
    [...new Set(story.map((text) => /^\w+/.exec(text)?.[0]))],
    ['intake', 'pricing', 'billing'],
  )
})

t.test('duplicates are blamed on their maker, if they are forbidden and remain', async (t) => {
  const once = [{ ...whole, delivery: 'exactly-once' as const }]
  const distinct = () => {
    const seen = new Set()
    return (value: Fields) => (seen.size < seen.add(value['order']).size ? billing(value) : [])
  }
  for (const expect of [[whole], undefined]) {
    t.same(run(expect, shop({ intake: doubling })).outcome, ['passed'])
    t.same(run(expect, shop({ intake: doubling, billing: distinct() })).outcome, ['passed'])
  }
  t.same(run(once, shop({ intake: doubling })).outcome, ['violated', 'intake output-duplicated 27'])
  t.same(run(once, shop({ intake: doubling, billing: distinct() })).outcome, ['passed'])
})

t.test('any stage may drop what where does not select, and nothing else', async (t) => {
  const expect = [{ ...whole, where: { 'value.n': { min: 30 } } }]
  const filter = (value: Fields) => (Number(value['n']) < 30 ? [] : billing(value))
  t.same(run(expect, shop({ billing: filter })).outcome, ['passed'])
  t.same(run(expect, shop({ billing: losing(filter) })).outcome, [
    'violated',
    'billing output-missing 1',
  ])
})

t.test('in a cycle, the application that reads from and writes to is not blamed', async (t) => {
  const saga = (pay: Pass[2], confirm: Pass[2]) =>
    run(
      [whole],
      [
        ['orders', 'orders', intake],
        ['payments', 'accepted', pay],
        ['orders', 'priced', confirm],
      ],
    )
  t.same(saga(losing(pricing), billing).outcome, ['violated', 'payments output-missing 1'])
  t.same(saga(pricing, losing(billing)).outcome, ['violated', 'orders output-missing 1'])
  t.same(saga(pricing, billing).order, [['orders', 'payments']])
})

t.test('a way that is cut is no pass', async (t) => {
  const reasons = (passes: Pass[]) => run([whole], passes).report.inconclusive
  t.same(reasons(shop({ billing: () => [] })), [
    'no application wrote to invoices; -v shows their output',
  ])
  t.ok(reasons(shop().slice(1)).includes('no application read orders'))
})

t.test('writers are stopped before their readers', async (t) => {
  const audit: Pass = ['audit', 'orders', () => []]
  t.same(run([whole], [audit, ...shop()]).order, [['intake'], ['pricing'], ['audit', 'billing']])
})

t.test('readers that divide a topic owe only their own records', async (t) => {
  const part = (name: string, rest: number, to: string, lost = 0): Pass => [
    name,
    'orders',
    (it) => {
      if (it['n'] === lost) return 'crashes'
      return Number(it['n']) % 2 === rest ? [[to, String(it['id']), it]] : []
    },
  ]
  const last = (from: string): Pass => ['last', from, (it) => [['invoices', String(it['id']), it]]]
  const expect = [{ from: 'orders', to: 'invoices' }]
  const through = (lost: number) => [
    part('odd', 1, 'x'),
    part('even', 0, 'y', lost),
    last('x'),
    last('y'),
  ]
  t.same(run(expect, through(0)).outcome, ['passed'])
  const direct = [part('odd', 1, 'invoices'), part('even', 0, 'invoices', 60)]
  for (const passes of [through(60), direct])
    t.same(run(expect, passes).outcome, ['violated', 'even output-missing 1'])
})

t.test('exactly-once does not pass if two applications each write the output', async (t) => {
  const { report } = run(
    [{ from: 'orders', to: 'invoices', delivery: 'exactly-once' }],
    [
      ['a', 'orders', (it) => [['x', 'k', { first: String(it['id']) }]]],
      ['b', 'orders', (it) => [['y', 'k', { second: String(it['id']) }]]],
      ['c', 'x', (it) => [['invoices', 'k', it]]],
      ['d', 'y', (it) => [['invoices', 'k', it]]],
    ],
  )
  t.not(report.verdict, 'passed')
  t.match(
    report.inconclusive.join(),
    /110 records of orders reached invoices through more than one/,
  )
})
