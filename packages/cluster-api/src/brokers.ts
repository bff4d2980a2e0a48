// Adds, drains and removes brokers.
export type { AddOptions, DrainOptions } from './cluster/broker-change-options.ts'
export {
  type AddedBroker,
  addBroker,
  type BrokerChange,
  type BrokerOwner,
  type BrokerProgress,
  movesOf,
  type RemovedBroker,
  removeBroker,
} from './cluster/broker-changes.ts'
export type { DrainedBroker } from './cluster/broker-moves.ts'
export { runningBrokers } from './cluster/cordon.ts'
