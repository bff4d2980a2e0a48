// The refs of the actors that exist once per broker, on its first thread.
import type { ActorRef } from '@actorlog/runtime'
import type { ControllerProtocol } from './controller-protocol.ts'
import type { FetchProtocol } from './fetch-protocol.ts'
import type { GateProtocol } from './gate.protocol.ts'
import type { ProducerIdsProtocol } from './producer-ids-protocol.ts'
import type { ShareFetchProtocol, SharePersisterProtocol } from './share-protocols.ts'

/** The rooms that exist once per broker. */
export interface Rooms {
  readonly brokerApi: ActorRef<GateProtocol>
  readonly controller: ActorRef<ControllerProtocol>
  readonly fetch: ActorRef<FetchProtocol>
  readonly producerIds: ActorRef<ProducerIdsProtocol>
  readonly shareFetch: ActorRef<ShareFetchProtocol>
  readonly sharePersister: ActorRef<SharePersisterProtocol>
}
