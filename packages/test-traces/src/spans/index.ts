// The tests of a run, from the lines that its runner prints.

export { failedTestLines } from './failed-test-lines.ts'
export type { RunTest } from './run-test.ts'
export { type RunnerLines, runnerLinesOf } from './runner-lines.ts'
export { failedOf, testsOfRun } from './tests-of-run.ts'
