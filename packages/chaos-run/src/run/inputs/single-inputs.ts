// Gives idle applications one input at a time. Only then is the n-th call to a service the n-th one for an input,
// whether the application has one connection, a pool, or a new connection each time.

import type { Removal, Rule } from '@actorlog/chaos/world'
import { KINDS_MAX } from '../../facts/record-kinds.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import type { ServiceEvent, ServiceFate } from '../services/services.ts'
import { afterEmptyPolls, findPoll, isWork, WATCH_MS } from './polls.ts'

/** The most calls for one input that the battery tries. */
export const CALLS_MAX = 64

/** Applications have finished their input after `quiet` without a call, or after `settle` if its commit shows that. */
const IDLE_MS = { settle: 100, quiet: 1_500, max: 20_000, backlog: 60_000 }
/** As many inputs as a burst has. */
const BACKLOG = 20
const LOOK_MS = 250
/** The last read of a store may be this old. */
const STALE_MS = 500
/** An input that takes less is done at once. */
const PROMPT_MS = 300
/** Longer than the slowest usual timer: Kafka Streams writes every 30 s. */
const INPUT_MS_MAX = 35_000
/** Longer than the usual interval of automatic commits, and than the usual wait for a first call. */
const FIRST_CALL_MS = 6_000
/** After this time with too few calls, a batch may be waiting until it is full. */
const BURST_GAP_MS = 1_000
const BURSTS_MAX = 10
const PROBES = 2
/** So many values of a kind are tried for one that leads to a call. */
const VALUES_MAX = 3
/** As many connections as the usual pool has. Whoever opens more of them connects for each input after all. */
const CONNECTS_MAX = 10

/** Waits until the applications have nothing in hand. The input must be paused. */
export async function untilIdle(
  { applications, context }: ApplicationRunner,
  signal?: AbortSignal,
): Promise<void> {
  const { waits, world } = context
  const { runners, times } = applications
  let last = { calls: -1, atMs: 0, busyMs: world.nowMs }
  const isIdle = (): boolean => {
    const calls = runners.reduce((sum, { services }) => sum + services.calls, 0)
    if (calls !== last.calls) last = { ...last, calls, atMs: world.nowMs }
    if (!applications.hasFinishedInput) last.busyMs = world.nowMs
    // An application that polls its database is never quiet.
    const settledMs = Math.min(
      world.nowMs - last.busyMs,
      Math.max(world.nowMs - last.atMs, (world.nowMs - last.busyMs) / 5),
    )
    return settledMs >= IDLE_MS.settle || world.nowMs - last.atMs >= times.quietMs(IDLE_MS.quiet)
  }
  await waits.until(isIdle, IDLE_MS.max + Math.min(IDLE_MS.backlog, BACKLOG * times.spanMs), signal)
  if (!times.hasWorker) return
  const sinceMs = world.nowMs
  // An input that a fault has lost keeps the count above 0.
  for (
    let left = { count: -1, atMs: 0 };
    left.count !== 0 && world.nowMs < sinceMs + IDLE_MS.backlog;
  ) {
    const count = await times.undelivered()
    if (count !== left.count) left = { count, atMs: world.nowMs }
    const isOver = world.nowMs - left.atMs >= times.workMs(IDLE_MS.quiet)
    if (isOver || !(await waits.sleep(count === 0 ? IDLE_MS.settle : LOOK_MS, signal))) break
  }
}

/** Follows single inputs to their output, and enters how long they take. The input must be paused. */
export async function timeInputs(runner: ApplicationRunner): Promise<void> {
  await timeInput(runner)
  // The first may have come just before a timer. The second comes just after it, and shows its whole interval.
  if (runner.applications.times.spanMs >= PROMPT_MS) await timeInput(runner)
}

async function timeInput(runner: ApplicationRunner): Promise<void> {
  const { applications, context } = runner
  const [{ waits, world }, { runners, times }] = [context, applications]
  await untilIdle(runner)
  // Of an application that drops some inputs, no output is certain to come.
  const isAwaited = (await times.undelivered()) === 0
  const startMs = world.nowMs
  const isCalling = runners.some(({ services }) => services.called.size > 0)
  let [calledMs, pauseMs, busyMs, missingMs, hasCalled] = [startMs, 0, startMs, startMs, false]
  let handledMs = startMs
  const removals = runners.map(({ services }) =>
    services.rules.add(({ type }) => {
      if (type !== 'call') return undefined
      // A slow read of the stores delays the next look, and this call would then pass for a worker's.
      if (!applications.hasFinishedInput) handledMs = world.nowMs
      ;[pauseMs, calledMs, hasCalled] = [
        Math.max(pauseMs, world.nowMs - calledMs),
        world.nowMs,
        true,
      ]
      return undefined
    }),
  )
  applications.giveInput('single')
  let isOver = false
  while (!isOver && world.nowMs < startMs + INPUT_MS_MAX && !applications.exit) {
    if (!(await waits.sleep(IDLE_MS.settle))) break
    const [atMs, isFinished] = [world.nowMs, applications.hasFinishedInput]
    const isMissing = isAwaited && (await times.undelivered()) > 0
    if (!isFinished) busyMs = atMs
    if (isMissing) missingMs = atMs
    const hasShown = hasCalled || !isCalling
    const isLate = atMs - Math.max(startMs, missingMs) >= FIRST_CALL_MS
    isOver = !isMissing && (isLate ? isFinished || hasShown : isFinished && hasShown)
  }
  for (const remove of removals) remove()
  // Otherwise a batch is waiting until it is full.
  if (!isOver) return
  // A call after the commit and the output belongs to a poll. An output that shows after the last call was read late.
  const endMs = hasCalled
    ? Math.min(calledMs, Math.max(missingMs, busyMs))
    : Math.max(missingMs - STALE_MS, busyMs)
  const spanMs = endMs - startMs
  times.spanMs = Math.max(times.spanMs, spanMs)
  times.pauseMs = Math.max(times.pauseMs, Math.min(pauseMs, spanMs))
  times.hasWorker ||= endMs - Math.max(busyMs, handledMs) >= PROMPT_MS
}

/** Gives one input, and bursts only if that is not enough. Resolves to whether the condition has come to hold. */
async function feedUntil(
  { applications, context }: ApplicationRunner,
  isReached: () => boolean,
  firstMs: number,
  signal?: AbortSignal,
): Promise<boolean> {
  applications.giveInput('single')
  if (await context.waits.until(isReached, firstMs, signal)) return true
  for (let bursts = 0; bursts < BURSTS_MAX && !signal?.aborted; bursts++) {
    applications.giveInput('window')
    if (await context.waits.until(isReached, BURST_GAP_MS, signal)) return true
  }
  return false
}

/** The calls for an input that is not finished may still come, as after a lease or a backlog. */
async function whileUnfinished(
  { applications, context: { waits, world } }: ApplicationRunner,
  isReached: () => boolean,
  signal: AbortSignal,
): Promise<void> {
  const { times } = applications
  // The input is paused, so a longer wait would make an idle application look stuck.
  const endMs = world.nowMs + times.patienceMs - 3 * BURST_GAP_MS
  const isOver = (): boolean =>
    isReached() || signal.aborted || waits.isOver || applications.exit !== undefined
  while (!isOver() && world.nowMs < endMs) {
    if (applications.hasFinishedInput && (await times.undelivered()) === 0) return
    await waits.until(isOver, BURST_GAP_MS, signal)
  }
}

/** Waits until the applications are idle, and the next input is going to be of this kind. */
async function untilTurnOf(
  runner: ApplicationRunner,
  kind: number | undefined,
  signal?: AbortSignal,
): Promise<void> {
  if (kind !== undefined) for (const { feeds } of runner.applications.runners) feeds.feedUpTo(kind)
  await untilIdle(runner, signal)
}

/**
 * Adds a rule when the applications are idle, and gives them input until the condition holds. Resolves to the removal
 * of the rule. If a pool opens a connection first, its login would take the numbers of calls, so the count begins
 * anew at the next input.
 */
export async function atNextInput(
  runner: ApplicationRunner,
  ruleOf: () => Rule<ServiceEvent, ServiceFate>,
  isReached: () => boolean,
  signal: AbortSignal,
  kind?: number,
): Promise<Removal> {
  const { applications, services } = runner
  const resume = applications.pauseInput()
  try {
    for (let connects = 0; ; connects++) {
      await untilTurnOf(runner, kind, signal)
      await afterEmptyPolls(runner, 1, signal)
      const rule = ruleOf()
      let hasConnected = false
      const remove = services.rules.add((event) => {
        const isExtra = event.type === 'connect' && !services.connectedPerInput.has(event.service)
        hasConnected ||= isExtra && connects < CONNECTS_MAX && !isReached()
        return hasConnected ? undefined : rule(event)
      })
      const pollsMs = 2 * (services.poll?.everyMs ?? 0)
      const waitMs = applications.times.workMs(services.firstCallMs) + pollsMs + IDLE_MS.quiet
      const isOver = (): boolean => hasConnected || isReached()
      if (!(await feedUntil(runner, isOver, waitMs, signal)))
        await whileUnfinished(runner, isOver, signal)
      if (!hasConnected) return remove
      remove()
    }
  } finally {
    resume()
  }
}

/** Sets `callsPerInput` and `callsByKind` of each application. `averages` are their round trips for an input so far. */
export async function countCalls(
  runner: ApplicationRunner,
  averages: readonly number[],
): Promise<void> {
  const { applications, context } = runner
  const { waits, world } = context
  const callers = applications.runners.flatMap((caller, at) => {
    const { services } = caller
    return services.called.size > 0 ? { caller, services, average: averages[at] ?? 0 } : []
  })
  if (callers.length === 0) return
  const counter = (): ((at: number) => number) => {
    const before = callers.map(({ services }) => services.roundTrips)
    return (at) => (callers[at]?.services.roundTrips ?? 0) - (before[at] ?? 0)
  }
  const resume = applications.pauseInput()
  await untilIdle(runner)
  const polls = await Promise.all(callers.map(({ caller }) => findPoll(caller)))
  for (const [at, { services }] of callers.entries()) services.poll = polls[at]
  const afterPolls = (count: number): Promise<unknown> =>
    Promise.all(callers.map(({ caller }) => afterEmptyPolls(caller, count)))
  /** For each caller, the longest time from an input to its last work. */
  const workMs = callers.map(() => 0)
  /** The round trips of each caller for the input that `feed` gives, with the polls that come amid them. */
  const probe = async (
    feed: (haveCalled: () => boolean) => Promise<boolean>,
  ): Promise<number[]> => {
    await afterPolls(1)
    const [made, startMs] = [counter(), world.nowMs]
    const untilWork = callers.map(() => 0)
    const removals = callers.map(({ services }, at) =>
      services.rules.add((event) => {
        if (!isWork(polls[at], event)) return undefined
        untilWork[at] = made(at) + (event.type === 'call' ? 1 : 0)
        workMs[at] = Math.max(workMs[at] ?? 0, world.nowMs - startMs)
        return undefined
      }),
    )
    const haveCalled = await feed(() => callers.every((_, at) => made(at) > 0))
    const firstCallMs = haveCalled ? Math.min(FIRST_CALL_MS, world.nowMs - startMs) : 0
    await untilIdle(runner)
    // A poll that has changed a row may look like an empty poll. So a second is awaited, and one stays in the count.
    await afterPolls(2)
    for (const remove of removals) remove()
    return callers.map(({ services }, at) => {
      services.firstCallMs = Math.max(services.firstCallMs, firstCallMs)
      return Math.min(made(at), (untilWork[at] ?? 0) + (polls[at]?.calls ?? 0))
    })
  }
  const byKind: number[][] = []
  const single = (haveCalled: () => boolean): Promise<boolean> => {
    const known = byKind.some((each) => each.some(Boolean)) && callers[0]?.services.firstCallMs
    applications.giveInput('single')
    return waits.until(
      haveCalled,
      applications.times.workMs(typeof known === 'number' ? known + IDLE_MS.quiet : FIRST_CALL_MS),
    )
  }
  /** The application may refuse a value without a call, which says nothing of the other values of that kind. */
  const probeValues = async (kind: number | undefined, last: typeof single): Promise<number[]> => {
    for (let left = Math.min(VALUES_MAX, applications.valueCountOf(kind)); ; left--) {
      const counts = await probe(left > 1 ? single : last)
      if (left <= 1 || counts.some(Boolean)) return counts
      await untilTurnOf(runner, kind)
    }
  }
  const kinds = applications.kindNames.slice(0, KINDS_MAX)
  for (const kind of kinds[1] ? kinds.keys() : []) {
    await untilTurnOf(runner, kind)
    // No burst follows: the application may make no call for this kind.
    byKind.push(await probeValues(kind, single))
  }
  const calling = byKind.findIndex((each) => each.some(Boolean))
  for (let turn = 0; turn < PROBES; turn++) {
    if (calling >= 0) await untilTurnOf(runner, calling)
    // Only the last probe counts, since the first may make a pool grow.
    const removals = callers.map(({ services: { rules, connectedPerInput } }) => {
      connectedPerInput.clear()
      return rules.add(({ type, service }) => {
        if (type === 'connect') connectedPerInput.add(service)
        return undefined
      })
    })
    const counts = await probeValues(calling < 0 ? undefined : calling, (haveCalled) =>
      feedUntil(runner, haveCalled, applications.times.workMs(FIRST_CALL_MS)),
    )
    for (const remove of removals) remove()
    for (const [at, { services }] of callers.entries())
      services.callsPerInput = Math.max(services.callsPerInput, counts[at] ?? 0)
  }
  for (const [at, { caller, services, average }] of callers.entries()) {
    // An application that makes no call for a single input works on batches, in which the kinds are mixed.
    const counts = calling < 0 ? [] : byKind.map((each) => each[at] ?? 0)
    if (calling >= 0) counts[calling] = Math.max(counts[calling] ?? 0, services.callsPerInput)
    const most = Math.max(services.callsPerInput, ...counts)
    // The average has the calls that come after a long pause, but also those of a poll.
    services.callsPerInput = Math.max(most, 1, polls[at] ? 0 : Math.floor(average))
    services.callsByKind = counts.map((each) => each && each + services.callsPerInput - most)
    const { everyMs = Number.POSITIVE_INFINITY } = polls[at] ?? {}
    const { history } = caller.context
    history.worksAtPolls = (workMs[at] ?? 0) >= everyMs / 2
    // No trial waits for a slow poll that does nothing with the input, such as a health check.
    if (!history.worksAtPolls && everyMs > 2 * WATCH_MS.usual) services.poll = undefined
  }
  resume()
}
