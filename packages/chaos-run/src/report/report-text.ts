// A report as lines of text. Users' text is not escaped here: each output does that in its own way.

import { type Expectation, isStore } from '@actorlog/chaos/plan'
import { plural, seconds } from '@actorlog/io-interfaces/wording'
import { CHECKS } from '../checks/all.ts'
import type { ApplicationFinding, ErrorsMet, FaultOutcome } from '../checks/finding.ts'
import { nameWithPart } from '../facts/battery-part.ts'
import { backlogText, pathText } from '../facts/coverage.ts'
import { FILE_STEP } from '../facts/policy.ts'
import { firstOf } from '../facts/story.ts'
import { outageText, type Trial } from '../facts/trials.ts'
import { whereText } from '../facts/where.ts'
import type { OutputRole } from '../roles/roles.ts'
import { type FindingGroup, groupedByCause } from './finding-groups.ts'
import { DRAFT_MARK } from './judge.ts'
import { planLines, unfollowedLine } from './plan-text.ts'
import type { ApplicationReport } from './report.ts'

/** The `where` that one application takes over from another lists ids. */
const WHERE_MAX = 80

const BLAME: Readonly<Record<ApplicationFinding['blame'], string>> = {
  application: "the application's fault",
  scenario: "allowed by the scenario's settings, not the application's fault",
  cluster: "the cluster's fault, not the application's",
  library: "a bug of the Kafka client, not of the application's code",
}

/** The first line of a finding. */
export function headlineOf(finding: ApplicationFinding): string {
  const { severity, blame, application } = finding
  if (finding.isAccepted)
    return `accepted (${finding.knownBug ?? finding.check}): ${summaryOf(finding)}`
  if (severity === 'note') return `note: ${summaryOf(finding)}`
  const isNamed = blame === 'application' && application !== undefined
  return isNamed
    ? `${finding.summary}: the fault of ${application}`
    : `${summaryOf(finding)}: ${BLAME[blame]}`
}

/** The summary, after the name of its application if there are several. */
export function summaryOf({ application, summary }: ApplicationFinding): string {
  const isPlain = application === undefined || summary.startsWith(`${application} `)
  return isPlain ? summary : `${application}: ${summary}`
}

/** What else the cause of a violation has done, with the advice that differs. */
export function alsoLines(
  first: ApplicationFinding,
  others: readonly ApplicationFinding[],
): string[] {
  return others.flatMap(({ summary, remedy, excuse, check }) => [
    `by the same cause${check === first.check ? '' : ` (${check})`}: ${summary}`,
    ...(remedy && remedy !== first.remedy ? [`  remedy: ${remedy}`] : []),
    ...(excuse && excuse !== first.excuse ? [`  ${excuse}`] : []),
  ])
}

/** The user's command with further options. */
export type CommandWith = (options: readonly string[]) => string

/** How to find a violation again in less time, and how to go on in spite of it. */
export function nextSteps(
  { severity, check, knownBug, step }: ApplicationFinding,
  { seed }: Pick<ApplicationReport, 'seed'>,
  commandWith: CommandWith = (options) => `add ${options.join(' ')}`,
): string[] {
  if (severity === 'note') return []
  const isSetting =
    check !== 'application-failed' && CHECKS.some((it) => it.name === check && it.isQuick)
  // The seed decides what a file leaves to chance, such as the broker that a fault hits.
  const seeded = step === undefined || step === FILE_STEP ? ['--seed', seed] : []
  const repeat = step !== undefined ? ['--step', step, ...seeded] : isSetting ? ['--quick'] : seeded
  return [
    `repeat: ${commandWith(repeat)}`,
    `to go on in spite of it: add --accept ${knownBug ?? check}`,
  ]
}

/** The record of a finding, and its story. */
export function storyLines({
  record,
  story,
}: Pick<ApplicationFinding, 'record' | 'story'>): string[] {
  return [
    ...recordLine(record),
    ...story.map(({ atMs, text }) => `${(atMs / 1000).toFixed(3).padStart(9)} s  ${text}`),
  ]
}

/** How long a missing output was awaited, and what sets that time. */
export function waitedText({ ms, field }: NonNullable<ApplicationFinding['waited']>): string {
  const setting = field === 'within' ? 'within in expect' : '--within (heal.within)'
  return `${seconds(ms)} for the output; if the application may take longer, raise ${setting}`
}

/** The record, its story and the remedy. */
export function findingLines(finding: ApplicationFinding): string[] {
  const { remedy, excuse, waited, output = [] } = finding
  return [
    ...storyLines(finding),
    ...(waited ? [`waited: ${waitedText(waited)}`] : []),
    ...output.map((line) => `  | ${line}`),
    ...(remedy === undefined ? [] : [`remedy: ${remedy}`]),
    ...(excuse === undefined || finding.severity === 'note' ? [] : [excuse]),
  ]
}

/** `fired 3 times`. */
export function firedText({ fired, missed = 0, error, ineffective }: FaultOutcome): string {
  if (fired > 0 && ineffective !== undefined)
    return `fired ${plural(fired, 'time')}, but ${ineffective}`
  if (fired > 0 && missed > 0)
    return `fired only ${fired} of ${fired + missed} times: its moment did not come again`
  if (fired > 0) return `fired ${plural(fired, 'time')}`
  return error === undefined ? 'never fired' : `never fired: ${error}`
}

/** `tried 3 times`. */
export function triedText(tried: number): string {
  return tried === 0 ? 'never tried' : `tried ${plural(tried, 'time')}`
}

/** `Produce`, or `billing: Produce`. */
export function apiText({ application, api, group }: ErrorsMet): string {
  return `${application === undefined ? '' : `${application}: `}${api}${group ? ` of ${group}` : ''}`
}

/** `met 7 of 9; not met: NOT_COORDINATOR, late response`. */
function metText({ met, unmet }: ErrorsMet): string {
  if (unmet.length === 0) return `met all ${met.length}`
  return `met ${met.length} of ${met.length + unmet.length}; not met: ${unmet.join(', ')}`
}

/** The sentence before the scenario file of an inconclusive run. */
export function scenarioIntroduction(scenario: string): string {
  return scenario.startsWith(DRAFT_MARK)
    ? 'This scenario file is a start; complete it:'
    : 'This scenario file would decide it; check it against what the application is meant to do:'
}

/** What follows the reasons of an inconclusive run. The file begins at the margin, so that it can be copied. */
export function scenarioLines(scenario: string | undefined): string[] {
  return scenario === undefined
    ? []
    : ['', scenarioIntroduction(scenario), '', ...scenario.split('\n')]
}

/** The totals of the traffic. */
export function trafficLine({ traffic }: Pick<ApplicationReport, 'traffic'>): string {
  const { sent, acknowledged, fetched, commits, forgotten } = traffic
  const limit =
    forgotten > 0 ? `; ${forgotten} sent records were beyond the limit, and not checked` : ''
  return `sent ${sent}, acknowledged ${acknowledged}, fetched ${fetched}, ${plural(commits, 'commit')}${limit}`
}

/** `topic invoices: result, since it is declared`. */
export function roleText({ kind, name, role, evidence }: OutputRole): string {
  return `${kind} ${name}: ${role}, since ${evidence}`
}

/** What was checked: the topics, the groups, the roles and the expectations. */
export function subjectRows({
  topics,
  groups,
  roles,
  expect,
  requests,
  totals = [],
  ledger,
  applications = [],
}: ApplicationReport): (readonly [name: string, text: string])[] {
  const rows: (readonly [string, string])[] = [
    ['topics', topics.join(', ')],
    ['groups', groups.join(', ')],
    ...roles.map((each) => ['role', roleText(each)] as const),
    ...expect.map((each) => ['expect', expectationText(each)] as const),
    ...totals.map((each) => ['expect', each] as const),
    ...applications.flatMap(({ name, reads, writes, expect, traffic }) =>
      [
        `reads ${reads.join(', ') || 'nothing'}; writes ${writes.join(', ') || 'nothing'}`,
        ...expect.map((each) => `expect ${expectationText(each, WHERE_MAX)}`),
        trafficLine({ traffic }),
      ].map((text) => [name, text] as const),
    ),
    ...ledger.map(({ from, to, fates }) => {
      const counts = Object.entries(fates).map(([fate, count]) => `${count} ${fate}`)
      return ['inputs', `${from} to ${to.join(' or ')}: ${counts.join(', ')}`] as const
    }),
    [
      'requests',
      Object.entries(requests ?? {})
        .map((each) => each.join(' '))
        .join(', '),
    ],
  ]
  return rows.filter(([, text]) => text !== '')
}

function expectationText(expectation: Expectation, whereMax = Number.POSITIVE_INFINITY): string {
  if ('command' in expectation) return [expectation.command].flat().join(' ')
  const { from = 'what is sent', to, by, as, where, delivery, ordered } = expectation
  if (from === 'what is sent' && isStore([to].flat()[0])) return `${to}, ${delivery}`
  const condition = whereText(where ?? {})
  const shown = condition.length > whereMax ? `${condition.slice(0, whereMax)}…` : condition
  return [
    `${from} to ${[to].flat().join(' or ')} by ${by}${as === undefined ? '' : ` as ${[as].flat().join(' or ')}`}`,
    ...(where === undefined ? [] : [`where ${shown}`]),
    delivery,
    ...(ordered ? [ordered === 'key' ? 'ordered for each key' : 'ordered'] : []),
  ].join(', ')
}

/** The record that a finding is told through. */
export function recordLine(record: ApplicationFinding['record']): string[] {
  if (record === undefined) return []
  if (isStore(record.topic)) return [`${record.label} in ${record.topic}`]
  const offset = record.offset === undefined ? '' : ` offset ${record.offset}`
  return [`${record.label}, ${record.topic}-${record.partition}${offset}`]
}

/**
 * The plan as it stands after the run, without the tables that the reasons of an inconclusive run name already. If the
 * plan `isShown` already, only the outputs that are not checked.
 */
export function finalPlanLines(
  { plan, unfollowed, inconclusive }: ApplicationReport,
  isShown = false,
): string[] {
  const rest = unfollowed.filter(
    ({ output, reason }) => !inconclusive.some((it) => it.includes(output) && it.includes(reason)),
  )
  if (plan === undefined) return []
  return isShown ? rest.map(unfollowedLine) : planLines({ ...plan, unfollowed: rest })
}

/** The last line. That of a pass counts the outputs that were not checked, and names what was not tried. */
export function verdictLine(report: ApplicationReport): string {
  const violations = groupedByCause(report).filter(([{ severity }]) => severity === 'violation')
  const count = violations.length > 0 ? `, ${plural(violations.length, 'violation')}` : ''
  const { verdict, untried, unfollowed } = report
  // The lines above have the reasons and the advice.
  const names = new Set(untried.map((each) => each.replace(/(, since |; ).*/s, '')))
  const gaps = [
    ...(unfollowed[0] ? [`; not checked: ${plural(unfollowed.length, 'output')}`] : []),
    ...(untried[0] && verdict === 'passed' ? [`; not tried: ${[...names].join('; ')}`] : []),
  ]
  const limits = verdict === 'passed' || verdict === 'planned' ? gaps.join('') : ''
  const step = report.step ? `step ${report.step} of ` : ''
  return `${verdict.toUpperCase()}  ${step}${nameWithPart(report)}${count}, ${seconds(report.durationMs)}${limits}`
}

/** What was tried, and where the time went: a row for each step, and one for those of each reason that do not apply. */
export function trialRows({
  trials,
  times,
}: ApplicationReport): (readonly [name: string, text: string])[] {
  if (trials.every(({ step }) => step === FILE_STEP)) return []
  const timed = times.map(({ step, ms }) => {
    const own = trials.filter((each) => each.step === step)
    const count = (state: Trial['state']): number => own.filter((it) => it.state === state).length
    const owed = count('done') + count('open')
    const tried = owed === 0 ? '' : `${count('done')} of ${owed}`
    const [longest] = own.flatMap((each) => each.outage ?? []).sort((a, b) => b.ms - a.ms)
    const outage = longest ? `; the long outage lasted ${outageText(longest)}` : ''
    return [step, `${seconds(ms).padStart(7)}  ${tried}${outage}`.trimEnd()] as const
  })
  const unreached = trials.filter(
    (it) => it.state === 'open' && !times.some(({ step }) => step === it.step),
  )
  const inapplicable = trials.filter((each) => each.state === 'inapplicable')
  const reasons = [...new Set(inapplicable.map(({ reason }) => reason))].map((reason) => {
    const own = inapplicable.filter((each) => each.reason === reason)
    const names = own.map(({ application: it, name }) => (it ? `${name} of ${it}` : name))
    // The verdict lists a gap as not tried.
    const label = own.some(({ gap }) => gap) ? 'not tried' : 'does not apply'
    return [label, `${firstOf([...new Set(names)])}: ${reason}`] as const
  })
  const steps = [...new Set(unreached.map(({ step }) => step))]
  return [...timed, ...(steps[0] ? [['not reached', firstOf(steps)] as const] : []), ...reasons]
}

/** How a report is printed. */
export interface TextOptions {
  /** The user has seen the plan, so the report leaves it out. */
  readonly isPlanShown?: boolean
  readonly commandWith?: CommandWith
}

/** A finding with those that have its cause, and what to do next. */
export function groupLines(
  [finding, ...others]: FindingGroup,
  report: ApplicationReport,
  commandWith?: CommandWith,
): string[] {
  const details = findingLines(finding)
  // A note does not need its story, but the output of a process that failed may matter.
  const shown =
    finding.severity === 'note' && finding.remedy && !finding.output ? details.slice(-1) : details
  return [
    headlineOf(finding),
    ...[...shown, ...alsoLines(finding, others), ...nextSteps(finding, report, commandWith)].map(
      (line) => `  ${line}`,
    ),
  ]
}

/** An empty line follows each of the parts that has any lines. */
export function paragraphs(parts: readonly (readonly string[])[]): string[] {
  return parts.flatMap((lines) => (lines.length > 0 ? [...lines, ''] : []))
}

/** The whole report: the findings or the doubts, then the plan and the tables, and last the verdict. */
export function reportLines(
  report: ApplicationReport,
  { isPlanShown = false, commandWith }: TextOptions = {},
): string[] {
  const done = report.trials.filter(({ state }) => state === 'done').length
  const passed = `no violation was found${done > 0 ? ` in ${plural(done, 'trial')}` : ''}`
  return [
    ...paragraphs([
      report.verdict === 'passed' ? [passed] : report.inconclusive,
      ...groupedByCause(report).map((each) => groupLines(each, report, commandWith)),
      finalPlanLines(report, isPlanShown),
      report.verdict === 'planned' ? [] : tableLines(report),
    ]),
    ...(report.verdict === 'passed' ? report.untried : []).map((each) => `not tried: ${each}`),
    ...limitLines(report),
    ...scenarioLines(report.scenario).slice(1),
    verdictLine(report),
  ]
}

/** What a run does not claim, besides the outputs that it has not checked and the failures that it has not tried. */
export function uncheckedLimits({ unchecked, untried }: ApplicationReport): string[] {
  return unchecked.filter((each) => !untried.includes(each))
}

/** One line for each of `uncheckedLimits`. */
export function limitLines(report: ApplicationReport): string[] {
  return uncheckedLimits(report).map((each) => `not checked: ${each}`)
}

function tableLines(report: ApplicationReport): string[] {
  const width = Math.max(0, ...[...report.faults, ...report.windows].map(({ name }) => name.length))
  const trials = trialRows(report)
  const stepWidth = Math.max(0, ...trials.map(([name]) => name.length))
  // The steps that an early end has left out have a row of their own.
  const unmet = report.coverage.filter(
    ({ state, step }) =>
      state === 'unmet' &&
      !report.trials.some((it) => it.step === step && it.state === 'open') &&
      report.verdict !== 'violated',
  )
  return [
    ...(trials[0] ? [`${'step'.padEnd(stepWidth)}     time  trials done`] : []),
    ...trials.map(([name, text]) => `${name.padEnd(stepWidth)}  ${text}`),
    ...unmet.map(
      (it) =>
        `${'not met'.padEnd(stepWidth)}  ${it.step} on ${pathText(it)}: ${it.danger}${it.backlog ? `; no fault counts${backlogText(it)}` : ''}`,
    ),
    ...(trials[0] ? [''] : []),
    ...report.faults.map((each) => `fault     ${each.name.padEnd(width)}  ${firedText(each)}`),
    ...report.windows.map(
      ({ name, tried }) => `window    ${name.padEnd(width)}  ${triedText(tried)}`,
    ),
    ...report.errors.map((each) => `errors    ${apiText(each).padEnd(width)}  ${metText(each)}`),
    ...subjectRows(report).map(([name, text]) => `${name.padEnd(8)}  ${text}`),
    `records   ${trafficLine(report)}`,
    '',
    ...report.checks.map(({ status, statement }) => `${status.padEnd(8)}  ${statement}`),
  ]
}
