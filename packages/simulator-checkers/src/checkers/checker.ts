// The shape of a checker: a pure function from the evidence of a run to what is wrong with it. One file per checker.

import type { Plan } from '@actorlog/chaos/plan'
import type { Operation } from '../history/operation.ts'
import type { Finding } from './finding.ts'
import type { MembershipEvidence } from './membership-evidence.ts'

/** A partition read from beginning to end after healing, by a dedicated client. */
export interface FinalRead {
  readonly topic: string
  readonly partition: number
  readonly logStartOffset: number
  /** The log end, as readers see it. */
  readonly endOffset: number
  /** False when it could not be read to the end. */
  readonly isComplete: boolean
  readonly offsets: readonly number[]
  readonly values: readonly string[]
  /** A checksum was wrong: the rest of the leader's file cannot be relied on. */
  readonly isDamaged: boolean
}

/** One batch in a replica's log. */
export interface StoredBatch {
  readonly baseOffset: number
  readonly lastOffset: number
  readonly leaderEpoch: number
  readonly isControl: boolean
  /** -1 without one; the next three fields then mean nothing. */
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
  readonly lastSequence: number
  readonly sizeBytes: number
  /** The CRC-32C in the batch; `isSound` is false when its bytes do not match. */
  readonly crc: number
  readonly isSound: boolean
}

/** An index entry that contradicts the log. */
export interface WrongEntry {
  /** The last offset of the batch that the entry refers to. */
  readonly offset: number
  /** The wrong field: `position` or `time`. */
  readonly name: string
  readonly told: number
  /** Undefined when no batch ends at `offset`. */
  readonly is: number | undefined
}

/** A replica's log on disk at the end of the run. */
export interface StoredReplica {
  readonly broker: number
  readonly topic: string
  readonly partition: number
  readonly isLeader: boolean
  readonly isInSync: boolean
  readonly logStartOffset: number
  readonly batches: readonly StoredBatch[]
  /** False when there are bytes among or after the batches that are not a batch: it cannot be read beyond them. */
  readonly isWhole: boolean
  /** In the offset and time indexes of all segments. */
  readonly wrongEntries: readonly WrongEntry[]
}

/** A loss that the faults excuse: no surviving disk held these offsets at some moment. */
export interface ExcusedLoss {
  readonly topic: string
  /** Undefined if it may have been any topic of that name. */
  readonly topicId?: string | undefined
  readonly partition: number
  readonly fromOffset: number
  readonly toOffset: number
  readonly faults: readonly string[]
}

/** The time during which a fault was active in the world, or on a broker. */
export interface FaultSpan {
  readonly fault: string
  readonly kind: string
  readonly where: string
  readonly fromUs: number
  /** Undefined when it never healed. */
  readonly untilUs: number | undefined
}

/** A partition got a new leader, or none, or the same one in a new epoch: the previous leader may not know yet. */
export interface Election {
  readonly topic: string
  readonly partition: number
  readonly leaderEpoch: number
  /** -1: none. */
  readonly leader: number
  readonly leaderBefore: number
  /** The new leader is the preferred one, to which leadership returns periodically. */
  readonly isHome: boolean
  readonly atUs: number
}

/** The life of a topic, from its creation to its deletion as the quorum committed them. */
export interface TopicSpan {
  readonly topic: string
  readonly topicId: string
  readonly fromUs: number
  /** Undefined when it still exists. */
  readonly untilUs: number | undefined
}

/** The log that a group's coordinator would load. */
export interface GroupLog {
  readonly group: string
  /** Of all offsets in it, including those that later ones have replaced. */
  readonly marks: ReadonlySet<string>
}

/** A copy of a client's request that a fault has put into that client's connection, perhaps long after healing. */
export interface RepeatedRequest {
  /** The client's host: `client-3`. */
  readonly from: string
  readonly apiKey: number
  readonly atUs: number
}

/** Everything that is known about a run at its end. */
export interface Evidence {
  readonly plan: Plan
  readonly operations: readonly Operation[]
  readonly finalReads: readonly FinalRead[]
  readonly replicas: readonly StoredReplica[]
  readonly excused: readonly ExcusedLoss[]
  readonly faultSpans: readonly FaultSpan[]
  readonly repeatedRequests: readonly RepeatedRequest[]
  readonly members: MembershipEvidence
  /** In the order of the controller's decisions. */
  readonly elections: readonly Election[]
  readonly topicSpans: readonly TopicSpan[]
  /** When all faults were healed. */
  readonly healedAtUs: number
  /** From here on everything must work: the cluster was found healthy, or had used up the time that the plan allows. */
  readonly wellAtUs: number
  /** When the clients disconnected: the outcome of operations in flight at that time means nothing. */
  readonly closedAtUs: number
  /** When the final reads were finished too. */
  readonly endedAtUs: number
  /** What was still unhealthy at the end, in words: `group billing is PreparingRebalance`. */
  readonly unsettled: readonly string[]
  /** Groups without a coordinator, because a fault has damaged the log that it would have to load. */
  readonly uncoordinated: readonly string[]
  /** Of all groups that clients have used, if a leader can read their logs. */
  readonly groupLogs: readonly GroupLog[]
}

/** A promise, and the check whether it was kept. */
export interface Checker {
  /** `C03`, `V01`, as in the catalogue. */
  readonly id: string
  readonly name: string
  /** The promise in one sentence, as a person would say it. */
  readonly promise: string
  check(evidence: Evidence): readonly Finding[]
}
