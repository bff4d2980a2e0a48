// The records that wait for the trace, after their cluster has ended.
import type { TraceRecord } from '@actorlog/console'

export const RECORDS_MAX = 10_000
const NOTES_MAX = 20

/** Tells a container of `exec --docker` to add its records to its report. */
export const RECORDS_VARIABLE = 'ACTORLOG_REPORT_RECORDS'

/** Keys and values, with the reasons why others were not read. */
export interface KeptRecords {
  readonly records: readonly TraceRecord[]
  readonly notes: readonly string[]
}

/** Keeps the last records. The trace counts how many of the written records it has. */
export function sumOfRecords(all: readonly (KeptRecords | undefined)[]): KeptRecords {
  return {
    records: all.flatMap((it) => it?.records ?? []).slice(-RECORDS_MAX),
    notes: [...new Set(all.flatMap((it) => it?.notes ?? []))].slice(-NOTES_MAX),
  }
}
