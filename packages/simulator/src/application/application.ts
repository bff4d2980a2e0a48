// The world of an application in a simulated run, for `conduct`: hosted programs, and the logs on simulated disks.

import { assert } from '@actorlog/assert'
import type { ClusterEvent } from '@actorlog/broker'
import {
  FEED_WORKLOAD,
  type Plan,
  type PlannedFault,
  PROGRAM_WORKLOAD,
  type WorkloadPlan,
} from '@actorlog/chaos/plan'
import {
  type ApplicationEvidence,
  type ApplicationFinding,
  ApplicationHistory,
  conduct,
  fedCount,
  feedsOf,
  hasFinished,
  headlineOf,
  inputStories,
  type Judged,
  judge,
  judgedTopics,
  policyOf,
  type RunWorld,
} from '@actorlog/chaos-run'
import { type ProcessExit, Waits } from '@actorlog/chaos-run/runner'
import type { Finding } from '@actorlog/simulator-checkers/checkers'
import { unfinishedWork } from '@actorlog/stateful-system'
import { HostedProgram } from '../hosted/program.ts'
import type { FaultInjector } from '../run/fault-injector.ts'
import { passFor } from '../run/time.ts'
import type { ApplicationOutcome } from '../run/verdict.ts'
import type { SimWorld } from '../world/sim-world.ts'
import { findingOf } from './finding.ts'
import { leaderLogs } from './leader-logs.ts'

/** The feed begins at the first fetch, so that a consumer which starts at the end misses nothing; or else now. */
const FEED_WAIT_MS = 10_000
/** A group waits for the session timeout of each member that was killed, which is 45 s by default. */
const CATCH_UP_MS_MIN = 120_000
const LOOK_MS = 1_000
/** Longer than a restart and a stop can take. */
const STOP_MS_MAX = 3_600_000
/** More than all extensions of the time that a scenario gives. */
const WAITS_MAX = 10
const RESTARTS_MAX = 10
const STORM = 'L11'
const NO_PROGRAM = 'no traffic: the scenario has no application; add one with -- node app.mjs'

/** Whether a workload belongs to the application. */
export function isOfApplication({ kind }: WorkloadPlan): boolean {
  return kind === PROGRAM_WORKLOAD || kind === FEED_WORKLOAD
}

/** The application of one run. */
export class Application {
  readonly history: ApplicationHistory
  readonly #plan: Plan
  readonly #world: SimWorld
  readonly #faults: FaultInjector
  readonly #failed: () => void
  readonly #waits: Waits
  /** By slot. */
  readonly #programs: readonly WorkloadPlan[]
  readonly #started: HostedProgram[] = []
  /** Of each partition: every broker reports the same election. */
  readonly #epochs = new Map<string, number>()
  readonly #closed = new AbortController()
  #conducting: Promise<readonly Judged[]> | undefined
  #conducted: Judged | undefined
  #isSettled = false
  #failures = 0

  /** `failed` is called when a program has failed for good. */
  constructor(plan: Plan, world: SimWorld, faults: FaultInjector, failed: () => void) {
    this.#plan = plan
    this.#world = world
    this.#faults = faults
    this.#failed = failed
    this.#programs = plan.workloads
      .filter(({ kind }) => kind === PROGRAM_WORKLOAD)
      .flatMap((program) => Array.from({ length: plan.instances ?? 1 }, () => program))
    this.history = new ApplicationHistory({
      now: () => world.nowMs,
      expect: plan.expect,
      kafkaVersion: plan.cluster.kafkaVersion,
      readWork: unfinishedWork,
    })
    const later: RunWorld['later'] = (ms, due) => world.later(ms, due)
    this.#waits = new Waits({ later, wake: () => world.system.interrupt() }, this.#closed.signal)
    world.tap.attach(this.history.tap, (peer) => this.#started.some((each) => each.owns(peer)))
  }

  /** Resolves when its schedule has begun; no virtual time passes until then. */
  async start(): Promise<void> {
    const world = this.#runWorld()
    this.#world.onEvent((event) => this.#happened(event))
    this.#conducting = conduct(world, policyOf(this.#plan, 'simulation'))
    this.#conducting.catch(world.failed)
    await new Promise(setImmediate)
  }

  /** The cluster has settled. Waits until the application has finished with its input, and has stopped. */
  async finish(): Promise<void> {
    const { system } = this.#world
    this.#isSettled = true
    const untilMs =
      system.nowMs +
      STOP_MS_MAX +
      WAITS_MAX *
        Math.max(
          this.#plan.healing.withinMs,
          ...(this.#plan.expect ?? []).map(({ within = 0 }) => within),
        )
    if (this.#conducting) this.#conducted = (await passFor(system, untilMs, this.#conducting))?.[0]
  }

  close(): void {
    this.#closed.abort()
    for (const program of this.#started) program.close()
  }

  /** Runs the checks; must be called before `close`. */
  verdict(): { readonly findings: readonly Finding[]; readonly outcome: ApplicationOutcome } {
    const hanging = this.#started.filter(({ isHanging }) => isHanging)
    const evidence = this.#conducted?.evidence ?? this.#evidence()
    const { findings, inconclusive, unchecked, scenario } = judge(evidence, {
      findings: hanging.map(({ id }) => this.#hangs(id)),
      inconclusive: this.#conducted?.harness.inconclusive ?? [],
    })
    const { sent, acknowledged } = this.history.sends.counts
    const { fetched, commits } = this.history.counts
    const bys = (this.#plan.expect ?? []).flatMap((each) =>
      'command' in each ? (each.by ?? 'key') : [],
    )
    const isViolation = ({ severity }: ApplicationFinding): boolean => severity === 'violation'
    return {
      findings: findings.filter(isViolation).map((each) => findingOf(each, this.#world.nowMs)),
      outcome: {
        traffic: { sent, acknowledged, fetched, commits },
        notes: [
          ...findings.filter((each) => !isViolation(each)).map(headlineOf),
          ...(feedsOf(this.#plan).length > 0
            ? unchecked.map((each) => `not checked: ${each}`)
            : []),
        ],
        inconclusive: this.#programs.length === 0 ? [NO_PROGRAM] : inconclusive,
        fed: fedCount(evidence),
        hasFinished: sent + fetched > 0 && hasFinished(evidence),
        ...(scenario && { scenario }),
        ...(bys.length > 0 && {
          stories: Object.fromEntries(bys.map((by) => [by, inputStories(evidence, by)])),
        }),
      },
    }
  }

  #runWorld(): RunWorld {
    const [plan, world, faults, programs, history] = [
      this.#plan,
      this.#world,
      this.#faults,
      this.#programs,
      this.history,
    ]
    // A module with nothing but its own input knows best when it has finished.
    const isTold = feedsOf(plan).length + (plan.expect ?? []).length > 0 || programs.some(isScript)
    const failedAtStop = (exit: ProcessExit): void => {
      history.note({ type: 'exited', ...exit })
      this.#failed()
    }
    const firstActs = new Map<PlannedFault, (text: string) => void>()
    faults.firstAct = (fault, text) => firstActs.get(fault)?.(text.slice(text.indexOf(' ') + 1))
    return {
      get nowMs() {
        return world.nowMs
      },
      ...{ plan, signal: this.#closed.signal, startMs: FEED_WAIT_MS, lookMs: LOOK_MS },
      catchUpMs: isTold ? Math.max(CATCH_UP_MS_MIN, plan.healing.withinMs) : undefined,
      applications: [
        {
          history,
          slots: programs.length,
          isReplicated: programs.length > 1 && programs.length === plan.instances,
          // A script that fails under faults is started again, as by a service manager.
          restarts: ({ isFailure }, slot) =>
            isFailure &&
            isScript(programs[slot]) &&
            faults.spans.length > 0 &&
            ++this.#failures <= RESTARTS_MAX,
          failed: this.#failed,
        },
      ],
      later: (ms, due) => world.later(ms, due),
      random: (key) => world.random(key),
      wake: () => world.system.interrupt(),
      openClient: () => world.clients.open(),
      launch: async (slot, events) => {
        const workload = programs[slot]
        assert(workload !== undefined, 'each slot has a program', { slot })
        const host = { world, waits: this.#waits, failedAtStop, slot }
        const program = new HostedProgram(workload, { ...host, ...plan.healing }, events)
        this.#started.push(program)
        return program
      },
      advanceClocks: async (ms) => {
        const ids = Array.from({ length: plan.cluster.brokers }, (_, at) => at + 1)
        const bends = ids.map((id) => world.clocks.bend(`broker-${id}`, (now) => now + ms))
        return () => bends.map((remove) => remove())
      },
      keeps: (fault) => !this.#takes(fault),
      fired: (fault, where) => faults.acted(fault, where),
      onOccurrence: (listener) => {
        faults.occurred = listener
      },
      inject: async (fault, acted, broker) => {
        firstActs.set(fault, acted)
        // Deferred, so that no step is interrupted in the middle. The injector also heals it.
        world.later(0, () => faults.inject(fault, broker))
        return { heal: async () => 0 }
      },
      openLogs: () => ({ read: async (topics) => leaderLogs(world, new Set(topics), history.bys) }),
      heal: () => this.#waits.until(() => this.#isSettled).then(() => undefined),
      // An error in the runner ends the simulation, like any other.
      failed: (error) => {
        if (this.#closed.signal.aborted) return
        world.later(0, () => {
          throw error
        })
      },
    }
  }

  #takes(fault: PlannedFault): boolean {
    if (this.#programs.length === 0) return false
    // Beside built-in workloads it keeps its meaning for their members.
    if (fault.kind === STORM) return this.#plan.workloads.every(isOfApplication)
    return !('client' in fault.target) || fault.target.client === 'any'
  }

  #evidence(): ApplicationEvidence {
    const [plan, history] = [this.#plan, this.history]
    const logs = leaderLogs(this.#world, judgedTopics(plan, history), history.bys)
    return { plan, history, logs, endMs: this.#world.nowMs, policy: policyOf(plan, 'simulation') }
  }

  #happened(event: ClusterEvent): void {
    if (event.event !== 'election') return
    const [topic, partition] = [String(event['topic']), Number(event['partition'])]
    const epoch = Number(event['leaderEpoch'])
    if (epoch <= (this.#epochs.get(`${topic}-${partition}`) ?? -1)) return
    this.#epochs.set(`${topic}-${partition}`, epoch)
    this.history.note({ type: 'leader', topic, partition, leader: Number(event['to']), epoch })
  }

  #hangs(id: string): ApplicationFinding {
    const summary = `program ${id} has not ended`
    return {
      check: 'application-failed',
      severity: 'violation',
      blame: 'application',
      summary,
      count: 0,
      story: [{ atMs: this.#world.nowMs, text: summary }],
      remedy: 'return from the default function when `signal` is aborted',
    }
  }
}

function isScript(program: WorkloadPlan | undefined): boolean {
  return program !== undefined && 'args' in program.params
}
