// Compares the tables after the faults with what the run without faults has shown of them.

import { plural } from '@actorlog/io-interfaces/wording'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { disturbancesOf, isEnd } from '../facts/exposure.ts'
import { jobAdvice, whyUnfinished } from '../facts/job-interval.ts'
import { haveMetCrashes, whyUnheld } from '../facts/row-exposure.ts'
import type { UncheckedTable, Unfollowed } from '../facts/run-plan.ts'
import {
  type CheckedColumn,
  type ColumnRow,
  type GoneRow,
  oddText,
  type TableReview,
} from '../facts/tables.ts'
import { type Addend, addendsOf } from '../facts/totals.ts'
import { roleOption } from '../roles/declared.ts'
import { type DecidedOutput, rolesOf } from '../roles/roles.ts'
import { withSetAside } from '../roles/set-aside.ts'
import { awaitedTables, type Choice, idleTables } from './choice.ts'
import { type ColumnRule, differsOnlyInNewRows, expectedText } from './column-rules.ts'
import { deletionsOf } from './deleted-rows.ts'
import { type EndValues, endValuesOf, hidesPlaceholders, isFixed } from './end-values.ts'
import { unchecked } from './excuses.ts'
import { isInbox, tablesText, topicsAfter } from './findings.ts'
import { candidatesOf, type FoundStore } from './followed-tables.ts'
import { givenBy } from './given.ts'
import { jsonGaps } from './json-gaps.ts'
import type { OwnChanges } from './own-changes.ts'
import { type Survey, type Table, type TableSurvey, tableName } from './survey.ts'
import { waitingAtEnd } from './unfinished.ts'

/** What a rule lets through, so that a pass must name it. */
const GAPS: Partial<Record<ColumnRule['type'], string>> = {
  amount: 'doubled amounts',
  unknown: 'wrong values',
}

/** What the last read of a store has come to. */
interface Read {
  readonly problem: string | undefined
  readonly gone: readonly GoneRow[]
}

/** `survey` has the changes since the choice. */
export function reviewOf(
  choice: Choice,
  { tables }: Survey,
  own: OwnChanges,
  wholes: readonly ApplicationEvidence[],
  reads: ReadonlyMap<FoundStore, Read>,
): TableReview {
  const { findings, given, survey: earlier } = choice
  const { stores, totals } = findings
  const queues = new Set(findings.queues.map(({ survey }) => survey.table))
  const { inputs } = givenBy(wholes, [])
  const restarts = wholes.flatMap(({ history }) => disturbancesOf(history)).filter(isEnd).length
  const checked = [...stores.flatMap(({ sources }) => sources), ...totals].map((it) =>
    tableName(it.table),
  )
  const isKnown = (table: Table): boolean =>
    checked.includes(tableName(table)) ||
    (!queues.has(table) &&
      findings.unchecked.some(({ excuses }) => excuses.includes(tableName(table))))
  const deadLetters = wholes
    .flatMap(rolesOf)
    .filter(({ kind, role }) => kind !== 'topic' && role === 'dead-letters')
  let waiting = 0
  const late = tables.flatMap((each): UncheckedTable[] => {
    const { table, skipped, changed } = each
    if (isKnown(table)) return lateColumnsOf(each)
    if (skipped !== undefined) return [unchecked(table, skipped)]
    const letters = deadLetters.find(({ name }) => name === tableName(table))
    if (letters) return mayBeLateOutput(letters) ? [lateLetters(letters, wholes)] : []
    if (changed.length === 0) return lateColumnsOf(each)
    const traces = candidatesOf(each, inputs).map((it) => it.traces[0])
    const count = Math.max(0, ...traces.map((it) => it.count))
    if (queues.has(table) || (count > 0 && traces.some((it) => it.hasLostIds))) {
      waiting += count
      const reason = `it is emptied without faults, and has kept the rows of ${plural(count, 'input')}`
      return count === 0 ? [] : [unchecked(table, reason)]
    }
    const reason =
      'it first changed after the run without faults, so nothing shows what it must have'
    return count === 0 && own.explain(each, restarts)
      ? []
      : [{ ...unchecked(table, reason), advice: jobAdvice(wholes) }]
  })
  const idle = idleTables({ tables }, findings).filter(
    ({ table }) =>
      !isKnown(table) && !earlier.tables.some((it) => it.table === table && it.changed.length > 0),
  )
  const remarks = idle[0]
    ? [`${tablesText({ tables: idle })}, which no input has changed; ${jobAdvice(wholes, 2)}`]
    : []
  const broken = stores.filter((store) => reads.get(store)?.problem !== undefined)
  const sound = stores.filter((store) => !broken.includes(store))
  const nowOf = ({ table, skipped }: TableSurvey): TableSurvey | undefined =>
    tables.find((it) => it.table === table && it.skipped === skipped)
  const lost: TableReview['lost'][number][] = []
  const unread = broken.flatMap((store): UncheckedTable[] => {
    const { problem = '', gone = [] } = reads.get(store) ?? {}
    if (gone.length === 0) return store.sources.map(({ table }) => unchecked(table, problem))
    const deleted = deletionsOf(store, gone, inputs, wholes)
    // A sum may be the output of a row, and shows no id.
    const hasSums = totals.some((it) => store.sources.every(({ table }) => table !== it.table))
    if (!hasSums) lost.push({ store: store.name, rows: deleted.lost })
    const isCleaned = deleted.isCleanup && sound.length > 0
    if (isCleaned) remarks.push(`${store.name}, whose rows are deleted once they have their output`)
    else waiting += gone.length
    // A row may come and go between two reads, so a later table or topic must show what is missing here.
    return store.candidates.flatMap((each) => {
      if (isCleaned && isInbox(each, sound)) return []
      const topics = isCleaned ? topicsAfter(each, given) : []
      const advice = 'if those rows are meant to stay, they are lost: do not delete them'
      return { ...unchecked(each.survey.table, deleted.reason), topics, advice }
    })
  })
  const addends = withSetAside(wholes, addendsOf(wholes)).filter(({ state }) => state !== 'unknown')
  const summed = earlier.tables.filter(
    ({ table }) =>
      totals.some((it) => it.table === table) &&
      !stores.some(({ sources }) => sources.some((it) => it.table === table)),
  )
  const firsts = [
    ...sound.flatMap(({ name, candidates }) => candidates.map((it) => ({ ...it, store: name }))),
    ...summed.map((survey) => ({ survey, traces: [], store: '' })),
  ]
  const unseen: UncheckedTable[] = []
  const columns: CheckedColumn[] = []
  // No single row is compared with the inputs, since a sound application may refuse a transfer for lack of funds.
  const gaps = summed
    .map(({ table }) => totals.filter((it) => it.table === table))
    .flatMap((sums) => (sums.some((it) => it.measure) ? [] : sums))
    .map(
      ({ table, name }): Unfollowed => ({
        output: `wholly lost or doubled inputs in table ${tableName(table)}`,
        reason: `${name} stays the same either way`,
      }),
    )
  // A value that no row was seen to reach or leave may mark a job that runs in memory. Only time shows its output.
  const mayHideJobs = idle.length > 0 && restarts > 0 && !given.jobInterval
  const isRepeated = (input: Addend): boolean =>
    arrivalsOf(wholes, input).some((it) => it.length > 1)
  for (const first of firsts) {
    const [now, { table }] = [nowOf(first.survey), first.survey]
    if (now === undefined) {
      unseen.push(unchecked(table, 'its columns could not be read in the end'))
      continue
    }
    const ends = endValuesOf(first, totals, addends, now, isRepeated)
    gaps.push(...jsonGaps(first, now, ends))
    for (const each of ends) {
      const { rule, hasStages } = each
      const column = `${tableName(table)}.${rule.field.name}`
      const unheld = hasStages ? undefined : wholes[0] && whyUnheld(wholes[0], first.store)
      const rows = rowsOf(each, wholes, unheld !== undefined)
      if (unheld && restarts > 0 && hidesPlaceholders(rule))
        gaps.push({ output: `a stuck placeholder in ${column}`, reason: unheld })
      const isNew = differsOnlyInNewRows(rule, first.survey, now)
      const why = rows[0] || isNew ? undefined : whyBroken(each, now)
      const [expected, gap] = [expectedText(rule), GAPS[isNew ? 'unknown' : rule.type]]
      waiting +=
        (rows[0] ? rows : each.rows).filter(({ odd }) => odd).length || Number(why !== undefined)
      if (mayHideJobs && rows[0] && isFixed(rule) && !hasStages) waiting += 1
      if (rows[0])
        columns.push({
          store: first.store,
          table: tableName(table),
          column,
          expected,
          hasStages,
          rows,
        })
      if (why) unseen.push(unchecked(table, why, `.${rule.field.name}`))
      if (gap)
        gaps.push({
          output: `${gap} in ${column}`,
          reason: 'no field of the inputs tells the right value',
        })
    }
  }
  // A column that breaks its rule has a check of its own.
  const slow = (columns.some(({ rows }) => rows.some(({ odd }) => odd)) ? [] : sound)
    .flatMap(({ candidates }) => candidates)
    .flatMap((first): UncheckedTable[] => {
      const [sign] = waitingAtEnd(first, nowOf(first.survey) ?? first.survey)
      if (sign === undefined) return []
      const [reason, advice] = whyUnfinished(sign, given)
      const output = `what follows table ${tableName(first.survey.table)}`
      return [{ output, reason, advice: advice.trim(), excuses: [] }]
    })
  const untraced = slow[0] ? slow : [...late, ...stillEmpty(awaitedTables(idle, choice), wholes)]
  return {
    unchecked: [...untraced, ...unread, ...unseen],
    columns: columns[0] && columns,
    problems: broken.map((store) => `${store.name} is not checked: ${reads.get(store)?.problem}`),
    gaps,
    remarks,
    lost,
    waiting,
  }
}

/** One entry for all, since a schema may have many. The rows of a prompt outbox may have shown only during a fault. */
function stillEmpty(
  awaited: readonly TableSurvey[],
  wholes: readonly ApplicationEvidence[],
): UncheckedTable[] {
  const written = wholes[0]?.logs.tables.flatMap(({ name, rows }) => (rows[0] ? name : [])) ?? []
  const tables = awaited.filter(({ table }) => !written.includes(tableName(table)))
  if (tables.length === 0) return []
  return [
    {
      output: `what may yet reach ${tablesText({ tables })}`,
      reason: 'no row has come so far',
      advice: jobAdvice(wholes, 2),
      excuses: tables.map(({ table }) => tableName(table)),
    },
  ]
}

/** A slow job that first writes during a fault looks the same as a letter for a write that has succeeded after all. */
function mayBeLateOutput({ isDeclared, letters }: DecidedOutput): boolean {
  const inputs = letters.flatMap((each) => each.inputs)
  return !isDeclared && inputs.length > 0 && inputs.every(({ results }) => results.length > 0)
}

function lateLetters(
  { kind, name }: DecidedOutput,
  wholes: readonly ApplicationEvidence[],
): UncheckedTable {
  return {
    output: `${kind} ${name}`,
    reason: `it first changed under faults, and each of its inputs has its result too; if it holds dead letters, add: ${roleOption(name, 'dead-letters')}`,
    advice: jobAdvice(wholes, 2),
    excuses: [],
  }
}

function lateColumnsOf({ table, lateColumns = [] }: TableSurvey): UncheckedTable[] {
  const reason = 'no document has that field without faults, and under faults some end with it'
  return lateColumns.map((name) => unchecked(table, reason, `.${name}`))
}

/** The rows with inputs. Where no call was held, a value that only rows at crashes share may be a placeholder. */
function rowsOf(
  { rows, shared }: EndValues,
  wholes: readonly ApplicationEvidence[],
  isUnheld: boolean,
): ColumnRow[] {
  const timed = (some: EndValues['rows']): ColumnRow[] =>
    some.flatMap(({ input, ...row }) =>
      input
        ? { ...row, input, atMs: row.odd ? arrivalsOf(wholes, input).flat()[0] : undefined }
        : [],
    )
  if (!isUnheld || !shared) return timed(rows)
  const marked = timed(rows.map((it) => (shared.ids.has(it.id) ? { ...it, odd: shared.odd } : it)))
  return wholes.some((it) => haveMetCrashes(it, marked)) ? marked : timed(rows)
}

/** How a column of a table without test ids breaks its rule. */
function whyBroken({ rule, rows }: EndValues, { changed }: TableSurvey): string | undefined {
  if (rule.type === 'unchanged' && changed.includes(rule.field.name))
    return 'without faults it ends as it began, and under faults it has not'
  const odd = rows.filter((it) => it.odd)
  return (
    odd[0] &&
    `it is ${oddText(odd)} in ${plural(odd.length, 'row')}, and ${expectedText(rule)} without faults; no test id ties those rows to a fault`
  )
}

/** For each application, the times at which it has got an input. */
function arrivalsOf(wholes: readonly ApplicationEvidence[], { name, located }: Addend): number[][] {
  const offset = located?.record.offset ?? 0
  return wholes.map(({ history }) => {
    const arrivals = located
      ? history.readsOf(located)?.fetches.filter(({ from, to }) => from <= offset && offset < to)
      : history.http.accepted.filter(({ id }) => id === name)
    return arrivals?.map(({ atMs }) => atMs) ?? []
  })
}
