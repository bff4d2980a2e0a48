// Answers that no broker has sent: refusals built from the request alone, and answers modified on their way.
import { Reader } from '@actorlog/bytes'
import { encodeResponse, errorResponse, readResponseHeader } from '@actorlog/protocol'
import { apis } from '@actorlog/protocol/apis'
import { FRAME_HEAD } from './frames.ts'
import type { Asked } from './request.ts'

const API_VERSIONS = 18
const UNSUPPORTED_VERSION = 35

/** An answer with this error, as a frame in parts; undefined when the API has no place for it. */
export function refusalOf(asked: Asked, errorCode: number): readonly Uint8Array[] | undefined {
  const api = apis.get(asked.apiKey)
  const request = asked.body()
  if (api === undefined || request === undefined) return undefined
  // Clients expect this error in version 0, and brokers send it so (KIP-511).
  const isOldest = asked.apiKey === API_VERSIONS && errorCode === UNSUPPORTED_VERSION
  const options = isOldest ? { ...asked, apiVersion: 0 } : asked
  const frame = errorResponse(api, options, request, errorCode, 'entries')
  return frame.length === 0 ? undefined : frame
}

/** The answer after `change`, as a frame in parts. An answer that cannot be decoded or encoded stays as it was. */
export function altered(
  asked: Asked,
  frame: Uint8Array,
  change: (response: unknown) => unknown,
): readonly Uint8Array[] {
  const [api, response] = [apis.get(asked.apiKey), responseIn(asked, frame)]
  if (api === undefined || response === undefined) return [frame]
  try {
    return encodeResponse(api, asked, change(response) as never)
  } catch {
    return [frame]
  }
}

/** The decoded response in a frame; undefined if it cannot be decoded. */
export function responseIn(asked: Asked, frame: Uint8Array): unknown {
  const api = apis.get(asked.apiKey)
  if (api === undefined) return undefined
  const reader = new Reader(frame.subarray(FRAME_HEAD))
  try {
    readResponseHeader(reader, api.responseHeaderVersion(asked.apiVersion))
    return api.response.decode(reader, asked.apiVersion)
  } catch {
    return undefined
  }
}
