// Turns the events of node:test into lines, in the process of the tests and at the moment of each event.
import { resolve } from 'node:path'
import { fileName } from './file-name.ts'
import { OUTSIDE_TESTS, type TestResult } from './span-line.ts'
import { now, type SpanWriter } from './span-writer.ts'

/** The data of `test:dequeue`, `test:complete` and `test:fail`. Older releases have no ids. */
export interface NodeTest {
  readonly name: string
  readonly nesting: number
  readonly file?: string
  readonly line?: number
  readonly column?: number
  readonly testId?: number
  readonly parentId?: number
  readonly skip?: unknown
  readonly todo?: unknown
  readonly details?: {
    readonly passed: boolean
    readonly duration_ms: number
    readonly type?: string
    readonly error?: { readonly failureType?: string }
  }
}

interface Begun {
  readonly id: string
  readonly name: string
}

interface Running extends Begun {
  readonly test: NodeTest
  readonly time: number
}

/** The tests of one process. */
export class NodeTestSpans {
  readonly #writer: SpanWriter
  readonly #folder: string
  /** Only in a process that the runner has started for one file. */
  readonly #file: Begun | undefined
  readonly #running = new Set<Running>()
  readonly #startedAt = now()
  #hasTests = false
  #hasFailure = false
  /** The file whose top-level `after` has failed. */
  #fileOfFailedHook: string | undefined

  constructor(writer: SpanWriter, folder: string, file: string | undefined) {
    this.#writer = writer
    this.#folder = folder
    if (file === undefined) return
    const name = fileName(folder, file)
    this.#file = { name, id: writer.begin(name, now()) }
  }

  began(test: NodeTest): void {
    const time = now()
    this.#hasTests = true
    this.#running.add({ ...this.#begin(test, time), test, time })
  }

  ended(test: NodeTest): void {
    const time = now()
    const same = [...this.#running].filter((it) => isSame(it.test, test))
    // Without ids, only the duration tells apart tests of one name and line that run at once.
    const latestBegin = time - (test.details?.duration_ms ?? 0) + 1
    const begun = same.findLast((it) => it.time <= latestBegin) ?? same[0]
    if (begun !== undefined) this.#running.delete(begun)
    // A test that never began was cancelled by the failure of its suite.
    const result = begun === undefined ? 'skipped' : resultOf(test)
    this.#hasFailure ||= result === 'failed'
    const suite = test.details?.type === 'suite' || undefined
    this.#writer.end((begun ?? this.#begin(test, time)).id, { time, result, suite })
  }

  /** A top-level `after` has no other event than this one. It does not even change the exit code. */
  failed({ name, file, details }: NodeTest): void {
    if (name === file && details?.error?.failureType === 'hookFailed')
      this.#fileOfFailedHook = fileName(this.#folder, file)
  }

  /** The process has failed by itself if a top-level hook has, or if no test explains its exit code. */
  exited(code: number): void {
    const isExplained = code === 0 || this.#hasFailure || this.#running.size > 0
    const hasFailed = this.#fileOfFailedHook !== undefined || !isExplained
    const end = { time: now(), result: hasFailed ? 'failed' : 'passed', suite: true } as const
    if (this.#file !== undefined) return this.#writer.end(this.#file.id, end)
    // A program that a test has started has no tests, and may fail on purpose.
    const name = this.#fileOfFailedHook ?? (this.#hasTests ? OUTSIDE_TESTS : undefined)
    if (hasFailed && name !== undefined)
      this.#writer.end(this.#writer.begin(name, this.#startedAt), end)
  }

  #begin(test: NodeTest, time: number): Begun {
    const parents = [...this.#running].filter(
      (it) =>
        it.test.nesting === test.nesting - 1 &&
        it.test.testId === (test.parentId ?? it.test.testId),
    )
    // Without ids, the parent is unknown while several suites run at once.
    const parent = parents.length === 1 ? parents[0] : this.#file
    const outer = parent?.name ?? (test.file && fileName(this.#folder, test.file))
    // With one process for all files, a file that does not load is a test with its path as the name.
    const isFile = resolve(this.#folder, test.name) === test.file
    const name = isFile
      ? fileName(this.#folder, test.file)
      : [outer, test.name].filter(Boolean).join(' > ')
    return { name, id: this.#writer.begin(name, time, parent?.id) }
  }
}

function isSame(a: NodeTest, b: NodeTest): boolean {
  const fields = ['testId', 'name', 'nesting', 'file', 'line', 'column'] as const
  return fields.every((field) => a[field] === b[field])
}

function resultOf({ skip, todo, details }: NodeTest): TestResult {
  if (skip !== undefined || todo !== undefined) return 'skipped'
  const isOfTests = details?.type === 'suite' && details.error?.failureType === 'subtestsFailed'
  return details?.passed || isOfTests ? 'passed' : 'failed'
}
