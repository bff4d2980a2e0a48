// Which log lines of its brokers `exec` prints.
import { isEnabled, type LogLine } from '@actorlog/telemetry'
import type { Io } from '../io.ts'
import { jsonLogText, plainLogText } from '../output/log-text.ts'
import { WarningFilter } from '../output/warning-filter.ts'
import type { ExecOutput } from './exec-output.ts'

/** Clients that a sound test leaves open keep asking for its deleted topics. A topic that never existed is a fact. */
const MISSING_TOPIC = 'unknown_topic_or_partition'

/** The log of all brokers of one `exec`. */
export interface BrokerLog {
  readonly isVerbose: boolean
  readonly onLog: (line: LogLine) => void
  /** Prints the counts of repeated warnings. */
  flush(): void
}

export function brokerLog(
  io: Io,
  flags: Readonly<Record<string, unknown>>,
  { json, quiet }: ExecOutput,
): BrokerLog {
  const isVerbose = flags['verbose'] === true && !quiet
  const showsLog = !quiet || flags['brokerWarnings'] === true
  const write = (line: LogLine): void =>
    void io.stderr.write(json ? jsonLogText(line) : plainLogText(line))
  // Such a fixture divides the warnings among its tests, and each test needs its own.
  const isLogDivided = flags['fixture'] === true && flags['brokerWarnings'] === true
  const warnings = new WarningFilter(write, { counts: !isLogDivided })
  const showsFacts = !quiet || json
  const isLeftToFacts = (line: LogLine): boolean => showsFacts && line.event === MISSING_TOPIC
  const onLog = (line: LogLine): void => {
    if (isVerbose) {
      if (isEnabled(line.level, 'info')) write(line)
    } else if (showsLog && isEnabled(line.level, 'warn') && !isLeftToFacts(line))
      warnings.pass(line)
  }
  return { isVerbose, onLog, flush: () => warnings.flush() }
}
