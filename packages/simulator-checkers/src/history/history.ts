// All operations of a run, in the order of their calls. A client adds an operation when it calls, and ends it when it
// knows the outcome; operations still open at the end of the run become `info`.
import { assert } from '@actorlog/assert'
import type { Call, Operation, Outcome } from './operation.ts'

/** A run with more operations than this is out of control. */
const OPERATIONS_MAX = 10_000_000

/** The operations of one run. */
export class History {
  readonly #operations: Operation[] = []
  readonly #nowUs: () => number
  readonly #ended: ((operation: Operation) => void) | undefined
  #endings = 0

  /** `ended` is called at each end, for triggers. */
  constructor(nowUs: () => number, ended?: (operation: Operation) => void) {
    this.#nowUs = nowUs
    this.#ended = ended
  }

  get operations(): readonly Operation[] {
    return this.#operations
  }

  /** Takes the caller's object over: copying so many fields is slow, and so is every later access to the copy. */
  called<Kind extends Operation>(call: Call<Kind>): Kind {
    assert(this.#operations.length < OPERATIONS_MAX, 'a history has an end')
    const operation = call as unknown as { -readonly [Name in keyof Operation]: Operation[Name] }
    operation.index = this.#operations.length
    operation.calledAtUs = this.#nowUs()
    operation.outcome = 'open'
    operation.endedAtUs = undefined
    operation.endedAs = -1
    operation.error = undefined
    this.#operations.push(operation as Operation)
    return operation as Kind
  }

  /** Ends an operation with its outcome. */
  end<Kind extends Operation>(
    operation: Kind,
    outcome: Exclude<Outcome, 'open'>,
    known: Partial<Kind> = {},
  ): void {
    assert(operation.outcome === 'open', 'an operation ends once', { index: operation.index })
    Object.assign(operation, known)
    operation.outcome = outcome
    operation.endedAtUs = this.#nowUs()
    operation.endedAs = this.#endings++
    this.#ended?.(operation)
  }

  /** The run is over: the outcome of open operations will never be known. */
  close(): void {
    for (const operation of this.#operations)
      if (operation.outcome === 'open') this.end(operation, 'info')
  }
}
