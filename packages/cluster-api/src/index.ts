// `Cluster`, with the types of its methods.
export type { Actors, StalledActor } from './cluster/actors.ts'
export type { Chaos, Fault } from './cluster/chaos.ts'
export { Cluster } from './cluster/cluster.ts'
export { brokerOptions, type ClusterOptions } from './cluster/cluster-options.ts'
export { ConnectedCluster } from './cluster/connected-cluster.ts'
export type { ClusterEvent } from './cluster/event-stream.ts'
export type { Until } from './cluster/until.ts'
