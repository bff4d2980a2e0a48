// A client's connections to all brokers, and its metadata: the leaders of partitions, and the brokers' addresses.
import { type Uuid, ZERO_UUID } from '@actorlog/bytes'
import type { ClientDoors } from '@actorlog/client'
import type { Address } from '@actorlog/io-interfaces'
import type { Api } from '@actorlog/protocol'
import {
  type MetadataRequestInput,
  type MetadataResponse,
  metadataApi,
} from '@actorlog/protocol/client'
import type { Removal } from '../world/hook.ts'
import type { CallEnd, Caller, CallOptions, ClusterAnswer, Dialect } from './caller.ts'
import { type Sent, Wire, type WireApi, type WireOptions } from './connections-wire.ts'

const METADATA_TIMEOUT_MS = 2_000
/** The shortest interval between metadata requests. */
const REFRESH_MS_MIN = 100

/** The parts that connections are made of. */
export interface ConnectionsParts {
  readonly doors: ClientDoors
  readonly clientId: string
  readonly dialect: Dialect
  readonly sent: Sent
  readonly login?: WireOptions['login']
  /** Addresses by broker id, until metadata provides them. */
  readonly bootstrap: ReadonlyMap<number, Address>
}

interface KnownTopic {
  /** Undefined when only old versions of Metadata have named the topic. */
  readonly id: Uuid | undefined
  readonly partitions: ReadonlyMap<number, { readonly leader: number; readonly epoch: number }>
}

/** Opens connections on demand. */
export class Connections implements Caller {
  readonly #parts: ConnectionsParts
  readonly #wires = new Map<number, Wire>()
  /** They still receive answers. */
  readonly #halfClosed = new Set<Wire>()
  readonly #listeners = new Set<(answer: ClusterAnswer) => void>()
  readonly #troubled = new Set<number>()
  #addresses: ReadonlyMap<number, Address>
  #topics: ReadonlyMap<string, KnownTopic> = new Map()
  #isClosed = false
  #isAsking = false
  #isWanted = false
  #askedAtMs = Number.NEGATIVE_INFINITY
  #cancelTimer: () => void = () => {}

  constructor(parts: ConnectionsParts) {
    this.#parts = parts
    this.#addresses = parts.bootstrap
  }

  call<Q, QI, R, RI>(
    broker: number,
    api: Api<Q, QI, R, RI>,
    body: (version: number) => QI,
    options: CallOptions,
    ended: (end: CallEnd<R>) => void,
  ): void {
    const address = this.#addresses.get(broker)
    if (this.#isClosed || address === undefined) {
      ended({ failure: 'unsent' })
      return
    }
    this.#wireTo(broker, address).call(
      api as unknown as WireApi,
      body,
      options,
      ended as (end: CallEnd<unknown>) => void,
    )
  }

  anyBroker(): number {
    const all = [...this.#addresses.keys()]
    const well = all.filter((broker) => !this.#troubled.has(broker))
    const choice = well.length === 0 ? all : well
    if (well.length === 0) this.#beginAnew()
    return choice[this.#parts.doors.random.below(choice.length)] as number
  }

  leaderOf(topic: string, partition: number): number {
    return this.#topics.get(topic)?.partitions.get(partition)?.leader ?? -1
  }

  leaderEpochOf(topic: string, partition: number): number {
    return this.#topics.get(topic)?.partitions.get(partition)?.epoch ?? -1
  }

  partitionCountOf(topic: string): number {
    return this.#topics.get(topic)?.partitions.size ?? 0
  }

  topicIdOf(topic: string): Uuid | undefined {
    return this.#topics.get(topic)?.id
  }

  refresh(): void {
    if (this.#isClosed || this.#isWanted) return
    this.#isWanted = true
    if (!this.#isAsking) this.#askSoon()
  }

  onMetadata(listener: (answer: ClusterAnswer) => void): Removal {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  close(): void {
    this.#isClosed = true
    this.#cancelTimer()
    for (const wire of [...this.#wires.values(), ...this.#halfClosed]) wire.close()
    this.#listeners.clear()
  }

  /** No address from the metadata works: as in other clients, the bootstrap addresses are tried again (KIP-899). */
  #beginAnew(): void {
    this.#troubled.clear()
    this.#addresses = new Map([...this.#addresses, ...this.#parts.bootstrap])
  }

  #wireTo(broker: number, address: Address): Wire {
    const known = this.#wires.get(broker)
    if (known?.isHalfClosed === false) return known
    if (known !== undefined) this.#halfClosed.add(known)
    const { doors, clientId, dialect, sent, login } = this.#parts
    const wire: Wire = new Wire(doors, { address, clientId, dialect, sent, login }, () => {
      if (this.#wires.get(broker) === wire) this.#wires.delete(broker)
      this.#halfClosed.delete(wire)
      if (wire.isHalfClosed) return
      this.#troubled.add(broker)
      // With `acks=0`, a closed connection is the only sign that a leader has moved.
      this.refresh()
    })
    this.#wires.set(broker, wire)
    return wire
  }

  #askSoon(): void {
    const { clock, timer } = this.#parts.doors
    const waitMs = Math.max(0, this.#askedAtMs + REFRESH_MS_MIN - clock.now())
    this.#isAsking = true
    this.#cancelTimer = timer(waitMs, () => this.#ask())
  }

  #ask(): void {
    this.#isWanted = false
    this.#askedAtMs = this.#parts.doors.clock.now()
    const broker = this.anyBroker()
    // Old versions lack epochs and ids, and the client must not know a topic in two ways.
    const options = { timeoutMs: METADATA_TIMEOUT_MS, dialect: 'newest' } as const
    this.call(broker, metadataApi, allTopics, options, (end) => {
      this.#isAsking = false
      if ('response' in end) this.#learn(broker, end.response)
      else this.#askAnother(broker)
      if (this.#isWanted && !this.#isAsking && !this.#isClosed) this.#askSoon()
    })
  }

  /** Includes connections that do not open, long before they time out. */
  #askAnother(broker: number): void {
    this.#troubled.add(broker)
    this.refresh()
  }

  #learn(broker: number, response: MetadataResponse): void {
    const { brokers, topics, controllerId } = response
    this.#troubled.delete(broker)
    // Keeps the addresses of brokers that are down: they may be back before any metadata says so.
    this.#addresses = new Map([
      ...this.#addresses,
      ...brokers.map(({ nodeId, host, port }) => [nodeId, { host, port }] as const),
    ])
    this.#topics = new Map(
      topics
        .filter(({ errorCode, name }) => errorCode === 0 && name !== null)
        .map(({ name, topicId, partitions }) => [
          name as string,
          {
            id: topicId === ZERO_UUID ? this.topicIdOf(name as string) : topicId,
            partitions: new Map(
              partitions.map(({ partitionIndex, leaderId, leaderEpoch }) => [
                partitionIndex,
                { leader: leaderId, epoch: leaderEpoch },
              ]),
            ),
          },
        ]),
    )
    const living = brokers.map(({ nodeId }) => nodeId)
    const answer: ClusterAnswer = {
      broker,
      controller: controllerId,
      living,
      partitions: partitionsIn(response),
    }
    for (const listener of [...this.#listeners]) listener(answer)
  }
}

/** A request for all topics: an empty list in version 0, and null later. */
export function allTopics(version: number): MetadataRequestInput {
  if (version === 0) return { topics: [] }
  return { topics: null, ...(version >= 4 ? { allowAutoTopicCreation: false } : {}) }
}

/** The partitions in an answer to Metadata. */
export function partitionsIn({ topics }: MetadataResponse): ClusterAnswer['partitions'] {
  return topics.flatMap(({ name, topicId, partitions }) =>
    partitions.map((each) => ({
      topic: name ?? '',
      topicId,
      partition: each.partitionIndex,
      leader: each.leaderId,
      leaderEpoch: each.leaderEpoch,
      replicas: each.replicaNodes,
      isr: each.isrNodes,
    })),
  )
}
