// Gathers and writes the trace of a run.
export { type KeptRecords, RECORDS_VARIABLE, sumOfRecords } from './kept-records.ts'
export { readTraceRecords } from './trace-records.ts'
export type { FailedRun } from './trace-view.ts'
export { type TraceChoice, type TraceContext, writeTrace } from './write-trace.ts'
