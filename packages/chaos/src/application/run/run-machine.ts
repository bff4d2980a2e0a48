// Which phase of a run comes next. Pure: how a phase has ended goes in, and the next phase comes out.
//
//   start ──▶ observe ──▶ ended
//     └──▶ baseline ──▶ try ──▶ recover ──▶ compare ──▶ file-faults ──▶ heal ──▶ ended
//                        ▲─────────────────────┘
//   any phase that does not end with `done` ──▶ heal
import { FILE_STEP, type RunStep } from '../facts/policy.ts'

/** `at` is the position of a moment of the battery. */
export type Phase =
  | { readonly name: 'start' | 'observe' | 'baseline' | 'file-faults' | 'heal' | 'ended' }
  | { readonly name: 'try' | 'recover' | 'compare'; readonly at: number }

/** Why no further fault begins. */
export type EarlyEnd =
  /** The application never got to work, or has ended; with the reasons, if the run without faults shows them. */
  | { readonly type: 'unjudgeable'; readonly reasons?: readonly string[] | undefined }
  /** No further fault can change the verdict. */
  | { readonly type: 'decided' }
  /** The application has not resumed since the fault at this time. */
  | { readonly type: 'stuck'; readonly sinceMs: number }

/** The baseline says how many moments the battery has. */
export type PhaseEnd = { readonly type: 'done'; readonly moments?: number } | EarlyEnd

/** The phases of one run. */
export class RunMachine {
  phase: Phase = { name: 'start' }
  earlyEnd: EarlyEnd | undefined
  readonly #steps: readonly RunStep[]
  #moments = 0

  constructor(steps: readonly RunStep[]) {
    this.#steps = steps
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
    if (name === 'start' && this.#steps.includes('settings')) return { name: 'observe' }
    if (this.earlyEnd !== undefined || name === 'file-faults') return { name: 'heal' }
    if (!('at' in phase)) return name === 'start' ? { name: 'baseline' } : this.#from(0)
    if (name === 'compare') return this.#from(phase.at + 1)
    // After the last fault, healing waits for the application.
    if (this.#from(phase.at + 1).name === 'heal') return { name: 'heal' }
    return { name: name === 'try' ? 'recover' : 'compare', at: phase.at }
  }

  #from(at: number): Phase {
    if (at < this.#moments) return { name: 'try', at }
    return { name: this.#steps.includes(FILE_STEP) ? 'file-faults' : 'heal' }
  }
}
