// What the actors of share groups (KIP-932) understand.
//
//   connection ─▶ share-fetch ─▶ share-persister ─▶ share-coordinator, on this broker or another
//                 group-shard ─▶
import type { Uuid } from '@actorlog/bytes'
import type {
  ShareAcknowledgeRequest,
  ShareFetchRequest,
  ShareFetchResponseInput,
} from '@actorlog/protocol/client'
import type { StateCall, StateResult } from '@actorlog/share-groups'
import type { CoordinatorProtocol } from './coordinator-protocol.ts'

/** Kafka's topic of the share coordinator. */
export const SHARE_STATE_TOPIC = '__share_group_state'

/** The persister replies after this time at the latest, and its callers wait a little longer. */
export const PERSIST_MS = 15_000
export const PERSIST_ASK_MS = 25_000

/** The share partitions that a broker leads. */
export interface ShareFetchProtocol {
  shareFetch(message: {
    readonly request: ShareFetchRequest
    readonly connectionId: number
    /** Left out: the client may read every topic. */
    readonly isTopicAllowed?: ((name: string) => boolean) | undefined
  }): {
    readonly response: ShareFetchResponseInput
  }
  /** The errors of the response are in `acknowledgeErrorCode`. */
  shareAcknowledge(message: { readonly request: ShareAcknowledgeRequest }): {
    readonly response: ShareFetchResponseInput
  }
  connectionClosed(message: { readonly connectionId: number }): void
  /** The partition has more to read, or another leader, or is gone. */
  changed(message: { readonly topicId: Uuid; readonly partition: number }): void
}

/** Takes calls to their share coordinators, wherever they are, and retries while those are not available. */
export interface SharePersisterProtocol {
  persist(message: { readonly calls: readonly StateCall[] }): {
    readonly results: readonly StateResult[]
  }
}

/** One shard of the share coordinator. */
export interface ShareCoordinatorProtocol extends CoordinatorProtocol {
  stateCall(message: { readonly call: StateCall }): { readonly result: StateResult }
}
