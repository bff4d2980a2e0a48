// What differs between a member of a consumer group and one of a streams group: the form of its heartbeats.

import type { CallEnd } from '@actorlog/chaos/clients'
import type { ClaimOperation } from '@actorlog/simulator-checkers/history'
import type { Place } from './place.ts'

/** A member as it describes itself in a heartbeat. */
export interface HeartbeatSender {
  readonly memberId: string
  /** 0 to join. */
  readonly epoch: number
  readonly owned: readonly Place[]
}

/** A heartbeat's response. */
export interface HeartbeatResult {
  readonly errorCode: number
  readonly memberEpoch: number
  readonly heartbeatIntervalMs: number
  /** All partitions that the member may own now. */
  readonly assigned: readonly Place[]
}

/** The heartbeats of one member. */
export interface HeartbeatProtocol {
  /** The fields of the next heartbeat's `claim` that only this protocol knows. */
  claim(sender: HeartbeatSender): Pick<ClaimOperation, 'api' | 'process' | 'standby'>
  heartbeat(sender: HeartbeatSender, done: (end: CallEnd<HeartbeatResult>) => void): void
  leave(memberId: string, done: () => void): void
}
