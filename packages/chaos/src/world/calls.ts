// Kafka requests on their way into a broker, from clients or other brokers: here answers can be replaced by errors, or
// dropped. The broker itself knows nothing of it.
import type { Asked, CallFate } from '@actorlog/fault-effects'
import type { Plane } from '../plan/target.ts'
import type { Hook } from './hook.ts'

export type { CallFate }

/** One request that a broker is about to receive. */
export interface Call {
  readonly broker: number
  /** `client-7`, or another broker. */
  readonly from: string
  readonly plane: Plane
  readonly apiKey: number
  readonly apiVersion: number
  /** Counts the requests of this API across all brokers, from 1. */
  readonly ordinal: number
  /** The `client.id` of the sender. */
  readonly clientId?: string | undefined
  /** The decoded request; decoded on first access. */
  readonly body: unknown
}

/** The hook for requests. */
export interface Calls {
  readonly requests: Hook<Call, CallFate>
}

/** The request as rules see it. */
export function callOf(asked: Asked, place: Pick<Call, 'broker' | 'from' | 'ordinal'>): Call {
  return {
    ...place,
    plane: place.from.startsWith('broker-') ? 'peer' : 'client',
    apiKey: asked.apiKey,
    apiVersion: asked.apiVersion,
    get clientId() {
      return asked.clientId?.()
    },
    get body() {
      return asked.body()
    },
  }
}
