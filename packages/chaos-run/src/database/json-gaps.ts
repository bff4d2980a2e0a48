// Names the columns whose JSON has fields without a rule, so that a pass does not claim those.

import type { Unfollowed } from '../facts/run-plan.ts'
import { firstOf } from '../facts/story.ts'
import { jsonOf } from '../tap/record-fields.ts'
import type { EndValues, FirstRows } from './end-values.ts'
import { asRecord, placeText } from './id-places.ts'
import { CELL_LENGTH_MAX } from './queries.ts'
import { type TableSurvey, tableName } from './survey.ts'

/** `ends` has the rules of the table, and `now` is its latest survey. */
export function jsonGaps(
  { survey, traces }: FirstRows,
  now: TableSurvey,
  ends: readonly EndValues[],
): Unfollowed[] {
  const { table } = survey
  const covered = new Set([
    // `own` takes any text, so it says nothing about the fields of a whole column.
    ...ends.flatMap(({ rule: { type, field } }) =>
      type === 'own' && table.columns.some(({ name }) => name === field.name) ? [] : field.name,
    ),
    ...traces.flatMap(({ place }) => (place.form === 'json' ? placeText(place) : [])),
    ...(table.excusedFields ?? []),
  ])
  const rows = [...survey.changedRows, ...now.changedRows]
  return table.columns.flatMap(({ name }, at) => {
    const output = `some fields of ${tableName(table)}.${name}`
    if (rows.some((cells) => isCutJson(cells[at] ?? ''))) {
      const length = CELL_LENGTH_MAX.toLocaleString('en-US')
      return { output, reason: `only the first ${length} characters of its JSON are read` }
    }
    const fields = new Set(rows.flatMap((cells) => uncovered(name, cells[at] ?? null, covered)))
    if (fields.size === 0) return []
    return { output, reason: `its JSON has too many or irregular keys (${firstOf([...fields])})` }
  })
}

function isCutJson(text: string): boolean {
  if (text.length < CELL_LENGTH_MAX || !/^\s*[[{]/.test(text)) return false
  return jsonOf(asRecord(text), 'value') === undefined
}

function uncovered(column: string, text: string | null, covered: ReadonlySet<string>): string[] {
  const open: [name: string, value: unknown][] = [[column, jsonOf(asRecord(text), 'value')]]
  const names: string[] = []
  for (const [name, value] of open) {
    if (value === null || value === undefined || covered.has(name)) continue
    if (typeof value !== 'object') names.push(name)
    else for (const [key, each] of Object.entries(value)) open.push([`${name}.${key}`, each])
  }
  return names
}
