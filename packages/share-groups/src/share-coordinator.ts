// One shard of the share coordinator: the share partitions whose keys hash to one partition of __share_group_state.
//
//   loading ──loaded──▶ active ──unload──▶ unloaded
//
// One append is in flight at a time. Calls that arrive meanwhile wait, and are decided together for the next append.
import { assert } from '@actorlog/assert'
import type { Uuid } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import {
  replayShareRecord,
  type ShareRecord,
  type ShareState,
  type StoredPartition,
} from './share-state.ts'
import { coordinatorKey, type StateCall, type StateResult, stateResult } from './state-calls.ts'
import { type Decision, decide } from './state-decisions.ts'

/** Calls that wait for the append in flight; more are refused as if the coordinator were not available. */
const QUEUE_MAX = 10_000
/** An append takes no further record beyond this size, which keeps it below max.message.bytes. */
const APPEND_BYTES_MAX = 256 * 1024
const RECORD_BYTES = 100
const STATE_BATCH_BYTES = 20

/** What a shard reads of its broker, again for each decision. */
export interface ShareCoordinatorSettings {
  readonly updatesPerSnapshot: number
  readonly coldSnapshotIntervalMs: number
  /** 0 for a topic that does not exist. */
  partitionCount(topicId: Uuid): number
}

/** An effect of a decision. */
export type ShareCoordinatorEffect<Waiter> =
  /** Write these records as one batch; report the result with `written` or `writeFailed`. */
  | { readonly type: 'append'; readonly records: readonly ShareRecord[] }
  | { readonly type: 'reply'; readonly waiter: Waiter; readonly result: StateResult }
  /** The records below this offset are no longer needed. */
  | { readonly type: 'prune'; readonly offset: number }

interface Append<Waiter> {
  readonly replies: { readonly waiter: Waiter; readonly result: StateResult }[]
  /** The state before this append, of the keys that it changes. */
  readonly before: Map<string, StoredPartition | undefined>
}

/** The decisions of one shard. `Waiter` identifies the recipient of a result. */
export class ShareCoordinator<Waiter> {
  readonly #settings: ShareCoordinatorSettings
  readonly #state: ShareState = new Map()
  #phase: 'loading' | 'active' | 'unloaded' = 'loading'
  #queue: { readonly call: StateCall; readonly waiter: Waiter }[] = []
  /** Keys to snapshot again or, if their topic is gone, to delete. */
  readonly #stale = new Set<string>()
  #append: Append<Waiter> | undefined
  /** The last append is in the log, but was not replicated in time. */
  #isUnconfirmed = false
  /** The end of the replicated records. */
  #endOffset = 0
  #prunedOffset = 0

  constructor(settings: ShareCoordinatorSettings) {
    this.#settings = settings
  }

  get isActive(): boolean {
    return this.#phase === 'active'
  }

  /** The share partitions of this shard, including the append in flight. */
  get partitions(): Iterable<StoredPartition> {
    return this.#state.values()
  }

  /** Loads a record of the partition, in log order. */
  replay(record: ShareRecord, offset: number): void {
    assert(this.#phase === 'loading', 'the log is read before the shard is active')
    replayShareRecord(this.#state, record, offset)
  }

  /** The log was read up to `endOffset`, and all of it is replicated. */
  loaded(endOffset: number): void {
    assert(this.#phase === 'loading', 'a shard is loaded once')
    this.#phase = 'active'
    this.#endOffset = endOffset
  }

  call(call: StateCall, waiter: Waiter, timestamp: number): ShareCoordinatorEffect<Waiter>[] {
    const errorCode = this.#refusal()
    if (errorCode !== errorCodes.NONE) return [failure(waiter, errorCode)]
    this.#queue.push({ call, waiter })
    return this.#decideQueued(timestamp)
  }

  /** The append is replicated, and so is everything before it. */
  written(endOffset: number, timestamp: number): ShareCoordinatorEffect<Waiter>[] {
    const replies = this.#append?.replies ?? []
    this.#append = undefined
    this.#isUnconfirmed = false
    this.#endOffset = endOffset
    return [
      ...replies.map((reply) => ({ type: 'reply' as const, ...reply })),
      ...this.#decideQueued(timestamp),
    ]
  }

  /** The append failed. `isInLog`: it was written, and may still be replicated. */
  writeFailed(
    { errorCode, isInLog }: { readonly errorCode: number; readonly isInLog: boolean },
    timestamp: number,
  ): ShareCoordinatorEffect<Waiter>[] {
    const append = this.#append
    if (append === undefined) return []
    this.#append = undefined
    if (isInLog) this.#isUnconfirmed = true
    else {
      for (const [id, stored] of append.before) {
        if (stored === undefined) this.#state.delete(id)
        else this.#state.set(id, stored)
      }
    }
    const code = coordinatorError(errorCode)
    return [
      ...append.replies.map(({ waiter }) => failure(waiter, code)),
      ...this.#decideQueued(timestamp),
    ]
  }

  /** Lets the log start at the oldest snapshot that is still needed. */
  prune(): ShareCoordinatorEffect<Waiter>[] {
    if (!this.isActive || this.#isUnconfirmed) return []
    let offset = this.#endOffset
    for (const stored of [...this.#state.values(), ...(this.#append?.before.values() ?? [])]) {
      offset = Math.min(offset, stored?.snapshotOffset ?? offset)
    }
    if (offset <= this.#prunedOffset) return []
    this.#prunedOffset = offset
    return [{ type: 'prune', offset }]
  }

  /** Writes old snapshots again, so that idle partitions do not prevent pruning, and forgets deleted topics. */
  snapshotColdPartitions(timestamp: number): ShareCoordinatorEffect<Waiter>[] {
    if (!this.isActive) return []
    const isIdle = [...this.#state.values()].every(
      ({ value, updatesSinceSnapshot }) =>
        updatesSinceSnapshot === 0 && value.createTimestamp !== value.writeTimestamp,
    )
    for (const [id, { key, value }] of this.#state) {
      const isCold = timestamp - value.writeTimestamp >= this.#settings.coldSnapshotIntervalMs
      if ((isCold && !isIdle) || this.#settings.partitionCount(key.topicId) === 0)
        this.#stale.add(id)
    }
    return this.#decideQueued(timestamp)
  }

  /** The leadership has ended: all waiting callers are told to find the new coordinator. */
  unload(): ShareCoordinatorEffect<Waiter>[] {
    const waiting = [...(this.#append?.replies ?? []), ...this.#queue]
    this.#phase = 'unloaded'
    this.#append = undefined
    this.#queue = []
    this.#stale.clear()
    return waiting.map(({ waiter }) => failure(waiter, errorCodes.NOT_COORDINATOR))
  }

  #refusal(): number {
    if (this.#phase === 'loading') return errorCodes.COORDINATOR_LOAD_IN_PROGRESS
    if (this.#phase === 'unloaded') return errorCodes.NOT_COORDINATOR
    return this.#queue.length < QUEUE_MAX ? errorCodes.NONE : errorCodes.COORDINATOR_NOT_AVAILABLE
  }

  #decideQueued(timestamp: number): ShareCoordinatorEffect<Waiter>[] {
    if (this.#append !== undefined) return []
    const append: Append<Waiter> = { replies: [], before: new Map() }
    const records: ShareRecord[] = []
    let sizeBytes = 0
    const add = (record: ShareRecord | undefined): void => {
      if (record === undefined) return
      const id = coordinatorKey(record.key)
      if (!append.before.has(id)) append.before.set(id, this.#state.get(id))
      replayShareRecord(this.#state, record, this.#endOffset)
      records.push(record)
      sizeBytes += RECORD_BYTES + 3 * id.length
      sizeBytes += STATE_BATCH_BYTES * (record.value?.stateBatches.length ?? 0)
    }
    for (const { call, waiter } of this.#queue) {
      if (sizeBytes >= APPEND_BYTES_MAX) break
      const { result, record } = this.#decide(call, timestamp)
      append.replies.push({ waiter, result })
      add(record)
    }
    this.#queue.splice(0, append.replies.length)
    for (const id of this.#stale) {
      if (sizeBytes >= APPEND_BYTES_MAX) break
      this.#stale.delete(id)
      add(this.#refreshed(id, timestamp))
    }
    if (records.length === 0) return append.replies.map((reply) => ({ type: 'reply', ...reply }))
    this.#append = append
    return [{ type: 'append', records }]
  }

  #decide(call: StateCall, timestamp: number): Decision {
    return decide(call, {
      stored: this.#state.get(coordinatorKey(call)),
      partitionCount: this.#settings.partitionCount(call.topicId),
      updatesPerSnapshot: this.#settings.updatesPerSnapshot,
      isUnconfirmed: this.#isUnconfirmed,
      timestamp,
    })
  }

  #refreshed(id: string, writeTimestamp: number): ShareRecord | undefined {
    const stored = this.#state.get(id)
    if (stored === undefined) return undefined
    const { key, value } = stored
    const isGone = this.#settings.partitionCount(key.topicId) === 0
    const snapshot = { ...value, snapshotEpoch: value.snapshotEpoch + 1, writeTimestamp }
    return { type: 'shareSnapshot', key, value: isGone ? null : snapshot }
  }
}

function failure<Waiter>(waiter: Waiter, errorCode: number): ShareCoordinatorEffect<Waiter> {
  return { type: 'reply', waiter, result: stateResult(errorCode) }
}

/** The error of a partition as its coordinator reports it. */
function coordinatorError(errorCode: number): number {
  switch (errorCode) {
    case errorCodes.NOT_LEADER_OR_FOLLOWER:
    case errorCodes.KAFKA_STORAGE_ERROR:
      return errorCodes.NOT_COORDINATOR
    case errorCodes.MESSAGE_TOO_LARGE:
    case errorCodes.RECORD_LIST_TOO_LARGE:
      return errorCodes.UNKNOWN_SERVER_ERROR
    default:
      return errorCodes.COORDINATOR_NOT_AVAILABLE
  }
}
