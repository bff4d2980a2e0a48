// The report of a run with an application, as plain data; it is the JSON output, and the other formats render it.

import { ERROR_STEPS, SURVIVABLE_ERRORS } from '@actorlog/chaos/faults/application'
import type { Aim, Expectation } from '@actorlog/chaos/plan'
import { checksOf, findingsOf } from '../checks/all.ts'
import { unsureColumns } from '../checks/column-differs.ts'
import type {
  ApplicationFinding,
  Check,
  CheckName,
  FaultOutcome,
  HarnessResults,
} from '../checks/finding.ts'
import { untriedKeyOrders } from '../checks/ledger/key-order.ts'
import { type Fate, ledgerOf } from '../checks/ledger/ledger.ts'
import { perhapsRejected } from '../checks/ledger/paths.ts'
import { httpWorkloadsOf } from '../facts/accepted.ts'
import type { BatteryPart } from '../facts/battery-part.ts'
import { type CoverageCell, unmetTexts } from '../facts/coverage.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { disturbancesOf } from '../facts/exposure.ts'
import { withInferredExpectations } from '../facts/infer.ts'
import { FILE_STEP } from '../facts/policy.ts'
import type { RunPlan, Unfollowed } from '../facts/run-plan.ts'
import { type Sample, samplesOf } from '../facts/samples.ts'
import { eventText } from '../facts/story.ts'
import { excusesOf } from '../facts/tables.ts'
import { measureText } from '../facts/totals.ts'
import { gapsOf, type Trial } from '../facts/trials.ts'
import { listedRoles, type OutputRole, rolesOf } from '../roles/roles.ts'
import type { Step } from '../tap/events.ts'
import { type Judgement, judge } from './judge.ts'
import { withTable } from './table-advice.ts'

/** The application's output is shown from so long before a step of a story until so long after it. */
const AROUND_MS = 1_000
/** About one screen, so that the story stays in view. */
const AROUND_LINES_MAX = 40
/** The checks which promise that nothing is missing. */
const DELIVERY: readonly CheckName[] = ['output-missing', 'request-lost']
const NO_OUTPUT = 'what becomes of the records that are read'

/** One line of the report card. */
export interface CheckOutcome {
  readonly check: CheckName
  /** What the check asks of the application. */
  readonly title: string
  /** What the run has shown of that, as a sentence that is true without `status`. */
  readonly statement: string
  /** `skipped`: the application did nothing that this check is about, or did not get far enough. */
  readonly status: 'passed' | 'violated' | 'noted' | 'skipped'
}

/** Everything that is reported about one run. */
export interface ApplicationReport extends Judgement {
  readonly name: string
  /** That of `--step`. */
  readonly step?: string
  /** The steps that the verdict covers, with `--battery quick` or `--shard`. */
  readonly part?: BatteryPart
  readonly seed: string
  readonly durationMs: number
  /** In records, except for `commits`. `forgotten`: sent, and dropped from the history at its limit. */
  readonly traffic: Readonly<
    Record<'sent' | 'acknowledged' | 'fetched' | 'commits' | 'forgotten', number>
  >
  /**
   * Of the `http` workloads, if there are any. `accepted`: with a 2xx. `rejected`: with another status. `refused`: the
   * application was not listening.
   */
  readonly requests?: Readonly<
    Record<'accepted' | 'rejected' | 'unanswered' | 'refused' | 'omitted', number>
  >
  readonly topics: readonly string[]
  readonly groups: readonly string[]
  /** As stated, or as derived from the traffic of a run without a file. */
  readonly expect: readonly Expectation[]
  /** What each topic, table and collection that was written is for. */
  readonly roles: readonly OutputRole[]
  readonly faults: readonly FaultOutcome[]
  /** For each hop, how many inputs have had each fate. */
  readonly ledger: readonly {
    readonly application?: string
    readonly from: string
    readonly to: readonly string[]
    readonly fates: Readonly<Partial<Record<Fate<unknown>['fate'], number>>>
  }[]
  /** What the run owed: a pass has none that is open. */
  readonly trials: readonly Trial[]
  /** For each step and each path, whether the path has met the danger of the step. */
  readonly coverage: readonly CoverageCell[]
  /** The kinds of failure, or of output, that the run could not try at all. */
  readonly untried: readonly string[]
  /** What the run without faults has shown. Absent if there was none, as with `--quick`. */
  readonly plan?: RunPlan
  /** The outputs that were seen at any time of the run, and in which a loss would have gone unnoticed. */
  readonly unfollowed: readonly Unfollowed[]
  /** Of an inconclusive run: the names for `--ignore-table` without which no pass is possible. */
  readonly ignoreTables?: readonly string[]
  /** Where the time went: the start, the run without faults, each step, and the wait after healing. */
  readonly times: readonly { readonly step: string; readonly ms: number }[]
  /** What each total adds up, if there are any. */
  readonly totals?: readonly string[]
  readonly checks: readonly CheckOutcome[]
  /** Faults, and the starts and ends of the application. */
  readonly timeline: readonly Step[]
  /** How often each moment for a crash or pause was tried. */
  readonly windows: NonNullable<HarnessResults['windows']>
  /** In a run with `request-errors`: for each API that was used, the errors that it met, and those that it did not. */
  readonly errors: NonNullable<HarnessResults['errors']>
  /** When each fault acted. */
  readonly spans: readonly {
    readonly kind: string
    /** The kind, or for a crash or pause its moment. */
    readonly label: string
    readonly text: string
    readonly fromMs: number
    readonly toMs: number
  }[]
  /** Throughput and lag over the run. */
  readonly samples: readonly Sample[]
  /** Of a scenario with `applications`; the other fields are about all of them. */
  readonly applications?: readonly ApplicationOutcome[]
}

/** One of several applications. Its `expect` is its own part of the scenario's, or derived from its traffic. */
export interface ApplicationOutcome
  extends Pick<ApplicationReport, 'name' | 'expect' | 'traffic' | 'checks'> {
  readonly reads: readonly string[]
  readonly writes: readonly string[]
}

/** Judges a run, and gathers its report. */
export function reportOf(
  given: ApplicationEvidence,
  harness: HarnessResults = {},
): ApplicationReport {
  const evidence = withInferredExpectations(given)
  const { plan, policy, history, endMs } = evidence
  const all = harness.seenSoFar ?? findingsOf(evidence, harness)
  const judgement = judge(evidence, harness, all)
  const { sent, acknowledged, dropped } = history.sends.counts
  const { fetched, commits } = history.counts
  const groups = history.reads.flatMap((each) => [...each.committedOffsets().keys()])
  const totals = ledgerOf(evidence).totals.map(
    (it) => `${it.title ?? it.name} is ${measureText(it.measure)}`,
  )
  const ignoreTables = [
    ...excusesOf(harness.tables?.unchecked ?? []),
    ...unsureColumns(evidence, harness.tables),
  ]
  return withTrueDelivery({
    name: plan.name,
    ...(policy.onlyStep && !policy.isQuick && { step: policy.onlyStep }),
    ...(policy.part && { part: policy.part }),
    seed: plan.seed,
    ...judgement,
    findings: judgement.findings.map((each) =>
      withTable(evidence, harness, withStep(evidence, withPrinted(evidence, each))),
    ),
    durationMs: Math.round(endMs),
    traffic: { sent, acknowledged, fetched, commits, forgotten: dropped },
    ...(httpWorkloadsOf(plan).length > 0 && {
      requests: { accepted: history.http.accepted.length, ...history.http.counts },
    }),
    topics: history.topics.toSorted(),
    groups: [...new Set([...groups, ...history.groups])].sort(),
    expect: plan.expect ?? [],
    roles: listedRoles(rolesOf(evidence)),
    faults: harness.faults ?? [],
    ledger: ledgerSummary(evidence),
    trials: harness.trials ?? [],
    coverage: harness.coverage ?? [],
    untried: [
      ...(harness.faults?.length === 0 && harness.runPlan ? ['any fault'] : []),
      ...gapsOf(harness.trials ?? []),
      ...(judgement.verdict === 'passed' && harness.coverage
        ? [...unmetTexts(harness.coverage), ...perhapsRejected(evidence, harness.scenario)]
        : []),
      ...(judgement.verdict === 'passed' ? untriedKeyOrders(evidence) : []),
      ...(isOutputUnchecked(evidence) ? [NO_OUTPUT] : []),
    ],
    ...(harness.runPlan && { plan: harness.runPlan }),
    unfollowed: harness.unfollowed ?? [],
    ...(judgement.verdict === 'inconclusive' && ignoreTables[0] && { ignoreTables }),
    times: timesOf(evidence),
    ...(totals[0] && { totals }),
    checks: checksOf(evidence.policy).flatMap((check) => {
      // A note that a violation repeats is not printed, but its promise is broken all the same.
      const first = [...judgement.findings, ...all].find((each) => each.check === check.name)
      if (first !== undefined)
        return checkOutcome(check, first.severity === 'violation' ? 'violated' : 'noted')
      const isShown = check.applies(evidence, harness)
      if (isShown === undefined) return []
      return checkOutcome(check, isShown && !harness.seenSoFar ? 'passed' : 'skipped')
    }),
    timeline: history.events
      .filter(({ type }) => type !== 'leader')
      .map((event) => ({ atMs: event.atMs, text: eventText(event) })),
    windows: harness.windows ?? [],
    errors: harness.errors ?? [],
    spans: disturbancesOf(history).map(({ event, ...span }) => ({
      ...span,
      label: 'window' in event && event.window ? windowLabel(event.type, event.window) : span.kind,
      text: eventText(event),
    })),
    samples: samplesOf(evidence),
  })
}

/** Any check may find a loss, and any doubt may hide one. So only a pass shows that nothing is missing. */
export function withTrueDelivery(report: ApplicationReport): ApplicationReport {
  if (report.verdict === 'passed' && report.ledger.every(({ fates }) => !fates.lost)) return report
  const checks = report.checks.map((each): CheckOutcome => {
    const isClaimed = each.status === 'passed' && DELIVERY.includes(each.check)
    return isClaimed ? { ...each, status: 'skipped', statement: unshown(each.title) } : each
  })
  return { ...report, checks }
}

function checkOutcome(
  { name, promise, breach }: Check,
  status: CheckOutcome['status'],
): CheckOutcome {
  const statements = { passed: promise, violated: breach, noted: breach, skipped: unshown(promise) }
  return { check: name, title: promise, status, statement: statements[status] }
}

function unshown(promise: string): string {
  return `the run does not show whether ${promise}`
}

function ledgerSummary(evidence: ApplicationEvidence): ApplicationReport['ledger'] {
  const { records, requests } = ledgerOf(evidence)
  return [...requests, ...records].flatMap(({ comparison, rows }) => {
    const from = 'expectation' in comparison ? comparison.expectation.from : 'accepted requests'
    const fates: Partial<Record<Fate<unknown>['fate'], number>> = {}
    for (const { fate } of rows) fates[fate] = 1 + (fates[fate] ?? 0)
    return from === undefined || rows.length === 0 ? [] : { from, to: comparison.targets, fates }
  })
}

function windowLabel(type: string, window: Aim): string {
  return `${type === 'crashed' ? 'crash' : 'pause'}: ${window}`
}

/** Whether nothing shows what became of the records that the application has read. */
function isOutputUnchecked({ plan, history, policy }: ApplicationEvidence): boolean {
  const isChecked = plan.expect?.[0] ?? plan.totals ?? plan.stores
  return !policy.isQuick && !isChecked && history.counts.fetched > 0
}

function timesOf({ history, endMs }: ApplicationEvidence): ApplicationReport['times'] {
  const names = { baseline: 'no-faults', faults: FILE_STEP, healed: 'catch-up' }
  const hasSteps = history.events.some(({ type }) => type === 'step')
  const starts = history.events.flatMap((event) => {
    const { type, atMs } = event
    if (event.type === 'step') return { step: event.name ?? FILE_STEP, atMs }
    const isNamed = type === 'baseline' || type === 'healed' || (type === 'faults' && !hasSteps)
    return isNamed ? { step: names[type], atMs } : []
  })
  const all = [{ step: 'start', atMs: 0 }, ...starts]
  return all.map(({ step, atMs }, at) => ({
    step,
    ms: Math.round((all[at + 1]?.atMs ?? endMs) - atMs),
  }))
}

/** That of the last fault in its story. An error of a request belongs to the step that has asked for it. */
function withStep(
  { history }: ApplicationEvidence,
  finding: ApplicationFinding,
): ApplicationFinding {
  if (finding.step !== undefined) return finding
  const { story } = finding
  const steps = history.events.filter((event) => event.type === 'step')
  const told = disturbancesOf(history).filter(({ event }) =>
    story.some((it) => it.atMs === event.atMs && it.text === eventText(event)),
  )
  const cause = told.findLast(({ kind }) => kind !== 'exit') ?? told[0]
  const error = story
    .map(({ failure }) => failure?.api)
    .find((it) => it === 'OffsetFetch' || it === 'Fetch')
  const api = cause?.event.type === 'fault' ? cause.event.api : undefined
  const set = SURVIVABLE_ERRORS.find(
    (it) => it.api === (error === 'OffsetFetch' ? error : api),
  )?.set
  const atMs = cause?.fromMs ?? story.at(-2)?.atMs ?? story[0]?.atMs ?? 0
  const current = steps.findLast((each) => each.atMs <= atMs)
  if (current === undefined) return finding
  const asking =
    set && steps.find((it) => it.name === ERROR_STEPS[set] && (error || it.atMs <= atMs))
  return {
    ...finding,
    step: current.name === undefined ? FILE_STEP : (asking?.name ?? current.name),
  }
}

/** Of too many lines, those are kept that are nearest to a step. */
function withPrinted(
  { history }: ApplicationEvidence,
  finding: ApplicationFinding,
): ApplicationFinding {
  const times = finding.story.map(({ atMs }) => atMs)
  const distance = ({ atMs }: Step): number =>
    Math.min(...times.map((each) => Math.abs(each - atMs)))
  const near = history.lines
    .between(Math.min(...times) - AROUND_MS, Math.max(...times) + AROUND_MS)
    .filter((line) => distance(line) <= AROUND_MS)
  const kept = new Set(
    near.toSorted((a, b) => distance(a) - distance(b)).slice(0, AROUND_LINES_MAX),
  )
  const printed = near.filter((line) => kept.has(line)).map(({ atMs, text }) => ({ atMs, text }))
  return printed.length === 0 ? finding : { ...finding, printed }
}
