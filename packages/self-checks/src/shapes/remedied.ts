// What a developer makes of a printed remedy. It goes by the words that the developer reads, and not by `cause`.
import type { ApplicationFinding } from '@actorlog/chaos-run'
import type { Bug, Shape } from './shape.ts'

const SWALLOWED: readonly Bug[] = [
  'swallows',
  'swallows-sql-error',
  'logs-id',
  'gives-up',
  'skips-invoice',
]

/** Each piece of advice, and the bugs that are gone once it has been followed. */
const CURES: readonly (readonly [advice: RegExp, bugs: readonly Bug[]])[] = [
  [/commit (it |there )?only after|commit only records whose/, ['early', 'commits-buffered']],
  [/await the (send|write|call)|answer (the request, )?only after/, ['early', 'swallows']],
  [/at SIGTERM, (finish the work|commit only what)/, ['drops-batch', 'early', 'commits-buffered']],
  [/commit no further than the oldest/, ['commits-past', 'early']],
  [/commit only the offsets of the finished/, ['commits-all', 'early', 'commits-buffered']],
  [/do not swallow the error|send the record again, or stop/, SWALLOWED],
  [/commit there only after the work is done/, SWALLOWED],
  [/await that send before the commit|repeat that send until/, ['unawaited-letter']],
  [/unique index|Idempotency-Key|remember the ids/, ['repeats', 'looks-first', 'marks-offsets']],
  [/in the same transaction|mark it afterwards/, ['marks-first', 'job-first', 'repeats']],
  [/the mark must fail with the/, ['marks-first']],
  [/in one transaction/, ['half-transfer', 'skips-unfinished']],
  [/finish a row that is already there/, ['skips-unfinished']],
  [/outbox table|use an outbox/, ['dual-write']],
  [/only after Kafka has acknowledged/, ['marks-before-send']],
  [/mark each row as sent/, ['reads-by-counter']],
  [/give it a group\.id|store its position/, ['starts-at-end']],
  [/keep the table and its rows/, ['wipes']],
  [/correct the handler/, ['throws']],
  [/open a failed connection again/, ['never-reconnects']],
  [/exit so that (it|the process) is restarted/, ['hangs', 'stops']],
]

/** The shape after its developer has done what the violations advise. Advice about another mistake changes nothing. */
export function remedied(shape: Shape, violations: readonly ApplicationFinding[]): Shape {
  const isCured = CURES.some(
    ([advice, bugs]) =>
      bugs.some((bug) => bug === shape.bug) &&
      violations.some(({ remedy = '' }) => advice.test(remedy)),
  )
  return isCured ? { ...shape, bug: 'none' } : shape
}
