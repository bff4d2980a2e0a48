// One connection to one broker: requests are pipelined, and answers, which arrive in the same order, are matched to
// their calls. API versions are negotiated first, and each call uses the newest common one.

import { assert } from '@actorlog/assert'
import { Reader } from '@actorlog/bytes'
import type { Address, Socket } from '@actorlog/io-interfaces'
import {
  type Api,
  encodeRequest,
  errorCodes,
  readResponseHeader,
  UnwritableError,
} from '@actorlog/protocol'
import type { ClientDoors } from '../doors.ts'
import { ActorlogError } from '../errors.ts'
import { tlsError } from '../security/tls-errors.ts'
import { FrameReader } from './frame-reader.ts'
import type { ApiVersions } from './versions.ts'

/** The most calls in flight on one connection; more are rejected with BUFFER_EXHAUSTED. */
const callsMax = 4096
/** The first two bytes of a TLS alert, read as the upper half of a frame's size. */
const tlsAlert = 0x1503

/** Options of one call. */
export interface RequestOptions {
  readonly timeoutMs: number
  /** The newest version that the caller supports; left out, any. */
  readonly maxVersion?: number
  /** The broker sends no answer (produce with acks 0). */
  readonly unanswered?: boolean
}

/** Builds the request for the negotiated version. */
export type RequestFor<QI> = (version: number) => QI

/** A call that is not settled yet. */
interface Open {
  readonly name: string
  deadline: number
  readonly timeoutMs: number
  fail(error: ActorlogError): void
}
interface Pending extends Open {
  readonly correlationId: number
  readonly sentAt: number
  decode(frame: Uint8Array): void
}
interface Unsent extends Open {
  taken(): void
}

/** What a connection needs from its link. */
export interface ConnectionOptions {
  readonly doors: ClientDoors
  readonly clientId: string
  /** Called once, when the connection has ended for any reason. */
  readonly closed: () => void
  /** A quota holds back its writes until this time, by the monotonic clock. */
  readonly writesThrottled?: ((until: number) => void) | undefined
}

/** An open connection. */
export class Connection {
  readonly address: Address
  readonly #socket: Socket
  readonly #options: ConnectionOptions
  #versions: ApiVersions | undefined
  #pending: Pending[] = []
  /** Calls without an answer whose bytes are still in the socket's send buffer. */
  #unsent: Unsent[] = []
  #correlationId = 0
  #answers = 0
  #quickestAnswerMs = Number.POSITIVE_INFINITY
  #error: ActorlogError | undefined
  #cancelTimer: (() => void) | undefined
  #timerAt = Number.POSITIVE_INFINITY
  #throttledUntil = Number.NEGATIVE_INFINITY
  /** Requests that wait for the end of a throttle, in order; undefined while there is none. */
  #held: (readonly Uint8Array[])[] | undefined
  #cancelThrottle: (() => void) | undefined

  constructor(address: Address, socket: Socket, options: ConnectionOptions) {
    this.address = address
    this.#socket = socket
    this.#options = options
    const reader = new FrameReader(
      (frame) => this.#answered(frame),
      (size) => this.close(this.#misframed(size)),
    )
    socket.start(reader, {
      drained: () => this.#drained(),
      closed: (code) => this.close(this.#closedBy(code)),
    })
  }

  /** The broker's API versions; known after the handshake. */
  get versions(): ApiVersions {
    assert(this.#versions !== undefined, 'a connection is used after its versions are known')
    return this.#versions
  }

  set versions(versions: ApiVersions) {
    this.#versions = versions
  }

  get isOpen(): boolean {
    return this.#error === undefined
  }

  /** The number of calls waiting for an answer. */
  get inFlight(): number {
    return this.#pending.length
  }

  /** The shortest time that a call has taken, which a round trip of the link does not exceed. */
  get quickestAnswerMs(): number {
    return this.#quickestAnswerMs
  }

  /** For how much longer the broker has asked not to be sent anything (KIP-219). */
  get throttleLeftMs(): number {
    if (this.#held === undefined) return 0
    return Math.max(0, this.#throttledUntil - this.#options.doors.clock.now())
  }

  /** Sends a request in the newest version that both sides support. */
  call<Q, QI, R, RI>(
    api: Api<Q, QI, R, RI>,
    request: RequestFor<QI>,
    options: RequestOptions,
  ): Promise<R> {
    if (this.#error !== undefined) return Promise.reject(this.#error)
    const version = this.versions.choose(api, options.maxVersion)
    return this.exchange(api, version, request(version), options)
  }

  /** Sends a request in the given version. */
  exchange<Q, QI, R, RI>(
    api: Api<Q, QI, R, RI>,
    version: number,
    request: QI,
    options: RequestOptions,
  ): Promise<R> {
    return new Promise<R>((resolve, reject) => {
      if (this.#error !== undefined) throw this.#error
      if (this.#pending.length + this.#unsent.length >= callsMax) {
        throw new ActorlogError('BUFFER_EXHAUSTED', `${callsMax} requests are already in flight`, {
          retriable: true,
        })
      }
      const correlationId = this.#correlationId
      this.#correlationId = (correlationId + 1) & 0x7fff_ffff
      const { clientId } = this.#options
      const parts = encodeSupported(api, { apiVersion: version, correlationId, clientId }, request)
      const { timeoutMs } = options
      const sentAt = this.#options.doors.clock.now()
      const deadline = Math.max(sentAt, this.#throttledUntil) + timeoutMs
      const open: Open = { name: api.name, deadline, timeoutMs, fail: reject }
      if (options.unanswered === true) {
        this.#write(parts)
        // Without answers, unsent bytes are the only sign of a slow broker.
        const taken = (): void => resolve(undefined as R)
        if (this.#held === undefined && this.#socket.pendingBytes === 0) taken()
        else {
          this.#unsent.push({ ...open, taken })
          this.#watch(timeoutMs)
        }
        return
      }
      this.#pending.push({
        ...open,
        correlationId,
        sentAt,
        decode: (frame) => {
          const reader = new Reader(frame)
          readResponseHeader(reader, api.responseHeaderVersion(version))
          const response = api.response.decode(reader, version)
          const throttleMs = throttleTimeOf(response)
          this.#throttle(throttleMs)
          if (throttleMs > 0 && api.name === 'Produce')
            this.#options.writesThrottled?.(this.#throttledUntil)
          resolve(response)
        },
      })
      this.#write(parts)
      this.#watch(timeoutMs)
    })
  }

  /** Closes the connection; every unsettled call fails with `error`. */
  close(error: ActorlogError): void {
    if (this.#error !== undefined) return
    this.#error = error
    this.#cancelTimer?.()
    this.#cancelThrottle?.()
    this.#held = undefined
    const waiting = [...this.#pending, ...this.#unsent]
    this.#pending = []
    this.#unsent = []
    this.#socket.destroy()
    for (const pending of waiting) pending.fail(error)
    this.#options.closed()
  }

  #write(parts: readonly Uint8Array[]): void {
    if (this.#held === undefined) this.#socket.write(parts)
    else this.#held.push(parts)
  }

  /**
   * Over a quota, a broker answers at once and then reads nothing from the connection for `ms`. That must not count
   * against the requests behind it: they would time out, be sent again, and be written twice.
   */
  #throttle(ms: number): void {
    const { doors } = this.#options
    if (ms <= 0 || doors.clock.now() + ms <= this.#throttledUntil) return
    this.#throttledUntil = doors.clock.now() + ms
    for (const open of [...this.#pending, ...this.#unsent]) {
      open.deadline = this.#throttledUntil + open.timeoutMs
    }
    this.#held ??= []
    this.#cancelThrottle?.()
    this.#cancelThrottle = doors.timer(ms, () => {
      const held = this.#held ?? []
      this.#held = undefined
      for (const parts of held) this.#socket.write(parts)
      if (this.#socket.pendingBytes === 0) this.#drained()
    })
  }

  #drained(): void {
    if (this.#held !== undefined) return
    const all = this.#unsent
    this.#unsent = []
    for (const { taken } of all) taken()
  }

  #answered(frame: Uint8Array): void {
    const oldest = this.#pending.shift()
    const correlationId = frame.length < 4 ? -1 : new Reader(frame).int32()
    if (oldest === undefined || correlationId !== oldest.correlationId) {
      if (oldest !== undefined) this.#pending.unshift(oldest)
      this.close(this.#lost('sent an unexpected response'))
      return
    }
    this.#answers += 1
    const tookMs = this.#options.doors.clock.now() - oldest.sentAt
    this.#quickestAnswerMs = Math.min(this.#quickestAnswerMs, tookMs)
    try {
      oldest.decode(frame)
    } catch (cause) {
      const error = this.#lost(`sent a malformed ${oldest.name} response`, cause)
      oldest.fail(error)
      this.close(error)
    }
  }

  /** One timer for all calls, set to the earliest deadline. */
  #watch(timeoutMs: number): void {
    const now = this.#options.doors.clock.now()
    if (now + timeoutMs >= this.#timerAt) return
    this.#cancelTimer?.()
    this.#timerAt = now + timeoutMs
    this.#cancelTimer = this.#options.doors.timer(timeoutMs, () => this.#due())
  }

  #due(): void {
    this.#timerAt = Number.POSITIVE_INFINITY
    this.#cancelTimer = undefined
    const now = this.#options.doors.clock.now()
    let next = Number.POSITIVE_INFINITY
    for (const open of [...this.#pending, ...this.#unsent]) {
      if (open.deadline <= now) {
        // Answers arrive in order, so a missing one blocks all that follow.
        this.close(this.#late(open))
        return
      }
      next = Math.min(next, open.deadline)
    }
    if (next !== Number.POSITIVE_INFINITY) this.#watch(next - now)
  }

  #misframed(size: number): ActorlogError {
    if (this.#answers > 0 || size >>> 16 !== tlsAlert) {
      return this.#lost(`sent a frame with an invalid size of ${size} bytes`)
    }
    const { host, port } = this.address
    return new ActorlogError('TLS_FAILED', `${host}:${port} speaks only TLS`, {
      hint: 'connect with tls, or --tls',
    })
  }

  #closedBy(code: string | undefined): ActorlogError {
    // In TLS 1.3 a client learns that its certificate was refused only after its handshake.
    if (this.#answers === 0 && code?.startsWith('ERR_SSL') === true)
      return tlsError(this.address, code)
    const why = code === undefined ? 'closed the connection' : `disconnected: ${code}`
    // A secured listener hangs up without a word: on ApiVersions if it wants TLS, right after it if it wants SASL.
    const hints = [
      'if this persists, the listener may need TLS, or a client certificate',
      'if this persists, the listener may need SASL: pass a user and a password',
    ]
    return this.#lost(why, undefined, hints[this.#answers])
  }

  #lost(why: string, cause?: unknown, hint?: string): ActorlogError {
    const { host, port } = this.address
    return new ActorlogError('NETWORK_EXCEPTION', `${host}:${port} ${why}`, {
      errno: 13,
      retriable: true,
      cause,
      ...(hint === undefined ? {} : { hint }),
    })
  }

  #late({ name, timeoutMs }: Open): ActorlogError {
    const { host, port } = this.address
    const message = `${host}:${port} did not respond to ${name} within ${Math.round(timeoutMs)} ms`
    return new ActorlogError('REQUEST_TIMED_OUT', message, { errno: 7, retriable: true })
  }
}

function throttleTimeOf(response: unknown): number {
  const hasOne = typeof response === 'object' && response !== null && 'throttleTimeMs' in response
  return hasOne && typeof response.throttleTimeMs === 'number' ? response.throttleTimeMs : 0
}

/** The broker's newest version may be too old for a field of the request. */
const encodeSupported: typeof encodeRequest = (api, header, request) => {
  try {
    return encodeRequest(api, header, request)
  } catch (cause) {
    if (!(cause instanceof UnwritableError)) throw cause
    const message = `the broker is too old for this request: ${cause.message}`
    const errno = errorCodes.UNSUPPORTED_VERSION
    throw new ActorlogError('UNSUPPORTED_VERSION', message, { errno, cause })
  }
}
