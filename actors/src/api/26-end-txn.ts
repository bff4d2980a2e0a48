// EndTxn: commits or aborts a transaction; answered once the outcome is replicated, before the markers are written.
// Version notes: v2 PRODUCER_FENCED; v5 bumps the epoch, and returns it for the next transaction (KIP-890).
import { endTxnApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler } from './api.ts'
import { callCoordinators, fencedAs } from './transaction-shards.ts'

const FENCED_FROM = 2
const EPOCH_FROM = 5

export const endTxnHandler: ApiHandler = handler({
  api: endTxnApi,
  scatter(request, view, { apiVersion }) {
    const bumps = apiVersion >= EPOCH_FROM
    const call = { api: 'endTransaction', ...request, transactionVersion: bumps ? 2 : 0 } as const
    return callCoordinators(view, [call], (responseTo) => {
      const { errorCode, producerId, producerEpoch } = responseTo(call)
      return {
        throttleTimeMs: 0,
        errorCode: fencedAs(errorCode, apiVersion >= FENCED_FROM),
        ...(bumps ? { producerId, producerEpoch } : {}),
      }
    })
  },
})
