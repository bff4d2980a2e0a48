// Reduces a long failing plan to a short one: less time, fewer workloads, faults and operations, then milder and more
// usual settings. Repeats as long as something can be removed.
import type { Plan, WorkloadPlan } from '@actorlog/chaos/plan'
import { Attempts } from './attempts.ts'
import { probdd } from './probdd.ts'
import type { Shrink } from './shrinking.ts'
import { type Simpler, simplerPlans } from './simpler-plans.ts'
import { slotMs } from './sooner-plans.ts'

/** Each round costs a replay per remaining fault, and rarely finds much after the first. */
const ROUNDS_MAX = 4
/** Shorter is not simpler. */
const TROUBLE_MS_MIN = 500

/** Delta debugging over workloads, faults and operations; then simpler settings one by one. */
export const shrink: Shrink = async (failure, checker, run, options) => {
  const attempts = new Attempts(failure, checker, run, options)
  for (let round = 0; round < ROUNDS_MAX && !attempts.isOver; round++) {
    const before = JSON.stringify(attempts.plan)
    await endSooner(attempts)
    await leaveOutWorkloads(attempts)
    await leaveOutFaults(attempts)
    await leaveOutOperations(attempts)
    await simplify(attempts, simplerPlans)
    if (JSON.stringify(attempts.plan) === before) break
  }
  return attempts.confirmed()
}

/** The shortest plans come first: they cost least, and the first that fails determines what later attempts cost. */
async function endSooner(attempts: Attempts): Promise<void> {
  const { plan } = attempts
  await attempts.takeFirst(
    each(lengthsOf(plan), (ms) => ({
      plan: endedAt(plan, ms),
      what: `trouble of ${ms} ms`,
    })),
  )
}

function* lengthsOf({ troubleMs, workloads }: Plan): Generator<number> {
  for (let ms = TROUBLE_MS_MIN; ms < troubleMs; ms *= 2) yield ms
  // Operations after the trouble can be left out even if all of it is needed.
  if (workloads.some(({ only }) => only === undefined)) yield troubleMs
}

/** Without the faults and operations that would begin later. */
function endedAt(plan: Plan, troubleMs: number): Plan {
  const faults = plan.faults.filter(({ when }) => !('atMs' in when) || when.atMs < troubleMs)
  const workloads = plan.workloads.map((workload) => {
    const slot = slotMs(workload)
    if (slot === 0) return workload
    const only = workload.only ?? firstOrdinals(Math.ceil(troubleMs / slot))
    return { ...workload, only: only.filter((ordinal) => ordinal * slot < troubleMs) }
  })
  return { ...plan, troubleMs, faults, workloads }
}

/** Removes the faults that the failure does not need. */
export async function leaveOutFaults(attempts: Attempts): Promise<void> {
  await probdd(attempts.plan.faults, (lists) =>
    attempts.takeFirst(
      each(lists, (faults) => ({
        plan: { ...attempts.plan, faults },
        what: `${faults.length} faults`,
      })),
    ),
  )
}

async function leaveOutWorkloads(attempts: Attempts): Promise<void> {
  if (attempts.plan.workloads.length < 2) return
  await probdd(attempts.plan.workloads, (lists) =>
    attempts.takeFirst(
      each(lists, (workloads) => ({
        plan: { ...attempts.plan, workloads },
        what: `${workloads.length} workloads`,
      })),
    ),
  )
}

/** Maps lazily, one item at a time. */
function* each<From, To>(all: Iterable<From>, made: (one: From) => To): Generator<To> {
  for (const one of all) yield made(one)
}

interface PlannedOperation {
  readonly workload: string
  readonly ordinal: number
}

async function leaveOutOperations(attempts: Attempts): Promise<void> {
  await probdd(operationsOf(attempts), (lists) =>
    attempts.takeFirst(each(lists, (operations) => having(attempts.plan, operations))),
  )
}

function having(plan: Plan, operations: readonly PlannedOperation[]): Simpler {
  return {
    plan: { ...plan, workloads: onlyThese(plan.workloads, operations) },
    what: `${operations.length} operations`,
  }
}

/** In the order of their times, more or less. */
function operationsOf({ plan, verdict }: Attempts): readonly PlannedOperation[] {
  // A workload has no more operations than were counted in the whole run.
  const { operations } = verdict.counts
  return plan.workloads
    .flatMap(({ id, only = firstOrdinals(operations) }) =>
      only.map((ordinal) => ({ workload: id, ordinal })),
    )
    .sort((a, b) => a.ordinal - b.ordinal)
}

function firstOrdinals(count: number): readonly number[] {
  return Array.from({ length: count }, (_, ordinal) => ordinal)
}

function onlyThese(
  workloads: readonly WorkloadPlan[],
  operations: readonly PlannedOperation[],
): readonly WorkloadPlan[] {
  const only = new Map(workloads.map(({ id }) => [id, [] as number[]]))
  for (const { workload, ordinal } of operations) only.get(workload)?.push(ordinal)
  return workloads.map((workload) => ({ ...workload, only: only.get(workload.id) ?? [] }))
}

/** Takes simpler plans as long as one of them fails. */
export async function simplify(
  attempts: Attempts,
  simplerOf: (plan: Plan) => Iterable<Simpler>,
): Promise<void> {
  const tried = new Set<string>()
  for (;;) {
    // Each success changes the plan that the next ones are derived from.
    const left = [...simplerOf(attempts.plan)].filter(({ what }) => !tried.has(what))
    const taken = await attempts.takeFirst(left)
    if (taken === -1) return
    for (const { what } of left.slice(0, taken + 1)) tried.add(what)
  }
}
