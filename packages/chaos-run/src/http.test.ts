// The ledger of an `http` workload against the logs, and the tracing of records that no broker has got.

import { faultKinds, isLiveOnly } from '@actorlog/chaos/faults'
import { compileScenario, readScenario } from '@actorlog/chaos/scenario'
import { encodeRequest } from '@actorlog/protocol'
import { produceApi, saslHandshakeApi } from '@actorlog/protocol/client'
import { BatchBuilder } from '@actorlog/records'
import t from 'tap'
import { ledgerOf } from './checks/ledger/ledger.ts'
import { fitted } from './facts/fit.ts'
import {
  ApplicationHistory,
  explainCommand,
  FinalLogs,
  hasCaughtUp,
  httpWorkloadsOf,
  inputStories,
  policyOf,
  reportOf,
  suspectsLoss,
} from './index.ts'
import { rowsWaitMs, waitEndMs } from './run/phases/waiting.ts'

const params = { url: 'http://localhost:{{port}}/orders/{{id}}', to: 'out' }
const planOf = (more: object = {}) =>
  compileScenario({ workloads: [{ kind: 'http', params: { ...params, ...more } }] })
const output = { topic: 'out', partition: 0 }

/** A run by hand; each request takes 100 ms. */
function run(firstRequests = 20) {
  const plan = planOf()
  let [now, request, instance] = [0, 0, 1]
  const history = new ApplicationHistory({ now: () => now })
  const logs = new FinalLogs(history.bys)
  const log = logs.open({ ...output, startOffset: 0, endOffset: 0, isCompacted: false })
  const batchOf = (id: string, changes: object = {}) => {
    const value = Buffer.from(`{"order":"${id}"}`)
    const record = {
      offset: log.endOffset,
      timestamp: 1,
      key: Buffer.from(id),
      value,
      headers: [],
      ...changes,
    }
    return {
      record,
      batches: [{ ...output, producerId: 1, isTransactional: false, records: [record] }],
    }
  }
  history.note({ type: 'started' })
  const it = {
    history,
    ask(id: string, status?: number) {
      const asked = { workload: 0, id, line: 'POST /orders', atMs: now, instance }
      now += 100
      history.http.add(
        { ...asked, endMs: now },
        status ? { type: 'response', status, body: '' } : { type: 'unanswered', why: 'ECONNRESET' },
      )
    },
    send(id: string, errorCode = 0, changes: object = {}) {
      const { record, batches } = batchOf(id, changes)
      history.observe({
        type: 'produce',
        request: ++request,
        broker: 1,
        connection: 1,
        acks: -1,
        batches,
      })
      const results = [{ ...output, errorCode, baseOffset: record.offset, isLogAppendTime: false }]
      history.observe({ type: 'produced', request, results })
      if (errorCode !== 0) return
      logs.add(log, record)
      log.endOffset += 1
    },
    serve(count: number) {
      for (let at = 0; at < count; at++) {
        it.ask(`ok-${log.endOffset}`, 201)
        it.send(`ok-${log.endOffset}`)
      }
    },
    end(type: 'crashed' | 'terminated', ...dropped: string[]) {
      history.note({ type, text: '', instance })
      for (const id of dropped)
        history.observe({ type: 'produceDropped', request: 0, batches: batchOf(id).batches })
      history.note({ type: 'started', instance: ++instance })
      history.observe({ type: 'other', request: ++request })
    },
    heal(served = 1) {
      now += 1
      history.note({ type: 'healed' })
      it.serve(served)
    },
    after: (ms: number) => ({
      plan,
      history,
      logs,
      endMs: now + ms,
      policy: policyOf(plan, 'file'),
    }),
  }
  it.serve(firstRequests)
  return it
}

t.test('only a request with a 2xx response must have its record', async (t) => {
  const it = run()
  it.ask('rejected', 503)
  it.ask('unanswered')
  it.ask('stored-unanswered')
  it.send('stored-unanswered')
  it.end('crashed', 'unanswered')
  it.heal()
  t.ok(hasCaughtUp(it.after(1_000)))
  t.match(reportOf(it.after(1_000)), {
    verdict: 'passed',
    requests: { accepted: 21, rejected: 1, unanswered: 2, refused: 0, omitted: 0 },
  })
})

t.test('an outbox that builds a refused record anew has sent it again', async (t) => {
  const notesAfter = (status: number, changes?: object) => {
    const it = run()
    it.ask('late', status)
    it.send('late', 19)
    it.send('ok-1')
    if (changes) it.send('late', 0, changes)
    it.heal()
    return reportOf(it.after(20_000)).findings.map(({ check }) => check)
  }
  t.same(notesAfter(201, { value: Buffer.from('{"order":"late","attempt":2}') }), [])
  t.same(notesAfter(503, { timestamp: 2 }), [])
  t.same(notesAfter(503), ['send-abandoned'])
})

t.test('another record of the same request does not replace a refused record', async (t) => {
  const notesAfter = (others: number[], ...errorCodes: number[]) => {
    const it = run(0)
    const serve = (id: string, codes: number[]) => {
      it.ask(id, 201)
      for (const [at, code] of codes.entries())
        it.send(id, code, { value: Buffer.from(`{"order":"${id}","event":${at}}`) })
    }
    serve('late', errorCodes)
    it.heal(0)
    for (const [at, count] of others.entries()) serve(`whole-${at}`, Array(count).fill(0))
    return reportOf(it.after(20_000))
      .findings.map((it) => `${it.severity}: ${it.summary}`)
      .join()
  }
  const [dropped, unknown] = [/never sent again/, /^note: .* may have been dropped or built anew/]
  t.match(notesAfter([3, 3], 0, 19, 0), dropped)
  t.match(notesAfter([3, 3], 19, 0, 0), dropped)
  t.equal(notesAfter([3, 3], 0, 19, 0, 0), '')
  t.match(notesAfter([1], 0, 19, 0), unknown)
  t.match(notesAfter([1, 3, 3, 4], 19, 0), unknown)
  t.match(notesAfter([1, 3, 3, 4], 0, 19, 0, 0), unknown)
  t.match(notesAfter([1, 3, 3, 4], 0, 19), dropped)
})

t.test('a lost request is traced to what lost it, and only after heal.within', async (t) => {
  const losses: [(it: ReturnType<typeof run>) => void, RegExp, RegExp][] = [
    [
      (it) => it.end('crashed', 'lost'),
      /was killed;its send to out-0 reached no broker/,
      /await the send first/,
    ],
    [
      (it) => it.end('crashed'),
      /with 202;the application was killed;no record/,
      /await the send first/,
    ],
    [(it) => it.end('terminated'), /SIGTERM/, /flush the producer/],
    [(it) => it.send('lost', 19), /refused with NOT_ENOUGH_REPLICAS;no record/, /the send failed/],
    [() => {}, /with 202;no record/, /no fault explains it/],
  ]
  for (const [lose, story, remedy] of losses) {
    const it = run()
    it.ask('lost', 202)
    lose(it)
    it.serve(30)
    it.end('crashed')
    it.heal()
    t.notOk(hasCaughtUp(it.after(30_000)))
    t.match(reportOf(it.after(30_000)), {
      verdict: 'inconclusive',
      inconclusive: [/may yet reach/],
    })
    const [found] = reportOf(it.after(60_000)).findings
    t.match(found, {
      check: 'request-lost',
      severity: 'violation',
      count: 1,
      summary: /\(lost\)/,
      remedy,
    })
    t.match(found?.story.map(({ text }) => text).join(';'), story)
  }
})

t.test('a request that a slow restart accepts late gets the whole of heal.within', async (t) => {
  const it = run()
  it.end('crashed')
  it.heal(0)
  for (let n = 0; n < 590; n++) it.ask(`starting-${n}`)
  it.ask('late', 202)
  t.equal(waitEndMs(it.after(0)), it.after(60_000).endMs)
  t.match(reportOf(it.after(2_000)), { verdict: 'inconclusive', findings: [] })
  t.match(reportOf(it.after(60_000)).findings, [{ check: 'request-lost', inputs: ['late'] }])
})

t.test('an outbox may send the record long after the crash', async (t) => {
  const it = run()
  it.ask('late', 202)
  it.end('crashed', 'late')
  it.serve(100)
  t.ok(suspectsLoss(it.after(0)))
  it.heal()
  it.send('late')
  t.equal(reportOf(it.after(1_000)).verdict, 'passed')
})

t.test('an application that serves no more after the faults does not pass', async (t) => {
  const it = run()
  it.heal(0)
  it.ask('next', 500)
  t.match(reportOf(it.after(60_000)).inconclusive, [/no request after the faults: .* with 500/])
})

t.test('the id that a command misses is traced to the crash that dropped its send', async (t) => {
  const it = run()
  const builder = new BatchBuilder()
  builder.append(1, Buffer.from('held'), null)
  const topicData = [{ name: 'out', partitionData: [{ index: 0, records: builder.build() }] }]
  const header = { apiVersion: 9, correlationId: 1, clientId: 'app' }
  it.end('crashed')
  const held = encodeRequest(produceApi, header, { acks: -1, timeoutMs: 1, topicData })
  it.history.tap.instanceOf = () => 1
  it.history.tap.connection(1, { host: 'app', port: 1 }).dropped(held)
  t.equal(it.history.sends.counts.sent, 20)
  const explained = (id: string) =>
    explainCommand(
      { line: 'check', exit: 'failed', output: [], ids: { missing: [id], twice: [] } },
      inputStories(it.after(0), 'key', new Set([id])),
      false,
    )
  t.match(explained('held'), [
    {
      story: [
        { text: /was killed/ },
        { text: /reached no broker/ },
        { text: 'the check misses it' },
      ],
      remedy: /await the send/,
    },
  ])
  t.match(explained('ok-1'), [{ story: { length: 0 }, remedy: /no failed send/ }])
})

t.test('the tokens after version 0 of SaslHandshake are no requests', async (t) => {
  const history = new ApplicationHistory({ now: () => 0 })
  const connection = history.tap.connection(1)
  const header = { apiVersion: 0, correlationId: 1, clientId: 'app' }
  const handshake = encodeRequest(saslHandshakeApi, header, { mechanism: 'PLAIN' })
  // Long enough to be read as a header.
  const token = Buffer.from(`\0\0\0\0\0app\0${'x'.repeat(40_000)}`)
  token.writeInt32BE(token.length - 4)
  for (const part of [...handshake, token]) connection.request(part)
  t.same([history.counts.requests, history.protocol.refusedVersions.size], [1, 0])
  for (const part of handshake) connection.request(part)
  t.equal(history.counts.requests, 2)
})

t.test('the parameters are checked where they are written', async (t) => {
  const wrong: [object, RegExp][] = [
    [{ url: 'http://orders.example/{{id}}' }, /url.*on this machine/],
    [{ url: 'http://localhost.example/{{id}}' }, /url.*on this machine/],
    [{ url: 'http://localhost:99999/{{id}}' }, /url.*on this machine/],
    [{ url: 'http://localhost:8080/orders' }, /needs \{\{id\}\}/],
    [{ to: { stored: ' ' } }, /to.stored.*a line for the shell/],
    [{ id: 'same' }, /ids differ/],
    [{ id: '{{n}}' }, /as.*by chance/],
    [{ headers: { token: 'a\nb' } }, /one line/],
    [{ body: '{{key}}' }, /is unknown/],
  ]
  for (const [more, error] of wrong) t.throws(() => planOf(more), error)
  const catalogue = { faults: faultKinds.filter((kind) => !isLiveOnly(kind)), workloads: [] }
  t.throws(
    () => compileScenario({ workloads: [{ kind: 'http', params }] }, { catalogue }),
    /chaos run/,
  )
  const written = readScenario(`workloads:
  - kind: http
    params: { url: 'http://localhost:1', to: out, body: { id: {{id}}, n: {{n}}, total: 10.0 } }`)
  t.match(httpWorkloadsOf(compileScenario(written)), [
    { method: 'POST', body: '{"id":"{{id}}","n":{{n}},"total":10.0}' },
  ])
})

t.test(
  'a request makes one call to a receiver, unless it makes several without faults',
  async (t) => {
    const reportWith = (callsEach: number) => {
      const it = run()
      const plan = compileScenario({
        workloads: [{ kind: 'http', params: { url: params.url } }],
        expect: [{ to: { receiver: 'API' } }],
      })
      const { logs } = it.after(0)
      const place = { topic: 'the receiver', partition: 0, startOffset: 0, endOffset: 0 }
      const log = logs.open({ ...place, isCompacted: false })
      const call = (id: string) => {
        const [key, value, timestamp] = [Buffer.from('POST /'), Buffer.from(id), it.after(0).endMs]
        logs.add(log, { offset: log.endOffset++, timestamp, key, value, headers: [] })
      }
      for (const { id } of it.history.http.accepted) for (let n = 0; n < callsEach; n++) call(id)
      const shown = fitted({ ...it.after(0), plan })
      it.end('crashed')
      it.ask('late')
      call('ok-7')
      return reportOf({ ...it.after(1_000), plan: shown }).findings
    }
    t.match(reportWith(1), [{ check: 'output-duplicated', count: 1, remedy: /Idempotency-Key/ }])
    t.same(reportWith(2), [])
  },
)

t.test('the wait for unfinished rows does not repeat the wait for missing output', async (t) => {
  const it = run()
  it.end('terminated')
  it.heal(0)
  t.same(
    [0, 20_000, 60_000].map((ms) => rowsWaitMs(it.after(ms))),
    [60_000, 40_000, 15_000],
  )
})

t.test(
  'a request on its way through a topic is lost by the crash of another instance',
  async (t) => {
    const causesWith = (fetched: number) => {
      const [it, plan] = [run(), planOf({ to: { stored: 'list' } })]
      const { logs } = it.after(0)
      const log = logs.open({
        topic: 'the store',
        partition: 0,
        startOffset: 0,
        endOffset: 0,
        isCompacted: false,
      })
      it.history.counts.fetched = fetched
      it.history.note({ type: 'started', instance: 2 })
      it.ask('lost', 201)
      it.history.note({ type: 'crashed', text: '', instance: 2 })
      it.heal(20)
      for (const { id, endMs: timestamp } of it.history.http.accepted.filter(
        ({ id }) => id !== 'lost',
      ))
        logs.add(log, {
          offset: log.endOffset++,
          timestamp,
          key: Buffer.from(id),
          value: null,
          headers: [],
        })
      const [hop] = ledgerOf({ ...it.after(70_000), plan }).requests
      return hop?.rows.flatMap((row) => (row.fate === 'lost' ? row.loss?.cause : []))
    }
    t.same(causesWith(41), ['ended'])
    t.same(causesWith(0), ['dropped'], 'without a topic, the other instance never had it')
  },
)
