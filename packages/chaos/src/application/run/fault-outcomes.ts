// What became of the faults of a run, under the names that its report gives them.

import type { Plan } from '../../plan/plan.ts'
import type { ScenarioFault } from '../../scenario/scenario.ts'
import type { FaultOutcome } from '../checks/finding.ts'
import type { FaultSchedule } from './fault-schedule.ts'

/** Faults as they were written, and as they are run. */
export interface Scheduled {
  readonly entries: readonly ScenarioFault[]
  readonly plan: Plan
  readonly schedule: FaultSchedule
}

/** With `mergesRepeats`, faults of one name that follow each other share a line. */
export function outcomesOf(all: readonly Scheduled[], mergesRepeats: boolean): FaultOutcome[] {
  const outcomes = all.flatMap(({ entries, schedule }) =>
    entries.map((fault, at) => ({ name: entryName(fault), ...schedule.tallyOf(at) })),
  )
  const kept: FaultOutcome[] = []
  for (const each of outcomes) {
    const isRepeat =
      mergesRepeats && kept.at(-1)?.name === each.name && / after |service/.test(each.name)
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

function entryName(fault: ScenarioFault): string {
  const kinds = 'kind' in fault ? fault.kind : fault.oneOf.map(({ kind }) => kind).join(' or ')
  const { requests, of, application } = ('kind' in fault && fault.params) || {}
  const name = [kinds, requests ?? of ?? [], application ?? []].flat().join(' of ')
  return fault.after === undefined ? name : `${name} after ${fault.after}`
}
