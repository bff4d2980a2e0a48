// Shrinks a finding about the user's application: fewer and milder faults, and less time. Its topics, feeds and
// settings stay, since the application depends on them.

import type { Plan } from '@actorlog/chaos/plan'
import type { Finding } from '@actorlog/simulator-checkers/checkers'
import type { Verdict } from '../run/verdict.ts'
import { Attempts } from './attempts.ts'
import { leaveOutFaults, simplify } from './shrink.ts'
import type { Replay, ShrinkOptions, Shrunk } from './shrinking.ts'
import { milderFaults, type Simpler } from './simpler-plans.ts'

const US_PER_MS = 1000
/** The least time that is left behind the violation, or the last fault. */
const AFTER_MS_MIN = 1_000
/** The user's own code decides these, and may object to a short run as such. */
const OWN_CHECKS = ['application-failed', 'command-failed']

/** The smallest plan found in which the application fails for the same cause. */
export async function shrinkApplication(
  failure: Verdict,
  { checker, cause, atUs }: Finding,
  run: Replay,
  options: ShrinkOptions,
): Promise<Shrunk> {
  const { healing, troubleMs } = failure.plan
  const isSame = (each: Finding): boolean => each.checker === checker && each.cause === cause
  const judged = async (plan: Plan): Promise<Verdict> => {
    const verdict = await run(plan)
    const findings = verdict.findings.filter(isSame)
    const isDoubtful =
      findings.length > 0 &&
      OWN_CHECKS.includes(checker) &&
      plan.troubleMs < troubleMs &&
      plan.faults.length > 0
    if (isDoubtful && (await run({ ...plan, faults: [] })).findings.some(isSame))
      return { ...verdict, findings: [] }
    return { ...verdict, findings }
  }
  const known = new Map<string, Promise<Verdict>>()
  // No replay is cut short, as the time to catch up is part of the verdict; so none has to be repeated to confirm it.
  const replay: Replay = (brief) => {
    const plan = { ...brief, healing }
    const key = JSON.stringify(plan)
    const verdict = known.get(key) ?? judged(plan)
    known.set(key, verdict)
    return verdict
  }
  const attempts = new Attempts(failure, checker, replay, options)
  // First, since it makes all other replays cheap.
  await attempts.takeFirst(endedAt(failure.plan, Math.ceil(atUs / US_PER_MS) + AFTER_MS_MIN))
  await leaveOutFaults(attempts)
  await attempts.takeFirst(shorterPlans(attempts.plan))
  await simplify(attempts, milderFaults)
  return attempts.confirmed()
}

function* endedAt(plan: Plan, troubleMs: number): Iterable<Simpler> {
  if (troubleMs >= plan.troubleMs) return
  const faults = plan.faults.filter(({ when }) => !('atMs' in when) || when.atMs < troubleMs)
  yield { plan: { ...plan, troubleMs, faults }, what: `trouble of ${troubleMs} ms` }
}

/** The shortest first. A plan without faults keeps its time: nothing tells what a shorter run would have to show. */
function* shorterPlans(plan: Plan): Iterable<Simpler> {
  if (plan.faults.length === 0) return
  const lastMs = Math.max(...plan.faults.map(({ when }) => ('atMs' in when ? when.atMs : 0)))
  for (let ms = AFTER_MS_MIN; lastMs + ms < plan.troubleMs; ms *= 2)
    yield { plan: { ...plan, troubleMs: lastMs + ms }, what: `trouble of ${lastMs + ms} ms` }
}
