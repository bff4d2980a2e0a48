// Fills in the table of steps and paths from the history of one application.
import type { CoverageCell, Danger, Path } from '../../facts/coverage.ts'
import { disturbancesOf } from '../../facts/exposure.ts'
import { FILE_STEP } from '../../facts/policy.ts'
import type { Trial } from '../../facts/trials.ts'
import type { ApplicationHistory } from '../../tap/application-history.ts'
import { STEPS } from './battery.ts'
import { isUsual, NEAR_TRAFFIC } from './dangers.ts'
import { crashBeforeSend } from './list/crash-before-send.ts'
import { refusedSends } from './list/refused-sends.ts'
import { serviceOutage } from './list/service-outage.ts'
import { sends } from './needs.ts'
import type { BatteryStep } from './step.ts'

type Row = Pick<BatteryStep, 'name' | 'danger' | 'needs'>

const OF_FILE: Row = { name: FILE_STEP, needs: [], danger: NEAR_TRAFFIC }

/**
 * The paths that a danger applies to. The work that a step aims at may belong to no path, such as the sends to a topic
 * without ids. Its faults then count for each path that they meet at work.
 */
function fitting(danger: Danger, paths: readonly Path[]): Danger {
  return paths.some((path) => isUsual(path) && danger.appliesTo(path)) ? danger : OF_FILE.danger
}

/** The cells of a step that is tried, in the order of the paths. */
export function rowOf(
  { name: step, danger: given }: Row,
  paths: readonly Path[],
  history: ApplicationHistory,
): CoverageCell[] {
  let current = FILE_STEP
  const events = new Set(
    history.events.filter((event) => {
      if (event.type === 'step') current = event.name ?? FILE_STEP
      // Some sends are made only when a call fails, so the step of that failure holds them back and refuses them.
      const isHeldSend = event.type === 'crashed' && event.window === 'held-send'
      const isRefusal =
        event.type === 'fault' && event.kind === 'refusal' && current === serviceOutage.name
      if (isRefusal) return step === refusedSends.name
      return current === step || (isHeldSend && step === crashBeforeSend.name)
    }),
  )
  const faults = disturbancesOf(history).filter((it) => it.kind !== 'exit' && events.has(it.event))
  const starts = [...events].filter((event) => event.type === 'step')
  const stepMs = starts[0]?.atMs ?? 0
  const backlog = starts.every((each) => each.backlog) ? starts[0]?.backlog : undefined
  return paths.map((path) => {
    const danger = isUsual(path) ? fitting(given, paths) : given
    const cell = { step, ...path, danger: danger.text }
    if (!danger.appliesTo(path)) return { ...cell, state: 'inapplicable' }
    if (backlog !== undefined) return { ...cell, state: 'unmet', backlog }
    const isMet = faults.some((fault) => danger.isMet({ fault, stepMs, path, paths, history }))
    return { ...cell, state: isMet ? 'met' : 'unmet' }
  })
}

/** A row for each step that has trials. */
export function coverageOf(
  paths: readonly Path[],
  trials: readonly Trial[],
  history: ApplicationHistory,
): CoverageCell[] {
  return [...STEPS, OF_FILE].flatMap((row) => {
    const { name: step, danger, needs } = row
    const own = trials.filter((each) => each.step === step)
    if (own.length === 0) return []
    if (own.some(({ state }) => state !== 'inapplicable')) return rowOf(row, paths, history)
    // The first send may have come after the steps had been chosen.
    const isOwed = needs.includes(sends) && needs.every((need) => !need({ history }))
    const cells = isOwed ? rowOf(row, paths, history) : []
    return paths.map((path, at): CoverageCell => {
      const state = (danger.appliesTo(path) && cells[at]?.state) || 'inapplicable'
      return { step, ...path, danger: danger.text, state }
    })
  })
}
