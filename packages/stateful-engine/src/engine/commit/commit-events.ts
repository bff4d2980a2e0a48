// What `CommitMachine` is told, and what it asks for.
import type { TransactionSize } from '../../cluster/transaction-size.ts'

/** The next offset of each input; undefined before its first record. */
export type Offsets = readonly (bigint | undefined)[]

/** How long commits take. `TransactionSize` explains each. */
export type Pace = Pick<TransactionSize, 'latencyMs' | 'usualMs' | 'timeoutMs'>

/** What a task has that no commit has taken, at the moment of an event. */
export interface Work {
  /** A step was made, something was sent or stored, or somebody waits for a commit. */
  readonly hasChanges: boolean
  /** The next commit takes no more. */
  readonly isFull: boolean
  readonly offsets: Offsets
  /** Records are fetched, and not taken yet. */
  readonly hasBacklog: boolean
  /** More records follow the last fetch of an input. They may be prefetched already. */
  readonly isBehind: boolean
  /** A handler is running, which a stop waits for. */
  readonly isRunning: boolean
  /** Messages are not done, and the next owner would begin them again. */
  readonly isWaiting: boolean
  /** Too much of the committed state is only in memory. */
  readonly mustSave: boolean
  readonly pace: Pace
}

/** Times are in ms of the monotonic clock. */
export type CommitEvent =
  /** `owesOffsets`: the changelog is ahead of the group, or has replies that a next owner would send again. */
  | { readonly type: 'started'; readonly owesOffsets: boolean }
  /** Time has passed, or something has arrived. */
  | { readonly type: 'woken' }
  /** The coordinator has skipped the marker of the group's offsets. */
  | { readonly type: 'offsetsPending' }
  /** The steps that `step` asked for have ended. */
  | { readonly type: 'stepped'; readonly hasMore: boolean; readonly tookMs: number }
  | {
      readonly type: 'committed'
      readonly hasStoredReplies: boolean
      /** The group's offsets lack the metadata of this commit. */
      readonly owesMetadata?: boolean
    }
  | {
      readonly type: 'refused'
      readonly outcome: 'not-written' | 'unknown'
      readonly error: unknown
      readonly isFenced: boolean
    }
  /** Anything but a commit has failed. */
  | { readonly type: 'failed'; readonly error: unknown }
  /** A further one can only shorten the time. */
  | { readonly type: 'stop'; readonly timeoutMs: number }
  /** All partitions of the stop have drained, or their time is up. */
  | { readonly type: 'end' }
  /** The task is to end at once, whatever is under way. */
  | { readonly type: 'killed'; readonly error: unknown }

/** To be performed in their order. */
export type CommitEffect =
  /** Make steps for a while, then report `stepped`. With `yields`, let the event loop run first. */
  | { readonly type: 'step'; readonly yields: boolean }
  /** Take all work into one commit, then report `committed` or `refused`. */
  | { readonly type: 'write'; readonly withOffsets: boolean }
  /** Tell those who wait for the last commit. */
  | { readonly type: 'reply'; readonly outcome: 'committed' | 'unknown' }
  /** Move the committed state to the disk. */
  | { readonly type: 'save' }
  /** Delete the records of an input that lie before an offset. */
  | { readonly type: 'trim'; readonly input: number; readonly before: bigint }
  | { readonly type: 'wake'; readonly afterMs: number }
  /** Call the logic's method of that name. */
  | { readonly type: 'drain' | 'end' }
  /** Tell the member that nothing is left to finish. */
  | { readonly type: 'drained' }
  /** The stop leaves this to the next owner; without `failure`, because its time was up. */
  | {
      readonly type: 'warn'
      readonly left: 'running' | 'uncommitted'
      readonly failure: Failure | undefined
    }
  | { readonly type: 'finish'; readonly failure: Failure | undefined }

/** Anything may be thrown, even undefined. */
export interface Failure {
  readonly error: unknown
}
