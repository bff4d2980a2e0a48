// Failures as portable files.
export { formatRepro, parseRepro, REPRO_BYTES_MAX, type Repro, replayOf, reproOf } from './repro.ts'
