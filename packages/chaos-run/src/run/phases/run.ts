// What the phases of a run share.

import type { Plan } from '@actorlog/chaos/plan'
import type { ScenarioFault } from '@actorlog/chaos/scenario'
import type { Occasion } from '../../checks/ledger/total-fates.ts'
import type { Path } from '../../facts/coverage.ts'
import type { Policy } from '../../facts/policy.ts'
import type { RunPlan } from '../../facts/run-plan.ts'
import { endsFaults } from '../../facts/tables.ts'
import type { Judged } from '../../report/system-report.ts'
import { FaultSchedule } from '../faults/fault-schedule.ts'
import type { RunWorld } from '../runner/application-world.ts'
import { Applications } from '../runner/applications.ts'
import { ApplicationRunner } from '../runner/runner.ts'
import { numbered } from '../setup/battery-plan.ts'
import type { Battery } from '../steps/battery.ts'
import { type Look, Total } from '../stores/total.ts'
import { outcomesOf, type Scheduled } from './fault-outcomes.ts'
import type { Baseline, RunParts } from './first-inputs.ts'
import { RunMachine } from './run-machine.ts'
import { Watcher } from './watcher.ts'

/** The parts of one run, and what its phases hand on to each other. */
export class Run implements RunParts {
  readonly world: RunWorld
  readonly machine: RunMachine
  readonly applications: Applications
  /** The first application, which gets the HTTP requests. A simulation has no other. */
  readonly runner: ApplicationRunner
  readonly watcher: Watcher
  readonly totals: Total[]
  /** Aborts when no further fault can change the verdict. */
  readonly decided: AbortController = new AbortController()
  /** Until the run without faults is over, it has only the faults of the file. */
  plan: Plan
  battery: (Scheduled & Battery) | undefined
  file: Scheduled | undefined
  /** The last faults that have begun, and when they end as planned. */
  last: Occasion & { readonly endMs?: number } = { step: undefined, application: undefined }
  shown: Baseline | undefined
  runPlan: RunPlan | undefined
  /** Those that the run without faults has shown. */
  readonly paths: Map<ApplicationRunner, readonly Path[]> = new Map()
  /** The position among the stretches of the faults that act. */
  stretch = 0
  /** When the first of them began. */
  faultsMs = 0
  /** For each series of moments, how many have left a trial open. */
  readonly misses: Map<string, number> = new Map()
  /** The sends after a failed call that have been held back, each by its moment and topic. */
  readonly heldSends: Set<string> = new Set()
  /** The dead-letter topics that have appeared after the plan, and have had their sends refused. */
  readonly refusedLetters: Set<string> = new Set()
  /** How many rows the applications have left unfinished for all of `heal.within`. */
  overdueRows = 0
  judged: readonly Judged[] = []

  constructor(world: RunWorld, policy: Policy) {
    this.world = world
    this.machine = new RunMachine(policy)
    const { signal, told } = world
    const [first, ...others] = world.applications
    const applications = new Applications(told)
    const shared = { applications, signal, policy, told }
    this.applications = applications
    this.runner = new ApplicationRunner(world, { ...first, ...shared })
    for (const each of others) new ApplicationRunner(world, { ...each, ...shared })
    this.watcher = new Watcher(world, this.runner)
    this.plan = numbered(world, world.plan)
    const totals = policy.isQuick ? [] : (world.plan.totals ?? [])
    this.totals = totals.map((each, at) => new Total(world, this.runner, each, at))
  }

  scheduled(plan: Plan, entries: readonly ScenarioFault[] = []): Scheduled {
    return { plan, entries, schedule: new FaultSchedule(this.runner, plan, this.world) }
  }

  get schedules(): readonly Scheduled[] {
    return [this.battery, this.file].flatMap((each) => each ?? [])
  }

  get hasWrongTotal(): boolean {
    const wrong = this.totals.flatMap(({ name, isWrong }) => (isWrong ? name : []))
    if (wrong.length === 0 || this.plan.accept?.includes('total-wrong')) return false
    return endsFaults(this.plan, [...wrong, ...this.watcher.violated])
  }

  isDecided(): boolean {
    const { hasFinding, suspectsLoss } = this.watcher
    // The battery is not cut short for a suspicion: its later trials would stay open.
    const hasTried = (): boolean =>
      !this.battery?.moments[0] && outcomesOf(this.schedules, false).every(({ fired }) => fired > 0)
    return (
      this.applications.exit !== undefined ||
      hasFinding ||
      this.hasWrongTotal ||
      (suspectsLoss && hasTried())
    )
  }

  async compareTotals(look: Look, isFinal = false): Promise<void> {
    await Promise.all(
      this.totals.map((it) => it.compare(look, this.plan, { ...this.last, isFinal })),
    )
  }
}
