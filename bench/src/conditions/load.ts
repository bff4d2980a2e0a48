// What a load is, and what it is given to run on.
import type { ConnectedCluster } from 'actorlog'
import type { Product } from './product.ts'

/** What loads use of a client. */
export type Client = Pick<ConnectedCluster, 'admin' | 'connection' | 'consumer' | 'producer'>

/** How a cell is measured: in virtual time, in the CPU time of clients and brokers, or in real time. */
export type Meter = 'virtual' | 'cpu' | 'real'

/** What a condition changes. What it leaves out is as in the plain cell. */
export interface Setting {
  /** Each way, between the application and every broker. */
  readonly delayMs?: number
  /** Each way, between one broker and everybody else. */
  readonly slowBrokerMs?: number
  readonly idlePartitions?: number
  readonly unrelatedPartitions?: number
  readonly hasOneKey?: boolean
  /** Each call of a handler waits so long. */
  readonly handlerMs?: number
  /** Every write is synced, and a sync takes so long. */
  readonly syncMs?: number
  readonly hasFullPool?: boolean
}

/** What must happen one after another in a load, however well it is implemented. */
export interface Needs {
  /** Between the application and a broker. */
  readonly roundTrips: number
  /** Each waits for all replicas. */
  readonly writes: number
  readonly handlerCalls: number
}

/** Does the measured work, and calls `reached` with the share of it that is done. */
export type Work = (reached: (share: number) => void) => Promise<unknown>

/** A cluster under one condition. */
export interface Stage {
  readonly product: Product
  readonly setting: Setting
  /** The application's client. */
  readonly client: Client
  /** A client beside the brokers, which writes a load's input and reads its output. */
  readonly observer: Client
  /** A load measures so often, and its best round counts. */
  readonly rounds: number
  measure(work: Work): Promise<void>
  /** A broker that is neither the controller nor slow. Only a simulated cluster has one. */
  readonly victim?: { readonly id: number; kill(): void }
}

/** One row of the table. */
export interface Load {
  readonly name: string
  /** The parts of a setting that mean nothing for it. */
  readonly ignores: readonly (keyof Setting)[]
  /** Left out: all. */
  readonly meters?: readonly Meter[]
  needs(setting: Setting): Needs
  /** Rejects if a result is wrong. */
  run(stage: Stage): Promise<void>
}

export const KIB = 1024
export const MIB: number = 1024 * KIB

/** By the global timer, which is virtual in a simulated cluster. */
export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms))
}
