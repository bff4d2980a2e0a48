// What is checked, once the application has finished its first inputs; and how the plan says that.

import type { ApplicationEvidence } from '../facts/evidence.ts'
import { whyUnfinished } from '../facts/job-interval.ts'
import type { TablesLook } from '../facts/tables.ts'
import { type ColumnRule, expectedText } from './column-rules.ts'
import { endValuesOf, isFixed } from './end-values.ts'
import { type DatabaseFindings, findingsIn, type Given, tablesText } from './findings.ts'
import type { FoundStore } from './followed-tables.ts'
import { INPUTS_MIN } from './found-totals.ts'
import { givenBy } from './given.ts'
import type { OwnChanges } from './own-changes.ts'
import { type Survey, type TableSurvey, tableName } from './survey.ts'
import { waitingAtPlan } from './unfinished.ts'

/** The checks of a run, and what they were chosen by. */
export interface Choice {
  readonly survey: Survey
  readonly given: Given
  readonly findings: DatabaseFindings
  /** The names of the inputs that the tables have. */
  readonly inputs: ReadonlySet<string>
  /** The tables that only a timer changes. */
  readonly timed: readonly string[]
  /** The job of `--job-interval` has written to a table. */
  readonly hasSeenJob?: boolean
}

/** How far a look shows the application to have come. */
export function lookOf(
  { tables }: Survey,
  findings: DatabaseFindings,
  given: Given,
): Omit<TablesLook, 'hasWorked'> {
  const { stores, totals, traced, unchecked, isComplete } = findings
  const rows = tables.reduce((sum, it) => sum + (traced.has(it.table) ? it.rows.length : 0), 0)
  if (!isComplete) return { rows, shown: traced.size + totals.length > 0 ? 'some' : 'nothing' }
  // A worker may yet fill a table that is untouched so far, or change a status.
  const mayGoOn =
    unchecked.length > 0 ||
    idleTables({ tables }, findings).length > 0 ||
    stores.flatMap((it) => listedRules(it, given)).some(isFixed)
  return { rows, shown: mayGoOn ? 'inputs' : 'all' }
}

/** The tables that no input has changed so far. */
export function idleTables(
  { tables }: Pick<Survey, 'tables'>,
  { traced }: DatabaseFindings,
): TableSurvey[] {
  return tables.filter(({ table, changed }) => changed.length === 0 && !traced.has(table))
}

/**
 * Those idle tables that need an excuse. A job in memory leaves no sign until it writes, so an empty table may be its
 * output. A table with rows has another reason to exist, and a job that was seen at work has shown its output.
 */
export function awaitedTables(idle: readonly TableSurvey[], { hasSeenJob }: Choice): TableSurvey[] {
  return hasSeenJob ? [] : idle.filter(({ sums, formerRows }) => sums?.rows === 0 && !formerRows[0])
}

/** For rows that wait beside an idle table, which may be going to get their output. */
export function whyWaiting({ survey, findings, given }: Choice): string[] | undefined {
  const tables = idleTables(survey, findings)
  const [sign] = findings.stores
    .flatMap(({ candidates }) => candidates)
    .flatMap((it) => waitingAtPlan(it, given))
  const idle = `no input has changed ${tablesText({ tables })} yet`
  return sign && tables[0] ? whyUnfinished(`${sign}; ${idle}`, {}) : undefined
}

/** The rules that list their values, without those of JSON that has just what all inputs have. */
function listedRules({ candidates }: FoundStore, { addends }: Given): ColumnRule[] {
  return candidates
    .flatMap((it) => endValuesOf(it, [], addends[0] ?? []).map(({ rule }) => rule))
    .filter(
      ({ type, field, sources }) => type === 'values' && !(sources[0] && field.name.includes('.')),
    )
}

/** `before` has, for each start, the names of the inputs up to then. */
export function choiceOf(
  survey: Survey,
  own: OwnChanges,
  wholes: readonly ApplicationEvidence[],
  before: readonly ReadonlySet<string>[],
): Choice {
  const untimed = own.withoutTimers(survey)
  const timed = survey.tables
    .filter(({ changed }, at) => changed.length > 0 && untimed.tables[at]?.changed.length === 0)
    .map(({ table }) => tableName(table))
  const choiceBy = (given: Given): Choice => {
    const inputs = new Set(given.addends[0]?.map(({ name }) => name))
    return { survey, given, timed, inputs, findings: findingsIn(untimed, given) }
  }
  const all = choiceBy(givenBy(wholes, before))
  if (all.findings.isComplete) return all
  // The last inputs may wait in a batch that is not full.
  const committed = choiceBy(givenBy(wholes, before, ({ state }) => state !== 'uncommitted'))
  return committed.findings.isComplete && committed.inputs.size >= INPUTS_MIN ? committed : all
}

/** The lines of the plan. `shellWord` quotes an argument. */
export function planLinesOf(choice: Choice, shellWord: (word: string) => string): string[] {
  const { survey, findings, timed, given } = choice
  const { stores, totals } = findings
  const textOf = (rule: ColumnRule): string => `${rule.field.name} ends at ${expectedText(rule)}`
  const idle = idleTables(survey, findings).filter(({ skipped }) => !skipped)
  const empty = awaitedTables(idle, choice).map(({ table }) => tableName(table))
  const byHand = stores.filter(({ sources }) => sources.every(({ table }) => !table.storedIn))
  const options = [
    ...byHand.flatMap(({ query, where }) => (where ? [] : `--stored ${shellWord(query)}`)),
    ...totals.flatMap(({ query, measure, table }) =>
      measure && !table.storedIn ? `--total ${shellWord(query)}` : [],
    ),
  ]
  return [
    ...stores.map(
      (it) => `${it.name}: ${[it.rule, ...listedRules(it, given).map(textOf)].join('; ')}`,
    ),
    ...totals.map(({ name, rule }) => `${name}: ${rule}`),
    ...findings.queues.map(({ survey }) => `table ${tableName(survey.table)}: is emptied again`),
    ...timed.map((name) => `table ${name}: changes without any input, so it needs no check`),
    ...(idle[0]
      ? [
          `unchanged: ${tablesText({ ...survey, tables: idle })}; a job that writes there later needs --job-interval`,
        ]
      : []),
    ...(empty[0]
      ? [
          `a table that stays empty rules out a pass; if no input is meant to reach it, add --ignore-table ${shellWord(empty.join())}`,
        ]
      : []),
    ...(survey.excused[0] ? [`ignored: ${survey.excused.join(', ')}`] : []),
    ...survey.skipped.map((each) => `skipped: ${each}`),
    ...(options[0] ? [`the same by hand: ${options.join(' ')}`] : []),
    ...byHand.flatMap(({ query, where }) =>
      where
        ? `the same in a file, with from: ${JSON.stringify({ to: { stored: query }, where })}`
        : [],
    ),
  ]
}
