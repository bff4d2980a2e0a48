// Clients of simulations and of chaos: our own protocol, spoken by hand.

export type {
  CallEnd,
  Caller,
  CallFailure,
  CallOptions,
  ClientParts,
  ClusterAnswer,
  Dialect,
} from '@actorlog/chaos/clients'
export { Connections, type ConnectionsParts, Coordinator, produceOf } from '@actorlog/chaos/clients'
export { Administrator } from './administrator.ts'
export { placesIn, shareOut, subscriptionTo } from './assignment.ts'
export { Producer, type ProducerOptions } from './producer.ts'
export { Sessions } from './producer-session.ts'
export { Reader, type ReaderOptions } from './reader.ts'
