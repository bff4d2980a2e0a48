// Which faults the rows of a column have met in an application, and which application has left them unfinished.

import { idFinder } from '../tap/record-fields.ts'
import type { ApplicationEvidence, Located } from './evidence.ts'
import { type Disturbance, failsCalls, isEnd, withHolds } from './exposure.ts'
import { type CheckedColumn, type ColumnRow, tableOf } from './tables.ts'

/** How long work may go on after the commit or the response: in the handler, and in a worker with a timer of 10 s. */
const LATE_MS = { handler: 300, worker: 15_000 }

/** A row with an odd value, as one application has had it. */
export interface ExposedRow extends ColumnRow {
  /** The record from which this application has the id. */
  readonly located: Located | undefined
  readonly isRepeated: boolean
  /** A fault that acted while the application had the input in hand. */
  readonly fault: Disturbance | undefined
  /** The first fault since it got the input, however late. */
  readonly nextFault: Disturbance | undefined
}

/** Whether a fault can stop the work on a row halfway. */
export function interrupts(fault: Disturbance | undefined): boolean {
  return fault !== undefined && (isEnd(fault) || failsCalls(fault))
}

/** The odd rows of a column. With `hasWorker`, a row may be finished long after its input. */
export function exposedRows(
  { history, logs }: ApplicationEvidence,
  { rows }: Pick<CheckedColumn, 'rows'>,
  hasWorker: boolean,
): ExposedRow[] {
  const odd = rows.filter((it) => it.odd)
  if (odd.length === 0) return []
  const idsIn = idFinder(new Set(odd.map(({ id }) => id)))
  const records = new Map<string, Located>()
  for (const { topic, partition } of history.reads)
    for (const record of logs.of({ topic, partition })?.records ?? [])
      for (const id of idsIn(record.text))
        if (!records.has(id)) records.set(id, { topic, partition, record })
  const requests = new Map(history.http.accepted.map((it) => [it.id, it.endMs]))
  const onlyPolls = history.reads.length + requests.size === 0
  const lateMs = hasWorker || onlyPolls ? LATE_MS.worker : LATE_MS.handler
  const faults = withHolds(history)
  return odd.map((row) => {
    const fed = row.input.located
    const located = fed && history.readsOf(fed) ? fed : records.get(row.id)
    const [reads, offset] = [located && history.readsOf(located), located?.record.offset ?? 0]
    const fetches = reads?.fetches.filter(({ from, to }) => from <= offset && offset < to) ?? []
    const respondedMs = requests.get(row.input.name)
    const fromMs = (onlyPolls || respondedMs ? row.atMs : fetches[0]?.atMs) ?? Infinity
    const doneMs = reads?.commitOf(offset)?.atMs ?? respondedMs ?? fromMs
    const toMs = Math.max(doneMs, fetches.at(-1)?.atMs ?? 0) + lateMs
    const later = faults.filter((it) => it.toMs >= fromMs)
    const [fault, nextFault] = [later.filter((it) => it.fromMs <= toMs), later].map(
      (some) => some.find(interrupts) ?? some[0],
    )
    return { ...row, located, isRepeated: fetches.length > 1, fault, nextFault }
  })
}

/** Why the values that the rows of a store have only between two calls were not shown, as a clause. */
export function whyUnheld(
  { plan, history }: ApplicationEvidence,
  store: string,
): string | undefined {
  if (tableOf(plan, store)?.service === '') return 'calls could not be held without a proxy'
  return history.hasSlowTables
    ? 'calls could not be held for the slow reads of the tables'
    : undefined
}

/** Whether a process has ended with each of the odd rows in hand. */
export function haveMetCrashes(evidence: ApplicationEvidence, rows: readonly ColumnRow[]): boolean {
  return exposedRows(evidence, { rows }, false).every(({ fault }) => fault && isEnd(fault))
}

/**
 * The application that answers for a column: its `writer`, unless only another one was interrupted at its odd rows.
 * That other application has then failed to pass those inputs on.
 */
export function answerableFor(
  column: CheckedColumn,
  writer: ApplicationEvidence | undefined,
  all: readonly ApplicationEvidence[],
): ApplicationEvidence | undefined {
  const hitsOf = (each: ApplicationEvidence): boolean[] =>
    exposedRows(each, column, false).map(({ fault }) => interrupts(fault))
  if (writer && (column.rows.every(({ odd }) => !odd) || hitsOf(writer).includes(true)))
    return writer
  return all.find((each) => hitsOf(each).every(Boolean)) ?? writer
}
