// How fast virtual time passes: three brokers under a light load with kills and cuts, three that idle, and many short
// runs on all cores. And what it is spent on: messages received in a virtual second, by receiver and message.
import { once } from 'node:events'
import { availableParallelism } from 'node:os'
import { Worker } from 'node:worker_threads'
import type { Plan } from '@actorlog/chaos/plan'
import { simulate } from '@actorlog/simulator'
import { bench, type Figure } from './bench.ts'
import { busyPlan, idlePlan } from './simulation-plans.ts'
import type { SimulationThreadOptions } from './simulation-thread.ts'

const BUSY_SECONDS = 300
const IDLE_SECONDS = 3_600
const SHORT_SECONDS = 60
const SHORT_REAL_MS = 10_000
const KINDS_SHOWN = 40
const MS_PER_SECOND = 1000
const MINUTES_PER_HOUR = 60

interface Pace {
  readonly virtualPerReal: number
  readonly eventsPerSecond: number
  readonly microsecondsPerEvent: number
}

/** Figures of one run, from its first event to its verdict; the first of them runs it. */
function paceOf(plan: (round: number) => Plan): Readonly<Record<keyof Pace, Figure>> {
  let round = 0
  let pace: Pace = { virtualPerReal: 0, eventsPerSecond: 0, microsecondsPerEvent: 0 }
  const run = async (): Promise<number> => {
    const begun = performance.now()
    const { counts, findings } = await simulate(plan(round++))
    const realMs = performance.now() - begun
    if (findings.length > 0) throw new Error(`a run found: ${JSON.stringify(findings[0])}`)
    pace = {
      virtualPerReal: counts.virtualMs / realMs,
      eventsPerSecond: (counts.events / realMs) * MS_PER_SECOND,
      microsecondsPerEvent: (realMs / counts.events) * MS_PER_SECOND,
    }
    return pace.virtualPerReal
  }
  return {
    virtualPerReal: { unit: '× real time', round: run },
    eventsPerSecond: { unit: 'events/s', round: () => pace.eventsPerSecond },
    microsecondsPerEvent: { unit: 'µs', round: () => pace.microsecondsPerEvent },
  }
}

/** Cluster-hours that all cores together simulate in a real minute, in runs of a virtual minute. */
async function hoursPerMinute(): Promise<number> {
  const paces = Array.from({ length: availableParallelism() }, async (_, core) => {
    const workerData: SimulationThreadOptions = {
      name: `core-${core}`,
      secondsEach: SHORT_SECONDS,
      realMs: SHORT_REAL_MS,
    }
    const thread = new Worker(new URL('./simulation-thread.js', import.meta.url), { workerData })
    const [pace] = await once(thread, 'message')
    return pace as number
  })
  return (await Promise.all(paces)).reduce((sum, pace) => sum + pace, 0) / MINUTES_PER_HOUR
}

/** Messages received in a virtual second, most frequent first. */
async function receivedPerSecond(plan: Plan): Promise<Readonly<Record<string, number>>> {
  const received = new Map<string, number>()
  const { counts } = await simulate(plan, {
    traced: ({ text }) => {
      const what = text.slice(text.indexOf(' ') + 1)
      received.set(what, (received.get(what) ?? 0) + 1)
      return true
    },
  })
  const seconds = counts.virtualMs / MS_PER_SECOND
  const most = [...received].sort(([, a], [, b]) => b - a).slice(0, KINDS_SHOWN)
  return Object.fromEntries(most.map(([what, count]) => [what, round(count / seconds)]))
}

function round(value: number): number {
  return Number(value.toPrecision(3))
}

const busy = paceOf((seed) => busyPlan(`${seed}`, BUSY_SECONDS))
const idle = paceOf((seed) => idlePlan(`${seed}`, IDLE_SECONDS))

await bench({
  name: 'simulation',
  figures: {
    busy: busy.virtualPerReal,
    busyEvents: busy.eventsPerSecond,
    busyEventCost: busy.microsecondsPerEvent,
    idle: idle.virtualPerReal,
    idleEvents: idle.eventsPerSecond,
    idleEventCost: idle.microsecondsPerEvent,
    short: { unit: 'cluster-hours/min', round: hoursPerMinute },
  },
  warmUpRounds: 1,
  rounds: 3,
  gates: ({ busy, idle, short }) => [
    { name: 'busy, × real time', value: busy.median, atLeast: 300 },
    { name: 'idle, × real time', value: idle.median, atLeast: 5_000 },
    { name: 'cluster-hours a minute', value: short.median, atLeast: 10 },
  ],
  details: {
    busyReceivedPerSecond: await receivedPerSecond(busyPlan('1', SHORT_SECONDS)),
    idleReceivedPerSecond: await receivedPerSecond(idlePlan('1', SHORT_SECONDS)),
  },
})
