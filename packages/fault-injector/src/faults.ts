// The faults of one live cluster, whoever injected them. The catalogue is loaded only for the first that needs it.

import type { Cluster } from '@actorlog/broker'
import type { Client } from '@actorlog/client'
import { nanoid } from 'nanoid'
import type { Fault, FaultSpec } from './fault.ts'
import type { Injector } from './injector.ts'

const ACTIVE_MAX = 1000
/** Healed faults that can still be asked how often they fired. */
const HEALED_MAX = 100
/** Faults that have used up their `times`, and may still hold something back. Beyond it, the oldest is healed. */
const SPENT_MAX = 1000
const PLACES_MAX = 20

/** What faults need besides the brokers. */
export interface FaultOptions {
  readonly seed?: string | number | undefined
  /** How a client reaches the brokers; left out: over TCP, without authentication. */
  readonly connect?: (clientId: string) => Promise<Client>
}

/** A fault as its maker sees it. */
export interface FaultRecord extends Fault {
  target: string
  /** Counts one more action. */
  acted(place: string): void
  /** Ends a fault that has used up its `times`. What it holds back stays so for its time, or until it is healed. */
  retire(): Promise<void>
}

/** What a short form adds to its fault. */
export interface ShortForm {
  /** The kind under which it is listed. */
  readonly name: 'kill' | 'pause' | 'cut' | 'partition'
}

const known = new WeakMap<Cluster, Faults>()

/** The one list of a cluster's faults; `options` count at the first call. */
export function faultsOf(cluster: Cluster, options: FaultOptions = {}): Faults {
  const faults = known.get(cluster) ?? new Faults(cluster, options)
  known.set(cluster, faults)
  return faults
}

/** Injects, lists and heals. */
export class Faults {
  readonly #cluster: Cluster
  readonly #options: FaultOptions
  readonly #active = new Set<FaultRecord>()
  readonly #healing = new Set<Promise<void>>()
  readonly #spent = new Set<Fault>()
  #healed: readonly Fault[] = []
  #injector: Promise<Injector> | undefined
  #made = 0

  constructor(cluster: Cluster, options: FaultOptions) {
    this.#cluster = cluster
    this.#options = { ...options, seed: options.seed ?? nanoid(16) }
  }

  /** Resolves when the fault is in effect. `spec` is checked like a scenario file. */
  async inject(spec: Partial<Record<keyof FaultSpec, unknown>>, form?: ShortForm): Promise<Fault> {
    this.#injector ??= import('./injector.ts').then(
      ({ Injector }) => new Injector(this.#cluster, this, this.#options),
    )
    return await (await this.#injector).inject(spec, form)
  }

  /** The active faults, oldest first. */
  list(): FaultRecord[] {
    return [...this.#active]
  }

  get isFull(): boolean {
    return this.#active.size >= ACTIVE_MAX
  }

  /** An active fault, or one of the last healed. */
  find(id: string): Fault | undefined {
    return [...this.#active, ...this.#healed].find((fault) => fault.id === id)
  }

  /** Heals all at once, since one broker may need another in order to start; also waits for those already healing. */
  async healAll(): Promise<void> {
    const meant = [...this.list().reverse(), ...this.#spent]
    const outcomes = await Promise.allSettled([...this.#healing, ...meant.map((it) => it.heal())])
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
  }

  /** Lists a fault until `end` has succeeded; if that fails, it may be tried again. */
  add(
    kind: string,
    params: Fault['params'],
    end: () => Promise<void>,
    release: () => void,
  ): FaultRecord {
    let healing: Promise<void> | undefined
    const failed = (error: unknown): never => {
      healing = undefined
      fault.isActive = true
      this.#active.add(fault)
      throw error
    }
    const finish = (): Promise<void> => {
      if (!fault.isActive) return healing ?? Promise.resolve()
      this.#active.delete(fault)
      fault.isActive = false
      this.#healed = [...this.#healed.slice(1 - HEALED_MAX), fault]
      const own: Promise<void> = end()
        .catch(failed)
        .finally(() => this.#healing.delete(own))
      this.#healing.add(own)
      healing = own
      return own
    }
    const heal = (): Promise<void> => {
      const finished = finish()
      this.#spent.delete(fault)
      release()
      return finished
    }
    const retire = (): Promise<void> => {
      if (fault.isActive) this.#spent.add(fault)
      const [oldest] = this.#spent
      // Whoever has retired it has been told of a failure.
      if (this.#spent.size > SPENT_MAX) oldest?.heal().catch(() => {})
      return finish()
    }
    const places: string[] = []
    const fault = {
      ...{ id: `${kind}-${++this.#made}`, kind, target: '', params, fired: 0, places },
      isActive: true,
      acted: (place: string): void => {
        fault.fired++
        if (places.length < PLACES_MAX && !places.includes(place)) places.push(place)
      },
      heal,
      retire,
      [Symbol.asyncDispose]: heal,
    }
    this.#active.add(fault)
    return fault
  }
}
