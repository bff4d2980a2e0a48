// What a run knows of the tables that it has found in a database, beyond their stores and totals.

import type { Plan, TablePlan } from '@actorlog/chaos/plan'
import type { ApplicationEvidence } from './evidence.ts'
import type { UncheckedTable, Unfollowed } from './run-plan.ts'
import { type Addend, totalName } from './totals.ts'

/** What a column has for one input. */
export interface ColumnRow {
  readonly input: Addend
  readonly id: string
  /** When the input was requested, or first fetched. */
  readonly atMs?: number | undefined
  /** Its value, if that breaks the rule of the column. */
  readonly odd?: string
  /** Why that is no result. `stage`: finished rows had it on their way. `copy`: it was multiplied or overwritten. */
  readonly proof?: 'stage' | 'copy' | undefined
}

/** A column of a table with test ids, or a field of its JSON, as it is now. */
export interface CheckedColumn {
  readonly store: string
  readonly table: string
  /** `payments.status`. */
  readonly column: string
  /** `"PAID"`. */
  readonly expected: string
  /** Rows were seen to have other values for a while. */
  readonly hasStages: boolean
  readonly rows: readonly ColumnRow[]
}

/** An id that a store has had, and no longer has. Each time is that of a read. */
export interface GoneRow {
  readonly id: string
  /** It was written between these times. */
  readonly absentMs: number
  readonly seenMs: number
  /** It was still there when the application, after this time, had written a row to the store. */
  readonly keptMs: number
  readonly goneMs: number
}

/** What the tables show after the faults. */
export interface TableReview {
  /** Besides those of the plan. */
  readonly unchecked: readonly UncheckedTable[]
  /** Undefined if no column is checked. */
  readonly columns: readonly CheckedColumn[] | undefined
  /** What a pass does not cover in the tables that are checked. */
  readonly gaps: readonly Unfollowed[]
  /** The words of a pass about the tables that no input has changed, and those that are cleaned up. */
  readonly remarks: readonly string[]
  /** The rows that went at a restart, without any output. */
  readonly lost: readonly { readonly store: string; readonly rows: readonly GoneRow[] }[]
  /** What the logs of the stores that were not read say. `unchecked` has those of them that matter. */
  readonly problems: readonly string[]
  /** How many rows the application may yet finish or remove. */
  readonly waiting: number
}

/** One look, while the application works on its first inputs. */
export interface TablesLook {
  /** A table has changed since the look before, and not by a timer. */
  readonly hasWorked: boolean
  /** Those of the tables that have test ids. */
  readonly rows: number
  /** `inputs`: each has shown. `all`: and no table or column is left that a slower worker might yet change. */
  readonly shown: 'nothing' | 'some' | 'inputs' | 'all'
}

/** What the checks get. */
export interface TableResults extends Omit<TableReview, 'waiting' | 'gaps'> {
  /** The application has had `heal.within` to finish its rows, and has not. */
  readonly isOverdue: boolean
  /** The arguments that excuse these names. */
  optionFor(names: readonly string[]): string
}

/** The odd values of these rows: `"2" or "3"`. */
export function oddText(rows: readonly Pick<ColumnRow, 'odd'>[]): string {
  const [first, second, third] = new Set(rows.flatMap(({ odd }) => odd ?? []))
  return [first, second, third && 'other values'].filter(Boolean).join(' or ')
}

/** The names that these tables need, each once. */
export function excusesOf(tables: readonly UncheckedTable[]): string[] {
  return [...new Set(tables.flatMap(({ excuses }) => excuses))]
}

/** A line for each table, and one with all options. */
export function uncheckedLines(
  tables: readonly UncheckedTable[],
  optionFor: TableResults['optionFor'],
): string[] {
  const names = excusesOf(tables)
  return [
    ...tables.map(({ output, reason }) => `${output} is not checked: ${reason}`),
    ...new Set(tables.flatMap(({ advice }) => (advice ? `  ${advice}` : []))),
    ...(names[0]
      ? [`  if a loss or a double there does not matter, add: ${optionFor(names)}`]
      : []),
  ]
}

/** The found stores whose last read had no result. */
export function unreadStores({ plan, logs }: ApplicationEvidence): UncheckedTable[] {
  return (plan.stores ?? []).flatMap(({ name, table }) => {
    const reason = logs.ofTopic(name)[0]?.problem?.replace(`${name} is not checked: `, '')
    return table && reason ? { output: name, reason, excuses: table.excuses ?? [] } : []
  })
}

/** The table of a store or a total, if it was found in a database. */
export function tableOf(
  { stores, totals }: Plan,
  output: string | undefined,
): TablePlan | undefined {
  return (
    stores?.find((it) => it.name === output) ?? totals?.find((_, at) => totalName(at) === output)
  )?.table
}

/** Whether violations in these outputs end the faults. One in a table may be meant, so the other tables go on. */
export function endsFaults(plan: Plan, outputs: readonly (string | undefined)[]): boolean {
  const violated = outputs.map((each) => tableOf(plan, each)?.name)
  const all = [...(plan.stores ?? []), ...(plan.totals ?? [])].flatMap((it) => it.table?.name ?? [])
  return (
    violated.includes(undefined) || (all.length > 0 && all.every((it) => violated.includes(it)))
  )
}
