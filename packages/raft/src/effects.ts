// Inputs and outputs of `Raft`: Kafka's own requests and responses, and effects as plain data. All effects are
// performed, in order, before the next input.
import type {
  AddRaftVoterRequest,
  AddRaftVoterResponse,
  BeginQuorumEpochRequest,
  BeginQuorumEpochResponse,
  EndQuorumEpochRequest,
  EndQuorumEpochResponse,
  FetchRequest,
  FetchResponse,
  FetchSnapshotRequest,
  FetchSnapshotResponse,
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse,
  UpdateRaftVoterRequest,
  UpdateRaftVoterResponse,
  VoteRequest,
  VoteResponse,
} from '@actorlog/protocol/client'
import type { QuorumState } from './quorum-state.ts'
import type { QuorumVoters, VoterChange } from './quorum-voters.ts'
import type { SnapshotId } from './snapshot-id.ts'

/** The APIs of the quorum: requests and responses. */
export interface RaftApis {
  vote: { request: VoteRequest; response: VoteResponse }
  beginQuorumEpoch: { request: BeginQuorumEpochRequest; response: BeginQuorumEpochResponse }
  endQuorumEpoch: { request: EndQuorumEpochRequest; response: EndQuorumEpochResponse }
  fetch: { request: FetchRequest; response: FetchResponse }
  addRaftVoter: { request: AddRaftVoterRequest; response: AddRaftVoterResponse }
  removeRaftVoter: { request: RemoveRaftVoterRequest; response: RemoveRaftVoterResponse }
  updateRaftVoter: { request: UpdateRaftVoterRequest; response: UpdateRaftVoterResponse }
  fetchSnapshot: { request: FetchSnapshotRequest; response: FetchSnapshotResponse }
}

/** A request from one quorum member to another, with all fields set. */
export type RaftRequest = {
  [Api in keyof RaftApis]: { readonly api: Api; readonly body: RaftApis[Api]['request'] }
}[keyof RaftApis]

/** The answer to a `RaftRequest` of the same `api`. */
export type RaftResponse = {
  [Api in keyof RaftApis]: { readonly api: Api; readonly body: RaftApis[Api]['response'] }
}[keyof RaftApis]

/** The current role of a replica of the metadata log. */
export type RoleName =
  'unattached' | 'follower' | 'prospective' | 'candidate' | 'leader' | 'resigned'

/** The largest epoch that is at most the requested one, and its end in this log. */
export interface EpochEndOffset {
  readonly epoch: number
  readonly endOffset: number
}

/** The log as `Raft` reads it; reflects every write and truncation that was performed. */
export interface LogView {
  readonly startOffset: number
  readonly endOffset: number
  /** The epoch of the last batch, or of the snapshot that an empty log starts from; 0 for a new log. */
  readonly lastEpoch: number
  /** The retained snapshots: records below the log start are covered by the earliest one. */
  readonly earliestSnapshot: SnapshotId | undefined
  readonly latestSnapshot: SnapshotId | undefined
  /** Voter sets from the records in this log, in log order; empty in a static quorum. */
  readonly voterChanges: readonly VoterChange[]
  /** Undefined when there is no such snapshot. */
  snapshotSizeBytes(id: SnapshotId): number | undefined
  /** Undefined when the log has no records of that epoch or an earlier one. */
  endOffsetForEpoch(epoch: number): EpochEndOffset | undefined
}

/** How an append ended. `notLeader`: the epoch ended first, but the record may still be committed. */
export type AppendOutcome = 'committed' | 'notLeader' | 'full'

export type RaftEffect<Waiter> =
  /** Write `quorum-state` durably before performing `then`, which depends on it. */
  | {
      readonly type: 'persist'
      readonly state: QuorumState
      readonly then: readonly RaftEffect<Waiter>[]
    }
  /** Append as leader: the log sets `baseOffset` and `epoch` in the batch. */
  | {
      readonly type: 'append'
      readonly batch: Uint8Array
      readonly baseOffset: number
      readonly epoch: number
    }
  /** Append a control batch with one LEADER_CHANGE record at `baseOffset`. */
  | {
      readonly type: 'appendLeaderChange'
      readonly baseOffset: number
      readonly epoch: number
      readonly leaderId: number
      readonly voters: readonly number[]
      readonly grantingVoters: readonly number[]
    }
  /** Append a control batch with KRAFT_VERSION and KRAFT_VOTERS records, which take effect immediately. */
  | {
      readonly type: 'appendVoters'
      readonly baseOffset: number
      readonly epoch: number
      readonly voters: QuorumVoters
      /** The quorum was static until now: the batch starts with a KRAFT_VERSION record. */
      readonly isFirst: boolean
    }
  /** Append the leader's batches unchanged, with their offsets and epochs. */
  | { readonly type: 'appendAsFollower'; readonly records: Uint8Array }
  /** Truncate the log to `endOffset`. A `sync` in flight must then not be reported. */
  | { readonly type: 'truncate'; readonly endOffset: number }
  /** Soon: report `flushing`, make the log durable, and report `synced` with the durable end offset. One sync serves
   *  all requests up to then. */
  | { readonly type: 'sync' }
  /** Send a request; pass the response to `answered`, or report `unanswered`, with the same `correlationId`. */
  | {
      readonly type: 'send'
      readonly to: number
      readonly correlationId: number
      readonly request: RaftRequest
    }
  | { readonly type: 'reply'; readonly waiter: Waiter; readonly response: RaftResponse }
  /** Read at most `maxBytes` (but at least one batch) from `offset`, add them with `withRecords`, and reply. */
  | {
      readonly type: 'replyWithRecords'
      readonly waiter: Waiter
      readonly response: FetchResponse
      readonly offset: number
      readonly maxBytes: number
    }
  /** Read at most `maxBytes` of that snapshot from `position`, add them with `withSnapshotBytes`, and reply. */
  | {
      readonly type: 'replyWithSnapshot'
      readonly waiter: Waiter
      readonly response: FetchSnapshotResponse
      readonly id: SnapshotId
      readonly position: number
      readonly maxBytes: number
    }
  /** Write a chunk of the leader's snapshot; position 0 discards any earlier partial copy. */
  | {
      readonly type: 'writeSnapshot'
      readonly id: SnapshotId
      readonly position: number
      readonly bytes: Uint8Array
    }
  /** The snapshot is complete: make it durable, restart the empty log at its end, and load its state. */
  | { readonly type: 'installSnapshot'; readonly id: SnapshotId }
  | {
      readonly type: 'answerAppend'
      readonly waiter: Waiter
      readonly outcome: AppendOutcome
      /** Offset of the appended batch; −1 when nothing was appended. */
      readonly baseOffset: number
    }
  /** Everything below `highWatermark` is committed. It never decreases. */
  | { readonly type: 'commit'; readonly highWatermark: number }
  /** This replica leads `epoch`, and everything from before it is committed: the controller may make decisions now. */
  | { readonly type: 'activate'; readonly epoch: number }
  | {
      readonly type: 'changeRole'
      readonly role: RoleName
      readonly epoch: number
      readonly leaderId: number | undefined
    }
  /** Call `due` at this time; replaces the previous timer. */
  | { readonly type: 'startTimer'; readonly at: number }
  /** `shutdown` is complete: this is the last effect. */
  | { readonly type: 'stop' }
