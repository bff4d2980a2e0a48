// The library's workloads in one run: their topics, the times of their operations, their counts and their findings.

import type { Plan, TopicPlan, WorkloadPlan } from '@actorlog/chaos/plan'
import { FINDINGS_MAX, type Finding, isCorruption } from '@actorlog/simulator-checkers/checkers'
import type { FaultInjector } from '../run/fault-injector.ts'
import type { LibraryCounts, RunCounts, TimelineEntry } from '../run/verdict.ts'
import { slotMs } from '../shrink/sooner-plans.ts'
import { SKIPPED_MARKERS } from '../swarm/draw-faults.ts'
import type { RunningWorkload, Stage } from '../workloads/index.ts'
import type { SimWorld } from '../world/sim-world.ts'
import { unexpectedError } from './checkers/c87-own-errors.ts'
import { steadyMsOf } from './late-retries.ts'
import type {
  LibraryKind,
  LibraryStage,
  RunningLibraryWorkload,
  Violation,
} from './library-workload.ts'
import { LogRecorder } from './logs/log-recorder.ts'
import { Operator } from './operator.ts'
import { cutOff } from './process/cut-off.ts'
import { type Override, overridesOf, scheduleTurn } from './process/turns.ts'
import { libraryKind } from './workloads/index.ts'

const REPLICAS_MAX = 3
const METADATA_TOPIC = '__cluster_metadata'

type Counts = Record<Exclude<keyof RunCounts, 'events' | 'virtualMs' | 'shapes'>, number>

/** The parts of a run that the workloads use. */
export interface LibraryParts {
  readonly plan: Plan
  readonly world: SimWorld
  readonly faults: Pick<FaultInjector, 'spans' | 'ended'>
  readonly told: ((entry: TimelineEntry) => void) | undefined
}

interface Started {
  readonly id: string
  readonly kind: LibraryKind
  readonly running: RunningLibraryWorkload
  readonly errors: readonly Violation[]
}

/** Created before the cluster starts, so that it sees every record. */
export class Library {
  /** To be created before the workloads start. */
  readonly topics: readonly TopicPlan[]
  readonly counts: Counts = { operations: 0, ok: 0, fail: 0, info: 0, acknowledged: 0, read: 0 }
  readonly #parts: LibraryParts
  readonly #recorder: LogRecorder
  readonly #started: Started[] = []

  constructor(parts: LibraryParts) {
    const { plan, world } = parts
    this.#parts = parts
    const own = plan.workloads.filter(({ kind }) => libraryKind(kind) !== undefined)
    const replicas = Math.min(REPLICAS_MAX, plan.cluster.brokers)
    this.topics = own
      .flatMap(({ id, kind, params }) => libraryKind(kind)?.topics(id, params) ?? [])
      .map((topic) => ({ ...topic, replicas }))
    this.#recorder = new LogRecorder(world, (topic) => own.some(({ id }) => isOf(id, topic)))
  }

  start(kind: LibraryKind, plan: WorkloadPlan, base: Stage): RunningWorkload {
    const errors: Violation[] = []
    const closers: (() => void)[] = []
    const stage = this.#stage(plan.id, base, { errors, closers })
    const running = kind.start(stage, plan.params)
    if (this.#parts.plan.faults.some((it) => it.kind === SKIPPED_MARKERS))
      new Operator(stage, this.#parts.world.markers.skipped, errors).start()
    const started = { id: plan.id, kind, running, errors }
    this.#started.push(started)
    base.coordinatorFound(plan.id, -1)
    let phase: 'trouble' | 'calm' | 'held' = 'trouble'
    const slot = slotMs(plan)
    const beganAtMs = base.nowMs
    const trims = kind.trimmed?.(plan.id, plan.params) !== undefined
    const steadyUntilMs = beganAtMs + (trims ? steadyMsOf(this.#parts.plan) : 0)
    const next = (ordinal: number): void => {
      const atMs = beganAtMs + slot * (ordinal + base.random(`time/${ordinal}`).next())
      base.later(atMs - base.nowMs, () => {
        if (phase === 'held') return
        if (base.wants(ordinal)) {
          this.counts.operations++
          running.operate(ordinal, phase === 'calm' || atMs < steadyUntilMs)
        }
        next(ordinal + 1)
      })
    }
    if (slot > 0) next(0)
    // Without the brokers that stay broken, a coordinator's topic may never be created.
    const mustSettle = (): boolean =>
      this.#parts.plan.healing.mode === 'all' && this.#lossOf(started) === undefined
    return {
      calm: () => {
        phase = 'calm'
      },
      hold: () => {
        phase = 'held'
        running.hold?.()
      },
      unsettled: () => (mustSettle() ? running.unsettled() : []),
      progressAtUs: () => running.progressAtUs,
      close: () => {
        phase = 'held'
        for (const close of closers) close()
      },
    }
  }

  /** Asks the checkers, after the workloads have been closed. */
  verdict(): { readonly findings: readonly Finding[]; readonly counts: LibraryCounts } {
    this.#recorder.readAgain()
    const { checks } = this.#parts.plan
    const findings: Finding[] = []
    const excused: Record<string, number> = {}
    for (const started of this.#started) {
      const excuses = new Set<string>()
      for (const { checker, excuse, ...found } of [...started.running.check(), ...started.errors]) {
        if (checks?.includes(checker.id) === false) continue
        const why = excuse ?? this.#lossOf(started, found.partition)
        if (why !== undefined) excuses.add(why)
        else findings.push({ checker: checker.id, ...found, operations: [] })
      }
      for (const why of excuses) excused[why] = (excused[why] ?? 0) + 1
    }
    const counts = { workloads: this.#started.length, excused }
    return { findings: findings.slice(0, FINDINGS_MAX), counts }
  }

  /** The excuse, if faults have destroyed what the workload relies on. */
  #lossOf({ id, kind: { stateTopics } }: Started, partition?: number): string | undefined {
    const { world, faults } = this.#parts
    if (faults.spans.some(isCorruption)) return 'a corrupted disk'
    // A coordinator ties the partitions together.
    const only = stateTopics.length === 0 ? partition : undefined
    const isLost = world.disks.excused.some((loss) =>
      isOf(id, loss.topic)
        ? loss.partition === (only ?? loss.partition)
        : loss.topic === METADATA_TOPIC || stateTopics.includes(loss.topic),
    )
    return isLost ? 'records that no disk kept' : undefined
  }

  #stage(
    id: string,
    { openClient, later, random }: Stage,
    { errors, closers }: { readonly errors: Violation[]; readonly closers: (() => void)[] },
  ): LibraryStage {
    const { plan, world, faults, told } = this.#parts
    const { counts } = this
    const recorder = this.#recorder
    return {
      ...{ id, openClient, later, random },
      get nowUs() {
        return world.kernel.nowUs
      },
      get commits() {
        return recorder.commits.filter(({ group }) => group === id)
      },
      bootstrap: [...world.clients.brokers],
      topics: this.topics.filter(({ name }) => isOf(id, name)),
      properties: plan.cluster.properties,
      faultSpans: faults.spans,
      notices: [],
      logs: (topic) => recorder.of(topic),
      isServed: (log) => world.witness.isServed(log),
      partitions: (topic) => world.witness.leaders(topic).length,
      turns: (_, doors, warn) => {
        // An entity's error travels with its stack, whose paths and frames the seed does not determine.
        const overrides: Override[] = [...overridesOf(doors, warn), [Error, 'stackTraceLimit', 0]]
        return (work) => {
          world.system.interrupt()
          scheduleTurn(overrides, work)
        }
      },
      kill: (client, forMs) => world.clients.crash(client, forMs),
      cutOff: (client, forMs) => cutOff(world, client, forMs),
      tell: (client, what) => told?.({ atUs: world.kernel.nowUs, lane: `client-${client}`, what }),
      ended: (f, outcome, records = 0) => {
        counts[outcome]++
        counts[f === 'poll' ? 'read' : 'acknowledged'] += records
        faults.ended({ f, outcome })
      },
      caught: (error) => errors.push(...unexpectedError(error, world.kernel.nowUs)),
      onClose: (close) => closers.push(close),
    }
  }
}

function isOf(workload: string, topic: string): boolean {
  return (
    topic.startsWith(`${workload}-`) ||
    topic.startsWith(`entity.${workload}.`) ||
    topic.startsWith(`entity.workflow.${workload}.`)
  )
}
