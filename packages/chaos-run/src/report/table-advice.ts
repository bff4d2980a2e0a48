// Tells how to leave a table out of the checks, where what a finding has seen in that table may be meant.

import type { Plan } from '@actorlog/chaos/plan'
import type { ApplicationFinding, HarnessResults } from '../checks/finding.ts'
import { ANY_COUNT } from '../database/excuses.ts'
import { outputTopics } from '../facts/backlog.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { tableOf } from '../facts/tables.ts'
import { totalName } from '../facts/totals.ts'
import { damageOf } from './finding-groups.ts'

/** The finding with its table, if it has one, and with the `--ignore-table` that fits it. */
export function withTable(
  { plan }: ApplicationEvidence,
  { tables }: HarnessResults,
  finding: ApplicationFinding,
): ApplicationFinding {
  const table = tableOf(plan, finding.to?.[0])
  if (table === undefined) return finding
  const { ignoreTables: _, ...rest } = { ...finding, table: table.name }
  const advice = adviceOf(plan, finding, table)
  if (tables === undefined || advice === undefined) return rest
  const excuse = `if that is meant, ${advice.effect}: add ${tables.optionFor(advice.names)}`
  return { ...rest, ignoreTables: advice.names, excuse }
}

/**
 * A table may be meant to get a row for each delivery, and a column to differ after a retry. A loss gets no such
 * advice, and no advice leaves the run without any output to check.
 */
function adviceOf(
  plan: Plan,
  finding: ApplicationFinding,
  { name, excuses = [] }: NonNullable<ReturnType<typeof tableOf>>,
): { readonly effect: string; readonly names: readonly string[] } | undefined {
  if (finding.cause === 'unfinished' && finding.ignoreTables !== undefined)
    return { effect: 'ignore this column', names: finding.ignoreTables }
  if (damageOf(finding) !== 'doubled' && finding.check !== 'event-repeated') return undefined
  const [output] = finding.to ?? []
  const outputs = [...outputTopics(plan), ...(plan.totals ?? []).map((_, at) => totalName(at))]
  const isWhole = excuses.join(', ') === name
  const isLeft = (each: string): boolean =>
    each !== output && !(isWhole && tableOf(plan, each)?.name === name)
  if (outputs.some(isLeft))
    return { effect: `ignore this ${isWhole ? 'table' : 'column'}`, names: excuses }
  if (!plan.stores?.some((each) => each.name === output)) return undefined
  return {
    effect: 'check only that each input has a row',
    names: excuses.map((each) => each + ANY_COUNT),
  }
}
