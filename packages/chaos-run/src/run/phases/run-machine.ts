// Which phase of a run comes next. Pure: how a phase has ended goes in, and the next phase comes out.
//
//   start ──▶ observe ──▶ ended
//     ├──▶ timed-faults ──▶ heal ──▶ ended
//     └──▶ baseline ──▶ plan ──▶ try ──▶ recover ──▶ compare ──▶ file-faults ──▶ heal ──▶ ended
//                                 ▲─────────────────────┘
//   any other phase that does not end with `done` ──▶ heal; a baseline has its plan in any case
import type { Doubt } from '../../checks/finding.ts'
import type { Policy } from '../../facts/policy.ts'

/** `at` is the position of a moment of the battery. */
export type Phase =
  | {
      readonly name:
        | 'start'
        | 'observe'
        | 'baseline'
        | 'plan'
        | 'file-faults'
        | 'timed-faults'
        | 'heal'
        | 'ended'
    }
  | { readonly name: 'try' | 'recover' | 'compare'; readonly at: number }

/** Why no further fault begins. */
export type EarlyEnd =
  /** The application never got to work, or has ended; with the reasons, if the run without faults shows them. */
  | { readonly type: 'unjudgeable'; readonly reasons?: readonly string[] | undefined }
  /** The user has asked for no more than the plan; or it shows these doubts, which rule out a pass. */
  | { readonly type: 'planned'; readonly doubts: readonly Doubt[] }
  /** No further fault can change the verdict. */
  | { readonly type: 'decided' }
  /** The feeds have written their `count` of records, and a fault waits for more. */
  | { readonly type: 'out-of-input' }
  /** The application has not resumed since the fault at this time. */
  | { readonly type: 'stuck'; readonly sinceMs: number }

/** The plan says how many moments the battery has. */
export type PhaseEnd = { readonly type: 'done'; readonly moments?: number } | EarlyEnd

export const DONE = { type: 'done' } as const

/** The phases of one run. */
export class RunMachine {
  phase: Phase = { name: 'start' }
  earlyEnd: EarlyEnd | undefined
  readonly #policy: Policy
  #moments = 0

  constructor(policy: Policy) {
    this.#policy = policy
  }

  /** The current phase has ended in this way. */
  ended(end: PhaseEnd): void {
    if (end.type === 'done') this.#moments = end.moments ?? this.#moments
    else this.earlyEnd ??= end
    this.phase = this.#next(this.phase)
  }

  #next(phase: Phase): Phase {
    const { name } = phase
    if (name === 'observe' || name === 'heal' || name === 'ended') return { name: 'ended' }
    if (name === 'start' && this.#policy.isQuick) return { name: 'observe' }
    if (name === 'start' && !this.#policy.followsApplication) return { name: 'timed-faults' }
    if (name === 'baseline') return { name: 'plan' }
    if (this.earlyEnd || name === 'file-faults' || name === 'timed-faults') return { name: 'heal' }
    if (!('at' in phase)) return name === 'start' ? { name: 'baseline' } : this.#from(0)
    if (name === 'compare') return this.#from(phase.at + 1)
    // After the last fault, healing waits for the application.
    if (this.#from(phase.at + 1).name === 'heal') return { name: 'heal' }
    return { name: name === 'try' ? 'recover' : 'compare', at: phase.at }
  }

  #from(at: number): Phase {
    if (at < this.#moments) return { name: 'try', at }
    return { name: this.#policy.hasFileFaults ? 'file-faults' : 'heal' }
  }
}
