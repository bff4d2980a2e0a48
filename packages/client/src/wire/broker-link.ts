// The link to one broker: connects on demand, reconnects after a loss, and backs off longer after each failure.

import type { Address, Socket } from '@actorlog/io-interfaces'
import { TLS_FAILURE } from '@actorlog/io-node'
import type { Api } from '@actorlog/protocol'
import { apiVersionsApi } from '@actorlog/protocol/client'
import type { ClientDoors } from '../doors.ts'
import { ActorlogError } from '../errors.ts'
import { backoffMs } from '../retry.ts'
import { authenticate } from '../security/authenticate.ts'
import type { SaslOptions } from '../security/sasl-options.ts'
import { tlsError } from '../security/tls-errors.ts'
import { Connection, type RequestFor, type RequestOptions } from './connection.ts'
import { agree } from './handshake.ts'

const connectTimeoutMs = 10_000
/** A connection that is unused for a whole such interval is closed: before a broker does so, after 10 minutes. */
const idleCheckMs = 270_000
/** The part of a SASL session after which it is renewed. */
const sessionPart = 0.85

/** What a link needs from its client. */
export interface LinkOptions {
  readonly doors: ClientDoors
  readonly clientId: string
  readonly requestTimeoutMs: number
  readonly sasl?: SaslOptions | undefined
  readonly softwareName?: string | undefined
  readonly onRequest?: ((api: string) => void) | undefined
}

/** Events of a link. */
export interface LinkEvents {
  /** An open connection was lost, not closed by us. */
  readonly lost: () => void
  /** As in `ConnectionOptions`. */
  readonly writesThrottled?: (until: number) => void
}

/** A connection to one broker that is reopened when lost. */
export class BrokerLink {
  readonly address: Address
  readonly #options: LinkOptions
  readonly #events: LinkEvents
  #connection: Connection | undefined
  #connecting: Promise<Connection> | undefined
  #failedAttempts = 0
  #failures = 0
  #nextAttemptAt = 0
  /** From when on the connection must authenticate again before its next call; undefined: never. */
  #renewAt: number | undefined
  #closed: ActorlogError | undefined
  /** Aborts a connection attempt, whatever it waits for: the back-off, the socket or the handshake. */
  #giveUp: ((error: ActorlogError) => void) | undefined
  #authenticating: AbortController | undefined
  #wasUsed = false
  #cancelIdleCheck: (() => void) | undefined

  constructor(address: Address, options: LinkOptions, events: LinkEvents) {
    this.address = address
    this.#options = options
    this.#events = events
  }

  /** Whether a call would be sent immediately, over an open connection. */
  get isOpen(): boolean {
    return this.#connection?.isOpen === true
  }

  /** Connections refused, lost or given up since the last answer. */
  get failures(): number {
    return this.#failures
  }

  /** For how much longer calls are held back, because the client is over a quota. */
  get throttleLeftMs(): number {
    return this.#connection?.throttleLeftMs ?? 0
  }

  /** As in `Connection`. */
  get quickestAnswerMs(): number | undefined {
    return this.#connection?.quickestAnswerMs
  }

  /** Calls the broker, connecting first if necessary. Does not retry. */
  async call<Q, QI, R, RI>(
    api: Api<Q, QI, R, RI>,
    request: RequestFor<QI>,
    options: Partial<RequestOptions> = {},
  ): Promise<R> {
    const connection = this.#usable() ?? (await this.connection())
    const timeoutMs = this.#options.requestTimeoutMs
    this.#wasUsed = true
    this.#options.onRequest?.(api.name)
    const answer = await connection.call(api, request, { timeoutMs, ...options })
    this.#failures = 0
    return answer
  }

  /** The time of a small request, without that of connecting. */
  async roundTripMs(): Promise<number> {
    const { doors, requestTimeoutMs: timeoutMs } = this.#options
    const connection = await this.connection()
    const beganAt = doors.clock.now()
    await connection.call(apiVersionsApi, () => ({}), { timeoutMs, maxVersion: 0 })
    return doors.clock.now() - beganAt
  }

  /** The open connection, or the one being opened, which concurrent callers share. */
  connection(): Promise<Connection> {
    if (this.#closed !== undefined) return Promise.reject(this.#closed)
    const usable = this.#usable()
    if (usable !== undefined) return Promise.resolve(usable)
    const open = this.isOpen ? this.#connection : undefined
    this.#connecting ??= (open === undefined ? this.#connect() : this.#renew(open)).finally(() => {
      this.#connecting = undefined
    })
    return this.#connecting
  }

  close(error: ActorlogError): void {
    if (this.#closed !== undefined) return
    this.#closed = error
    this.#giveUp?.(error)
    this.#authenticating?.abort(error)
    this.#connection?.close(error)
  }

  #usable(): Connection | undefined {
    const isDue = this.#renewAt !== undefined && this.#options.doors.clock.now() >= this.#renewAt
    return this.isOpen && !isDue ? this.#connection : undefined
  }

  /** Calls wait meanwhile: a broker closes a connection that sends anything else during authentication. */
  async #renew(connection: Connection): Promise<Connection> {
    try {
      await this.#authenticate(connection)
      return connection
    } catch {
      // The calls in flight were sent in a valid session, so their batches must be retried, not failed.
      connection.close(this.#unreachable('re-authentication failed'))
      // Kafka refuses to renew a session in its first second or for another principal, but accepts a new connection.
      return await this.#connect()
    }
  }

  async #authenticate(connection: Connection): Promise<void> {
    const { sasl, doors, requestTimeoutMs: timeoutMs } = this.#options
    if (sasl === undefined) return
    this.#authenticating = new AbortController()
    const { signal } = this.#authenticating
    const startedAt = doors.clock.now()
    const lifetimeMs = await authenticate(connection, sasl, { doors, timeoutMs, signal })
    this.#renewAt = lifetimeMs > 0 ? startedAt + lifetimeMs * sessionPart : undefined
  }

  async #connect(): Promise<Connection> {
    const { doors } = this.#options
    await this.#backOff()
    if (this.#closed !== undefined) throw this.#closed
    try {
      const connection = await this.#open()
      if (this.#closed !== undefined) {
        connection.close(this.#closed)
        throw this.#closed
      }
      this.#failedAttempts = 0
      this.#giveUp = undefined
      this.#connection = connection
      this.#closeWhenIdle(connection)
      return connection
    } catch (error) {
      this.#failedAttempts += 1
      this.#failures += 1
      this.#nextAttemptAt = doors.clock.now() + backoffMs(this.#failedAttempts, doors.random)
      throw error
    }
  }

  async #backOff(): Promise<void> {
    const { doors } = this.#options
    const waitMs = this.#nextAttemptAt - doors.clock.now()
    if (waitMs <= 0) return
    await new Promise<void>((resolve) => {
      const cancel = doors.timer(waitMs, resolve)
      this.#giveUp = () => {
        cancel()
        resolve()
      }
    })
  }

  async #open(): Promise<Connection> {
    const { doors, clientId } = this.#options
    const socket = await this.#socket()
    const connection = new Connection(this.address, socket, {
      doors,
      clientId,
      writesThrottled: this.#events.writesThrottled,
      closed: () => {
        if (connection === this.#connection) this.#lost()
      },
    })
    this.#giveUp = (error) => connection.close(error)
    if (this.#closed !== undefined) connection.close(this.#closed)
    try {
      const { requestTimeoutMs, softwareName } = this.#options
      connection.versions = await agree(connection, requestTimeoutMs, softwareName)
      if (this.#options.sasl !== undefined) await this.#authenticate(connection)
      return connection
    } catch (error) {
      // A broker that rejects the handshake keeps the connection open.
      connection.close(error as ActorlogError)
      throw error
    }
  }

  #socket(): Promise<Socket> {
    const { doors } = this.#options
    return new Promise((resolve, reject) => {
      let isOver = false
      const cancel = doors.timer(connectTimeoutMs, () => {
        isOver = true
        reject(this.#unreachable('ETIMEDOUT'))
      })
      this.#giveUp = (error) => {
        isOver = true
        cancel()
        reject(error)
      }
      doors.sockets.connect(this.address, {
        connected: (socket) => {
          cancel()
          if (isOver) socket.destroy()
          else resolve(socket)
        },
        failed: (code) => {
          cancel()
          reject(this.#unreachable(code))
        },
      })
    })
  }

  #closeWhenIdle(connection: Connection): void {
    this.#cancelIdleCheck = this.#options.doors.timer(idleCheckMs, () => {
      const isIdle = !this.#wasUsed && connection.inFlight === 0 && this.#connecting === undefined
      this.#wasUsed = connection.inFlight > 0
      if (!isIdle) return this.#closeWhenIdle(connection)
      // First, so that this does not count as a loss.
      this.#connection = undefined
      connection.close(this.#unreachable('the connection was idle'))
    })
  }

  #lost(): void {
    this.#cancelIdleCheck?.()
    this.#failures += 1
    if (this.#closed === undefined) this.#events.lost()
  }

  #unreachable(code: string): ActorlogError {
    if (code.startsWith(TLS_FAILURE)) return tlsError(this.address, code.slice(TLS_FAILURE.length))
    const { host, port } = this.address
    const why = reasons[code] ?? code
    return new ActorlogError('BROKER_UNREACHABLE', `cannot reach ${host}:${port}: ${why}`, {
      retriable: true,
    })
  }
}

const reasons: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ENOTFOUND: 'unknown host',
  ETIMEDOUT: 'timed out',
  EHOSTUNREACH: 'no route to host',
}
