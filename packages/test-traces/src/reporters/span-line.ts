// The lines by which a test runner tells `exec` when each test begins and ends (reference/test-spans.md).
// The pytest plug-in and the jar's listener write them too.

/** The variable that has the absolute path of the file. */
export const SPANS_VARIABLE = 'ACTORLOG_SPANS'

/** The name of a failure that the runner has given to no test and no file. */
export const OUTSIDE_TESTS = 'an error outside the tests'

/** In the order in which tests are listed. `flaky`: an attempt has failed, and a later attempt has passed. */
export const TEST_RESULTS = ['failed', 'flaky', 'passed', 'skipped'] as const

/** How a test has ended. */
export type TestResult = (typeof TEST_RESULTS)[number]

/** A test, or a suite such as a file, begins. */
export interface BeginLine {
  readonly event: 'begin'
  /** No other test that runs at the same time has it, in any process. */
  readonly id: string
  /** In ms since 1970. */
  readonly time: number
  readonly name: string
  /** `CLASS > NAME` as in JUnit XML, if `name` may differ from that. */
  readonly alias?: string | undefined
  /** The id of the suite or test that contains it. */
  readonly parent?: string | undefined
}

/** It ends. */
export interface EndLine {
  readonly event: 'end'
  readonly id: string
  readonly time: number
  /** A suite has failed only if it has a failure of its own, as in a hook. */
  readonly result: TestResult
  readonly suite?: boolean | undefined
  /** The id of the failed attempt before this attempt. */
  readonly retryOf?: string | undefined
  /** The test may have begun as early as this, before the time of its first line. */
  readonly earliest?: number | undefined
}

export type SpanLine = BeginLine | EndLine
