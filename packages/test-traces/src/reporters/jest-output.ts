// Jest's own reporters, for a run in which `actorlog/jest` has taken their place.
import { realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'

/** What we read of Jest's global configuration. */
export interface JestConfig {
  readonly rootDir: string
  readonly verbose?: boolean | undefined
  readonly reporters?: readonly unknown[] | undefined
}

/** A reporter, by the names of its methods. */
export type JestHooks = Partial<Record<string, (...values: unknown[]) => unknown>>

type Reporters = Record<
  'DefaultReporter' | 'VerboseReporter' | 'SummaryReporter',
  new (
    config: JestConfig,
  ) => JestHooks
>

/** None if the user has chosen another reporter too. */
export function usualReporters(config: JestConfig): JestHooks[] {
  if ((config.reporters?.length ?? 0) > 1) return []
  const { DefaultReporter, VerboseReporter, SummaryReporter } = reportersOfJest(config)
  const OfFiles = config.verbose ? VerboseReporter : DefaultReporter
  return [new OfFiles(config), new SummaryReporter(config)]
}

/** Under pnpm and Yarn, each package finds only its own dependencies. */
function reportersOfJest({ rootDir }: JestConfig): Reporters {
  const starts = [
    () => realpathSync(process.argv[1] ?? ''),
    () => createRequire(join(rootDir, 'package.json')).resolve('jest'),
  ]
  let cause: unknown
  for (const start of starts) {
    try {
      return createRequire(createRequire(start()).resolve('@jest/core'))('@jest/reporters')
    } catch (error) {
      cause = error
    }
  }
  throw new Error("actorlog/jest cannot find Jest's own reporters: add --reporters=default", {
    cause,
  })
}
