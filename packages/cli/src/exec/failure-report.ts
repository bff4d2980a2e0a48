// What `exec` adds for a failed command: its failed tests, and its trace. A command that passes never loads this.

import type { RunnerLines, RunTest } from '@actorlog/test-traces/spans'
import { failedOf, testsOfRun } from '@actorlog/test-traces/spans'
import type { FailedRun } from '@actorlog/test-traces/trace'
import { type TraceContext, writeTrace } from '@actorlog/test-traces/trace'
import type { Warn } from '@actorlog/user-io'
import type { FailureChoices } from './failure-flags.ts'

/** What the last lines and their JSON say of the failure. */
export interface FailureReport {
  /** Undefined without `--junit`, if the runner has reported no test. */
  readonly failedTests: readonly RunTest[] | undefined
  readonly tracePath: string | undefined
}

/** `commandStartedAt` tells this run's JUnit XML files from older files. */
export async function reportFailure(
  run: Omit<FailedRun, 'tests'> & { readonly commandStartedAt: number },
  { junit, trace, lines }: FailureChoices & { readonly lines: RunnerLines | undefined },
  context: TraceContext,
): Promise<FailureReport> {
  const warnings = [...run.warnings]
  const warn: Warn = (message) => {
    warnings.push(message)
    context.warn(message)
  }
  const span = { from: run.commandStartedAt, to: run.endedAt }
  const tests = await testsOfRun({ lines, junit }, span, warn)
  const failedTests = tests && failedOf(tests)
  const tracePath =
    trace && (await writeTrace({ ...run, tests: tests ?? [], warnings }, trace, context))
  return { failedTests, tracePath }
}
