// InitProducerId: an id for an idempotent producer, or the next epoch of a transactional id. Version notes: v3 the
// request may carry the current id (KIP-360), which without a transactional id is replaced by a fresh one; v4
// PRODUCER_FENCED.
import { errorCodes } from '@actorlog/protocol'
import { type InitProducerIdRequest, initProducerIdApi } from '@actorlog/protocol/client'
import { type ApiHandler, askOne, handler, roomAsk } from './api.ts'
import { callCoordinators, fencedAs } from './transaction-shards.ts'

const FENCED_FROM = 4

export const initProducerIdHandler: ApiHandler = handler({
  api: initProducerIdApi,
  scatter(request, view, { apiVersion }) {
    const errorCode = refusalOf(request)
    if (errorCode !== errorCodes.NONE) return { answer: refused(errorCode) }
    const { transactionalId, transactionTimeoutMs: timeoutMs, producerId, producerEpoch } = request
    if (transactionalId !== null) {
      const call = {
        api: 'initProducerId',
        transactionalId,
        timeoutMs,
        producerId,
        producerEpoch,
      } as const
      return callCoordinators(view, [call], (responseTo) => {
        const response = responseTo(call)
        const shown = fencedAs(response.errorCode, apiVersion >= FENCED_FROM)
        return { ...response, throttleTimeMs: 0, errorCode: shown }
      })
    }
    return askOne(roomAsk(view.rooms.producerIds, { type: 'allocate' }), (reply) => {
      // Clients retry after this error, as when Kafka waits for its next block of ids.
      if (reply === undefined) return { answer: refused(errorCodes.COORDINATOR_LOAD_IN_PROGRESS) }
      if (reply.errorCode !== errorCodes.NONE) return { answer: refused(reply.errorCode) }
      const { producerId } = reply
      const throttleTimeMs = 0
      return {
        answer: { throttleTimeMs, errorCode: errorCodes.NONE, producerId, producerEpoch: 0 },
      }
    })
  },
})

function refusalOf({ transactionalId, producerId, producerEpoch }: InitProducerIdRequest): number {
  const isHalf = (producerId === -1) !== (producerEpoch === -1)
  return isHalf || transactionalId === '' ? errorCodes.INVALID_REQUEST : errorCodes.NONE
}

function refused(errorCode: number) {
  return { throttleTimeMs: 0, errorCode, producerId: -1, producerEpoch: -1 }
}
