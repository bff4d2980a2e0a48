// Fault injection. Each fault has a handle that ends it; leaving an `await using` block heals it.

import type { Cluster } from '@actorlog/broker'
import { ActorlogError } from '@actorlog/client'

/** A fault that stays active until it is healed. `heal` is idempotent. */
export interface Fault extends AsyncDisposable {
  /** Unique within the cluster, such as `kill-1`. */
  readonly id: string
  heal(): Promise<void>
}

/** Injects faults into a cluster's brokers. */
export interface Chaos {
  /**
   * Like `kill -9`: data the broker had not written yet is lost. `heal` restarts it and resolves once it serves
   * requests; if that fails, as when its port has been taken, `heal` rejects and may be retried.
   */
  kill(broker: number): Promise<Fault>
  /** Freezes a broker: its connections stay open but silent. `heal` resumes it. */
  pause(broker: number): Promise<Fault>
  /** Shuts a running broker down cleanly and starts it again; resolves when it serves requests. */
  restart(broker: number): Promise<void>
  /** Drops all traffic between the two sets of brokers. Clients still reach both. */
  partition(side: readonly number[], other: readonly number[]): Promise<Fault>
  /** Heals all faults. */
  healAll(): Promise<void>
}

/** Injects faults into brokers in this process. */
export class ClusterChaos implements Chaos {
  readonly #cluster: Cluster
  readonly #faults = new Set<Fault>()
  // Several faults may cut the same link; it is restored when the last of them is healed.
  readonly #cuts = new Map<string, number>()
  #made = 0

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  async kill(broker: number): Promise<Fault> {
    this.#expect(broker, ['running', 'paused'])
    await this.#cluster.kill(broker)
    return this.#fault('kill', async () => {
      // It may have been removed since.
      const state = this.#cluster.brokers.find(({ id }) => id === broker)?.state
      if (state === 'killed') await this.#cluster.restart(broker)
    })
  }

  async pause(broker: number): Promise<Fault> {
    this.#expect(broker, ['running'])
    await this.#cluster.pause(broker)
    return this.#fault('pause', () => this.#cluster.resume(broker))
  }

  async restart(broker: number): Promise<void> {
    this.#expect(broker, ['running'])
    await this.#cluster.restart(broker)
  }

  async partition(side: readonly number[], other: readonly number[]): Promise<Fault> {
    for (const broker of [...side, ...other]) this.#stateOf(broker)
    const both = side.find((broker) => other.includes(broker))
    if (both !== undefined) throw invalid(`broker ${both} cannot be on both sides`)
    const pairs = side.flatMap((a) => other.map((b) => [a, b] as const))
    for (const [a, b] of pairs) {
      if (this.#count(a, b, 1) === 1) await this.#cluster.cut(a, b)
    }
    return this.#fault('partition', async () => {
      for (const [a, b] of pairs) {
        if (this.#count(a, b, -1) === 0) await this.#cluster.mend(a, b)
      }
    })
  }

  async healAll(): Promise<void> {
    const outcomes = await Promise.allSettled([...this.#faults].map((fault) => fault.heal()))
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
  }

  #fault(kind: string, end: () => Promise<void>): Fault {
    let healing: Promise<void> | undefined
    this.#made += 1
    const failed = (error: unknown): never => {
      healing = undefined
      this.#faults.add(fault)
      throw error
    }
    const heal = (): Promise<void> => {
      this.#faults.delete(fault)
      healing ??= end().catch(failed)
      return healing
    }
    const fault: Fault = { id: `${kind}-${this.#made}`, heal, [Symbol.asyncDispose]: heal }
    this.#faults.add(fault)
    return fault
  }

  #count(a: number, b: number, step: 1 | -1): number {
    const pair = a < b ? `${a}-${b}` : `${b}-${a}`
    const count = (this.#cuts.get(pair) ?? 0) + step
    this.#cuts.set(pair, count)
    return count
  }

  #expect(broker: number, states: readonly string[]): void {
    const state = this.#stateOf(broker)
    if (!states.includes(state)) throw invalid(`broker ${broker} is ${state}`)
  }

  #stateOf(broker: number): string {
    const found = this.#cluster.brokers.find(({ id }) => id === broker)
    if (found !== undefined) return found.state
    throw invalid(`unknown broker ${broker}`)
  }
}

function invalid(message: string): ActorlogError {
  return new ActorlogError('INVALID_ARGUMENT', message)
}
