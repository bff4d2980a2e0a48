// Decides within which time each test of a JUnit XML file has run.
//
// The format does not say what a `timestamp` is. Writers put a start there, an end, or the moment at which another
// process heard of the test. So a test gets the time of the whole command, unless its writer declares itself and
// test/compatibility/test-spans checks that writer's times.
import type { TimeSpan } from '@actorlog/console/history-filter'
import type { RunTest } from '../spans/run-test.ts'
import type { JunitReport, JunitSuite } from './junit-xml.ts'

/** jest-junit stamps each file with its start in the worker, in UTC and cut to seconds. */
const JEST_TITLE = 'jest tests'
const JEST_STAMP = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d$/
const JEST_PRECISION_MS = 1_000

const CAVEATS = {
  file: 'the XML gives only the time of its file',
  run: "the XML does not say when a test ran; actorlog's reporters do",
}

/** In the order of the file. `run` is the time of the command. */
export function testsOf({ title, cases }: JunitReport, run: TimeSpan): RunTest[] {
  return cases.map(({ name, xmlName, result, durationMs, suite }) => {
    const span = title === JEST_TITLE ? spanOfJestFile(suite, run) : undefined
    return {
      name,
      ...(result === 'failed' && { xmlName }),
      result,
      durationMs,
      span: span ?? run,
      caveat: span ? CAVEATS.file : CAVEATS.run,
    }
  })
}

/** Undefined unless the times fit into the run. */
function spanOfJestFile(
  { timestamp = '', durationMs }: JunitSuite,
  run: TimeSpan,
): TimeSpan | undefined {
  if (!JEST_STAMP.test(timestamp) || durationMs === undefined) return undefined
  const start = Date.parse(`${timestamp}Z`)
  const fits = start + JEST_PRECISION_MS > run.from && start + durationMs <= run.to
  if (!fits) return undefined
  const to = Math.ceil(start + JEST_PRECISION_MS + durationMs)
  return { from: Math.max(run.from, start), to: Math.min(run.to, to) }
}
