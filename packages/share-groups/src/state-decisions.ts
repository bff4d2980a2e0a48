// What the share coordinator decides for one call: a result, and at most one record.
import { errorCodes } from '@actorlog/protocol'
import { type ShareRecord, type StoredPartition, withUpdate } from './share-state.ts'
import { combineBatches } from './state-batches.ts'
import { type StateCall, type StateResult, type StateWrite, stateResult } from './state-calls.ts'

/** What a decision depends on besides the call. */
export interface DecisionInput {
  readonly stored: StoredPartition | undefined
  /** Of the call's topic; 0 if it does not exist. */
  readonly partitionCount: number
  readonly updatesPerSnapshot: number
  readonly timestamp: number
  /** An earlier record may not be replicated yet, so a result that relies on the state needs a record of its own. */
  readonly isUnconfirmed: boolean
}

/** The result is given once the record is replicated. */
export interface Decision {
  readonly result: StateResult
  readonly record?: ShareRecord
}

const DONE = stateResult(errorCodes.NONE)

/** Decides one call, with Kafka's checks in Kafka's order. */
export function decide(call: StateCall, input: DecisionInput): Decision {
  const refused = refusal(call, input)
  if (refused !== undefined) return { result: refused }
  const { stored, timestamp } = input
  const key = { groupId: call.groupId, topicId: call.topicId, partition: call.partition }
  if (call.api === 'initialize') {
    // A delayed duplicate must not make a partition that is being consumed start over.
    const isInUse = stored?.value.stateEpoch === call.stateEpoch && stored.updatesSinceSnapshot > 0
    if (isInUse && call.startOffset === -1 && !input.isUnconfirmed) return { result: DONE }
    const value = {
      snapshotEpoch: stored === undefined ? 0 : stored.value.snapshotEpoch + 1,
      stateEpoch: call.stateEpoch,
      leaderEpoch: 0,
      startOffset: call.startOffset,
      deliveryCompleteCount: call.startOffset === -1 ? -1 : 0,
      createTimestamp: timestamp,
      writeTimestamp: timestamp,
      stateBatches: [],
    }
    return { result: DONE, record: { type: 'shareSnapshot', key, value } }
  }
  if (call.api === 'delete') {
    if (stored === undefined && !input.isUnconfirmed) return { result: DONE }
    return { result: DONE, record: { type: 'shareSnapshot', key, value: null } }
  }
  if (stored === undefined) return { result: { ...DONE, startOffset: -1 } }
  const { value } = stored
  if (call.api === 'write') {
    // A retried write may arrive after a later one. Lowering the start offset would revive acknowledged records.
    const startOffset = Math.max(call.startOffset, value.startOffset)
    const write = { ...call, startOffset, leaderEpoch: value.leaderEpoch }
    return { result: DONE, record: recordOf(stored, write, input) }
  }
  const { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount, stateBatches } = value
  const summary = { ...DONE, stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount }
  if (call.api === 'summary') return { result: summary }
  const result = { ...summary, stateBatches }
  const isNewLeader = call.leaderEpoch !== -1 && call.leaderEpoch !== stored.leaderEpochMax
  if (!isNewLeader && !input.isUnconfirmed) return { result }
  // The new epoch is stored before the leader learns the state: from then on its predecessor cannot write.
  const write = { ...summary, leaderEpoch: isNewLeader ? call.leaderEpoch : leaderEpoch }
  return { result, record: recordOf(stored, write, input) }
}

function refusal(
  call: StateCall,
  { stored, partitionCount }: DecisionInput,
): StateResult | undefined {
  if (call.partition < 0) {
    return stateResult(errorCodes.INVALID_REQUEST, 'The partition id cannot be a negative number.')
  }
  if (stored === undefined && (call.api === 'read' || call.api === 'write')) {
    const operation = call.api === 'read' ? 'Read' : 'Write'
    const message = `${operation} operation on uninitialized share partition not allowed.`
    return stateResult(errorCodes.INVALID_REQUEST, message)
  }
  if ('leaderEpoch' in call && isOlder(call.leaderEpoch, stored?.leaderEpochMax)) {
    return stateResult(errorCodes.FENCED_LEADER_EPOCH, 'The share partition has a newer leader.')
  }
  if ('stateEpoch' in call && isOlder(call.stateEpoch, stored?.value.stateEpoch)) {
    return stateResult(
      errorCodes.FENCED_STATE_EPOCH,
      'The share partition has a newer state epoch.',
    )
  }
  if (call.partition >= partitionCount) {
    return stateResult(errorCodes.UNKNOWN_TOPIC_OR_PARTITION, 'The partition does not exist.')
  }
  return undefined
}

function isOlder(epoch: number, stored: number | undefined): boolean {
  return epoch !== -1 && stored !== undefined && epoch < stored
}

/** An update, or a whole snapshot once there are enough updates. */
function recordOf(
  { key, value, updatesSinceSnapshot }: StoredPartition,
  write: StateWrite,
  { updatesPerSnapshot, timestamp }: DecisionInput,
): ShareRecord {
  const update = {
    snapshotEpoch: value.snapshotEpoch,
    leaderEpoch: write.leaderEpoch,
    startOffset: write.startOffset,
    deliveryCompleteCount: write.deliveryCompleteCount,
    stateBatches: combineBatches(write.stateBatches, write.startOffset),
  }
  if (updatesSinceSnapshot < updatesPerSnapshot) return { type: 'shareUpdate', key, value: update }
  const snapshot = {
    ...withUpdate(value, update),
    snapshotEpoch: value.snapshotEpoch + 1,
    createTimestamp: timestamp,
    writeTimestamp: timestamp,
  }
  return { type: 'shareSnapshot', key, value: snapshot }
}
