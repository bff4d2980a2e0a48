// The report of a run with an application, as plain data; it is the JSON output, and the other formats render it.

import { ERROR_STEPS, SURVIVABLE_ERRORS } from '../../faults/application/survivable-errors.ts'
import type { Expectation } from '../../plan/application.ts'
import { checksOf, findingsOf } from '../checks/all.ts'
import type {
  ApplicationFinding,
  CheckName,
  FaultOutcome,
  HarnessResults,
} from '../checks/finding.ts'
import { httpWorkloadsOf } from '../facts/accepted.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { disturbancesOf } from '../facts/exposure.ts'
import { withInferredExpectations } from '../facts/infer.ts'
import { FILE_STEP } from '../facts/policy.ts'
import { type Sample, samplesOf } from '../facts/samples.ts'
import { eventText } from '../facts/story.ts'
import type { Step } from '../tap/events.ts'
import { type Judgement, judge } from './judge.ts'

/** The application's output is shown from so long before a step of a story until so long after it. */
const AROUND_MS = 1_000
/** About one screen, so that the story stays in view. */
const AROUND_LINES_MAX = 40

/** One line of the report card. */
export interface CheckOutcome {
  readonly check: CheckName
  readonly title: string
  /** `skipped`: the application did nothing that this check is about, or did not get far enough. */
  readonly status: 'passed' | 'violated' | 'noted' | 'skipped'
}

/** Everything that is reported about one run. */
export interface ApplicationReport extends Judgement {
  readonly name: string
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
  readonly faults: readonly FaultOutcome[]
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
  const { plan, history, endMs } = evidence
  const all = findingsOf(evidence, harness)
  const judgement = judge(evidence, harness, all)
  const { sent, acknowledged, dropped } = history.sends.counts
  const { fetched, commits } = history.counts
  const groups = history.reads.flatMap((each) => [...each.committedOffsets().keys()])
  return {
    name: plan.name,
    seed: plan.seed,
    ...judgement,
    findings: judgement.findings.map((each) => withStep(evidence, withPrinted(evidence, each))),
    durationMs: Math.round(endMs),
    traffic: { sent, acknowledged, fetched, commits, forgotten: dropped },
    ...(httpWorkloadsOf(plan).length > 0 && {
      requests: { accepted: history.http.accepted.length, ...history.http.counts },
    }),
    topics: history.topics.toSorted(),
    groups: [...new Set([...groups, ...history.groups])].sort(),
    expect: plan.expect ?? [],
    faults: harness.faults ?? [],
    checks: checksOf(evidence.policy).flatMap(
      ({ name: check, promise: title, applies }): CheckOutcome[] => {
        // A note that a violation repeats is not printed, but its promise is broken all the same.
        const first = [...judgement.findings, ...all].find((each) => each.check === check)
        if (first !== undefined)
          return [{ check, title, status: first.severity === 'violation' ? 'violated' : 'noted' }]
        const isShown = applies(evidence, harness)
        return isShown === undefined
          ? []
          : [{ check, title, status: isShown ? 'passed' : 'skipped' }]
      },
    ),
    timeline: history.events
      .filter(({ type }) => type !== 'leader')
      .map((event) => ({ atMs: event.atMs, text: eventText(event) })),
    windows: harness.windows ?? [],
    errors: harness.errors ?? [],
    spans: disturbancesOf(history).map(({ event, ...span }) => ({
      ...span,
      text: eventText(event),
    })),
    samples: samplesOf(evidence),
  }
}

/** That of the last fault in its story. An error of a request belongs to the step that has asked for it. */
function withStep(
  { history }: ApplicationEvidence,
  finding: ApplicationFinding,
): ApplicationFinding {
  const { story } = finding
  const steps = history.events.filter((event) => event.type === 'step')
  const told = disturbancesOf(history).filter(({ event }) =>
    story.some((it) => it.atMs === event.atMs && it.text === eventText(event)),
  )
  const cause = told.findLast(({ kind }) => kind !== 'exit') ?? told[0]
  const error = /(\w+) was answered with/.exec(story.map(({ text }) => text).join('\n'))?.[1]
  const api =
    cause?.kind === 'request-errors' ? /(\w+) got /.exec(eventText(cause.event))?.[1] : undefined
  const set = SURVIVABLE_ERRORS.find(
    (it) => it.api === (error === 'OffsetFetch' ? error : api),
  )?.set
  const atMs = cause?.fromMs ?? story.at(-2)?.atMs ?? story[0]?.atMs ?? 0
  const current = steps.findLast((each) => each.atMs <= atMs)
  if (current === undefined) return finding
  const asking = set && steps.find(({ name }) => name === ERROR_STEPS[set])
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
