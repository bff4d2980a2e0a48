// One connection of one client to one broker: requests are sent in order, and answers arrive in the same order.
// Requests that wait for the connection end as `unsent` if it never opens.
//
//   connecting ──▶ agreeing (ApiVersions, then SASL) ──▶ open ──▶ half-closed ──▶ closed
import { assert } from '@actorlog/assert'
import { Reader } from '@actorlog/bytes'
import type { ClientDoors } from '@actorlog/client'
import type { Address, Receiver, Socket } from '@actorlog/io-interfaces'
import { type Api, encodeRequest, readResponseHeader, splitFrames } from '@actorlog/protocol'
import {
  type ApiVersionsRequestInput,
  type ApiVersionsResponse,
  apiVersionsApi,
  saslAuthenticateApi,
  saslHandshakeApi,
} from '@actorlog/protocol/client'
import type { CallEnd, CallFailure, CallOptions, Dialect } from './caller.ts'

/** Calls that are queued or in flight on one connection; further ones end as `unsent`. */
const CALLS_MAX = 1024
/** How long a broker has to answer ApiVersions. */
const AGREE_MS = 5_000
const BUFFER_BYTES = 4_096
const AGREE_VERSION = 3
const SASL_VERSION = 1

/** Any API, without its types. */
export type WireApi = Api<unknown, unknown, unknown, unknown>

/** The broker at the other end, and the client's options. */
export interface WireOptions {
  readonly address: Address
  readonly clientId: string
  readonly dialect: Dialect
  readonly sent: Sent
  /** For SASL/PLAIN. */
  readonly login?: { readonly username: string; readonly password: string } | undefined
}

/** Called for each request that is sent, with its `shape`. */
export type Sent = (api: string, version: number, shape: string | undefined) => void

/** One call, from the beginning. */
interface UnderWay {
  readonly api: WireApi
  readonly body: (version: number) => unknown
  readonly options: CallOptions
  readonly ended: (end: CallEnd<unknown>) => void
  correlationId: number
  apiVersion: number
  cancel: () => void
}

const AGREEMENT: ApiVersionsRequestInput = {
  clientSoftwareName: 'actorlog-chaos',
  clientSoftwareVersion: '0.1.0',
}

/** A connection, from the attempt to its end. */
export class Wire {
  readonly #doors: ClientDoors
  readonly #options: WireOptions
  /** The version chosen at the first call of each API. */
  readonly #spoken = new Map<number, number>()
  readonly #closed: () => void
  #socket: Socket | undefined
  #versions: ReadonlyMap<number, readonly [min: number, max: number]> | undefined
  #isHalfClosed = false
  #isClosed = false
  #waiting: UnderWay[] = []
  #asked: UnderWay[] = []
  #correlationId = 0

  /** `closed` is called once. */
  constructor(doors: ClientDoors, options: WireOptions, closed: () => void) {
    this.#doors = doors
    this.#options = options
    this.#closed = closed
    doors.sockets.connect(options.address, {
      connected: (socket) => (this.#isClosed ? socket.destroy() : this.#connected(socket)),
      failed: () => this.close(),
    })
  }

  /** Further calls need another connection. */
  get isHalfClosed(): boolean {
    return this.#isHalfClosed
  }

  call(
    api: WireApi,
    body: (version: number) => unknown,
    options: CallOptions,
    ended: (end: CallEnd<unknown>) => void,
  ): void {
    if (this.#isClosed || this.#waiting.length + this.#asked.length >= CALLS_MAX) {
      ended({ failure: 'unsent' })
      return
    }
    const under = this.#begin(api, body, options, ended)
    if (this.#versions === undefined) this.#waiting.push(under)
    else this.#send(under)
  }

  /** Calls in flight end as `disconnected`, calls that were never sent as `unsent`. */
  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    const [waiting, asked] = [this.#waiting, this.#asked]
    this.#waiting = []
    this.#asked = []
    this.#socket?.destroy()
    this.#closed()
    for (const under of asked) this.#end(under, 'disconnected')
    for (const under of waiting) this.#end(under, 'unsent')
  }

  #connected(socket: Socket): void {
    this.#socket = socket
    socket.start(
      new FrameBuffer(
        (frame) => this.#answered(frame),
        () => this.close(),
      ),
      {
        drained: () => {},
        closed: () => this.close(),
      },
    )
    this.#ask(apiVersionsApi, AGREE_VERSION, AGREEMENT, (versions) =>
      this.#authenticate(() => this.#agreed(versions)),
    )
  }

  #authenticate(done: () => void): void {
    const { login } = this.#options
    if (login === undefined) return done()
    const authBytes = new TextEncoder().encode(`\0${login.username}\0${login.password}`)
    this.#ask(saslHandshakeApi, SASL_VERSION, { mechanism: 'PLAIN' }, ({ errorCode }) => {
      if (errorCode !== 0) return this.close()
      this.#ask(saslAuthenticateApi, SASL_VERSION, { authBytes }, (response) =>
        response.errorCode === 0 ? done() : this.close(),
      )
    })
  }

  /** A request before the connection is open; without a response it never opens. */
  #ask<Q, QI, R, RI>(
    api: Api<Q, QI, R, RI>,
    apiVersion: number,
    body: QI,
    answered: (response: R) => void,
  ): void {
    const options = { apiVersion, timeoutMs: AGREE_MS }
    const ended = (end: CallEnd<unknown>): void =>
      'response' in end ? answered(end.response as R) : this.close()
    this.#send(this.#begin(api as unknown as WireApi, () => body, options, ended))
  }

  /** Starts its timeout. */
  #begin(
    api: WireApi,
    body: UnderWay['body'],
    options: CallOptions,
    ended: UnderWay['ended'],
  ): UnderWay {
    const cancel = this.#doors.timer(options.timeoutMs, () => this.#late(under))
    const under = { api, body, options, ended, correlationId: -1, apiVersion: -1, cancel }
    return under
  }

  #agreed({ apiKeys }: ApiVersionsResponse): void {
    this.#versions = new Map(
      apiKeys.map(({ apiKey, minVersion, maxVersion }) => [apiKey, [minVersion, maxVersion]]),
    )
    for (let next = this.#waiting.shift(); next !== undefined; next = this.#waiting.shift())
      this.#send(next)
  }

  #send(under: UnderWay): void {
    const { api, body, options } = under
    const version = this.#versionOf(api, options)
    if (this.#socket === undefined || this.#isClosed || version === undefined) {
      this.#end(under, 'unsent')
      // The broker lacks a common version: the next connection negotiates again, as it may have been upgraded by then.
      this.close()
      return
    }
    const { clientId, sent } = this.#options
    const correlationId = this.#correlationId
    this.#correlationId = (correlationId + 1) & 0x7fff_ffff
    under.apiVersion = version
    under.correlationId = correlationId
    const header = { apiVersion: version, correlationId, clientId }
    const parts = encodeRequest(api, header, body(version))
    sent(api.name, version, options.shape)
    if (options.isUnanswered !== true) this.#asked.push(under)
    this.#socket.write(parts)
    if (options.isLast === true && this.#waiting.length === 0) {
      this.#isHalfClosed = true
      this.#socket.end()
    }
    if (options.isUnanswered !== true) return
    under.cancel()
    under.ended({ response: undefined, apiVersion: version })
  }

  #versionOf(
    api: WireApi,
    { apiVersion, dialect, versionMin = 0 }: CallOptions,
  ): number | undefined {
    if (apiVersion !== undefined) return apiVersion
    if (dialect !== undefined) return this.#choose(api, dialect, versionMin)
    const known = this.#spoken.get(api.key)
    if (known !== undefined && known >= versionMin) return known
    const chosen = this.#choose(api, this.#options.dialect, versionMin)
    if (chosen !== undefined) this.#spoken.set(api.key, chosen)
    return chosen
  }

  #choose(api: WireApi, dialect: Dialect, versionMin: number): number | undefined {
    const range = this.#versions?.get(api.key)
    if (range === undefined) return undefined
    const oldest = Math.max(api.versions[0], range[0], versionMin)
    const newest = Math.min(api.latestStable, range[1])
    if (newest < oldest) return undefined
    if (dialect === 'mixed') return oldest + this.#doors.random.below(newest - oldest + 1)
    return dialect === 'oldest' ? oldest : newest
  }

  #answered(frame: Uint8Array): void {
    const oldest = this.#asked[0]
    const reader = new Reader(frame)
    if (oldest === undefined || frame.length < 4) return this.close()
    const { api, apiVersion, ended } = oldest
    let response: unknown
    try {
      const correlationId = readResponseHeader(reader, api.responseHeaderVersion(apiVersion))
      if (correlationId !== oldest.correlationId) return this.close()
      response = api.response.decode(reader, apiVersion)
    } catch {
      // An invalid answer: the connection cannot be trusted any more.
      return this.close()
    }
    this.#asked.shift()
    oldest.cancel()
    ended({ response, apiVersion })
  }

  /** Answers arrive in order, so a missing one holds up all behind it: only the oldest call can time out. */
  #late(under: UnderWay): void {
    const at = this.#waiting.indexOf(under)
    if (at >= 0) {
      this.#waiting.splice(at, 1)
      this.#end(under, 'unsent')
      return
    }
    if (!this.#asked.includes(under)) return
    if (under !== this.#asked[0]) {
      under.cancel = this.#doors.timer(under.options.timeoutMs, () => this.#late(under))
      return
    }
    this.#asked.shift()
    this.#end(under, 'timedOut')
    this.close()
  }

  #end(under: UnderWay, failure: CallFailure): void {
    under.cancel()
    under.ended({ failure })
  }
}

/** Splits received bytes into frames. A frame is only valid during the callback. */
class FrameBuffer implements Receiver {
  readonly #frame: (frame: Uint8Array) => void
  readonly #refused: () => void
  #bytes = new Uint8Array(BUFFER_BYTES)
  #end = 0

  constructor(frame: (frame: Uint8Array) => void, refused: () => void) {
    this.#frame = frame
    this.#refused = refused
  }

  buffer(): Uint8Array {
    return this.#end === 0 ? this.#bytes : this.#bytes.subarray(this.#end)
  }

  received(length: number): void {
    this.#end += length
    assert(this.#end <= this.#bytes.length, 'bytes arrive where the receiver asked for them')
    let found: ReturnType<typeof splitFrames>
    try {
      found = splitFrames({ bytes: this.#bytes, start: 0, end: this.#end })
    } catch {
      this.#end = 0
      this.#refused()
      return
    }
    for (const frame of found.frames) this.#frame(frame)
    this.#keep(found.rest, Math.max(found.wanted, this.#end - found.rest + 1))
  }

  #keep(from: number, wanted: number): void {
    const length = this.#end - from
    if (wanted > this.#bytes.length) {
      const larger = new Uint8Array(Math.max(wanted, this.#bytes.length * 2))
      larger.set(this.#bytes.subarray(from, this.#end))
      this.#bytes = larger
    } else if (from > 0 && length > 0) {
      this.#bytes.copyWithin(0, from, this.#end)
    }
    this.#end = length
  }
}
