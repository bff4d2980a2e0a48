// Adds, drains and removes brokers, step by step: for the library and for the command line, which differ only in how
// they reach the cluster's process.

import { inspect } from 'node:util'
import type { AddBrokerOptions, BrokerAddress, RemoveBrokerOptions } from '@actorlog/broker'
import { ActorlogError, type Admin } from '@actorlog/client'
import { BrokerMoves, type DrainedBroker } from './broker-moves.ts'

/** Starts and ends brokers; it moves no partitions. */
export interface BrokerOwner {
  addBroker(options: AddBrokerOptions): Promise<BrokerAddress>
  removeBroker(id: number, options: RemoveBrokerOptions): Promise<void>
}

/** The step that a change of brokers has reached. */
export interface BrokerProgress {
  /** Whether a broker is starting, partitions are moving, or a broker is being removed. */
  readonly step: 'starting' | 'moving' | 'removing'
  /** The id of the broker. It is undefined while a new broker starts. */
  readonly broker: number | undefined
  /** Partitions that have arrived, of `total`. */
  readonly moved: number
  /** The number of partitions that have to move. */
  readonly total: number
}

/** A new broker. */
export interface AddedBroker extends BrokerAddress {
  /** The number of partitions that were reassigned. */
  readonly moved: number
}

/** A broker that is gone. */
export interface RemovedBroker {
  /** The id that the broker had. */
  readonly id: number
  /** The number of partitions that were moved off it. */
  readonly moved: number
}

/** The parts of one change. */
export interface BrokerChange {
  readonly admin: Admin
  readonly signal: AbortSignal
  readonly throttle: number | undefined
  readonly onProgress: (progress: BrokerProgress) => void
}

/** Starts a broker, and with `rebalance` gives it its share of the existing partitions. */
export async function addBroker(
  change: BrokerChange,
  owner: BrokerOwner,
  { port, rebalance }: { readonly port: number | undefined; readonly rebalance: boolean },
): Promise<AddedBroker> {
  const { signal, onProgress } = change
  onProgress({ step: 'starting', broker: undefined, moved: 0, total: 0 })
  const address = await owner.addBroker({ port, signal })
  onProgress({ step: 'starting', broker: address.id, moved: 0, total: 0 })
  const moves = movesOf(change, address.id)
  const brokers = await moves.awaitBroker(address.id, rebalance)
  return { ...address, moved: rebalance ? await moves.rebalance(brokers) : 0 }
}

/** Drains a broker, and takes it out of the cluster. What would prevent the second step is found before the first. */
export async function removeBroker(
  change: BrokerChange,
  owner: BrokerOwner,
  id: number,
): Promise<RemovedBroker> {
  const { signal, onProgress } = change
  const moves = movesOf(change, id)
  await owner.removeBroker(id, { validateOnly: true, signal })
  const { moved } = await moves.drain(id).catch(unlessEmpty(id))
  onProgress({ step: 'removing', broker: id, moved, total: moved })
  await owner.removeBroker(id, { signal })
  return { id, moved }
}

/** The moves of one change, which report their progress as its step. */
export function movesOf(change: BrokerChange, broker: number): BrokerMoves {
  if (!Number.isInteger(broker))
    throw new ActorlogError(
      'INVALID_ARGUMENT',
      `a broker id is a whole number, not ${inspect(broker)}`,
    )
  const { admin, signal, throttle, onProgress } = change
  return new BrokerMoves(admin, {
    signal,
    throttle,
    onProgress: (progress) => onProgress({ step: 'moving', broker, ...progress }),
  })
}

/** Clients do not know a broker that is down and has no replicas. */
function unlessEmpty(id: number): (error: unknown) => DrainedBroker {
  return (error) => {
    if (!(error instanceof ActorlogError && error.code === 'UNKNOWN_BROKER')) throw error
    return { id, moved: 0, cordoned: false }
  }
}
