// One run of the applications, in any world: performs the phases that `RunMachine` names.

import { httpWorkloadsOf } from '../../facts/accepted.ts'
import type { Policy } from '../../facts/policy.ts'
import type { Judged } from '../../report/system-report.ts'
import { nameOf } from '../faults/application-faults.ts'
import type { RunWorld } from '../runner/application-world.ts'
import { runWithoutFaults } from './first-inputs.ts'
import { heal } from './healing.ts'
import { seenSoFar } from './interruption.ts'
import { observe } from './observe.ts'
import { showPlan } from './planning.ts'
import { Run } from './run.ts'
import { DONE, type Phase, type PhaseEnd } from './run-machine.ts'
import { atMoment, fileFaults, timedFaults } from './trying.ts'

/** Resolves when the applications have been stopped. */
export async function conduct(world: RunWorld, policy: Policy): Promise<readonly Judged[]> {
  const run = new Run(world, policy)
  const { machine } = run
  try {
    while (machine.phase.name !== 'ended') {
      const end = await perform(run, machine.phase)
      world.signal.throwIfAborted()
      machine.ended(end)
    }
    return run.judged
  } catch (error) {
    if (world.signal.aborted) world.interrupted?.(await seenSoFar(run))
    throw error
  } finally {
    await run.watcher.close()
  }
}

async function perform(run: Run, phase: Phase): Promise<PhaseEnd> {
  if (!('at' in phase)) {
    if (phase.name === 'start') return await start(run)
    if (phase.name === 'observe') return await observe(run)
    if (phase.name === 'baseline') return await baseline(run)
    if (phase.name === 'plan') return await showPlan(run)
    if (phase.name === 'timed-faults') return await timedFaults(run)
    return await (phase.name === 'file-faults' ? fileFaults(run) : heal(run))
  }
  const stuckMs = await atMoment(run, phase.name, phase.at)
  if (run.isDecided()) return { type: 'decided' }
  if (stuckMs === undefined) return DONE
  return run.applications.isOutOfInput
    ? { type: 'out-of-input' }
    : { type: 'stuck', sinceMs: stuckMs }
}

async function start(run: Run): Promise<PhaseEnd> {
  const [world, { requests, policy }] = [run.world, run.runner]
  const { runners } = run.applications
  await world.prepare?.(runners)
  const hasErrors = run.plan.faults.some((fault) => nameOf(fault) === 'request-errors')
  if (hasErrors || policy.hasTrials) for (const { faults } of runners) faults.errors.intercept()
  for (const total of run.totals) await total.markStart()
  await run.applications.start()
  requests.run(httpWorkloadsOf(run.plan), world.firstNumber).catch(world.failed)
  const isServing = !requests.isUsed || (await requests.awaitAccepted(world.startMs))
  return isServing ? DONE : { type: 'unjudgeable' }
}

/** The run without faults. */
async function baseline(run: Run): Promise<PhaseEnd> {
  const world = run.world
  run.shown = await runWithoutFaults(run, run.plan)
  const { plan, end } = run.shown
  run.plan = plan
  if (run.runner.policy.hasFileFaults)
    run.file = run.scheduled(plan, world.written?.scenario.faults)
  return end ?? DONE
}
