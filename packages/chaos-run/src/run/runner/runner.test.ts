// The choices of the runner, with a clock and processes that the test moves by hand.

import { setImmediate as turn } from 'node:timers/promises'
import { compileScenario } from '@actorlog/chaos/scenario'
import t from 'tap'
import { policyOf } from '../../facts/policy.ts'
import { ApplicationHistory } from '../../index.ts'
import { partitionName } from '../../tap/events.ts'
import { FinalLogs } from '../../tap/final-logs.ts'
import { FaultSchedule } from '../faults/fault-schedule.ts'
import { search } from '../faults/search.ts'
import { awaitOutput } from '../phases/baseline.ts'
import { Watcher } from '../phases/watcher.ts'
import type { ApplicationWorld, RunWorld } from './application-world.ts'
import { ApplicationRunner } from './runner.ts'

const noCluster = { inject: () => Promise.reject(new Error('not used')), failed: t.error }
const input = { topic: 'in', partition: 0 }

const inTurn = (schedule: FaultSchedule, signal: AbortSignal) =>
  schedule.performAt(0, 2_000, signal).then(() => schedule.recoverFrom(0, signal))

async function started(missingSignals = {}) {
  let [nowMs, request] = [0, 0]
  const timers = new Set<{ atMs: number; due: () => void }>()
  const unused = (): never => {
    throw new Error('not used')
  }
  const world: ApplicationWorld = {
    get nowMs() {
      return nowMs
    },
    later: (ms, due) => {
      const timer = { atMs: nowMs + ms, due }
      timers.add(timer)
      return () => timers.delete(timer)
    },
    missingSignals,
    random: unused,
    openClient: unused,
    launch: async () => ({ owns: () => true, kill: unused, pause: unused, stop: unused }),
  }
  const history = new ApplicationHistory({ now: () => nowMs })
  const { signal } = new AbortController()
  const policy = policyOf(compileScenario({}), 'file')
  const options = { history, signal, slots: 1, policy, restarts: () => false }
  const runner = new ApplicationRunner(world, options)
  await runner.instances.start()
  return {
    runner,
    signal,
    async pass(ms: number) {
      for (const endMs = nowMs + ms; nowMs < endMs; nowMs += 50) {
        for (const timer of [...timers])
          if (timer.atMs <= nowMs && timers.delete(timer)) timer.due()
        await turn()
      }
    },
    send(key = '', acks = -1) {
      const records = [{ offset: 0, timestamp: 0, key: Buffer.from(key), value: null, headers: [] }]
      const batches = [
        { topic: 'out', partition: 0, producerId: 1, isTransactional: false, records },
      ]
      const sender = { broker: 1, connection: 1, acks }
      history.observe({ type: 'produce', request: ++request, ...sender, batches })
    },
    commit(offset: number) {
      const commit = { group: 'g', isTransactional: false, offsets: [{ ...input, offset }] }
      history.observe({ type: 'commit', request: ++request, ...commit })
    },
  }
}

t.test('a crash waits for a commit that is ahead of the output, once there was one', async (t) => {
  const { runner, signal, send, commit } = await started()
  for (const [offset, key] of [...'abcd'].entries())
    runner.feeds.unsent.add(input, { key: Buffer.from(key), offset })
  send('b')
  t.equal(runner.windows.next('crash'), 'held-send')
  commit(2)
  t.equal(runner.windows.next('crash'), 'commit')
  let acts = 0
  const opened = runner.windows.open({
    action: 'crash',
    aim: 'commit',
    signal,
    act: () => ++acts > 0,
  })
  send('c')
  commit(3)
  t.equal(acts, 0)
  commit(4)
  t.same([await opened, acts], [true, 1])
})

t.test(
  'one connection is held alone at first, and a commit past its record is the moment',
  async (t) => {
    const { runner, signal, pass, send, commit } = await started()
    const { sends } = runner.context.history.tap
    for (const [offset, key] of [...'abc'].entries())
      runner.feeds.unsent.add(input, { key: Buffer.from(key), offset })
    send('a')
    let acts = 0
    const opened = runner.windows.open({
      action: 'crash',
      aim: 'held-send',
      signal,
      act: () => ++acts > 0,
    })
    const ends: string[] = []
    const isHeld = (origin: object) =>
      sends.takes(
        () => origin,
        (how) => ends.push(how),
      )
    t.same([isHeld({}), isHeld({})], [true, false])
    await pass(100)
    commit(1)
    t.equal(acts, 0)
    send('c')
    commit(3)
    t.same([await opened, acts, ends], [true, 1, ['drop']])
  },
)

t.test(
  'a send is held only when the new process has got past the records it repeats',
  async (t) => {
    const { runner, signal, pass } = await started()
    const partition = { reads: { ...input, commits: [] }, endOffset: 9, done: 5 }
    Object.defineProperty(runner.feeds, 'partitions', { value: [partition] })
    runner.windows.count('crash', 'first-commit')
    void runner.windows.open({ action: 'crash', aim: 'held-send', signal, act: () => true })
    const isHeldAt = async (done: number) => {
      partition.done = done
      await pass(200)
      return runner.context.history.tap.sends.takes(() => ({}), t.pass)
    }
    t.same([await isHeldAt(5), await isHeldAt(6)], [false, true])
  },
)

t.test('a window that is called off before a commit could come has the next turn', async (t) => {
  const { runner, pass, send } = await started()
  send()
  const late = new AbortController()
  const aim = runner.windows.next('crash') ?? 'work'
  const opened = runner.windows.open({ action: 'crash', aim, signal: late.signal, act: () => true })
  const ends: string[] = []
  await pass(50)
  runner.context.history.tap.sends.takes(
    () => ({}),
    (how) => ends.push(how),
  )
  await pass(100)
  late.abort()
  t.same([await opened, ends], [false, ['release']])
  t.same([runner.windows.next('crash'), runner.windows.next('crash')], ['held-send', 'send'])
})

t.test('a crash waits for a commit beyond the fetched records, once there were some', async (t) => {
  const { runner, signal, send, commit } = await started()
  const fetch = (from: number, to: number) =>
    runner.context.history.observe({ type: 'fetched', request: 0, ...input, from, to })
  send()
  for (const offset of [0, 1]) {
    fetch(offset, offset + 1)
    commit(offset + 2)
  }
  let acts = 0
  const act = () => ++acts > 0
  const opened = runner.windows.open({ action: 'crash', aim: 'commit', signal, act })
  fetch(2, 5)
  commit(4)
  commit(5)
  t.equal(acts, 0)
  commit(6)
  t.same([await opened, acts], [true, 1])
})

t.test('a slow start takes no time from the search for pauses', async (t) => {
  const { runner, pass, send } = await started()
  for (const memberId of ['a', 'b']) {
    const member = { group: 'g', memberId, instanceId: null, groupType: 'classic' } as const
    runner.context.history.observe({ type: 'joined', request: 0, ...member })
  }
  await pass(10_000)
  send()
  const { faults } = compileScenario({
    faults: [{ at: '20s', kind: 'pause-client', params: { ms: 12_000 } }],
  })
  let tries = 0
  runner.faults.repeat = async () => void tries++
  void search(runner, faults, 45_000, () => () => {})
  await pass(100)
  t.equal(tries, 1)
})

t.test('a pause comes between the response to a commit and the next commit', async (t) => {
  const { runner, signal, pass, commit } = await started()
  const { history } = runner.context
  const fetch = (from: number, to: number) =>
    history.observe({ type: 'fetched', request: 0, ...input, from, to })
  const answer = (request: number) =>
    history.observe({ type: 'committed', request, group: 'g', refused: [], accepted: 1 })
  fetch(0, 5)
  for (const offset of [1, 2]) {
    await pass(200)
    commit(offset)
  }
  let acts = 0
  const opened = runner.windows.open({
    action: 'pause',
    aim: 'work',
    signal,
    act: () => ++acts > 0,
  })
  fetch(5, 10)
  await pass(50)
  commit(3)
  await pass(500)
  t.equal(acts, 0, 'the application waits for a slow broker')
  answer(3)
  await pass(50)
  commit(4)
  await pass(500)
  t.equal(acts, 0, 'it had finished the record')
  answer(4)
  await turn()
  await pass(150)
  t.same([await opened, acts], [true, 1])
})

t.test(
  "the battery's crash in the middle of a record comes earlier if that was done",
  async (t) => {
    const { runner, signal, pass, commit } = await started()
    Object.assign(runner.policy, policyOf(compileScenario({}), 'battery'))
    const { history } = runner.context
    const answer = (request: number) =>
      history.observe({ type: 'committed', request, group: 'g', refused: [], accepted: 1 })
    history.observe({ type: 'fetched', request: 0, ...input, from: 0, to: 9 })
    for (const offset of [1, 2]) await pass(300).then(() => commit(offset))
    let acts = 0
    void runner.windows.open({ action: 'crash', aim: 'work', signal, act: () => ++acts > 0 })
    history.observe({ type: 'fetched', request: 0, ...input, from: 9, to: 12 })
    await turn()
    answer(2)
    await turn()
    await pass(100)
    commit(3)
    await turn()
    answer(3)
    await turn()
    t.equal(acts, 0)
    await pass(150)
    t.equal(acts, 1, 'after half of the 100 ms, and not after half of the usual 300')
  },
)

t.test('a fault of a service is repeated until it has met a call', async (t) => {
  const { runner, pass, send } = await started()
  const services = [{ name: 'db', address: '5432', env: 'DB' }]
  const plan = compileScenario({ services, faults: [{ at: 0, for: '1s', kind: 'cut-service' }] })
  const schedule = new FaultSchedule(runner, plan, noCluster)
  const call = () =>
    runner.services.rules.fateOf({ service: 'db', type: 'call', origin: () => ({}) })
  schedule.begin()
  await pass(3_000)
  send()
  await pass(1_500)
  t.same(call(), { type: 'reset' })
  await pass(1_000)
  t.same([call(), schedule.tallyOf(0)], [undefined, { fired: 1 }])
})

t.test('a fault of the cluster that met no traffic is repeated', async (t) => {
  const fired = async (workAtMs: number) => {
    const { runner, pass, send } = await started()
    const plan = compileScenario({ time: '9s', faults: [{ at: '1s', for: '2s', kind: 'kill' }] })
    const schedule = new FaultSchedule(runner, plan, {
      ...noCluster,
      inject: async () => ({ heal: () => runner.context.waits.sleep(1_500).then(() => 1) }),
    })
    schedule.begin()
    await pass(workAtMs)
    send()
    await pass(1_000)
    send()
    await pass(4_000)
    return schedule.tallyOf(0).fired
  }
  t.same([await fired(500), await fired(2_000), await fired(4_200)], [1, 1, 2])
})

t.test('a short fault that has met no request is renewed until it has', async (t) => {
  // The burst of each injection keeps the application from fetching for `busyMs`.
  const outcome = async (busyMs: number) => {
    const { runner, pass, send } = await started()
    const { world } = runner.context
    const plan = compileScenario({ time: '9s', faults: [{ at: 0, for: '1s', kind: 'kill' }] })
    const lasted: number[] = []
    const inject: RunWorld['inject'] = async (_, acted) => {
      acted('Fetch')
      const atMs = world.nowMs
      const hasFired = () => world.nowMs >= atMs + busyMs
      const heal = async () => {
        lasted.push(world.nowMs - atMs)
        return Number(hasFired())
      }
      return { hasFired, heal }
    }
    const schedule = new FaultSchedule(runner, plan, { ...noCluster, inject })
    schedule.begin()
    for (let step = 0; step < 60; step++) await pass(500).then(() => send())
    const noted = runner.context.history.events.flatMap((it) =>
      it.type === 'fault' ? it.forMs : [],
    )
    t.same(noted, lasted, 'the history has each injection once, with its whole length')
    return { lasted, fired: schedule.tallyOf(0).fired }
  }
  t.same(await outcome(500), { lasted: [1_000], fired: 1 })
  t.same(await outcome(3_500), { lasted: [1_000, 4_000], fired: 1 })
  t.same(await outcome(60_000), { lasted: [1_000, 20_000, 1_000], fired: 0 })
})

t.test('time passes after a crashed process has ended, and before the next starts', async (t) => {
  const { runner, pass } = await started()
  const { instances, context } = runner
  const seen: number[] = []
  for (const each of instances.running) {
    const kill = () => context.waits.sleep(3_000).then(() => {})
    Object.assign(each.process, { kill })
    instances.crash(each, {}, 500)
  }
  void instances.beforeRestart(async () => {
    seen.push(context.world.nowMs)
    await context.waits.sleep(2_000)
    seen.push(instances.running.length)
  })
  await pass(6_000)
  t.same([...seen, instances.running.length], [3_250, 0, 1])
})

t.test('a leader is cut off between the input of a record with acks=1 and its send', async (t) => {
  const { runner, pass, send } = await started()
  send('', 1)
  let queued = 0
  runner.feeds.burst = () => ++queued
  Object.defineProperty(runner.feeds, 'queued', { get: () => queued })
  const fault = { at: 0, for: '2s', kind: 'isolate-leader', params: { from: 'peers' } } as const
  const order: string[] = []
  const inject = async () => ({ heal: async () => 1, at: order.push('cut') })
  const plan = compileScenario({ time: '9s', faults: [fault] })
  new FaultSchedule(runner, plan, { ...noCluster, inject }).begin()
  await pass(500)
  runner.context.history.tap.sends.takes(
    () => ({}),
    (how) => order.push(how),
  )
  order.push('stored')
  queued = 0
  await pass(500)
  t.same(order, ['stored', 'cut', 'release'])
})

t.test('a fault that met no traffic waits while a group waits for a lost member', async (t) => {
  const fired = async (groups: string[], workAtMs: number) => {
    const { runner, pass, send } = await started()
    for (const group of groups) runner.context.history.groups.add(group)
    const plan = compileScenario({ time: '9s', faults: [{ at: '1s', for: '2s', kind: 'kill' }] })
    const inject = async () => ({ heal: async () => 1 })
    const schedule = new FaultSchedule(runner, plan, { ...noCluster, inject })
    schedule.begin()
    await pass(9_000)
    const ended = schedule.awaitOverdue(20_000, () => false).then(() => schedule.end(0))
    await pass(workAtMs - 9_000)
    send()
    await pass(25_000)
    await ended
    return schedule.tallyOf(0).fired
  }
  t.same(
    [await fired(['g'], 46_000), await fired(['g'], 60_000), await fired([], 46_000)],
    [2, 1, 1],
  )
})

t.test('in turn, a fault that has left a partition stuck is known by its time', async (t) => {
  const outcome = async (goesOn: boolean) => {
    const { runner, signal, pass, send } = await started()
    const reads = { ...input, lastNewAtMs: 0, next: 1, commits: [] }
    const partition = { reads, endOffset: 9, done: 1 }
    Object.defineProperty(runner.feeds, 'partitions', { get: () => [{ ...partition }] })
    const perform = t.capture(runner.applications, 'perform', async () => true)
    const faults = [0, 0, 1_000].map((at) => ({ at, kind: 'deployment' }))
    const schedule = new FaultSchedule(runner, compileScenario({ time: '2s', faults }), noCluster)
    send()
    const stuck = inTurn(schedule, signal)
    await pass(10_000)
    if (goesOn) Object.assign(partition, { done: 2, reads: { ...reads, lastNewAtMs: 10_000 } })
    await pass(55_000)
    return [perform().length, await stuck]
  }
  t.same(await outcome(true), [2, undefined])
  t.same(await outcome(false), [2, 0])
})

t.test('a slow application that works off another partition has recovered', async (t) => {
  const { runner, pass, send } = await started()
  const reads = { ...input, lastNewAtMs: 0, next: 99 }
  const partitions = [0, 1].map((partition) => ({
    reads: { ...reads, partition },
    endOffset: 99,
    done: 1,
    hasOutput: true,
  }))
  Object.defineProperty(runner.feeds, 'partitions', { value: partitions })
  runner.recovery.disturbed()
  await pass(7_000)
  send()
  await pass(100)
  const at = (done: number) =>
    Object.assign(partitions[0] ?? {}, { done }) && runner.recovery.isComplete
  t.same([at(1), at(20), at(99)], [false, true, false])
})

t.test('the time in which a partition counts as stuck begins anew at each error', async (t) => {
  const { runner, signal, pass } = await started()
  const partitions = [
    { reads: { ...input, lastNewAtMs: 0, next: 1, commits: [] }, endOffset: 9, done: 1 },
  ]
  Object.defineProperty(runner.feeds, 'partitions', { value: partitions })
  runner.recovery.disturbed()
  const stuck = runner.recovery.stuckSince(signal)
  await pass(30_000)
  runner.recovery.disturbed()
  await pass(51_000)
  t.equal(await stuck, 30_000)
})

t.test('a consumer of what the application itself writes must resume too', async (t) => {
  const outcome = async (after: 'nothing' | 'fetches' | 'calls', topic = 'jobs') => {
    const { runner, signal, pass } = await started()
    const { history, world } = runner.context
    const place = { topic, partition: 0 }
    const fetched = (from: number) =>
      history.observe({ type: 'fetched', request: 0, ...place, from, to: from + 1 })
    runner.services.callsPerInput = 1
    fetched(0)
    const offsets = [{ ...place, offset: 1 }]
    history.observe({ type: 'commit', request: 1, group: 'g', isTransactional: false, offsets })
    history.sends.ends.set(partitionName(place), 9)
    runner.recovery.disturbed()
    const stuck = runner.recovery.stuckSince(signal, 5_000)
    await pass(100)
    if (after !== 'nothing') fetched(1)
    if (after === 'calls') runner.services.respondedMs = world.nowMs
    await pass(6_000)
    return await stuck
  }
  t.equal(await outcome('nothing'), 0)
  t.equal(await outcome('fetches'), 0)
  t.equal(await outcome('calls'), undefined)
  t.equal(await outcome('nothing', 'jobs-retry'), undefined)
})

t.test(
  'a pause is not checked if its signal goes missing before it or while it waits',
  async (t) => {
    for (const missingAtMs of [500, 1_500]) {
      const missing: { SIGSTOP?: string } = {}
      const { runner, pass, send } = await started(missing)
      const plan = compileScenario({ time: '9s', faults: [{ at: '1s', kind: 'pause-client' }] })
      const schedule = new FaultSchedule(runner, plan, noCluster)
      schedule.begin()
      await pass(missingAtMs)
      missing.SIGSTOP = 'no job'
      send()
      await pass(30_000)
      t.same(schedule.tallyOf(0), { fired: 0, error: 'no job' })
      t.same([...schedule.impossible], [0])
    }
  },
)

t.test('a fault whose signal is missing is left out, and named as not checked', async (t) => {
  const { runner, pass, send } = await started({ SIGTERM: 'no SIGTERM', SIGSTOP: 'no SIGSTOP' })
  const kinds = ['deployment', 'pause-client', 'add-partitions']
  const plan = compileScenario({ time: '2s', faults: kinds.map((kind) => ({ at: '1s', kind })) })
  const schedule = new FaultSchedule(runner, plan, noCluster)
  send()
  schedule.begin()
  await pass(10_000)
  t.same(schedule.tallyOf(0), { fired: 0, error: 'no SIGTERM' })
  t.same(schedule.tallyOf(1), { fired: 0, error: 'no SIGSTOP' })
  t.same([...schedule.impossible], [0, 1, 2])
  t.match(runner.context.history.events, { length: 1, 0: { type: 'started' } })
})

t.test('output shows how far the application has come, without a commit', async (t) => {
  const { runner, send } = await started()
  const { unsent } = runner.feeds
  for (const [offset, key] of [...'abca'].entries())
    unsent.add(input, { key: Buffer.from(key), offset })
  send('a')
  t.equal(unsent.outputEndOf(input), 1)
  send('c')
  t.equal(unsent.outputEndOf(input), 3)
})

t.test('while a store cannot be read, the fetches show how far a consumer has come', async (t) => {
  const { runner, signal, pass } = await started()
  const { feeds, context } = runner
  const progress = (): unknown[] =>
    Reflect.get(feeds, 'progressOf')
      .call(feeds, [{ place: input, endOffset: 5 }])
      .flatMap(({ done, outputEnd }: Record<string, unknown>) => [done, outputEnd])
  context.history.observe({ type: 'fetch', request: 1, positions: [{ ...input, offset: 0 }] })
  context.history.observe({ type: 'fetched', request: 1, ...input, from: 0, to: 5 })
  feeds.unsent.passed(input, 0)
  t.same(progress(), [5, 1])
  const logs = new FinalLogs([])
  logs.setRows('the store', 'rows were deleted from it')
  const openLogs = () => ({ read: async () => logs })
  const watcher = new Watcher({ signal, nowMs: 0, openLogs } as unknown as RunWorld, runner)
  const watching = watcher.watch(compileScenario({}))
  await pass(1_500)
  await watcher.close()
  await watching
  t.same(progress(), [5, undefined])
})

t.test('a fault that misses its purpose is tried three times, and then reported', async (t) => {
  const { runner, pass, send } = await started()
  const plan = compileScenario({
    time: '9s',
    faults: [{ at: 0, for: '1s', kind: 'transfer-leader' }],
  })
  const schedule = new FaultSchedule(runner, plan, {
    ...noCluster,
    inject: async () => ({ heal: async () => 1 }),
  })
  schedule.begin()
  for (let step = 0; step < 16; step++) await pass(500).then(() => send())
  t.same(schedule.tallyOf(0), { fired: 3, ineffective: 'no leader changed' })
})

t.test('a pause whose process ends while it waits is tried with the next one', async (t) => {
  const { runner, pass, send } = await started()
  send()
  const [first] = runner.instances.running
  let running = [first]
  Object.defineProperty(runner.instances, 'running', { get: () => running })
  let tries = 0
  runner.windows.open = async () => {
    running = [first && { ...first }]
    return ++tries > 1
  }
  const plan = compileScenario({
    faults: [{ at: 0, kind: 'pause-client', after: 'work', params: { ms: 100 } }],
  })
  const schedule = new FaultSchedule(runner, plan, noCluster)
  schedule.begin()
  await pass(1_000)
  t.same([tries, schedule.tallyOf(0).missed], [2, undefined])
})

t.test('no fault begins if the logs could not be read without faults', async (t) => {
  const { runner, signal, pass } = await started()
  const openLogs = () => ({ read: () => Promise.reject(new Error('no leader')) })
  const watcher = new Watcher({ signal, openLogs } as unknown as RunWorld, runner)
  const shown = awaitOutput(runner, watcher, compileScenario({ heal: { within: '1s' } }), 1_000)
  await pass(2_000)
  t.same((await shown).unjudgeable, ['the topics could not be read before the faults: no leader'])
})
