// Counters, gauges and histograms in shared memory, with one writer each; the formatting of log lines; the last
// messages of a thread.
export type { Counter } from './counter.ts'
export type { Gauge } from './gauge.ts'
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
export { Log, LogLevels, type LogSink } from './log.ts'
export {
  formatLogLine,
  isEnabled,
  type LogFields,
  type LogForm,
  type LogLevel,
  type LogLine,
  logLineOf,
} from './log-line.ts'
export { MessageTrace, type TracedMessage } from './message-trace.ts'
export type {
  HistogramFamily,
  Labels,
  MetricDefinition,
  MetricFamily,
  SharedMetrics,
} from './metric.ts'
export { PROMETHEUS_CONTENT_TYPE, prometheusText } from './prometheus.ts'
export { type MetricReading, readMetrics } from './read-metrics.ts'
export { Registry } from './registry.ts'
