// Simulates a subject with many seeds and explains the findings: each broken guarantee once, shrunk, with a file that
// reproduces it and an HTML report.

import { writeFileSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import type { Plan } from '@actorlog/chaos/plan'
import { nodeFiles } from '@actorlog/io-node'
import type { ShrinkStep, Verdict } from '@actorlog/simulator'
import type { PooledRun, SimulationPool } from '@actorlog/simulator/pool'
import {
  buildReport,
  type Coverage,
  type Examined,
  examine,
  type Progress,
  promiseOf,
  search,
} from '@actorlog/simulator/search'
import { ownCommand } from '@actorlog/user-io'
import { version } from '@actorlog/user-io/version'
import { CheckingPool, isRepeatable } from './checking-pool.ts'
import { Inconclusive } from './inconclusive.ts'

/** The extent of the search, and its callbacks. */
export interface HuntOptions {
  /** The number of runs in parallel. Default: the number of cores. */
  readonly workers?: number
  /** Stop at the first finding. Default false. */
  readonly bail?: boolean
  /** The real time for shrinking each finding, in ms; 0 leaves findings as they are. */
  readonly shrinkMsMax?: number
  /** The folder for repros and reports. */
  readonly folder: string
  /** Ends the search early; findings up to then count. */
  readonly signal?: AbortSignal
  readonly keepsTimeline?: boolean
  /** For the commands of `expect`. Default: that of the process. */
  readonly env?: Readonly<NodeJS.ProcessEnv>
  /** Asks for `page`; gives the command that runs a plan again. */
  readonly commandOf?: (plan: Plan) => string
  /** The plans are of a scenario, whose traffic and faults were asked for. Default false. */
  readonly isScenario?: boolean
  readonly searched?: (progress: Progress) => void
  /** Called after each run, in the order of the seeds. */
  readonly ended?: (verdict: Verdict) => void
  readonly shrunk?: (step: ShrinkStep) => void
}

/** A broken guarantee, explained. */
export interface Failure extends Examined {
  readonly seed: string
  /** What should have been true, in words. */
  readonly promise: string
  /** The paths of the repro and the report. */
  readonly reproFile: string | undefined
  readonly reportFile: string
  /** The command that reproduces it. */
  readonly replay: string
}

/** The result of a search. */
export interface Hunt extends Progress {
  readonly realMs: number
  readonly coverage: Coverage
  readonly failures: readonly Failure[]
  /** Seeds that have failed too, but are not explained; each with its first checker. */
  readonly otherFailures: readonly { readonly seed: string; readonly checker: string }[]
  readonly last: PooledRun | undefined
  /** Why a search without failures proves nothing. */
  readonly inconclusive: readonly string[]
  /** What the scenario allows its application to do, from the first run with any. */
  readonly notes: readonly string[]
  /** For an inconclusive search of an application: the text of a scenario file that would decide it. */
  readonly scenario?: string
  /** With `commandOf`: the report of the first failure, or else of the last run. */
  readonly page: string | undefined
}

/** The result in one word. */
export function verdictOf(found: Hunt): 'passed' | 'violated' | 'inconclusive' {
  if (found.failed > 0) return 'violated'
  return found.runs === 0 || found.inconclusive.length > 0 ? 'inconclusive' : 'passed'
}

/** The most broken guarantees that are explained; others are only listed. */
const EXPLAINED_MAX = 3
const STEM_MAX = 80
const SHRINK_MS_MAX = 60_000

/** Runs all plans. */
export async function hunt(plans: Iterable<Plan>, options: HuntOptions): Promise<Hunt> {
  const { workers, bail = false, signal, keepsTimeline = false, searched, ended } = options
  const begunMs = performance.now()
  await using pool = new CheckingPool(
    workers === undefined ? {} : { workers },
    options.env ?? process.env,
  )
  const doubts = new Inconclusive()
  let notes: readonly string[] = []
  const outcome = await search(pool, plans, {
    bails: bail,
    keepsTimeline,
    ...(signal === undefined ? {} : { signal }),
    ...(searched === undefined ? {} : { told: searched }),
    ended: (verdict) => {
      if (options.isScenario === true) doubts.add(verdict)
      if (notes.length === 0) notes = verdict.application?.notes ?? []
      ended?.(verdict)
    },
  })
  const realMs = performance.now() - begunMs
  const failures: Failure[] = []
  const { last } = outcome
  const onlyTimeline = last && !isRepeatable(last.verdict.plan) ? last.timeline : undefined
  for (const verdict of differing(outcome.failures))
    failures.push(await explain(pool, verdict, options, onlyTimeline))
  const otherFailures = outcome.failures
    .filter(({ plan }) => failures.every(({ seed }) => seed !== plan.seed))
    .flatMap(({ plan: { seed }, findings }) =>
      findings.slice(0, 1).map(({ checker }) => ({ seed, checker })),
    )
  const inconclusive = outcome.failed > 0 ? [] : doubts.reasons
  let page = failures[0]?.page
  if (page === undefined && last !== undefined && options.commandOf !== undefined) {
    const { plan } = last.verdict
    const isComplete = keepsTimeline || signal?.aborted === true
    const run = isComplete ? last : await pool.run(plan, { keepsTimeline: true })
    page = buildReport({ ...run, inconclusive, replay: options.commandOf(plan) })
  }
  const scenario = inconclusive.length > 0 && doubts.scenario
  return {
    ...outcome,
    realMs,
    failures,
    otherFailures,
    inconclusive,
    notes,
    page,
    ...(scenario && { scenario }),
  }
}

/** Picks one run for each broken guarantee: the one with the fewest faults. */
function differing(failures: readonly Verdict[]): readonly Verdict[] {
  const byChecker = new Map<string, Verdict>()
  for (const failure of failures) {
    const { checker } = failure.findings[0] as { checker: string }
    const known = byChecker.get(checker)
    if (known === undefined || failure.plan.faults.length < known.plan.faults.length)
      byChecker.set(checker, failure)
  }
  return [...byChecker.values()].slice(0, EXPLAINED_MAX)
}

async function explain(
  pool: SimulationPool,
  verdict: Verdict,
  { folder, shrinkMsMax = SHRINK_MS_MAX, signal, shrunk }: HuntOptions,
  onlyTimeline: PooledRun['timeline'] | undefined,
): Promise<Failure> {
  const { seed } = verdict.plan
  const file = join(folder, fileStem(verdict.plan))
  const [reproFile, reportFile] = [`${file}.json`, `${file}.html`]
  const replay = `${ownCommand()} sim --replay ${relative('.', reproFile)}`
  const unshrunk = (): Promise<Examined> =>
    examine(pool, verdict, { shrinkMsMax: 0, version, replay, onlyTimeline })
  // Shrinking ends at the signal, but the failure is still reported.
  const examined = signal?.aborted
    ? await unshrunk()
    : await examine(pool, verdict, {
        shrinkMsMax,
        version,
        replay,
        onlyTimeline,
        ...(signal === undefined ? {} : { signal }),
        ...(shrunk === undefined ? {} : { told: shrunk }),
      }).catch((error: unknown) => {
        if (signal?.aborted) return unshrunk()
        throw error
      })
  // Node's own recursive `mkdir` never returns for a path below `/proc`.
  nodeFiles.makeFolder(resolve(folder))
  writeFileSync(reportFile, examined.page)
  if (examined.repro !== undefined) writeFileSync(reproFile, examined.repro)
  return {
    ...examined,
    seed,
    promise: promiseOf(examined.finding.checker),
    reproFile: examined.repro === undefined ? undefined : reproFile,
    reportFile,
    replay,
  }
}

function fileStem({ name, seed }: Plan): string {
  const words = name.endsWith(` ${seed}`) ? name : `${name} ${seed}`
  return words.replaceAll(/[^\w.-]+/g, '-').slice(0, STEM_MAX)
}
