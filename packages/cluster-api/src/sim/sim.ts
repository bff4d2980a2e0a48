// Simulations for programs and tests, with the same search as on the command line.
import { join } from 'node:path'
import type { Plan } from '@actorlog/chaos/plan'
import { compileScenario } from '@actorlog/chaos/scenario'
import { type Duration, durationMs, type OptionNames, refuseUnknownOptions } from '@actorlog/client'
import { simCatalogue } from '@actorlog/simulator/library'
import { isRepeatable } from './checking-pool.ts'
import { failedSeeds } from './failed-seeds.ts'
import { type Failure, hunt } from './hunt.ts'
import { failureText, neverFiredText, spanLine } from './hunt-text.ts'
import { plansOf, type Span, type Subject } from './subject.ts'

/** Options of `sim`, with the span of seeds and time. */
export interface SimOptions extends Span {
  /** The number of runs in parallel. Default: the number of cores. */
  readonly workers?: number
  /** Continues after the first finding, to look for others. Default false. */
  readonly goesOn?: boolean
  /** The real time for shrinking each finding. Default 1 minute; 0 leaves findings as they are. */
  readonly shrinkFor?: Duration
  /** The folder for findings; seeds that failed before are read from it and tried first. Default `.actorlog/sim`. */
  readonly folder?: string
  /** Stops the simulation when it aborts. */
  readonly signal?: AbortSignal
}

/** A broken guarantee. */
export interface SimFinding {
  /** The seed of the run that found it. */
  readonly seed: string
  /** What should have been true. */
  readonly promise: string
  /** What happened instead. */
  readonly sentence: string
  /** The whole finding in words: the smallest plan that breaks the guarantee, what happened, and how to replay it. */
  readonly story: string
  /** The command that reproduces it. */
  readonly replay: string
  /** The path of an HTML report. */
  readonly report: string
}

/** The result of a simulation. */
export interface SimOutcome {
  /** Whether no run broke a guarantee. `inconclusive` says if the runs proved nothing. */
  readonly isOk: boolean
  /** The number of runs that were made. */
  readonly runs: number
  /** The time that passed in the simulated clusters, in ms. */
  readonly virtualMs: number
  /** The guarantees that were broken. */
  readonly findings: readonly SimFinding[]
  /** Kinds of faults that were planned but never took effect, so their consequences remain untested. */
  readonly neverFired: readonly string[]
  /** Why runs without findings prove nothing: no traffic, or a fault of the scenario that fired in no run. */
  readonly inconclusive: readonly string[]
  /** The result in one line. */
  readonly summary: string
}

/** A simulation broke a guarantee, or proved nothing. The message describes all findings, or all reasons. */
export class SimulationError extends Error {
  /** The name of the error's class. */
  override readonly name = 'SimulationError'
  /** Whether a guarantee was broken, or the runs proved nothing. */
  readonly code: 'PROMISE_BROKEN' | 'INCONCLUSIVE'
  /** The whole result of the simulation. */
  readonly outcome: SimOutcome

  constructor(outcome: SimOutcome) {
    const { findings, inconclusive } = outcome
    const isInconclusive = findings.length === 0 && inconclusive.length > 0
    super(
      isInconclusive
        ? `the simulation is inconclusive: ${inconclusive.join('; ')}`
        : findings.map(({ story }) => story).join('\n\n'),
    )
    this.code = isInconclusive ? 'INCONCLUSIVE' : 'PROMISE_BROKEN'
    this.outcome = outcome
    // The stack of this throw would be of no use; the message says what to look at.
    this.stack = `${this.name}: ${this.message}`
  }
}

const optionNames: OptionNames<SimOptions> = {
  seed: true,
  seeds: true,
  time: true,
  workers: true,
  goesOn: true,
  shrinkFor: true,
  folder: true,
  signal: true,
}

const FOLDER = join('.actorlog', 'sim')

/**
 * Simulates a scenario or a swarm, in virtual time and on its own threads.
 *
 * @example
 * ```ts
 * const outcome = await sim(
 *   scenario({
 *     topics: [{ name: 'orders' }],
 *     workloads: [workload('queue')],
 *     faults: faults().every('10s', fault('kill'), { for: '3s' }),
 *   }),
 *   { seeds: 20 },
 * )
 * console.log(outcome.summary)
 * ```
 */
export async function sim(subject: Subject, options: SimOptions = {}): Promise<SimOutcome> {
  refuseUnknownOptions('sim', options, optionNames)
  const { goesOn = false, folder = FOLDER, shrinkFor, ...rest } = options
  const isOnce =
    !('swarm' in subject) && !isRepeatable(compileScenario(subject, { catalogue: simCatalogue }))
  const failed = isOnce ? [] : failedSeeds(folder, subject)
  const found = await hunt(allPlans(subject, rest, new Set(failed)), {
    ...rest,
    ...(shrinkFor === undefined ? {} : { shrinkMsMax: durationMs(shrinkFor) }),
    folder,
    bail: !goesOn,
    keepsTimeline: isOnce,
    isScenario: !('swarm' in subject),
  })
  rest.signal?.throwIfAborted()
  const { failures, runs, virtualMs, coverage } = found
  return {
    isOk: found.failed === 0,
    runs,
    virtualMs,
    findings: failures.map(findingOf),
    neverFired: coverage.neverFired,
    inconclusive: found.inconclusive,
    summary: [spanLine(found), neverFiredText(found)].filter(Boolean).join('; '),
  }
}

/**
 * Creates the body of a test for node:test, tap and other runners that await promises: `test('orders survive their
 * leader', simTest(scenario, { seeds: 50 }))`. `ACTORLOG_SEEDS=1000` searches more seeds, `ACTORLOG_SEED=7` runs only
 * that one. The test fails at a finding, and if the runs are inconclusive.
 */
export function simTest(subject: Subject, options: SimOptions = {}): () => Promise<void> {
  return async () => {
    const { ACTORLOG_SEED: seed, ACTORLOG_SEEDS: seeds } = process.env
    const outcome = await sim(subject, {
      ...options,
      ...(seeds === undefined ? {} : { seeds: Number(seeds) }),
      ...(seed === undefined ? {} : { seed, seeds: Number(seeds ?? 1) }),
    })
    if (!outcome.isOk || outcome.inconclusive.length > 0) throw new SimulationError(outcome)
  }
}

function findingOf(failure: Failure): SimFinding {
  const { seed, promise, finding, replay, reportFile } = failure
  const story = failureText(failure)
  return { seed, promise, sentence: finding.sentence, story, replay, report: reportFile }
}

/** Seeds that failed last time come first, for quick feedback. */
function* allPlans(subject: Subject, span: Span, failed: ReadonlySet<string>): Generator<Plan> {
  for (const seed of failed) yield* plansOf(subject, { ...span, seed, seeds: 1 })
  for (const plan of plansOf(subject, span)) if (!failed.has(plan.seed)) yield plan
}
