// Performs the life cycle of a cluster of `start`: it runs the brokers' process, and keeps the claim true. A V8 abort
// or a native crash kills that whole process; since acknowledged data is on disk, it is restarted.

import { type ChildProcess, type ForkOptions, fork, type SpawnOptions } from 'node:child_process'
import { type FSWatcher, watch } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { ChaosVerb } from '@actorlog/http-api/verbs'
import { markProcess } from '@actorlog/io-node'
import { resolverOptions } from '@actorlog/io-node/thread-options'
import { runFolder } from '@actorlog/user-io/state-folder'
import type { ClusterStatus } from '../control/cluster-status.ts'
import type { OwnClaim } from '../life/claim.ts'
import {
  ABSENT,
  type BrokersEnd,
  type Life,
  type LifeEffect,
  type LifeEvent,
  step,
} from '../life/life-cycle.ts'
import { programIn } from '../life/program-copy.ts'
import type { FromCluster, Ready, ToCluster } from './messages.ts'
import type { StartOptions } from './start-options.ts'
import { existingDirectory } from './working-directory.ts'

/**
 * The number of threads for disk operations. With Node's default of 4, deletions of topics could delay a quorum's
 * sync.
 */
const UV_THREADPOOL_SIZE = '16'
/** How often the claim is looked at, for file systems that report no changes. */
const LOOK_MS = 500

/** The events of a supervisor. */
export interface SupervisorEvents {
  readonly heard: (message: FromCluster) => void
  /** The process died and is being restarted. */
  readonly restarting: (how: string) => void
  /** The claim was removed, and another cluster has taken the name. This one stops. */
  readonly displaced: () => void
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
  readonly #own: OwnClaim
  readonly #events: SupervisorEvents
  readonly #waiting = new Map<number, Waiting>()
  readonly #program: string
  readonly #directory = process.cwd()
  #life: Life = ABSENT
  #child: ChildProcess | undefined
  /** `closing`: the brokers have begun a clean shutdown. `cutShort`: they were asked to end at once. */
  #shutdown: 'none' | 'closing' | 'cutShort' = 'none'
  #nextId = 1
  #timer: NodeJS.Timeout | undefined
  #watcher: FSWatcher | undefined

  constructor(options: StartOptions, own: OwnClaim, events: SupervisorEvents) {
    this.#options = options
    this.#own = own
    this.#events = events
    const program = new URL('./cluster-process.ts', import.meta.url)
    this.#program = programIn(own.claim.files, fileURLToPath(program))
  }

  get isStopping(): boolean {
    return this.#life.state === 'stopping'
  }

  /** With the ports that the cluster has got. */
  get options(): StartOptions {
    return this.#options
  }

  start(): void {
    this.#take({ type: 'claimed' })
    this.#timer = setInterval(this.#look, LOOK_MS)
    try {
      this.#watcher = watch(runFolder(process.env), this.#lookForStop).on('error', () => {})
    } catch {
      // The system has no watches left. The timer finds a request too, a little later.
    }
    this.#look()
  }

  /** Requests a clean shutdown; with `now`, an immediate one. */
  stop(now: boolean): void {
    if (now) this.#shutdown = 'cutShort'
    this.#take({ type: 'stopAsked', now })
  }

  /** Injects or heals faults. */
  async perform(verb: ChaosVerb, brokers: readonly number[]): Promise<void> {
    await this.#ask((id) => ({ type: 'verb', id, verb, brokers }))
  }

  async status(): Promise<ClusterStatus> {
    return (await this.#ask((id) => ({ type: 'status', id }))) as ClusterStatus
  }

  #take(event: LifeEvent): void {
    const { life, effects } = step(this.#life, event)
    const isChanged = life.state !== this.#life.state || life.restarts !== this.#life.restarts
    this.#life = life
    if (isChanged) this.#own.update({ life })
    for (const effect of effects) this.#performEffect(effect)
  }

  #performEffect(effect: LifeEffect): void {
    if (effect.type === 'stopBrokers') return this.#say({ type: 'stop', now: effect.now })
    if (effect.type === 'startBrokers') {
      const death = this.#life.deaths.at(-1)
      if (death !== undefined) this.#events.restarting(death.how)
      return this.#startBrokers()
    }
    clearInterval(this.#timer)
    this.#watcher?.close()
    // The claim of a dead cluster stays, to tell `status` why.
    if (this.#life.state === 'absent') this.#own.release()
    this.#events.ended(effect.isClean, effect.how)
  }

  readonly #look = (): void => {
    if (!this.#own.keep() && !this.isStopping) {
      this.#events.displaced()
      this.stop(false)
    }
    this.#lookForStop()
  }

  readonly #lookForStop = (): void => {
    const request = this.#own.stopRequest
    if (request !== undefined) this.stop(request.now)
  }

  #startBrokers(): void {
    // The cluster makes no TLS connections, and reading extra CA certificates takes 50 ms.
    const { NODE_EXTRA_CA_CERTS: _, ...env } = process.env
    const options: ForkOptions & Pick<SpawnOptions, 'windowsHide'> = {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
      execArgv: resolverOptions(),
      // No user's program shares that pool, so syncs need no threads of their own.
      env: { UV_THREADPOOL_SIZE, ACTORLOG_THREAD_POOL: 'own', ...env },
      cwd: existingDirectory(this.#directory),
      // In the background this process has no console, and Windows would open a window for its child.
      windowsHide: true,
    }
    const child = fork(this.#program, [], options)
    this.#child = child
    let failure: BrokersEnd | undefined
    child.on('message', (message: FromCluster) => {
      if (message.type === 'failed') failure = { outcome: 'failed', how: message.failure.what }
      if (message.type === 'stopFailed') failure = { outcome: 'unclean', how: message.what }
      this.#heard(message)
    })
    child.once('exit', (code, signal) => {
      const outcome = code === 0 ? 'left' : 'crashed'
      this.#ended(failure ?? { outcome, how: signal ?? `exit code ${code}` })
    })
    child.on('error', ({ message }) => {
      if (child.pid === undefined) this.#ended({ outcome: 'failed', how: message })
    })
    // The process opens nothing before it has its options, and by then the claim names it.
    if (child.pid !== undefined) this.#own.update({ brokers: markProcess(child.pid) })
    this.#say({ type: 'start', options: this.#options })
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
    if (message.type === 'ready') {
      this.#keepPorts(message.ready.brokers)
      const registryPort = message.ready.schemaRegistryUrl?.split(':').at(-1)
      if (registryPort) this.#options = { ...this.#options, schemaRegistryPorts: [+registryPort] }
      this.#keepHttpPort(message.ready.url)
      this.#own.update({ ready: message.ready })
      this.#take({ type: 'ready' })
    }
    if (message.type === 'brokersChanged') return this.#keepPorts(message.brokers)
    if (message.type === 'stopping') {
      if (this.#shutdown === 'none') this.#shutdown = 'closing'
      this.#take({ type: 'brokersStopping' })
    }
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

  /** A bookmark of the console has this port. If another program takes it, the ports of the start remain. */
  #keepHttpPort(url: string | undefined): void {
    const { http } = this.#options
    if (http === undefined || url === undefined) return
    const ports = [...new Set([Number(url.split(':').at(-1)), ...http.ports])]
    this.#options = { ...this.#options, http: { ...http, ports } }
  }

  #ended({ outcome, how }: BrokersEnd): void {
    for (const waiting of this.#waiting.values())
      waiting.reject(new Error('the cluster process ended'))
    this.#waiting.clear()
    // `stop --now` may have killed the process, before this one has seen its request.
    this.#lookForStop()
    const at = Date.now()
    const wasClosingFiles = this.#shutdown === 'closing' && this.#options.folder !== undefined
    if (outcome !== 'crashed' || !wasClosingFiles)
      return this.#take({ type: 'brokersEnded', outcome, how, at })
    const what = `the shutdown was not clean: the cluster process died (${how})`
    this.#events.heard({ type: 'stopFailed', what })
    this.#take({ type: 'brokersEnded', outcome: 'unclean', how: what, at })
  }
}
