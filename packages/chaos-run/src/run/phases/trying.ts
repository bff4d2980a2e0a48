// The phases with faults: the moments of the battery, and the faults of a file or a simulation.

import type { PlannedFault } from '@actorlog/chaos/plan'
import { seconds } from '@actorlog/io-interfaces/wording'
import { disturbancesOf } from '../../facts/exposure.ts'
import { FILE_STEP } from '../../facts/policy.ts'
import { sumOf } from '../../facts/subset-sums.ts'
import { openReasons } from '../../facts/trials.ts'
import { nameOf } from '../faults/application-faults.ts'
import { type FaultSchedule, patienceOf } from '../faults/fault-schedule.ts'
import { withBattery } from '../setup/battery-plan.ts'
import { type Battery, STEPS } from '../steps/battery.ts'
import { refusedSends } from '../steps/list/refused-sends.ts'
import { serviceOutage } from '../steps/list/service-outage.ts'
import { restartAcceptedStalls } from './accepted-stalls.ts'
import { awaitCommittedOutput, awaitUsualOutput, feedControlRecords } from './after-fault.ts'
import { aimAt, attemptsOf, type Target, wantPatterns } from './attempts.ts'
import { awaitCaughtUp } from './catch-up.ts'
import { awaitLocks, watchLocks } from './database-locks.ts'
import { topicsAfterFailure } from './failure-sends.ts'
import { batteryTrials, type Scheduled } from './fault-outcomes.ts'
import { type Baseline, feedFromTraffic } from './first-inputs.ts'
import { keepShowingProgress, showProgress } from './forecast.ts'
import { lateRefusals } from './late-letters.ts'
import { injectRemainingErrors } from './remaining-errors.ts'
import type { Run } from './run.ts'
import { DONE, type PhaseEnd } from './run-machine.ts'

/** A fault of the battery may be tried three times, and wait for a start or a group each time. */
const MOMENT_PATIENCES = 4
/** After so many open trials, the rest of their series is left out: each would wait as long, and in vain. */
const MISSES_MAX = 2

type PlannedMoment = Battery['moments'][number]

/** Lets the feeds and the watcher run for the time of the faults. */
export function beginFaults(run: Run, { plan, battery }: Baseline): PhaseEnd {
  const [world, watcher, { context }] = [run.world, run.watcher, run.runner]
  run.battery = battery && {
    ...battery,
    ...run.scheduled(withBattery(world, plan, battery), battery.faults),
  }
  run.plan = { ...plan, faults: run.schedules.flatMap((each) => each.plan.faults) }
  if (run.isDecided()) return { type: 'decided' }
  run.faultsMs = world.nowMs
  run.applications.times.patienceMs = patienceOf(run.plan)
  watchLocks(run).catch(world.failed)
  if (world.progressed) keepShowingProgress(run).catch(world.failed)
  const troubleMs = run.schedules.reduce((sum, each) => sum + each.plan.troubleMs, 0)
  for (const each of run.applications.runners) {
    each.feeds.run(battery !== undefined, battery ? Infinity : troubleMs).catch(world.failed)
    if (plan.accept !== undefined) restartAcceptedStalls(each, plan).catch(world.failed)
  }
  if (battery && run.applications.runners[1])
    run.applications.throttleInput(context.waits).catch(world.failed)
  // The watcher would miss the records of new partitions.
  if (run.plan.faults.every((fault) => nameOf(fault) !== 'add-partitions'))
    watcher.watch(run.plan).catch(world.failed)
  void context.waits.until(() => run.isDecided()).then(() => run.decided.abort())
  return { ...DONE, moments: battery?.moments.length ?? 0 }
}

/** One phase of one moment of the battery. Resolves to the time of the last fault, if an application is stuck. */
export async function atMoment(
  run: Run,
  phase: 'try' | 'recover' | 'compare',
  at: number,
): Promise<number | undefined> {
  const { battery, world } = run
  const moment = battery?.moments[at]
  if (battery === undefined || moment === undefined) return undefined
  if ((run.misses.get(seriesOf(moment)) ?? 0) >= MISSES_MAX) return undefined
  if (phase === 'compare') return void (await run.compareTotals(() => run.watcher.wholes(run.plan)))
  run.stretch = at
  const stuckMs = await (phase === 'try'
    ? tryMoment(run, battery.schedule, moment)
    : recover(run, battery.schedule, moment))
  if (run.isDecided() || world.signal.aborted) return stuckMs
  if (stuckMs !== undefined)
    world.noticed?.(
      run.applications.isOutOfInput
        ? 'the feeds have no records left, so the faults end here'
        : `the application has not resumed since ${seconds(stuckMs)}, so the faults end here`,
    )
  else if (phase === 'recover') tellIfMissed(run, battery, moment)
  return stuckMs
}

async function recover(
  run: Run,
  schedule: FaultSchedule,
  { atMs }: PlannedMoment,
): Promise<number | undefined> {
  await awaitLocks(run)
  const stuckMs = await schedule.recoverFrom(atMs, run.decided.signal)
  if (stuckMs === undefined && !run.isDecided()) await awaitUsualOutput(run)
  return stuckMs
}

/** Performs the faults of a moment once for each of its targets. */
async function tryMoment(
  run: Run,
  schedule: FaultSchedule,
  moment: PlannedMoment,
): Promise<number | undefined> {
  const beginMs = run.world.nowMs
  let isFirst = true
  for (const { target, tries, repeat } of attemptsOf(run, moment)) {
    if (!isFirst) {
      if (!schedule.hasActedAt(moment.atMs) || run.runner.feeds.isEnded) break
      const stuckMs = await recover(run, schedule, moment)
      if (stuckMs !== undefined || run.isDecided()) return stuckMs
      await run.compareTotals(() => run.watcher.wholes(run.plan))
      if (run.isDecided()) return undefined
      // Some dangers are met only by the work that follows the fault.
      if (tries === 1 && target?.isMet?.()) continue
    }
    isFirst = false
    const end = target && (await aimAt(target, run.decided.signal))
    const hasMissed = wantPatterns(run, moment, target, tries)
    // A repeat has copies, since each fault of a service acts once.
    const copied = tries > 1 ? (fault: PlannedFault): PlannedFault => ({ ...fault }) : undefined
    const stuckMs = await attempt(run, schedule, moment, target, copied).finally(end)
    if (hasMissed()) repeat()
    if (stuckMs !== undefined || run.isDecided() || run.world.signal.aborted) return stuckMs
  }
  const heldMs =
    (await loseFailureSends(run, schedule, moment, beginMs)) ??
    (await refuseLateLetters(run, schedule, moment, beginMs))
  if (heldMs !== undefined || run.isDecided() || run.world.signal.aborted) return heldMs
  // No phase of recovery follows the last moment.
  if (moment !== run.battery?.moments.at(-1) || run.runner.feeds.isEnded) return undefined
  const { onlyStep, part } = run.runner.policy
  if (!onlyStep && !part) return void (await awaitUsualOutput(run))
  // Only the inputs after its fault show the last step what the whole battery would see before its next step.
  const { runners } = run.applications
  if (runners.every(({ context }) => disturbancesOf(context.history).length === 0)) return undefined
  const stuckMs = await recover(run, schedule, moment)
  if (stuckMs === undefined) await feedControlRecords(run)
  return stuckMs
}

/** Repeats a moment for each topic that its failed call has led to, with that send held back until a crash. */
async function loseFailureSends(
  run: Run,
  schedule: FaultSchedule,
  moment: PlannedMoment,
  beginMs: number,
): Promise<number | undefined> {
  const { step, input, applications } = moment
  const runner = run.applications.runners.find(({ name }) => applications.includes(name))
  if (!input || !runner || !STEPS.find(({ name }) => name === step)?.holdsFailureSends)
    return undefined
  let stuckMs = await recover(run, schedule, moment)
  for (const heldTopic of topicsAfterFailure(runner.context.history, beginMs, input.isLasting)) {
    // Each service has its own handling of errors, while the calls for one input share theirs.
    const key = `${seriesOf(moment)} ${input.isLasting ? moment.name : ''} ${heldTopic}`
    if (run.heldSends.has(key)) continue
    if (stuckMs !== undefined || run.isDecided() || run.runner.feeds.isEnded) break
    run.heldSends.add(key)
    await run.compareTotals(() => run.watcher.wholes(run.plan))
    const holding = (fault: PlannedFault): PlannedFault => ({
      ...fault,
      input: { ...input, heldTopic },
    })
    if (run.isDecided()) break
    stuckMs =
      (await attempt(run, schedule, moment, undefined, holding)) ??
      (await recover(run, schedule, moment))
  }
  return stuckMs
}

/** Refuses the sends to dead-letter topics that the plan lacks. If an outage has led to them, it is repeated. */
async function refuseLateLetters(
  run: Run,
  schedule: FaultSchedule,
  moment: PlannedMoment,
  beginMs: number,
): Promise<number | undefined> {
  const isOutage = moment.step === serviceOutage.name && moment.input?.isLasting
  const runner = run.applications.runners.find(({ name }) => moment.applications.includes(name))
  if (!runner || run.isDecided() || !(isOutage || moment.step === refusedSends.name))
    return undefined
  for (const [topic, refusal] of await lateRefusals(run, runner, isOutage ? beginMs : undefined)) {
    const earlierMs = await recover(run, schedule, moment)
    if (earlierMs !== undefined) return earlierMs
    await awaitCommittedOutput(run)
    await run.compareTotals(() => run.watcher.wholes(run.plan))
    if (run.isDecided() || run.runner.feeds.isEnded) break
    run.refusedLetters.add(topic)
    // The outage is copied, since each fault of a service acts once.
    const stuckMs = await attempt(run, schedule, moment, undefined, (fault) => [
      { ...refusal, id: fault.id },
      ...(isOutage ? [{ ...fault }] : []),
    ])
    if (stuckMs !== undefined) return stuckMs
  }
  return undefined
}

async function attempt(
  run: Run,
  schedule: FaultSchedule,
  moment: PlannedMoment,
  target: Target | undefined,
  changed?: (fault: PlannedFault) => PlannedFault | PlannedFault[],
): Promise<number | undefined> {
  const { world, runner, decided } = run
  const { step, atMs, applications, exhausts = [] } = moment
  // A backlog of the last attempt would take the fault in the place of the arranged records.
  const isArranged = run.applications.runners.some(({ arranged }) => arranged.isWanted)
  const needsIdle = step !== run.last.step || moment.input?.isRefused || isArranged
  const inputs = needsIdle ? await awaitCaughtUp(run) : 0
  if (run.isDecided()) return undefined
  if (step !== run.last.step)
    run.applications.note({ type: 'step', name: step, ...(inputs > 0 && { backlog: inputs }) })
  run.last = { step, application: applications[1] ? undefined : applications[0] }
  showProgress(run)
  const [startMs, patienceMs, ms] = [world.nowMs, patienceOf(run.plan), 1_000 * moment.seconds]
  const performed = new AbortController()
  const { aimedAt, beginsAtFetch } = STEPS.find(({ name }) => name === step) ?? {}
  if (beginsAtFetch) await (target?.runner ?? runner).windows.untilFetched(decided.signal)
  schedule
    .performAt(
      atMs,
      ms,
      decided.signal,
      target && aimedAt ? (it) => aimedAt(it, target.path) : changed,
    )
    .then(() => performed.abort(), world.failed)
  const isSilent = silenceTest(run, patienceMs + schedule.longestMsAt(atMs))
  const over = AbortSignal.any([performed.signal, decided.signal])
  await runner.context.waits.until(isSilent, 2 * ms + MOMENT_PATIENCES * patienceMs, over)
  if (!performed.signal.aborted) return startMs
  const stuck = run.applications.runners
    .filter(({ name }) => exhausts.length > 0 && applications.includes(name))
    .map((each) => injectRemainingErrors(each, exhausts, run.plan, decided.signal))
  return (await Promise.all(stuck)).find((each) => each !== undefined)
}

/** Whether no application has moved a record or accepted a request for `ms`, besides the time of a start. */
function silenceTest({ world, applications: { runners } }: Run, ms: number): () => boolean {
  let last = { count: -1, atMs: 0 }
  return () => {
    const count = sumOf(
      runners.map(
        ({ context: { history: it } }) =>
          it.counts.fetched + it.counts.commits + it.sends.counts.sent + it.http.accepted.length,
      ),
    )
    if (count !== last.count) last = { count, atMs: world.nowMs }
    const sinceMs = Math.max(last.atMs, ...runners.map((it) => it.context.history.lockedUntilMs))
    return world.nowMs - sinceMs >= ms + Math.max(...runners.map((it) => it.instances.startMs))
  }
}

/** The moments of a step that differ at most in their call. */
function seriesOf({ step, applications, input }: PlannedMoment): string {
  return JSON.stringify([step, applications, input?.kind])
}

/** A trial that stays open rules a pass out, which the user need not wait for. */
function tellIfMissed(run: Run, battery: Scheduled & Battery, moment: PlannedMoment): void {
  const { step, name, applications, exhausts = [] } = moment
  const trials = run.applications.runners
    .filter((runner) => applications.includes(runner.name))
    .flatMap((runner) =>
      batteryTrials({ ...battery, moments: [moment] }, battery.schedule, runner, ''),
    )
    .filter((each) => each.step === step && (each.name === name || exhausts.length > 0))
  const reasons = openReasons(trials)
  if (reasons.length === 0) return
  run.misses.set(seriesOf(moment), 1 + (run.misses.get(seriesOf(moment)) ?? 0))
  run.world.noticed?.(
    `no pass is possible, but further faults may show a violation: ${reasons.join('; ')}`,
  )
}

export async function fileFaults(run: Run): Promise<PhaseEnd> {
  const [world, { context }] = [run.world, run.runner]
  if (run.file === undefined) return DONE
  const { schedule, plan } = run.file
  const step = run.battery && FILE_STEP
  run.stretch = run.battery?.moments.length ?? 0
  run.last = { step, application: undefined, endMs: world.nowMs + plan.troubleMs }
  if (step !== undefined) run.applications.note({ type: 'step' })
  schedule.begin()
  await context.waits.sleep(plan.troubleMs, run.decided.signal)
  await schedule.awaitOverdue(world.startMs, () => run.isDecided())
  return run.isDecided() ? { type: 'decided' } : DONE
}

/** The faults of a simulation: they wait for nothing, and no finding ends them. */
export async function timedFaults(run: Run): Promise<PhaseEnd> {
  const { world, runner, plan } = run
  feedFromTraffic(world, runner, plan).catch(world.failed)
  run.file = run.scheduled(plan, world.written?.scenario.faults)
  run.last = { step: undefined, application: undefined, endMs: world.nowMs + plan.troubleMs }
  // A fault that names no moment acts before healing, aimed or not.
  world.later(plan.troubleMs - 1, () => runner.faults.close())
  run.file.schedule.begin()
  await runner.context.waits.sleep(plan.troubleMs)
  return DONE
}
