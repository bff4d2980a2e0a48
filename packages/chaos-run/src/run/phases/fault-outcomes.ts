// What became of the faults of a run, under the names that its report gives them, and of its trials.

import type { Plan } from '@actorlog/chaos/plan'
import type { ScenarioFault } from '@actorlog/chaos/scenario'
import { seconds } from '@actorlog/io-interfaces/wording'
import type { FaultOutcome } from '../../checks/finding.ts'
import type { Policy } from '../../facts/policy.ts'
import { FILE_STEP, seeOutput } from '../../facts/policy.ts'
import { longerWithin } from '../../facts/progress.ts'
import type { Trial, TrialState } from '../../facts/trials.ts'
import type { FaultSchedule } from '../faults/fault-schedule.ts'
import { isOfService } from '../runner/applications.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import type { Battery } from '../steps/battery.ts'
import type { EarlyEnd } from './run-machine.ts'

/** Faults as they were written, and as they are run. */
export interface Scheduled {
  readonly entries: readonly ScenarioFault[]
  readonly plan: Plan
  readonly schedule: FaultSchedule
}

/** With `mergesRepeats`, faults of one name that follow each other share a line. */
export function outcomesOf(all: readonly Scheduled[], mergesRepeats: boolean): FaultOutcome[] {
  const outcomes = all.flatMap(({ entries, schedule }) =>
    entries.map(
      (fault, at) => [fault, { name: entryName(fault), ...schedule.tallyOf(at) }] as const,
    ),
  )
  const kept: FaultOutcome[] = []
  for (const [fault, each] of outcomes) {
    const isAimed = fault.after !== undefined || ('kind' in fault && isOfService(fault))
    const isRepeat = mergesRepeats && isAimed && kept.at(-1)?.name === each.name
    const last = isRepeat ? kept.pop() : undefined
    const missed = (last?.missed ?? 0) + (each.missed ?? 0)
    kept.push({
      ...last,
      ...each,
      fired: (last?.fired ?? 0) + each.fired,
      ...(missed > 0 && { missed }),
    })
  }
  return kept
}

/** Why a fault that has not fired is open, if the run has ended before its turn. */
export function whyEnded(
  end: EarlyEnd | undefined,
  exit: string | undefined,
  policy: Policy,
  plan: Plan,
): string {
  if (end?.type === 'out-of-input') return ': the feeds had no records left; raise their count'
  if (end?.type === 'stuck')
    return `: the application took too long to resume after the fault at ${seconds(end.sinceMs)}; give it more time: --within ${longerWithin({ plan })}${seeOutput(policy)}`
  return exit === undefined ? '' : `: the application ${exit}`
}

function stateOf(
  { fired, error, ineffective }: Omit<FaultOutcome, 'name'>,
  ended: string,
): TrialState {
  if (fired === 0) return { state: 'open', reason: `never fired${error ? `: ${error}` : ended}` }
  return ineffective
    ? { state: 'open', reason: `showed nothing: ${ineffective}` }
    : { state: 'done' }
}

/** A file owes each fault that it lists. */
export function fileTrials(faults: readonly FaultOutcome[], ended: string): Trial[] {
  return faults.map((each) => ({ step: FILE_STEP, name: each.name, ...stateOf(each, ended) }))
}

/** Those of one application. The battery leaves out only what the application or the system does not allow. */
export function batteryTrials(
  { moments, inapplicable, faults }: Battery,
  schedule: FaultSchedule,
  runner: ApplicationRunner,
  ended: string,
): Trial[] {
  const {
    name: application,
    context: { history },
    faults: { errors, outages },
    patterns,
  } = runner
  const stateOfEntry = (fault: ScenarioFault, entry: number): TrialState => {
    const tally = schedule.tallyOf(entry)
    const reason = tally.error ?? ''
    if (schedule.impossible.has(entry) && tally.fired === 0)
      return { state: 'inapplicable', reason, gap: `${entryName(fault)}, since ${reason}` }
    const isAtCommit = fault.after === 'commit' || fault.after === 'processing'
    return isAtCommit && history.counts.commits === 0 && ended === ''
      ? { state: 'inapplicable', reason: 'the application commits no offsets' }
      : stateOf(tally, ended)
  }
  const tried = moments.flatMap(({ step, name, atMs, applications, input }): Trial[] => {
    // Each error of a request is a trial of its own.
    const states = faults.flatMap((fault, entry) =>
      fault.at === atMs && 'kind' in fault && fault.kind !== 'request-errors'
        ? stateOfEntry(fault, entry)
        : [],
    )
    const state = ['open', 'inapplicable', 'done'].flatMap((it) =>
      states.filter((each) => each.state === it),
    )[0]
    const [, outage] = [...outages].find(([it]) => input?.isLasting && it.input === input) ?? []
    const lasted = outage && { outage }
    if (state === undefined || !applications.includes(application)) return []
    const unmet = state.state === 'done' ? patterns.unmetAt(atMs) : []
    const missed = unmet.find((each) => each.state === 'open')
    const ruledOut = unmet.flatMap(({ pattern, ...its }) =>
      its.state === 'inapplicable' ? { step, name: `${name}, at ${pattern}`, ...its } : [],
    )
    const own: TrialState =
      missed?.state === 'open' ? { state: 'open', reason: missed.reason } : state
    return [{ step, name, ...lasted, ...own }, ...ruledOut]
  })
  const left = inapplicable.filter((each) => each.application === application)
  return [...tried, ...errors.trials, ...left].map((each) => ({ ...each, application }))
}

function entryName(fault: ScenarioFault): string {
  const kinds = 'kind' in fault ? fault.kind : fault.oneOf.map(({ kind }) => kind).join(' or ')
  const { requests, of, application } = ('kind' in fault && fault.params) || {}
  const name = [kinds, requests ?? of ?? [], application ?? []].flat().join(' of ')
  return fault.after === undefined ? name : `${name} after ${fault.after}`
}
