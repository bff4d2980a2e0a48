// C35: brokers only answer with errors that belong to the API; UNKNOWN_SERVER_ERROR never does.
import type { Operation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import { isDuringFault } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'

const FINDING_A_LEADER = [
  'UNKNOWN_TOPIC_OR_PARTITION',
  'UNKNOWN_TOPIC_ID',
  'LEADER_NOT_AVAILABLE',
  'REPLICA_NOT_AVAILABLE',
  'NOT_LEADER_OR_FOLLOWER',
  'FENCED_LEADER_EPOCH',
  'UNKNOWN_LEADER_EPOCH',
  'KAFKA_STORAGE_ERROR',
  'TOPIC_AUTHORIZATION_FAILED',
]
const FINDING_A_COORDINATOR = [
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'NOT_COORDINATOR',
  'INVALID_GROUP_ID',
  'GROUP_AUTHORIZATION_FAILED',
  'ILLEGAL_GENERATION',
  'UNKNOWN_MEMBER_ID',
  'REBALANCE_IN_PROGRESS',
  'FENCED_INSTANCE_ID',
  'GROUP_ID_NOT_FOUND',
  'STALE_MEMBER_EPOCH',
]
const JOINING = [
  ...FINDING_A_COORDINATOR,
  'INCONSISTENT_GROUP_PROTOCOL',
  'MEMBER_ID_REQUIRED',
  'INVALID_SESSION_TIMEOUT',
  'GROUP_MAX_SIZE_REACHED',
]

/** The errors that Kafka's message definitions list for the APIs behind each operation. */
const LEGAL: Partial<Record<Operation['f'], ReadonlySet<string>>> = {
  send: new Set([
    ...FINDING_A_LEADER,
    'CORRUPT_MESSAGE',
    'MESSAGE_TOO_LARGE',
    'RECORD_LIST_TOO_LARGE',
    'INVALID_TOPIC_EXCEPTION',
    'NOT_ENOUGH_REPLICAS',
    'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
    'REQUEST_TIMED_OUT',
    'INVALID_REQUIRED_ACKS',
    'INVALID_TIMESTAMP',
    'INVALID_RECORD',
    'UNSUPPORTED_FOR_MESSAGE_FORMAT',
    'UNSUPPORTED_COMPRESSION_TYPE',
    'OUT_OF_ORDER_SEQUENCE_NUMBER',
    'DUPLICATE_SEQUENCE_NUMBER',
    'UNKNOWN_PRODUCER_ID',
    'INVALID_PRODUCER_EPOCH',
    'PRODUCER_FENCED',
    'CLUSTER_AUTHORIZATION_FAILED',
    // An idempotent producer asks for its id first.
    'COORDINATOR_LOAD_IN_PROGRESS',
    'COORDINATOR_NOT_AVAILABLE',
  ]),
  poll: new Set([
    ...FINDING_A_LEADER,
    'OFFSET_OUT_OF_RANGE',
    'OFFSET_NOT_AVAILABLE',
    'CORRUPT_MESSAGE',
    'INCONSISTENT_TOPIC_ID',
    'FETCH_SESSION_ID_NOT_FOUND',
    'INVALID_FETCH_SESSION_EPOCH',
    'FETCH_SESSION_TOPIC_ID_ERROR',
    'UNSUPPORTED_COMPRESSION_TYPE',
  ]),
  listOffsets: new Set([
    ...FINDING_A_LEADER,
    'OFFSET_NOT_AVAILABLE',
    'UNSUPPORTED_FOR_MESSAGE_FORMAT',
    'REQUEST_TIMED_OUT',
    // The record for the requested time is in a damaged batch.
    'CORRUPT_MESSAGE',
  ]),
  epochEnd: new Set(FINDING_A_LEADER),
  commit: new Set([
    ...FINDING_A_COORDINATOR,
    'UNKNOWN_TOPIC_OR_PARTITION',
    'UNKNOWN_TOPIC_ID',
    'TOPIC_AUTHORIZATION_FAILED',
    'OFFSET_METADATA_TOO_LARGE',
    'INVALID_COMMIT_OFFSET_SIZE',
    'REQUEST_TIMED_OUT',
  ]),
  committed: new Set([
    ...FINDING_A_COORDINATOR,
    'UNKNOWN_TOPIC_OR_PARTITION',
    'UNKNOWN_TOPIC_ID',
    'TOPIC_AUTHORIZATION_FAILED',
    'UNSTABLE_OFFSET_COMMIT',
  ]),
  assigned: new Set(JOINING),
  revoked: new Set(JOINING),
  claim: new Set([
    ...FINDING_A_COORDINATOR,
    'INCONSISTENT_GROUP_PROTOCOL',
    'FENCED_MEMBER_EPOCH',
    'UNRELEASED_INSTANCE_ID',
  ]),
  metadata: new Set([...FINDING_A_LEADER, 'LISTENER_NOT_FOUND', 'INVALID_TOPIC_EXCEPTION']),
}

/** Kafka's error names are in capitals; a client's own words for a lost connection are not errors of a broker. */
const KAFKA_NAME = /^[A-Z][A-Z0-9_]+$/

/** Apache Kafka too returns this for a group that does not fit into a segment of the offsets topic. */
function isCramped({ plan }: Evidence, operation: Operation): boolean {
  const isOfGroup = 'group' in operation && operation.error === 'UNKNOWN_SERVER_ERROR'
  return isOfGroup && 'offsets.topic.segment.bytes' in plan.cluster.properties
}

/** No error that does not belong to the API. Silent while faults forge answers. */
export const errorLegality: Checker = {
  id: 'C35',
  name: 'error-legality',
  promise: 'brokers return only errors that the API allows, and never UNKNOWN_SERVER_ERROR',
  check(evidence: Evidence): readonly Finding[] {
    return evidence.operations
      .filter(({ f, error }) => {
        if (error === undefined || error === 'NONE' || !KAFKA_NAME.test(error)) return false
        return error === 'UNKNOWN_SERVER_ERROR' || LEGAL[f]?.has(error) === false
      })
      .filter((one) => !isDuringFault(evidence, one, 'K') && !isCramped(evidence, one))
      .slice(0, FINDINGS_MAX)
      .map(({ f, client, error, endedAtUs, index }) => ({
        checker: 'C35',
        sentence: `client ${client} got ${error} for a ${f}, which does not allow that error`,
        atUs: endedAtUs ?? 0,
        operations: [index],
      }))
  },
}
