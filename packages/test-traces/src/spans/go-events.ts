// Reads the events of `go test -json` as lines of ours. `go doc test2json` describes them.
import type { TestResult } from '../reporters/span-line.ts'
import type { Attempt, Attempts } from './attempts.ts'

/** Go rounds the duration of a test to this. */
const ROUNDING_MS = 10
/** So many tests of a package can have their late ends corrected by the next test. */
const RECENT_MAX = 100
const RESULTS = new Map<string, TestResult>([
  ['pass', 'passed'],
  ['bench', 'passed'],
  ['fail', 'failed'],
  ['skip', 'skipped'],
])

/** One line of Go. */
export interface GoEvent {
  readonly action: string
  /** When the `go` command has read the news from the test's process. A result from the cache may have none. */
  readonly time: number | undefined
  readonly package: string
  /** Undefined: it is about the package. */
  readonly test: string | undefined
  readonly elapsedMs: number | undefined
}

/** Adds Go's tests to `attempts`. A package is a suite. */
export class GoEvents {
  readonly #attempts: Attempts
  /** Packages with a test that explains their failure. */
  readonly #explained = new WeakSet<Attempt>()
  /** The tests of a package that have not ended, by their ids. */
  readonly #running = new WeakMap<Attempt, Map<string, Attempt>>()
  /** Tests that have called `t.Parallel()` at once, and have done nothing while they wait for their turn. */
  readonly #waiting = new WeakSet<Attempt>()
  /** Of a package: the last tests that have ended. Of a running test: those that had ended when it began. */
  readonly #ended = new WeakMap<Attempt, readonly Attempt[]>()

  constructor(attempts: Attempts) {
    this.#attempts = attempts
  }

  add(event: GoEvent): void {
    const { action, time, test } = event
    const result = RESULTS.get(action)
    if (time === undefined) return
    if (!result && !['start', 'run', 'pause', 'cont'].includes(action)) return
    const id = idOf(event.package)
    // Before 1.20, a package had no event for its start.
    if (this.#attempts.open(id) === undefined)
      this.#attempts.add({ event: 'begin', id, time, name: event.package })
    const suite = this.#attempts.open(id)
    if (suite === undefined) return
    if (test !== undefined) this.#addOfTest({ ...event, time, test }, suite)
    else if (result !== undefined) this.#endPackage(id, suite, time, result)
  }

  #endPackage(id: string, suite: Attempt, time: number, result: TestResult): void {
    let isExplained = this.#explained.has(suite)
    for (const [testId, test] of this.#running.get(suite) ?? []) {
      if (this.#waiting.has(test))
        this.#attempts.add({ event: 'end', id: testId, time: test.from, result: 'skipped' })
      // A benchmark has no event for its end.
      else if (result !== 'failed') this.#attempts.add({ event: 'end', id: testId, time, result })
      else isExplained = true
    }
    const own = isExplained ? 'passed' : result
    this.#attempts.add({ event: 'end', id, time: time + 1, result: own, suite: true })
  }

  #addOfTest(event: GoEvent & { time: number; test: string }, suite: Attempt): void {
    const { action, time, test, elapsedMs = 0 } = event
    const id = idOf(event.package, test)
    const running = this.#running.get(suite) ?? new Map<string, Attempt>()
    this.#running.set(suite, running)
    if (action === 'run') {
      const [name, parent] = [`${event.package} > ${test}`, this.#parentOf(event.package, test)]
      this.#attempts.add({ event: 'begin', id, time, name, parent })
    }
    const [attempt, result] = [this.#attempts.open(id), RESULTS.get(action)]
    if (attempt === undefined) return
    running.set(id, attempt)
    const ended = this.#ended.get(suite) ?? []
    if (action === 'run') this.#ended.set(attempt, ended)
    if (action === 'pause' && time - attempt.from <= ROUNDING_MS) this.#waiting.add(attempt)
    if (action === 'cont' && this.#waiting.delete(attempt)) attempt.from = time
    if (result === undefined) return
    // The duration is the test's own, and so corrects a late stamp. From the cache, it is that of an earlier run.
    const latestBegin = time - elapsedMs + ROUNDING_MS / 2
    if (latestBegin >= suite.from) attempt.from = Math.min(attempt.from, latestBegin)
    // The lines of a package are in order, so the tests that had ended did so before this begin, whatever their stamps.
    for (const earlier of this.#ended.get(attempt) ?? []) {
      earlier.from = Math.min(earlier.from, attempt.from)
      earlier.to = Math.min(earlier.to ?? time, Math.floor(attempt.from) + 1)
    }
    this.#ended.delete(attempt)
    this.#ended.set(suite, [...ended.slice(1 - RECENT_MAX), attempt])
    if (result === 'failed') this.#explained.add(suite)
    running.delete(id)
    this.#attempts.add({ event: 'end', id, time: time + 1, result })
  }

  /** The name of a subtest may have slashes of its own. */
  #parentOf(name: string, test: string): string {
    for (let end = test.lastIndexOf('/'); end > 0; end = test.lastIndexOf('/', end - 1)) {
      const id = idOf(name, test.slice(0, end))
      if (this.#attempts.open(id) !== undefined) return id
    }
    return idOf(name)
  }
}

function idOf(name: string, test = ''): string {
  return `go ${name} ${test}`
}
