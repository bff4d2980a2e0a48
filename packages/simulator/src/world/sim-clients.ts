// The clients of a simulated world: their network and clocks, their connections, and their ids.

import type { Clients } from '@actorlog/chaos/world'
import type { Address, Clock } from '@actorlog/io-interfaces'
import { type Caller, type ClientParts, Connections, type Dialect } from '../clients/index.ts'
import type { Kernel } from './kernel.ts'
import type { ClockPart, NetworkPart } from './parts.ts'
import { RequestShapes } from './request-shapes.ts'
import type { SimView } from './sim-view.ts'

const US_PER_MS = 1000

/** The parts that clients are made of. */
export interface SimClientsParts {
  readonly kernel: Kernel
  readonly network: NetworkPart
  readonly clocks: ClockPart
  readonly clock: Clock
  readonly view: SimView
  readonly bootstrap: ReadonlyMap<number, Address>
}

/** All clients of one world. */
export class SimClients implements Clients {
  readonly #parts: SimClientsParts
  readonly #pausedUntilUs = new Map<number, number>()
  readonly #crashListeners = new Map<number, (forMs: number) => void>()
  readonly #shapes = new RequestShapes()
  #last = 0

  constructor(parts: SimClientsParts) {
    this.#parts = parts
  }

  /** How often each shape of request was sent: `Produce v9 acks=1 zstd`. */
  get shapes(): Readonly<Record<string, number>> {
    return this.#shapes.byName
  }

  /** The brokers' addresses, for workloads with their own clients. */
  get brokers(): Iterable<Address> {
    return this.#parts.bootstrap.values()
  }

  /** Whether any client is paused: pauses end by themselves, not by healing. */
  get isAnyPaused(): boolean {
    const { nowUs } = this.#parts.kernel
    return [...this.#pausedUntilUs.values()].some((untilUs) => untilUs > nowUs)
  }

  /** Opens a new client; ids are in the order of opening. */
  open(dialect: Dialect = 'newest'): ClientParts {
    const client = ++this.#last
    const party = `client-${client}`
    const { kernel, network, clocks, clock, view } = this.#parts
    const doors = {
      clock: clocks.door(party, clock),
      random: kernel.random(party),
      sockets: network.door(party),
      timer: (afterMs: number, due: () => void) => this.#timer(client, afterMs, due),
    }
    view.clientOpened(client)
    const caller = this.openCaller({ client, doors }, dialect)
    caller.onMetadata((answer) => view.learn(answer))
    const onCrash = (listener: (forMs: number) => void) => {
      this.#crashListeners.set(client, listener)
    }
    return { client, doors, caller, onCrash }
  }

  /** Connections of a client, which open on demand. */
  openCaller(
    { client, doors }: Pick<ClientParts, 'client' | 'doors'>,
    dialect: Dialect = 'newest',
  ): Caller {
    return new Connections({
      doors,
      clientId: `client-${client}`,
      dialect,
      bootstrap: this.#parts.bootstrap,
      sent: (api, version, shape) => this.#shapes.add(api, version, shape),
    })
  }

  /** Only clients with a listener can be killed: those of the run itself take no part. */
  crash(client: number, forMs: number): boolean {
    const listener = this.#crashListeners.get(client)
    if (listener === undefined) return false
    this.#crashListeners.delete(client)
    this.#parts.network.leave(`client-${client}`)
    listener(forMs)
    return true
  }

  pause(client: number, forMs: number): boolean {
    if (client > this.#last) return false
    const { kernel, network } = this.#parts
    const party = `client-${client}`
    this.#pausedUntilUs.set(client, kernel.nowUs + Math.ceil(forMs * US_PER_MS))
    network.freeze(party)
    kernel.plan(Math.ceil(forMs * US_PER_MS), () => network.thaw(party))
    return true
  }

  /** A paused client's timers fire when the pause is over. */
  #timer(client: number, afterMs: number, due: () => void): () => void {
    const { kernel, clocks } = this.#parts
    const lateMs = clocks.lateness(`client-${client}`)
    const afterUs = Math.ceil((Math.max(0, afterMs) + lateMs) * US_PER_MS)
    let cancel = kernel.plan(afterUs, () => {
      const leftUs = (this.#pausedUntilUs.get(client) ?? 0) - kernel.nowUs
      if (leftUs <= 0) due()
      else cancel = kernel.plan(leftUs, due)
    })
    return () => cancel()
  }
}
