// The client's only error class: a stable code (Kafka's name where there is one) and a hint on what to do. The
// client's own codes come first in `hints`; a code is never reused with another meaning.
import { isInstance } from '@actorlog/io-node/errors'

/**
 * What became of the records of a call that failed. 'not-written': they are not in the log, and never will be.
 * 'aborted': their transaction does not take effect. 'unknown': they may have taken effect, or still may.
 */
export type Outcome = 'not-written' | 'aborted' | 'unknown'

/** The optional fields of an ActorlogError. */
export interface ErrorDetail {
  /** Kafka's numeric error code; undefined for the client's own codes. */
  readonly errno?: number
  /** Whether the same call may succeed later, unchanged. */
  readonly retriable?: boolean
  /** What became of the records of the call. */
  readonly outcome?: Outcome
  /** What to do about the error. The default is the usual hint for its code. */
  readonly hint?: string
  /** The error that led to this one. */
  readonly cause?: unknown
  /** The topic that the error is about, if any. */
  readonly topic?: string
  /** The partition that the error is about, if any. */
  readonly partition?: number
  /** The group that the error is about, if any. */
  readonly group?: string
}

/** The only error type of the public API. `code` is Kafka's error name, or one of the client's own. */
export class ActorlogError extends Error {
  /** The name of the error's class. */
  override readonly name: string = 'ActorlogError'
  /** Kafka's name of the error, or one of the client's own. A code never changes its meaning. */
  readonly code: string
  /** Kafka's numeric error code. It is undefined for the client's own codes. */
  readonly errno: number | undefined
  /** Whether the same call may succeed later, unchanged. Check `outcome` before you send a record again. */
  readonly retriable: boolean
  /** What became of the records. It is set on the errors of sends, commits and transactions. */
  readonly outcome: Outcome | undefined
  /** What to do about it, in one sentence. */
  readonly hint: string | undefined
  /** The topic that the error is about, if any. */
  readonly topic: string | undefined
  /** The partition that the error is about, if any. */
  readonly partition: number | undefined
  /** The group that the error is about, if any. */
  readonly group: string | undefined

  constructor(code: string, message: string, detail: ErrorDetail = {}) {
    super(message, detail.cause === undefined ? undefined : { cause: detail.cause })
    this.code = code
    this.errno = detail.errno
    this.retriable = detail.retriable ?? false
    this.outcome = detail.outcome
    this.hint = detail.hint ?? hints[code]
    this.topic = detail.topic
    this.partition = detail.partition
    this.group = detail.group
    // The first line of the stack names the code, as Node's own errors do.
    const stack = this.stack?.replace(/^\w+:/, `ActorlogError [${code}]:`)
    if (stack !== undefined) this.stack = stack
  }

  /** A copy with some fields replaced: one error may fail many calls, each with its own outcome. */
  with(detail: ErrorDetail): ActorlogError {
    return new ActorlogError(this.code, this.message, { ...detailOf(this), ...detail })
  }

  /** A stable representation for logs and `--json`. */
  toJSON(): Record<string, unknown> {
    return {
      code: this.code,
      errno: this.errno,
      message: this.message,
      hint: this.hint,
      retriable: this.retriable,
      outcome: this.outcome,
      topic: this.topic,
      partition: this.partition,
      group: this.group,
    }
  }
}

/** The error for an argument or option that cannot be used. */
export function invalidArgument(message: string): ActorlogError {
  return new ActorlogError('INVALID_ARGUMENT', message)
}

/** The fields of an error, for another that tells more about it. */
export function detailOf(error: ActorlogError): ErrorDetail {
  const { errno, retriable, outcome, hint, cause, topic, partition, group } = error
  const fields = { errno, retriable, outcome, hint, cause, topic, partition, group }
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined))
}

/** Wraps a broken invariant, so that callers are rejected rather than left waiting forever. */
export function bugOf(whom: 'producer' | 'consumer', cause: unknown): ActorlogError {
  if (isInstance(cause, ActorlogError)) return cause
  return new ActorlogError('INTERNAL', `internal error in the ${whom}`, { cause })
}

/** Hints by code. Kafka's codes without an entry are explained by their message. */
const hints: Readonly<Record<string, string>> = {
  // The client's own codes.
  BROKER_UNREACHABLE: 'check that the brokers are running, and the address and port',
  BUFFER_EXHAUSTED: 'await earlier sends, use sendAll, or raise bufferBytes',
  CLOSED: 'create a new client, producer or consumer',
  DELIVERY_TIMED_OUT:
    'the record may have been written; raise deliveryTimeout, or check the brokers',
  INTERNAL: 'please report this bug, with the stack trace of the cause',
  INVALID_ARGUMENT: 'correct the argument',
  OUTCOME_UNKNOWN: 'read the topic to see whether it took effect; repeating it may do it twice',
  TIMED_OUT: 'raise timeout, or check the brokers',
  TRANSACTION_ABORTED: 'none of its records or offsets take effect; run it again if you need them',
  // Kafka's codes.
  COORDINATOR_NOT_AVAILABLE:
    'the offsets topic has no leader; on a small cluster set offsets.topic.replication.factor to the number of brokers',
  GROUP_ID_NOT_FOUND:
    'check the name; a group exists once a member joined or an offset was committed',
  INVALID_RECORD: 'nothing was written',
  INVALID_REPLICATION_FACTOR: 'use at most as many replicas as there are running brokers',
  INVALID_TOPIC_EXCEPTION:
    'use 1 to 249 of the characters a-z A-Z 0-9 . _ -, in a name that differs from others by more than . and _ or case',
  INVALID_TRANSACTION_TIMEOUT:
    "use a transactionTimeout between 1 ms and the brokers' transaction.max.timeout.ms",
  MESSAGE_TOO_LARGE: "send smaller records, or raise the topic's max.message.bytes",
  NETWORK_EXCEPTION: 'the client reconnects automatically',
  NON_EMPTY_GROUP: 'stop the members of the group first',
  NOT_ENOUGH_REPLICAS:
    'fewer replicas are in sync than min.insync.replicas requires; restart brokers, or lower it',
  NOT_ENOUGH_REPLICAS_AFTER_APPEND:
    'the record was written, but to fewer replicas than min.insync.replicas requires',
  OFFSET_OUT_OF_RANGE: 'the offset is no longer, or not yet, in the log; seek to another',
  SASL_AUTHENTICATION_FAILED: 'check the user name, the password and the mechanism',
  SECURITY_DISABLED: 'start the cluster with an authorizer',
  TOPIC_ALREADY_EXISTS: 'choose another name, or use the existing topic',
  UNKNOWN_TOPIC_ID: 'the topic was deleted, and possibly recreated',
  UNKNOWN_TOPIC_OR_PARTITION: 'create the topic first, or check its name and partition number',
  UNSUPPORTED_COMPRESSION_TYPE: 'choose another compression',
  UNSUPPORTED_VERSION: 'the broker is too old, or too new, for this call',
}
