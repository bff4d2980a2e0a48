// One run of the applications, in any world: start, run without faults, inject, heal, wait until they have caught up.

import type { Plan } from '../../plan/plan.ts'
import type { Scenario, ScenarioFault } from '../../scenario/scenario.ts'
import { httpWorkloadsOf } from '../facts/accepted.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { feedsOf } from '../facts/feed.ts'
import type { Policy } from '../facts/policy.ts'
import { hasCommands, type Stages, stopOrder } from '../facts/stages.ts'
import type { Judged } from '../report/system-report.ts'
import { nameOf } from './application-faults.ts'
import type { RunWorld } from './application-world.ts'
import { Applications } from './applications.ts'
import { batteryFeeds, standardBattery, withAbortedRecords } from './battery.ts'
import { FaultSchedule } from './fault-schedule.ts'
import { ApplicationRunner } from './runner.ts'
import { livePlan } from './scenario-plan.ts'
import { commandsWaitEndMs, hasCaughtUp, hasFinding, hasFinished, waitEndMs } from './waiting.ts'
import { Watcher } from './watcher.ts'

/** For the other topics, after the first fetch or send. */
const SETTLE_MS = 1_000
/** For the first output, which may follow the commit: the battery's faults are chosen by it. */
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
  /** The first application, which gets the HTTP requests. The battery and a simulation have no other. */
  readonly #runner: ApplicationRunner
  readonly #watcher: Watcher
  #plan: Plan
  #scenario: Scenario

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
    this.#plan = world.plan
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
    requests.run(httpWorkloadsOf(this.#plan)).catch(world.failed)
    const isServing = !requests.isUsed || (await requests.awaitAccepted(world.startMs))
    if (policy.isQuick) return await this.#observe(isServing)
    const isAtWork = isServing && (await this.#begin())
    const schedule = new FaultSchedule(runner, this.#plan, world)
    await this.#disturb(schedule, isAtWork).finally(() => this.#watcher.close())
    const [unhealthy] = await Promise.all([
      world.heal(),
      ...runners.map(({ instances }) => instances.recover()),
    ])
    const { stuckSinceMs: sinceMs } = schedule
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
      faults: (this.#scenario.faults ?? []).map((fault, at) => ({
        name: entryName(fault),
        ...schedule.tallyOf(at),
      })),
      exit: applications.exit?.text,
      scenario: policy.choosesScenario ? undefined : world.written?.scenario,
      inconclusive: [
        ...(unhealthy ? [unhealthy] : []),
        ...runners.flatMap(({ feeds }) => feeds.problems),
        ...requests.problems,
        ...(commands?.inconclusive ?? []),
        ...(isAtWork ? unrouted : []),
      ],
      unchecked: schedule.unchecked,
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
    const { history, waits } = runner.context
    const { runners } = applications
    const hasEnded = (): boolean => applications.exit !== undefined
    const topics = feedsOf(this.#plan).map(({ topic }) => topic)
    if (isServing && (await applications.awaitTraffic(topics, world.startMs))) {
      if (runner.policy.choosesScenario) {
        await waits.until(hasEnded, SETTLE_MS)
        const workloads = batteryFeeds(history, this.#scenario.workloads ?? [])
        this.#plan = livePlan({ ...this.#scenario, workloads }, world.written?.options ?? {})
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
    const hasTraffic = await traffic()
    if (runner.policy.choosesScenario) return await this.#chooseScenario(hasTraffic)
    if (hasTraffic) await this.#prepareWorkloads(plan)
    if (hasTraffic && plan.faults.length > 0) await this.#watcher.baseline(plan)
    return hasTraffic
  }

  /** The battery's feeds follow from what the application reads, and its faults from what it does with them. */
  async #chooseScenario(hasTraffic: boolean): Promise<boolean> {
    const { history, waits } = this.#runner.context
    const { timeMs, ...options } = this.#world.written?.options ?? {}
    const hasEnded = (): boolean => this.#runner.instances.exit !== undefined
    await waits.until(hasEnded, SETTLE_MS)
    let fed = {
      ...this.#scenario,
      workloads: batteryFeeds(history, this.#scenario.workloads ?? []),
    }
    const chosen = (): Scenario => ({ ...fed, ...standardBattery(history, timeMs) })
    if (hasTraffic && fed.workloads.length > 0) {
      await this.#prepareWorkloads(livePlan(chosen(), options))
      await this.#watcher.baseline(livePlan(fed, options))
      const hasOutput = (): boolean => history.sends.counts.sent > 0 || hasEnded()
      // An application that fills a batch before it sends needs more input.
      if (!(await waits.until(hasOutput, OUTPUT_MS)) && this.#runner.feeds.burst('backlog') > 0)
        await waits.until(hasOutput, OUTPUT_MS)
      const isCommitting = (): boolean => history.transactionalIds.size > 0 && !hasEnded()
      await waits.until(() => history.counts.commits > 0 || !isCommitting(), COMMIT_MS)
      fed = { ...fed, workloads: withAbortedRecords(history, fed.workloads) }
      if (isCommitting()) await this.#prepareWorkloads(livePlan(chosen(), options))
    }
    const isAtWork = !hasEnded() && history.topics.length > 0
    this.#scenario = isAtWork ? chosen() : fed
    this.#plan = livePlan(this.#scenario, options)
    return isAtWork
  }

  /** Each kind of workload gets its records here; `#disturb` runs and ends them. */
  async #prepareWorkloads(plan: Plan): Promise<void> {
    const sources = feedsOf(plan).map(async (feed) => ({
      feed,
      make: await this.#world.feedMaker?.(feed),
    }))
    this.#applications.prepareFeeds(await Promise.all(sources), plan.faults)
  }

  /** Resolves when the workloads and the faults have ended. */
  async #disturb(schedule: FaultSchedule, isAtWork: boolean): Promise<void> {
    const [world, plan, watcher] = [this.#world, this.#plan, this.#watcher]
    const { faults, policy, context } = this.#runner
    const applications = this.#applications
    const haveAllFired = (): boolean =>
      (this.#scenario.faults ?? []).every((_, at) => schedule.tallyOf(at).fired > 0)
    const isDecided = (): boolean =>
      applications.exit !== undefined ||
      watcher.hasFinding ||
      (watcher.suspectsLoss && haveAllFired())
    const endMs = world.nowMs + (isAtWork ? plan.troubleMs : 0)
    world.signal.throwIfAborted()
    if (!policy.followsApplication) {
      // A fault that names no moment acts before healing, aimed or not.
      world.later(plan.troubleMs - 1, () => faults.close())
      schedule.begin()
      await context.waits.sleep(plan.troubleMs)
    } else if (isAtWork && !isDecided()) {
      for (const { feeds } of applications.runners)
        feeds.run(policy.choosesScenario, plan.troubleMs).catch(world.failed)
      // The watcher would miss the records of new partitions.
      if (plan.faults.every((fault) => nameOf(fault) !== 'add-partitions'))
        watcher.watch(plan).catch(world.failed)
      if (policy.choosesScenario) schedule.beginInTurn()
      else {
        schedule.begin()
        await context.waits.until(isDecided, plan.troubleMs)
      }
      await schedule.awaitOverdue(world.startMs, isDecided)
    }
    world.signal.throwIfAborted()
    for (const { feeds } of applications.runners) feeds.end()
    // What an application lost just before it finished shows only when the fault has had its effect.
    await schedule.end(applications.exit?.isFailure === false ? endMs - world.nowMs : 0)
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

function entryName(fault: ScenarioFault): string {
  const kinds = 'kind' in fault ? fault.kind : fault.oneOf.map(({ kind }) => kind).join(' or ')
  const { requests, of, application } = ('kind' in fault && fault.params) || {}
  const name = [kinds, requests ?? of ?? [], application ?? []].flat().join(' of ')
  return fault.after === undefined ? name : `${name} after ${fault.after}`
}
