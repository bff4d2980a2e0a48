// What one shard of group coordination understands: the requests of groups whose partition of
// __consumer_offsets this broker leads. Bodies are decoded messages of the protocol.
import type { EarlierPrincipal } from '@actorlog/access'
import type { ClosedBy, GroupApiName } from '@actorlog/groups'
import type { CoordinatorProtocol } from './coordinator-protocol.ts'

/** One request of a group API, with what only its connection knows. */
export interface GroupRequest {
  readonly api: GroupApiName
  readonly apiVersion: number
  readonly clientId: string
  /** The client's address, from its socket. */
  readonly clientHost: string
  readonly principal?: string
  readonly earlier?: readonly EarlierPrincipal[]
  /** Only if the shard will get `connectionClosed` for it. */
  readonly connectionId?: number
  readonly request: object
}

/** What a shard of group coordination understands. */
export interface GroupShardProtocol extends CoordinatorProtocol {
  call(message: GroupRequest): { readonly response: object }
  connectionClosed(message: { readonly connectionId: number; readonly closedBy: ClosedBy }): void
}
