// What a runner takes, and what it gives to the rules.
import type { Entry } from './account.ts'
import type { Results } from './placement.ts'
import type { Violation } from './rules.ts'
import type { Pause } from './virtual-node/process.ts'

/** What only a run on virtual threads shows. */
export interface VirtualFacts {
  readonly pauses: readonly Pause[]
  readonly warnings: readonly string[]
  /** The shared memory that was not free between the phases 'warm' and 'closing'. */
  readonly memoryLeaks: readonly string[]
}

/** What the rules say of one run. */
export interface Verdict {
  readonly violations: readonly Violation[]
  readonly results: Results
  /** Whether a promise is of a virtual thread that was killed within a call, so that nobody could await it. */
  isOrphan?(promise: unknown): boolean
}

/** One program in one placement. */
export interface Subject {
  readonly plan: object
  /** How many steps of the virtual workers precede each death. */
  readonly deaths: readonly number[]
  judge(entries: readonly Entry[], virtual?: VirtualFacts): Verdict
}

/** The exports of the module that performs a plan. */
export interface Program {
  runProgram(plan: object, account: SharedArrayBuffer): Promise<void>
}
