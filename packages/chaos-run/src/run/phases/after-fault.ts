// Feeds the applications without any fault for as long as a verdict needs that.
import { inputsWithoutOutput, tracedHops } from '../../checks/ledger/ledger.ts'
import { diversionsOf, outputDiverted } from '../../checks/output-diverted.ts'
import type { ApplicationEvidence } from '../../facts/evidence.ts'
import { disturbancesOf } from '../../facts/exposure.ts'
import { withInferredExpectations } from '../../facts/infer.ts'
import { isInternalTopic } from '../../facts/internal-topics.ts'
import { stagesOf } from '../../facts/stages.ts'
import { patienceOf } from '../faults/fault-schedule.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import type { Run } from './run.ts'

const LOOK_MS = 1_000
/** Several times as many records as the crashes of a step meet. */
const CONTROL_BURSTS = 15
/** Enough for a loss in a crash to become certain. An input that is filtered out never gets its output. */
const COMMITTED_OUTPUT_MS = 15_000

/** Logs that cannot be read end the wait. They are read again after healing, which reports the cause. */
export async function look({ watcher, plan }: Run): Promise<ApplicationEvidence[]> {
  return stagesOf(await watcher.wholes(plan).catch(() => [])).stages.map(withInferredExpectations)
}

/** Waits while inputs go to dead letters. The next crash would cure an application that never connects again. */
export async function awaitUsualOutput(run: Run): Promise<void> {
  const { world, runner, plan, decided } = run
  const hasOtherSends = (each: ApplicationRunner): boolean => {
    const { history } = each.context
    const sinceMs = disturbancesOf(history).at(-1)?.fromMs ?? Infinity
    const usual = run.paths.get(each)?.flatMap(({ output, to }) => (output === 'topic' ? to : []))
    return history.sends.all.some(
      ({ topic, atMs }) => atMs >= sinceMs && !usual?.includes(topic) && !isInternalTopic(topic),
    )
  }
  const hasInput = runner.feeds.canBurst || runner.requests.isUsed
  if (!hasInput || plan.accept?.includes(outputDiverted.name)) return
  if (!plan.databases && !run.applications.runners.some(hasOtherSends)) return
  const endMs = world.nowMs + 2 * patienceOf(plan)
  while (world.nowMs < endMs && (await look(run)).some((each) => diversionsOf(each)[0]))
    if (!(await runner.context.waits.sleep(LOOK_MS, decided.signal))) return
}

/** Waits while a committed input lacks its output. A further fault would add its own losses to that of the last. */
export async function awaitCommittedOutput(run: Run): Promise<void> {
  const { world, runner, decided } = run
  const sinceMs = world.nowMs
  const isOpen = (evidence: ApplicationEvidence): boolean => lacksCommittedOutput(evidence, sinceMs)
  while (world.nowMs < sinceMs + COMMITTED_OUTPUT_MS && (await look(run)).some(isOpen))
    if (!(await runner.context.waits.sleep(LOOK_MS, decided.signal))) return
}

function lacksCommittedOutput(evidence: ApplicationEvidence, committedByMs: number): boolean {
  return tracedHops(evidence)
    .flatMap((hop) => inputsWithoutOutput(hop).flatMap(({ inputs }) => inputs))
    .some((it) => {
      const commit = evidence.history.readsOf(it)?.commitOf(it.record.offset)
      return commit !== undefined && commit.atMs <= committedByMs
    })
}

/** Without `expect`, only records that meet no fault tell a loss from a filter, and a single step has too few. */
export async function feedControlRecords(run: Run): Promise<void> {
  const { context, windows } = run.runner
  const sinceMs = run.world.nowMs
  const lacksOutput = (evidence: ApplicationEvidence): boolean =>
    evidence.isInferred === true && lacksCommittedOutput(evidence, sinceMs)
  for (let bursts = 0; bursts < CONTROL_BURSTS && (await look(run)).some(lacksOutput); bursts++) {
    if (!(await context.waits.sleep(LOOK_MS, run.decided.signal))) return
    windows.widen()
  }
}
