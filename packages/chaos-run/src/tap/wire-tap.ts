// Observes the connections between clients and brokers at the Sockets door. Brokers know nothing of it, so a cluster
// without a tap pays nothing.

import { MalformedError, Reader } from '@actorlog/bytes'
import { LIBRARY_SOFTWARE } from '@actorlog/client/library-topics'
import type { KafkaVersion } from '@actorlog/config'
import type { Peer, Socket, Sockets } from '@actorlog/io-interfaces'
import { readRequestHeader, readResponseHeader, responseHeaderVersion } from '@actorlog/protocol'
import { apis } from '@actorlog/protocol/apis'
import { apiVersionsApi, fetchApi, produceApi, saslHandshakeApi } from '@actorlog/protocol/client'
import { decodeRequest, type Exchange, type ResponseDecoder } from './decode-request.ts'
import type { Origin, WireEvent } from './events.ts'
import { FetchGate } from './fetch-gate.ts'
import { FrameReader } from './frame-reader.ts'
import { Gate, type HoldEnd } from './gate.ts'
import { type ConnectionState, tapped } from './tapped-socket.ts'

/** Requests with this client id are the harness's own, and are not recorded. Live faults of requests spare it too. */
export const HARNESS_CLIENT_ID = 'actorlog-chaos'

/** Per connection; beyond it the oldest request is taken to have no response. */
const PENDING_MAX = 4_096
const CLIENTS_MAX = 100
/** The API key follows the size of a frame. */
const API_KEY_AT = 4

/** The two directions of one connection. The bytes may be cut anywhere, and are copied. */
export interface TappedConnection {
  /** False if the bytes must not reach the broker. */
  request(bytes: Uint8Array): boolean
  response(bytes: Uint8Array): void
  /** Asked after `response`: true if its bytes, and all that follow, are held back until `send` is called. */
  isResponseHeld(send: () => void): boolean
  /** Asked before `request`: true if the bytes begin a send that is held back until `ended` is called. */
  isHeld(bytes: Uint8Array, ended: (how: HoldEnd) => void): boolean
  /** What was held back, if it is lost. */
  dropped(chunks: readonly Uint8Array[]): void
  readonly state: ConnectionState
  /** Only the first call counts. */
  closed(by: 'client' | 'broker'): void
}

/** Decodes the traffic of clients into events. */
export class WireTap {
  /** Asked once for each connection of the application; with the slot whose port accepted it, if slots have ports. */
  instanceOf: (peer: Peer, slot?: number) => number | undefined = () => undefined
  /** The connections of an instance that is known to run are not doubted. */
  isRunning: (instance: number | undefined) => boolean = () => false
  /** Holds Produce requests back. What it drops does not count as sent: no broker has seen it. */
  readonly sends: Gate = new Gate()
  /** Holds fetch responses back. Their records count as fetched when they leave. */
  readonly fetches: FetchGate = new FetchGate()
  /** The ids of the application's clients, and the names that they give their software. */
  readonly clients: Set<string> = new Set()
  /** What stands between an observed connection and its broker. */
  intercept: (socket: Socket, instance: () => number | undefined) => Socket = (socket) => socket
  /** The application has ended: new connections are those of the user's checks. */
  isClosed = false
  /** Decides which versions of requests the brokers refuse. */
  kafkaVersion: KafkaVersion | undefined
  readonly #emit: (event: WireEvent, origin: Origin) => void
  readonly #topicNames = new Map<string, string>()
  readonly #sessions: Exchange['sessions'] = new Map()
  /** The open connections that have had a request of the application. */
  readonly #open = new Map<ConnectionState, () => Origin>()
  #connections = 0
  #requests = 0
  /** The connections up to this number may belong to a process that has ended. */
  #doubtedUpTo = 0
  /** The connection whose bytes were read last. */
  #current: { isCut: boolean } = { isCut: false }

  /** `emit` is called before the broker gets a request, and before a response leaves. */
  constructor(emit: (event: WireEvent, origin: Origin) => void) {
    this.#emit = emit
  }

  /**
   * A process has ended. A broker may still answer its waiting fetches, so the records sent on an open connection count
   * only once that connection fetches again, as that of another process would.
   */
  doubtConnections(): void {
    this.#doubtedUpTo = this.#connections
  }

  /** The connections that an instance has open now. */
  connectionsOf(instance: number): ConnectionState[] {
    return [...this.#open].flatMap(([state, origin]) =>
      origin().instance === instance ? state : [],
    )
  }

  /** During the event of a request: neither it nor anything later on its connection reaches the broker. */
  cutConnection(): void {
    this.#current.isCut = true
  }

  /** The same sockets for a broker, with the connections observed that they accept at the application's ports. */
  sockets(
    broker: number,
    sockets: Sockets,
    isOwn: (port: number) => boolean = () => true,
    slotAt: (port: number) => number | undefined = () => undefined,
  ): Sockets {
    return {
      connect: (to, events) => sockets.connect(to, events),
      listen: (at, events) => {
        let { port } = at
        return sockets.listen(at, {
          listening: (address) => {
            port = address.port
            events.listening(address)
          },
          failed: (code) => events.failed(code),
          refused: (peer, reason) => events.refused?.(peer, reason),
          abandoned: () => events.abandoned?.(),
          accepted: (socket) =>
            events.accepted(
              this.isClosed || !isOwn(port) ? socket : this.#observed(broker, socket, slotAt(port)),
            ),
        })
      },
    }
  }

  /** Observes one connection to a broker, for callers that have its bytes. */
  connection(broker: number, peer?: Peer, slot?: number): TappedConnection {
    const connection = ++this.#connections
    const pending = new Map<number, { headerVersion: number; decode: ResponseDecoder }>()
    let origin: Origin | undefined
    const originOf = (): Origin =>
      (origin ??= { peer, instance: peer && this.instanceOf(peer, slot) })
    const state: ConnectionState & { isCut: boolean } = { isCut: false, requests: 0 }
    const record = this.#emitterOf(connection, originOf)
    let isHolding = false
    const emit = (event: WireEvent): void => {
      isHolding ||= event.type === 'fetched' && this.fetches.holds(event.topic)
      if (event.type !== 'fetched' || !isHolding) return record(event)
      const { topic, partition, from, to } = event
      this.fetches.keep(
        { topic, partition, from, to, instance: originOf().instance },
        () => state.closedBy === undefined,
        (isOpen) => {
          isHolding = false
          if (isOpen) record(event)
        },
      )
    }
    const shared = {
      broker,
      connection,
      sessions: this.#sessions,
      topicNames: this.#topicNames,
      emit,
    }
    let isOfHarness = false
    /** After version 0 of SaslHandshake, the client's tokens are frames without a header. */
    let bareTokens = 0
    const requests = new FrameReader()
    const read = framesTo(requests, (reader) => {
      if (state.isCut) return
      if (bareTokens > 0) return void bareTokens--
      const { apiKey, apiVersion: version, correlationId, clientId } = readRequestHeader(reader)
      isOfHarness = clientId === HARNESS_CLIENT_ID
      if (isOfHarness) return
      state.requests++
      if (state.closedBy === undefined) this.#open.set(state, originOf)
      if (apiKey === saslHandshakeApi.key && version === 0) bareTokens = tokenCountOf(reader)
      if (!isKnown(apiKey, version, this.kafkaVersion)) {
        // A client finds the versions out by asking for its newest.
        if (apiKey === apiVersionsApi.key) return
        const { name: api = `API ${apiKey}`, versions: served } = apis.get(apiKey) ?? {}
        return emit({ type: 'versionRefused', request: ++this.#requests, api, version, served })
      }
      const decode = decodeRequest(apiKey, reader, {
        ...shared,
        request: ++this.#requests,
        version,
      })
      if (this.clients.size < CLIENTS_MAX) this.clients.add(clientId ?? '')
      if (apiKey === apiVersionsApi.key) {
        const software = apiVersionsApi.request.decode(reader, version).clientSoftwareName
        if (this.clients.size < CLIENTS_MAX) this.clients.add(software)
        if (software === LIBRARY_SOFTWARE) origin = { ...originOf(), isOfLibrary: true }
      }
      if (decode === undefined) return
      pending.set(correlationId, { headerVersion: responseHeaderVersion(apiKey, version), decode })
      if (pending.size > PENDING_MAX) pending.delete(pending.keys().next().value ?? correlationId)
    })
    const response = framesTo(new FrameReader(), (reader) => {
      const correlationId = readResponseHeader(reader, 0)
      const waiting = pending.get(correlationId)
      if (waiting === undefined) return
      pending.delete(correlationId)
      if (waiting.headerVersion >= 1) reader.skipTags()
      waiting.decode(reader)
    })
    const request = (bytes: Uint8Array): boolean => {
      this.#current = state
      read(bytes)
      return !state.isCut
    }
    const isHeld: TappedConnection['isHeld'] = (bytes, ended) => {
      const isSend = bytes[API_KEY_AT] === 0 && bytes[API_KEY_AT + 1] === produceApi.key
      return (
        isSend &&
        requests.isEmpty &&
        !isOfHarness &&
        this.sends.takes(originOf, ended, () => topicsIn(bytes, shared))
      )
    }
    const closed: TappedConnection['closed'] = (by) => {
      state.closedBy ??= by
      this.#open.delete(state)
    }
    return {
      request,
      response,
      isHeld,
      isResponseHeld: (send) => {
        if (isHolding) this.fetches.atRelease(send)
        return isHolding
      },
      state,
      closed,
      dropped: (chunks) => readDropped(chunks, shared),
    }
  }

  #observed(broker: number, socket: Socket, slot: number | undefined): Socket {
    const connection = this.connection(broker, socket.remote, slot)
    return this.intercept(tapped(socket, connection), () => this.instanceOf(socket.remote, slot))
  }

  #emitterOf(connection: number, originOf: () => Origin): (event: WireEvent) => void {
    let held: WireEvent[] = []
    /** The doubt that this connection has outlived. */
    let clearedUpTo = 0
    return (event) => {
      const isDoubted = connection <= this.#doubtedUpTo && clearedUpTo < this.#doubtedUpTo
      if (event.type === 'fetched' && isDoubted && !this.isRunning(originOf().instance))
        return void held.push(event)
      if (event.type === 'fetch' && held.length > 0) {
        const received = held
        held = []
        clearedUpTo = this.#doubtedUpTo
        for (const each of received) this.#emit(each, originOf())
      }
      this.#emit(event, originOf())
    }
  }
}

/** Emits the batches of the Produce requests among these bytes, which begin with a frame. */
function readDropped(
  chunks: readonly Uint8Array[],
  exchange: Omit<Exchange, 'request' | 'version'>,
): void {
  const emit = (event: WireEvent): void => {
    if (event.type === 'produce') exchange.emit({ ...event, type: 'produceDropped' })
  }
  const read = framesTo(new FrameReader(), (reader) => {
    const { apiKey, apiVersion: version } = readRequestHeader(reader)
    if (apiKey === produceApi.key && isKnown(apiKey, version))
      decodeRequest(apiKey, reader, { ...exchange, request: 0, version, emit })
  })
  for (const chunk of chunks) read(chunk)
}

function topicsIn(bytes: Uint8Array, exchange: Parameters<typeof readDropped>[1]): string[] {
  const topics: string[] = []
  const emit = (event: WireEvent): void => {
    if (event.type === 'produceDropped') topics.push(...event.batches.map(({ topic }) => topic))
  }
  readDropped([bytes], { ...exchange, emit })
  return topics
}

function tokenCountOf(handshake: Reader): number {
  return saslHandshakeApi.request.decode(handshake, 0).mechanism.startsWith('SCRAM') ? 2 : 1
}

/** With 3.9, the brokers still refuse the versions of Produce and Fetch that carry the old message formats. */
function isKnown(apiKey: number, version: number, kafkaVersion?: KafkaVersion): boolean {
  const api = apis.get(apiKey)
  const hasOldVersions =
    kafkaVersion === '3.9' && apiKey !== produceApi.key && apiKey !== fetchApi.key
  const [min, max] = (hasOldVersions ? api?.request : api)?.versions ?? [0, -1]
  return version >= min && version <= max
}

/** A frame that does not decode is skipped; after an impossible size, nothing more can be read. */
function framesTo(reader: FrameReader, take: (frame: Reader) => void): (bytes: Uint8Array) => void {
  let frames: FrameReader | undefined = reader
  return (bytes) => {
    const isFramed = decodes(() => {
      for (const frame of frames?.read(bytes) ?? []) decodes(() => take(new Reader(frame)))
    })
    if (!isFramed) frames = undefined
  }
}

function decodes(decode: () => void): boolean {
  try {
    decode()
    return true
  } catch (error) {
    if (error instanceof MalformedError) return false
    throw error
  }
}
