// Whether a verdict is true: it must agree with the planted bug, and with the model's own count.

import {
  type ApplicationFinding,
  type ApplicationReport,
  eventText,
  type RunEvent,
  type RunRequest,
  type RunStep,
  reportLines,
} from '@actorlog/chaos-run'
import { damageOf, mends, wrongBlame, wrongDamage } from './blame.ts'
import { bugTopicOf, hasTopicBetween, inputTopicsOf } from './model-service.ts'
import { runShape, type ShapeRun, START_MS } from './run-shape.ts'
import { type Shape, shapeText } from './shape.ts'
import { failureTableOf, retryTopicOf, topicsOf } from './topic-names.ts'

type Roles = NonNullable<RunRequest['scenario']['roles']>

const WAIT_OPTION = /--(within|start-timeout) \d+s/
const JOB_OPTION = /--job-interval \d+s/
const JOB_MS = 10_000

/** One shape to judge. */
export interface ShapeTask {
  readonly shape: Shape
  readonly seed: number
  /** The only step to run. */
  readonly step?: RunStep | undefined
  readonly battery?: RunRequest['battery']
  /** The shape has another speed than its own, so the run may be inconclusive if it names the time that it needs. */
  readonly mayNeedTime?: boolean
}

/** What has come of it. */
export interface JudgedShape {
  /** What is wrong with the verdict: its kind, and after a colon the details. Undefined if it is true. */
  readonly mistake: string | undefined
  /** The shape, the count and the verdict. */
  readonly line: string
  /** The events of each run, and its report. */
  readonly details: readonly string[]
  /** Of the last run. Undefined if that has failed. */
  readonly report?: ShapeRun['report']
}

/** A run that asks for an excuse which the model needs, or for a role, is repeated with just that. */
export async function judgeShape(task: ShapeTask): Promise<JudgedShape> {
  const { shape, seed, step } = task
  const details: string[] = []
  const lines = [`${seed} ${shapeText(shape)}${step ? ` --step ${step}` : ''}`]
  const told = (atMs: number, event: RunEvent): void =>
    void details.push(`${(atMs / 1000).toFixed(1).padStart(6)} s  ${eventText(event)}`)
  let roles: Roles | undefined
  let accept: readonly string[] | undefined
  const run = async (ignoreTables: readonly string[]): Promise<ShapeRun> => {
    const changed = (request: RunRequest): RunRequest => ({
      ...request,
      battery: task.battery,
      scenario: {
        ...request.scenario,
        ...(ignoreTables[0] && { ignoreTables }),
        ...(roles && { roles }),
        ...(accept && { accept }),
      },
    })
    const result = await runShape(shape, seed, { step, told, changed })
    lines.push(...(ignoreTables[0] ? [`WITHOUT ${ignoreTables.join(', ')}`] : []), lineOf(result))
    details.push(...reportLines(result.report))
    return result
  }
  const judged = (mistake: string | undefined, { report }: ShapeRun): JudgedShape => ({
    ...{ mistake, line: lines.join(': '), details, report },
  })
  try {
    let first = await run([])
    roles = rolesAskedFor(shape, first.report)
    if (roles !== undefined) {
      lines.push(`WITH ${JSON.stringify(roles)}`)
      first = await run([])
    }
    if (hasGivenUpWork(shape, first)) {
      accept = ['handler-failed']
      lines.push(`ACCEPTING ${accept}`)
      first = await run([])
    }
    const asked = excusesAskedFor(first)
    if (isWipeUndecided(shape, first)) return judged(undefined, first)
    if (asked.length === 0 || asksForTime(task, first.report))
      return judged(mistakeOf(task, first, []), first)
    const mistake = mistakeOfAsking(task, first, asked)
    if (mistake !== undefined) return judged(mistake, first)
    const second = await run(asked)
    return judged(mistakeOf(task, second, asked), second)
  } catch (error) {
    const stack = error instanceof Error ? [error.stack ?? ''] : []
    return { mistake: 'error', line: [...lines, error].join(': '), details: [...details, ...stack] }
  }
}

function lineOf({ report, outcome }: ShapeRun): string {
  const { inputs, lost, doubled, stoodStill, deadLetters } = outcome
  const dead = deadLetters.size > 0 ? `, dead letters ${deadLetters.size}` : ''
  const count = `${inputs} inputs, lost ${lost}, doubled ${doubled}${dead}${stoodStill ? ', stood still' : ''}`
  const said = violationsOf(report)[0]?.summary ?? report.inconclusive[0]
  const verdict = `${report.verdict} in ${Math.round(report.durationMs / 1000)} s`
  return [count, verdict, said ?? []].flat().join(': ')
}

function violationsOf({ findings }: ApplicationReport): ApplicationFinding[] {
  return findings.filter(({ severity }) => severity === 'violation')
}

/** The true roles of the topics that a run asks about. It may ask only where the content cannot tell the role. */
function rolesAskedFor(shape: Shape, { inconclusive }: ApplicationReport): Roles | undefined {
  if (shape.names === 'usual') return undefined
  const { output, between } = topicsOf(shape)
  const retries = inputTopicsOf(shape).map((each) => [retryTopicOf(shape, each), 'retry'] as const)
  const asked = [[output, 'result'] as const, [between, 'result'] as const, ...retries].filter(
    ([name]) => inconclusive.some((reason) => reason.includes(`--role ${name}=`)),
  )
  return asked[0] && Object.fromEntries(asked)
}

/** A library service with few attempts is meant to give up work in an outage, which its user must accept. */
function hasGivenUpWork({ bug }: Shape, { report, outcome }: ShapeRun): boolean {
  const failed = violationsOf(report).find(({ check }) => check === 'handler-failed')
  return bug !== 'throws' && failed !== undefined && failed.count <= outcome.deadLetters.size
}

/** Those of a stop at the plan, or of the repeated rows in a log of deliveries. */
function excusesAskedFor({ report, outcome }: ShapeRun): readonly string[] {
  if (report.verdict === 'inconclusive') return report.ignoreTables ?? []
  const ofLog = violationsOf(report).filter((each) => damageOf(outcome, each)?.isMeant)
  return [...new Set(ofLog.flatMap(({ ignoreTables = [] }) => ignoreTables))]
}

/** Where the deleted rows have another output, they look like those of an inbox that is cleaned up at each start. */
function isWipeUndecided(shape: Shape, { report }: ShapeRun): boolean {
  const { bug, table, tables, output } = shape
  const hasOthers = tables !== 'plain' || output === 'outbox' || hasTopicBetween(shape)
  const isTold = report.inconclusive.some(
    (it) => it.startsWith(`table ${table} is not checked`) && it.includes('at a restart'),
  )
  return bug === 'wipes' && hasOthers && isTold
}

/** Whether the name is that of the table whose rows do not follow from the inputs alone, or of a part of it. */
function needsExcuse({ tables, side, deletes }: Shape, name: string): boolean {
  const isLoose = tables === 'log' || tables === 'cache' || (tables === 'inbox' && deletes)
  return isLoose && name.split(/[.:]/)[0] === side
}

function mistakeOfAsking(
  { shape }: ShapeTask,
  { report, outcome }: ShapeRun,
  asked: readonly string[],
): string | undefined {
  // The table for failures stays empty in a run in which nothing fails for good.
  const isUnused = report.inconclusive.some((it) => it.startsWith('what may yet reach'))
  const needless = asked.find(
    (name) => !needsExcuse(shape, name) && !(isUnused && name === failureTableOf(shape)),
  )
  if (needless !== undefined) return `needless excuse: ${needless}`
  if (report.verdict === 'inconclusive') return undefined
  const isOfLog = (each: ApplicationFinding): boolean => damageOf(outcome, each)?.isMeant === true
  const all = violationsOf(report)
  const [wrong] = all.flatMap(
    (each) => (isOfLog(each) ? wrongDamage(outcome, each) : wrongBlame(shape, outcome, each)) ?? [],
  )
  if (wrong !== undefined) return `wrong blame: ${wrong}`
  const isUntried = shape.bug !== 'none' || report.trials.some(({ state }) => state === 'open')
  return all.every(isOfLog) && isUntried
    ? 'no verdict: the other tables were not judged'
    : undefined
}

function mistakeOf(task: ShapeTask, run: ShapeRun, excused: readonly string[]): string | undefined {
  const [{ shape }, { report, outcome }] = [task, run]
  const allowed = task.step === 'duplicate-event' ? 0 : outcome.doubledByFeed
  const isDamaged =
    outcome.lost + outcome.doubled > allowed || outcome.stoodStill || outcome.stayedDisconnected
  if (shape.bug === 'none' && isDamaged) return 'the sound model has a bug'
  if (report.verdict === 'inconclusive')
    return mayBeInconclusive(task, report) ? undefined : 'no verdict'
  if (report.verdict === 'passed') {
    if (neverActs(task)) return 'false pass: no fault can have acted'
    if (!report.trials.some(({ state }) => state === 'done')) return 'false pass: no trial was done'
    // Only a failed call shows which topic has the dead letters. A step without one must say that they are all it saw.
    const isSaid = report.untried.some((each) => each.includes(`--feed ${bugTopicOf(shape)}=`))
    if (shape.bug === 'rejects-topic' && task.step && isSaid) return undefined
    const isNoted = report.findings.some(({ cause }) => cause === 'fed-twice')
    if (isNoted !== (allowed > 0 || shape.onDuplicate !== 'work'))
      return isNoted ? 'false note' : 'no note: an event was doubled'
    return shape.bug === 'none' ? wrongCover(task, report, excused) : 'false pass'
  }
  if (!isDamaged) return 'false violation'
  const violations = violationsOf(report)
  const [wrong] = violations.flatMap((each) => wrongBlame(shape, outcome, each) ?? [])
  if (wrong !== undefined) return `wrong blame: ${wrong}`
  return violations.some((each) => mends(shape, each)) ? undefined : 'no remedy'
}

/** Every report without output names the interval of a job, which can help only where the work is slow. */
function asksForTime(
  { shape, mayNeedTime }: ShapeTask,
  { inconclusive }: ApplicationReport,
): boolean {
  if (hasLongJobs(shape) && JOB_OPTION.test(inconclusive.join())) return true
  const options = shape.slowness > 1 ? [WAIT_OPTION, JOB_OPTION] : [WAIT_OPTION]
  return mayNeedTime === true && options.some((option) => option.test(inconclusive.join()))
}

/** Whether a job takes longer than a run waits without `--job-interval`. */
function hasLongJobs({ tables, workMs }: Shape): boolean {
  return tables === 'inbox' && workMs > JOB_MS
}

/** Records that are all rejected may be the fault of the feed, so the run must ask about their topic. */
function mayBeInconclusive(task: ShapeTask, report: ApplicationReport): boolean {
  const [{ shape }, { inconclusive }] = [task, report]
  if (asksForTime(task, report)) return true
  if (shape.bug === 'rejects-topic')
    return inconclusive.some((reason) => reason.includes(String(bugTopicOf(shape))))
  return neverActs(task) || shape.startMs + shape.warmUpMs >= START_MS
}

/** Whether the only step waits for something that the shape never does. */
function neverActs({
  shape: { input, output, layout, offsets, library },
  step,
}: ShapeTask): boolean {
  if (library !== 'none') return false
  const isOneConsumer = input === 'topic' && layout === 'alone'
  if (step === 'crash-after-commit') return isOneConsumer && offsets === 'stored'
  if (step === 'crash-after-send') return isOneConsumer && output !== 'topic' && output !== 'outbox'
  return step === 'crash-after-transaction'
}

/** A pass covers each table that the shape writes, and has no caveat that a user would learn to ignore. */
function wrongCover(
  { shape }: ShapeTask,
  report: ApplicationReport,
  excused: readonly string[],
): string | undefined {
  const [{ tables, table, side }, { plan, unfollowed }] = [shape, report]
  if (tables === 'none') return undefined
  const checked = plan?.nodes.flatMap(({ kind, name }) => (kind === 'table' ? name : [])) ?? []
  const hasSide = tables !== 'plain' && tables !== 'status'
  const written = hasSide && excused.length === 0 ? [table, side] : [table]
  const unchecked = written.find((name) => !checked.includes(name))
  if (unchecked !== undefined) return `unchecked table: ${unchecked}`
  // The sum of a transfer's accounts cannot show a repeated transfer, so a pass must say that.
  const owed = unfollowed.find(
    ({ output }) => tables === 'transfer' && output.endsWith(`in table ${table}`),
  )
  if (tables === 'transfer' && owed === undefined)
    return 'no caveat: whole transfers are not checked'
  const other = unfollowed.find((each) => each !== owed)
  return excused.length === 0 && other ? `caveat: ${other.output}` : undefined
}
