// One run of an application, in any world: start, run without faults, inject, heal, wait until it has caught up.

import type { Plan } from '../../plan/plan.ts'
import type { Scenario, ScenarioFault } from '../../scenario/scenario.ts'
import type { HarnessResults } from '../checks/finding.ts'
import { httpWorkloadsOf } from '../facts/accepted.ts'
import { judgedTopics } from '../facts/backlog.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { feedsOf } from '../facts/feed.ts'
import type { Policy } from '../facts/policy.ts'
import { nameOf } from './application-faults.ts'
import type { RunWorld } from './application-world.ts'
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

/** What there is to judge. */
export interface Conducted {
  readonly evidence: ApplicationEvidence
  readonly harness: HarnessResults
}

/** Resolves when the application has been stopped. */
export function conduct(world: RunWorld, policy: Policy): Promise<Conducted> {
  return new Run(world, policy).toTheEnd()
}

class Run {
  readonly #world: RunWorld
  readonly #runner: ApplicationRunner
  readonly #watcher: Watcher
  #plan: Plan
  #scenario: Scenario

  constructor(world: RunWorld, policy: Policy) {
    this.#world = world
    const { history, signal, supervision, told } = world
    this.#runner = new ApplicationRunner(world, { ...supervision, history, signal, policy, told })
    this.#watcher = new Watcher(world, this.#runner)
    this.#plan = world.plan
    this.#scenario = world.written?.scenario ?? {}
  }

  async toTheEnd(): Promise<Conducted> {
    const [world, runner] = [this.#world, this.#runner]
    const { instances, feeds, requests, policy, context } = runner
    await world.prepare?.(runner)
    const hasErrors = this.#plan.faults.some((fault) => nameOf(fault) === 'request-errors')
    if (hasErrors || (policy.choosesScenario && !policy.isQuick)) runner.faults.errors.intercept()
    await instances.start()
    requests.run(httpWorkloadsOf(this.#plan)).catch(world.failed)
    const isServing = !requests.isUsed || (await requests.awaitAccepted(world.startMs))
    if (policy.isQuick) return await this.#observe(isServing)
    const isAtWork = isServing && (await this.#begin())
    const schedule = new FaultSchedule(runner, this.#plan, world)
    await this.#disturb(schedule, isAtWork).finally(() => this.#watcher.close())
    const [unhealthy] = await Promise.all([world.heal(), instances.recover()])
    const { stuckSinceMs: sinceMs } = schedule
    if (isAtWork) context.note({ type: 'healed', ...(sinceMs !== undefined && { sinceMs }) })
    if (requests.isUsed) await this.#endRequests(isAtWork && !unhealthy)
    await context.waits.until(() => feeds.queued === 0, Math.max(FEED_MS, world.catchUpMs ?? 0))
    const source = world.openLogs(world.signal)
    const look = async (isFinal: boolean, atMs?: number): Promise<ApplicationEvidence> => {
      const [plan, { history }] = [this.#plan, world]
      const logs = await source.read(unhealthy ? [] : judgedTopics(plan, history), isFinal)
      world.signal.throwIfAborted()
      return { plan, history, logs, endMs: atMs ?? world.nowMs, policy }
    }
    if (isAtWork && !unhealthy) await this.#awaitCatchUp(() => look(false))
    const waitedMs = world.nowMs
    await runner.stop()
    const evidence = await look(true, waitedMs)
    const hasWorked = isAtWork && instances.exit?.isFailure !== true
    const isFinished = hasWorked && hasFinished(evidence)
    const commands = hasWorked ? await world.runCommands?.(evidence, isFinished) : undefined
    world.signal.throwIfAborted()
    const harness = {
      faults: (this.#scenario.faults ?? []).map((fault, at) => ({
        name: entryName(fault),
        ...schedule.tallyOf(at),
      })),
      exit: instances.exit?.text,
      windows: runner.windows.tried,
      errors: runner.faults.errors.report,
      findings: commands?.findings ?? [],
      scenario: policy.choosesScenario ? undefined : world.written?.scenario,
      inconclusive: [
        ...(unhealthy ? [unhealthy] : []),
        ...feeds.problems,
        ...requests.problems,
        ...(commands?.inconclusive ?? []),
      ],
      unchecked: schedule.unchecked,
      skipsCommands:
        !isFinished &&
        world.runCommands !== undefined &&
        (this.#plan.expect ?? []).some((each) => 'command' in each),
    }
    return { evidence, harness }
  }

  /** Without faults: feeds the application until its requests have shown its settings. */
  async #observe(isServing: boolean): Promise<Conducted> {
    const [world, runner] = [this.#world, this.#runner]
    const {
      instances,
      feeds,
      policy,
      context: { history, waits },
    } = runner
    const hasEnded = (): boolean => instances.exit !== undefined
    if (
      isServing &&
      (await runner.awaitTraffic(
        feedsOf(this.#plan).map(({ topic }) => topic),
        world.startMs,
      ))
    ) {
      if (policy.choosesScenario) {
        await waits.until(hasEnded, SETTLE_MS)
        const workloads = batteryFeeds(history, this.#scenario.workloads ?? [])
        this.#plan = livePlan({ ...this.#scenario, workloads }, world.written?.options ?? {})
      }
      await this.#prepareWorkloads({ ...this.#plan, faults: [] })
      // Many records at once show what only concurrent sends do.
      feeds.burst('window')
      feeds.run().catch(world.failed)
      const hasCommitted = (): boolean =>
        history.groups.size === 0 || history.protocol.committedGroups.size > 0
      await waits.until(hasEnded, OUTPUT_MS)
      await waits.until(
        () => hasEnded() || (history.sends.counts.sent > 0 && hasCommitted()),
        COMMIT_MS - OUTPUT_MS,
      )
    }
    feeds.end()
    await runner.requests.end()
    await waits.until(() => feeds.queued === 0, COMMIT_MS)
    const [plan, endMs] = [this.#plan, world.nowMs]
    await runner.stop()
    const logs = await world.openLogs(world.signal).read(judgedTopics(plan, history), true)
    return {
      evidence: { plan, history, logs, endMs, policy },
      harness: { inconclusive: feeds.problems },
    }
  }

  /** Up to the first fault. False if the application never connected, or has ended. */
  async #begin(): Promise<boolean> {
    const [runner, plan] = [this.#runner, this.#plan]
    const topics = feedsOf(plan).map(({ topic }) => topic)
    const traffic = (): Promise<boolean> => runner.awaitTraffic(topics, this.#world.startMs)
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
    this.#runner.prepareFeeds(await Promise.all(sources), plan.faults)
  }

  /** Resolves when the workloads and the faults have ended. */
  async #disturb(schedule: FaultSchedule, isAtWork: boolean): Promise<void> {
    const [world, plan, watcher] = [this.#world, this.#plan, this.#watcher]
    const { instances, feeds, faults, policy, context } = this.#runner
    const haveAllFired = (): boolean =>
      (this.#scenario.faults ?? []).every((_, at) => schedule.tallyOf(at).fired > 0)
    const isDecided = (): boolean =>
      instances.exit !== undefined || watcher.hasFinding || (watcher.suspectsLoss && haveAllFired())
    const endMs = world.nowMs + (isAtWork ? plan.troubleMs : 0)
    world.signal.throwIfAborted()
    if (!policy.followsApplication) {
      // A fault that names no moment acts before healing, aimed or not.
      world.later(plan.troubleMs - 1, () => faults.close())
      schedule.begin()
      await context.waits.sleep(plan.troubleMs)
    } else if (isAtWork && !isDecided()) {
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
    feeds.end()
    // What an application lost just before it finished shows only when the fault has had its effect.
    await schedule.end(instances.exit?.isFailure === false ? endMs - world.nowMs : 0)
  }

  /** The requests go on until the application has shown that it serves again. */
  async #endRequests(isHealed: boolean): Promise<void> {
    const { requests } = this.#runner
    if (isHealed && !this.#watcher.hasFinding)
      await requests.awaitAccepted(Math.max(this.#world.startMs, this.#plan.healing.withinMs))
    await requests.end()
  }

  async #awaitCatchUp(look: () => Promise<ApplicationEvidence>): Promise<void> {
    const { catchUpMs, lookMs, nowMs: sinceMs } = this.#world
    const { instances, context } = this.#runner
    if (catchUpMs === undefined) return
    do {
      await instances.recover()
      const evidence = await look()
      const { endMs } = evidence
      if (instances.exit !== undefined || instances.slots === 0) return
      const isLate =
        endMs >= waitEndMs(evidence) && (endMs >= sinceMs + catchUpMs || hasFinished(evidence))
      if (isLate || (!instances.isRestarting && hasCaughtUp(evidence)))
        return await this.#awaitCommands(evidence)
    } while (await context.waits.sleep(lookMs))
  }

  /** No request shows when an outside store is written, so its checks are tried while the application still runs. */
  async #awaitCommands(evidence: ApplicationEvidence): Promise<void> {
    const [world, { instances, context }] = [this.#world, this.#runner]
    const endMs = commandsWaitEndMs(evidence)
    if (endMs === undefined || hasFinding(evidence) || !hasFinished(evidence)) return
    if (world.runCommands === undefined)
      return void (await context.waits.sleep(endMs - world.nowMs))
    let [said, changedMs] = ['', 0]
    do {
      const { findings } = await world.runCommands(evidence, true)
      if (findings.length === 0 || instances.exit !== undefined) return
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
  const part = 'kind' in fault && (fault.params?.['requests'] ?? fault.params?.['of'])
  if (part) return `${kinds} of ${part}`
  return fault.after === undefined ? kinds : `${kinds} after ${fault.after}`
}
