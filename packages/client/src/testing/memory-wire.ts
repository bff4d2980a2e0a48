// Test support: the brokers' side of the wire.

import { Reader } from '@actorlog/bytes'
import { type AnyApi, encodeResponse, errorCodes, readRequestHeader } from '@actorlog/protocol'
import {
  addOffsetsToTxnApi,
  addPartitionsToTxnApi,
  apiVersionsApi,
  createPartitionsApi,
  createTopicsApi,
  deleteTopicsApi,
  describeGroupsApi,
  describeQuorumApi,
  endTxnApi,
  fetchApi,
  findCoordinatorApi,
  heartbeatApi,
  initProducerIdApi,
  joinGroupApi,
  leaveGroupApi,
  listGroupsApi,
  listOffsetsApi,
  metadataApi,
  offsetCommitApi,
  offsetFetchApi,
  offsetForLeaderEpochApi,
  produceApi,
  syncGroupApi,
  txnOffsetCommitApi,
} from '@actorlog/protocol/client'

/** The APIs that these brokers support. */
export const spoken: readonly AnyApi[] = [
  produceApi,
  fetchApi,
  listOffsetsApi,
  metadataApi,
  offsetCommitApi,
  offsetFetchApi,
  findCoordinatorApi,
  joinGroupApi,
  heartbeatApi,
  leaveGroupApi,
  syncGroupApi,
  describeGroupsApi,
  listGroupsApi,
  apiVersionsApi,
  createTopicsApi,
  deleteTopicsApi,
  initProducerIdApi,
  offsetForLeaderEpochApi,
  addPartitionsToTxnApi,
  addOffsetsToTxnApi,
  endTxnApi,
  txnOffsetCommitApi,
  createPartitionsApi,
  describeQuorumApi,
]

/** A decoded request. */
export interface Request {
  readonly api: AnyApi
  readonly version: number
  readonly correlationId: number
  readonly body: unknown
}

export function readHeaderAndBody(frame: Uint8Array): Request {
  const reader = new Reader(frame)
  const { apiKey, apiVersion: version, correlationId } = readRequestHeader(reader)
  const api = spoken.find((each) => each.key === apiKey)
  if (api === undefined) throw new Error(`nobody here speaks API ${apiKey}`)
  return { api, version, correlationId, body: api.request.decode(reader, version) }
}

/**
 * Encodes an answer. `'garbage'`: a frame that no codec can decode; `'refuse'`: the answer to an unsupported version of
 * ApiVersions.
 */
export function writeAnswer(request: Request, answer: unknown): Uint8Array[] {
  const { api, version: apiVersion, correlationId } = request
  if (answer === 'garbage') return [new Uint8Array([0, 0, 0, 3, 1, 2, 3])]
  if (answer === 'refuse') {
    const apiKeys = [{ apiKey: apiVersionsApi.key, minVersion: 0, maxVersion: 1 }]
    const body = { errorCode: errorCodes.UNSUPPORTED_VERSION, apiKeys }
    return encodeResponse(apiVersionsApi, { apiVersion: 0, correlationId }, body)
  }
  return encodeResponse(api, { apiVersion, correlationId }, answer as never)
}

/** The port of a broker. */
export function portOf(broker: number): number {
  return 9091 + broker
}
