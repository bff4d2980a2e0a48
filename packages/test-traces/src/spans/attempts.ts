// Pairs the lines of a runner as they are read. What it keeps is bounded, and failures are kept longest.
import type { EndLine, SpanLine, TestResult } from '../reporters/span-line.ts'
import { shortName, TESTS_MAX } from './run-test.ts'

/** Beyond `TESTS_MAX`, for tests that fail or have not ended yet. */
const SPARE_MAX = 10_000
/** Deeper tests lose their parent, so that a walk to the root stays short. */
const DEPTH_MAX = 100

/** One run of a test or a suite. */
export interface Attempt {
  readonly name: string
  readonly alias?: string | undefined
  readonly parent: Attempt | undefined
  readonly depth: number
  from: number
  /** Undefined, as is `result`, until it ends. */
  to?: number
  result?: TestResult
  /** It may have begun as early as this. */
  earliest?: number | undefined
  isSuite?: boolean
  /** The failed attempt before it. */
  earlier?: Attempt | undefined
  wasRetried?: boolean
}

/** The attempts of one command. */
export class Attempts {
  readonly all: Set<Attempt> = new Set()
  /** How many tests the limit has left out. */
  omitted = 0
  /** Ends without a begin. */
  unpaired = 0
  readonly #open = new Map<string, Attempt>()
  readonly #failed = new Map<string, Attempt>()

  add(line: SpanLine): void {
    if (line.event === 'end') return this.#end(line)
    if (this.all.size >= TESTS_MAX + SPARE_MAX) {
      this.omitted += 1
      return
    }
    const outer = line.parent === undefined ? undefined : this.#open.get(line.parent)
    const parent = outer !== undefined && outer.depth < DEPTH_MAX ? outer : undefined
    const depth = (parent?.depth ?? 0) + 1
    const alias = line.alias && shortName(line.alias)
    const attempt = { name: shortName(line.name), alias, parent, depth, from: line.time }
    this.#open.set(line.id, attempt)
    this.all.add(attempt)
  }

  /** What has begun with this id, and has not ended. */
  open(id: string): Attempt | undefined {
    return this.#open.get(id)
  }

  #end({ id, time, result, suite = false, retryOf, earliest }: EndLine): void {
    const attempt = this.#open.get(id)
    if (attempt === undefined) {
      this.unpaired += 1
      return
    }
    this.#open.delete(id)
    attempt.to = time
    attempt.result = result
    attempt.earliest = earliest
    attempt.isSuite = suite
    attempt.earlier = retryOf === undefined ? undefined : this.#failed.get(retryOf)
    if (attempt.earlier !== undefined) attempt.earlier.wasRetried = true
    if (result === 'failed') this.#failed.set(id, attempt)
    else if (suite) this.all.delete(attempt)
    else if (this.all.size > TESTS_MAX) {
      this.all.delete(attempt)
      this.omitted += 1
    }
  }
}
