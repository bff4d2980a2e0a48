// Our cluster and another one in the same run. Only one of them is on the CPU at a time: the other's processes are
// stopped, since idle JVMs go on compiling, collecting and polling.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process from 'node:process'
import { LoadedCluster } from './loaded-cluster.ts'
import { atExit, signalAll } from './processes.ts'
import { StartedCluster } from './started-cluster.ts'

const LONGER_THAN_A_STOP_MS = '1800000'

/** For both clusters: no broker is given up after a stop, and retention and groups do not wait for minutes. */
export const COMPARED_SETTINGS: Readonly<Record<string, string>> = {
  'broker.session.timeout.ms': LONGER_THAN_A_STOP_MS,
  'controller.quorum.fetch.timeout.ms': LONGER_THAN_A_STOP_MS,
  'replica.lag.time.max.ms': LONGER_THAN_A_STOP_MS,
  'log.initial.task.delay.ms': '1000',
  'log.retention.check.interval.ms': '1000',
  'group.initial.rebalance.delay.ms': '0',
}

/** The options of a benchmark that name the other cluster, for `parseArgs`. */
export const COMPARISON_OPTIONS = {
  against: { type: 'string' },
  pids: { type: 'string' },
  'stop-idle': { type: 'boolean' },
} as const

/** Their values. */
export interface ComparisonOptions {
  readonly against?: string | undefined
  readonly pids?: string | undefined
  /** Only for a cluster with `COMPARED_SETTINGS`: any other would elect new leaders after each stop. */
  readonly 'stop-idle'?: boolean | undefined
  /** The other cluster is ours without fault hooks. */
  readonly hooks?: boolean | undefined
}

/** One of the compared clusters. */
export interface Side {
  /** Follows the names of its figures. */
  readonly suffix: string
  readonly bootstrapServers: string
  readonly pids: readonly number[]
  readonly cluster: LoadedCluster
}

/** Starts and ends our side; the other is left running. */
export class Comparison {
  readonly sides: Side[] = []
  /** For temporary files. */
  readonly folder: string = mkdtempSync(join(tmpdir(), 'actorlog-compared-'))
  readonly #started: StartedCluster[] = []
  readonly #stopsIdle: boolean
  #running: Side | undefined

  static async start(options: ComparisonOptions): Promise<Comparison> {
    const comparison = new Comparison(options['stop-idle'] === true || options.hooks === true)
    try {
      await comparison.startOurs('')
      if (options.hooks === true) {
        process.env['ACTORLOG_FAULT_HOOKS'] = 'off'
        await comparison.startOurs('There')
      } else if (options.against !== undefined) {
        await comparison.#add('There', options.against, options.pids?.split(',').map(Number) ?? [])
      }
    } catch (error) {
      await comparison[Symbol.asyncDispose]()
      throw error
    }
    return comparison
  }

  private constructor(stopsIdle: boolean) {
    this.#stopsIdle = stopsIdle
    // A signal or an uncaught error skips the disposal, and a stopped process would not act on a Ctrl-C.
    atExit(() => {
      this.#continueAll()
      this.#removeFolder()
    })
  }

  /** Runs `work` while only that side is on the CPU. */
  async on<T>(side: Side, work: () => Promise<T>): Promise<T> {
    if (this.#stopsIdle && side !== this.#running) {
      for (const each of this.sides) signalAll(each.pids, each === side ? 'SIGCONT' : 'SIGSTOP')
      this.#running = side
      await side.cluster.untilIdle()
    }
    return await work()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#continueAll()
    for (const { cluster } of this.sides) await cluster[Symbol.asyncDispose]()
    for (const started of this.#started) await started.stop()
    this.#removeFolder()
  }

  #removeFolder(): void {
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 10 })
  }

  #continueAll(): void {
    if (this.#running !== undefined) for (const { pids } of this.sides) signalAll(pids, 'SIGCONT')
    this.#running = undefined
  }

  /** Adds a cluster of ours with further words for `start`; by default that of this checkout. */
  async startOurs(suffix: string, more: readonly string[] = [], checkout?: string): Promise<Side> {
    const words = Object.entries(COMPARED_SETTINGS).map(([key, value]) => `--set=${key}=${value}`)
    const home = join(this.folder, `home${this.sides.length}`)
    const program = checkout && join(checkout, 'packages/actorlog/bin/actorlog.js')
    const started = await StartedCluster.start(home, [...words, ...more], program)
    this.#started.push(started)
    return await this.#add(suffix, started.bootstrapServers, [started.pid])
  }

  async #add(suffix: string, servers: string, pids: readonly number[]): Promise<Side> {
    const cluster = await LoadedCluster.connect(servers, pids)
    const side = { suffix, bootstrapServers: servers, pids, cluster }
    this.sides.push(side)
    return side
  }
}
