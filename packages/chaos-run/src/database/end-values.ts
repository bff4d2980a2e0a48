// Compares the rows of the checked tables with the rules of their columns.

import type { ColumnRow } from '../facts/tables.ts'
import type { Addend } from '../facts/totals.ts'
import { fieldOf, pathsOf } from '../tap/record-fields.ts'
import {
  allows,
  type ColumnRule,
  fieldsOf,
  ruleOf,
  type TableRow,
  type Value,
  valueText,
} from './column-rules.ts'
import type { FoundTotal } from './found-totals.ts'
import { placeText, rowsById, type Trace } from './id-places.ts'
import type { Cells, TableSurvey } from './survey.ts'

/** A checked table in the run without faults. Without `traces`, its rows are not tied to inputs. */
export interface FirstRows {
  readonly survey: TableSurvey
  readonly traces: readonly Trace[]
}

/** A column with its rule, and what it has now for each id. */
export interface EndValues {
  readonly rule: ColumnRule
  readonly hasStages: boolean
  /** In a column with a value for each input: the only value that several inputs share. */
  readonly shared: { readonly odd: string; readonly ids: ReadonlySet<string> } | undefined
  readonly rows: readonly (Omit<ColumnRow, 'input'> & { readonly input: Addend | undefined })[]
}

/** One for each field of a table but that of the id. `now` is a later survey of the table. */
export function endValuesOf(
  { survey, traces }: FirstRows,
  totals: readonly FoundTotal[],
  addends: readonly Addend[],
  now: TableSurvey = survey,
  isRepeated: (input: Addend) => boolean = () => false,
): EndValues[] {
  const tied = (all: readonly Cells[]): TableRow[] =>
    traces.flatMap(({ inputs, by, place }) => {
      const own = addends.filter(({ source }) => source === inputs.name)
      const byId = new Map(own.map((it) => [fieldOf(it.text, by) ?? '', it]))
      const found = rowsById(all, survey.table, place, new Set(byId.keys()))
      return [...byId].flatMap(
        ([id, input]) => found.get(id)?.map((cells) => ({ cells, id, input })) ?? [],
      )
    })
  const hasIds = tied(survey.rows).length > 0
  const rowsIn = ({ rows, changedRows }: TableSurvey): TableRow[] =>
    hasIds ? tied(rows) : changedRows.map((cells, at) => ({ cells, id: String(at) }))
  const isFirst = ({ id }: TableRow): boolean => traces.some((it) => it.firstLooks.has(id))
  const first = rowsIn(survey).filter((it) => !hasIds || isFirst(it))
  const [rows, former] = [rowsIn(now), tied(now.formerRows)]
  const paths = [...new Set(rows.flatMap(({ input }) => pathsOf(input?.text)))]
  const firstNow = rows.filter(isFirst)
  const hasUnrepeated = firstNow.some(({ input }) => input && !isRepeated(input))
  return fieldsOf(survey, first, rows)
    .filter(({ name }) => traces.every(({ place }) => placeText(place) !== name))
    .map((field) => {
      const planned = ruleOf(field, survey, first, paths, totals)
      const early = new Set([...planned.values, ...survey.formerRows.map(field.valueIn)])
      // A job with a long timer has come to the first inputs only after the plan.
      const isLate =
        isFixed(planned) &&
        hasUnrepeated &&
        firstNow.every(({ cells }) => !early.has(field.valueIn(cells)))
      return compared(
        isLate ? ruleOf(field, survey, firstNow, paths, totals) : planned,
        rows,
        former,
      )
    })
}

/** Whether it is one certain value, which the application might yet change. */
export function isFixed({ type, values }: ColumnRule): boolean {
  return type === 'values' && values.size === 1
}

function compared(
  rule: ColumnRule,
  now: readonly TableRow[],
  former: readonly TableRow[],
): EndValues {
  const [ends, before] = [now, former].map((rows) => {
    const byId = new Map<string, Set<Value>>()
    for (const { id, cells } of rows)
      byId.set(id, new Set(byId.get(id)).add(rule.field.valueIn(cells)))
    return byId
  })
  const all = [...new Map(now.map(({ id, input }) => [id, input]))].map(([id, input]) => {
    const values = [...(ends?.get(id) ?? [])]
    return {
      id,
      input,
      values,
      left: [...(before?.get(id) ?? [])].filter((it) => !values.includes(it)),
    }
  })
  const finished = all.filter(
    ({ input, values, left }) => left.length > 0 && values.every((it) => allows(rule, it, input)),
  )
  // Among many values, one row may end where another has passed by chance. Most rows pass through a placeholder.
  const isCommon = (value: Value): boolean =>
    rule.type !== 'time' &&
    !rule.values.has(value) &&
    finished.filter(({ left }) => left.includes(value)).length > Math.max(1, finished.length / 2)
  const stages = new Set(
    finished.flatMap(({ input, left }) =>
      left.filter((it) => !allows(rule, it, input) || isCommon(it)),
    ),
  )
  const rows = all.map(({ id, input, values, left }): EndValues['rows'][number] => {
    const odd = values.find((it) => !allows(rule, it, input, stages))
    if (odd === undefined) return { id, input }
    // A copy that is merely different may follow from a rule that no first input has met, such as a discount.
    const times = Number(odd) / Number(input && rule.sources[0]?.(input))
    const isSpoilt =
      (Number.isInteger(times) && times > 1) || left.some((it) => allows(rule, it, input))
    const proof = stages.has(odd) ? 'stage' : rule.type === 'copy' && isSpoilt ? 'copy' : undefined
    return { id, input, odd: valueText(odd), proof }
  })
  return { rule, rows, hasStages: stages.size > 0, shared: sharedIn(rule, now) }
}

/** Whether a placeholder that was never seen would pass for a value of this column. */
export function hidesPlaceholders({ type, field }: ColumnRule): boolean {
  return type === 'own' && !field.isGenerated && !field.isKey && field.type !== 'number'
}

function sharedIn(rule: ColumnRule, rows: readonly TableRow[]): EndValues['shared'] {
  if (!hidesPlaceholders(rule)) return undefined
  const ids = new Map<Value, Set<string>>()
  for (const { id, cells } of rows) {
    const value = rule.field.valueIn(cells)
    ids.set(value, (ids.get(value) ?? new Set<string>()).add(id))
  }
  const [only, other] = [...ids].filter(([, { size }]) => size > 1)
  return only && !other ? { odd: valueText(only[0]), ids: only[1] } : undefined
}
