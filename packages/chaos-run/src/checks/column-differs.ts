// A column, such as a status, that breaks under faults the rule which the run without faults has shown.

import { plural } from '@actorlog/io-interfaces/wording'
import { differsByDuplicates } from '../facts/duplicate-events.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import {
  type ExposedRow,
  exposedRows,
  haveMetCrashes,
  interrupts,
  whyUnheld,
} from '../facts/row-exposure.ts'
import { commitStep, firstOf, ITEMS_MAX, storyOf } from '../facts/story.ts'
import { type CheckedColumn, oddText, type TableResults } from '../facts/tables.ts'
import type { Addend } from '../facts/totals.ts'
import { separating, whereText } from '../facts/where.ts'
import { stepsOf, traceOf } from './explain-output.ts'
import { type Check, type Found, named } from './finding.ts'
import { allowanceOf } from './ledger/silence.ts'
import { stoppedWorkers } from './ledger/stopped-worker.ts'

const REMEDY =
  'the row was begun and not finished, or a repeated input has changed it again; write its final value in the same transaction, or commit the offset only after that value and finish a row that is already there when its input comes again; a worker must take up the rows that were left unfinished'

export const columnDiffers: Check = {
  name: 'column-differs',
  promise: 'each row ends as it does without faults',
  breach: 'a row ends differently under faults',
  applies: (evidence, { tables, isCutShort }) =>
    tables?.columns && !isCutShort && oddColumns(evidence, tables).length === 0,
  find: (evidence, _, { tables }) =>
    oddColumns(evidence, tables).flatMap((each) =>
      whyUnsure(evidence, each, tables) ? [] : explain(evidence, each),
    ),
  doubts: (evidence, { tables }) =>
    oddColumns(evidence, tables).flatMap((each) => {
      const why = whyUnsure(evidence, each, tables)
      if (why === undefined) return []
      const odd = each.rows.filter((it) => it.odd)
      const reason = `${each.column} is ${oddText(odd)} for ${plural(odd.length, 'input')}, and ${each.expected} without faults; ${why}`
      return [
        { reason, ...(!tables?.isOverdue && { needs: 'time' as const }) },
        { reason: `  if it may differ, add: ${tables?.optionFor([each.column])}` },
      ]
    }),
}

/** The columns that keep a run from a pass, without being a violation. */
export function unsureColumns(
  evidence: ApplicationEvidence,
  tables: TableResults | undefined,
): string[] {
  return oddColumns(evidence, tables).flatMap((each) =>
    tables?.isOverdue && whyUnsure(evidence, each, tables) ? each.column : [],
  )
}

function oddColumns(
  evidence: ApplicationEvidence,
  tables: TableResults | undefined,
): CheckedColumn[] {
  return (tables?.columns ?? []).filter(
    (each) => each.rows.some(({ odd }) => odd) && !differsByDuplicates(evidence, each),
  )
}

/** The rows that a fault has damaged. Nearly all rows of a step meet a fault, so that alone proves nothing. */
function unfinishedRows(evidence: ApplicationEvidence, column: CheckedColumn): ExposedRow[] {
  const rows = exposedRows(evidence, column, column.hasStages)
  const isByFaults = {
    stage: rows.some(({ proof, nextFault }) => proof === 'stage' && nextFault),
    copy: rows.every(({ isRepeated, fault }) => isRepeated || interrupts(fault)),
  }
  return rows
    .filter(({ proof }) => proof && isByFaults[proof])
    .sort((a, b) => (a.atMs ?? 0) - (b.atMs ?? 0))
}

/** Why the run does not show that a fault has left these rows unfinished. */
function whyUnsure(
  evidence: ApplicationEvidence,
  column: CheckedColumn,
  tables: TableResults | undefined,
): string | undefined {
  if (!tables?.isOverdue) return 'the application may yet finish those rows'
  if (unfinishedRows(evidence, column).length === 0) {
    // A sound mark of a redelivery is on the very same rows, so even several crashes prove nothing.
    const unheld = whyUnheld(evidence, column.store)
    return unheld && haveMetCrashes(evidence, column.rows)
      ? `those rows were in hand at a crash and may be unfinished; ${unheld}, so it is unknown whether every row has that value on its way`
      : 'nothing shows that a fault has left those rows unfinished, so that may be a result'
  }
  // A fault that hits the last inputs is told by any field that grows, so the rows are compared in the order of time.
  const examples = column.rows
    .map(({ input: { text, located }, odd }) => ({
      text,
      isKept: !odd,
      at: located?.record.timestamp ?? 0,
    }))
    .sort((a, b) => a.at - b.at)
  const where = separating(examples)
  return where && `it has the usual value for exactly the inputs with ${whereText(where)}`
}

function labelOf({ located, name }: Addend): string {
  return located?.record.label ?? name
}

function explain(evidence: ApplicationEvidence, column: CheckedColumn): Found[] {
  const odd = unfinishedRows(evidence, column)
  const [first] = odd
  if (first === undefined) return []
  const { located, nextFault, fault = nextFault } = first
  const { steps, commit } = traceOf(evidence, located, [])
  const story = [
    ...steps,
    ...stepsOf(fault ? [fault] : []),
    ...(located && commit ? [commitStep(located, commit)] : []),
  ]
  const stopped = stoppedWorkers(evidence).find(({ stuck }) => stuck.has(located?.record))
  const labels = odd.map(({ input }) => labelOf(input))
  return [
    {
      ...{ severity: 'violation', blame: 'application', cause: 'unfinished', remedy: REMEDY },
      ...(stopped && { cause: 'stopped', remedy: stopped.remedy }),
      summary: (some) =>
        `${column.column} ended at ${oddText(odd)} for ${some('input')}, and without faults at ${column.expected} (${firstOf(labels)})`,
      ...{
        count: odd.length,
        inputs: labels.slice(0, ITEMS_MAX),
        to: [column.store],
        ignoreTables: [column.column],
      },
      ...(located && { record: named(located) }),
      waited: allowanceOf(evidence),
      story: storyOf(story, `table ${column.table} has it with ${first.odd}`, evidence.endMs),
    },
  ]
}
