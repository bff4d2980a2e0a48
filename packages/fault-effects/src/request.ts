// Decodes a request frame: its header immediately, its body on demand.
import { int32At, Reader } from '@actorlog/bytes'
import { readRequestHeader } from '@actorlog/protocol'
import { apis } from '@actorlog/protocol/apis'
import { FRAME_HEAD } from './frames.ts'

const PRODUCE = 0
const PRODUCE_WITH_TRANSACTIONS = 3
const PRODUCE_FLEXIBLE = 9

/** API key, version and correlation id: the least that every request has. */
const FRONT_BYTES = 8

/** One request. */
export interface Asked {
  readonly apiKey: number
  readonly apiVersion: number
  readonly correlationId: number
  /** False for Produce with acks=0. */
  readonly isAnswered: boolean
  /** The client id in its header. */
  clientId?(): string | undefined
  /** The decoded request; undefined when it cannot be decoded. */
  body(): unknown
}

/** The request in a frame; undefined when there is none. */
export function askedIn(frame: Uint8Array): Asked | undefined {
  if (frame.length < FRAME_HEAD + FRONT_BYTES) return undefined
  // After version 0 of SaslHandshake, tokens are frames without a header: they have text where the version would be.
  return frame[FRAME_HEAD + 2] === 0 ? new FramedRequest(frame) : undefined
}

class FramedRequest implements Asked {
  readonly apiKey: number
  readonly apiVersion: number
  readonly correlationId: number
  readonly isAnswered: boolean
  readonly #frame: Uint8Array
  #body: { readonly decoded: unknown } | undefined

  constructor(frame: Uint8Array) {
    this.#frame = frame
    const keyAndVersion = int32At(frame, FRAME_HEAD)
    this.apiKey = keyAndVersion >> 16
    this.apiVersion = (keyAndVersion << 16) >> 16
    this.correlationId = int32At(frame, FRAME_HEAD + 4)
    this.isAnswered = this.apiKey !== PRODUCE || acksIn(frame) !== 0
  }

  clientId(): string | undefined {
    try {
      return readRequestHeader(new Reader(this.#frame, FRAME_HEAD)).clientId ?? undefined
    } catch {
      return undefined
    }
  }

  body(): unknown {
    this.#body ??= { decoded: decoded(this.#frame) }
    return this.#body.decoded
  }
}

/** -1, the usual value, when it cannot be read. */
function acksIn(frame: Uint8Array): number {
  const reader = new Reader(frame, FRAME_HEAD)
  try {
    const { apiVersion } = readRequestHeader(reader)
    if (apiVersion >= PRODUCE_FLEXIBLE) reader.compactNullableString()
    else if (apiVersion >= PRODUCE_WITH_TRANSACTIONS) reader.nullableString()
    return reader.int16()
  } catch {
    return -1
  }
}

function decoded(frame: Uint8Array): unknown {
  const reader = new Reader(frame, FRAME_HEAD)
  try {
    const { apiKey, apiVersion } = readRequestHeader(reader)
    const codec = apis.get(apiKey)?.request
    if (codec === undefined || apiVersion < codec.versions[0] || apiVersion > codec.versions[1])
      return undefined
    return codec.decode(reader, apiVersion)
  } catch {
    return undefined
  }
}
