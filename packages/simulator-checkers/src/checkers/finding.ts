// A broken promise: which one, where, and the evidence.

/** One breach, readable for people and machines. */
export interface Finding {
  /** The checker or invariant: `C03`, `W05`. */
  readonly checker: string
  /** What happened, in a sentence with names and numbers. */
  readonly sentence: string
  /** When it first became visible. */
  readonly atUs: number
  readonly topic?: string
  readonly partition?: number
  readonly offset?: number
  readonly broker?: number
  /** The smallest set of operations that shows it, by index. */
  readonly operations: readonly number[]
  /** For the user's application: the record, its story and the remedy, as lines. */
  readonly explanation?: readonly string[]
  /** For an error that ended the run: the calls that led to it, innermost first. */
  readonly stack?: readonly string[]
  /** For the user's application: equal for findings of one checker that have the same cause. */
  readonly cause?: string
}

/** Limit per checker and run: more add no information. */
export const FINDINGS_MAX = 20
