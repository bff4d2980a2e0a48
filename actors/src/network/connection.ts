// One client's connection. Lives on its broker's thread, spawned by the acceptor; knows its own requests only.
//
//   bytes ─▶ intake ─▶ frames ─▶ header, body ─▶ handler: scatter ─▶ asks ─▶ rooms
//   bytes ◀─ one write a turn ◀─ answers in request order ◀─ gather ◀─ replies

import { ANONYMOUS, type Identity, type SecurityProtocol } from '@actorlog/access'
import { sometimes } from '@actorlog/assert'
import { MalformedError } from '@actorlog/bytes'
import type { Address, JwtVerdict, Socket } from '@actorlog/io-interfaces'
import {
  encodeResponse,
  encodeResponseWithRegions,
  type RequestHeader,
  readRequestHeader,
} from '@actorlog/protocol'
import { apiVersionsApi } from '@actorlog/protocol/client'
import type { Actor, ActorRef, AnyRef, Block, Context, MessageOf, Signal } from '@actorlog/runtime'
import { unsupportedApiVersions } from '../api/18-api-versions.ts'
import type { ApiHandler, Caller, Outcome, RoomReply } from '../api/api.ts'
import { EmptyFetches } from '../api/empty-fetches.ts'
import { HeartbeatIntervals } from '../api/heartbeat-intervals.ts'
import type { BrokerView } from '../view/broker-view.ts'
import { type Awaited, type Call, newCall, releaseAll } from './call.ts'
import { CalledShards } from './called-shards.ts'
import { ClientFaults, type ConnectionFault, type FaultLog } from './client-faults.ts'
import { ConnectionEvents } from './events/connection-events.ts'
import { OpeningEvents } from './events/opening-events.ts'
import { HandlingTime } from './handling-time.ts'
import type { Idleness } from './idleness.ts'
import { Intake } from './intake.ts'
import type { Nursery } from './nursery.ts'
import { OpenCalls } from './open-calls.ts'
import { Outbox } from './outbox.ts'
import { expectWithinLimits, requestReader } from './request-limits.ts'
import { ResponseQueue } from './response-queue.ts'
import type { SaslAction, SaslConnection } from './sasl-connection.ts'
import { TrafficMeter } from './traffic-meter.ts'
import { unsupportedVersionText } from './unsupported-version.ts'

/** Requests of one connection in flight; beyond it the socket is not read. */
const REQUESTS_MAX = 512
/** Answer bytes that the peer has not read; beyond it the socket is not read. */
const PENDING_BYTES_MAX = 8 * 1024 * 1024
/** How long another room may take, unless the request has its own timeout. */
const ASK_TIMEOUT_MS = 40_000
/** A peer that reads no answers for this long counts as slow. */
const SLOW_MS = 10_000
/** How long a client has to authenticate by SASL. */
const AUTHENTICATION_MS = 10_000
/** Codes of a peer that closed its end abruptly: normal for clients. */
const GONE = new Set(['ECONNRESET', 'EPIPE'])

/** What a connection is given by its acceptor. */
export interface ConnectionProps {
  readonly socket: Socket
  readonly id: number
  readonly view: BrokerView
  /** Where the connection has arrived, for the history. */
  readonly listenerAddress?: Address | undefined
  /** Left out: PLAINTEXT. `identity` is what the transport has proved. */
  readonly security?: {
    readonly protocol: SecurityProtocol
    readonly identity: Identity
    readonly sasl: SaslConnection | undefined
  }
  readonly scratch: Uint8Array
  readonly nursery: Nursery
  readonly handlerOf: (apiKey: number) => ApiHandler | undefined
  readonly faults: FaultLog
  /** Updated by the connection, for those who need to know how long it has been idle. */
  readonly idleness: Idleness
  /** Called once, however the connection ends. */
  readonly ended: () => void
}

/** A connection receives no messages from other actors. */
export type ConnectionProtocol = object

interface Own {
  arrived(message: object): void
  drained(message: object): void
  ended(message: object): void
  closed(message: { readonly code: string | undefined }): void
  replied(message: { readonly carry: Awaited }): void
  flushDue(message: object): void
  throttleDue(message: object): void
  slowDue(message: object): void
  idleDue(message: object): void
  authenticationDue(message: object): void
  tokenVerified(message: { readonly verdict: JwtVerdict }): void
  refusalDue(message: object): void
}

/** Reads requests, asks the rooms, sends answers in order. */
export class ConnectionActor implements Actor<Own> {
  readonly #props: ConnectionProps
  readonly #socket: Socket
  readonly #queue = new ResponseQueue()
  readonly #faults: ClientFaults
  readonly #idleness: Idleness
  readonly #sasl: SaslConnection | undefined
  /** A token that is being verified, or a refusal that is being delayed; no frame is read meanwhile. */
  #saslWait: Exclude<SaslAction, { readonly send: unknown }> | undefined
  #tokenVerified: ((message: { readonly verdict: JwtVerdict }) => boolean) | undefined
  #intake: Intake | undefined
  readonly #calls = new OpenCalls()
  /** The handlers that keep something for this connection. */
  readonly #closeListeners = new Set<ApiHandler>()
  /** These three exist only with the timing 'fast'. */
  readonly #heartbeatIntervals: HeartbeatIntervals | undefined
  readonly #emptyFetches: EmptyFetches | undefined
  readonly #calledShards: CalledShards | undefined
  readonly #outbox: Outbox
  #meter: TrafficMeter | undefined
  #events: ConnectionEvents | undefined
  /** Only until the client may be served. */
  #opening: OpeningEvents | undefined
  /** When the socket was last read. The time of the turn would hide the wait for it. */
  #arrivedAt = 0
  readonly #handlingTime = new HandlingTime()
  /** Copies of requests that wait until the client has read earlier answers, which may be far larger than they. */
  readonly #deferred: Uint8Array[] = []
  /** Of answers since the last write. */
  #unwrittenBytes = 0
  /** Numbers the timers of calls that pause. */
  #pauses = 0
  #isPaused = false
  /** The client is over a quota: its requests wait until the timer fires. */
  #isThrottled = false
  #isClosed = false
  /** The client has half-closed the connection, and may still await responses. */
  #isLast = false
  /** The socket is closed, but the mailbox was too full for the message. */
  #missedClose: { readonly code: string | undefined } | undefined

  constructor(props: ConnectionProps) {
    this.#props = props
    this.#socket = props.socket
    this.#outbox = new Outbox(props.socket)
    this.#idleness = props.idleness
    this.#sasl = props.security?.sasl
    if (props.view.timing === 'fast') {
      this.#heartbeatIntervals = new HeartbeatIntervals()
      this.#emptyFetches = new EmptyFetches()
      this.#calledShards = new CalledShards(props)
    }
    const { host, port } = props.socket.remote
    this.#faults = new ClientFaults(props.faults, `${host}:${port}`)
  }

  signal(signal: Signal<Own>, context: Context<Own>): void {
    if (signal.type === 'started') this.#start(context)
    else if (signal.type === 'askFailed') this.#take(signal.carry as Awaited, undefined, context)
    else if (signal.type === 'stopping') this.#stop(context)
  }

  receive(message: MessageOf<Own>, context: Context<Own>): void {
    const { view } = this.#props
    if (view.access.quotas(view).limitsRequests) this.#handlingTime.begin(context.doors.clock)
    this.#handle(message, context)
    // The mailbox was too full for the message, and the client may send nothing more before it gets an answer.
    if (this.#intake?.needsTake === true) this.#readFrames(context)
    this.#handlingTime.end()
    if (this.#missedClose !== undefined) this.#closed(this.#missedClose.code, context)
    if (this.#deferred.length > 0) {
      if (!this.#isClosed && !this.#isBacklogged())
        context.startTimer('deferred', 0, { type: 'arrived' })
    } else if (this.#isLast && this.#calls.size === 0 && this.#outbox.isEmpty) {
      if (this.#saslWait === undefined) this.#socket.end()
    }
  }

  #handle(message: MessageOf<Own>, context: Context<Own>): void {
    switch (message.type) {
      case 'arrived':
        return this.#readFrames(context)
      case 'replied':
        return this.#take(message.carry, message, context)
      case 'flushDue':
        return this.#flush(context)
      case 'drained':
        this.#idleness.activeAt = context.now
        this.#outbox.releaseTaken()
        return this.#resumeReading(context)
      case 'ended':
        this.#isLast = true
        this.#faults.isGone = true
        this.#events?.disconnected('client')
        // A request that waits, such as a JoinGroup, keeps the connection of a dead client until its answer.
        this.#calledShards?.closed('client', context)
        if (this.#calls.size > 0) sometimes('connection.halfClosed')
        return
      case 'closed':
        return this.#closed(message.code, context)
      case 'throttleDue':
        this.#isThrottled = false
        this.#readFrames(context)
        return this.#resumeReading(context)
      case 'slowDue':
        return this.#slowDue()
      case 'idleDue':
        return this.#idleDue(context)
      case 'authenticationDue':
        return this.#cut('failed_authentication', 'authentication took too long', context)
      case 'tokenVerified':
        if (this.#isClosed || this.#saslWait === undefined || !('token' in this.#saslWait)) return
        return this.#authenticate(
          this.#saslWait.verified(message.verdict, context.timestamp),
          context,
        )
      case 'refusalDue':
        if (this.#isClosed || this.#saslWait === undefined || !('refusal' in this.#saslWait)) return
        this.#send(this.#saslWait.last, context)
        return this.#cut('failed_authentication', this.#saslWait.refusal, context)
      default:
        return message satisfies never
    }
  }

  #start(context: Context<Own>): void {
    const arrived = context.device('arrived')
    const drained = context.device('drained')
    const ended = context.device('ended')
    const closed = context.device('closed')
    const { clock } = context.doors
    this.#meter = TrafficMeter.of(context)
    this.#meter.connected(this.#props.view.listenerName, 1)
    const { clientEvents } = this.#meter
    this.#opening = clientEvents && new OpeningEvents(clientEvents, this.#props.id)
    this.#intake = new Intake({
      arena: context.arena,
      scratch: this.#props.scratch,
      frameBytesMax: this.#props.view.settings.number('socket.request.max.bytes'),
      frameBytesMaxNow: () =>
        this.#sasl?.identity === undefined ? this.#sasl?.options.frameBytesMax : undefined,
      arrived: () => {
        this.#arrivedAt = clock.now()
        return arrived({})
      },
    })
    if (this.#sasl !== undefined) {
      this.#tokenVerified = context.device('tokenVerified')
      context.startTimer('authentication', AUTHENTICATION_MS, { type: 'authenticationDue' })
    }
    this.#socket.start(this.#intake, {
      drained: () => void drained({}),
      ended: () => void (ended({}) || this.#socket.end()),
      closed: (code) => {
        if (!closed({ code })) this.#missedClose = { code }
      },
    })
    this.#idleness.activeAt = context.now
    this.#startIdleTimer(this.#idleMs, context)
  }

  #readFrames(context: Context<Own>): void {
    if (this.#intake === undefined || this.#isClosed) return
    this.#idleness.activeAt = context.now
    let suspect: ConnectionFault = 'malformed_frame'
    try {
      const { frames, block } = this.#intake.take()
      suspect = 'malformed_request'
      if (this.#deferred.length > 0) this.#takeDeferred(context)
      for (const frame of frames) {
        if (this.#isClosed) return
        if (this.#deferred.length > 0 || this.#isBacklogged())
          this.#deferred.push(new Uint8Array(frame))
        else this.#request(frame, block, context)
      }
      if (this.#opening !== undefined && frames.length > 0) this.#noteFirstFrames()
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error
      this.#cut(suspect, error.message, context)
    }
    this.#pauseReading(context)
  }

  #noteFirstFrames(): void {
    if (this.#sasl === undefined) this.#endOpening()
    else this.#opening?.reached('sasl', this.#faults.clientId)
  }

  #endOpening(): void {
    this.#opening?.reached(undefined, null)
    this.#opening = undefined
  }

  #isBacklogged(): boolean {
    if (this.#saslWait !== undefined || this.#isThrottled) return true
    return this.#unwrittenBytes + this.#socket.pendingBytes >= PENDING_BYTES_MAX
  }

  #takeDeferred(context: Context<Own>): void {
    for (const frame of this.#deferred.splice(0)) {
      if (this.#isClosed) return
      if (this.#isBacklogged()) this.#deferred.push(frame)
      else this.#request(frame, undefined, context)
    }
  }

  #request(frame: Uint8Array, block: Block | undefined, context: Context<Own>): void {
    const action = this.#sasl?.intercept(frame, context.timestamp)
    if (action !== undefined) return this.#authenticate(action, context)
    const reader = requestReader(frame, this.#props.view.kafkaVersion)
    const header = readRequestHeader(reader)
    const { apiKey, apiVersion } = header
    this.#faults.clientId = header.clientId
    const handler = this.#props.handlerOf(apiKey)
    if (handler === undefined || !supportsVersion(handler, apiVersion)) {
      if (handler !== undefined && apiKey === apiVersionsApi.key) {
        return this.#answerOldApiVersions(header, handler, context)
      }
      const kind = handler === undefined ? 'unknown_api' : 'unsupported_version'
      return this.#cut(kind, unsupportedVersionText(header, this.#props.view.kafkaVersion), context)
    }
    const times = (this.#meter as TrafficMeter).timesOf(apiKey)
    const stopwatch = times.sample(context.doors.clock, this.#arrivedAt)
    const request = handler.api.request.decode(reader, apiVersion)
    expectWithinLimits(reader, apiKey)
    const call = newCall(
      this.#queue.enter(),
      header,
      handler,
      request,
      this.#arrivedAt,
      times,
      stopwatch,
    )
    this.#meter?.arrived(call)
    this.#eventsNow()?.arrived(call)
    this.#calls.add(call)
    if (handler.closed !== undefined) this.#closeListeners.add(handler)
    const caller = this.#caller(call, block, context)
    const outcome = handler.scatter(request as never, this.#props.view, caller)
    this.#perform(call, outcome, context)
  }

  /** A history may begin while the connection is open. */
  #eventsNow(): ConnectionEvents | undefined {
    const queue = this.#meter?.clientEvents
    if (this.#events !== undefined || queue === undefined) return this.#events
    const { id, view, listenerAddress: listener } = this.#props
    const arrival = listener && { listener, peerHost: this.#socket.remote.host }
    this.#events = new ConnectionEvents(queue, id, view, arrival)
    return this.#events
  }

  #authenticate(action: SaslAction, context: Context<Own>): void {
    this.#saslWait = 'send' in action ? undefined : action
    if ('send' in action) {
      this.#send(action.send, context)
      if (!this.#sasl?.isAuthenticated) return
      context.cancelTimer('authentication')
      this.#endOpening()
    } else if ('token' in action) {
      const done = (verdict: JwtVerdict): void => void this.#tokenVerified?.({ verdict })
      const { tokens } = context.doors
      if (tokens === undefined) done({ fault: 'this broker cannot verify tokens' })
      else tokens.verify(action.token, this.#sasl?.options.jwt, done)
    } else {
      context.startTimer('refusal', this.#sasl?.options.failureDelayMs ?? 0, { type: 'refusalDue' })
    }
  }

  /** Sends a response that no handler has made, in its turn. */
  #send(parts: readonly Uint8Array[], context: Context<Own>): void {
    this.#queue.settle(this.#queue.enter(), { parts, blocks: [] })
    this.#outbox.fill(this.#queue)
    context.atTurnEnd({ type: 'flushDue' })
  }

  #caller(call: Call, block: Block | undefined, context: Context<Own>): Caller {
    const { security } = this.#props
    const identity = this.#sasl?.identity ?? security?.identity
    return {
      apiVersion: call.header.apiVersion,
      clientId: call.header.clientId,
      host: this.#socket.remote.host,
      principal: identity?.principal ?? ANONYMOUS,
      earlier: identity?.earlier,
      listenerName: this.#props.view.listenerName,
      securityProtocol: security?.protocol ?? 'PLAINTEXT',
      isTokenAuthenticated: identity?.isDelegationToken === true,
      connectionId: this.#props.id,
      keep: (records) => {
        if (block !== undefined) {
          block.retain()
          call.blocks.push(block)
          return records
        }
        const kept = this.#props.nursery.keep(records)
        if (kept.block !== undefined) call.blocks.push(kept.block)
        return kept.bytes
      },
      hold: (block) => {
        if (this.#isClosed || !this.#calls.has(call)) return false
        call.answerBlocks.push(block)
        return true
      },
      regionBytesMin: this.#socket.regionBytesMin,
      heartbeatIntervals: this.#heartbeatIntervals,
      emptyFetches: this.#emptyFetches,
      calledShards: this.#calledShards,
      events: this.#events,
      reportError: this.#faults.reportError,
      takeHandlingMs: this.#handlingTime.take,
      throttle: (ms) => {
        this.#isThrottled = true
        context.startTimer('throttle', ms, { type: 'throttleDue' })
      },
    }
  }

  #perform(call: Call, outcome: Outcome<unknown>, context: Context<Own>): void {
    if ('asks' in outcome) {
      call.scatter = outcome
      call.replies = new Array(outcome.asks.length).fill(undefined)
      call.awaited = outcome.asks.length
      for (let index = 0; index < outcome.asks.length; index++) {
        const {
          to,
          message,
          timeoutMs = ASK_TIMEOUT_MS,
        } = outcome.asks[index] as (typeof outcome.asks)[number]
        const options = { timeoutMs, carry: { call, index } }
        context.ask<AnyAsk, string, Awaited>(to as ActorRef<AnyAsk>, message, 'replied', options)
      }
      call.stopwatch?.lap('local')
      if (outcome.pauseMs !== undefined) {
        call.awaited = 1
        const due = { type: 'replied', carry: { call, index: 0 } } as const
        context.startTimer(`pause-${this.#pauses++}`, outcome.pauseMs, due)
      } else if (call.awaited === 0) this.#perform(call, outcome.gather([]), context)
      return
    }
    if ('answer' in outcome) return this.#answer(call, outcome.answer, context)
    this.#calls.delete(call)
    releaseAll(call.blocks)
    releaseAll(call.answerBlocks)
    this.#cut('unanswerable_request', outcome.close, context)
  }

  #answer(call: Call, answer: unknown, context: Context<Own>): void {
    const { place, header, handler, answerBlocks: blocks } = call
    // Until it is encoded, its memory belongs to the call, so that a stopping connection releases it.
    const parts =
      answer === null ? [] : encodeResponseWithRegions(handler.api, header, answer as never)
    for (const { length } of parts) this.#unwrittenBytes += length
    this.#meter?.answered(call, answer, this.#props.view)
    this.#eventsNow()?.answered(call, answer)
    call.stopwatch?.lap('local')
    // With acks=0 no write will end its time.
    if (answer === null)
      call.times.observe(context.doors.clock.now() - call.arrivedAt, call.stopwatch)
    this.#calls.delete(call)
    releaseAll(call.blocks)
    this.#queue.settle(place, { parts, blocks, timed: answer === null ? undefined : call })
    this.#outbox.fill(this.#queue)
    if (!this.#outbox.isEmpty) context.atTurnEnd({ type: 'flushDue' })
    this.#resumeReading(context)
  }

  #take({ call, index }: Awaited, reply: RoomReply, context: Context<Own>): void {
    call.replies[index] = reply
    if (--call.awaited > 0) return
    this.#events?.gathering(call)
    if (this.#isClosed) return this.#drop(call, context)
    call.stopwatch?.lap('remote')
    this.#perform(call, call.scatter.gather(call.replies), context)
  }

  #answerOldApiVersions(header: RequestHeader, handler: ApiHandler, context: Context<Own>): void {
    const response = unsupportedApiVersions(handler.versions)
    const parts = encodeResponse(apiVersionsApi, { ...header, apiVersion: 0 }, response)
    this.#send(parts, context)
  }

  #flush(context: Context<Own>): void {
    if (this.#outbox.isEmpty || this.#isClosed) return
    this.#outbox.write(context.doors.clock)
    this.#unwrittenBytes = 0
    this.#idleness.activeAt = context.now
    this.#pauseReading(context)
  }

  /** Backpressure: stops reading from a peer that sends faster than it is served, or does not read its answers. */
  #pauseReading(context: Context<Own>): void {
    if (this.#isPaused || this.#isClosed) return
    const isBusy = this.#queue.length >= REQUESTS_MAX || this.#deferred.length > 0
    const isSlow = this.#socket.pendingBytes >= PENDING_BYTES_MAX
    if (!isBusy && !isSlow) return
    this.#isPaused = true
    this.#socket.pause()
    if (isSlow) context.startTimer('slow', SLOW_MS, { type: 'slowDue' })
  }

  #resumeReading(context: Context<Own>): void {
    if (!this.#isPaused || this.#isClosed || this.#deferred.length > 0) return
    if (this.#queue.length > REQUESTS_MAX / 2 || this.#socket.pendingBytes > 0) return
    this.#isPaused = false
    this.#socket.resume()
    context.cancelTimer('slow')
  }

  #slowDue(): void {
    const { pendingBytes } = this.#socket
    this.#faults.found('slow_reader', `the client has not read ${pendingBytes} bytes of responses`)
  }

  get #idleMs(): number {
    return this.#props.view.settings.number('connections.max.idle.ms')
  }

  /** As in Kafka, zero and below turn it off. */
  #startIdleTimer(afterMs: number, context: Context<Own>): void {
    if (afterMs > 0) context.startTimer('idle', afterMs, { type: 'idleDue' })
  }

  #idleDue(context: Context<Own>): void {
    const verdict = this.#idleness.check({
      now: context.now,
      idleMs: this.#idleMs,
      pendingBytes: this.#socket.pendingBytes,
      isServed: this.#calls.size > 0 || this.#isThrottled,
      hasPart: this.#intake?.isEmpty === false,
    })
    if (!('reason' in verdict)) return this.#startIdleTimer(verdict.checkInMs, context)
    if (verdict.fault !== undefined) return this.#cut(verdict.fault, verdict.reason, context)
    context.count('connections.idle')
    this.#socket.end()
    this.#end(context)
  }

  /** Finished answers are sent first: the client should get what it can. */
  #cut(kind: ConnectionFault, reason: string, context: Context<Own>): void {
    if (this.#isClosed) return
    this.#faults.found(kind, `connection closed: ${reason}`)
    this.#meter?.clientEvents?.reportCut(this.#faults.clientId, kind, reason)
    this.#endOpening()
    context.count('connections.cut')
    this.#flush(context)
    this.#socket.end()
    this.#end(context)
  }

  #closed(code: string | undefined, context: Context<Own>): void {
    if (this.#isClosed) return
    if (code !== undefined) context.count('connections.lost')
    if (code !== undefined && !GONE.has(code)) {
      this.#faults.found('half_open', `connection lost: ${code}`)
    }
    if (code !== undefined && GONE.has(code)) {
      this.#calledShards?.closed('client', context)
      this.#events?.disconnected('client')
    }
    this.#end(context)
  }

  /** Rooms may still read the records of its requests: the actor stays until they have replied, or timed out. */
  #end(context: Context<Own>): void {
    if (this.#isClosed) return
    this.#leave(context)
    if (this.#calls.size === 0) context.stop(context.self as AnyRef)
  }

  /** The connection is closed: the answer is discarded. */
  #drop(call: Call, context: Context<Own>): void {
    this.#events?.abandoned(call)
    this.#calls.delete(call)
    releaseAll(call.blocks)
    releaseAll(call.answerBlocks)
    if (this.#calls.size === 0) context.stop(context.self as AnyRef)
  }

  #leave(context: Context<Own>): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#faults.isGone = true
    this.#props.ended()
    const { view, id } = this.#props
    this.#meter?.connected(view.listenerName, -1)
    this.#events?.disconnected('cluster')
    this.#opening?.closed()
    this.#opening = undefined
    for (const handler of this.#closeListeners) handler.closed?.(view, id, context)
    this.#calledShards?.closed(this.#isLast ? 'client' : 'cluster', context)
    this.#intake?.close()
    this.#socket.destroy()
    this.#queue.close()
    this.#outbox.close()
  }

  #stop(context: Context<Own>): void {
    this.#leave(context)
    for (const { blocks, answerBlocks } of this.#calls.takeAll()) {
      releaseAll(blocks)
      releaseAll(answerBlocks)
    }
  }
}

function supportsVersion({ versions }: ApiHandler, version: number): boolean {
  return version >= versions[0] && version <= versions[1]
}

/** Handlers address many kinds of actors: the protocol of `to` was checked where the ask was made. */
interface AnyAsk {
  [type: string]: (message: object) => object
}
