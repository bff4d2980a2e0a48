// Gives idle applications one input at a time. Only then is the n-th call to a service the n-th one for an input,
// whether the application has one connection, a pool, or a new connection each time.

import type { ApplicationRunner } from './runner.ts'

/** The most calls for one input that the battery tries. */
export const CALLS_MAX = 64

/** Applications have finished their input after `quiet` without a call, or after `settle` if its commit shows that. */
const IDLE_MS = { settle: 100, quiet: 1_500, max: 20_000 }
/** Long enough to see the poll of an outbox. */
const BACKGROUND_MS = 600
/** Longer than the usual timer of a batch. */
const FIRST_CALL_MS = 6_000
/** After this time with too few calls, a batch may be waiting until it is full. */
const BURST_GAP_MS = 1_000
const BURSTS_MAX = 10
const PROBES = 2

/** Waits until the applications have nothing in hand. The input must be paused. */
async function untilIdle(
  { applications, context }: ApplicationRunner,
  signal?: AbortSignal,
): Promise<void> {
  const { waits, world } = context
  const { runners } = applications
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
    return settledMs >= IDLE_MS.settle || world.nowMs - last.atMs >= IDLE_MS.quiet
  }
  await waits.until(isIdle, IDLE_MS.max, signal)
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

/** Calls `arm` when the applications are idle, and gives them input until the condition holds. */
export async function atNextInput(
  runner: ApplicationRunner,
  arm: () => void,
  isReached: () => boolean,
  signal: AbortSignal,
): Promise<boolean> {
  const resume = runner.applications.pauseInput()
  await untilIdle(runner, signal)
  arm()
  const waitMs = runner.services.firstCallMs + IDLE_MS.quiet
  return await feedUntil(runner, isReached, waitMs, signal).finally(resume)
}

/** Sets `callsPerInput` of each application. `averages` are their round trips for each input so far. */
export async function countCalls(
  runner: ApplicationRunner,
  averages: readonly number[],
): Promise<void> {
  const { applications, context } = runner
  const { waits, world } = context
  const callers = applications.runners.flatMap(({ services }, at) =>
    services.called.size > 0 ? { services, average: averages[at] ?? 0 } : [],
  )
  if (callers.length === 0) return
  const counter = (): ((at: number) => number) => {
    const before = callers.map(({ services }) => services.roundTrips)
    return (at) => (callers[at]?.services.roundTrips ?? 0) - (before[at] ?? 0)
  }
  const resume = applications.pauseInput()
  await untilIdle(runner)
  const idle = counter()
  await waits.sleep(BACKGROUND_MS)
  const rates = callers.map((_, at) => idle(at) / BACKGROUND_MS)
  for (let probe = 0; probe < PROBES; probe++) {
    const [made, startMs] = [counter(), world.nowMs]
    await feedUntil(runner, () => callers.every((_, at) => made(at) > 0), FIRST_CALL_MS)
    const firstCallMs = Math.min(FIRST_CALL_MS, world.nowMs - startMs)
    await untilIdle(runner)
    for (const [at, { services, average }] of callers.entries()) {
      const background = Math.floor((rates[at] ?? 0) * (world.nowMs - startMs))
      // The average has the calls that come after a long pause, but also those of a poll.
      const least = Math.max(1, rates[at] ? 0 : Math.floor(average))
      services.callsPerInput = Math.max(services.callsPerInput, made(at) - background, least)
      services.firstCallMs = Math.max(services.firstCallMs, firstCallMs)
    }
  }
  resume()
}
