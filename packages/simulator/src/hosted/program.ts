// One of the user's programs over all its restarts: a module with a default function, or an ordinary script. It uses
// any Kafka client for Node, and runs in virtual time as if in its own process.
import type { WorkloadPlan } from '@actorlog/chaos/plan'
import type { Removal } from '@actorlog/chaos/world'
import type { SimClients } from '../world/sim-clients.ts'
import { type ProgramEnd, ProgramThread } from './program-thread.ts'

/** A script that fails is started again, as by a service manager. */
const RESTART_MS = 1_000
const RESTARTS_MAX = 10

/** How one instance ended by itself. */
export interface ProgramExit {
  readonly isFailure: boolean
  /** A clause: `exited with code 1`. */
  readonly text: string
  /** The last lines that it has printed, and the stack of its error. */
  readonly output: readonly string[]
}

/** What a program needs from its run. */
export interface ProgramHost {
  readonly clients: SimClients
  later(ms: number, due: () => void): Removal
  /** Whether a fault may be the reason for a failure. */
  mayRestart(): boolean
  restarted(): void
  exited(exit: ProgramExit, isFinal: boolean): void
}

/** A program, from its first start to its end. */
export class HostedProgram {
  readonly id: string
  readonly isScript: boolean
  /** The id of the running instance among the clients. */
  client: number | undefined
  readonly #params: WorkloadPlan['params']
  readonly #host: ProgramHost
  #thread: ProgramThread | undefined
  #cancelStart: Removal | undefined
  #failures = 0
  #isClosed = false
  #isStopped = false

  constructor({ id, params }: WorkloadPlan, host: ProgramHost) {
    this.id = id
    this.isScript = 'args' in params
    this.#params = params
    this.#host = host
  }

  /** What a module has started runs on after its function has returned, until it is asked to stop. */
  get hasEnded(): boolean {
    return this.#isClosed || (this.#isStopped && this.#thread?.hasReturned === true)
  }

  /** It waits for its restart. */
  get isDown(): boolean {
    return this.#thread === undefined && !this.#isClosed
  }

  start(): void {
    const { clients } = this.#host
    const { client, doors, caller, onCrash } = clients.open()
    // The program uses its own Kafka client.
    caller.close()
    this.client = client
    onCrash((forMs) => {
      if (this.client === client) this.#restartAfter(forMs)
    })
    const { module, input, args } = this.#params
    const options = {
      module: String(module),
      input,
      args: Array.isArray(args) ? args.map(String) : undefined,
      brokers: Array.from(clients.brokers, ({ host, port }) => `${host}:${port}`),
    }
    // Deferred: the thread is still passing on the program's last requests.
    this.#thread = new ProgramThread(doors, options, (end) => {
      this.#host.later(0, () => this.client === client && this.#ended(end))
    })
    if (this.#isStopped) this.#thread.deliver({ type: 'held' })
  }

  /** Aborts the signal of a module, and ends a script. */
  stop(): void {
    this.#isStopped = true
    if (this.isScript) this.close()
    else this.#thread?.deliver({ type: 'held' })
  }

  close(): void {
    this.#isClosed = true
    this.#endInstance()
  }

  #ended({ failure, output }: ProgramEnd): void {
    const isFailure = failure !== undefined
    const isRestarted =
      isFailure && this.isScript && this.#host.mayRestart() && ++this.#failures <= RESTARTS_MAX
    if (isRestarted) this.#restartAfter(RESTART_MS)
    else this.close()
    const [first, ...stack] = failure?.split('\n') ?? []
    const what = isFailure ? `failed: ${first}` : 'ended'
    const text = this.isScript ? what : `program ${this.id} ${what}`
    this.#host.exited({ isFailure, text, output: [...output, ...stack] }, !isRestarted)
  }

  #restartAfter(ms: number): void {
    this.#endInstance()
    this.#cancelStart = this.#host.later(ms, () => {
      this.#host.restarted()
      this.start()
    })
  }

  #endInstance(): void {
    this.#cancelStart?.()
    this.client = undefined
    this.#thread?.close()
    this.#thread = undefined
  }
}
