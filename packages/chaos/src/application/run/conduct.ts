// One run of the applications, in any world: start, run without faults, inject, heal, wait until they have caught up.

import type { Plan } from '../../plan/plan.ts'
import type { Scenario, ScenarioFault } from '../../scenario/scenario.ts'
import { whyBypassed, whyUnconnected } from '../checks/unjudgeable.ts'
import { httpWorkloadsOf } from '../facts/accepted.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { feedsOf } from '../facts/feed.ts'
import { needsFit } from '../facts/fit.ts'
import { FILE_STEP, type Policy } from '../facts/policy.ts'
import { hasCommands, type Stages, stopOrder } from '../facts/stages.ts'
import type { Judged } from '../report/system-report.ts'
import { restartAcceptedStalls } from './accepted-stalls.ts'
import { nameOf } from './application-faults.ts'
import type { RunWorld } from './application-world.ts'
import { Applications } from './applications.ts'
import { awaitOutput, whyNoTraffic } from './baseline.ts'
import { type Battery, withAbortedRecords } from './battery.ts'
import { batteryOf, numbered, planWithFeeds, withBattery } from './battery-plan.ts'
import { outcomesOf, type Scheduled } from './fault-outcomes.ts'
import { FaultSchedule } from './fault-schedule.ts'
import { ApplicationRunner } from './runner.ts'
import { commandsWaitEndMs, hasCaughtUp, hasFinding, hasFinished, waitEndMs } from './waiting.ts'
import { Watcher } from './watcher.ts'
import { ROUND_TRIPS } from './windows.ts'

/** For the other topics, after the first fetch or send. */
const SETTLE_MS = 1_000
/** For the first output, which may follow the commit. */
const OUTPUT_MS = 3_000
/** For the first commit of an application with transactions, which shows whether its offsets are in them. */
const COMMIT_MS = 6_000
/** For the records that the feeds could not write during the faults. */
const FEED_MS = 60_000
/** A command of `expect` is a process, and may query a database. */
const COMMANDS_EVERY_MS = 3_000

/** Resolves when the applications have been stopped. */
export function conduct(world: RunWorld, policy: Policy): Promise<readonly Judged[]> {
  return new Run(world, policy).toTheEnd()
}

class Run {
  readonly #world: RunWorld
  readonly #applications: Applications
  /** The first application, which gets the HTTP requests. A simulation has no other. */
  readonly #runner: ApplicationRunner
  readonly #watcher: Watcher
  /** As the user has written it. */
  readonly #scenario: Scenario
  /** Until the battery is chosen, it has the faults of the file. */
  #plan: Plan
  #battery: Battery | undefined
  #unjudgeable: readonly string[] | undefined

  constructor(world: RunWorld, policy: Policy) {
    this.#world = world
    const { signal, told } = world
    const [first, ...others] = world.applications
    const applications = new Applications(told)
    const shared = { applications, signal, policy, told }
    this.#applications = applications
    this.#runner = new ApplicationRunner(world, { ...first, ...shared })
    for (const each of others) new ApplicationRunner(world, { ...each, ...shared })
    this.#watcher = new Watcher(world, this.#runner)
    this.#plan = numbered(world, world.plan)
    this.#scenario = world.written?.scenario ?? {}
  }

  async toTheEnd(): Promise<readonly Judged[]> {
    const [world, runner, applications] = [this.#world, this.#runner, this.#applications]
    const { requests, policy, context } = runner
    const { runners } = applications
    await world.prepare?.(runners)
    const hasErrors = this.#plan.faults.some((fault) => nameOf(fault) === 'request-errors')
    if (hasErrors || (policy.choosesScenario && !policy.isQuick))
      for (const { faults } of runners) faults.errors.intercept()
    await applications.start()
    requests.run(httpWorkloadsOf(this.#plan), world.firstNumber).catch(world.failed)
    const isServing = !requests.isUsed || (await requests.awaitAccepted(world.startMs))
    if (policy.isQuick) return await this.#observe(isServing)
    const isAtWork = isServing && (await this.#begin())
    const schedules = await this.#disturb(isAtWork).finally(() => this.#watcher.close())
    const [unhealthy] = await Promise.all([
      world.heal(),
      ...runners.map(({ instances }) => instances.recover()),
    ])
    const sinceMs = schedules[0]?.schedule.stuckSinceMs
    if (isAtWork) applications.note({ type: 'healed', ...(sinceMs !== undefined && { sinceMs }) })
    if (requests.isUsed) await this.#endRequests(isAtWork && !unhealthy)
    await context.waits.until(() => applications.isFed, Math.max(FEED_MS, world.catchUpMs ?? 0))
    const source = world.openLogs(world.signal)
    const waitedMs = new Map<ApplicationRunner, number>()
    const look = async (isFinal: boolean): Promise<Stages> => {
      const logs = await source.read(unhealthy ? [] : applications.topicsOf(this.#plan), isFinal)
      world.signal.throwIfAborted()
      return applications.stagesOf(this.#plan, logs, (each) => waitedMs.get(each) ?? world.nowMs)
    }
    // An application has all its input only when those before it have stopped: they may send until their last moment.
    for (const group of stopOrder(runners, ({ context }) => context.history)) {
      if (waitedMs.size > 0) await context.waits.sleep(SETTLE_MS)
      if (isAtWork && !unhealthy) await this.#awaitCatchUp(group, () => look(false))
      for (const each of group) waitedMs.set(each, world.nowMs)
      await Promise.all(group.map((each) => each.stop()))
    }
    const { stages, unrouted } = await look(true)
    const hasWorked = isAtWork && applications.exit?.isFailure !== true
    const isFinished = hasWorked && stages.every(hasFinished)
    const checked = stages.findLast(hasCommands)
    const commands =
      hasWorked && checked ? await world.runCommands?.(checked, isFinished) : undefined
    world.signal.throwIfAborted()
    const harness = {
      faults: outcomesOf(schedules, policy.choosesScenario),
      exit: applications.exit?.text,
      unjudgeable: this.#unjudgeable ?? whyUnconnected(context.history),
      inconclusive: [
        ...(unhealthy ? [unhealthy] : []),
        ...runners.flatMap(({ feeds }) => feeds.problems),
        ...requests.problems,
        ...(commands?.inconclusive ?? []),
        ...(isAtWork ? unrouted : []),
      ],
      unchecked: schedules.flatMap(({ schedule }) => schedule.unchecked),
      skipsCommands: !isFinished && world.runCommands !== undefined && checked !== undefined,
    }
    return stages.map((evidence, at) => ({
      application: runners[at]?.name,
      evidence,
      harness: {
        ...harness,
        windows: runners[at]?.windows.tried ?? [],
        errors: runners[at]?.faults.errors.report ?? [],
        findings: (evidence === checked && commands?.findings) || [],
      },
    }))
  }

  /** Without faults: feeds the applications until their requests have shown their settings. */
  async #observe(isServing: boolean): Promise<readonly Judged[]> {
    const [world, runner, applications] = [this.#world, this.#runner, this.#applications]
    const { waits } = runner.context
    const { runners } = applications
    const hasEnded = (): boolean => applications.exit !== undefined
    const topics = feedsOf(this.#plan).map(({ topic }) => topic)
    if (isServing && (await applications.awaitTraffic(topics, world.startMs))) {
      if (runner.policy.choosesScenario) {
        await waits.until(hasEnded, SETTLE_MS)
        this.#plan = planWithFeeds(this.#world, this.#runner)
      }
      await this.#prepareWorkloads({ ...this.#plan, faults: [] })
      // Many records at once show what only concurrent sends do.
      runner.feeds.burst('window')
      for (const { feeds } of runners) feeds.run().catch(world.failed)
      const hasShown = ({ context: { history } }: ApplicationRunner): boolean =>
        history.sends.counts.sent > 0 &&
        (history.groups.size === 0 || history.protocol.committedGroups.size > 0)
      await waits.until(hasEnded, OUTPUT_MS)
      await waits.until(() => hasEnded() || runners.every(hasShown), COMMIT_MS - OUTPUT_MS)
    }
    for (const { feeds } of runners) feeds.end()
    await runner.requests.end()
    await waits.until(() => applications.isFed, COMMIT_MS)
    const [plan, endMs] = [this.#plan, world.nowMs]
    await Promise.all(runners.map((each) => each.stop()))
    const logs = await world.openLogs(world.signal).read(applications.topicsOf(plan), true)
    const harness = { inconclusive: runners.flatMap(({ feeds }) => feeds.problems) }
    const { stages } = applications.stagesOf(plan, logs, () => endMs)
    return stages.map((evidence, at) => ({ application: runners[at]?.name, evidence, harness }))
  }

  /** Up to the first fault. False if the application never connected, or has ended. */
  async #begin(): Promise<boolean> {
    const [runner, plan] = [this.#runner, this.#plan]
    const topics = feedsOf(plan).map(({ topic }) => topic)
    const traffic = (): Promise<boolean> =>
      this.#applications.awaitTraffic(topics, this.#world.startMs)
    if (!runner.policy.followsApplication) {
      // Faults keep their times. The workloads wait, so that a consumer which starts at the end misses nothing.
      const feed = async (): Promise<void> => {
        if (runner.instances.slots > 0) await traffic()
        await this.#prepareWorkloads(plan)
        await runner.feeds.run()
      }
      if (topics.length > 0) feed().catch(this.#world.failed)
      return true
    }
    const started = new AbortController()
    const isAsked = runner.policy.choosesScenario && plan.applications === undefined
    const hopeless = isAsked ? [whyNoTraffic(runner, this.#world.startMs, started.signal)] : []
    const hasTraffic = await Promise.race([traffic(), ...hopeless]).finally(() => started.abort())
    if (hasTraffic !== true) {
      this.#unjudgeable = hasTraffic || undefined
      return false
    }
    if (runner.policy.choosesScenario) return await this.#chooseScenario()
    await this.#prepareWorkloads(plan)
    if (needsFit(plan)) await this.#showOutput()
    else if (plan.faults.length > 0) await this.#watcher.baseline(plan)
    return this.#unjudgeable === undefined
  }

  /** The battery's feeds follow from what the application reads, and its faults from what it does with them. */
  async #chooseScenario(): Promise<boolean> {
    const { context, policy, requests } = this.#runner
    const { history, waits } = context
    const { runners } = this.#applications
    const hasEnded = (): boolean => this.#applications.exit !== undefined
    await waits.until(hasEnded, SETTLE_MS)
    this.#plan = planWithFeeds(this.#world, this.#runner)
    await this.#prepareWorkloads(
      withBattery(this.#world, this.#plan, batteryOf(this.#world, this.#runner, [])),
    )
    const before = runners.map(({ services }) => services.calls)
    const acceptedBefore = history.http.accepted.length
    if (this.#plan.workloads.length > 0 || needsFit(this.#plan)) await this.#showOutput()
    const isCommitting = ({ context }: ApplicationRunner): boolean =>
      context.history.transactionalIds.size > 0 && context.history.counts.commits === 0
    if (!requests.isUsed)
      await waits.until(() => hasEnded() || !runners.some(isCommitting), COMMIT_MS)
    if (hasEnded() || this.#unjudgeable || runners.every((it) => !it.context.history.topics[0]))
      return false
    const called = runners.flatMap(({ services }) => [...services.called])
    this.#unjudgeable = whyBypassed(this.#plan, called)
    if (this.#unjudgeable) return false
    const roundTrips = runners.map(({ services, context }, at) => {
      const inputs = context.history.counts.fetched || history.http.accepted.length - acceptedBefore
      const calls = services.calls - (before[at] ?? 0)
      const each = calls < inputs ? ROUND_TRIPS.batch : Math.round(calls / Math.max(1, inputs))
      return services.hasCalls ? Math.min(ROUND_TRIPS.battery, Math.max(1, each)) : 0
    })
    const battery = batteryOf(this.#world, this.#runner, roundTrips)
    if (battery.faults.length === 0 && policy.step !== FILE_STEP) {
      this.#unjudgeable = [`the step ${policy.step} does not apply to this application`]
      return false
    }
    this.#battery = battery
    if (!policy.hasFile || this.#scenario.workloads === undefined)
      this.#plan = { ...this.#plan, workloads: withAbortedRecords(history, this.#plan.workloads) }
    await this.#prepareWorkloads(withBattery(this.#world, this.#plan, battery))
    return true
  }

  /** The run without faults. */
  async #showOutput(): Promise<void> {
    const [runner, watcher, plan] = [this.#runner, this.#watcher, this.#plan]
    const isFitted = needsFit(plan)
    if (isFitted) {
      this.#applications.note({ type: 'baseline' })
      await watcher.feedFirst()
    } else await watcher.baseline(plan)
    if (watcher.hasFinding) return
    const shown = await awaitOutput(runner, watcher, plan, this.#world.startMs)
    this.#plan = shown.plan
    // An exit says more.
    if (this.#applications.exit === undefined) this.#unjudgeable = shown.unjudgeable
    if (isFitted) this.#applications.note({ type: 'faults' })
  }

  /** Each kind of workload gets its records here; `#disturb` runs and ends them. */
  async #prepareWorkloads(plan: Plan): Promise<void> {
    const sources = feedsOf(plan).map(async (feed) => ({
      feed,
      make: await this.#world.feedMaker?.(feed),
    }))
    this.#applications.prepareFeeds(await Promise.all(sources), plan.faults)
  }

  /** Resolves when the workloads and the faults have ended: those of the battery, and then those of the file. */
  async #disturb(isAtWork: boolean): Promise<readonly Scheduled[]> {
    const [world, watcher, battery] = [this.#world, this.#watcher, this.#battery]
    const { faults, policy, context } = this.#runner
    const applications = this.#applications
    const scheduled = (plan: Plan, entries: readonly ScenarioFault[] = []): Scheduled => ({
      ...{ plan, entries, schedule: new FaultSchedule(this.#runner, plan, world) },
    })
    const first =
      battery && scheduled(withBattery(this.#world, this.#plan, battery), battery.faults)
    const isAsked = (policy.step ?? FILE_STEP) === FILE_STEP
    const hasOwn = !policy.choosesScenario || (first && this.#scenario.faults?.[0] && isAsked)
    const own = hasOwn ? scheduled(this.#plan, this.#scenario.faults) : undefined
    const all = [first, own].flatMap((each) => each ?? [])
    const plan = { ...this.#plan, faults: all.flatMap((each) => each.plan.faults) }
    this.#plan = plan
    const troubleMs = all.reduce((sum, each) => sum + each.plan.troubleMs, 0)
    const isDecided = (): boolean =>
      applications.exit !== undefined ||
      watcher.hasFinding ||
      (watcher.suspectsLoss && outcomesOf(all, false).every(({ fired }) => fired > 0))
    const endMs = world.nowMs + (isAtWork ? troubleMs : 0)
    world.signal.throwIfAborted()
    if (!policy.followsApplication) {
      // A fault that names no moment acts before healing, aimed or not.
      world.later(troubleMs - 1, () => faults.close())
      own?.schedule.begin()
      await context.waits.sleep(troubleMs)
    } else if (isAtWork && !isDecided()) {
      for (const runner of applications.runners) {
        runner.feeds.run(policy.choosesScenario, troubleMs).catch(world.failed)
        if (plan.accept !== undefined) restartAcceptedStalls(runner, plan).catch(world.failed)
      }
      // The watcher would miss the records of new partitions.
      if (plan.faults.every((fault) => nameOf(fault) !== 'add-partitions'))
        watcher.watch(plan).catch(world.failed)
      first?.schedule.beginInTurn(battery?.steps)
      await first?.schedule.awaitOverdue(world.startMs, isDecided)
      if (own !== undefined && !isDecided() && first?.schedule.stuckSinceMs === undefined) {
        if (first !== undefined) applications.note({ type: 'step' })
        own.schedule.begin()
        await context.waits.until(isDecided, own.plan.troubleMs)
        await own.schedule.awaitOverdue(world.startMs, isDecided)
      }
    }
    world.signal.throwIfAborted()
    for (const { feeds } of applications.runners) feeds.end()
    // What an application lost just before it finished shows only when the fault has had its effect.
    const restMs = applications.exit?.isFailure === false ? endMs - world.nowMs : 0
    await Promise.all(all.map(({ schedule }) => schedule.end(restMs)))
    return all
  }

  /** The requests go on until the application has shown that it serves again. */
  async #endRequests(isHealed: boolean): Promise<void> {
    const { requests } = this.#runner
    if (isHealed && !this.#watcher.hasFinding)
      await requests.awaitAccepted(Math.max(this.#world.startMs, this.#plan.healing.withinMs))
    await requests.end()
  }

  async #awaitCatchUp(
    group: readonly ApplicationRunner[],
    look: () => Promise<Stages>,
  ): Promise<void> {
    const { catchUpMs, lookMs, nowMs: sinceMs } = this.#world
    const { runners } = this.#applications
    if (catchUpMs === undefined) return
    const isDone = (evidence: ApplicationEvidence, at: number): boolean => {
      const { endMs } = evidence
      const instances = group.find((each) => each === runners[at])?.instances
      if (instances === undefined || instances.exit !== undefined) return true
      const isLate =
        endMs >= waitEndMs(evidence) && (endMs >= sinceMs + catchUpMs || hasFinished(evidence))
      return isLate || (!instances.isRestarting && hasCaughtUp(evidence))
    }
    do {
      await Promise.all(group.map(({ instances }) => instances.recover()))
      const { stages } = await look()
      if (this.#applications.exit !== undefined || this.#runner.instances.slots === 0) return
      if (!stages.every(isDone)) continue
      const at = stages.findLastIndex(hasCommands)
      const isChecked = group.some((each) => each === runners[at]) && !stages.some(hasFinding)
      return isChecked && stages[at] ? await this.#awaitCommands(stages[at]) : undefined
    } while (await this.#runner.context.waits.sleep(lookMs))
  }

  /** No request shows when an outside store is written, so its checks are tried while the application still runs. */
  async #awaitCommands(evidence: ApplicationEvidence): Promise<void> {
    const [world, { context }] = [this.#world, this.#runner]
    const endMs = commandsWaitEndMs(evidence)
    if (endMs === undefined || !hasFinished(evidence)) return
    if (world.runCommands === undefined)
      return void (await context.waits.sleep(endMs - world.nowMs))
    let [said, changedMs] = ['', 0]
    do {
      const { findings } = await world.runCommands(evidence, true)
      if (findings.length === 0 || this.#applications.exit !== undefined) return
      if (said !== '' && said !== JSON.stringify(findings)) changedMs = world.nowMs
      said = JSON.stringify(findings)
    } while (
      world.nowMs < (commandsWaitEndMs(evidence, changedMs) ?? 0) &&
      (await context.waits.sleep(COMMANDS_EVERY_MS))
    )
  }
}
