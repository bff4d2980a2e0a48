// The actors and pools that a system has spawned: their ids, their threads, and what starts them again.
import { ActorError } from '../../errors.ts'
import { type Address, labelOf } from '../api/address.ts'
import type { SpawnOrder } from '../life/host.ts'
import type { Kept } from '../life/kept.ts'

/** An actor, or a member of a pool. */
interface Entry {
  /** For a member, that of its pool. */
  readonly address: Address
  /** From its successful start until it is told to stop, if it comes back after the death of its thread. */
  order: SpawnOrder | undefined
}

/** The main thread's record of the actors without a parent. */
export class Directory {
  /** By name, and then by id. */
  readonly #addresses = new Map<string, Map<string, Address>>()
  readonly #loads = new Map<number, number>()
  /** By key, in the order of the spawns. */
  readonly #entries = new Map<string, Entry>()
  /** The names of the durable definitions that are reached by key. */
  readonly #reserved = new Set<string>()
  /** By worker, and then by the id of the record. */
  readonly #kept = new Map<number, Map<string, Kept>>()
  /** Each with the number of its living members. */
  readonly pools: Map<Address, number> = new Map()

  find(name: string, id: string): Address | undefined {
    return this.#addresses.get(name)?.get(id)
  }

  /** Whether an actor or a member of a pool has this key, and has not stopped. */
  has(key: string): boolean {
    return this.#entries.has(key)
  }

  /** `count` threads, each time the one with the fewest actors; no thread twice before all have been used. */
  place(workers: readonly number[], count: number): number[] {
    if (count === 1) return [workers.reduce((a, b) => (this.countOn(b) < this.countOn(a) ? b : a))]
    const sorted = workers.toSorted((a, b) => this.countOn(a) - this.countOn(b))
    return Array.from({ length: count }, (_, i) => sorted[i % sorted.length] as number)
  }

  /** How many actors and members of pools a thread has, without their children. */
  countOn(worker: number): number {
    return this.#loads.get(worker) ?? 0
  }

  /** A spawned actor and one by key would have the same journal, and fence each other. Throws if one is spawned. */
  reserveForKeys(name: string): void {
    if (this.#addresses.has(name)) throw mixedUse(name)
    this.#reserved.add(name)
  }

  add(address: Address): void {
    if (this.#reserved.has(address.name)) throw mixedUse(address.name)
    const byId = this.#addresses.get(address.name) ?? new Map<string, Address>()
    if (byId.has(address.id)) {
      const text = `${labelOf(address)} is running already. Use system.lookup(), or another id.`
      throw new ActorError('ACTOR_NAME_TAKEN', text)
    }
    this.#addresses.set(address.name, byId.set(address.id, address))
    for (const { key } of address.targets) this.#entries.set(key, { address, order: undefined })
    if (address.isPool) this.pools.set(address, address.targets.length)
    this.#count(address, 1)
  }

  /** A no-op if the id belongs to a later actor by now. */
  remove(address: Address): void {
    const byId = this.#addresses.get(address.name)
    if (byId?.get(address.id) !== address) return
    byId.delete(address.id)
    if (byId.size === 0) this.#addresses.delete(address.name)
    for (const { key } of address.targets) this.#entries.delete(key)
    this.pools.delete(address)
    this.#count(address, -1)
  }

  /** An actor has stopped. Returns its address, unless its pool has a member left. */
  ended(key: string): Address | undefined {
    const address = this.#entries.get(key)?.address
    this.#entries.delete(key)
    if (address === undefined) return undefined
    const left = (this.pools.get(address) ?? 1) - 1
    if (left > 0) return void this.pools.set(address, left)
    this.remove(address)
    return address
  }

  /** The actor comes back if its thread dies, unless it would stop after any other failure too. */
  started(order: SpawnOrder): void {
    const { supervise } = order.settings
    const entry = this.#entries.get(order.key)
    if (entry !== undefined && supervise !== 'stop' && supervise !== 'escalate') entry.order = order
  }

  stopping(key: string): void {
    const entry = this.#entries.get(key)
    if (entry !== undefined) entry.order = undefined
  }

  addressesOn(thread: number): Address[] {
    const all = new Set([...this.#entries.values()].map(({ address }) => address))
    return [...all].filter(({ targets }) => targets.some(({ worker }) => worker === thread))
  }

  /** Undefined unless the actor would come back after the death of its thread. */
  orderOf(key: string): SpawnOrder | undefined {
    return this.#entries.get(key)?.order
  }

  actorsOf(worker: number): SpawnOrder[] {
    return [...this.#entries.values()].flatMap(({ order }) =>
      order?.address.targets[0]?.worker === worker ? order : [],
    )
  }

  /** A worker has replaced or deleted a record for its next start. */
  keep(worker: number, id: string, record: Kept | undefined): void {
    const records = this.#kept.getOrInsertComputed(worker, () => new Map())
    if (record === undefined) records.delete(id)
    else records.set(id, record)
  }

  keptOf(worker: number): Kept[] {
    return [...(this.#kept.get(worker)?.values() ?? [])]
  }

  #count({ targets }: Address, by: number): void {
    for (const { worker } of targets) this.#loads.set(worker, (this.#loads.get(worker) ?? 0) + by)
  }
}

function mixedUse(name: string): ActorError {
  const text = `A system either spawns the durable actor '${name}' or reaches it by key, since two actors with one id would share a journal.`
  return new ActorError('ACTOR_NAME_TAKEN', text)
}
