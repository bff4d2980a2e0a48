// Histograms, and the formatting of log lines.
export {
  countBelow,
  type Histogram,
  type HistogramSnapshot,
  localHistogram,
  mergeHistograms,
  type PackedHistogram,
  pack,
  quantile,
  unpack,
} from './histogram.ts'
export { LineLimit } from './line-limit.ts'
export {
  formatLogLine,
  isEnabled,
  type LogFields,
  type LogLine,
  logLineOf,
} from './log-line.ts'
