// Lets the applications finish their first inputs, has their tables chosen, and adds those to the plan. After the
// faults, waits for the rows that are not finished.

import type { DeliveryExpectation, Plan } from '@actorlog/chaos/plan'
import { jobWaitMs, whyUnfinished } from '../../facts/job-interval.ts'
import type { FoundStores } from '../../facts/run-plan.ts'
import { sumOf } from '../../facts/subset-sums.ts'
import { addendsOf } from '../../facts/totals.ts'
import type { Gate } from '../../tap/gate.ts'
import { committedOf } from '../faults/recovery.ts'
import type { ApplicationWorld, TableSearch } from '../runner/application-world.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import { Rhythm } from './rhythm.ts'
import type { Look } from './total.ts'

const LOOK_MS = 500
/** A table that changes within this time before the first input does so by a timer. */
const IDLE_MS = 1_500
/** An application that calls a service in that time polls it, if it goes on for `watched` with no pause of `gap`. */
const POLL_MS = { gap: 3_000, watched: 12_000 }
/** Enough to tell a sum from a count, and a table with every id from one with some. */
const REQUESTS = 10
/** An application that keeps finishing rows after the faults gets this many times `heal.within`. */
const EXTENSION = 5
/** A value that two rows pass through is no result of either. */
const STAGES_INPUTS = 2
/** The longest time between two reads; the wait for a worker; and all holds together, below usual timeouts. */
const STAGES_MS = { look: 100, worker: 2_000, held: 3_000 }

/**
 * Before the first records, since an application may fill or empty its tables when it starts. Resolves to the
 * applications that poll a service while they have nothing to do.
 */
export async function markStores(
  tables: TableSearch,
  runner: ApplicationRunner,
): Promise<ApplicationRunner[]> {
  const [{ history, waits, world }, { runners }] = [runner.context, runner.applications]
  return await withoutRequests(runner, async () => {
    const requests = new Set(
      [...history.http.accepted, ...history.http.unknown].map(({ id }) => id),
    )
    const before = runners.map(({ services }) => services.roundTrips)
    await tables.markStart(requests, () => waits.sleep(IDLE_MS))
    let callers = runners.filter(({ services }, at) => services.roundTrips > (before[at] ?? 0))
    // The calls of a start, as for a migration or a cache, end by themselves.
    const endMs = world.nowMs + POLL_MS.watched
    while (callers[0] && world.nowMs < endMs && !waits.isOver) {
      const silent = await silentAmong(callers, POLL_MS.gap)
      callers = callers.filter((each) => !silent.includes(each))
    }
    return callers
  })
}

/** Those that make no call within this time. */
async function silentAmong(
  runners: readonly ApplicationRunner[],
  ms: number,
): Promise<ApplicationRunner[]> {
  const before = runners.map(({ services }) => services.roundTrips)
  const silent = (): ApplicationRunner[] =>
    runners.filter(({ services }, at) => services.roundTrips === before[at])
  await runners[0]?.context.waits.until(() => silent().length === 0, ms)
  return silent()
}

/** After the first inputs. `quietMs` is how long the applications may stand still amid their work. */
export async function awaitStores(
  tables: TableSearch,
  runner: ApplicationRunner,
  plan: Plan,
  look: Look,
  pollers: readonly ApplicationRunner[],
): Promise<FoundStores & { readonly quietMs: number }> {
  const { applications, context, feeds, requests } = runner
  const { world, waits } = context
  const histories = applications.runners.map((each) => each.context.history)
  const committed = (): number => sumOf(histories.flatMap(({ reads }) => reads.map(committedOf)))
  const rhythm = new Rhythm(world.nowMs, jobWaitMs(plan))
  requests.burst(REQUESTS)
  return await withoutRequests(runner, async () => {
    let [offsets, inputs, hasPolled] = [committed(), 0, false]
    while (applications.exit === undefined && (await waits.sleep(LOOK_MS))) {
      const wholes = await look()
      const [addends, hasCommitted] = [addendsOf(wholes), committed() > offsets]
      ;[offsets, inputs] = [committed(), addends.length]
      const next = rhythm.after(world.nowMs, {
        ...(await tables.look(wholes, hasCommitted)),
        hasCommitted,
        isJoining: histories.some(({ isJoining }) => isJoining),
        isCommitted: !feeds.isWriting && addends.every(({ state }) => state !== 'uncommitted'),
      })
      if (next === 'burst') feeds.burst('backlog')
      if (next === 'choose' && (hasPolled || pollers.length === 0)) break
      hasPolled = next === 'choose'
      // A worker polls again when it has finished its jobs. The next look shows whether its call was such a poll.
      const [busy] = hasPolled ? await silentAmong(pollers, rhythm.quietMs) : []
      if (busy === undefined || applications.exit !== undefined) continue
      const sign = `${busy.name ?? 'the application'} polled its database until it got its first inputs, and then stopped`
      return { stores: [], totals: [], unjudgeable: whyUnfinished(sign, plan), quietMs: 0 }
    }
    applications.limitInput(rhythm.rateOf(inputs))
    const found = await tables.choose(await look(), rhythm.hasSeenJob)
    if (found.stores[0]) await showStages(tables, runner, look, rhythm.quietMs)
    return { ...found, quietMs: rhythm.quietMs }
  })
}

/**
 * Gives a few more inputs, and holds each call until the tables are read. That shows the values which a row has only
 * between two calls. Without them, nothing tells an unfinished row from a rare result.
 */
async function showStages(
  tables: TableSearch,
  { applications, context: { world, waits } }: ApplicationRunner,
  look: Look,
  quietMs: number,
): Promise<void> {
  const startMs = world.nowMs
  const before = (await tables.review(await look()))?.columns ?? []
  if (world.nowMs - startMs > STAGES_MS.held / 2) {
    for (const { context } of applications.runners) context.history.hasSlowTables = true
    return
  }
  const inputs = Math.max(STAGES_INPUTS, applications.kindNames.length)
  for (let n = 0; n < inputs; n++) applications.giveInput('single')
  let heldMs = 0
  while (heldMs < STAGES_MS.held && world.nowMs < startMs + quietMs && !waits.isOver) {
    const called = new AbortController()
    const gates = applications.runners.map(({ services }) => services.gate)
    const release = holdCalls(world, gates, () => called.abort())
    try {
      const isQuiet = await waits.sleep(STAGES_MS.look, called.signal)
      const sinceMs = world.nowMs
      const { columns = [], waiting } = (await tables.review(await look())) ?? {}
      if (!isQuiet) heldMs += world.nowMs - sinceMs
      const hasAll = columns.every(
        (it, at) => it.rows.length >= (before[at]?.rows.length ?? 0) + inputs,
      )
      // Not every table gets a row for every input.
      const isPast = applications.hasFinishedInput && sinceMs > startMs + STAGES_MS.worker
      if (waiting === 0 && ((hasAll && isQuiet) || isPast)) return
    } finally {
      release()
    }
  }
}

/** Holds calls until the result is called, or a time limit: a read may wait for a lock that only a held call frees. */
export function holdCalls(
  world: Pick<ApplicationWorld, 'later'>,
  gates: readonly Gate[],
  called: () => void,
): () => void {
  const ends = gates.map((gate) =>
    gate.hold(() => {
      called()
      return true
    }),
  )
  const release = (): void => {
    cancel()
    for (const end of ends) end('release')
  }
  const cancel = world.later(STAGES_MS.held / 2, release)
  return release
}

/** Rows and sums can be compared with the requests only while none is on its way. */
async function withoutRequests<Result>(
  { requests, context }: ApplicationRunner,
  work: () => Promise<Result>,
): Promise<Result> {
  const resume = requests.pause()
  try {
    if (requests.inFlight > 0) await context.waits.until(() => requests.inFlight === 0)
    return await work()
  } finally {
    resume()
  }
}

/**
 * After the faults: waits while rows are unfinished, and the application has finished any within `withinMs`. Resolves
 * to the number of those that it has given up. `given` is that number from an earlier wait.
 */
export async function awaitRows(
  tables: TableSearch,
  { applications, context: { world, waits } }: ApplicationRunner,
  look: Look,
  withinMs: number,
  given: number,
): Promise<number> {
  const endMs = world.nowMs + EXTENSION * withinMs
  let last = { waiting: given, sinceMs: Number.NEGATIVE_INFINITY }
  do {
    const { waiting = 0 } = (await tables.review(await look())) ?? {}
    if (waiting !== last.waiting) last = { waiting, sinceMs: world.nowMs }
    if (waiting === 0 || world.nowMs - last.sinceMs >= withinMs) return waiting
  } while (
    applications.exit === undefined &&
    world.nowMs < endMs &&
    (await waits.sleep(2 * LOOK_MS))
  )
  return 0
}

/** The plan that `--stored` and `--total` would have given. */
export function withStores(plan: Plan, { stores, totals }: FoundStores): Plan {
  const expect = stores.map(
    ({ name, where }): DeliveryExpectation => ({
      ...{ to: name, by: 'key', delivery: 'exactly-once', ordered: false },
      ...(where && { where }),
    }),
  )
  return {
    ...plan,
    ...(stores[0] && {
      stores: [...(plan.stores ?? []), ...stores],
      expect: [...(plan.expect ?? []), ...expect],
    }),
    ...(totals[0] && { totals: [...(plan.totals ?? []), ...totals.map((each) => each.plan)] }),
  }
}
