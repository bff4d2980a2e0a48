// The run without faults. It shows whether the applications can be judged, what they owe, and which trials apply.

import type { Plan } from '@actorlog/chaos/plan'
import { whyBypassed, whyUntouched } from '../../checks/unjudgeable.ts'
import { partText } from '../../facts/battery-part.ts'
import { feedsOf } from '../../facts/feed.ts'
import { lacksWriters, needsFit } from '../../facts/fit.ts'
import { slowWriterHint } from '../../facts/job-interval.ts'
import type { FoundStores } from '../../facts/run-plan.ts'
import { noteUnprompted } from '../inputs/polls.ts'
import { countCalls, timeInputs } from '../inputs/single-inputs.ts'
import type { RunWorld } from '../runner/application-world.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import { withAbortedRecords } from '../setup/battery-feeds.ts'
import { batteryOf, planWithFeeds, withBattery } from '../setup/battery-plan.ts'
import type { Battery } from '../steps/battery.ts'
import { awaitStores, markStores, withStores } from '../stores/found-stores.ts'
import { Total } from '../stores/total.ts'
import { drain, whyMisordered, withWriters } from '../stores/writers.ts'
import { awaitOutput, type Shown, whyNoTraffic } from './baseline.ts'
import { runNamedFeedsFirst } from './named-feeds.ts'
import type { EarlyEnd } from './run-machine.ts'
import type { Watcher } from './watcher.ts'

/** For the other topics, after the first fetch or send. */
export const SETTLE_MS = 1_000
/** For the first commit, which shows whether there are any, and whether the offsets are in transactions. */
export const COMMIT_MS = 6_000

/** The parts of a run. `runner` is its first application. */
export interface RunParts {
  readonly world: RunWorld
  readonly runner: ApplicationRunner
  readonly watcher: Watcher
  /** Those that the world finds are added. */
  readonly totals: Total[]
}

/** The plan with what the applications have shown, and their battery; or why no fault may begin. */
export interface Baseline {
  readonly plan: Plan
  readonly battery?: Battery
  readonly found?: FoundStores | undefined
  readonly end?: EarlyEnd
}

/** Gives each feed of a plan its records. */
export async function prepareFeeds(
  world: RunWorld,
  { applications }: ApplicationRunner,
  plan: Plan,
): Promise<void> {
  const sources = feedsOf(plan).map(async (feed) => ({ feed, make: await world.feedMaker?.(feed) }))
  applications.prepareFeeds(await Promise.all(sources), plan.faults)
}

/** For faults that keep their times. The feeds wait, so that a consumer which starts at the end misses nothing. */
export async function feedFromTraffic(
  world: RunWorld,
  runner: ApplicationRunner,
  plan: Plan,
): Promise<void> {
  const topics = feedsOf(plan).map(({ topic }) => topic)
  if (topics.length === 0) return
  if (runner.instances.slots > 0) await runner.applications.awaitTraffic(topics, world.startMs)
  await prepareFeeds(world, runner, plan)
  await runner.feeds.run()
}

/** Up to the first fault. */
export async function runWithoutFaults(parts: RunParts, plan: Plan): Promise<Baseline> {
  const { world, runner, watcher } = parts
  const { policy, applications } = runner
  const topics = feedsOf(plan).map(({ topic }) => topic)
  const traffic = (): Promise<boolean> => applications.awaitTraffic(topics, world.startMs)
  const misordered = whyMisordered(runner, plan)
  if (misordered) return unjudgeable(plan, misordered)
  const started = new AbortController()
  const isAsked = policy.discovers && plan.applications === undefined
  const hopeless = isAsked ? [whyNoTraffic(runner, world.startMs, started.signal)] : []
  const hasTraffic = await Promise.race([traffic(), ...hopeless]).finally(() => started.abort())
  if (hasTraffic !== true) return unjudgeable(plan, hasTraffic || undefined)
  if (policy.discovers) return await discover(parts)
  await prepareFeeds(world, runner, plan)
  if (needsFit(plan) || world.tables) {
    const shown = await showOutput(parts, plan)
    return shown.unjudgeable ? { ...shown, ...unjudgeable(shown.plan, shown.unjudgeable) } : shown
  }
  if (plan.faults.length > 0) await watcher.baseline(plan)
  return { plan }
}

function unjudgeable(plan: Plan, reasons: readonly string[] | undefined): Baseline {
  return { plan, end: { type: 'unjudgeable', reasons } }
}

/** The battery's feeds follow from what the application reads, and its faults from what it does with them. */
async function discover(parts: RunParts): Promise<Baseline> {
  const { world, runner, watcher } = parts
  const { context, policy, requests, applications } = runner
  const { history, waits } = context
  const { runners } = applications
  const hasEnded = (): boolean => applications.exit !== undefined
  await waits.until(hasEnded, SETTLE_MS)
  const fed = planWithFeeds(world, runner)
  await prepareBatteryFeeds(world, runner, fed)
  // The calls of a start, such as a migration, do not show that those for an input pass the proxy.
  for (const { services } of runners) services.forgetCalled()
  const before = runners.map(({ services }) => services.roundTrips)
  const acceptedBefore = history.http.accepted.length
  const removals = runners.map(noteUnprompted)
  const hasInput = fed.workloads.length > 0 || needsFit(fed)
  const shown: Shown = hasInput
    ? await showOutputOfFeeds(parts, fed)
    : { plan: fed, unjudgeable: undefined }
  const isCommitting = ({ context }: ApplicationRunner): boolean =>
    context.history.counts.commits === 0 &&
    ((context.history.transactionalIds.size > 0 && !requests.isUsed) ||
      (context.history.groups.size > 0 && context.history.counts.fetched > 0))
  if (!shown.unjudgeable)
    await waits.until(() => hasEnded() || !runners.some(isCommitting), COMMIT_MS)
  const isSilent = runners.every(
    ({ context: { history } }) => !history.topics[0] && !history.library.hasWritten,
  )
  if (hasEnded() || shown.unjudgeable || isSilent)
    return { ...shown, ...unjudgeable(shown.plan, shown.unjudgeable) }
  const bypassed = whyBypassed(
    shown.plan,
    runners.flatMap(({ services }) => [...services.called]),
    world.variables,
  )
  if (bypassed) return unjudgeable(shown.plan, bypassed)
  // Calls for the inputs that are still on their way would be counted as those for the next one.
  const resume = applications.pauseInput()
  if (runners[1] && shown.plan.services) await drain(runner, watcher, shown.plan)
  const averages = runners.map(({ services, context }, at) => {
    const inputs = context.history.counts.fetched || history.http.accepted.length - acceptedBefore
    return (services.roundTrips - (before[at] ?? 0)) / (inputs || Number.POSITIVE_INFINITY)
  })
  applications.times.undelivered = () => watcher.undelivered(shown.plan)
  if (!watcher.hasFinding && (shown.plan.services ?? shown.plan.stores ?? shown.plan.totals))
    await timeInputs(runner)
  for (const remove of removals) remove()
  if (!watcher.hasFinding) await countCalls(runner, averages)
  resume()
  const [battery, step] = [batteryOf(world, runner, shown.plan), policy.onlyStep]
  if (battery.faults.length === 0 && !policy.hasFileFaults) {
    if (policy.part)
      return unjudgeable(shown.plan, [
        `no step of ${partText(policy.part)} applies to this application (${policy.part.steps.join(', ')}); use fewer shards`,
      ])
    const why = battery.inapplicable.flatMap((each) => ('reason' in each ? `: ${each.reason}` : []))
    return unjudgeable(shown.plan, [
      `the step ${step} does not apply to this application${why[0] ?? ''}`,
    ])
  }
  const isChosen = !policy.hasFile || world.written?.scenario.workloads === undefined
  const { workloads } = shown.plan
  const plan = {
    ...shown.plan,
    workloads: isChosen ? withAbortedRecords(history, workloads) : workloads,
  }
  await prepareFeeds(world, runner, withBattery(world, plan, battery))
  return { plan, battery, found: shown.found }
}

/** The feeds that the user has named go first, so that the topics which their records reach get no made-up records. */
async function showOutputOfFeeds(parts: RunParts, all: Plan): Promise<Shown> {
  const { world, runner, watcher, totals } = parts
  const written = totals.length
  const shown = await runNamedFeedsFirst(parts, all, async (named) => {
    await prepareBatteryFeeds(world, runner, named)
    return await showOutput(parts, named)
  })
  if (shown === undefined) return await showOutputOfInputs(parts, all)
  const fed = planWithFeeds(world, runner)
  const hasMadeUp = fed.workloads.length > shown.plan.workloads.length
  if (watcher.hasFinding || !hasMadeUp || runner.applications.exit) return shown
  totals.length = written
  await prepareBatteryFeeds(world, runner, fed)
  return await showOutputOfInputs(parts, fed)
}

async function prepareBatteryFeeds(
  world: RunWorld,
  runner: ApplicationRunner,
  plan: Plan,
): Promise<void> {
  await prepareFeeds(world, runner, withBattery(world, plan, batteryOf(world, runner, plan)))
}

/** Only its first output shows that the application writes a topic that it reads. That topic is then no longer fed. */
async function showOutputOfInputs(parts: RunParts, fed: Plan): Promise<Shown> {
  const { world, runner, watcher, totals } = parts
  const written = totals.length
  const shown = await showOutput(parts, fed)
  const inputs = feedsOf(planWithFeeds(world, runner)).map(({ topic }) => topic)
  const workloads = fed.workloads.filter(({ params }) => inputs.includes(String(params['topic'])))
  const isRight = inputs.length === 0 || workloads.length === fed.workloads.length
  if (isRight || runner.requests.isUsed || watcher.hasFinding || runner.applications.exit)
    return shown
  const plan = { ...fed, workloads }
  totals.length = written
  await prepareBatteryFeeds(world, runner, plan)
  return await showOutput(parts, plan)
}

/** Feeds the first records, and follows them into the topics, the stores and the totals. */
async function showOutput(
  { world, runner, watcher, totals }: RunParts,
  written: Plan,
): Promise<Shown> {
  const { applications } = runner
  const isFitted = needsFit(written) || world.tables !== undefined
  const look = (): ReturnType<Watcher['wholes']> => watcher.wholes(written)
  let pollers: readonly ApplicationRunner[] = []
  if (isFitted) {
    applications.note({ type: 'baseline' })
    for (const total of totals) await total.markStart()
    if (world.tables) pollers = (await markStores(world.tables, runner).catch(world.failed)) ?? []
    await watcher.feedFirst()
  } else await watcher.baseline(written)
  if (watcher.hasFinding) return { plan: written, unjudgeable: undefined }
  const found = world.tables && (await awaitStores(world.tables, runner, written, look, pollers))
  const given = found ? withStores(written, found) : written
  if (found?.unjudgeable) {
    const [evidence] = found.isUntouched ? await look() : []
    const unjudgeable = evidence ? whyUntouched(evidence, found.unjudgeable) : found.unjudgeable
    return { plan: given, unjudgeable, found }
  }
  for (const each of found?.totals ?? [])
    totals.push(
      new Total(world, runner, each.plan, totals.length, { ...each, quietMs: found?.quietMs ?? 0 }),
    )
  // Further inputs show whether a sum has fitted by chance.
  if (found?.totals.some(({ isConstant }) => !isConstant)) applications.giveInput('window')
  let shown = await awaitOutput(runner, watcher, given, world.startMs)
  if (!shown.unjudgeable && lacksWriters(given)) {
    const known = await withWriters(world, runner, watcher, given, true)
    await drain(runner, watcher, known)
    shown = await awaitOutput(runner, watcher, known, world.startMs)
  }
  let { plan, unjudgeable } = shown
  const unchecked = [...(found?.unchecked ?? [])]
  for (const total of totals) {
    const why = unjudgeable ? undefined : await total.fit(() => watcher.wholes(plan), plan)
    const { name, excuses = [] } = total.table ?? {}
    const hint = slowWriterHint(plan)
    const advice = why?.includes(`  ${hint}`) && { advice: hint }
    if (why && name)
      unchecked.push({ output: `table ${name}`, reason: why[0] ?? '', excuses, ...advice })
    else unjudgeable ??= why
  }
  if (!unjudgeable && totals[0] && applications.runners[1] && !lacksWriters(given))
    plan = await withWriters(world, runner, watcher, plan, false)
  if (isFitted) applications.note({ type: 'faults' })
  // An exit says more.
  return {
    plan,
    found: found && { ...found, unchecked },
    unjudgeable: applications.exit === undefined ? unjudgeable : undefined,
  }
}
