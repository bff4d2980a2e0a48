// Stores in the place of topics: what a scenario may say of them, and what is found in a model of a whole run.

import {
  compileScenario,
  parsePlan,
  type Scenario,
  serviceAddress,
  whyNoAddress,
} from '@actorlog/chaos/scenario'
import t from 'tap'
import { sharedRows } from './checks/doubts.ts'
import { ledgerOf } from './checks/ledger/ledger.ts'
import { whyBypassed, whyUnconnected, whyUnjudgeable } from './checks/unjudgeable.ts'
import { fitted } from './facts/fit.ts'
import { gapsOf } from './facts/trials.ts'
import { type Handler, modelRun, type Work } from './fixtures/model-run.ts'
import {
  ApplicationHistory,
  feedRecord,
  feedsOf,
  idField,
  livePlan,
  policyOf,
  reportLines,
  reportOf,
  standardBattery,
} from './index.ts'
import { serviceRule } from './run/services/services.ts'
import { batteryOf } from './run/setup/battery-plan.ts'
import { withReaders } from './run/setup/proxied-commands.ts'

const to = { stored: 'list' }
const open: Scenario = { time: '8s', expect: [{ to }] }
const stated: Scenario = { time: '8s', expect: [{ from: 'in', to }] }
const isCrashDue = ({ n, delivery }: Work) => n === 40 && delivery === 1
const found = (scenario: Scenario, handle: Handler) =>
  modelRun(scenario, handle).report.findings.map(({ check, count, remedy }) => [
    check,
    count,
    remedy,
  ])

t.test('a store has a name in the plan, which can be read again', async (t) => {
  const plan = compileScenario({
    expect: [{ from: 'in', to }, { from: to, to: 'out' }, { to: { receiver: 'API' } }],
  })
  t.match(plan.expect, [
    { to: 'the store', delivery: 'exactly-once' },
    { from: 'the store', delivery: 'at-least-once' },
    { to: 'the receiver' },
  ])
  t.same(plan.services, [{ name: 'API', env: 'API' }])
  t.same(parsePlan(JSON.parse(JSON.stringify(plan))), plan)
  for (const [entry, message] of [
    [{ from: { receiver: 'API' }, to: 'out' }, /from.*cannot be a receiver/],
    [{ from: 'in', to, ordered: true }, /ordered.*no order/],
    [{ from: 'in', to: 'my table' }, /not the name of a topic/],
    [{ to: { receiver: 'http://x' } }, /name of a variable/],
  ] as const)
    t.throws(() => compileScenario({ expect: [entry] }), message)
})

t.test('the address of a service may leave out its port, or be in keywords', async (t) => {
  const via = (text: string) => [serviceAddress(text)?.port, serviceAddress(text)?.via(7)]
  t.same(via('postgres://a:1@localhost/shop'), [5432, 'postgres://a:1@localhost:7/shop'])
  t.same(via('jdbc:mysql://db?ssl=0'), [3306, 'jdbc:mysql://127.0.0.1:7?ssl=0'])
  t.same(via('postgresql+psycopg://db:6/x'), [6, 'postgresql+psycopg://127.0.0.1:7/x'])
  t.same(via('host=db port=6 user=a'), [6, 'host=127.0.0.1 port=7 user=a'])
  t.same(via('a:1@tcp(localhost:3306)/x'), [3306, 'a:1@tcp(localhost:7)/x'])
  t.same(via('mongodb://db?replicaSet=a&directConnection=false'), [
    27017,
    'mongodb://127.0.0.1:7/?replicaSet=a&directConnection=true',
  ])
  t.same(via('host=db dbname=x'), [5432, 'host=127.0.0.1 dbname=x port=7'])
  t.same(via('Server=localhost;Port=6'), [6, 'Server=localhost;Port=7'])
  t.same(via('postgresql:///x?host=db&port=6'), [6, 'postgresql:///x?host=127.0.0.1&port=7'])
  t.same(via('r2dbc:postgresql://localhost/x'), [5432, 'r2dbc:postgresql://localhost:7/x'])
  t.same(via('localhost:6379,password=x'), [6379, 'localhost:7,password=x'])
  t.same(via('postgres://a:b,c@localhost:6/x'), [6, 'postgres://a:b,c@localhost:7/x'])
  for (const [text, why] of [
    ['sqlite:///shop.db', /SQLite/],
    ['mongodb+srv://a:b@c.example/x', /SRV/],
    ['postgres://a:b@h1:5432,h2:5432/x', /several hosts/],
    ['postgres://localhost/x?port=5433', /second host or port/],
    ['postgres://a@localhost:5432/x?host=/var/run', /second host or port/],
  ] as const)
    t.match([serviceAddress(text), whyNoAddress(text)], [undefined, why], text)
})

t.test('each bug of a consumer with a store has its own remedy, and its twin passes', async (t) => {
  const once = (marksFirst: boolean): Handler => {
    const marks = new Set<string>()
    return (it) => {
      const isNew = !marks.has(it.key)
      marks.add(it.key)
      if (marksFirst && isCrashDue(it)) return 'crash'
      if (isNew) it.store()
      return isCrashDue(it) ? 'crash' : void it.commit()
    }
  }
  t.equal(modelRun(stated, once(false)).report.verdict, 'passed')
  t.match(found(stated, once(true)), [['output-missing', 1, /mark in the same transaction/]])
  t.match(
    found(stated, (it) => {
      it.commit()
      return isCrashDue(it) ? 'crash' : void it.store()
    }),
    [['output-missing', 1, /commit it only after the write/]],
  )
  t.match(
    found(stated, (it) => {
      it.store()
      return isCrashDue(it) ? 'crash' : void it.commit()
    }),
    [['output-duplicated', 1, /not idempotent/]],
  )
  const failing =
    (handle: (it: Work) => void): Handler =>
    (it) => {
      if (it.n === 40) it.fault('cut-service')
      if (it.n === 40) handle(it)
      else it.store()
      return void it.commit()
    }
  t.match(
    found(
      stated,
      failing(() => {}),
    ),
    [['output-missing', 1, /do not swallow/]],
  )
  t.match(
    found(stated, (it) => {
      if (isCrashDue(it)) return 'crash'
      it.spend(it.n === 40 ? 50 : 0)
      if (it.n !== 40) it.store()
      it.commit()
      if (it.n !== 40) return undefined
      it.spend(60)
      return void it.fault('cut-service')
    }),
    [['output-missing', 1, /write the mark in the same transaction/]],
    'an outage after the commit is not the cause',
  )
  const { report } = modelRun(
    stated,
    failing((it) => it.send('in.DLT')),
  )
  t.match(report, {
    verdict: 'passed',
    unchecked: [
      /1 record of in that went to a dead-letter/,
      /^the order of a key.*give the feed keys/,
      /^two instances/,
    ],
  })
})

t.test('a row without its record is found, unless an outbox sends it later', async (t) => {
  const scenario: Scenario = { time: '8s', expect: [{ from: to, to: 'out' }] }
  const sender =
    (hasOutbox: boolean): Handler =>
    (it) => {
      if (it.delivery === 1) it.store()
      if (!isCrashDue(it)) return void [it.delivery === 1 && it.send('out'), it.commit()]
      if (hasOutbox) it.later(45_000, () => it.send('out'))
      return 'crash'
    }
  t.match(found(scenario, sender(false)), [['output-missing', 1, /dual write/]])
  t.equal(modelRun(scenario, sender(true)).report.verdict, 'passed')
})

t.test('the run without faults shows which field is stored, and which topics follow', async (t) => {
  const { evidence } = modelRun(open, (it) => {
    it.store(String(it.n))
    it.send('out', 'customer', `{"id":${it.n}}`)
    return void it.commit()
  })
  t.match(fitted(evidence).expect, [
    { from: 'in', to: 'the store', by: 'value.n', delivery: 'exactly-once' },
    { from: 'the store', to: 'out', as: 'value.id', delivery: 'at-least-once' },
  ])
})

t.test('what cannot be judged is said before any fault, with the line to add', async (t) => {
  const why = (scenario: Scenario, work: (it: Work) => unknown) => {
    const handle: Handler = (it) => void [work(it), it.commit()]
    const { evidence } = modelRun({ ...scenario, time: '2s' }, handle, { isBattery: true })
    const plan = scenario.expect ? fitted(evidence) : evidence.plan
    return whyUnjudgeable({ ...evidence, plan })?.join('\n')
  }
  t.equal(
    why({}, (it) => it.send('out')),
    undefined,
  )
  t.equal(
    why(open, (it) => it.store()),
    undefined,
  )
  t.match(
    why({}, () => {}),
    /no output.*--stored.*--receiver.*--feed in=FILE/s,
  )
  t.match(
    why({}, (it) => it.send('in.DLT')),
    /reached only in.DLT.*--feed in=FILE/s,
  )
  t.match(
    why(open, () => {}),
    /the store has got no new row/,
  )
  t.match(
    why(open, (it) => it.store(`row ${it.n}`)),
    /such as "row 1", and none has the id/,
  )
  t.match(
    why(open, (it) => [it.store(), it.store()]),
    /in the store more than once/,
  )
  t.match(
    why(open, (it) => it.n % 2 && it.store()),
    /10 of 21 ids of in did not reach.*where/s,
  )
  const workloads = [{ kind: 'feed', params: { topic: 'in', value: '{"order_uid":"a1"}' } }]
  t.match(
    why({ ...open, workloads }, (it) => it.store('a1')),
    /value.order_uid .* does not change/,
  )
  const history = new ApplicationHistory({ now: () => 0 })
  history.printed(1, 'bootstrap.servers = [127.0.0.1:1,127.0.0.1:2]')
  const policy = policyOf(compileScenario({}), 'battery')
  t.equal(whyUnconnected(history, policy), undefined)
  history.printed(1, 'dial tcp: address 127.0.0.1:1,127.0.0.1:2: too many colons in address')
  t.match(whyUnconnected(history, policy), [/takes? one address/, /--one-address/])
  t.equal(whyUnconnected(history, { ...policy, givenOptions: ['--one-address'] }), undefined)
})

t.test('a store that cannot be read has no missing rows', async (t) => {
  const { evidence } = modelRun(stated, (it) => void [it.store(), it.commit()])
  evidence.logs.setRows('the store', 'it exited with code 2')
  const { verdict, findings, inconclusive } = reportOf({ ...evidence })
  t.same([verdict, findings, inconclusive], ['inconclusive', [], ['it exited with code 2']])
})

t.test('a feed that begins at another number has none of the earlier ids', async (t) => {
  const value = '{"order_uid":7,"n":{{n}}}'
  const params = { topic: 'orders', first: 50_001, value, unique: 'value.order_uid' }
  const [feed] = feedsOf(compileScenario({ workloads: [{ kind: 'feed', params }] }))
  t.match(feed && feedRecord(feed, 2, 0), {
    key: 'orders-50002',
    value: '{"order_uid":50002,"n":50002}',
  })
  t.equal(idField('orders', ['{"customer_id":1,"order_uid":"b5"}']), 'value.order_uid')
})

t.test('an accepted finding is listed, and does not fail the run', async (t) => {
  const doubling: Handler = (it) => {
    it.store()
    return isCrashDue(it) ? 'crash' : void it.commit()
  }
  t.match(reportLines(modelRun(stated, doubling).report).join('\n'), /--accept output-duplicated/)
  const { report } = modelRun({ ...stated, accept: ['output-duplicated'] }, doubling)
  t.equal(report.verdict, 'passed')
  t.match(reportLines(report).join('\n'), /accepted \(output-duplicated\): 1 record/)
})

t.test('only the name of a finding can be accepted', async (t) => {
  t.throws(() => livePlan({ accept: ['nonsense'] }, {}), /accept.*output-missing/)
  t.same(livePlan({ accept: ['kafkajs-moved-leader'] }, {}).accept, ['kafkajs-moved-leader'])
})

t.test('a crash is not blamed for a record that the process had got past', async (t) => {
  const findings = found(stated, (it) => {
    if (it.n !== 39) it.store()
    if (it.delivery === 1 || it.n !== 40) it.commit()
    it.spend(5)
    return isCrashDue(it) ? 'crash' : undefined
  })
  t.same(findings, [['output-missing', 1, undefined]])
})

t.test('a topic that lacks a record before the faults is not left out in silence', async (t) => {
  const lossy: Handler = (it) => void [it.store(), it.n === 7 || it.send('out'), it.commit()]
  const scenario: Scenario = { time: '2s', expect: [{ to, within: '2m' }] }
  const { evidence } = modelRun(scenario, lossy, { isBattery: true })
  const plan = fitted(evidence)
  t.match(plan.expect?.[1], { from: 'the store', to: 'out', within: 120_000 })
  t.match(whyUnjudgeable({ ...evidence, plan })?.[0], /1 of 20 ids of the store did not reach out/)
  const { report } = modelRun(stated, lossy, { isBattery: true })
  t.match(report.inconclusive, [/^out was not checked.*within/])
})

t.test('a service that the application does not call is named', async (t) => {
  const plan = compileScenario({ services: [{ env: 'API' }, { env: 'DB' }] })
  t.notMatch(whyBypassed(plan, ['API'], { DB: 'postgres://db/shop' })?.join(), /MongoDB/)
  t.match(whyBypassed(plan, ['API'], { DB: 'mongodb://db/shop' }), [
    /past the proxy.* the address in DB/,
    /name the variable/,
    /5432=/,
    /directConnection=true/,
  ])
  t.equal(whyBypassed(plan, ['DB', 'API']), undefined)
})

t.test('a PUT to one URL counts once for an id, whatever its body', async (t) => {
  const verdict = (method: string) =>
    modelRun(
      { time: '8s', expect: [{ from: 'in', to: { receiver: 'API' }, as: 'anywhere' }] },
      (it) => {
        it.store(`${method} /orders/${it.key}`)
        return isCrashDue(it) ? 'crash' : void it.commit()
      },
    ).report.verdict
  t.same([verdict('PUT'), verdict('POST')], ['passed', 'violated'])
})

t.test("the rows of one topic are not taken for another's by their numbers", async (t) => {
  const { evidence } = modelRun(
    open,
    (it) => void [it.store(`order-${50_000 + it.n}`), it.commit()],
  )
  const { logs, plan } = evidence
  const feeds = ['order', 'refund'].map((topic) => {
    const log = logs.open({ topic, partition: 0, startOffset: 0, endOffset: 9, isCompacted: false })
    for (let offset = 0; offset < 9; offset++) {
      const n = 50_001 + offset
      const [key, value] = [Buffer.from(`${topic}-${n}`), Buffer.from(`{"n":${n}}`)]
      logs.add(log, { offset, timestamp: 0, key, value, headers: [] })
    }
    return { kind: 'feed', params: { topic } }
  })
  const { workloads } = compileScenario({ workloads: feeds })
  const both = fitted({ ...evidence, plan: { ...plan, workloads } })
  t.match(both.expect, [{ from: 'order' }])
  const policy = { ...evidence.policy, hasFile: false }
  t.match(
    whyUnjudgeable({ ...evidence, plan: both, policy })?.[0],
    /^no id of refund is in a store/,
  )
})

t.test('rows that count for two topics prove nothing', async (t) => {
  const { evidence } = modelRun(open, (it) => void [it.store(`${50_000 + it.n}`), it.commit()])
  const doubtsWith = (firstRefund: number) => {
    const feeds = [50_001, firstRefund].map((first, at) => {
      const topic = `${at === 0 ? 'order' : 'refund'}-${firstRefund}`
      const place = { topic, partition: 0, startOffset: 0, endOffset: 9, isCompacted: false }
      const log = evidence.logs.open(place)
      for (let offset = 0; offset < 9; offset++) {
        const [key, value] = [Buffer.from(`${first + offset}`), Buffer.from('{}')]
        evidence.logs.add(log, { offset, timestamp: 0, key, value, headers: [] })
      }
      return { kind: 'feed', params: { topic } }
    })
    const { workloads } = compileScenario({ workloads: feeds })
    const plan = fitted({ ...evidence, plan: { ...evidence.plan, workloads } })
    return sharedRows(ledgerOf({ ...evidence, plan }).records)
  }
  t.match(doubtsWith(50_001), [{ reason: /^the same rows of the store count for order-50001 and/ }])
  t.strictSame(doubtsWith(50_011), [])
})

t.test('the battery cuts each call, loses each response, and answers with 503', async (t) => {
  const { history } = modelRun(stated, (it) => void [it.store(), it.commit()]).evidence
  const { faults } = standardBattery([{ history, roundTrips: 3, receivers: ['API'] }])
  const paramsOf = (kind: string) =>
    faults.flatMap((each) => ('kind' in each && each.kind === kind ? [each.params] : []))
  t.same(paramsOf('lose-service-response'), [{ skip: 0 }, { skip: 1 }, { skip: 2 }])
  const cuts = [{ skip: 0 }, {}, { skip: 1 }, { skip: 2 }, { service: 'API', status: 503, skip: 0 }]
  t.same(paramsOf('cut-service'), cuts)
  const fates = (params: Record<string, string | number>) => {
    const services = [{ env: 'API' }]
    const [fault] = compileScenario({
      services,
      faults: [{ at: 0, kind: 'cut-service', params }],
    }).faults
    const rule = fault && serviceRule('cut-service', fault, () => {})
    return (['connect', 'call', 'call', 'connect'] as const).map(
      (type) => rule?.({ service: 'API', type, origin: () => ({}) })?.type,
    )
  }
  t.same(fates({ skip: 1 }), [undefined, undefined, 'reset', 'reset'])
  t.same(fates({ status: 503 }), [undefined, 'answer', 'answer', undefined])
})

t.test('with connections, only the first connection that gets a response is slow', async (t) => {
  const [fault] = compileScenario({
    services: [{ env: 'DB' }],
    faults: [{ at: 0, kind: 'slow-service', params: { ms: 1_200, connections: 1 } }],
  }).faults
  const rule = fault && serviceRule('slow-service', fault, () => {})
  const [login, first, second] = [{}, {}, {}]
  const fates = [login, first, second, first].map((from) =>
    rule?.({ service: 'DB', type: 'response', isUncounted: from === login, origin: () => from }),
  )
  const delay = { type: 'delay', ms: 1_200 }
  t.same(fates, [undefined, delay, undefined, delay])
})

t.test('a group that never commits gets a note, also if its writes are idempotent', async (t) => {
  const { report } = modelRun(stated, (it) => {
    if (it.delivery === 1) it.store()
    return it.delivery === 1 && it.n % 20 === 0 ? 'rewind' : undefined
  })
  t.match(report.findings, [{ severity: 'note', summary: /and no offset was committed$/ }])
})

t.test('a batch that is dropped for a record that came again is no early commit', async (t) => {
  const findings = found(stated, (it) => {
    if (it.n < 40 || it.n > 43) it.store()
    if (isCrashDue(it)) return 'crash'
    if (it.n < 40 || it.n >= 43) it.commit()
    if (it.n !== 43 || it.delivery > 1) return undefined
    it.spend(1_500)
    return 'crash'
  })
  t.match(findings, [['output-missing', 4, /its batch came again/]])
})

t.test(
  'a record that is passed over is no early commit, however soon the next crash is',
  async (t) => {
    const findings = found(stated, (it) => {
      if ((it.n === 40 || it.n === 42) && it.delivery === 1) return 'crash'
      if (it.n !== 40 && it.n !== 41) it.store()
      return void it.commit()
    })
    // No earlier process had the second of the two records, and the crash follows its commit.
    t.match(findings, [
      ['output-missing', 1, /came again, and was passed over/],
      ['output-missing', 1, /committed before the record is processed/],
    ])
  },
)

t.test('two rows for each record without any fault are no violation', async (t) => {
  const { evidence } = modelRun(stated, (it) => void [it.store(), it.store(), it.commit()])
  const unjudgeable = whyUnjudgeable(evidence)
  t.match(reportOf({ ...evidence }, { unjudgeable }), { verdict: 'inconclusive', findings: [] })
})

t.test('a pass says that DISTINCT hides doubled rows', async (t) => {
  const expect = [{ from: 'in', to: { stored: 'select DISTINCT id' } }]
  const { report } = modelRun({ time: '1s', expect }, (it) => void [it.store(), it.commit()])
  t.match(report.unchecked.join(), /doubled rows, which the DISTINCT/)
})

t.test('an outbox whose sends are all refused is not told to send them again', async (t) => {
  const { evidence } = modelRun({ time: '2s', expect: [{ from: to, to: 'out' }] }, (it) => {
    if (it.n === 7) it.fault('refusal')
    return void [it.store(), it.n === 7 || it.send('out'), it.commit()]
  })
  const place = { topic: 'out', partition: 0 }
  const records = [{ offset: 0, timestamp: 0, key: Buffer.from('in-7'), value: null, headers: [] }]
  const batches = [{ ...place, producerId: 1, isTransactional: false, records }]
  const results = [{ ...place, errorCode: 45, baseOffset: -1, isLogAppendTime: false }]
  for (const request of [-1, -2]) {
    evidence.history.observe({
      type: 'produce',
      request,
      broker: 1,
      connection: 1,
      acks: -1,
      batches,
    })
    evidence.history.observe({ type: 'produced', request, results })
  }
  const [finding] = reportOf({ ...evidence }).findings
  t.match(finding?.remedy, /sent 2 times, and refused with OUT_OF_ORDER.*new producer/)
  t.match(finding?.story.map(({ text }) => text).join(), /refusal/)
})

t.test('the verdict says so if the checked database may have no proxy', async (t) => {
  const { history } = modelRun(stated, (it) => void [it.store(), it.commit()]).evidence
  const services = {
    callsPerInput: 2,
    callsByKind: [],
    called: new Set(['any']),
    opaque: [],
    skippedStatements: [],
  }
  const policy = policyOf(compileScenario({}), 'battery')
  const runner = {
    policy,
    applications: {
      runners: [
        {
          instances: { slots: 1 },
          feeds: { topics: [], unsent: {} },
          services,
          context: { history },
        },
      ],
    },
  }
  const gaps = (service: object, stored: string) => {
    const plan = compileScenario({ services: [service], expect: [{ to: { stored } }] })
    return gapsOf(batteryOf({} as never, runner as never, withReaders(plan)).inapplicable)
  }
  const psql = 'psql "$DATABASE_URL" -Atc "select id from invoices"'
  t.same(gaps({ env: 'REDIS_URL' }, psql), ['failures of any database other than REDIS_URL'])
  t.same(gaps({ env: 'DATABASE_URL' }, psql), [])
  t.same(gaps({ listen: 5432, address: 'localhost:5433' }, 'psql -p 5433 -Atc "select 1"'), [])
})

t.test('the verdict does not ask for a proxy in front of a file', async (t) => {
  const { history } = modelRun(stated, (it) => void [it.store(), it.commit()]).evidence
  const services = {
    callsPerInput: 0,
    callsByKind: [],
    called: new Set(),
    opaque: [],
    skippedStatements: [],
  }
  const policy = policyOf(compileScenario({}), 'battery')
  const runner = {
    policy,
    applications: {
      runners: [
        {
          instances: { slots: 1 },
          feeds: { topics: [], unsent: {} },
          services,
          context: { history },
        },
      ],
    },
  }
  const world = { variables: { DB: 'sqlite:///shop.db' } }
  const gaps = (databases: object[], stored = 'select id from invoices') => {
    const plan = compileScenario({ databases, expect: [{ to: { stored } }] })
    return gapsOf(batteryOf(world as never, runner as never, plan).inapplicable)
  }
  const [file, server] = [{ address: './shop.db' }, { address: 'postgres://localhost/shop' }]
  t.same(gaps([file]), ['failures of the database, since SQLite is a file'])
  t.same(gaps([{ env: 'DB' }]), gaps([file]))
  t.same(gaps([server]), ['failures of the database, which need --service'])
  t.same(gaps([file, server]), gaps([server]))
  t.same(gaps([file], 'psql -Atc "select id from invoices"'), gaps([server]))
})

t.test('a proxy cannot have the port of its service on the same machine', async (t) => {
  const planOf = (address: string) => compileScenario({ services: [{ listen: 5432, address }] })
  t.throws(() => planOf('localhost:5432'), { message: /cannot both have port 5432/ })
  t.match(planOf('db.example:5432').services, [{ listen: 5432 }])
})

t.test('an earlier start at the end does not explain a swallowed error', async (t) => {
  const { evidence } = modelRun(
    stated,
    (it) => void (it.n === 40 ? it.fault('cut-service') : it.store()),
  )
  const start = { atMs: 0, request: 0, instance: 1, from: 0, offset: 1, answer: undefined }
  for (const { latestStarts } of evidence.history.reads) latestStarts.push(start)
  t.match(reportOf({ ...evidence }).findings, [
    { cause: 'store-error', remedy: /the consumer went on/ },
  ])
})
