// How the leader of a partition asks a transaction's coordinator whether it may write, on whichever broker that is:
// with AddPartitionsToTxn, which also adds the partition for producers that leave that to brokers (KIP-890).
import { partitionOfId } from '@actorlog/bytes'
import { topicByName } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import type { AddPartitionsToTxnResponse } from '@actorlog/protocol/client'
import type { Context } from '@actorlog/runtime'
import type { Verification } from '@actorlog/transactions'
import type { GateProtocol } from '../protocols/gate.protocol.ts'
import { gateAnswer, gateRequest } from '../protocols/gate-request.ts'
import { type BrokerView, brokerApiOf, TRANSACTIONS_TOPIC } from '../view/broker-view.ts'

/** A coordinator that is cut off must not hold writes for long: the producer retries at its successor. */
const TIMEOUT_MS = 5_000

/** Comes back with the coordinator's answer. One for another `asker` is out of date, and is ignored. */
export interface CheckCarry {
  readonly asker: object
  readonly producerId: number
}

export type CheckAnswer = ReturnType<GateProtocol['request']>

/** The message that the asking actor receives; a failure of the ask stands for COORDINATOR_NOT_AVAILABLE. */
export interface CheckMessages {
  coordinatorAnswered(message: CheckAnswer & { readonly carry: CheckCarry }): void
}

/** Who asks, about which partition. */
export interface Checking {
  readonly asker: object
  readonly view: Pick<BrokerView, 'brokerId' | 'image' | 'rooms' | 'gate'>
  readonly topic: string
  readonly partition: number
}

/** Asks the coordinator; false if there is none to ask. */
export function askCoordinator(
  verification: Verification,
  { asker, view, topic, partition }: Checking,
  context: Context<CheckMessages>,
): boolean {
  const shards = topicByName(view.image, TRANSACTIONS_TOPIC)?.partitions ?? []
  const shard = shards[partitionOfId(verification.transactionalId, shards.length)]
  const broker = shard === undefined ? undefined : brokerApiOf(view, shard.leader)
  if (broker === undefined) return false
  const transactions = [{ ...verification, topics: [{ name: topic, partitions: [partition] }] }]
  const request = gateRequest('addPartitionsToTxn', view.brokerId, { transactions })
  const carry = { asker, producerId: verification.producerId }
  context.ask<GateProtocol, 'request', CheckCarry>(broker, request, 'coordinatorAnswered', {
    timeoutMs: TIMEOUT_MS,
    carry,
  })
  return true
}

/** The coordinator's error; `answer` is undefined if none came. */
export function checkErrorOf(answer: CheckAnswer | undefined): number {
  if (answer?.errorCode !== errorCodes.NONE) return errorCodes.COORDINATOR_NOT_AVAILABLE
  const response = gateAnswer('addPartitionsToTxn', answer.parts) as AddPartitionsToTxnResponse
  const result = response.resultsByTransaction[0]?.topicResults[0]?.resultsByPartition[0]
  const errorCode = result?.partitionErrorCode ?? errorCodes.COORDINATOR_NOT_AVAILABLE
  // Producers expect the latter from a partition, and recover from it by aborting.
  return errorCode === errorCodes.PRODUCER_FENCED ? errorCodes.INVALID_PRODUCER_EPOCH : errorCode
}

/** Whether the error only says that no coordinator could answer at the moment. */
export function isCoordinatorMissing(errorCode: number): boolean {
  return (
    errorCode === errorCodes.COORDINATOR_NOT_AVAILABLE ||
    errorCode === errorCodes.COORDINATOR_LOAD_IN_PROGRESS ||
    errorCode === errorCodes.NOT_COORDINATOR
  )
}
