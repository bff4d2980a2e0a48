// What a run owes before it may pass. The list follows from the run without faults, or from the faults of a file.

import { plural, seconds } from '@actorlog/io-interfaces/wording'
import { firstOf } from './story.ts'

/** One fault at one moment, or one error of one request. */
export type Trial = {
  /** The entry of `applications` that it is about. */
  readonly application?: string | undefined
  readonly step: string
  /** `a crash after call 3 of 7`, `OffsetFetch gets NOT_COORDINATOR`. */
  readonly name: string
  /** Of a long outage of a service. */
  readonly outage?: Outage
} & TrialState

/** How long an outage has lasted, and what the application did to end it before its time. */
export interface Outage {
  readonly ms: number
  readonly until?: 'exited' | 'gave up its input'
}

/** `4.2 s, until the application exited`. */
export function outageText({ ms, until }: Outage): string {
  return `${seconds(ms)}${until === undefined ? '' : `, until the application ${until}`}`
}

/** `gap` names a whole kind of failure that is left untried, for the line of the verdict. */
export type TrialState =
  | { readonly state: 'done' }
  | { readonly state: 'open'; readonly reason: string }
  | { readonly state: 'inapplicable'; readonly reason: string; readonly gap?: string }

/** A pass needs none of these: one sentence for the open trials of each reason. */
export function openReasons(trials: readonly Trial[]): string[] {
  const open = trials.filter((each) => each.state === 'open')
  return [...new Set(open.map(({ reason }) => reason))].map((reason) => {
    const names = [...new Set(open.flatMap((each) => (each.reason === reason ? each.name : [])))]
    const subject = names[1] ? `${plural(names.length, 'trial')} (${firstOf(names)})` : names[0]
    return `${subject} ${reason}`
  })
}

/** The kinds of failure that could not be tried. */
export function gapsOf(trials: readonly Trial[]): string[] {
  return [...new Set(trials.flatMap((each) => (each.state === 'inapplicable' && each.gap) || []))]
}
