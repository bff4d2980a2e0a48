// How many trials a run has, and how long they may take: for its plan, and for its progress.

import { ERROR_STEPS, SURVIVABLE_ERRORS } from '@actorlog/chaos/faults/application'
import { FILE_STEP } from '../../facts/policy.ts'
import type { TrialProgress } from '../../facts/run-plan.ts'
import { sumOf } from '../../facts/subset-sums.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import type { Battery } from '../steps/battery.ts'
import type { Run } from './run.ts'

const PROGRESS_MS = 1_000
/** What most applications take to get over a fault, and to catch up after the last one. */
const USUAL_MS = { recovery: 1_000, catchUp: 5_000 }
/** An error of a send or a fetch is got over at once. After any other, a client joins its group again. */
const ERROR_MS = { records: 500, other: 1_000 }
/** The pace so far counts as much as the estimate once that has expected so much time to pass. */
const PRIOR_MS = 20_000

/** A part of a run: one moment of the battery, or the faults of a file. */
export interface Stretch {
  readonly step: string
  readonly trials: number
  readonly ms: number
  /** How many of its trials are done while it lasts, as far as that shows. */
  readonly done: number
}

/** The moments of a battery. The errors that are owed grow with the requests that the applications make. */
function batteryStretches({ moments }: Battery, runners: readonly ApplicationRunner[]): Stretch[] {
  return moments.map(({ step, seconds, faults, applications, input }, at) => {
    const own = runners.filter(({ name }) => applications.includes(name))
    const kinds = faults.flatMap((each) => ('kind' in each ? each.kind : []))
    const isRestart = kinds.includes('crash-client') || kinds.includes('deployment')
    const startMs = isRestart ? Math.max(0, ...own.map(({ instances }) => instances.startMs)) : 0
    // A step that each application has by itself makes the errors of all at its first moment.
    const isFirst = moments.findIndex((each) => each.step === step) === at
    const errors = (isFirst ? runners : [])
      .flatMap((runner) => runner.faults.errors.report)
      .filter(({ api }) =>
        SURVIVABLE_ERRORS.some((it) => it.api === api && ERROR_STEPS[it.set] === step),
      )
    const done = sumOf(errors.map(({ met }) => met.length))
    const owed = done + sumOf(errors.map(({ unmet }) => unmet.length))
    const errorMs = step === ERROR_STEPS.records ? ERROR_MS.records : ERROR_MS.other
    // A long outage ends at once for an application that exits, and takes all its time for one that retries.
    const outageMs = input?.isLasting ? Number(faults[0]?.for ?? 0) / 2 : 0
    const trials = owed + (kinds.every((it) => it === 'request-errors') ? 0 : own.length)
    return {
      step,
      trials,
      done,
      ms: 1_000 * seconds + USUAL_MS.recovery + startMs + outageMs + owed * errorMs,
    }
  })
}

/** Where a run stands amid the stretch at this position, `elapsedMs` after its first fault. */
export function progressAt(
  stretches: readonly Stretch[],
  at: number,
  elapsedMs: number,
): TrialProgress {
  const [before, current] = [stretches.slice(0, at), stretches[at]]
  const share = current?.trials ? current.done / current.trials : 0
  const passedMs = sumOf(before.map(({ ms }) => ms)) + share * (current?.ms ?? 0)
  const pace = (elapsedMs + PRIOR_MS) / (passedMs + PRIOR_MS)
  return {
    step: current?.step ?? '',
    done: sumOf(before.map(({ trials }) => trials)) + Math.floor(current?.done ?? 0),
    trials: sumOf(stretches.map(({ trials }) => trials)),
    leftMs: Math.round(pace * (sumOf(stretches.map(({ ms }) => ms)) - passedMs) + USUAL_MS.catchUp),
  }
}

/** The faults of a file count as done by their time, of which `fileMs` have passed. */
export function stretchesOf(run: Run, fileMs: number): Stretch[] {
  const { battery } = run.shown ?? {}
  const [trials, ms] = [run.file?.entries.length ?? 0, run.file?.plan.troubleMs ?? 0]
  const done = trials * Math.min(1, fileMs / Math.max(1, ms))
  return [
    ...(battery ? batteryStretches(battery, run.applications.runners) : []),
    ...(trials > 0 ? [{ step: FILE_STEP, trials, ms, done }] : []),
  ]
}

export function progressOf(run: Run): TrialProgress {
  const [{ nowMs }, { endMs = Infinity }] = [run.world, run.last]
  const fileMs = Math.max(0, (run.file?.plan.troubleMs ?? 0) - (endMs - nowMs))
  return progressAt(stretchesOf(run, fileMs), run.stretch, nowMs - run.faultsMs)
}

export function showProgress(run: Run): void {
  const progress = run.world.progressed && progressOf(run)
  if (progress?.trials) run.world.progressed?.(progress)
}

/** One moment may have many trials, and last for a minute. */
export async function keepShowingProgress(run: Run): Promise<void> {
  const { waits } = run.runner.context
  while ((await waits.sleep(PROGRESS_MS)) && run.machine.phase.name !== 'heal') showProgress(run)
}
