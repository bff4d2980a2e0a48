// One instance of a user's program: a module with a default function, or an ordinary script. It uses any Kafka client
// for Node, and runs in virtual time as if in its own process.
import type { WorkloadPlan } from '@actorlog/chaos/plan'
import type {
  ApplicationProcess,
  ProcessEvents,
  ProcessExit,
  Waits,
} from '@actorlog/chaos-run/runner'
import type { Peer } from '@actorlog/io-interfaces'
import type { SimWorld } from '../world/sim-world.ts'
import { type ProgramEnd, ProgramThread } from './program-thread.ts'

/** What a program needs from its run. */
export interface ProgramHost {
  readonly world: Pick<SimWorld, 'clients' | 'later'>
  readonly waits: Waits
  readonly slot: number
  /** The time that a module has to return. */
  readonly withinMs: number
  /** A module may throw its verdict when it is asked to stop. */
  failedAtStop(exit: ProcessExit): void
}

/** A program, from its start to its end. */
export class HostedProgram implements ApplicationProcess {
  readonly id: string
  /** A module that has not returned when it was asked to. */
  isHanging = false
  readonly #isScript: boolean
  readonly #client: number
  readonly #host: ProgramHost
  readonly #thread: ProgramThread
  #isStopped = false
  #isClosed = false

  constructor({ id, params }: WorkloadPlan, host: ProgramHost, events: ProcessEvents) {
    const { world } = host
    const { client, doors, caller, onCrash } = world.clients.open()
    // The program uses its own Kafka client.
    caller.close()
    this.id = id
    this.#isScript = 'args' in params
    this.#client = client
    this.#host = host
    onCrash((forMs) => {
      events.killed(forMs)
      this.close()
    })
    const { module, input, args } = params
    const brokers = Array.from(world.clients.brokers, ({ host, port }) => `${host}:${port}`)
    const options = {
      module: String(module),
      input,
      args: Array.isArray(args) ? args.map(String) : undefined,
      brokers,
      instance: host.slot + 1,
    }
    // Deferred: the thread is still passing on the program's last requests.
    this.#thread = new ProgramThread(doors, options, (end) => {
      world.later(0, () => this.#isClosed || this.#ended(end, events))
    })
  }

  owns({ host }: Peer): boolean {
    return host === `client-${this.#client}`
  }

  kill(): Promise<unknown> {
    const { world, waits } = this.#host
    // Deferred, so that the broker gets the request at which it is killed.
    world.later(0, () => world.clients.crash(this.#client, 0))
    return waits.sleep(0)
  }

  pause(ms: number): void {
    const { world } = this.#host
    world.later(0, () => world.clients.pause(this.#client, ms))
  }

  /** SIGTERM for a script. The signal of a module is aborted: what it has started runs on until then. */
  async stop(graceMs: number): Promise<void> {
    const { waits, withinMs, world } = this.#host
    this.#isStopped = true
    world.later(0, () => this.#thread.deliver({ type: 'held' }))
    await waits.sleep(0)
    const hasEnded = (): boolean => this.#isClosed || this.#thread.hasReturned
    const isInTime = await waits.until(hasEnded, this.#isScript ? graceMs : withinMs)
    this.isHanging = !isInTime && !this.#isScript
    this.close()
  }

  close(): void {
    if (!this.#isClosed) this.#thread.close()
    this.#isClosed = true
  }

  #ended({ failure, output }: ProgramEnd, events: ProcessEvents): void {
    this.close()
    const isFailure = failure !== undefined
    const [first, ...stack] = failure?.split('\n') ?? []
    const what = isFailure ? `failed: ${first}` : 'ended'
    const text = this.#isScript ? what : `program ${this.id} ${what}`
    const exit = { isFailure, text, output: [...output, ...stack] }
    const isCrash = isFailure && !/ended by SIGTERM$|^exit code 143$/.test(first ?? '')
    if (!this.#isStopped || this.#isScript) events.exited({ ...exit, isCrash })
    else if (isFailure) this.#host.failedAtStop(exit)
  }
}
