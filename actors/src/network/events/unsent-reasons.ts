// The reasons of the errors for which a response has no message, from the request and from what the broker knows.
import { faultOfTopicName, topicByName } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import { shortened } from '../../protocols/client-events.ts'
import { type BrokerView, INTERNAL_TOPICS } from '../../view/broker-view.ts'
import type { ResponseError } from './response-errors.ts'

/** The fields of any request that a broker may refuse. */
interface Request {
  readonly acks?: number
  readonly sessionTimeoutMs?: number
  readonly transactionTimeoutMs?: number
}

/** Undefined if the broker knows no more than the error's name says. */
export function unsentReason(
  error: ResponseError,
  request: Request,
  view: BrokerView,
): string | undefined {
  const reason = reasonOf(error, request, view)
  return reason && shortened(reason)
}

function reasonOf(
  { errorCode, topic, partition }: ResponseError,
  request: Request,
  view: BrokerView,
): string | undefined {
  const setting = (name: string): string => `${name} is ${view.settings.number(name)}`
  const found = topic === undefined ? undefined : topicByName(view.image, topic)
  switch (errorCode) {
    case errorCodes.UNKNOWN_TOPIC_OR_PARTITION:
      if (found === undefined || partition === undefined || found.partitions[partition])
        return undefined
      return `the topic has no partition ${partition}, its last is ${found.partitions.length - 1}`
    case errorCodes.INVALID_TOPIC_EXCEPTION:
      if (topic === undefined) return undefined
      return INTERNAL_TOPICS.has(topic) ? 'the topic is internal' : faultOfTopicName(topic)
    case errorCodes.NOT_ENOUGH_REPLICAS:
    case errorCodes.NOT_ENOUGH_REPLICAS_AFTER_APPEND:
      return found && `min.insync.replicas is ${view.topicConfig(found.name).minInsyncReplicas}`
    case errorCodes.INVALID_REQUIRED_ACKS:
      return `acks is ${request.acks}, and must be -1, 0 or 1`
    case errorCodes.INVALID_SESSION_TIMEOUT:
      return `the timeout is ${request.sessionTimeoutMs} ms, ${setting('group.min.session.timeout.ms')}, and ${setting('group.max.session.timeout.ms')}`
    case errorCodes.INVALID_TRANSACTION_TIMEOUT:
      return `the timeout is ${request.transactionTimeoutMs} ms, and ${setting('transaction.max.timeout.ms')}`
    case errorCodes.OFFSET_METADATA_TOO_LARGE:
      return setting('offset.metadata.max.bytes')
    default:
      return undefined
  }
}
