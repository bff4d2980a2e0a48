// Planted bugs of `chaos run` itself. Each has given a wrong verdict once, and names a shape that must show it.
import type { RunStep } from '@actorlog/chaos-run'
import type { Edit } from '../mutants/mutant.ts'

/** One bug of the harness. */
export interface HarnessMutant {
  readonly summary: string
  readonly edits: readonly Edit[]
  /** As `shapeOfText` takes it. */
  readonly shape: string
  readonly step: RunStep
  /** How the judge's complaint begins, if that is certain. */
  readonly mistake?: string
}

const edit = (file: string, find: string, put: string): Edit => ({
  in: `chaos-run/${file}`,
  find,
  put,
})

/** Without it, the bugs that drop a table from the plan would end the run there. */
const NO_STOP = edit('database/findings', '...tables.flatMap(whyUnchecked)', '...[]')
const NO_LATE_STOP = edit('database/review', '[...untraced, ...unread, ...unseen]', '[]')

export const HARNESS_MUTANTS: readonly HarnessMutant[] = [
  {
    summary: 'the outage of a service is shorter than usual retries',
    edits: [
      edit('run/steps/list/service-outage', 'const OUTAGE_MS = 30_000', 'const OUTAGE_MS = 3_000'),
    ],
    shape: 'bug=gives-up retries=4',
    step: 'service-outage',
  },
  {
    summary: 'the calls of only one kind of record are tried',
    edits: [
      edit('run/runner/applications', '.filter((kinds) => kinds[1])', '.filter(() => false)'),
    ],
    shape: 'bug=marks-first kinds=6',
    step: 'crash-after-call',
  },
  {
    summary: 'a topic that the application also reads is not followed',
    edits: [edit('facts/infer', 'read.has(topic) && !fed.includes(topic)', 'false')],
    shape: 'input=http output=outbox listens=true bug=dual-write',
    step: 'crash-before-send',
  },
  {
    summary: 'an API that only writes an outbox is awaited at the brokers',
    edits: [edit('run/runner/applications', 'if (servesOnly(history) &&', 'if (false &&')],
    shape: 'input=http output=outbox layout=chain bug=marks-before-send',
    step: 'crash-before-send',
  },
  {
    summary: 'a consumer without commits may hold any number of records',
    edits: [edit('checks/ledger/work', 'const held = steps.length > 0 ?', 'const held = true ?')],
    shape: 'bug=hangs offsets=stored prefetches=true',
    step: 'service-outage',
  },
  {
    summary: 'OffsetFetch never gets its errors',
    edits: [
      edit(
        'run/faults/request-errors',
        'const isSpared = beginsSequence(request)',
        "const isSpared = row.api === 'OffsetFetch' || beginsSequence(request)",
      ),
    ],
    shape: 'bug=stops output=topic',
    step: 'group-errors',
  },
  {
    summary: 'beside a second application, rows are not followed to their records',
    edits: [
      edit(
        'facts/fit',
        '...ofWriter(each, wholes, name),',
        '...ofWriter(each, wholes, name).filter(({ from }) => !from?.includes(" ")),',
      ),
    ],
    shape: 'input=http output=outbox layout=chain bug=dual-write',
    step: 'crash-before-send',
  },
  {
    summary: 'the round trips of a login use up the tries',
    edits: [edit('run/inputs/single-inputs', 'const CALLS_MAX = 64', 'const CALLS_MAX = 4')],
    shape: 'bug=marks-first connections=each',
    step: 'crash-after-call',
  },
  {
    summary: 'the final value of a column is not checked',
    edits: [edit('database/review', 'const first of firsts', 'const first of []')],
    shape: 'tables=status bug=skips-unfinished',
    step: 'crash-after-call',
    mistake: 'false pass',
  },
  {
    summary: 'the tables are chosen before a slow worker has filled its own',
    edits: [
      edit(
        'run/stores/found-stores',
        "if (next === 'choose' && (hasPolled || pollers.length === 0))",
        'if (true)',
      ),
      edit('database/choice', 'sign && tables[0]', 'false'),
      NO_STOP,
      NO_LATE_STOP,
    ],
    shape: 'tables=inbox side=inbox workMs=330 bug=job-first',
    step: 'crash-during-work',
    mistake: 'false pass',
  },
  {
    summary: 'a sum that stays the same is not checked',
    edits: [
      edit('database/found-totals', 'const isConstant =', 'const isConstant = false &&'),
      NO_STOP,
      NO_LATE_STOP,
    ],
    shape: 'tables=transfer bug=half-transfer',
    step: 'crash-after-call',
    mistake: 'false pass',
  },
  {
    summary: 'a table that is named like a log is not added up',
    edits: [
      edit(
        'database/found-totals',
        'if (sums === undefined)',
        'if (!sums || /log/.test(table.name))',
      ),
      NO_STOP,
      NO_LATE_STOP,
    ],
    shape: 'tables=counter side=log_metrics bug=repeats',
    step: 'redelivery',
    mistake: 'false pass',
  },
  {
    summary: 'a step passes although no fault has acted',
    edits: [edit('report/verdict', '...whyUntested(coverage, trials)', '...[]')],
    shape: 'offsets=stored',
    step: 'crash-after-commit',
    mistake: 'false pass',
  },
  {
    summary: 'a table that is not checked needs no excuse',
    edits: [NO_STOP, NO_LATE_STOP],
    shape: 'tables=cache side=sessions',
    step: 'redelivery',
    mistake: 'unchecked table',
  },
  {
    summary: 'a finding about a log of deliveries does not say how to leave it out',
    edits: [edit('report/table-advice', ', ignoreTables: advice.names, excuse }', ' }')],
    shape: 'tables=log side=shop_consumerlog',
    step: 'redelivery',
    mistake: 'false violation',
  },
  {
    summary: 'a finding about one table ends the faults for the others',
    edits: [edit('facts/tables', 'violated.includes(undefined)', 'violated.length > 0')],
    shape: 'tables=log side=shop_consumerlog',
    step: 'redelivery',
    mistake: 'no verdict',
  },
  {
    summary: 'a worker behind an inbox is told to commit its offsets later',
    edits: [edit('checks/explain-stored', 'const inbox =', 'const inbox = undefined &&')],
    shape: 'tables=inbox side=inbox deletes=true workMs=330 bug=job-first',
    step: 'crash-during-work',
    mistake: 'wrong blame',
  },
]
