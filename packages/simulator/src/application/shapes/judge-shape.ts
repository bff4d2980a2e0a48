// Whether a verdict is true: it must agree with the planted bug, and with the model's own count.
import { eventText, type RunEvent, type RunStep, reportLines } from '@actorlog/chaos/application'
import { runShape, type ShapeRun } from './run-shape.ts'
import { type Shape, shapeText } from './shape.ts'

/** One shape to judge. */
export interface ShapeTask {
  readonly shape: Shape
  readonly seed: number
  /** The only step to run. */
  readonly step?: RunStep | undefined
}

/** What has come of it. */
export interface JudgedShape {
  /** What is wrong with the verdict; undefined if it is true. */
  readonly mistake: string | undefined
  /** The shape, the count and the verdict. */
  readonly line: string
  /** The events of the run, and its report. */
  readonly details: readonly string[]
  /** Undefined if the run has failed. */
  readonly report?: ShapeRun['report']
}

export async function judgeShape({ shape, seed, step }: ShapeTask): Promise<JudgedShape> {
  const events: string[] = []
  const told = (atMs: number, event: RunEvent): void =>
    void events.push(`${(atMs / 1000).toFixed(1).padStart(6)} s  ${eventText(event)}`)
  const about = `${seed} ${shapeText(shape)}`
  try {
    const run = await runShape(shape, seed, { step, told })
    const { report, outcome } = run
    const { inputs, lost, doubled, stoodStill } = outcome
    const count = `${inputs} inputs, lost ${lost}, doubled ${doubled}${stoodStill ? ', stood still' : ''}`
    const violation = report.findings.find(({ severity }) => severity === 'violation')
    const said = violation?.summary ?? report.inconclusive[0]
    const verdict = `${report.verdict} in ${Math.round(report.durationMs / 1000)} s`
    const line = [about, count, verdict, said ?? []].flat().join(': ')
    const details = [...events, ...reportLines(report, { isBrief: false })]
    return { mistake: mistakeOf(shape, run), line, details, report }
  } catch (error) {
    const stack = error instanceof Error ? [error.stack ?? ''] : []
    return { mistake: 'error', line: `${about}: ${error}`, details: [...events, ...stack] }
  }
}

function mistakeOf(
  { bug }: Shape,
  { report: { verdict, findings }, outcome }: ShapeRun,
): string | undefined {
  const isDamaged = outcome.lost + outcome.doubled > 0 || outcome.stoodStill
  if (bug === 'none' && isDamaged) return 'the sound model has a bug'
  if (verdict === 'inconclusive') return 'no verdict'
  if (verdict === 'passed') return bug === 'none' ? undefined : 'false pass'
  if (!isDamaged) return 'false violation'
  const isStall = findings.some(
    (it) => it.severity === 'violation' && it.check === 'consumer-stalled',
  )
  return outcome.lost + outcome.doubled > 0 || isStall ? undefined : 'wrong finding'
}
