// `actorlog/vitest`. Workers send their news in batches, so the times are those that a worker has put into a result.
import { fileName } from './file-name.ts'
import { OUTSIDE_TESTS, type TestResult } from './span-line.ts'
import { now, SpanWriter } from './span-writer.ts'

/** Where the user's own vitest has its reporters, from 4.1 and before. */
const REPORTERS = { current: 'vitest/node', earlier: 'vitest/reporters' }

interface Reporter {
  onInit(vitest: Vitest): unknown
}

type Reporters = Partial<Record<'DefaultReporter' | 'GithubActionsReporter', new () => Reporter>>

interface Vitest {
  readonly config: { readonly root: string; readonly reporters: readonly unknown[] }
  readonly reporters: unknown[]
  import(specifier: string): Promise<Reporters>
}

interface Entity {
  readonly id: string
  readonly task?: { readonly result?: { readonly startTime?: number; readonly duration?: number } }
}

interface TestModule extends Entity {
  readonly moduleId: string
  readonly project: { readonly name: string }
  errors(): readonly unknown[]
}

interface InModule extends Entity {
  readonly fullName: string
  readonly module: TestModule
  readonly parent: Entity
}

interface TestSuite extends InModule {
  errors(): readonly unknown[]
}

interface TestCase extends InModule {
  result(): { readonly state: TestResult | 'pending' }
  diagnostic(): { readonly flaky: boolean } | undefined
}

/** An exception or a rejection that no test has caught. */
interface UnhandledError {
  readonly VITEST_TEST_PATH?: string
}

/** When a file ran. */
interface FileRun {
  readonly module: TestModule
  readonly from: number
  /** When it ended, or else when it had been loaded. */
  readonly to?: number
}

class Hooks {
  readonly #writer = SpanWriter.open()
  /** Our ids of what runs, by vitest's ids. */
  readonly #open = new Map<string, string>()
  /** By vitest's ids. */
  readonly #files = new Map<string, FileRun>()
  readonly #startedAt = now()
  #root = ''

  /** A reporter on the command line replaces all others, so as the only reporter it adds vitest's default. */
  async onInit(vitest: Vitest): Promise<void> {
    // Earlier releases call none of the hooks below.
    if (typeof vitest.import !== 'function')
      throw new Error(
        'actorlog/vitest needs vitest 3 or later. Leave it out, and give exec --junit.',
      )
    this.#root = vitest.config.root
    if (vitest.config.reporters.length > 1) return
    const ofNode = await vitest.import(REPORTERS.current)
    const { DefaultReporter, GithubActionsReporter } = ofNode.DefaultReporter
      ? ofNode
      : await vitest.import(REPORTERS.earlier)
    const isOnGithub = process.env['GITHUB_ACTIONS'] === 'true'
    for (const Usual of [DefaultReporter, isOnGithub ? GithubActionsReporter : undefined]) {
      if (Usual === undefined) continue
      const reporter = new Usual()
      vitest.reporters.push(reporter)
      await reporter.onInit(vitest)
    }
  }

  onTestModuleQueued(module: TestModule): void {
    const from = now()
    this.#files.set(module.id, { module, from })
    this.#begin(module, this.#nameOf(module), from)
  }

  onTestModuleCollected(module: TestModule): void {
    this.#reached(module, now())
  }

  onTestModuleEnd(module: TestModule): void {
    const time = now()
    this.#reached(module, time)
    this.#end(module, time, hasFailed(module) ? 'failed' : 'passed', true)
  }

  onTestRunEnd(_modules: unknown, errors: readonly (UnhandledError | undefined)[]): void {
    const files = [...this.#files.values()]
    this.#files.clear()
    // vitest 3 reports no end of a file that has no tests, or that throws while it defines them.
    for (const { module, to = now() } of files)
      if (hasFailed(module)) this.#end(module, to, 'failed', true)
    // Unhandled errors fail the run, but vitest tells of them only now, after their files have passed.
    for (const path of new Set(errors.map((it) => it?.VITEST_TEST_PATH))) {
      const own = files.filter(({ module }) => module.moduleId === path)
      if (own.length === 0) this.#addFailure(OUTSIDE_TESTS, this.#startedAt, now())
      for (const { module, from, to = now() } of own) {
        const isListed = hasFailed(module) || this.#open.has(module.id)
        if (!isListed) this.#addFailure(this.#nameOf(module), from, to)
      }
    }
  }

  onTestSuiteReady(suite: TestSuite): void {
    this.#beginInModule(suite)
  }

  onTestSuiteResult(suite: TestSuite): void {
    this.#end(suite, endOf(suite), hasFailed(suite) ? 'failed' : 'passed', true)
  }

  onTestCaseReady(test: TestCase): void {
    this.#beginInModule(test)
  }

  onTestCaseResult(test: TestCase): void {
    const { state } = test.result()
    if (state === 'pending') return
    this.#end(test, endOf(test), test.diagnostic()?.flaky && state === 'passed' ? 'flaky' : state)
  }

  /** vitest replaces the object of a file when it has loaded the file. */
  #reached(module: TestModule, to: number): void {
    const file = this.#files.get(module.id)
    if (file !== undefined) this.#files.set(module.id, { module, from: file.from, to })
  }

  #addFailure(name: string, from: number, to: number): void {
    this.#writer?.end(this.#writer.begin(name, from), { time: to, result: 'failed', suite: true })
  }

  #nameOf({ project, moduleId }: TestModule): string {
    return [project.name, fileName(this.#root, moduleId)].filter(Boolean).join(' > ')
  }

  #beginInModule(entity: InModule): void {
    const name = `${this.#nameOf(entity.module)} > ${entity.fullName}`
    this.#begin(entity, name, entity.task?.result?.startTime ?? now(), entity.parent)
  }

  #begin(entity: Entity, name: string, time: number, parent?: Entity): void {
    const id = this.#writer?.begin(name, time, parent && this.#open.get(parent.id))
    if (id !== undefined) this.#open.set(entity.id, id)
  }

  #end(entity: Entity, time: number, result: TestResult, suite?: boolean): void {
    const id = this.#open.get(entity.id)
    this.#open.delete(entity.id)
    if (id !== undefined) this.#writer?.end(id, { time, result, suite })
  }
}

/** Whether a file or a suite has a failure of its own. */
function hasFailed(suite: TestModule | TestSuite): boolean {
  return suite.errors().length > 0
}

/** A test that is skipped has no times. A start is rounded down, which the added millisecond makes up for. */
function endOf({ task }: Entity): number {
  const { startTime, duration } = task?.result ?? {}
  if (startTime === undefined || duration === undefined) return now()
  return Math.floor(startTime + duration) + 1
}

/** Tells `actorlog exec` when each test of vitest 3 or later runs: `vitest run --reporter=actorlog/vitest`. */
export const VitestReporter: new () => object = Hooks
