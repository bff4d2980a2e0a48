// One report from those of a run's applications, in which each finding and doubt names its own.

import type { Plan } from '@actorlog/chaos/plan'
import { isStore } from '@actorlog/chaos/plan'
import { traceOf } from '../checks/explain-output.ts'
import type { ApplicationFinding, HarnessResults } from '../checks/finding.ts'
import { ledgerOf } from '../checks/ledger/ledger.ts'
import { servesOnly } from '../facts/accepted.ts'
import { outputTopics } from '../facts/backlog.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { disturbancesOf } from '../facts/exposure.ts'
import { samplesOf } from '../facts/samples.ts'
import { hasCommands } from '../facts/stages.ts'
import { eventText } from '../facts/story.ts'
import { listedRoles } from '../roles/roles.ts'
import type { Step } from '../tap/events.ts'
import { type ApplicationReport, type CheckOutcome, reportOf, withTrueDelivery } from './report.ts'
import { worstOf } from './verdict.ts'

/** The first that any application has is that of the run. */
const STATUSES = ['violated', 'noted', 'passed', 'skipped'] as const

/** What there is to judge of one application. */
export interface Judged {
  /** Its name in `applications`. */
  readonly application?: string | undefined
  readonly evidence: ApplicationEvidence
  readonly harness: HarnessResults
}

interface Part {
  readonly name: string
  readonly evidence: ApplicationEvidence
  readonly report: ApplicationReport
}

/** Judges each application of a run with this plan. Without `applications`, the report is that of the only one. */
export function systemReport(plan: Plan, judged: readonly Judged[]): ApplicationReport {
  const parts = judged.map(({ application: name = '', evidence, harness }) => ({
    name,
    evidence,
    report: reportOf(evidence, harness),
  }))
  const [first] = parts
  if (first === undefined) throw new Error('a run has at least one application')
  if (plan.applications === undefined) return first.report
  const reports = parts.map(({ report }) => report)
  const verdict = worstOf(reports.map((each) => each.verdict))
  const findings = parts.flatMap((part) => part.report.findings.map((it) => told(it, part, parts)))
  const durationMs = Math.max(...reports.map((each) => each.durationMs))
  const samples = parts.map(({ evidence }) => samplesOf({ ...evidence, endMs: durationMs }))
  const total = (name: keyof ApplicationReport['traffic']): number =>
    reports.reduce((sum, { traffic }) => sum + traffic[name], 0)
  // What went wrong around the applications also explains one that had no traffic.
  const reasons = [
    ...judged.flatMap(({ harness }) => harness.inconclusive ?? []),
    ...linesOf(parts, ({ report }, at) =>
      report.inconclusive.filter((it) => !judged[at]?.harness.inconclusive?.includes(it)),
    ),
  ]
  // A file that is suggested for one application would not fit the others.
  const { scenario: _, ignoreTables: __, ...shared } = first.report
  const ignoreTables = [...new Set(reports.flatMap((each) => each.ignoreTables ?? []))]
  return withTrueDelivery({
    ...shared,
    verdict,
    findings: ['violation', 'note'].flatMap((it) =>
      findings.filter((each) => each.severity === it),
    ),
    inconclusive: verdict === 'inconclusive' ? [...new Set(reasons)] : [],
    unchecked:
      verdict === 'passed'
        ? linesOf(parts, (it) => [...undisturbed(it, parts), ...it.report.unchecked])
        : linesOf(parts, ({ report }) => (report.verdict === 'passed' ? [] : report.unchecked)),
    ...(verdict === 'inconclusive' && ignoreTables[0] && { ignoreTables }),
    durationMs,
    traffic: {
      sent: total('sent'),
      acknowledged: total('acknowledged'),
      fetched: total('fetched'),
      commits: total('commits'),
      forgotten: total('forgotten'),
    },
    topics: [...new Set(reports.flatMap(({ topics }) => topics))].sort(),
    groups: [...new Set(reports.flatMap(({ groups }) => groups))].sort(),
    expect: plan.expect ?? [],
    roles: listedRoles(reports.flatMap(({ roles }) => roles)),
    ledger: parts.flatMap(({ name, report }) =>
      report.ledger.map((each) => ({ application: name, ...each })),
    ),
    // The faults of a file are those of all.
    trials: [...new Set(reports.flatMap(({ trials }) => trials))],
    untried: linesOf(parts, ({ report }) => report.untried),
    times: first.report.times.map((each, at, all) =>
      at + 1 < all.length ? each : { ...each, ms: each.ms + durationMs - first.report.durationMs },
    ),
    checks: checksOf(reports),
    timeline: merged(reports.map(({ timeline }) => timeline)),
    windows: parts.flatMap(({ name, report }) =>
      report.windows.map((each) => ({ ...each, name: `${name}: ${each.name}` })),
    ),
    errors: parts.flatMap(({ name, report }) =>
      report.errors.map((each) => ({ ...each, application: name })),
    ),
    spans: merged(
      parts.map(({ name, report }) =>
        report.spans.map((each) => {
          const label = each.label === each.kind ? each.label : `${name} ${each.label}`
          return { ...each, label, atMs: each.fromMs }
        }),
      ),
    ).map(({ atMs: _, ...span }) => span),
    samples: (samples[0] ?? []).map(({ atMs }, at) => {
      const sum = (name: 'fetched' | 'sent' | 'lag'): number =>
        samples.reduce((all, each) => all + (each[at]?.[name] ?? 0), 0)
      return { atMs, fetched: sum('fetched'), sent: sum('sent'), lag: sum('lag') }
    }),
    applications: parts.map(({ name, evidence: { history }, report }) => ({
      name,
      reads: [...new Set(history.reads.map(({ topic }) => topic))].sort(),
      writes: [...new Set(history.sends.all.map(({ topic }) => topic))].sort(),
      expect: report.expect,
      traffic: report.traffic,
      checks: report.checks,
    })),
  })
}

/** Each line with the name of its application, unless all have it. */
function linesOf(
  parts: readonly Part[],
  of: (part: Part, at: number) => readonly string[],
): string[] {
  const isShared = (line: string): boolean => parts.every((part, at) => of(part, at).includes(line))
  const lines = parts.flatMap((part, at) =>
    of(part, at).map((line) => (isShared(line) ? line : `${part.name}: ${line}`)),
  )
  return [...new Set(lines)]
}

/** A fault that takes turns may not have got to every application. */
function undisturbed(part: Part, parts: readonly Part[]): string[] {
  // An application may be restarted before that, so that it finds its topics.
  const beginMs = part.evidence.history.events.find(({ type }) => type === 'baseline')?.atMs ?? 0
  const kindsOf = ({ evidence }: Part): string[] =>
    disturbancesOf(evidence.history).flatMap(({ event, kind }) =>
      event.type === 'fault' || event.type === 'exited' || event.atMs < beginMs ? [] : kind,
    )
  const missed = [...new Set(parts.flatMap(kindsOf))].filter((it) => !kindsOf(part).includes(it))
  return missed.length === 0 ? [] : [`${missed.join(', ')}, which hit only other applications`]
}

function checksOf(reports: readonly ApplicationReport[]): CheckOutcome[] {
  const all = reports.flatMap(({ checks }) => checks)
  return [...Map.groupBy(all, ({ check }) => check).values()].flatMap((own) =>
    STATUSES.flatMap((status) => own.filter((it) => it.status === status)).slice(0, 1),
  )
}

/** In the order of time. What the cluster did is in the history of each, at times that may differ by rounding. */
function merged<Item extends Step>(lists: readonly (readonly Item[])[]): Item[] {
  const [first = [], ...others] = lists
  const texts = new Set(first.map(({ text }) => text))
  const own = others.flat().filter(({ text }) => !texts.has(text))
  return [...first, ...own].sort((a, b) => a.atMs - b.atMs)
}

/** With its application, and with the way of its record through those before. */
function told(finding: ApplicationFinding, part: Part, parts: readonly Part[]): ApplicationFinding {
  const { name, evidence } = part
  const events = new Set(evidence.history.events.map(eventText))
  const own = finding.story.map((step) => (events.has(step.text) ? step : by(name, step)))
  const story = [...stepsBefore(finding.record, part, parts), ...own]
  // Without the rows of the outbox, nothing tells a loss of its writer from one of its relay.
  const isRelayed = servesOnly(evidence.history) && !outputTopics(evidence.plan).some(isStore)
  if (finding.check === 'request-lost' && isRelayed) return { ...finding, story }
  if (finding.check !== 'command-failed') return { ...finding, application: name, story }
  // A command knows only the store. Its records may have been lost or doubled before, or belong to another store.
  const { record, remedy: _, ...bare } = finding
  const isOnly = parts.every((each) => each === part || !hasCommands(each.evidence))
  const copies = evidence.logs
    .ofTopic(record?.topic ?? '')
    .flatMap(({ records }) => records.filter(({ label }) => label === record?.label))
  return isOnly && copies.length === 1
    ? { ...finding, application: name, story }
    : { ...bare, story: [] }
}

function stepsBefore(
  place:
    | { readonly topic: string; readonly partition: number; readonly offset?: number }
    | undefined,
  reader: Part,
  parts: readonly Part[],
  hopsLeft: number = 2 * parts.length,
): Step[] {
  if (place === undefined || hopsLeft === 0) return []
  for (const part of parts.filter((each) => each !== reader)) {
    const match = ledgerOf(part.evidence)
      .records.flatMap(({ rows }) => rows.map(({ input }) => input))
      .find(({ outputs }) =>
        outputs.some(
          ({ topic, partition, record }) =>
            topic === place.topic &&
            partition === place.partition &&
            record.offset === place.offset,
        ),
      )
    const input = match?.inputs[0]
    const sent = match?.attempts.find(
      ({ send, index }) =>
        send.topic === place.topic &&
        send.partition === place.partition &&
        (send.result?.baseOffset ?? Number.NaN) + index === place.offset,
    )
    if (input === undefined || sent === undefined) continue
    const { steps } = traceOf(part.evidence, input, [sent], sent.send.atMs)
    const source = { ...input, offset: input.record.offset }
    return [
      ...stepsBefore(source, part, parts, hopsLeft - 1),
      ...steps
        .map((step, at) =>
          at > 0 ? step : { ...step, text: `${step.text}, with ${input.record.label}` },
        )
        .sort((a, b) => a.atMs - b.atMs)
        .map((step) => by(part.name, step)),
    ]
  }
  return []
}

function by(name: string, { atMs, text }: Step): Step {
  return { atMs, text: `${name}: ${text}` }
}
