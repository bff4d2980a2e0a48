// Keeps the cluster's process running. A V8 abort or a native crash kills that whole process; since acknowledged data
// is on disk, it is restarted. A process that keeps crashing is eventually left dead.

import { type ChildProcess, type ForkOptions, fork, type SpawnOptions } from 'node:child_process'
import { resolverOptions } from '@actorlog/node-ports/thread-options'
import { clusterProgram } from '../../library/cluster-program.ts'
import type { ChaosVerb } from '../../server/control/verbs.ts'
import type { ClusterStatus } from '../control/cluster-status.ts'
import type { FromCluster, Ready, ToCluster } from './messages.ts'
import type { StartOptions } from './start-options.ts'

/** This many deaths within `deathsWithinMs` end the restarts. */
const deathsMax = 5
const deathsWithinMs = 60_000

/**
 * The number of threads for disk operations. With Node's default of 4, deletions of topics could delay a quorum's
 * sync.
 */
const UV_THREADPOOL_SIZE = '16'

/** The events of a supervisor. */
export interface SupervisorEvents {
  readonly heard: (message: FromCluster) => void
  /** The process died and is being restarted. */
  readonly restarting: (how: string) => void
  /** The process has ended and will not be restarted. `isClean`: it was asked to stop. */
  readonly ended: (isClean: boolean, how: string) => void
}

interface Waiting {
  readonly resolve: (status: ClusterStatus | undefined) => void
  readonly reject: (error: Error) => void
}

/** Runs one cluster process after another, until one shuts down cleanly. */
export class Supervisor {
  #options: StartOptions
  readonly #events: SupervisorEvents
  readonly #deaths: number[] = []
  readonly #waiting = new Map<number, Waiting>()
  #child: ChildProcess | undefined
  #nextId = 1
  #isAskedToStop = false
  #hasFailed = false
  #hasServed = false

  constructor(options: StartOptions, events: SupervisorEvents) {
    this.#options = options
    this.#events = events
  }

  get pid(): number | undefined {
    return this.#child?.pid
  }

  start(): void {
    // The cluster makes no TLS connections, and reading extra CA certificates takes 50 ms.
    const { NODE_EXTRA_CA_CERTS: _, ...env } = process.env
    const program = clusterProgram() ?? new URL('./cluster-process.js', import.meta.url)
    const options: ForkOptions & Pick<SpawnOptions, 'windowsHide'> = {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
      execArgv: resolverOptions(),
      env: { UV_THREADPOOL_SIZE, ...env },
      // In the background this process has no console, and Windows would open a window for its child.
      windowsHide: true,
    }
    const child = fork(program, [], options)
    this.#child = child
    child.on('message', (message: FromCluster) => this.#heard(message))
    child.once('exit', (code, signal) => this.#died(code, signal))
    this.#say({ type: 'start', options: this.#options })
  }

  /** Requests a clean shutdown; with `now`, or when called again, an immediate one. */
  stop(now: boolean): void {
    this.#isAskedToStop = true
    this.#say({ type: 'stop', now })
  }

  /** Injects or heals faults. */
  async perform(verb: ChaosVerb, brokers: readonly number[]): Promise<void> {
    await this.#ask((id) => ({ type: 'verb', id, verb, brokers }))
  }

  async status(): Promise<ClusterStatus> {
    return (await this.#ask((id) => ({ type: 'status', id }))) as ClusterStatus
  }

  #ask(make: (id: number) => ToCluster): Promise<ClusterStatus | undefined> {
    const id = this.#nextId
    this.#nextId += 1
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, { resolve, reject })
      this.#say(make(id))
    })
  }

  #say(message: ToCluster): void {
    const child = this.#child
    if (child?.connected === true) child.send(message, () => {})
  }

  #heard(message: FromCluster): void {
    if (message.type === 'failed') this.#hasFailed = true
    if (message.type === 'ready') {
      this.#hasServed = true
      this.#keepPorts(message.ready.brokers)
      const registryPort = message.ready.schemaRegistryUrl?.split(':').at(-1)
      if (registryPort) this.#options = { ...this.#options, schemaRegistryPorts: [+registryPort] }
    }
    if (message.type === 'brokersChanged') return this.#keepPorts(message.brokers)
    // Another command requested the shutdown, so the end of the process is not a crash.
    if (message.type === 'stopping') this.#isAskedToStop = true
    if (message.type === 'answer') {
      const waiting = this.#waiting.get(message.id)
      this.#waiting.delete(message.id)
      if (message.error === undefined) waiting?.resolve(message.status)
      else waiting?.reject(new Error(message.error))
      return
    }
    this.#events.heard(message)
  }

  /** Clients remember these ports, so a restarted process must use the same ones. */
  #keepPorts(brokers: Ready['brokers']): void {
    const ports = Object.fromEntries(brokers.map(({ id, port }) => [id, port]))
    this.#options = { ...this.#options, portsById: { ...this.#options.portsById, ...ports } }
  }

  #died(code: number | null, signal: NodeJS.Signals | null): void {
    const how = signal ?? `exit code ${code}`
    for (const waiting of this.#waiting.values())
      waiting.reject(new Error('the cluster process ended'))
    this.#waiting.clear()
    if (this.#isAskedToStop || this.#hasFailed || code === 0) {
      this.#events.ended(!this.#hasFailed, how)
      return
    }
    const now = performance.now()
    this.#deaths.push(now)
    const recent = this.#deaths.filter((at) => now - at < deathsWithinMs)
    if (!this.#hasServed || recent.length > deathsMax) {
      this.#events.ended(false, how)
      return
    }
    this.#events.restarting(how)
    this.start()
  }
}
