// Faults among several applications, with a clock and processes that the test moves by hand.

import { setImmediate as turn } from 'node:timers/promises'
import { compileScenario, readScenario, type Scenario } from '@actorlog/chaos/scenario'
import { RandomKey } from '@actorlog/runtime'
import t, { containing } from 'tap'
import { policyOf } from '../../facts/policy.ts'
import { ApplicationHistory, eventText } from '../../index.ts'
import { FaultSchedule } from '../faults/fault-schedule.ts'
import type { ApplicationWorld } from './application-world.ts'
import { Applications } from './applications.ts'
import { ApplicationRunner } from './runner.ts'

const NAMES = ['a', 'b', 'c']
const START_MS = 1_000
const entries = NAMES.map((name) => ({ name, command: name }))

/** Each application fetches all the time, except while it starts. Resolves to the events after the first starts. */
async function eventsOf(faults: NonNullable<Scenario['faults']>) {
  let nowMs = 0
  const timers = new Set<{ atMs: number; due: () => void }>()
  const world: ApplicationWorld = {
    get nowMs() {
      return nowMs
    },
    later: (ms, due) => {
      const timer = { atMs: nowMs + ms, due }
      timers.add(timer)
      return () => timers.delete(timer)
    },
    random: (key) => RandomKey.ofSeed(key).stream(),
    openClient: () => {
      throw new Error('not used')
    },
    launch: async () => ({ owns: () => true, kill: turn, pause: () => {}, stop: turn }),
  }
  const plan = compileScenario({ applications: entries, search: false, faults })
  const events: { atMs: number; text: string }[] = []
  const told = (event: Parameters<typeof eventText>[0]) =>
    void events.push({ atMs: nowMs, text: eventText(event) })
  const applications = new Applications(told)
  const { signal } = new AbortController()
  const shared = { applications, told, signal, slots: 1, policy: policyOf(plan, 'file') }
  const [first] = NAMES.map((name) => {
    const history = new ApplicationHistory({ now: () => nowMs })
    return new ApplicationRunner(world, { ...shared, name, history, restarts: () => false })
  })
  await applications.start()
  const inject = async (_: unknown, acted: (text: string) => void) => {
    acted('broker-1')
    return { heal: async () => 1 }
  }
  new FaultSchedule(first as ApplicationRunner, plan, { inject, failed: t.error }).begin()
  for (; nowMs < 12_000; nowMs += 50) {
    for (const timer of [...timers]) if (timer.atMs <= nowMs && timers.delete(timer)) timer.due()
    for (const { instances, context } of applications.runners) {
      const fetched = { topic: 'in', partition: 0, from: nowMs, to: nowMs + 1 }
      if (instances.running.some(({ startedAtMs }) => nowMs >= startedAtMs + START_MS))
        context.history.observe({ type: 'fetched', request: 0, ...fetched })
    }
    await turn()
  }
  return { events: events.slice(NAMES.length), applications }
}

t.test('crashes take turns, and each waits until the one before is at work again', async (t) => {
  const crash = { at: '2s', kind: 'crash-client', params: { downMs: 500 } } as const
  const { events } = await eventsOf([crash, crash, crash, crash])
  t.same(
    events.map(({ text }) => text),
    [...'abca'].flatMap((it) => [`${it} was killed just after its fetch`, `${it} was started`]),
  )
  for (const at of [2, 4, 6])
    t.ok((events[at]?.atMs ?? 0) >= (events[at - 1]?.atMs ?? 0) + START_MS)
})

t.test('a fault acts on the application that it names, and counts only its requests', async (t) => {
  const { events } = await eventsOf([
    {
      on: { operation: 'fetch', nth: 21 },
      kind: 'pause-client',
      params: { application: 'b', ms: 1_000 },
    },
    { at: '5s', kind: 'deployment', params: { application: 'c' } },
  ])
  t.match(events, [
    { atMs: 2_000, text: 'b was paused for 1.0 s just after its fetch' },
    { text: 'c was sent SIGTERM for a deployment' },
    { text: 'c was started' },
  ])
  t.equal(events.length, 3)
})

t.test('a fault of the cluster is shown once, and is in the history of each', async (t) => {
  const { events, applications } = await eventsOf([{ at: '2s', kind: 'kill', for: '1s' }])
  t.same(events, [{ atMs: 2_000, text: 'kill: broker-1, for 1.0 s' }])
  for (const { context } of applications.runners)
    t.equal(context.history.events.at(-1)?.type, 'fault')
})

t.test('numbers reach an application as they are written', async (t) => {
  const text = 'applications: [{ name: a, command: [run, 1.10], env: { ZIP: 007, NONE: "" } }]'
  t.same(compileScenario(readScenario(text)).applications, [
    { name: 'a', command: ['run', '1.10'], instances: 1, env: { ZIP: '007', NONE: '' } },
  ])
})

t.test('mistakes in applications are named', async (t) => {
  const deployment = { at: 0, kind: 'deployment', params: { application: 'z' } }
  const cases: [object, string][] = [
    [{ applications: [] }, 'applications: must be a list of 1 to 8'],
    [
      { applications: [...entries, entries[0]] },
      'applications[3].name: must be a name that no other',
    ],
    [{ applications: [{ name: 'a b', command: 'x' }] }, 'applications[0].name: must be up to 40'],
    [{ applications: [{ name: 'a', command: ' ' }] }, 'applications[0].command: must be a line'],
    [{ applications: [{ ...entries[0], env: { 'A=': 1 } }] }, 'is not the name of a variable'],
    [{ applications: entries, instances: 2 }, 'instances: belongs in an entry of applications'],
    [
      { applications: entries, faults: [deployment] },
      "application: must be one of a, b, c, not 'z'",
    ],
    [{ faults: [deployment] }, 'faults[0].params.application: needs applications'],
  ]
  for (const [scenario, message] of cases)
    t.throws(() => compileScenario(scenario), {
      message: typeof message === 'string' ? containing(message) : message,
    })
})

t.test('the input slows down, and goes on, while a later application is behind', async (t) => {
  const shareOfInput = async (isBehindOthers: boolean) => {
    let [pauses, fedMs, allMs] = [0, 0, 0]
    const pause = () => {
      pauses += 1
      return () => pauses--
    }
    const applications = new Applications(undefined)
    applications.runners.push({ feeds: { isBehindOthers, pause }, requests: { pause } } as never)
    const sleep = async (ms: number) => {
      if (allMs >= 9_000) return false
      allMs += ms
      if (pauses === 0) fedMs += ms
      return true
    }
    await applications.throttleInput({ sleep } as never)
    return [fedMs / allMs, pauses]
  }
  t.same(await shareOfInput(false), [1, 0])
  t.same(await shareOfInput(true), [1 / 6, 0])
})
