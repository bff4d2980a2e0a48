// What an output holds decides its role and the verdict, under any name.
import { createHash } from 'node:crypto'
import { serialize } from 'node:v8'
import { deflateSync, gzipSync } from 'node:zlib'
import type { Scenario } from '@actorlog/chaos/scenario'
import { codecNamed } from '@actorlog/records'
import t from 'tap'
import { addendsOf } from '../facts/totals.ts'
import { modelRun, type Work } from '../fixtures/model-run.ts'
import { reportOf } from '../report/report.ts'
import { Summarizer } from '../tap/record-summary.ts'
import { mentionFinder } from './mentions.ts'
import { refusalsAmong } from './refusals.ts'
import { withSetAside } from './set-aside.ts'
import { type Input, inputsOf } from './traffic.ts'

t.setTimeout(300_000)

const json = JSON.stringify
const value = '{"id":"order-{{n}}","n":{{n}},"amount":{{random}},"customer":"Zoë"}'
const fed: Scenario = { time: '8s', workloads: [{ kind: 'feed', params: { topic: 'in', value } }] }
const stored: Scenario = { ...fed, expect: [{ from: 'in', to: { stored: 'list' } }] }

/** The work on one input fails during a fault. */
function failing(scenario: Scenario, failed: (it: Work) => void, always = (_: Work) => {}) {
  return modelRun(
    scenario,
    (it) => {
      always(it)
      if (it.n === 40) {
        it.fault('cut-service')
        it.spend(10)
        failed(it)
      } else if (scenario.expect) it.store()
      else it.send('out')
      return void it.commit()
    },
    { isBattery: !scenario.expect },
  )
}

const notice = (it: Work) => json({ id: it.fields['id'], error: 'down' })
const FORMS: readonly (readonly [string, string, (it: Work) => string | null])[] = [
  ['dead-letters', 'passed', (it) => it.value],
  ['dead-letters', 'passed', (it) => json({ error: 'down', original: it.value })],
  ['dead-letters', 'passed', (it) => json({ message: { value: Buffer.from(`${it.value}`) } })],
  ['dead-letters', 'passed', (it) => json(Object.values(it.fields))],
  ['dead-letters', 'passed', (it) => `could not store ${it.value}`],
  ['notice', 'violated', notice],
  ['notice', 'violated', (it) => `could not store ${it.key}`],
  ['unknown', 'inconclusive', (it) => json([it.fields['id'], it.fields['amount']])],
  ['unknown', 'inconclusive', (it) => json({ id: it.key, partition: 0, offset: it.n - 1 })],
  [
    'dead-letters',
    'passed',
    (it) => json({ id: it.key, topic: 'in', partition: 0, offset: it.n - 1 }),
  ],
  ['notice', 'violated', (it) => json([it.key, gzipSync(notice(it)).toString('base64')])],
  ['dead-letters', 'passed', (it) => json([it.key, gzipSync(`${it.value}`).toString('base64')])],
]

t.test('the content decides, and neither the name nor the key', async (t) => {
  for (const [role, verdict, letter] of FORMS)
    for (const [name, key] of [
      ['in.dlq', undefined],
      ['badges', 'another'],
    ] as const) {
      const { report } = failing(stored, (it) => it.send(name, key, letter(it)))
      t.same([report.verdict, report.roles[0]?.role], [verdict, role], `${name} ${letter}`)
      if (role === 'unknown')
        t.match(report.inconclusive, [new RegExp(`--role ${name}=dead-letters$`)])
    }
})

t.test('a compressed value is read', async (t) => {
  const input = '{"id":"order-1","amount":750}'
  const find = mentionFinder([{ text: { key: 'k', value: input, headers: [] } }])
  const codecs = (['gzip', 'snappy', 'lz4', 'zstd'] as const).map((it) => codecNamed(it).compress)
  for (const compress of [...codecs, deflateSync]) {
    const held = [input, '{"id":"order-1"}', input.padEnd(300_000)].map((plain) => {
      const record = {
        key: Buffer.from('k'),
        value: compress(Buffer.from(plain)),
        headers: [],
        timestamp: 0,
      }
      const { text } = new Summarizer([], undefined).summarize(record)
      return text && find(text)[0]?.holds
    })
    t.same(held.slice(0, 2), ['whole', 'id'])
    if (compress === deflateSync) t.equal(held[2], 'part', 'beyond the limit')
  }
})

t.test('encrypted letters need a declaration, unless they have passed without one', async (t) => {
  const bytes = createHash('sha512').digest('base64')
  const verdict = (name: string) =>
    failing(stored, (it) => it.send(name, it.key, bytes)).report.verdict
  t.same(['in.dlq', 'badges'].map(verdict), ['passed', 'inconclusive'])
})

t.test('a binary letter is told from a binary log', async (t) => {
  const id = 'order-1'
  const error = 'the server has closed the connection'
  const avro = (text: string) => [2 * text.length, ...Buffer.from(text)]
  const protobuf = (tag: number, text: string) => [tag, text.length, ...Buffer.from(text)]
  const held = (amount: number | boolean, bytes: Iterable<number>) => {
    const record = {
      key: Buffer.from('k'),
      value: Buffer.from([...bytes]),
      headers: [],
      timestamp: 0,
    }
    const { text } = new Summarizer([], undefined).summarize(record)
    const input = { text: { key: 'k', value: json({ id, amount }), headers: [] } }
    return text && mentionFinder([input])(text)[0]?.holds
  }
  t.equal(held(750, [...avro(id), 0xdc, 0x0b, ...avro(error)]), 'whole')
  t.equal(held(5, [...protobuf(0x0a, id), 0x10, 5, ...protobuf(0x1a, error)]), 'whole')
  t.equal(held(750, [0x92, 0xa7, ...Buffer.from(id), 0xcd, 2, 0xee]), 'whole', 'MessagePack')
  t.equal(held(-7.25, serialize({ id, amount: -7.25 })), 'whole')
  t.equal(held(true, [...avro(id), 1, ...avro(error)]), 'whole')
  t.equal(held(true, [...protobuf(0x0a, id), 0x10, 1, ...protobuf(0x1a, error)]), 'whole')
  t.equal(held(true, serialize({ id, amount: true })), 'whole')
  const logs = [
    [...avro(id), ...avro(error)],
    [...protobuf(0x0a, id), ...protobuf(0x12, error)],
  ]
  const amounts = Array.from({ length: 999 }, (_, at) => at + 2)
  for (const log of logs)
    t.same(
      [true, ...amounts].filter((amount) => held(amount, log) !== 'part'),
      [],
    )
})

t.test('a position without an id needs a declaration', async (t) => {
  for (const letter of [json({ topic: 'in', partition: 0, offset: 39 }), 'in-0@39']) {
    const verdicts = [{}, { x: 'dead-letters' as const }].map(
      (roles) => failing({ ...stored, roles }, (it) => it.send('x', null, letter)).report.verdict,
    )
    t.same(verdicts, ['inconclusive', 'passed'], letter)
  }
})

t.test('an id is enough only for an input that is refused for its content', async (t) => {
  const verdict = (isRefused: (it: Work) => boolean, lost = 0, faults = [30]) =>
    modelRun(stored, (it) => {
      if (faults.includes(it.n)) it.fault('cut-service')
      if (isRefused(it) || it.n === lost) it.send('x', it.key, notice(it))
      else it.store()
      return void it.commit()
    }).report.verdict
  for (const rule of [
    (it: Work) => it.n % 7 === 1,
    (it: Work) => Number(it.fields['amount']) > 850,
    (it: Work) => it.n === 9,
  ])
    t.same([verdict(rule), verdict(rule, 31)], ['passed', 'inconclusive'], `${rule}`)
  for (const loss of [
    (it: Work) => it.n < 3,
    (it: Work) => it.n > 20,
    (it: Work) => it.n >= 5 && it.n <= 20,
    (it: Work) => it.n > 30 && it.n % 2 === 0,
  ])
    t.not(verdict(loss), 'passed', `${loss}`)
  t.equal(
    verdict((it) => it.n % 20 === 0, 0, [20, 40, 60, 80]),
    'violated',
    'each in its fault',
  )
})

t.test('the first or last inputs of a burst are no refusals in several partitions', async (t) => {
  const inputs = inputsOf(failing(stored, () => {}).evidence)
    .slice(0, 40)
    .flatMap(({ located, ...input }, n): Input[] => {
      if (located === undefined) return []
      const record = { ...located.record, timestamp: n % 4 }
      return [{ ...input, located: { ...located, partition: n % 4, record } }]
    })
  const refusals = (fails: (n: number) => boolean, atMs: number) => {
    const failed = inputs.filter((_, n) => fails(n))
    const text = { key: null, value: null, headers: [] }
    const entries = failed.map((it) => ({ inputs: [it], holds: 'id' as const, text, atMs }))
    return refusalsAmong(entries, inputs, (it) => !failed.includes(it), {
      firstMs: 5,
      explains: () => false,
    }).length
  }
  t.same([refusals((n) => n < 2, 0), refusals((n) => n > 30, 9)], [0, 0])
  t.same([refusals((n) => n % 5 === 0, 9), refusals((n) => n % 5 === 0, 0)], [8, 8])
})

t.test('no name accuses a service that reads its own dead letters', async (t) => {
  const verdict = (name: string) =>
    modelRun(stored, (it) => {
      if (it.n === 39) it.fault('cut-service')
      if (it.n !== 40) it.store()
      if (it.n === 40 || it.n === 41) {
        it.send(name)
        it.fetch(name)
      }
      return void it.commit()
    }).report.verdict
  t.same(['in.dlq', 'badges'].map(verdict), ['passed', 'inconclusive'])
})

t.test('a topic for work that is put off without a fault has the role retry', async (t) => {
  const { report } = modelRun({ ...fed, expect: [{ from: 'in', to: 'out' }] }, (it) => {
    if (it.n % 5 === 0) {
      it.send('x')
      it.fetch('x')
      it.later(300, () => it.send('out'))
    } else it.send('out')
    return void it.commit()
  })
  t.match(report, { verdict: 'passed', roles: [{ role: 'result' }, { role: 'retry' }] })
})

t.test('a failed read of the tables leaves a missing input open', async (t) => {
  const { evidence } = failing(stored, () => {})
  evidence.logs.whyTablesUnread = 'it is locked'
  const { verdict, inconclusive } = reportOf({ ...evidence })
  t.equal(verdict, 'inconclusive')
  t.match(inconclusive.join(), /dead letters failed: it is locked/)
})

t.test('an output is not compared with each input of its key', async (t) => {
  let reads = 0
  const inputs = Array.from({ length: 1_000 }, (_, n) => {
    const text = { key: 'k', value: json({ n, kind: 'a' }), headers: [] }
    return {
      n,
      get text() {
        reads += 1
        return text
      },
    }
  })
  const find = mentionFinder(inputs)
  const found = inputs.map(({ n }) =>
    find({ key: 'k', value: json([n, 'a']), headers: [] })[0]?.inputs.map((it) => it.n),
  )
  t.same(
    found,
    inputs.map(({ n }) => [n]),
  )
  t.ok(reads < 50 * inputs.length, `${reads} reads`)
})

t.test('a declaration wins', async (t) => {
  const verdict = (roles: NonNullable<Scenario['roles']>, letter: (it: Work) => string | null) =>
    failing({ ...stored, roles }, (it) => it.send('x', it.key, letter(it))).report.verdict
  t.equal(verdict({ x: 'dead-letters' }, notice), 'passed')
  t.equal(verdict({ 'table:x': 'dead-letters' }, notice), 'violated')
  for (const x of ['notice', 'result', 'retry'] as const)
    t.equal(
      verdict({ x }, (it) => it.value),
      'violated',
      x,
    )
})

t.test('a copy that inputs get beside their result excuses no loss', async (t) => {
  for (const every of [1, 5]) {
    const { report } = failing(
      stored,
      () => {},
      (it) => it.n % every === 0 && it.send('errors'),
    )
    t.match(report, { verdict: 'violated', roles: [{ role: 'result' }] })
  }
})

t.test('a notice excuses no loss beside the dead letter of another input', async (t) => {
  const { report } = failing(
    stored,
    (it) => it.send('x', it.key, notice(it)),
    (it) => it.n === 41 && it.send('x'),
  )
  t.match(report, { verdict: 'violated', roles: [{ role: 'dead-letters' }] })
})

t.test('a log is not inferred to be a second result', async (t) => {
  const logs = (it: Work) => it.send('x', it.key, notice(it))
  t.match(failing(fed, logs).report, { verdict: 'inconclusive', inconclusive: [/--role x=/] })
  t.equal(failing(fed, (it) => it.send('x')).report.verdict, 'passed')
  for (const x of ['result', 'dead-letters'] as const)
    t.equal(failing({ ...fed, roles: { x } }, logs).report.verdict, 'passed', x)
  t.equal(failing({ ...fed, time: '20s', roles: { x: 'notice' } }, logs).report.verdict, 'violated')
})

t.test('a letter needs only the fields that the results have', async (t) => {
  const { evidence } = failing(stored, (it) =>
    it.send('x', it.key, json([it.fields['id'], it.fields['amount']])),
  )
  const { id, amount, customer } = JSON.parse(
    `${evidence.logs.ofTopic('in')[0]?.records[0]?.text?.value}`,
  )
  const verdicts = [{ id, amount }, { id, amount, customer }, { id }].map((row) => {
    const results = [{ key: null, value: json(row), headers: [] }]
    evidence.logs.tables = [{ kind: 'table', name: 'a', isChecked: true, rows: [], results }]
    return reportOf({ ...evidence }).verdict
  })
  t.same(verdicts, ['passed', 'inconclusive', 'inconclusive'])
})

t.test('a row is a dead letter only while it is there', async (t) => {
  const { evidence } = failing(stored, () => {})
  const payload = evidence.logs.ofTopic('in')[0]?.records[39]?.text?.value
  const verdicts = [false, true].map((isGone) => {
    const rows = [
      { text: { key: null, value: json({ payload }), headers: [] }, atMs: 9_000, isGone },
    ]
    evidence.logs.tables = [{ kind: 'collection', name: 'x', isChecked: false, rows }]
    return reportOf({ ...evidence }).verdict
  })
  t.same(verdicts, ['passed', 'violated'])
})

t.test('a letter leaves open whether a total has one of several equal inputs', async (t) => {
  const workloads = [{ kind: 'feed', params: { topic: 'in', key: 'k', value: '{"amount":7}' } }]
  const unknown = (letter: string) => {
    let n = 0
    const { evidence } = modelRun({ time: '8s', workloads }, (it) => {
      if (++n === 39) it.fault('cut-service')
      if (n === 40) it.send('x', 'k', letter)
      return void it.commit()
    })
    return withSetAside([evidence], addendsOf([evidence])).filter((it) => it.state === 'unknown')
      .length
  }
  t.same(['it is down', '{"error":"down","amount":7}'].map(unknown), [0, 1])
})

t.test('a wrapper stands only for the values that it wraps', async (t) => {
  const seven = '{"n":1000,"amount":7}'
  const deep = `${'{"a":'.repeat(20_000)}1${'}'.repeat(20_000)}`
  const values = [seven, '{"n":1000,"amount":8}', '{ "amount": 7, "n": 1000 }', deep]
  const find = mentionFinder(
    values.map((value, at) => ({ at, text: { key: 'k', value, headers: [] } })),
  )
  const found = (original: unknown) =>
    find({ key: null, value: json({ attempts: 8, original }), headers: [] }).map(({ inputs }) =>
      inputs.map(({ at }) => at).join(),
    )
  for (const each of [
    seven,
    JSON.parse(seven),
    btoa(seven),
    { raw: seven, parsed: JSON.parse(seven) },
  ])
    t.same(found(each), ['0,2'])
  t.same(found({ amount: 8, tries: 7, n: 1_000 }), ['1'])
  t.same(found({ first: seven, all: [seven, seven] }), ['0,2', '0,2'])
  t.same(found(null), [])
})
