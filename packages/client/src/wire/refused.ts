// Converts an error code in an answer to the error that callers see.

import { errorOf } from '@actorlog/protocol'
import { ActorlogError, type ErrorDetail } from '../errors.ts'

/** The subject of the request that failed. */
export type Asked = Pick<ErrorDetail, 'topic' | 'partition' | 'group' | 'hint' | 'retriable'>

/** The error for a code; `message` is the broker's own text, if any. */
export function refused(errorCode: number, asked: Asked, message?: string | null): ActorlogError {
  const { name: code, retriable } = errorOf(errorCode)
  const what = subject(asked)
  // Some brokers send an empty string instead of null.
  const why = message || sentences[code] || code.toLowerCase().replaceAll('_', ' ')
  const text = what === '' ? why : `${what}: ${why}`
  return new ActorlogError(code, text, { errno: errorCode, retriable, ...asked })
}

/** Throws unless the code is 0. */
export function expectNone(errorCode: number, asked: Asked, message?: string | null): void {
  if (errorCode !== 0) throw refused(errorCode, asked, message)
}

/** Whether the error says that the leader has moved or the view is otherwise stale. */
export function movesLeader(errorCode: number): boolean {
  return errorOf(errorCode).refreshMetadata
}

/** Whether a leader's failure, or its answer, suggests that it is being replaced. */
export function doubtsLeader({ code, errno }: ActorlogError): boolean {
  return code === 'BROKER_UNREACHABLE' || (errno !== undefined && movesLeader(errno))
}

/** Whether a retry may succeed. UNKNOWN_SERVER_ERROR counts, as its cause may be transient. */
export function isTransient(error: ActorlogError): boolean {
  return error.retriable || error.code === 'UNKNOWN_SERVER_ERROR'
}

/** Whether the cluster has refused a request for good, or does not offer it. */
export function isRefusedForGood(error: unknown): error is ActorlogError {
  if (!(error instanceof ActorlogError) || error.retriable) return false
  return error.errno !== undefined || error.code === 'UNSUPPORTED_VERSION'
}

function subject(asked: Asked): string {
  if (asked.group !== undefined) return `group ${asked.group}`
  if (asked.topic === undefined) return ''
  return asked.partition === undefined ? asked.topic : `${asked.topic}-${asked.partition}`
}

const sentences: Readonly<Record<string, string>> = {
  COORDINATOR_NOT_AVAILABLE: 'no coordinator is available yet',
  GROUP_ID_NOT_FOUND: 'the group does not exist',
  LEADER_NOT_AVAILABLE: 'no leader is available',
  MESSAGE_TOO_LARGE: "larger than the topic's max.message.bytes",
  NON_EMPTY_GROUP: 'the group has members',
  NOT_ENOUGH_REPLICAS: 'too few replicas are in sync',
  NOT_ENOUGH_REPLICAS_AFTER_APPEND: 'written, but then too few replicas were in sync',
  TOPIC_ALREADY_EXISTS: 'the topic already exists',
  TOPIC_DELETION_DISABLED: 'the brokers have delete.topic.enable=false',
  UNKNOWN_TOPIC_ID: 'the topic no longer exists',
  UNKNOWN_TOPIC_OR_PARTITION: 'the topic or partition does not exist',
}
