// The hunt for one mutant, like that for any bug: tries seeds of the swarm until a promise is broken that the original
// code keeps under the same plan. Then the plan is shrunk, and replayed three times.
import type { Plan } from '@actorlog/chaos/plan'
import { drawSearchPlan } from '@actorlog/simulator/library'
import type { Verdict } from '@actorlog/simulator/parts'
import { runInOrder, SimulationPool } from '@actorlog/simulator/pool'
import type { Replay } from '@actorlog/simulator/shrink'
import { shrink } from '@actorlog/simulator/shrink'
import type { ControlGroup } from './control-group.ts'
import type { Mutant } from './mutant.ts'

const PROGRAM = new URL('./mutant-thread.ts', import.meta.url)
const REPLAYS = 3
const SHRINK_REPLAYS_MAX = 2_000
/** Longer than any run: beyond it, a bug has stopped virtual time. */
export const RUN_MS_MAX = 60_000

/** The limits of a hunt. */
export interface HuntOptions {
  readonly firstSeed: number
  readonly seedsMax: number
  /** Virtual time in which faults begin. */
  readonly timeMs: number
  /** Real time for the hunt, and for shrinking. */
  readonly msMax: number
  readonly shrinkMsMax: number
  readonly workers: number
  /** Called when something is found, since shrinking takes a while. */
  readonly told: (line: string) => void
}

/** The result of a hunt. */
export interface Hunted {
  readonly mutant: Mutant
  readonly seeds: number
  readonly ms: number
  readonly found: Catch | undefined
}

/** A mutant that was found, and the shrunk plan that finds it. */
export interface Catch {
  readonly checker: string
  readonly sentence: string
  readonly faults: number
  /** Those listed in the shrunk plan. */
  readonly operations: number
  /** Including those that clients perform by themselves. */
  readonly operationsInRun: number
  /** Out of three. */
  readonly replays: number
  /** Whether the original code keeps the promise under the shrunk plan. */
  readonly isCleanWithout: boolean
  readonly plan: Plan
}

/** Hunts for one mutant until it is found, or the limits are reached. */
export async function hunt(
  mutant: Mutant,
  control: ControlGroup,
  options: HuntOptions,
): Promise<Hunted> {
  const { workers } = options
  const limits = { workers, realMsMax: RUN_MS_MAX }
  await using ill = new SimulationPool({ ...limits, program: PROGRAM, programInput: mutant.id })
  const beganAt = performance.now()
  const elapsed = (): number => performance.now() - beganAt
  let seeds = 0
  let broken: Broken | undefined
  for await (const { verdict } of runInOrder(ill, plansOf(mutant, options))) {
    seeds++
    const checker = await guiltOf(verdict, control)
    if (checker !== undefined) broken = { verdict, checker }
    if (broken !== undefined || elapsed() > options.msMax) break
  }
  const ms = elapsed()
  if (broken !== undefined)
    options.told(`${mutant.id}: broke ${broken.checker} after ${seeds} seeds, shrinking`)
  const found = broken === undefined ? undefined : await caught(broken, ill, control, options)
  return { mutant, seeds, ms, found }
}

/** A promise that only the mutant breaks, and the run that did. */
interface Broken {
  readonly verdict: Verdict
  readonly checker: string
}

function* plansOf(
  { workloads }: Mutant,
  { firstSeed, seedsMax, timeMs }: HuntOptions,
): Generator<Plan> {
  const options = workloads === undefined ? { timeMs } : { timeMs, workloads }
  for (let at = 0; at < seedsMax; at++) yield drawSearchPlan(String(firstSeed + at), options)
}

/** The first promise that only the mutant breaks under this plan. */
async function guiltOf(
  { plan, findings }: Verdict,
  control: ControlGroup,
): Promise<string | undefined> {
  if (findings.length === 0) return undefined
  const known = await control.brokenBy(plan)
  return findings.find(({ checker }) => !known.has(checker))?.checker
}

async function caught(
  { verdict, checker }: Broken,
  ill: SimulationPool,
  control: ControlGroup,
  { shrinkMsMax, workers }: HuntOptions,
): Promise<Catch> {
  const run: Replay = async (tried, how) => (await ill.run(tried, how)).verdict
  const isBroken = ({ findings }: Verdict): boolean =>
    findings.some((its) => its.checker === checker)
  const limits = {
    replaysMax: SHRINK_REPLAYS_MAX,
    realMsMax: shrinkMsMax,
    parallel: workers,
  }
  const small = await shrink(verdict, checker, run, limits)
  let replays = 0
  for (let at = 0; at < REPLAYS; at++) {
    const again = await run(small.plan)
    if (again.hash === small.verdict.hash && isBroken(again)) replays++
  }
  return {
    checker,
    sentence: small.verdict.findings.find((its) => its.checker === checker)?.sentence ?? '',
    faults: small.plan.faults.length,
    operations: plannedOperations(small.verdict),
    operationsInRun: small.verdict.counts.operations,
    replays,
    isCleanWithout: !(await control.brokenBy(small.plan)).has(checker),
    plan: small.plan,
  }
}

/**
 * The operations of a plan's workloads. A shrunk plan lists them; in addition, members and readers fetch records by
 * themselves, and the cluster's health is checked after healing.
 */
function plannedOperations({ plan, counts }: Verdict): number {
  let planned = 0
  for (const { only } of plan.workloads) {
    if (only === undefined) return counts.operations
    planned += only.length
  }
  return planned
}
