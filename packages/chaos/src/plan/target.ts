// The target of a fault, resolved when the fault begins: "the leader of orders-0" says more than "broker 2", and
// remains valid when the code changes.

/** A broker by its id or by its role in the cluster, resolved when the fault begins. */
export type BrokerTarget =
  | { readonly broker: number }
  | { readonly leaderOf: readonly [topic: string, partition: number] }
  /** The n-th follower in assignment order, from 0. */
  | { readonly followerOf: readonly [topic: string, partition: number, nth: number] }
  | { readonly controller: true }
  | { readonly coordinatorOf: { readonly group: string } }
  /** Drawn from the fault's own random stream. */
  | { readonly any: 'broker' }
  /** The broker that reached the place which the fault was waiting for; a random one without such a trigger. */
  | { readonly there: true }

/** Several brokers at the same time. */
export type BrokersTarget =
  | BrokerTarget
  | { readonly all: 'brokers' }
  | { readonly minority: true }
  | { readonly majority: true }
  | { readonly several: readonly BrokerTarget[] }

/** `client`: between clients and brokers. `peer`: between brokers. */
export type Plane = 'client' | 'peer'

/** Directed links: from any of the first to any of the second. */
export interface LinkTarget {
  readonly from: BrokersTarget | { readonly clients: 'all' | readonly number[] }
  readonly to: BrokersTarget | { readonly clients: 'all' | readonly number[] }
  /** Default: both directions. */
  readonly isOneWay?: boolean
}

/** The class of file that a disk fault acts on. */
export type FileClass =
  | 'log'
  | 'index'
  | 'timeindex'
  | 'txnindex'
  | 'snapshot'
  | 'checkpoint'
  | 'metadataLog'
  | 'quorumState'
  | 'metaProperties'
  | 'other'

/** Files of a broker; fields left out match anything. */
export interface DiskTarget {
  readonly disk: BrokersTarget
  readonly fileClass?: FileClass
  readonly topic?: string
  readonly partition?: number
}

/** Requests of one API; fields left out match anything. */
export interface CallTarget {
  /** `Produce`, as Kafka names it; `any` for all. */
  readonly api: string
  readonly broker?: BrokerTarget
  readonly plane?: Plane
  /** A client by its id in the plan. */
  readonly client?: number
  /** Clients with this `client.id`. */
  readonly clientId?: string
  /** Requests that name this topic. */
  readonly topic?: string
  /** Only the n-th match, counted from 1; or every n-th. */
  readonly nth?: number
  readonly eachNth?: number
  /** The share of the matches, from 0 to 1. */
  readonly rate?: number
}

/** A client of the workload. */
export interface ClientTarget {
  readonly client: number | 'any'
}

/** Whatever a fault acts on. */
export type Target =
  | BrokersTarget
  | { readonly links: LinkTarget }
  | DiskTarget
  | { readonly calls: CallTarget }
  | ClientTarget
  | { readonly cluster: true }
