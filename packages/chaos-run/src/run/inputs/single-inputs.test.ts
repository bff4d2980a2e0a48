// Which call a rule meets when the calls for one input are numbered, with a model of an application and of time.

import { setImmediate as turn } from 'node:timers/promises'
import t from 'tap'
import type { ApplicationRunner } from '../runner/runner.ts'
import { Waits } from '../runner/waits.ts'
import { type ServiceEvent, Services } from '../services/services.ts'
import { InputTimes } from './input-times.ts'
import { atNextInput, countCalls, timeInputs } from './single-inputs.ts'

const [LOGIN, WORK, POLL] = [
  ['auth', 'select'],
  ['get', 'incr', 'set'],
  ['begin', 'outbox', 'commit'],
]
const JOB = ['claim job', 'pay', 'finish job']
const ROUND_TRIP_MS = 2

function modelOf({
  connectsEachTime = false,
  pollMs = 0,
  inputMs = 5,
  hasWorker = false,
  refusesEvery = 0,
}) {
  let given = 0
  const jobs: string[] = []
  let [nowMs, isConnected, inputs, current] = [0, false, 0, '']
  const timers = new Set<{ atMs: number; due: () => void }>()
  const later = (ms: number, due: () => void) => {
    const timer = { atMs: nowMs + ms, due }
    timers.add(timer)
    return () => void timers.delete(timer)
  }
  const sleep = (ms: number) => new Promise<void>((resolve) => later(ms, resolve))
  const services = new Services()
  const tell = (type: ServiceEvent['type'], call = '') => {
    const event = { service: 'cache', type, size: call.length, origin: () => ({}) }
    services.saw(event)
    return services.rules.fateOf(event)
  }
  const make = async (calls: readonly string[]) => {
    for (const call of calls) {
      tell('call', call)
      await sleep(ROUND_TRIP_MS)
      current = call
      if (tell('response')) return false
    }
    return true
  }
  const handle = async () => {
    if (++given % refusesEvery === 0) return
    inputs += 1
    await sleep(inputMs)
    if (!isConnected) tell('connect')
    isConnected = (await make(isConnected ? WORK : [...LOGIN, ...WORK])) && !connectsEachTime
    if (hasWorker) jobs.push(...JOB)
    inputs -= 1
  }
  const poll = () => later(pollMs, () => void make([...POLL, ...jobs.splice(0)]).then(poll))
  if (pollMs > 0) poll()
  const { signal } = new AbortController()
  const world = {
    later,
    get nowMs() {
      return nowMs
    },
  }
  const applications = {
    runners: [] as unknown[],
    kindNames: [],
    times: new InputTimes(),
    pauseInput: () => () => {},
    valueCountOf: () => refusesEvery || 1,
    giveInput: (purpose: string) => {
      for (let left = purpose === 'single' ? 1 : 20; left > 0; left--) void handle()
    },
    get hasFinishedInput() {
      return inputs === 0
    },
  }
  const context = { world, history: {}, waits: new Waits(world, signal) }
  const runner = { applications, services, context } as unknown as ApplicationRunner
  applications.runners.push(runner)
  const finish = async (work: Promise<void>) => {
    let isOver = false
    const ended = work.finally(() => {
      isOver = true
    })
    for (await turn(); !isOver; await turn()) {
      const next = [...timers].reduce((first, each) => (each.atMs < first.atMs ? each : first))
      timers.delete(next)
      nowMs = next.atMs
      next.due()
    }
    await ended
  }
  return { runner, services, signal, handle, finish, current: () => current }
}

/** The calls that get their turn, when each number is tried once. A call that is hit costs its connection. */
async function hitCalls(options: Parameters<typeof modelOf>[0]) {
  const { runner, services, signal, handle, finish, current } = modelOf(options)
  const hit: string[] = []
  const tryAll = async () => {
    await handle()
    await countCalls(runner, [0])
    for (let number = 0; number < services.callsPerInput; number++) {
      const ruleOf = () => {
        let skip = number
        return ({ type }: ServiceEvent) =>
          type === 'response' && skip-- === 0 && hit.push(current())
            ? ({ type: 'reset' } as const)
            : undefined
      }
      const remove = await atNextInput(runner, ruleOf, () => hit.length > number, signal)
      remove()
    }
  }
  await finish(tryAll())
  return hit
}

t.test('the login of a pool that connects again takes no number', async (t) => {
  t.same(await hitCalls({}), WORK)
})

t.test('a login for each input is tried, and so is each call after it', async (t) => {
  t.same(await hitCalls({ connectsEachTime: true }), [...LOGIN, ...WORK])
})

t.test('a value that is refused without a call does not change the count', async (t) => {
  for (const refusesEvery of [2, 3]) {
    const { runner, services, handle, finish } = modelOf({ refusesEvery })
    await finish(handle().then(() => countCalls(runner, [0])))
    t.equal(services.callsPerInput, WORK.length)
  }
})

t.test('a poll keeps no call for an input from its turn', async (t) => {
  for (const pollMs of [70, 100, 250, 500])
    for (const inputMs of [5, 20, 30]) {
      const hit = await hitCalls({ pollMs, inputMs })
      t.same(hit.slice(0, WORK.length), WORK, `a poll every ${pollMs} ms, ${inputMs} ms to fetch`)
    }
})

t.test('each call of a polling worker gets its turn, also behind a slow handler', async (t) => {
  for (const pollMs of [100, 500])
    for (const inputMs of [5, 1_250]) {
      const hit = await hitCalls({ pollMs, inputMs, hasWorker: true })
      t.same(
        [...WORK, ...JOB].filter((call) => !hit.includes(call)),
        [],
        `a poll every ${pollMs} ms, ${inputMs} ms of work`,
      )
    }
})

t.test(
  'only calls after the commit show a worker, however slowly the stores are read',
  async (t) => {
    for (const hasWorker of [false, true]) {
      const model = modelOf({ inputMs: 500, pollMs: hasWorker ? 1_000 : 0, hasWorker })
      const { applications, context } = model.runner
      // The output of the first input shows in the third read after it.
      const counts = [0, 1, 1]
      applications.times.undelivered = () =>
        context.waits.sleep(1_500).then(() => counts.shift() ?? 0)
      await model.finish(timeInputs(model.runner))
      t.equal(applications.times.hasWorker, hasWorker)
    }
  },
)
