// Finds the rows that wait for a worker: some rows of their table have moved on from a value that they still have.

import { plural } from '@actorlog/io-interfaces/wording'
import { valueText } from './column-rules.ts'
import { endValuesOf } from './end-values.ts'
import type { Given } from './findings.ts'
import type { Candidate } from './followed-tables.ts'
import { idAt } from './id-places.ts'
import { areTimes, type Cells, type TableSurvey, tableName } from './survey.ts'

/** Before the faults. A row may have moved on before any look, from its default or from having no time. */
export function waitingAtPlan({ survey, traces }: Candidate, { addends }: Given): string[] {
  const rows = traces.flatMap((it) => it.rows.flat())
  const left = valuesLeft({ survey, traces }, survey.formerRows, rows)
  const rules = endValuesOf({ survey, traces }, [], addends[0] ?? []).map(({ rule }) => rule)
  return waiting(survey, rows, (at) => {
    const values = rows.map((cells) => cells[at] ?? null)
    const { initial = null, name } = survey.table.columns[at] ?? {}
    const type = rules.find(({ field }) => field.name === name)?.type
    const isMark =
      initial === null
        ? type !== 'copy' && areTimes(values.flatMap((it) => it ?? []))
        : type === 'values'
    return [...left(at), ...(isMark && new Set(values).size > 1 ? [initial] : [])]
  })
}

/** After the faults. Only the first rows count as having moved on, since those had seemed to be finished. */
export function waitingAtEnd(first: Candidate, now: TableSurvey): string[] {
  return waiting(now, now.rows, valuesLeft(first, first.survey.rows, now.rows))
}

/** For each column, the values of `before` that the rows with the same id no longer have. */
function valuesLeft(
  { survey: { table }, traces: [{ place }] }: Candidate,
  before: readonly Cells[],
  after: readonly Cells[],
): (at: number) => (string | null)[] {
  const idOf = (cells: Cells): unknown => idAt(place, cells[table.columns.indexOf(place.column)])
  const byId = new Map<unknown, Cells[]>()
  for (const cells of after) byId.set(idOf(cells), [...(byId.get(idOf(cells)) ?? []), cells])
  return (at) =>
    before
      .filter((cells) => byId.get(idOf(cells))?.every((it) => it[at] !== cells[at]))
      .map((cells) => cells[at] ?? null)
      .filter((value) => value === null || !areTimes([value]))
}

function waiting(
  { table }: TableSurvey,
  rows: readonly Cells[],
  leftIn: (at: number) => readonly (string | null)[],
): string[] {
  return table.columns.flatMap(({ name }, at) => {
    const left = new Set(leftIn(at))
    const values = rows.map((cells) => cells[at] ?? null).filter((it) => left.has(it))
    return values.length === 0
      ? []
      : `${tableName(table)}.${name} is still ${valueText(values[0] ?? null)} in ${plural(values.length, 'row')}, and other rows have moved on from that`
  })
}
