// Workers that run plans, one at a time each. Anything that ends a run early, even the death of its thread, is a
// finding for its plan, so that a search through thousands of seeds can continue.

import { availableParallelism } from 'node:os'
import { fileURLToPath } from 'node:url'
import type { Plan } from '@actorlog/chaos/plan'
import { threadLimits, threadOptions } from '@actorlog/io-node/thread-options'
import { Piscina } from 'piscina'
import { CrashReporter } from './crash-reporter.ts'
import { brokenOff, type PooledRun, type RunRequest } from './pooled-run.ts'
import { RunTimeout } from './run-timeout.ts'

/** The limits of a pool. */
export interface PoolOptions {
  /** Plans in parallel. Defaults to the number of cores. */
  readonly workers?: number
  /** CPU time in ms after which a run counts as endless. Default five minutes. */
  readonly realMsMax?: number
  /** The heap limit of each worker. Default 2048. */
  readonly megabytesMax?: number
  /** The module that workers run, like `simulation-thread.ts`. For tests, and for code that is modified when loaded. */
  readonly program?: URL
  /** The `workerData` of that module. */
  readonly programInput?: string
}

/** Options of one run. */
export interface PooledRunOptions {
  /** Aborting ends the run immediately, and `run` rejects. */
  readonly signal?: AbortSignal
  readonly keepsTimeline?: boolean
  /** As in `SimulateOptions`. */
  readonly endsAtMs?: number | undefined
}

const REAL_MS_MAX = 300_000
const MEGABYTES_MAX = 2_048
const PROGRAM = new URL('./simulation-thread.ts', import.meta.url)

/** Runs plans in threads. */
export class SimulationPool implements AsyncDisposable {
  readonly workers: number
  readonly #realMsMax: number
  readonly #threads: Piscina<RunRequest, PooledRun>
  /** Aborted when threads cannot even start. */
  readonly #failed = new AbortController()
  readonly #waiting: (() => void)[] = []
  readonly #crashReporter = new CrashReporter()
  #idle: number

  constructor(options: PoolOptions = {}) {
    this.workers = options.workers ?? availableParallelism()
    this.#idle = this.workers
    this.#realMsMax = options.realMsMax ?? REAL_MS_MAX
    this.#threads = new Piscina({
      filename: fileURLToPath(options.program ?? PROGRAM),
      minThreads: 0,
      maxThreads: this.workers,
      idleTimeout: Number.POSITIVE_INFINITY,
      concurrentTasksPerWorker: 1,
      // An idle worker must not block: errors from things a run has left behind must surface immediately.
      atomics: 'disabled',
      resourceLimits: threadLimits({
        maxOldGenerationSizeMb: options.megabytesMax ?? MEGABYTES_MAX,
      }),
      ...threadOptions(),
      workerData: options.programInput,
    })
    this.#threads.on('error', (error) => this.#failed.abort(error))
  }

  /** Runs a plan as soon as a worker is free. Rejects only when aborted, or when no worker can start. */
  async run(
    plan: Plan,
    { signal, keepsTimeline = false, endsAtMs }: PooledRunOptions = {},
  ): Promise<PooledRun> {
    await this.#seat()
    const given = signal === undefined ? [] : [signal]
    const outside = AbortSignal.any([this.#failed.signal, ...given])
    const timeout = new RunTimeout(this.#realMsMax, () => this.workers - this.#idle)
    const ended = this.#crashReporter.begin(plan)
    try {
      outside.throwIfAborted()
      return await this.#threads.run(
        { plan, keepsTimeline, endsAtMs },
        { signal: AbortSignal.any([outside, timeout.signal]) },
      )
    } catch (error) {
      outside.throwIfAborted()
      if (timeout.signal.aborted)
        return brokenOff(plan, `it was still running after ${this.#realMsMax / 1000} s`)
      return brokenOff(plan, error)
    } finally {
      ended()
      timeout.end()
      this.#idle++
      this.#waiting.shift()?.()
    }
  }

  /** Terminates all threads, whatever they are doing. */
  async close(): Promise<void> {
    this.#failed.abort(new Error('the pool is closed'))
    await Promise.all([this.#threads.destroy(), this.#crashReporter.close()])
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** Waits for a free worker: a run's time limit starts now, so it must not queue inside the pool. */
  async #seat(): Promise<void> {
    while (this.#idle === 0) await new Promise<void>((free) => this.#waiting.push(free))
    this.#idle--
  }
}
