// Chooses the tests of a failed command from its two sources.
import type { TimeSpan } from '@actorlog/console/history-filter'
import type { Warn } from '@actorlog/user-io'
import { withReportedSpans } from './matched-tests.ts'
import { reportedTests } from './reported-tests.ts'
import type { RunTest } from './run-test.ts'
import type { RunnerLines } from './runner-lines.ts'

/** The failed tests come first. Undefined: there is neither a line nor `--junit`. */
export async function testsOfRun(
  { lines, junit }: { readonly lines: RunnerLines | undefined; readonly junit: readonly string[] },
  run: TimeSpan,
  warn: Warn,
): Promise<RunTest[] | undefined> {
  const reported = lines === undefined ? [] : reportedTests(await lines.read(warn), run)
  const failedCount = failedOf(reported).length
  if (junit.length === 0) {
    if (reported.length > 0 && failedCount === 0)
      warn('the runner has reported no failed test, so the lines are of the whole run')
    return reported.length > 0 ? reported : undefined
  }
  const ofXml = (await import('../junit/read-tests.ts')).readTests(junit, run, warn)
  const failedInXml = failedOf(ofXml)
  if (failedInXml.length + failedCount === 0)
    warn('--junit found no failed test, so the lines are of the whole run')
  return reported.length > 0 ? withReportedSpans(failedInXml, reported) : ofXml
}

export function failedOf(tests: readonly RunTest[]): RunTest[] {
  return tests.filter(({ result }) => result === 'failed')
}
