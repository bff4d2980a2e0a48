// Whether a verdict is true: it must agree with the planted bug, and with the model's own count.
import type { ShapeRun } from './run-shape.ts'
import type { Shape } from './shape.ts'

/** What is wrong with the verdict; undefined if it is true. */
export function whyWrong({ bug }: Shape, { report, outcome }: ShapeRun): string | undefined {
  const { verdict } = report
  const isDamaged = outcome.lost + outcome.doubled > 0 || outcome.stoodStill
  if (bug === 'none' && isDamaged) return 'the sound model has a bug'
  if (verdict === 'inconclusive') return 'no verdict'
  if (verdict === 'passed') return bug === 'none' ? undefined : 'false pass'
  return isDamaged ? undefined : 'false violation'
}

/** `230 inputs, lost 1, doubled 0`. */
export function outcomeText({ outcome }: ShapeRun): string {
  const { inputs, lost, doubled, stoodStill } = outcome
  return `${inputs} inputs, lost ${lost}, doubled ${doubled}${stoodStill ? ', stood still' : ''}`
}
