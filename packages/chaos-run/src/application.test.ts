// Each check gets a history that must fail, and a similar one of a correct application that must pass.

import { compileScenario, readScenario, type Scenario } from '@actorlog/chaos/scenario'
import { encodeRequest, encodeResponse, errorCodes } from '@actorlog/protocol'
import {
  consumerGroupHeartbeatApi,
  fetchApi,
  joinGroupApi,
  metadataApi,
  offsetFetchApi,
  produceApi,
  shareFetchApi,
} from '@actorlog/protocol/client'
import { encodeSubscription } from '@actorlog/protocol/consumer-protocol'
import { BatchBuilder } from '@actorlog/records'
import t, { containing } from 'tap'
import { whyMissed } from './facts/fault-purpose.ts'
import {
  ApplicationHistory,
  FinalLogs,
  feedRecord,
  feedsOf,
  hasFinding,
  policyOf,
  type RunEvent,
  reportHtml,
  reportJunit,
  reportOf,
} from './index.ts'
import { batteryTrials } from './run/phases/fault-outcomes.ts'
import { isRecovering } from './run/phases/waiting.ts'
import { standardBattery } from './run/steps/battery.ts'
import { coverageOf } from './run/steps/coverage-table.ts'

const bytes = (text: string) => new TextEncoder().encode(text)
const record = (key: string, offset = 0, timestamp = 1) => ({
  offset,
  timestamp,
  key: bytes(key),
  value: bytes('v'),
  headers: [],
})
const input = { topic: 'in', partition: 0 }
const output = { topic: 'out', partition: 0 }

/** A run by hand; each step takes 10 ms. */
function run(scenario: Scenario = {}, isQuick = false) {
  const plan = compileScenario(scenario)
  let now = 0
  let request = 0
  const history = new ApplicationHistory({ now: () => (now += 10), expect: plan.expect })
  history.note({ type: 'started' })
  const own = {
    history,
    note: (event: RunEvent) => history.note(event),
    /** `outcome`: the offset, or what came instead. */
    send(key: string, outcome: number | 'lost' | 'refused', options: Record<string, number> = {}) {
      const {
        acks = -1,
        producerId = -1,
        timestamp = 1,
        transactional = 0,
        sequence = -1,
        broker = 1,
      } = options
      const records = [record(key, 0, timestamp)]
      const batches = [
        { ...output, producerId, sequence, isTransactional: transactional === 1, records },
      ]
      history.observe({
        type: 'produce',
        request: ++request,
        broker,
        connection: 1,
        acks,
        batches,
      })
      if (outcome === 'lost') return
      const errorCode = outcome === 'refused' ? errorCodes.NOT_ENOUGH_REPLICAS : 0
      const baseOffset = outcome === 'refused' ? -1 : outcome
      const results = [{ ...output, errorCode, baseOffset, isLogAppendTime: false }]
      history.observe({ type: 'produced', request, results })
    },
    fetch(from: number, to = from) {
      history.observe({
        type: 'fetch',
        request: ++request,
        positions: [{ ...input, offset: from }],
      })
      if (to > from) history.observe({ type: 'fetched', request, ...input, from, to })
    },
    commit(offset: number) {
      const offsets = [{ ...input, offset }]
      history.observe({
        type: 'commit',
        request: ++request,
        group: 'g',
        isTransactional: false,
        offsets,
      })
    },
    crash() {
      history.note({ type: 'crashed', text: '' })
      history.note({ type: 'started' })
    },
    /** The logs are keys, each with an optional `@timestamp`. */
    evidence(inputs: string[], outputs: string[]) {
      history.note({ type: 'healed' })
      const logs = new FinalLogs(history.bys)
      for (const [place, keys] of [
        [input, inputs],
        [output, outputs],
      ] as const) {
        const log = logs.open({
          ...place,
          startOffset: 0,
          endOffset: keys.length,
          isCompacted: false,
        })
        for (const [offset, word] of keys.entries()) {
          const [key = '', timestamp = 1] = word.split('@')
          logs.add(log, record(key, offset, Number(timestamp)))
        }
      }
      return {
        plan,
        history,
        logs,
        endMs: now + 60_000,
        policy: policyOf(plan, 'file', isQuick ? 'settings' : undefined),
      }
    },
    /** Most of these producers have no idempotence, which is a note of its own. */
    report(inputs: string[], outputs: string[]) {
      const report = reportOf(own.evidence(inputs, outputs))
      const isShown = ({ check }: { check: string }) => isQuick || check !== 'not-idempotent'
      return { ...report, findings: report.findings.filter(isShown) }
    },
    found: (inputs: string[], outputs: string[]) =>
      own.report(inputs, outputs).findings.map((each) => `${each.severity} ${each.check}`),
  }
  return own
}

const atLeastOnce: Scenario = { expect: [{ from: 'in', to: 'out' }] }

t.test('a lost record is blamed on acks=1, or else on the cluster', async (t) => {
  for (const [acks, blame] of [
    [1, 'application'],
    [-1, 'cluster'],
  ] as const) {
    const it = run()
    it.send('a', 0, { acks })
    it.note({ type: 'leader', ...output, leader: 2, epoch: 1 })
    it.send('b', 0, { acks })
    it.crash()
    const [finding, ...more] = it.report([], ['b']).findings
    t.same(more, [])
    t.match(finding, { check: 'acknowledged-lost', blame, count: 1, record: { label: 'key "a"' } })
    t.same(
      finding?.story.slice(1).map(({ text }) => text),
      [
        'acknowledged at offset 0',
        'broker 2 became the leader of out-0, in epoch 1',
        'the new leader never had it, and broker 1 truncated it: offset 0 now holds key "b"',
      ],
    )
  }
})

t.test(
  'a retry doubles a record, unless that is allowed or the value is meant to repeat',
  async (t) => {
    const retry = (scenario?: Scenario) => {
      const it = run(scenario)
      it.send('a', 'lost')
      it.send('a', 1, { timestamp: 2 })
      return it
    }
    t.same(retry().found([], ['a', 'a@2']), ['violation duplicated-by-retry'])
    t.same(retry({ expect: [{ to: 'out' }] }).found([], ['a', 'a@2']), ['note duplicated-by-retry'])
    const repeating = retry()
    repeating.send('a', 2, { timestamp: 3 })
    t.same(repeating.found([], ['a', 'a@2', 'a@3']), [])
    const restarted = run()
    restarted.send('a', 'lost')
    restarted.crash()
    restarted.send('a', 1, { timestamp: 2 })
    t.same(restarted.found([], ['a', 'a@2']), [])
  },
)

t.test('a retry behind a later record is reordered, which other keys allow', async (t) => {
  for (const [scenario, severity] of [
    [{}, 'note'],
    [{ expect: [{ to: 'out', ordered: true }] }, 'violation'],
  ] as const) {
    const it = run(scenario)
    it.send('a', 'refused')
    it.send('b', 0)
    it.send('a', 1)
    t.same(it.found([], ['b', 'a']), [`${severity} reordered-by-retry`])
  }
  const inOrder = run()
  inOrder.send('a', 'refused')
  inOrder.send('b', 'refused')
  inOrder.send('a', 0)
  inOrder.send('b', 1)
  t.same(inOrder.found([], ['a', 'b']), [])
})

t.test('a send that is given up is a violation only if delivery is expected', async (t) => {
  for (const [scenario, severity] of [
    [{}, 'note'],
    [{ expect: [{ to: 'out' }] }, 'violation'],
  ] as const) {
    const it = run(scenario)
    it.send('a', 'refused')
    it.send('b', 0)
    t.same(it.found([], ['b']), [`${severity} send-abandoned`])
  }
})

t.test('commits ahead of the position skip records; a seek does not count', async (t) => {
  const keys = ['a', 'b', 'c', 'd', 'e']
  const ahead = run()
  for (const offset of [0, 1, 2]) {
    ahead.fetch(offset, offset + 1)
    ahead.commit(offset + 2)
  }
  ahead.crash()
  ahead.fetch(4, 5)
  t.match(ahead.report(keys, []), { verdict: 'violated', findings: [{ record: { offset: 3 } }] })
  const seeking = run()
  seeking.fetch(0, 1)
  seeking.commit(4)
  seeking.fetch(4, 5)
  seeking.commit(5)
  t.same(seeking.found(keys, []), [])
  const killedWhileSeeking = run()
  killedWhileSeeking.fetch(0, 1)
  killedWhileSeeking.commit(4)
  killedWhileSeeking.crash()
  killedWhileSeeking.fetch(4, 5)
  t.equal(killedWhileSeeking.report(keys, []).verdict, 'passed')
})

t.test('a consumer that never resumes is told from one that has exited', async (t) => {
  const stopped = () => {
    const it = run(atLeastOnce)
    it.fetch(0, 1)
    it.send('a', 0)
    it.commit(1)
    it.note({ type: 'fault', text: 'kill' })
    return it
  }
  t.same(stopped().found(['a', 'b'], ['a']), ['violation consumer-stalled'])
  const uncommitted = stopped()
  uncommitted.fetch(1, 2)
  uncommitted.send('b', 1)
  const { findings, ledger } = uncommitted.report(['a', 'b', 'c'], ['a', 'b'])
  t.match(findings[0]?.summary, /with 2 records waiting, 1 of them only for a commit$/)
  t.same(ledger[0]?.fates, { delivered: 2, pending: 1 })
  const failed = stopped()
  failed.note({ type: 'exited', isFailure: true, text: 'exited with code 1' })
  t.same(failed.found(['a', 'b'], ['a']), ['violation application-failed'])
  const done = stopped()
  done.note({ type: 'exited', isFailure: false, text: 'exited with code 0' })
  const { verdict, checks } = done.report(['a', 'b'], ['a'])
  t.equal(verdict, 'inconclusive')
  t.equal(checks.find(({ check }) => check === 'output-missing')?.status, 'skipped')
})

t.test('missing output names its cause, and redelivery is at-least-once', async (t) => {
  const early = run(atLeastOnce)
  early.fetch(0, 2)
  early.send('a', 0)
  early.commit(2)
  early.crash()
  early.fetch(2)
  t.match(early.report(['a', 'b'], ['a']).findings, [
    { check: 'output-missing', remedy: /committed before/ },
  ])
  const redelivered = (delivery: 'at-least-once' | 'exactly-once') => {
    const it = run({ expect: [{ from: 'in', to: 'out', delivery }] })
    for (const offset of [0, 1]) {
      it.crash()
      it.fetch(0, 1)
      it.send('a', offset, { producerId: 1, transactional: 1 })
    }
    it.commit(1)
    return it.report(['a'], ['a', 'a'])
  }
  t.equal(redelivered('at-least-once').verdict, 'passed')
  t.match(redelivered('exactly-once').findings, [{ remedy: /outside the transaction/ }])
})

t.test('a consumer that starts at the end is told whether it had a committed offset', async (t) => {
  const remedies = (commits: number[]) => {
    const it = run(atLeastOnce)
    it.fetch(0, 2)
    for (const [offset, key] of ['a', 'b'].entries()) it.send(key, offset)
    for (const offset of commits) it.commit(offset)
    it.crash()
    it.history.observe({ type: 'listedLatest', request: 0, offsets: [{ ...input, offset: 3 }] })
    it.fetch(3)
    return it.report(['a', 'b', 'c'], ['a', 'b']).findings.map(({ remedy }) => remedy)
  }
  t.match(remedies([]), [/auto.offset.reset=earliest/])
  t.match(remedies([1, 2]), [/though its group has a committed offset/])
})

/** A connection of a share consumer of `in`. */
function shareConnection(history: ApplicationHistory) {
  const connection = history.tap.connection(1)
  const topicId = 'AAAAAAAAAAAAAAAAAAAAAQ'
  const header = { apiVersion: 1, correlationId: 1, clientId: 'app' }
  const metadata = { ...header, apiVersion: 12 }
  connection.request(Buffer.concat(encodeRequest(metadataApi, metadata, { topics: null })))
  const topics = [{ errorCode: 0, name: 'in', topicId, partitions: [] }]
  connection.response(Buffer.concat(encodeResponse(metadataApi, metadata, { brokers: [], topics })))
  return {
    /** `acknowledgeTypes` are for the offsets from 0. */
    fetch(...acknowledgeTypes: number[]) {
      const batch = { firstOffset: 0, lastOffset: acknowledgeTypes.length - 1, acknowledgeTypes }
      const partitions = [{ partitionIndex: 0, acknowledgementBatches: [batch] }]
      const request = { ...shareFetchDefaults, topics: [{ topicId, partitions }] }
      connection.request(Buffer.concat(encodeRequest(shareFetchApi, header, request)))
    },
    respond(firstOffset: number, lastOffset: number) {
      const partition = {
        partitionIndex: 0,
        errorCode: 0,
        acknowledgeErrorCode: 0,
        currentLeader: { leaderId: 1, leaderEpoch: 0 },
        records: new Uint8Array(),
        acquiredRecords: [{ firstOffset, lastOffset, deliveryCount: 1 }],
      }
      const responses = [{ topicId, partitions: [partition] }]
      const response = {
        throttleTimeMs: 0,
        errorCode: 0,
        acquisitionLockTimeoutMs: 1,
        responses,
        nodeEndpoints: [],
      }
      connection.response(Buffer.concat(encodeResponse(shareFetchApi, header, response)))
    },
  }
}
const shareFetchDefaults = {
  groupId: 'workers',
  memberId: 'm',
  shareSessionEpoch: 0,
  maxWaitMs: 1,
  minBytes: 1,
  maxRecords: 10,
  batchSize: 10,
  forgottenTopicsData: [],
}

t.test(
  'a share consumer that acknowledges first is found; a released record is open',
  async (t) => {
    const report = (...types: number[]) => {
      const it = run(atLeastOnce)
      const first = shareConnection(it.history)
      first.fetch()
      first.respond(0, 1)
      it.send('a', 0)
      first.fetch(...types)
      it.crash()
      shareConnection(it.history).fetch()
      return it.report(['a', 'b'], ['a'])
    }
    t.match(report(1, 1).findings, [{ record: { offset: 1 }, remedy: /acknowledged before/ }])
    t.match(report(1, 2), { verdict: 'inconclusive', inconclusive: [/did not finish/] })
  },
)

t.test('records for a killed process count only if their connection lives on', async (t) => {
  const { history, crash } = run()
  const connection = shareConnection(history)
  connection.fetch()
  crash()
  connection.respond(0, 4)
  t.equal(history.counts.fetched, 0)
  connection.fetch()
  connection.respond(5, 5)
  t.equal(history.counts.fetched, 6)
})

t.test('records for an instance that runs count at once, though another was killed', async (t) => {
  const { history, crash } = run()
  history.tap.isRunning = () => true
  const connection = shareConnection(history)
  connection.fetch()
  crash()
  connection.respond(0, 4)
  t.equal(history.counts.fetched, 5)
})

t.test('instances that fence each other, or fail without a fault, do not pass', async (t) => {
  const report = (ids: string[]) => {
    const it = run()
    it.history.tap.isRunning = () => true
    it.fetch(0, 1)
    it.history.observe({
      type: 'fetch',
      request: 0,
      positions: [{ ...input, partition: 1, offset: 0 }],
    })
    it.commit(1)
    for (const [at, transactionalId] of ids.entries()) {
      it.history.observe(
        { type: 'transactionalId', request: 0, transactionalId },
        { instance: at + 1 },
      )
      if (at > 0)
        it.note({ type: 'exited', isFailure: true, text: 'failed', instance: at, restarts: true })
    }
    return it.report(['a'], [])
  }
  t.match(report(['x', 'x', 'x']), {
    verdict: 'violated',
    findings: [{ remedy: /give each its own/ }],
  })
  for (const ids of [
    ['x', 'x'],
    ['x', 'y', 'z'],
  ])
    t.match(report(ids), { verdict: 'inconclusive', inconclusive: [/failed before any fault/] })
})

t.test(
  'a record that was passed unfetched is lost, though the application is still at work',
  async (t) => {
    const it = run({ expect: [{ from: 'in', to: 'out' }] })
    it.history.observe({ type: 'listedLatest', request: 0, offsets: [{ ...input, offset: 1 }] })
    it.crash()
    it.fetch(1, 3)
    it.send('b', 0)
    it.commit(2)
    const evidence = it.evidence(['a', 'b', 'c'], ['b'])
    Object.assign(it.history.readsOf(input) ?? {}, { lastNewAtMs: evidence.endMs })
    t.match(reportOf(evidence, { faults: [] }).findings, [
      { count: 1, remedy: /auto.offset.reset/ },
      { check: 'not-idempotent' },
    ])
  },
)

t.test('a send that is refused after the kill is no ignored error', async (t) => {
  const it = run({ expect: [{ from: 'in', to: 'out' }] })
  it.fetch(0, 2)
  it.send('b', 0)
  for (let step = 0; step < 200; step++) it.fetch(2)
  it.commit(2)
  it.send('a', 'refused')
  it.crash()
  it.fetch(2)
  t.match(it.report(['a', 'b'], ['b']).findings, [{ remedy: /no further than the oldest/ }])
})

t.test('a loss names acks=0, and a stall names no record that the process never got', async (t) => {
  const lossy = run({ expect: [{ from: 'in', to: 'out' }] })
  lossy.fetch(0, 1)
  lossy.send('a', 'lost', { acks: 0 })
  for (let step = 0; step < 200; step++) lossy.fetch(1)
  lossy.fetch(1, 2)
  lossy.commit(2)
  lossy.crash()
  lossy.fetch(2)
  t.match(lossy.report(['a', 'b'], ['a']).findings, [{ remedy: /acks=0/ }, { check: 'weak-acks' }])
  const idle = run({ expect: [{ from: 'in', to: 'out' }] })
  idle.fetch(0, 2)
  idle.send('a', 0)
  idle.commit(1)
  idle.note({ type: 'crashed', text: '', instance: 1 })
  idle.note({ type: 'started' })
  idle.history.observe({ type: 'other', request: 0 })
  const [stall] = idle.report(['a', 'b'], ['a']).findings
  t.match(stall?.story.at(-1)?.text, /has not fetched offset 1 again/)
})

t.test('a subscription in a heartbeat names the topics of a run without a file', async (t) => {
  const { history } = run()
  const header = { apiVersion: 1, correlationId: 1, clientId: 'app' }
  const joining = { groupId: 'g', memberId: 'm', memberEpoch: 0, subscribedTopicNames: ['in'] }
  const connection = history.tap.connection(1)
  connection.request(Buffer.concat(encodeRequest(consumerGroupHeartbeatApi, header, joining)))
  t.same([...history.missingTopics], ['in'])
})

t.test('so does the subscription of a classic consumer', async (t) => {
  const missing = (protocolType: string) => {
    const { history } = run()
    const header = { apiVersion: 5, correlationId: 1, clientId: 'app' }
    const protocols = [{ name: 'range', metadata: encodeSubscription({ topics: ['in'] }, 0) }]
    const joining = { groupId: 'g', sessionTimeoutMs: 1, memberId: '', protocolType, protocols }
    const connection = history.tap.connection(1)
    connection.request(Buffer.concat(encodeRequest(joinGroupApi, header, joining)))
    const joined = { errorCode: 0, protocolName: 'range', leader: 'm', memberId: 'm', members: [] }
    for (const part of encodeResponse(joinGroupApi, header, joined)) connection.response(part)
    return [...history.missingTopics]
  }
  t.same([missing('consumer'), missing('connect')], [['in'], []])
})

t.test('a fetch session keeps its offsets on a new connection', async (t) => {
  const { history } = run()
  const header = { apiVersion: 12, correlationId: 1, clientId: 'app' }
  const exchange = (sessionEpoch: number, topics: object[], responses: object[]) => {
    const connection = history.tap.connection(1)
    const asked = {
      maxWaitMs: 0,
      minBytes: 1,
      sessionId: sessionEpoch && 7,
      sessionEpoch,
      topics,
      forgottenTopicsData: [],
    }
    connection.request(Buffer.concat(encodeRequest(fetchApi, header, asked as never)))
    const told = { throttleTimeMs: 0, errorCode: 0, sessionId: 7, responses }
    for (const part of encodeResponse(fetchApi, header, told as never)) connection.response(part)
  }
  const builder = new BatchBuilder()
  builder.append(0, null, null, [])
  const partition = { partitionIndex: 0, errorCode: 0, highWatermark: 1, abortedTransactions: null }
  exchange(
    0,
    [{ topic: 'in', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }] }],
    [],
  )
  exchange(1, [], [{ topic: 'in', partitions: [{ ...partition, records: builder.build({}) }] }])
  t.ok(history.readsOf(input)?.wasFetched(0))
})

t.test('order is judged by first copies', async (t) => {
  const found = (keys: string[]) => {
    const it = run({ expect: [{ from: 'in', to: 'out', ordered: true }] })
    it.fetch(0, 2)
    for (const [offset, key] of keys.entries()) it.send(key, offset)
    it.commit(2)
    return it.found(['a', 'b'], keys)
  }
  t.same(found(['b', 'a']), ['violation output-reordered'])
  t.same(found(['a', 'b', 'a', 'b']), [])
})

t.test('no traffic is inconclusive', async (t) => {
  t.match(run().report([], []), { verdict: 'inconclusive', inconclusive: [/no traffic/] })
})

t.test('the tap reads frames that are cut anywhere, and survives other bytes', async (t) => {
  const history = new ApplicationHistory({ now: () => 0 })
  const builder = new BatchBuilder()
  builder.append(1, bytes('a'), null)
  const header = { apiVersion: 9, correlationId: 7, clientId: 'app' }
  const topicData = [{ name: 'out', partitionData: [{ index: 0, records: builder.build() }] }]
  const responses = [
    { name: 'out', partitionResponses: [{ index: 0, errorCode: 0, baseOffset: 5 }] },
  ]
  const connection = history.tap.connection(2)
  for (const byte of Buffer.concat(
    encodeRequest(produceApi, header, { acks: 1, timeoutMs: 1, topicData }),
  ))
    connection.request(Uint8Array.of(byte))
  for (const part of encodeResponse(produceApi, header, { responses })) connection.response(part)
  connection.request(bytes('GET / HTTP/1.1\r\n'))
  t.match(history.sends.all, [
    { broker: 2, acks: 1, records: [{ label: 'key "a"' }], result: { baseOffset: 5 } },
  ])
})

t.test('at its limit the history keeps the sends that may be lost', async (t) => {
  const history = new ApplicationHistory({ now: () => 0, sentRecordsMax: 100 })
  for (let request = 0; request < 1_000; request++) {
    const batches = [{ ...output, producerId: -1, isTransactional: false, records: [record('a')] }]
    const acks = request === 0 ? 1 : -1
    history.observe({ type: 'produce', request, broker: 1, connection: 1, acks, batches })
    const results = [{ ...output, errorCode: 0, baseOffset: request, isLogAppendTime: false }]
    history.observe({ type: 'produced', request, results })
  }
  t.ok(history.sends.all.length <= 50)
  t.equal(history.sends.all[0]?.acks, 1)
  t.equal(history.sends.counts.dropped + history.sends.all.length, 1_000)
})

t.test("users' text stays text in XML and HTML", async (t) => {
  const it = run({ name: '<b>\u0001&' })
  it.send('<script>', 0, { acks: 1 })
  const report = it.report([], [])
  for (const text of [reportJunit(report), reportHtml(report)]) {
    t.notMatch(text, /<script>|<b>/)
    t.match(text, containing('&#60;b&#62;\\u0001&#38;'))
    t.match(text, /&#60;script&#62;/)
  }
})

t.test('feeds, expectations and aims are checked where they are written', async (t) => {
  const plan = (text: string) => compileScenario(readScenario(text))
  const [feed] = feedsOf(
    plan("workloads: [{ kind: feed, params: { topic: o, value: { id: '{{key}}' } } }]"),
  )
  t.same(feed && feedRecord(feed, 3, 0), { key: 'o-3', value: '{"id":"o-3"}', headers: [] })
  t.throws(
    () => plan('workloads: [{ kind: feed, params: { topic: o, key: k, keys: 2 } }]'),
    /params\.key/,
  )
  t.throws(
    () => plan("workloads: [{ kind: feed, params: { topic: o, value: '{{x}}' } }]"),
    /\{\{x\}\} is unknown/,
  )
  t.throws(() => plan('expect: [{ to: o, delivery: once }]'), /expect\[0\]\.delivery/)
  t.throws(() => plan('faults: [{ at: 1s, kind: kill, after: commit }]'), /faults\[0\]\.after/)
  t.notOk('expect' in plan('name: old'))
})

t.test('two records with one sequence number are blamed on the client', async (t) => {
  const sent = (first: 0 | 'lost' | 'refused', second: string) => {
    const it = run()
    it.send('a', first, { producerId: 7, sequence: 0 })
    it.send(second, 0, { producerId: 7, sequence: 0 })
    it.note({ type: 'leader', ...output, leader: 2 })
    return it
  }
  for (const first of [0, 'lost'] as const) {
    const { findings } = sent(first, 'b').report([], ['a'])
    t.match(findings, {
      length: 1,
      0: { check: 'sequence-reused', blame: 'library', record: { label: 'key "b"' } },
    })
    t.notMatch(JSON.stringify(findings), /truncated/)
  }
  t.ok(hasFinding(sent(0, 'b').evidence([], ['a'])))
  t.same(sent('lost', 'a').found([], ['a']), [], 'a retry')
  t.same(
    sent('refused', 'b').found([], ['b']),
    ['note send-abandoned'],
    'a number that is free again',
  )
})

t.test('acks below all are noted, and fail a quick run unless losses are allowed', async (t) => {
  const report = (acks: number, scenario: Scenario, isQuick: boolean) => {
    const it = run(scenario, isQuick)
    it.send('a', 0, { acks, producerId: 1 })
    return it.report([], ['a'])
  }
  t.match(report(1, {}, false), {
    verdict: 'passed',
    findings: [{ check: 'weak-acks', severity: 'note', remedy: 'set acks=all on the producer' }],
    unchecked: { 1: /add isolate-leader/ },
  })
  t.match(report(0, {}, true), { verdict: 'violated', findings: [{ check: 'weak-acks' }] })
  t.equal(report(1, { expect: [{ to: 'out', delivery: 'at-most-once' }] }, true).verdict, 'passed')
  t.match(report(-1, {}, true), { verdict: 'passed', unchecked: [/without --quick/] })
})

t.test('a producer without idempotence fails a quick run if copies are forbidden', async (t) => {
  for (const [delivery, severity] of [
    ['at-least-once', 'note'],
    ['exactly-once', 'violation'],
  ] as const) {
    const it = run({ expect: [{ to: 'out', delivery }] }, true)
    it.send('a', 0)
    t.same(it.found([], ['a']), [`${severity} not-idempotent`])
  }
})

t.test('commits in a version that is not served are a violation at once', async (t) => {
  const it = run()
  it.fetch(0, 1)
  // The header of OffsetCommit v1 without a client id, and an ApiVersions request of the future.
  const commit = Uint8Array.of(0, 0, 0, 10, 0, 8, 0, 1, 0, 0, 0, 1, 255, 255)
  it.history.tap
    .connection(1)
    .request(Uint8Array.of(0, 0, 0, 11, 0, 18, 0, 99, 0, 0, 0, 1, 255, 255, 0))
  it.history.tap.connection(1).request(commit)
  t.same(it.found(['a'], []), ['note version-refused'])
  it.history.tap.connection(1).request(commit)
  t.match(it.report(['a'], []).findings, {
    length: 1,
    0: { check: 'commits-refused', severity: 'violation', remedy: /OffsetCommit v2 to/ },
  })
  t.ok(hasFinding(it.evidence(['a'], [])))
})

t.test('commits that are all refused are a violation, unless the error passes', async (t) => {
  const found = (...codes: number[]) => {
    const it = run()
    it.fetch(0, 1)
    for (const errorCode of codes) {
      const refused = errorCode === 0 ? [] : [{ ...input, errorCode }]
      it.history.observe({
        type: 'committed',
        request: 0,
        group: 'g',
        refused,
        accepted: 1 - refused.length,
      })
    }
    return it.found(['a'], [])
  }
  const { UNKNOWN_MEMBER_ID: unknown, NOT_COORDINATOR: moved } = errorCodes
  t.same(found(unknown, unknown), ['violation commits-refused'])
  t.same(found(moved, moved), ['note commits-refused'])
  t.same(found(unknown, unknown, 0), [])
})

t.test('uncommitted reads matter only of a topic with transactions', async (t) => {
  for (const isTransactional of [true, false]) {
    const it = run({}, true)
    it.fetch(0, 1)
    it.history.observe({ type: 'readUncommitted', request: 0, topic: 'in', isTransactional })
    t.same(it.found(['a'], []), isTransactional ? ['violation reads-uncommitted'] : [])
  }
})

t.test('isolate-leader counts when the old leader took a write, or cannot have', async (t) => {
  const why = (acks: number, broker: number, isElected = true) => {
    const it = run()
    it.send('a', 0, { acks, broker })
    if (isElected) it.note({ type: 'leader', ...output, leader: 2 })
    return whyMissed(it.history, { kind: 'L02', params: { from: 'peers' } }, 0, 1_000)
  }
  t.same([why(1, 1), why(-1, 2, false)], [undefined, undefined])
  t.match(
    [why(1, 2), why(1, 1, false)],
    [/took none of the records with acks=1/, /no other leader/],
  )
  t.equal(whyMissed(run().history, { kind: 'L28', params: {} }, 0, 1_000), 'no leader changed')
})

t.test(
  'the battery transfers leaders, and begins with the fault that acks=1 calls for',
  async (t) => {
    const kinds = (acks: number, count = 3) => {
      const it = run()
      it.fetch(0, 1)
      it.send('a', 0, { acks })
      it.history.observe({ type: 'replicas', request: 0, topic: 'out', count })
      return standardBattery([it]).faults.map((each) => ('kind' in each ? each.kind : ''))
    }
    t.same(
      [kinds(1)[0], kinds(-1)[0], kinds(1, 1)[0]],
      ['isolate-leader', 'crash-client', 'crash-client'],
    )
    t.same(
      [3, 1].map((count) => kinds(-1, count).filter((kind) => kind === 'transfer-leader').length),
      [2, 1],
    )
  },
)

t.test('the battery makes the main output fail, not the topic written last', async (t) => {
  const it = run()
  it.fetch(0, 1)
  it.send('a', 0)
  it.send('b', 1)
  const status = { topic: 'status', partition: 0, producerId: 1, isTransactional: false }
  const batches = [{ ...status, records: [record('up')] }]
  it.history.observe({ type: 'produce', request: 99, broker: 1, connection: 1, acks: -1, batches })
  const targets = JSON.stringify(standardBattery([it]).faults)
  t.match(targets, /"topic":"out"/)
  t.match(targets, /"isolate-leader"[^}]*},"target":{"leaderOf":\["out"/)
  t.notMatch(targets, /status/)
})

t.test('the battery begins with a crash at each moment, and can run one step alone', async (t) => {
  const it = run()
  it.fetch(0, 1)
  it.send('a', 0)
  it.history.groups.add('g')
  const subjects = [{ ...it, roundTrips: 2 }]
  t.same(
    standardBattery(subjects)
      .faults.filter((each) => !('kind' in each) || each.kind !== 'request-errors')
      .slice(0, 12)
      .map((each) => each.after ?? ('kind' in each && each.kind)),
    'first-commit held-send held-call commit processing send call call call work deployment cut-service'.split(
      ' ',
    ),
  )
  const { faults, moments } = standardBattery(subjects, { step: 'redelivery' })
  t.same(
    new Set([...faults.map(({ after }) => after), ...moments.map(({ step }) => step)]),
    new Set(['processing', 'redelivery']),
  )
  const named = ['a', 'b'].map((name) => ({ ...it, name }))
  t.match(
    standardBattery(named)
      .faults.filter(({ after }) => after)
      .slice(0, 2),
    [{ params: { application: 'a' } }, { params: { application: 'b' } }],
  )
})

t.test('the battery ends with an outage, and a restart of the coordinator', async (t) => {
  const it = run()
  it.fetch(0, 1)
  t.match(standardBattery([it]).faults.at(-1), { kind: 'kill', target: { all: 'brokers' } })
  it.history.groups.add('g')
  t.match(standardBattery([it]).faults.slice(-2), [
    { kind: 'kill' },
    { kind: 'stop', target: { coordinatorOf: { group: 'g' } } },
  ])
})

t.test('a member that never fetches is not said to have the right API versions', async (t) => {
  const it = run()
  it.history.observe({ type: 'other', request: 1 })
  it.history.groups.add('g')
  const { inconclusive, checks } = it.report([], [])
  t.match(inconclusive, [/joined group g, but never fetched/])
  t.equal(checks.find(({ check }) => check === 'version-refused')?.status, 'skipped')
})

t.test('a record is certainly lost once another has its offset', async (t) => {
  const it = run()
  it.send('a', 0, { acks: 1 })
  t.same(
    [[], ['a'], ['b']].map((log) => hasFinding(it.evidence([], log))),
    [false, false, true],
  )
})

t.test('a crash that the harness has provoked is not passed over', async (t) => {
  const it = run()
  it.send('a', 0)
  it.history.provokedExits.push({ atMs: 5, text: 'was ended by SIGSEGV after SIGTERM', output: [] })
  t.match(it.report([], ['a']), {
    checks: { 0: { check: 'application-failed', status: 'noted' } },
    findings: [{ summary: /SIGSEGV/ }],
  })
})

t.test('a send that fails after its commit is blamed on that commit', async (t) => {
  const remedies = (scenario: Scenario, isEarly: boolean) => {
    const it = run({ workloads: [{ kind: 'feed', params: { topic: 'in' } }], ...scenario })
    const keys = Array.from({ length: 30 }, (_, at) => `in-${at + 1}`)
    it.fetch(0, 30)
    for (const [offset, key] of keys.slice(0, -1).entries()) it.send(key, offset)
    it.note({ type: 'fault', text: 'refusal' })
    if (isEarly) it.commit(30)
    it.send('in-30', 'refused')
    it.commit(30)
    it.fetch(30)
    return it
      .report(keys, keys.slice(0, -1))
      .findings.map(({ check, remedy }) => `${check}: ${remedy}`)
      .join('\n')
  }
  for (const scenario of [atLeastOnce, {}]) {
    t.match(remedies(scenario, true), /^send-abandoned: the offset is committed before.*$/)
    t.match(remedies(scenario, false), /^send-abandoned: the error of the send is ignored.*$/)
  }
})

t.test('no run passes in which every commit was refused', async (t) => {
  const { UNKNOWN_MEMBER_ID: unknown, NOT_COORDINATOR: moved, STALE_MEMBER_EPOCH } = errorCodes
  const report = (...steps: (number | 'fault' | 'wait')[]) => {
    const it = run()
    it.fetch(0, 1)
    for (const step of steps) {
      if (step === 'fault') it.note({ type: 'fault', text: 'kill', forMs: 100 })
      else if (step === 'wait') for (let tick = 0; tick < 400; tick++) it.fetch(1)
      else {
        const refused = [{ ...input, errorCode: step }]
        it.history.observe({ type: 'committed', request: 0, group: 'g', refused, accepted: 0 })
      }
    }
    return it.report(['a'], [])
  }
  const violated = { verdict: 'violated', findings: [{ summary: /with UNKNOWN_MEMBER_ID/ }] }
  t.match(report(moved, unknown, unknown), violated)
  t.match(report('fault', unknown, 'wait', unknown, unknown), violated)
  const undecided = { verdict: 'inconclusive', inconclusive: [/no commit succeeded: all 2/] }
  t.match(report('fault', unknown, unknown), undecided)
  t.match(report(moved, moved), undecided)
  t.match(report(STALE_MEMBER_EPOCH, STALE_MEMBER_EPOCH), undecided)
})

t.test('no run passes in which every send was refused', async (t) => {
  for (const isQuick of [true, false]) {
    const old = run({}, isQuick)
    old.fetch(0, 1)
    old.commit(1)
    // The header of Produce v2.
    old.history.tap.connection(1).request(Uint8Array.of(0, 0, 0, 10, 0, 0, 0, 2, 0, 0, 0, 1, 0, 0))
    t.same(old.report(['a'], []).inconclusive, [
      'no Produce request succeeded: v2 was refused as unsupported',
    ])
    old.send('a', 0)
    t.equal(old.report(['a'], ['a']).verdict, 'passed')
    const refused = run({}, isQuick)
    refused.send('a', 'refused')
    t.same(refused.report([], []).inconclusive, [
      'no send was acknowledged: out refused the last with NOT_ENOUGH_REPLICAS',
    ])
  }
})

t.test('a loss is certain only when one later process has had its time', async (t) => {
  const state = (after: (it: ReturnType<typeof run>, wait: (ms: number) => void) => void) => {
    const it = run({ ...atLeastOnce, heal: { within: '6s' } })
    it.fetch(0, 2)
    it.send('b', 0)
    it.commit(2)
    after(it, (ms) => {
      for (let tick = 0; tick < ms / 10; tick++) it.fetch(2)
    })
    const evidence = it.evidence(['a', 'b'], ['b'])
    const policy = policyOf(evidence.plan, 'battery')
    const now = { ...evidence, policy, endMs: evidence.endMs - 60_000 }
    return { isCertain: hasFinding(now), isRecovering: isRecovering(now) }
  }
  const lives = (...times: number[]) =>
    state((it, wait) => {
      for (const [at, ms] of times.entries()) {
        it.note({ type: 'crashed', text: '', instance: at + 1 })
        it.note({ type: 'started', instance: at + 2 })
        it.send('b', 0)
        wait(ms)
      }
    })
  const open = { isCertain: false, isRecovering: true }
  t.same(lives(3_000, 7_000), { isCertain: true, isRecovering: false })
  t.same(lives(3_000, 3_000, 3_000), open)
  const slowStart = state((it, wait) => {
    it.note({ type: 'terminated', text: '', instance: 1 })
    it.send('b', 0)
    it.note({ type: 'started', instance: 2 })
    for (let tick = 0; tick < 700; tick++) it.history.printed(2, 'starting')
    wait(1_000)
  })
  t.same(slowStart, open)
})

t.test('the sends of a deleted topic do not count against the limit', async (t) => {
  const history = new ApplicationHistory({ now: () => 0, sentRecordsMax: 100 })
  for (let request = 0; request < 80; request++) {
    if (request === 40) history.observe({ type: 'topicsDeleted', request, topics: ['out'] })
    const batches = [{ ...output, producerId: -1, isTransactional: false, records: [record('a')] }]
    history.observe({ type: 'produce', request, broker: 1, connection: 1, acks: 0, batches })
  }
  t.same([history.sends.all.length, history.sends.counts.dropped], [40, 0])
})

t.test('without a file, one loss is certain if the crash has dropped its send', async (t) => {
  const isCertain = (isDropped: boolean) => {
    const it = run({ workloads: [{ kind: 'feed', params: { topic: 'in' } }] })
    const keys = Array.from({ length: 30 }, (_, at) => `in-${at + 1}`)
    it.fetch(0, 30)
    for (const [offset, key] of keys.slice(0, 28).entries()) it.send(key, offset)
    it.commit(29)
    it.note({ type: 'crashed', text: '', instance: 1 })
    const batches = [
      { ...output, producerId: -1, isTransactional: false, records: [record('in-29')] },
    ]
    if (isDropped) it.history.observe({ type: 'produceDropped', request: 0, batches })
    it.note({ type: 'started', instance: 2 })
    it.fetch(29, 30)
    it.send('in-30', 28)
    it.commit(30)
    const evidence = it.evidence(keys, keys.toSpliced(28, 1))
    return hasFinding(evidence)
  }
  t.same([true, false].map(isCertain), [true, false])
})

t.test('a send that the second crash has dropped shows which crash lost a record', async (t) => {
  const it = run(atLeastOnce)
  it.fetch(0, 2)
  it.send('a', 0)
  it.commit(1)
  it.note({ type: 'crashed', text: '', instance: 1 })
  it.note({ type: 'started' })
  it.fetch(1, 2)
  it.commit(2)
  it.note({ type: 'crashed', text: '', instance: 2 })
  const batches = [{ ...output, producerId: -1, isTransactional: false, records: [record('b')] }]
  it.history.observe({ type: 'produceDropped', request: 0, batches })
  it.note({ type: 'started' })
  it.fetch(2)
  t.match(it.report(['a', 'b'], ['a']).findings, [{ remedy: /committed before/ }])
})

t.test('silence counts only from the last output of a backlog', async (t) => {
  const it = run(atLeastOnce)
  const keys = Array.from({ length: 22 }, (_, at) => `k${at}`)
  it.fetch(0, 22)
  it.commit(22)
  it.crash()
  it.note({ type: 'healed' })
  for (const [offset, key] of keys.slice(1).entries()) {
    for (let tick = 0; tick < 400; tick++) it.fetch(22)
    it.send(key, offset)
  }
  const evidence = it.evidence(keys, keys.slice(1))
  const isLostAfter = (ms: number) =>
    hasFinding({ ...evidence, endMs: evidence.endMs - 60_000 + ms })
  t.same([59_000, 60_000].map(isLostAfter), [false, true])
})

/** A relay without `expect` that has handled its first 30 records in order before a fault. */
function relay(scenario: Scenario = {}, retentionMs?: number) {
  const it = run({ workloads: [{ kind: 'feed', params: { topic: 'in' } }], ...scenario })
  const keysUpTo = (count: number) => Array.from({ length: count }, (_, at) => `in-${at + 1}`)
  const outputs: string[] = []
  let request = 10_000
  const own = {
    ...it,
    outputs,
    store(key: string, options = {}) {
      it.send(key, outputs.push(key) - 1, options)
    },
    commit(offset: number, errorCode = 0) {
      const fields = { request: ++request, group: 'g' }
      const offsets = [{ ...input, offset }]
      it.history.observe({
        type: 'commit',
        ...fields,
        isTransactional: false,
        offsets,
        retentionMs,
      })
      const refused = errorCode === 0 ? [] : [{ ...input, errorCode }]
      it.history.observe({ type: 'committed', ...fields, refused, accepted: 1 - refused.length })
    },
    handle(from: number, to: number) {
      it.fetch(from, to)
      for (const key of keysUpTo(to).slice(from)) own.store(key)
      own.commit(to)
    },
    answer(api: 'Fetch' | 'OffsetFetch', errorCode: number, offset = -1) {
      const answers = [{ ...input, api, errorCode, offset }]
      it.history.observe({ type: 'answered', request: 0, answers })
    },
    wait(ms: number) {
      for (let tick = 0; tick < ms / 10; tick++) it.history.observe({ type: 'other', request: 0 })
    },
    judged(count: number) {
      const report = it.report(keysUpTo(count), outputs)
      const found = report.findings.map((each) => `${each.severity} ${each.check}`)
      const evidence = it.evidence(keysUpTo(count), outputs)
      const isCertain = hasFinding({ ...evidence, endMs: evidence.endMs - 60_000 })
      return { ...report, found, isCertain, remedy: report.findings[0]?.remedy }
    },
  }
  own.handle(0, 30)
  own.wait(1_000)
  it.note({ type: 'fault', text: 'refusal' })
  return own
}

t.test('a commit that goes back is a violation only where its process never was', async (t) => {
  const judged = (act: (it: ReturnType<typeof relay>) => void) => {
    const it = relay()
    it.crash()
    it.handle(30, 35)
    act(it)
    it.handle(35, 40)
    return it.judged(40)
  }
  t.match(
    judged((it) => it.commit(0)),
    {
      found: ['violation commit-regressed'],
      isCertain: true,
      remedy: /began at offset 30, and committed 0/,
    },
  )
  t.same(judged((it) => it.commit(32)).found, ['note commit-regressed'], 'a late retry')
  t.same(judged((it) => it.commit(0, errorCodes.ILLEGAL_GENERATION)).found, [], 'a zombie')
  t.same(judged((it) => [it.commit(20), it.handle(20, 35)]).found, [], 'a seek')
})

t.test('a jump is a violation only after a retriable error', async (t) => {
  const judged = (errorCode: number | undefined, offset: number, scenario?: Scenario) => {
    const it = relay(scenario)
    it.fetch(30)
    if (errorCode !== undefined) it.answer('Fetch', errorCode)
    it.handle(offset, 40)
    return it.judged(40)
  }
  const { KAFKA_STORAGE_ERROR: storage, OFFSET_OUT_OF_RANGE: range } = errorCodes
  const certain = { isCertain: true, remedy: /^Fetch was answered with KAFKA_STORAGE_ERROR/ }
  t.match(judged(storage, 33), {
    ...certain,
    found: { length: 1, 0: 'violation position-skipped' },
  })
  t.match(judged(storage, 0), { verdict: 'passed', remedy: certain.remedy })
  const once: Scenario = { expect: [{ from: 'in', to: 'out', delivery: 'exactly-once' }] }
  t.match(judged(storage, 0, once), {
    ...certain,
    found: { length: 1, 0: 'violation position-rewound' },
  })
  t.same(judged(storage, 30).found, [])
  for (const errorCode of [undefined, range]) {
    t.match(judged(errorCode, 0), { verdict: 'passed', found: ['note position-rewound'] })
    t.match(judged(errorCode, 33), { verdict: 'inconclusive', inconclusive: [/"in-31".*"in-33"/] })
  }
})

t.test('an error explains a jump until the consumer has gone on', async (t) => {
  const foundAfter = (meanwhile: (it: ReturnType<typeof relay>) => void) => {
    const it = relay()
    it.fetch(30)
    it.answer('Fetch', errorCodes.KAFKA_STORAGE_ERROR)
    meanwhile(it)
    it.handle(33, 40)
    return it.judged(40).found
  }
  t.same(
    foundAfter((it) => it.fetch(30)),
    ['violation position-skipped'],
    'the client has retried by itself',
  )
  t.same(
    foundAfter((it) => [it.handle(30, 31), it.fetch(31)]),
    [],
  )
  t.same(
    foundAfter((it) => it.handle(30, 31)),
    [],
    'a client that fetches only when it is asked shows that by its commit',
  )
})

t.test('a start at the end is explained by what OffsetFetch returned', async (t) => {
  const judged = (retentionMs: number | undefined, errorCode: number, offset: number) => {
    const it = relay({}, retentionMs)
    it.crash()
    it.answer('OffsetFetch', errorCode, offset)
    it.history.observe({ type: 'listedLatest', request: 0, offsets: [{ ...input, offset: 35 }] })
    it.commit(35)
    it.handle(35, 40)
    return it.judged(40)
  }
  t.match(judged(0, 0, -1), {
    verdict: 'violated',
    isCertain: true,
    remedy: /expire.* retention of 0 ms/,
  })
  t.match(judged(undefined, 0, -1).remedy, /auto.offset.reset=earliest/)
  t.match(judged(0, 0, 30).remedy, /though its group has a committed offset/)
  t.match(judged(0, errorCodes.NOT_COORDINATOR, -1).remedy, /answered with NOT_COORDINATOR/)
})

t.test('the tap reads the answer to OffsetFetch in both of its forms', async (t) => {
  for (const apiVersion of [5, 8]) {
    const { history } = run()
    const connection = history.tap.connection(1)
    const told = (errorCode: number) => {
      const header = { apiVersion, correlationId: 1, clientId: 'app' }
      const formed = <Fields>(fields: Fields) => (apiVersion < 8 ? fields : { groups: [fields] })
      const asked = formed({ groupId: 'g', topics: [{ name: 'in', partitionIndexes: [0] }] })
      connection.request(Buffer.concat(encodeRequest(offsetFetchApi, header, asked)))
      const partitions = [{ partitionIndex: 0, committedOffset: 7, metadata: '', errorCode: 0 }]
      const topics = errorCode === 0 ? [{ name: 'in', partitions }] : []
      const response = formed({ groupId: 'g', errorCode, topics })
      connection.response(Buffer.concat(encodeResponse(offsetFetchApi, header, response)))
      return history.protocol.answers.get('in-0')
    }
    t.match(
      [told(0), told(16)],
      [
        { errorCode: 0, offset: 7 },
        { errorCode: 16, offset: -1 },
      ],
    )
  }
})

t.test('a refused send is lost once its input is committed and its producer goes on', async (t) => {
  const judged = (ms: number, scenario: Scenario = {}, producerId = -1) => {
    const it = relay(scenario)
    it.fetch(30, 31)
    it.send('in-31', 'refused', { producerId })
    it.commit(31)
    it.wait(ms)
    it.handle(31, 32)
    return it.judged(32)
  }
  t.match(judged(7_000), {
    found: { length: 1, 0: 'violation send-abandoned' },
    // An outbox may yet send it again.
    isCertain: false,
    findings: [{ waited: { ms: 60_000 } }],
    remedy: /NOT_ENOUGH_REPLICAS is retriable.*turn its retries on/,
  })
  t.notMatch(judged(7_000, {}, 1).remedy, /turn its retries on/)
  t.same(judged(7_000, { heal: { within: '70s' } }).found, ['note send-abandoned'])
})

t.test('a batch that passes another is blamed on what let it pass', async (t) => {
  const judged = (ms: number, options = {}, scenario: Scenario = {}) => {
    const it = relay(scenario)
    it.fetch(30, 32)
    it.send('in-31', 'refused', options)
    it.wait(ms)
    it.store('in-32', options)
    it.store('in-31', options)
    it.commit(32)
    return it.judged(32)
  }
  t.match(judged(100), {
    found: { length: 1, 0: 'violation concurrent-batches' },
    isCertain: true,
    remedy: /while an earlier one waits for its retry/,
  })
  t.match(judged(0), { verdict: 'inconclusive', isCertain: false, remedy: /max.in.flight/ })
  t.match(judged(0, { producerId: 1 }), {
    found: ['violation output-reordered'],
    remedy: /^a later batch passed/,
  })
  t.equal(judged(100, {}, atLeastOnce).verdict, 'passed')
  const workers = relay()
  workers.fetch(30, 34)
  workers.store('in-32')
  workers.store('in-31')
  workers.send('in-33', 'refused')
  workers.wait(100)
  workers.store('in-34')
  workers.store('in-33')
  workers.commit(34)
  t.equal(workers.judged(34).verdict, 'inconclusive')
})

t.test('records in a row without a send are lost; scattered ones are named', async (t) => {
  const judged = (dropped: number[]) => {
    const it = relay()
    it.wait(10_000)
    it.fetch(30, 100)
    for (let n = 31; n <= 100; n++) if (!dropped.includes(n)) it.store(`in-${n}`)
    it.commit(100)
    return it.judged(100)
  }
  t.match(judged([50, 51, 52, 53]), {
    found: { length: 1, 0: 'violation committed-unhandled' },
    findings: [{ count: 4, summary: /"in-50".*"in-53"/ }],
  })
  t.match(judged([41, 52, 77, 90]), { verdict: 'inconclusive', inconclusive: [/"in-41".*"in-90"/] })
})

t.test('output that is mostly repeats gets a remark', async (t) => {
  const judged = (from: number) => {
    const it = relay()
    for (let start = 0; start < 5; start++) {
      it.crash()
      it.handle(from, 40)
    }
    return it.judged(40).findings.filter(({ check }) => check === 'output-repeated')
  }
  t.match(judged(0), [
    { severity: 'note', summary: /230 outputs for 40 records/, remedy: /although/ },
  ])
  t.same(judged(30), [])
})

t.test('an exit before any fault is a violation only at the records of a file', async (t) => {
  const verdict = (params: object, hasFetched: boolean) => {
    const workloads = [{ kind: 'feed', params: { topic: 'in', ...params } }]
    const it = run({ workloads, faults: [{ at: '5s', kind: 'kill' }] })
    it.fetch(0, hasFetched ? 1 : 0)
    it.note({ type: 'exited', isFailure: true, text: 'exited with code 1' })
    return it.report(['a'], []).verdict
  }
  const own = { value: 'not json' }
  t.same(
    [verdict(own, false), verdict({}, true), verdict(own, true)],
    ['inconclusive', 'inconclusive', 'violated'],
  )
})

t.test(
  'a batch that kafkajs drops when its leader moves is not blamed on the application',
  async (t) => {
    const blamed = (leader: number) => {
      const it = run({ expect: [{ to: 'out' }] })
      it.history.tap.clients.add('kafkajs')
      it.send('a', 'refused')
      it.send('a', 0)
      it.send('b', 1, { broker: 2 })
      it.send('c', 'lost')
      it.note({ type: 'leader', ...output, leader })
      const refusal = {
        ...output,
        errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER,
        baseOffset: -1,
        isLogAppendTime: false,
      }
      it.history.observe({ type: 'produced', request: 4, results: [refusal] })
      return it.report([], ['a', 'b']).findings.map(({ knownBug, blame }) => knownBug ?? blame)
    }
    t.same([blamed(2), blamed(3)], [['kafkajs-moved-leader'], ['application']])
  },
)

t.test('of several offsets for one partition in a commit, the last counts', async (t) => {
  const { history } = run()
  const offsets = [1, 2, 3].map((offset) => ({ ...input, offset }))
  history.observe({ type: 'commit', request: 1, group: 'g', isTransactional: false, offsets })
  const refused = [{ ...input, errorCode: errorCodes.UNKNOWN_MEMBER_ID }]
  history.observe({ type: 'committed', request: 1, group: 'g', refused, accepted: 0 })
  t.match(history.readsOf(input)?.commits, [{ offset: 3, isRefused: true }])
})

t.test('each of several applications has the trials that it has alone', async (t) => {
  const [relay, sink] = [run(), run()]
  relay.send('a', 0)
  sink.fetch(0, 1)
  sink.history.groups.add('g')
  const subjects = [
    { ...relay, name: 'relay' },
    { ...sink, name: 'sink', roundTrips: 9 },
  ]
  const trialsOf = (all: typeof subjects, name: string) =>
    standardBattery(all)
      .moments.filter(({ applications }) => applications.includes(name))
      .map((each) => each.name)
  for (const each of subjects) t.same(trialsOf(subjects, each.name), trialsOf([each], each.name))
  t.ok(trialsOf(subjects, 'sink').includes('a crash after call 9 of 9'))
})

t.test('the battery names a producer whose sends never failed', async (t) => {
  const it = run()
  it.fetch(0, 1)
  const early = standardBattery([it])
  it.send('a', 0)
  const openOf = (battery: typeof early, firedOf: (kind: string) => number) => {
    const tallyOf = (entry: number) => ({
      fired: firedOf((battery.faults[entry] as { kind: string }).kind),
    })
    const faults = { errors: { trials: [] }, outages: new Map() }
    const runner = { context: it, faults, patterns: { unmetAt: () => [] } }
    return batteryTrials(battery, { tallyOf, impossible: new Set() } as never, runner as never, '')
      .filter(({ state }) => state === 'open')
      .map(({ step }) => step)
  }
  const battery = standardBattery([it])
  t.same(
    openOf(battery, () => 1),
    [],
  )
  t.same(
    openOf(battery, (kind) => Number(kind !== 'refusal')),
    ['refused-sends'],
  )
  const late = { input: 'topic', from: 'in', output: 'topic', to: 'out' } as const
  t.match(
    coverageOf([late], early.inapplicable, it.history).find(({ step }) => step === 'refused-sends'),
    { state: 'unmet' },
    'its first send came after the choice of faults',
  )
})

t.test('with Kafka 3.9, only the old versions of Produce and Fetch count as refused', async (t) => {
  const history = new ApplicationHistory({ now: () => 0, kafkaVersion: '3.9' })
  for (const key of [0, 1, 8])
    history.tap.connection(1).request(Uint8Array.of(0, 0, 0, 10, 0, key, 0, 1, 0, 0, 0, 1, 0, 0))
  t.match([...history.protocol.refusedVersions.values()], [{ api: 'Produce' }, { api: 'Fetch' }])
})
