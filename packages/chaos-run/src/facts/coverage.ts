// The table of steps and paths, which decides whether a run without violations is a pass.

import { plural } from '@actorlog/io-interfaces/wording'
import type { ApplicationHistory } from '../tap/application-history.ts'
import type { Disturbance } from './exposure.ts'
import { firstOf } from './story.ts'

/** From an input of one application to an output that it was seen to reach. */
export interface Path {
  /** `none`: the application makes its records itself. */
  readonly input: 'topic' | 'requests' | 'store' | 'none'
  readonly from: string
  /** `store` includes receivers and totals. `unseen`: no id is followed, as with a command of `expect`. */
  readonly output: 'topic' | 'dead-letters' | 'store' | 'unseen'
  readonly to: string
}

/** What a danger is decided on: one fault of its step, and one path. */
export interface Encounter {
  readonly fault: Disturbance
  /** When the step of the fault began. */
  readonly stepMs: number
  readonly path: Path
  /** All paths of the application. */
  readonly paths: readonly Path[]
  readonly history: ApplicationHistory
}

/** What must have been at stake at a fault, for its step to have tested a path. */
export interface Danger {
  /** A clause: `SIGTERM came while inputs were received and not yet finished`. */
  readonly text: string
  /** One fault meets the work on only one input topic, so each topic is fed alone in turn. */
  readonly isPerInput?: boolean
  appliesTo(path: Path): boolean
  isMet(encounter: Encounter): boolean
}

/** One cell of the table. */
export interface CoverageCell extends Path {
  readonly application?: string | undefined
  readonly step: string
  readonly danger: string
  readonly state: 'met' | 'inapplicable' | 'unmet'
  /** It is not met because the application had not caught up: so many inputs were waiting when its step began. */
  readonly backlog?: number
}

/** Why a cell is not met, if it is for a backlog; otherwise empty. */
export function backlogText({ backlog }: CoverageCell): string {
  if (backlog === undefined) return ''
  return `, since the application had not caught up with ${plural(backlog, 'input')}`
}

/** `orders to invoices`. */
export function pathText({
  from,
  to,
  application,
}: Path & Pick<CoverageCell, 'application'>): string {
  return `${from} to ${to}${application === undefined ? '' : ` in ${application}`}`
}

/** For each path with cells that are not met: `deployment on orders to invoices`. */
export function unmetTexts(cells: readonly CoverageCell[]): string[] {
  const unmet = cells.filter(({ state }) => state === 'unmet')
  return [...new Set(unmet.map(pathText))].map((path) => {
    const own = unmet.filter((each) => pathText(each) === path)
    const why = own.every(({ backlog }) => backlog) && own[0] ? backlogText(own[0]) : ''
    return `${firstOf(own.map(({ step }) => step))} on ${path}${why}`
  })
}

/** The topics among the inputs of these paths. */
export function inputTopicsOf(paths: readonly Path[]): string[] {
  return [...new Set(paths.flatMap(({ input, from }) => (input === 'topic' ? from : [])))]
}
