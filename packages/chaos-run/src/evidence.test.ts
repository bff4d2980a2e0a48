// What it takes to accuse an application: of a loss, of a changed order, and of the mistake that a remedy mends.

import { compileScenario, type Scenario } from '@actorlog/chaos/scenario'
import t from 'tap'
import { fateOf, type OpenInput, type Silence } from './checks/ledger/fate.ts'
import { type Handler, modelRun } from './fixtures/model-run.ts'
import { ApplicationHistory, FinalLogs, hasCaughtUp, policyOf, reportOf } from './index.ts'
import { Suspicions } from './run/phases/suspicions.ts'

const allowance = { ms: 60, field: 'heal.within' } as const
const OPEN: OpenInput = { releasedMs: 10, allowance, isSuspected: false, needsShutdown: false }
const quiet = (...spans: [number, number][]): Silence => ({
  periods: spans.map(([fromMs, toMs]) => ({ fromMs, toMs })),
  isHealed: true,
  exit: undefined,
})

t.test('only a whole silence after its release makes an input overdue', async (t) => {
  const overdue = { fate: 'overdue', waited: allowance }
  const inTime = (leftMs: number) => ({ fate: 'pending', cause: 'in-time', leftMs })
  const queued = { fate: 'pending', cause: 'queued' }
  const amidFaults = { ...quiet([0, 70]), isHealed: false }
  for (const [name, input, silence, fate] of [
    ['its whole time', {}, quiet([0, 70]), overdue],
    ['the time before its release does not count', {}, quiet([0, 69]), inTime(1)],
    ['silences do not add up', {}, quiet([10, 60], [61, 111]), inTime(10)],
    ['later work does not undo a silence', {}, quiet([10, 70], [90, 90]), overdue],
    ['it waits in a topic', { releasedMs: undefined }, quiet([0, 999]), queued],
    ['it was skipped', { isSkipped: true }, quiet([10, 10]), { fate: 'overdue' }],
    ['a clean exit', {}, { ...quiet([10, 10]), exit: 'clean' }, { fate: 'overdue' }],
    ['a failed exit', {}, { ...quiet([0, 69]), exit: 'failed' }, queued],
    ['a failed exit after its time', {}, { ...quiet([0, 70]), exit: 'failed' }, overdue],
    ['amid the faults', {}, amidFaults, inTime(0)],
    ['passed amid the faults', { isSuspected: true }, amidFaults, overdue],
    ['no shutdown', { needsShutdown: true }, quiet([0, 70]), { ...queued, cause: 'shutdown' }],
  ] as const)
    t.same(fateOf({ ...OPEN, ...input }, silence), fate, name)
})

const toOut: Scenario = { time: '8s', expect: [{ from: 'in', to: 'out' }] }
const leasing =
  (leaseMs: number): Handler =>
  (it) => {
    it.commit()
    if (it.n !== 30) return void it.send('out')
    it.later(leaseMs, () => it.send('out'))
    return 'crash'
  }

t.test('an outbox whose lease ends within heal.within passes', async (t) => {
  const verdictOf = (leaseMs: number, scenario: Scenario = {}) =>
    modelRun({ ...toOut, ...scenario }, leasing(leaseMs)).report.verdict
  t.same(
    [verdictOf(20_000), verdictOf(59_000), verdictOf(90_000)],
    ['passed', 'passed', 'violated'],
  )
  t.equal(verdictOf(90_000, { heal: { within: '2m' } }), 'passed')
})

t.test('a suspicion is told once with its time, and is taken back', async (t) => {
  const told: string[] = []
  const suspicions = new Suspicions((text) => told.push(text))
  const { evidence } = modelRun(toOut, leasing(90_000))
  for (const endMs of [20_000, 21_000]) suspicions.update([{ ...evidence, endMs }])
  t.match(told, [
    /^1 input seems lost on the way to out \(key "in-30"\); it is lost after 48\.\d s/,
  ])
  t.match(
    suspicions.lines.join('\n'),
    /after 47\.\d s more.*committed offset 30.*was killed.*remedy, if it is lost: the offset/s,
  )
  suspicions.update([modelRun(toOut, leasing(20_000)).evidence])
  t.same([told.slice(1), suspicions.lines], [['the inputs that seemed lost have reached out'], []])
})

/** A run by hand, with one partition of each topic. */
function run(scenario: Scenario) {
  const plan = compileScenario(scenario)
  const state = { now: 0, request: 0, instance: 1 }
  const history = new ApplicationHistory({ now: () => state.now, expect: plan.expect })
  const logs = new FinalLogs(history.bys)
  const placeOf = (topic: string) => ({ topic, partition: 0 })
  const logOf = (topic: string) =>
    logs.of(placeOf(topic)) ??
    logs.open({ ...placeOf(topic), startOffset: 0, endOffset: 0, isCompacted: false })
  const recordOf = (topic: string, key: string, value: string) => ({
    ...{ offset: logOf(topic).endOffset, timestamp: 1, headers: [] },
    ...{ key: Buffer.from(key), value: Buffer.from(value) },
  })
  const next = () => {
    state.now += 10
    return ++state.request
  }
  history.note({ type: 'started', instance: 1 })
  const it = {
    feed(topic: string, key: string, value = key) {
      logs.add(logOf(topic), recordOf(topic, key, value))
      logOf(topic).endOffset += 1
    },
    send(
      topic: string,
      key: string,
      value = key,
      { errorCode = 0, isTransactional = false, acks = -1 } = {},
    ) {
      const [request, record] = [next(), recordOf(topic, key, value)]
      const producerId = isTransactional ? 1 : -1
      const batches = [{ ...placeOf(topic), producerId, isTransactional, records: [record] }]
      history.observe({ type: 'produce', request, broker: 1, connection: 1, acks, batches })
      const baseOffset = errorCode === 0 ? record.offset : -1
      const results = [{ ...placeOf(topic), errorCode, baseOffset, isLogAppendTime: false }]
      if (acks !== 0) history.observe({ type: 'produced', request, results })
      if (errorCode === 0) it.feed(topic, key, value)
    },
    fetch(topic: string, from: number, to: number) {
      const request = next()
      history.observe({ type: 'fetch', request, positions: [{ ...placeOf(topic), offset: from }] })
      history.observe({ type: 'fetched', request, ...placeOf(topic), from, to })
    },
    fetchOffset(topic: string) {
      const answers = [{ ...placeOf(topic), api: 'OffsetFetch', errorCode: 0, offset: -1 } as const]
      history.observe({ type: 'answered', request: next(), answers })
    },
    /** The broker loses the last record of the topic. */
    truncate(topic: string) {
      logOf(topic).records.pop()
      logOf(topic).endOffset -= 1
    },
    commit(topic: string, offset: number, isTransactional = false) {
      const offsets = [{ ...placeOf(topic), offset }]
      const fields = { group: 'g', isTransactional, isOfMember: true, offsets }
      history.observe({ type: 'commit', request: next(), ...fields })
    },
    /** A request that began `ms` ago is accepted. */
    accept(id: string, ms = 5) {
      const request = { workload: 0, id, line: 'POST /', instance: state.instance }
      const times = { atMs: state.now - ms, endMs: state.now }
      history.http.add({ ...request, ...times }, { type: 'response', status: 202, body: '' })
    },
    wait(ms: number) {
      state.now += ms
    },
    join(ms: number) {
      history.observe({ type: 'joining', request: next() })
      it.wait(ms)
      const member = { group: 'g', memberId: 'm', instanceId: null, groupType: 'classic' } as const
      history.observe({ type: 'joined', request: next(), ...member })
    },
    crash() {
      history.note({ type: 'crashed', text: '', instance: state.instance })
      history.note({ type: 'started', instance: ++state.instance })
      history.observe({ type: 'other', request: next() })
    },
    healed() {
      history.note({ type: 'healed' })
      return { plan, history, logs, endMs: state.now + 600_000, policy: policyOf(plan, 'file') }
    },
  }
  return it
}

const requests: Scenario = {
  workloads: [{ kind: 'http', params: { url: 'http://localhost:1/{{id}}', to: 'out' } }],
}

t.test('a request that waits in a topic of the application is pending', async (t) => {
  const fatesOf = (job: string, committed: number) => {
    const it = run(requests)
    for (const id of ['first', 'second']) {
      it.send('jobs', 'job', id === 'first' ? id : job)
      it.accept(id)
    }
    it.fetch('jobs', 0, 2)
    it.send('out', 'first')
    it.commit('jobs', committed)
    it.crash()
    const evidence = it.healed()
    const { findings, ledger } = reportOf(evidence)
    const isLost = findings.some(({ check }) => check === 'request-lost')
    return [ledger[0]?.fates, isLost, hasCaughtUp(evidence)]
  }
  for (const job of ['second', 'a job without the id']) {
    t.match(fatesOf(job, 1), [{ delivered: 1, pending: 1 }, false, Boolean], job)
    t.same(fatesOf(job, 2), [{ delivered: 1, lost: 1 }, true, true], job)
  }
})

t.test('a record is pending in a retry topic that has no commit yet', async (t) => {
  const fatesOf = (committed: number, isOfGroup = true) => {
    const it = run({ expect: [{ from: 'in', to: 'out' }], roles: { retry: 'retry' } })
    for (const key of ['a', 'b', 'c']) it.feed('in', key)
    it.fetch('in', 0, 3)
    it.send('out', 'a')
    it.send('retry', 'b')
    it.send('out', 'c')
    it.commit('in', 3)
    if (isOfGroup) it.fetchOffset('retry')
    it.fetch('retry', 0, 1)
    if (committed > 0) it.commit('retry', committed)
    it.crash()
    return reportOf(it.healed()).ledger[0]?.fates
  }
  t.same(fatesOf(0), { delivered: 2, pending: 1 })
  t.same(fatesOf(1), { delivered: 2, lost: 1 })
  t.same(fatesOf(0, false), { delivered: 2, lost: 1 }, 'a reader without a group never commits')
})

t.test('a request whose record a broker has lost needs no silence', async (t) => {
  const it = run(requests)
  for (const id of ['first', 'second']) {
    it.send('out', id)
    it.accept(id)
  }
  it.truncate('out')
  t.same(reportOf({ ...it.healed(), endMs: 1_000 }).ledger[0]?.fates, { delivered: 1, lost: 1 })
})

t.test('output for an old backlog is no silence, whoever has written that backlog', async (t) => {
  const it = run({ expect: [{ from: 'in', to: 'out' }] })
  for (let n = 0; n < 100; n++) it.feed('in', `key-${n}`)
  const evidence = it.healed()
  it.fetch('in', 0, 100)
  it.commit('in', 100)
  for (let n = 0; n < 70; n++) {
    it.wait(1_000)
    it.send('out', `key-${n}`)
  }
  t.same(reportOf({ ...evidence, endMs: 71_000 }).ledger[0]?.fates, { delivered: 70, pending: 30 })
})

t.test(
  'what an application writes to its own input after healing keeps no loss pending',
  async (t) => {
    for (const acks of [-1, 0]) {
      const it = run({ expect: [{ from: 'in', to: 'out' }] })
      for (const key of ['a', 'b', 'c']) it.feed('in', key)
      it.fetch('in', 0, 3)
      it.send('out', 'a')
      it.commit('in', 2)
      it.crash()
      it.fetch('in', 2, 3)
      it.send('out', 'c')
      it.commit('in', 3)
      const evidence = it.healed()
      for (let n = 3; n < 103; n++) {
        it.wait(1_000)
        it.send('in', `key-${n}`, `key-${n}`, { acks })
        it.fetch('in', n, n + 1)
        it.send('out', `key-${n}`)
        it.commit('in', n + 1)
      }
      t.match(
        reportOf({ ...evidence, endMs: 105_000 }).ledger[0]?.fates,
        { lost: 1 },
        `acks=${acks}`,
      )
    }
  },
)

t.test('nor does it for the last record of an application without commits', async (t) => {
  const it = run({
    expect: [
      { from: 'in', to: 'out' },
      { from: 'tick', to: 'tock' },
    ],
  })
  for (const key of ['a', 'b', 'c']) it.feed('in', key)
  it.fetch('in', 0, 3)
  for (const key of ['a', 'b']) it.send('out', key)
  it.crash()
  it.fetch('in', 3, 3)
  const evidence = it.healed()
  for (let n = 0; n < 100; n++) {
    it.wait(1_000)
    it.send('tick', `key-${n}`)
    it.fetch('tick', n, n + 1)
    it.send('tock', `key-${n}`)
  }
  t.same(reportOf({ ...evidence, endMs: 104_000 }).ledger[0]?.fates, { delivered: 2, lost: 1 })
})

t.test('a failed send of a request that was not accepted blames no commit', async (t) => {
  const it = run(requests)
  it.send('out', 'first')
  it.accept('first')
  it.send('out', 'second', 'second', { errorCode: 19 })
  const note = reportOf(it.healed()).findings.find(({ check }) => check === 'send-abandoned')
  t.match(note, { severity: 'note', remedy: /^if the record is needed.*send the record again$/ })
})

t.test('a retry may change the order of requests that overlap', async (t) => {
  const severityOf = (isOverlapping: boolean) => {
    const it = run(requests)
    it.send('out', 'customer', 'first', { errorCode: 19 })
    if (!isOverlapping) it.accept('first')
    it.send('out', 'customer', 'second')
    it.accept('second')
    it.send('out', 'customer', 'first')
    if (isOverlapping) it.accept('first', 25)
    return reportOf(it.healed()).findings.find(({ check }) => check === 'reordered-by-retry')
      ?.severity
  }
  t.same([true, false].map(severityOf), ['note', 'violation'])
})

t.test('a record that two transactions have sent gets the remedy for its commit', async (t) => {
  const remedyOf = (commits: readonly number[], resumesAt: number) => {
    const it = run({ expect: [{ from: 'in', to: 'out', delivery: 'exactly-once' }] })
    for (const key of ['a', 'b', 'c']) it.feed('in', key)
    it.fetch('in', 0, 3)
    for (const [at, key] of ['a', 'b', 'c'].entries()) {
      it.send('out', key, key, { isTransactional: true })
      it.commit('in', commits[at] ?? 0, true)
    }
    it.crash()
    it.fetch('in', resumesAt, 3)
    it.send('out', 'c', 'c', { isTransactional: true })
    it.commit('in', commits[2] ?? 0, true)
    return reportOf(it.healed()).findings.find(({ check }) => check === 'output-duplicated')?.remedy
  }
  t.match(remedyOf([0, 1, 2], 2), /commit that offset plus 1$/)
  t.match(remedyOf([1, 2, 3], 2), /resume from the committed offset$/)
  t.match(remedyOf([1, 2, 2], 2), /send the offsets of all its records to each transaction$/)
})

t.test('a process that repeats its output, or waits for its group, is not silent', async (t) => {
  const verdictOf = (work: (it: ReturnType<typeof run>) => void) => {
    const it = run({ expect: [{ from: 'in', to: 'out' }] })
    for (const key of ['a', 'b', 'c']) it.feed('in', key)
    it.fetch('in', 0, 3)
    for (const key of ['a', 'c']) it.send('out', key)
    it.commit('in', 3)
    it.crash()
    const evidence = it.healed()
    work(it)
    return reportOf({ ...evidence, endMs: 90_000 }).verdict
  }
  const replays = (it: ReturnType<typeof run>) => {
    it.wait(40_000)
    it.send('out', 'a')
  }
  const joins = (it: ReturnType<typeof run>) => it.join(40_000)
  t.same([() => {}, replays, joins].map(verdictOf), ['violated', 'inconclusive', 'inconclusive'])
  const rejoins = (it: ReturnType<typeof run>) => {
    it.join(5)
    it.wait(45_000)
    it.join(5)
  }
  t.equal(verdictOf(rejoins), 'violated')
})
