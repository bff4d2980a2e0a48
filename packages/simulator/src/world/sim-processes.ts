// Brokers as processes of a simulated cluster: signals and power failures, through the cluster's own supervisor.
import type { Cluster } from '@actorlog/broker'
import type { PowerLoss, Processes, ProcessState, Removal } from '@actorlog/chaos/world'
import type { Random } from '@actorlog/io-interfaces'
import type { SimulatedSystem } from '@actorlog/runtime'
import type { SimThreads } from './sim-threads.ts'

const US_PER_MS = 1000
/** A broker that is busy for less is only at work, and under load it may be so without a break. */
const TURN_MS_MAX = 100
/** The pause before a failed start is retried, as in an init system. */
const RETRY_MS = 500

/** What the processes need from the world. */
export interface ProcessParts {
  readonly system: SimulatedSystem
  readonly threads: SimThreads
  readonly cluster: Cluster
  /** Releases the broker's disk immediately, so that a fault may change it right after a kill. */
  leaveDisk(broker: number): void
  /** Fails the power of a broker that is about to be killed: unsynced data is lost. */
  losePower(broker: number, keeps: PowerLoss, random: Random): void
  freeze(broker: number): void
  thaw(broker: number): void
  failStart(broker: number, how: { readonly atDiskCall?: number }): Removal
}

/** The processes of one cluster. */
export class SimProcesses implements Processes {
  readonly #parts: ProcessParts
  /** Starts in progress. */
  readonly #starting = new Set<number>()
  /** Brokers whose start has failed: the next attempt waits, whoever requests it. */
  readonly #resting = new Set<number>()
  /** Brokers that are down, and start as soon as their last process has ended and a start succeeds. */
  readonly #wanted = new Set<number>()
  /** The reasons why brokers have not followed their last command. */
  readonly #failures = new Map<number, string>()

  constructor(parts: ProcessParts) {
    this.#parts = parts
  }

  state(broker: number): ProcessState {
    const { brokers, controllers } = this.#parts.cluster
    const state = [...brokers, ...controllers].find(({ id }) => id === broker)?.state
    if (state === 'killed' || state === 'stopped' || state === undefined) return 'down'
    return state
  }

  /** The reason why a broker is not in the requested state; undefined when it is, or when unknown. */
  failure(broker: number): string | undefined {
    return this.#failures.get(broker)
  }

  kill(broker: number): boolean {
    if (this.#isOver(broker)) return false
    this.#parts.thaw(broker)
    this.#parts.leaveDisk(broker)
    this.#end(broker, this.#parts.cluster.kill(broker))
    return true
  }

  powerFail(broker: number, keeps: PowerLoss, random: Random): boolean {
    if (this.state(broker) === 'down') return false
    this.#parts.losePower(broker, keeps, random)
    return this.kill(broker)
  }

  stop(broker: number): boolean {
    if (this.state(broker) !== 'running') return false
    this.#end(broker, this.#parts.cluster.stop(broker))
    return true
  }

  start(broker: number): boolean {
    if (this.state(broker) !== 'down') return false
    this.#wanted.add(broker)
    this.#startWanted(broker)
    return true
  }

  pause(broker: number): boolean {
    if (this.state(broker) !== 'running') return false
    this.#parts.freeze(broker)
    this.#run(broker, this.#parts.cluster.pause(broker))
    return true
  }

  resume(broker: number): boolean {
    if (this.state(broker) !== 'paused') return false
    this.#parts.thaw(broker)
    this.#run(broker, this.#parts.cluster.resume(broker))
    return true
  }

  slow(broker: number, factor: number): Removal {
    const paces = this.#paces(broker)
    for (const pace of paces) pace.slow(factor)
    return () => {
      for (const pace of paces) pace.slow(1)
    }
  }

  occupy(broker: number, ms: number): void {
    for (const pace of this.#paces(broker))
      pace.occupyUntil((this.#parts.system.nowMs + ms) * US_PER_MS)
  }

  /** Still blocked: a disk call takes its time, even if the fault is over. */
  isHeldUp(broker: number): boolean {
    const { nowMs } = this.#parts.system
    return (
      this.state(broker) !== 'down' &&
      this.#paces(broker).some((pace) => pace.busyUntilUs > (nowMs + TURN_MS_MAX) * US_PER_MS)
    )
  }

  crashActor(broker: number, kind: string): Removal | undefined {
    if (this.state(broker) === 'down') return undefined
    const removals = this.#paces(broker).map((pace) => pace.crash(kind))
    return () => {
      for (const remove of removals) remove()
    }
  }

  failStart(broker: number, how: { readonly atDiskCall?: number }): Removal {
    return this.#parts.failStart(broker, how)
  }

  #paces(broker: number) {
    const { system, threads } = this.#parts
    return threads.of(broker).map((thread) => system.pace(thread))
  }

  /** It is down, and all of its threads are gone. */
  #isOver(broker: number): boolean {
    const { system, threads } = this.#parts
    return this.state(broker) === 'down' && threads.running(broker, system).length === 0
  }

  #end(broker: number, end: Promise<void>): void {
    this.#wanted.delete(broker)
    this.#run(
      broker,
      end.finally(() => this.#startWanted(broker)),
    )
  }

  #startWanted(broker: number): void {
    const { system, cluster } = this.#parts
    if (!this.#isOver(broker) || !this.#wanted.has(broker)) return
    if (this.#starting.has(broker) || this.#resting.has(broker)) return
    this.#starting.add(broker)
    const started = cluster.restart(broker).then(
      () => {
        this.#starting.delete(broker)
        this.#wanted.delete(broker)
      },
      (error: unknown) => {
        this.#starting.delete(broker)
        this.#resting.add(broker)
        system.plan(RETRY_MS * US_PER_MS, () => {
          this.#resting.delete(broker)
          this.#startWanted(broker)
        })
        throw error
      },
    )
    this.#run(broker, started)
  }

  /** The supervisor uses promises: their callbacks run at this moment of virtual time. */
  #run(broker: number, end: Promise<void>): void {
    end.then(
      () => this.#failures.delete(broker),
      (error: unknown) => {
        // Another start is in progress, and will report the result.
        if ((error as { code?: string }).code === 'ACTOR_NAME_TAKEN') return
        this.#failures.set(broker, error instanceof Error ? error.message : String(error))
      },
    )
    this.#parts.system.interrupt()
  }
}
