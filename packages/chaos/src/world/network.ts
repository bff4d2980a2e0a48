// The network as directed links. Clients and brokers exchange byte streams; brokers exchange messages, which are Kafka
// requests and answers. A stream always keeps its order: a loss appears as a stall or a reset.
import type { AttemptFate, MessageFate, SegmentFate } from '@actorlog/fault-effects'
import type { Plane } from '../plan/target.ts'
import type { Hook } from './hook.ts'

export type { AttemptFate, MessageFate, SegmentFate }

/** A party of the network: `broker-2`, `client-7`. */
export type Party = string

/** One direction between two parties. */
export interface Link {
  readonly from: Party
  readonly to: Party
  readonly plane: Plane
}

/** An attempt to connect. */
export interface Attempt {
  readonly link: Link
}

/** Bytes about to travel in one direction of a connection. */
export interface Segment {
  readonly link: Link
  /** Counts connections in the order in which they were opened. */
  readonly connection: number
  /** Its position in the stream of this direction. */
  readonly position: number
  readonly bytes: Uint8Array
}

/** A request or answer about to travel between two brokers. */
export interface PeerMessage {
  readonly link: Link
  /** -1 for an answer to an unknown request, and for messages of the runtime. */
  readonly apiKey: number
  readonly direction: 'request' | 'answer'
  readonly sizeBytes: number
}

/** Controls the network. */
export interface Network {
  readonly attempts: Hook<Attempt, AttemptFate>
  readonly segments: Hook<Segment, SegmentFate>
  readonly peerMessages: Hook<PeerMessage, MessageFate>
  /** The open connections. */
  connections(): readonly { readonly connection: number; readonly link: Link }[]
  /** Both ends see ECONNRESET; false when it is closed already. */
  reset(connection: number): boolean
}
