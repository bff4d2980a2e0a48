// What the short report says of a run that has passed: the roles, what was tried, the notes and the gaps.

import { plural } from '@actorlog/io-interfaces/wording'
import { FILE_STEP } from '../facts/policy.ts'
import type { ApplicationReport } from './report.ts'
import {
  firedText,
  headlineOf,
  roleText,
  subjectRows,
  summaryOf,
  uncheckedLimits,
} from './report-text.ts'

/** More outputs are listed by their role, without the evidence. */
const EXPLAINED_MAX = 4

/** Texts with a common label. Users' text is not escaped here. */
export interface Section {
  readonly label: string
  readonly items: readonly string[]
}

/** Without the sections that are empty. */
export function passSummary(report: ApplicationReport): Section[] {
  const { findings, untried, unfollowed, totals = [] } = report
  const inputs = subjectRows(report).flatMap(([name, text]) => (name === 'inputs' ? text : []))
  const notes = findings.map((each) =>
    [each.isAccepted ? headlineOf(each) : summaryOf(each), each.remedy ?? []]
      .flat()
      .join('; remedy: '),
  )
  const gaps = [
    ...unfollowed.map(({ output, reason }) => `${output}, since ${reason}`),
    ...uncheckedLimits(report),
  ]
  return [
    { label: 'role', items: roleItems(report) },
    { label: 'checked', items: [...inputs, ...totals] },
    { label: 'tried', items: triedItems(report) },
    { label: 'note', items: notes },
    { label: 'not tried', items: untried },
    { label: 'not checked', items: gaps },
  ].filter(({ items }) => items.length > 0)
}

function roleItems({ roles }: ApplicationReport): string[] {
  if (roles.length <= EXPLAINED_MAX) return roles.map(roleText)
  return [...new Set(roles.map(({ role }) => role))].map((role) => {
    const own = roles.filter((each) => each.role === role)
    return `${role}: ${own.map(({ kind, name }) => `${kind} ${name}`).join(', ')}`
  })
}

function triedItems({ trials, faults }: ApplicationReport): string[] {
  const done = trials.filter(({ state }) => state === 'done')
  const steps = [...new Set(done.map(({ step }) => step))]
  if (steps.every((step) => step === FILE_STEP))
    return faults.map((each) => `${each.name}, ${firedText(each)}`)
  return [`${plural(done.length, 'trial')} in ${plural(steps.length, 'step')}: ${steps.join(', ')}`]
}
