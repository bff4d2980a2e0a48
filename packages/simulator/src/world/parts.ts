// The parts that the simulated world is composed of: each implements what faults control, and provides what brokers and
// clients use.

import type {
  Calls,
  Clocks,
  Disks,
  Link,
  MessageFate,
  Network,
  Party,
  PeerMessage,
  PowerLoss,
} from '@actorlog/chaos/world'
import type { Clock, Files, MemoryFiles, Peer, Random, Sockets } from '@actorlog/io-interfaces'
import type {
  ExcusedLoss,
  MemberRequest,
  RepeatedRequest,
} from '@actorlog/simulator-checkers/checkers'
import type { ConnectionRecord } from '../network/connection-record.ts'

/** The sockets of a party, until its end. */
export interface PartyDoor extends Sockets {
  /** Runs `event` now, or when the party thaws, or never if it has ended. */
  now(event: () => void): void
}

/** The network: streams between clients and brokers, and a fate for each message between brokers. */
export interface NetworkPart extends Network {
  /** Opens the network for a new life of a party. */
  door(party: Party): PartyDoor
  /** The connection that a listener has just accepted from this peer. */
  recordOf(peer: Peer): ConnectionRecord | undefined
  /** The party has ended: its listeners are closed and its connections reset, as by a kernel. */
  leave(party: Party): void
  /** Freezes the party: whatever arrives for it waits in bounded buffers. */
  freeze(party: Party): void
  thaw(party: Party): void
  /** Decides the fate of a message between brokers, including its usual delay. */
  judge(message: PeerMessage): MessageFate
  /** Applies the rules again to everything held back on these links. */
  release(link: Link): void
}

/** The worst that faults have done to a disk: calls failed, unsynced data was lost, or synced data too. */
export type DiskHarm = 'none' | 'refused' | 'unsynced' | 'synced'

/** The disks: durable and cached bytes apart. */
export interface DiskPart extends Disks {
  /** Opens the file system for a new life of a broker; `deliver` runs the callbacks of its background work. */
  door(broker: number, deliver?: (callback: () => void) => void): Files
  /** The broker has ended: its handles and locks are released, written data remains. */
  leave(broker: number): void
  /** Like `leave`, and unsynced data is lost. */
  losePower(broker: number, keeps: PowerLoss, random: Random): void
  /** An out-of-sync replica was elected, as the configuration allows: records that only others have are lost. */
  overruled(elected: number, topic: string, partition: number): void
  /** An in-sync replica was elected: records damaged on its disk are lost, even if others have them. */
  elected(broker: number, topic: string, partition: number): void
  /** Records that faults have removed from the last disk with a copy, or unclean elections from all. */
  readonly excused: readonly ExcusedLoss[]
  /** The contents of a file as readers see them, without faults and uncounted: for checkers. */
  read(broker: number, path: string): Uint8Array | undefined
  /** The files themselves, for reading what was really written; must not be modified. */
  look(broker: number): MemoryFiles
  harm(broker: number): DiskHarm
  /** For how much longer slow calls block the broker. */
  blockedMs(broker: number): number
  /** Background work that a fault has made slow is still under way. */
  isHeldUp(broker: number): boolean
  /** A fault may change the outcome of calls now. */
  readonly hasRules: boolean
  /** True once a voter may have lost its vote, or synced records of the quorum's log. */
  isQuorumForgetful(broker: number): boolean
}

/** The wall clocks and timers of parties. */
export interface ClockPart extends Clocks {
  door(party: Party, clock: Clock): Clock
  /** The delay of this party's next timer in ms. */
  lateness(party: Party): number
}

/** Requests to brokers. */
export interface CallPart extends Calls {
  readonly repeated: readonly RepeatedRequest[]
  /** The requests that name a member of a group, in the order of their arrival. */
  readonly ofMembers: readonly MemberRequest[]
  /** Wraps the sockets of a broker, so that requests and answers pass through here as frames. */
  door(broker: number, sockets: PartyDoor): Sockets
}
