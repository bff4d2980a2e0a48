// Decides which tables are followed by their ids, and how many rows each input must have in them.

import type { Where } from '@actorlog/chaos/plan'
import { fieldOf, pathsOf } from '../tap/record-fields.ts'
import { type Inputs, placeText, type Trace, traceOf } from './id-places.ts'
import { combinedQuery, type IdSource, idsQuery, type RowCount } from './queries.ts'
import { type Cells, isClock, type TableSurvey, tableName } from './survey.ts'

/** Times that differ by this much are data, such as the due dates of instalments. */
const APART_MS = 600_000

/** One or several tables whose ids are compared with the inputs. */
export interface FoundStore {
  /** `table invoices (order_id)`. */
  readonly name: string
  readonly query: string
  readonly sources: readonly IdSource[]
  /** The same tables, as the run without faults has shown them. */
  readonly candidates: readonly Candidate[]
  /** What is expected of it: `2 rows for each input`. */
  readonly rule: string
  /** The inputs that have rows, if not all do. */
  readonly where?: Where
}

/** What becomes of the tables in which ids were seen. */
export interface FollowedTables {
  readonly stores: readonly FoundStore[]
  /** The places with ids that are in no store, each with the reason as a clause. */
  readonly others: readonly (Candidate & { readonly reason: string })[]
  /** The inputs of which each record has a row in a followed table. */
  readonly complete: ReadonlySet<Inputs>
}

/** One place of one table, with the inputs whose ids are there. */
export interface Candidate {
  readonly survey: TableSurvey
  readonly traces: readonly [Trace, ...Trace[]]
}

/** Each table that has ids is in a store, or among the others. */
export function followedTables(
  surveys: readonly TableSurvey[],
  inputs: readonly Inputs[],
): FollowedTables {
  const all = surveys.flatMap((survey) => candidatesOf(survey, inputs))
  const whyNot = (each: Candidate): string | undefined => {
    if (each.traces.some((it) => it.hasLostIds)) return 'its ids are deleted or overwritten again'
    const isUncountable =
      each.traces[0].place.form === 'within' &&
      !each.survey.table.isUncounted &&
      rowsOf(each).some(({ length }) => length > 1)
    return isUncountable ? 'an input has several rows, with its id inside other text' : undefined
  }
  const usable = all.filter((each) => whyNot(each) === undefined)
  const whole = usable.filter(({ traces }) => traces.every(isWhole))
  const filtered = usable.flatMap((each) => {
    const where = whole.includes(each) ? undefined : whereOf(each)
    return where === undefined ? [] : [{ each, where }]
  })
  const partial = usable.filter((it) => !whole.includes(it) && !filtered.some((f) => f.each === it))
  const shared = inputs.flatMap((each) => alternativesOf(partial, each))
  const rest = partial.filter((each) => !shared.some((group) => group.includes(each)))
  // An input that no other table has must not pass unchecked: following its table shows what is missing.
  const others = [...whole, ...filtered.map(({ each }) => each), ...shared.flat()]
  const isLastResort = ({ traces }: Candidate): boolean =>
    traces.some(
      (own) =>
        2 * own.count > own.rows.length &&
        !others.some((it) => it.traces.some(({ inputs }) => inputs === own.inputs)),
    )
  const alone = [...whole, ...rest.filter(isLastResort)]
  const followed = [...others, ...alone]
  return {
    stores: [
      ...alone.map((each) => storeOf(each)),
      ...filtered.map(({ each, where }) => storeOf(each, where)),
      ...shared.flatMap(combined),
    ],
    others: all
      .filter((each) => !followed.includes(each))
      .map((each) => {
        const { count, rows } = each.traces.find((it) => !isWhole(it)) ?? each.traces[0]
        const reason = whyNot(each) ?? `only ${count} of ${rows.length} inputs have a row there`
        return { ...each, reason }
      }),
    complete: new Set(inputs.filter((each) => isComplete(followed, each))),
  }
}

function sourceOf(each: Candidate): IdSource {
  const { table, cursor } = each.survey
  const seen = rowCountOf(each)
  const count: RowCount =
    table.isUncounted && seen.type === 'exactly' ? { type: 'at-least-one' } : seen
  return { table, cursor, place: each.traces[0].place, count }
}

function isWhole({ count, rows }: Trace): boolean {
  return count === rows.length
}

function isOneDatabase(candidates: readonly Candidate[]): boolean {
  return new Set(candidates.map(({ survey }) => survey.table.database)).size === 1
}

function isComplete(candidates: readonly Candidate[], inputs: Inputs): boolean {
  const own = candidates.flatMap(({ traces }) => traces.filter((it) => it.inputs === inputs))
  return inputs.texts.every((_, at) => own.some(({ rows }) => rows[at]?.[0] !== undefined))
}

/** The places of a table that have or had ids of these inputs. */
export function candidatesOf(survey: TableSurvey, inputs: readonly Inputs[]): Candidate[] {
  const byPlace = new Map<string, Candidate['traces']>()
  for (const trace of inputs.flatMap((each) => traceOf(survey, each) ?? [])) {
    const key = JSON.stringify(trace.place)
    byPlace.set(key, [trace, ...(byPlace.get(key) ?? [])])
  }
  return [...byPlace.values()].map((traces) => ({ survey, traces }))
}

/** The rows of each input that has any. */
function rowsOf({ traces }: Candidate): (readonly Cells[])[] {
  return traces.flatMap(({ rows }) => rows.filter(({ length }) => length > 0))
}

/** How many inputs have several rows that are all alike, but for a unique key and the times of their writing. */
export function doubledCount(candidate: Candidate): number {
  const [{ survey }, groups] = [candidate, rowsOf(candidate)]
  const isOwn = survey.table.columns.map(({ name, isGenerated, isKey }, at) => {
    const valuesIn = (rows: readonly Cells[]): string[] => rows.map((it) => it[at] ?? '')
    if (isGenerated) return true
    if (isClock(survey, name)) return !groups.map(valuesIn).some(areFarApart)
    // A reference to a new row shows nothing: work that is done twice makes that row twice too.
    if (survey.oldReferences?.includes(name)) return false
    // The application may have generated such a key, in any form, so it does not show that two rows differ.
    return isKey && new Set(valuesIn(survey.rows)).size === survey.rows.length
  })
  const textOf = (cells: Cells): string => JSON.stringify(cells.filter((_, at) => !isOwn[at]))
  return groups.filter((own) => own.length > 1 && new Set(own.map(textOf)).size === 1).length
}

function areFarApart(times: readonly string[]): boolean {
  const [first = 0, ...others] = times
    .filter(Boolean)
    .map((it) => (/^\d{10}(\.|$)/.test(it) ? 1000 * Number(it) : Number(it) || Date.parse(it)))
  return others.some((it) => Math.abs(it - first) >= APART_MS)
}

function rowCountOf(candidate: Candidate): RowCount {
  // Doubles must not become the norm, or the inputs with one row would count as lost.
  if (doubledCount(candidate) > 0) return { type: 'at-least-one' }
  const groups = rowsOf(candidate)
  const sizes = groups.map(({ length }) => length)
  const [rows = 1] = sizes
  if (sizes.every((size) => size === rows)) return { type: 'exactly', rows }
  // A value that is new in every row, such as a random id, would differ in a repeated row too.
  const column = candidate.survey.table.columns.find(({ type, isGenerated }, at) => {
    const differs = (own: readonly Cells[]): boolean =>
      new Set(own.map((cells) => cells[at])).size === own.length
    const isPlain = (type === 'text' || type === 'number') && !isGenerated
    return isPlain && groups.every(differs) && !differs(groups.flat())
  })
  return column === undefined ? { type: 'at-least-one' } : { type: 'one-for-each', column }
}

/** The condition on one field, such as the type of a record, that selects just the inputs with rows. */
function whereOf({ traces: [{ inputs, rows }, other] }: Candidate): Where | undefined {
  if (other !== undefined || inputs.by !== undefined) return undefined
  for (const path of new Set(inputs.texts.flatMap(pathsOf))) {
    const values = inputs.texts.map((text) => fieldOf(text, path))
    const kept = new Set(values.filter((_, at) => rows[at]?.[0] !== undefined))
    const isSelected = values.every((it, at) => kept.has(it) === (rows[at]?.[0] !== undefined))
    if (isSelected && !kept.has(undefined) && 2 * new Set(values).size <= values.length)
      return { [path]: [...kept].flatMap((it) => it ?? []) }
  }
  return undefined
}

/** Tables that share the inputs among them, such as those of accepted and of rejected orders. */
function alternativesOf(partial: readonly Candidate[], inputs: Inputs): Candidate[][] {
  const own = partial.filter(({ traces }) => traces.every((it) => it.inputs === inputs))
  const count = own.reduce((sum, { traces }) => sum + traces[0].count, 0)
  return count === inputs.texts.length && isComplete(own, inputs) && isOneDatabase(own) ? [own] : []
}

function labelOf({ table, place }: IdSource): string {
  return `${tableName(table)} (${placeText(place)})`
}

function storeOf(candidate: Candidate, where?: Where): FoundStore {
  const source = sourceOf(candidate)
  const conditions = Object.entries(where ?? {}).map(
    ([path, values]) => ` whose ${path} is ${[values].flat().join(' or ')}`,
  )
  return {
    name: `table ${labelOf(source)}`,
    query: idsQuery(source),
    sources: [source],
    candidates: [candidate],
    rule: `${countText(source.count)} for each input${conditions.join('')}`,
    ...(where && { where }),
  }
}

function combined(candidates: readonly Candidate[]): FoundStore[] {
  const sources = candidates.map(sourceOf)
  const [first, ...others] = sources
  if (first === undefined) return []
  const rule = `${sources.map(({ count }) => countText(count)).join(' or ')} for each input`
  const query = combinedQuery([first, ...others])
  return [{ name: `tables ${sources.map(labelOf).join(' or ')}`, query, sources, candidates, rule }]
}

function countText(count: RowCount): string {
  if (count.type === 'exactly') return count.rows === 1 ? '1 row' : `${count.rows} rows`
  return count.type === 'at-least-one' ? 'at least 1 row' : `at most 1 row per ${count.column.name}`
}
