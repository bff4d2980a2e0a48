// `actorlog/jest`. The times of tests are those of the worker, which Jest passes on from 29.6.
import { fileName } from './file-name.ts'
import { type JestConfig, type JestHooks, usualReporters } from './jest-output.ts'
import { now, SpanWriter } from './span-writer.ts'

interface TestFile {
  readonly path: string
  readonly context: { readonly config: { readonly id?: string } }
}

interface TestCase {
  readonly ancestorTitles: readonly string[]
  readonly title: string
  readonly startedAt?: number | null
}

interface CaseResult extends TestCase {
  readonly status: string
  readonly duration?: number | null
  readonly invocations?: number
}

interface FileResult {
  /** The file has not loaded, or an `afterAll` has failed. */
  readonly testExecError?: unknown
  readonly testResults: readonly CaseResult[]
}

interface Begun {
  readonly id: string
  readonly time: number
}

interface OpenFile extends Begun {
  readonly name: string
  readonly running: (Begun & { readonly name: string })[]
  /** The ids of failed attempts, by name. Jest repeats tests in their order. */
  readonly failed: Map<string, string[]>
}

class Hooks {
  readonly #writer = SpanWriter.open()
  readonly #files = new Map<string, OpenFile>()
  readonly #usual: readonly JestHooks[]
  readonly #root: string

  constructor(config: JestConfig) {
    this.#root = config.rootDir
    this.#usual = usualReporters(config)
  }

  async onRunStart(...values: unknown[]): Promise<void> {
    await this.#passOn('onRunStart', ...values)
  }

  async onTestStart(file: TestFile): Promise<void> {
    const [name, time] = [fileName(this.#root, file.path), now()]
    const id = this.#writer?.begin(name, time)
    if (id !== undefined)
      this.#files.set(keyOf(file), { id, time, name, running: [], failed: new Map() })
    await this.#passOn('onTestStart', file)
  }

  async onTestCaseStart(file: TestFile, test: TestCase): Promise<void> {
    const open = this.#files.get(keyOf(file))
    if (this.#writer !== undefined && open !== undefined) {
      const [name, time] = [nameOf(open, test), test.startedAt ?? open.time]
      open.running.push({ name, time, id: this.#writer.begin(name, time, open.id) })
    }
    await this.#passOn('onTestCaseStart', file, test)
  }

  async onTestCaseResult(file: TestFile, test: CaseResult): Promise<void> {
    const open = this.#files.get(keyOf(file))
    const hasRun = test.status === 'passed' || test.status === 'failed'
    if (this.#writer !== undefined && open !== undefined && hasRun)
      endTest(this.#writer, open, test)
    await this.#passOn('onTestCaseResult', file, test)
  }

  async onTestResult(file: TestFile, result: FileResult, all: unknown): Promise<void> {
    const [open, time] = [this.#files.get(keyOf(file)), now()]
    this.#files.delete(keyOf(file))
    if (this.#writer !== undefined && open !== undefined) {
      for (const test of result.testResults) {
        if (test.status === 'passed' || test.status === 'failed') continue
        const id = this.#writer.begin(nameOf(open, test), time, open.id)
        this.#writer.end(id, { time, result: 'skipped' })
      }
      // Jest 30 gives an uncaught error to the test that has caused it, even if that test was reported as passed.
      const hasLateFailure = result.testResults.some(
        (it) => it.status === 'failed' && !open.failed.has(nameOf(open, it)),
      )
      const own = result.testExecError || hasLateFailure ? 'failed' : 'passed'
      this.#writer.end(open.id, { time, result: own, suite: true })
    }
    await this.#passOn('onTestResult', file, result, all)
  }

  async onRunComplete(...values: unknown[]): Promise<void> {
    await this.#passOn('onRunComplete', ...values)
  }

  async #passOn(hook: string, ...values: unknown[]): Promise<void> {
    for (const reporter of this.#usual) await reporter[hook]?.(...values)
  }
}

function endTest(writer: SpanWriter, file: OpenFile, test: CaseResult): void {
  const name = nameOf(file, test)
  const at = file.running.findIndex(
    (it) => it.name === name && it.time === (test.startedAt ?? it.time),
  )
  const [begun] = at < 0 ? [] : file.running.splice(at, 1)
  // An older Jest tells of no start, and then only the file's start is known.
  const id = begun?.id ?? writer.begin(name, file.time, file.id)
  const time = begun && typeof test.duration === 'number' ? begun.time + test.duration : now()
  const failed = file.failed.get(name) ?? []
  const retryOf = (test.invocations ?? 1) > 1 ? failed.shift() : undefined
  if (test.status === 'failed') file.failed.set(name, [...failed, id])
  // Jest 29 starts all of `test.concurrent` with the file, but reports each as if it began at its turn. It does not say
  // which tests those are. Its results, unlike those of Jest 30, have no start.
  const earliest = test.startedAt === undefined ? file.time : undefined
  const result = test.status === 'failed' ? 'failed' : 'passed'
  writer.end(id, { time, result, retryOf, earliest })
}

/** Two projects may run the same file at once. */
function keyOf({ context, path }: TestFile): string {
  return `${context.config.id} ${path}`
}

function nameOf(file: OpenFile, { ancestorTitles, title }: TestCase): string {
  return [file.name, ...ancestorTitles, title].join(' > ')
}

/** Tells `actorlog exec` when each test of Jest runs: `jest --reporters=actorlog/jest`. */
export const JestReporter: new (config: never) => object = Hooks
