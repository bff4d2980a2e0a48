// Listens on one broker's addresses and spawns a connection for every socket. Lives on the broker's thread, spawned by
// the node. The port must be known before the broker registers, so clients that connect earlier have to wait.
import type { ListenerOptions } from '@actorlog/access'
import type { Address, Listener, ListenerEvents, Socket } from '@actorlog/io-interfaces'
import {
  type Actor,
  type ActorKind,
  actorKind,
  type Context,
  type MessageOf,
  type Signal,
} from '@actorlog/runtime'
import type { LogLine } from '@actorlog/telemetry'
import { handlersFor } from '../api/index.ts'
import type { BrokerView } from '../view/broker-view.ts'
import { ClientFaults, type ConnectionFault, FaultLog } from './client-faults.ts'
import { ConnectionActor, type ConnectionProps, type ConnectionProtocol } from './connection.ts'
import { ConnectionQuotas, type OpenConnection } from './connection-quotas.ts'
import { Idleness } from './idleness.ts'
import { SCRATCH_BYTES } from './intake.ts'
import { Nursery } from './nursery.ts'
import { OpenListener } from './open-listener.ts'
import { TrafficMeter } from './traffic-meter.ts'

/** A fixed limit on the connections of one broker, whatever its settings say; further ones are closed immediately. */
const CONNECTIONS_MAX = 10_000
/**
 * Clients that wait until the settings admit them; further ones are closed immediately. By default, Kafka leaves as
 * many to the kernel (`socket.listen.backlog.size`).
 */
const BACKLOG_MAX = 50
/** How long a client waits for a broker that is starting; then it should try another one. Kafka refuses immediately. */
const STARTUP_TIMEOUT_MS = 2_000

/** The ports that the listeners got, in their order; or the one that failed, with a system code such as EADDRINUSE. */
export type Opened =
  { readonly ports: readonly number[] } | { readonly address: Address; readonly code: string }

/** A client, and the listener that it came to. */
interface Accepted {
  readonly socket: Socket
  readonly listener: OpenListener
}

/** What the node gives its acceptor. */
export interface AcceptorProps {
  readonly listeners: readonly ListenerOptions[]
  readonly view: BrokerView
  /** Called once, when all listeners are up or one has failed. */
  readonly opened: (result: Opened) => void
  readonly log: (line: LogLine) => void
}

/** What the node asks of its acceptor. */
export interface AcceptorProtocol {
  /** The broker has the metadata that clients ask for: waiting clients are served now, later ones immediately. */
  serve(message: object): void
  /** Accepts no new connections; existing ones stay. */
  stopListening(message: object): void
  /** The connection limits may have changed. */
  settingsChanged(message: object): void
}

interface Own extends AcceptorProtocol {
  accepted(message: Accepted): void
  handshakeFailed(message: { readonly peer: Address; readonly reason: string }): void
  handshakeAbandoned(message: object): void
  startupTimeoutDue(message: object): void
  admissionDue(message: object): void
}

/** The state of an acceptor. */
export interface AcceptorReport {
  readonly broker: number
  readonly connections: number
}

/** Opens the listener, spawns connections. */
export class AcceptorActor implements Actor<Own> {
  readonly #props: AcceptorProps
  readonly #quotas: ConnectionQuotas
  /** Shared by all connections, allocated for the first. */
  #scratch: Uint8Array | undefined
  #nursery: Nursery | undefined
  #faults: FaultLog | undefined
  #meter: TrafficMeter | undefined
  readonly #listeners: Listener[] = []
  #nextId = 1
  /** Clients are served. */
  #isServing = false
  /** Accepted but not started: their requests stay in the kernel's buffers. */
  #waiting: Accepted[] = []
  /** Called when a connection ends while others wait. */
  #admissionDue: (() => void) | undefined

  constructor(props: AcceptorProps) {
    this.#props = props
    this.#quotas = new ConnectionQuotas(props.view)
  }

  signal(signal: Signal<Own>, context: Context<Own>): void {
    if (signal.type === 'started') this.#listen(context)
    else if (signal.type === 'stopping') this.#leave()
  }

  receive(message: MessageOf<Own>, context: Context<Own>): void {
    switch (message.type) {
      case 'accepted':
        return this.#accept(message, context)
      case 'handshakeFailed':
        return this.#report(
          message.peer,
          'failed_authentication',
          `TLS handshake failed: ${message.reason}`,
        )
      case 'handshakeAbandoned':
        return this.#meter?.clientEvents?.report({
          type: 'opening',
          id: undefined,
          client: undefined,
          stage: 'tls',
          isClosed: true,
        })
      case 'serve':
        return this.#serve(context)
      case 'startupTimeoutDue':
        return this.#closeWaiting()
      case 'admissionDue':
        return this.#admit(context)
      case 'settingsChanged':
        for (const { ref } of this.#quotas.surplus()) if (ref !== undefined) context.stop(ref)
        return this.#admit(context)
      case 'stopListening':
        return this.#stopListening()
      default:
        return message satisfies never
    }
  }

  inspect(): AcceptorReport {
    return { broker: this.#props.view.brokerId, connections: this.#count }
  }

  #listen(context: Context<Own>): void {
    this.#nursery = new Nursery(context.arena)
    this.#faults = new FaultLog(context, this.#props.log)
    this.#meter = TrafficMeter.of(context)
    const accepted = context.device('accepted')
    const admissionDue = context.device('admissionDue')
    this.#admissionDue = () => void admissionDue({})
    const handshakeFailed = context.device('handshakeFailed')
    const handshakeAbandoned = context.device('handshakeAbandoned')
    const { listeners, view, opened } = this.#props
    const ports: number[] = []
    let pending = listeners.length
    for (const [at, options] of listeners.entries()) {
      const { host, port, tls, sasl } = options
      const listener = new OpenListener(options, view)
      const events: ListenerEvents = {
        listening: (address) => {
          ports[at] = address.port
          listener.address = { host, port: address.port }
          if (--pending === 0) opened({ ports })
        },
        failed: (code) => opened({ address: { host, port }, code }),
        accepted: (socket) => void (accepted({ socket, listener }) || socket.destroy()),
        refused: (peer, reason) => void handshakeFailed({ peer, reason }),
        abandoned: () => void handshakeAbandoned({}),
      }
      this.#listeners.push(
        context.doors.sockets.listen({ host, port, ...(tls && { tls }) }, events),
      )
      const keys = sasl?.jwt && context.doors.tokens?.watchKeys(sasl.jwt)
      if (keys !== undefined) this.#listeners.push(keys)
    }
  }

  get #count(): number {
    return this.#quotas.count + this.#waiting.length
  }

  #accept({ socket, listener }: Accepted, context: Context<Own>): void {
    if (this.#nursery === undefined) return socket.destroy()
    const isFull = this.#isServing && this.#waiting.length >= BACKLOG_MAX
    if (isFull || this.#count >= CONNECTIONS_MAX)
      return this.#refuse(socket, `${this.#count} connections are open`)
    context.count('connections.accepted')
    this.#waiting.push({ socket, listener })
    if (this.#isServing) return this.#admit(context)
    if (this.#waiting.length === 1) {
      context.startTimer('startup', STARTUP_TIMEOUT_MS, { type: 'startupTimeoutDue' })
    }
  }

  #closeWaiting(): void {
    for (const { socket } of this.#waiting.splice(0)) socket.destroy()
  }

  #serve(context: Context<Own>): void {
    this.#isServing = true
    context.cancelTimer('startup')
    this.#admit(context)
  }

  /** Admits waiting clients in order, as far as the settings allow. */
  #admit(context: Context<Own>): void {
    while (this.#isServing && this.#waiting.length > 0) {
      const waitMs = this.#quotas.waitMs(context.now)
      if (waitMs === Number.POSITIVE_INFINITY) return
      if (waitMs > 0) return context.startTimer('admission', waitMs, { type: 'admissionDue' })
      const { socket, listener } = this.#waiting.shift() as Accepted
      const refusal = this.#quotas.refusalOf(socket.remote.host, context.now)
      if (refusal === undefined) this.#connect(socket, listener, context)
      else this.#refuse(socket, refusal)
    }
  }

  #connect(socket: Socket, listener: OpenListener, context: Context<Own>): void {
    const { view, protocol } = listener
    const identity = listener.identityOf(socket.remote)
    if ('refusal' in identity) {
      this.#report(socket.remote, 'failed_authentication', identity.refusal)
      return socket.destroy()
    }
    const id = this.#nextId++
    const idleness = new Idleness()
    const connection: OpenConnection = { id, host: socket.remote.host, idleness, ref: undefined }
    this.#quotas.add(connection)
    this.#scratch ??= new Uint8Array(SCRATCH_BYTES)
    const props: ConnectionProps = {
      socket,
      id,
      view,
      listenerAddress: listener.address,
      security: { protocol, identity, sasl: listener.newSasl() },
      scratch: this.#scratch,
      nursery: this.#nursery as Nursery,
      handlerOf: handlersFor(view.kafkaVersion),
      faults: this.#faults as FaultLog,
      idleness,
      ended: () => {
        this.#quotas.remove(connection)
        if (this.#waiting.length > 0) this.#admissionDue?.()
      },
    }
    connection.ref = context.spawn(connectionKind, props, { name: `connection-${id}` })
  }

  #refuse(socket: Socket, reason: string): void {
    this.#report(socket.remote, 'too_many_connections', reason)
    socket.destroy()
  }

  #report({ host, port }: Address, kind: ConnectionFault, message: string): void {
    new ClientFaults(this.#faults as FaultLog, `${host}:${port}`).found(kind, message)
    this.#meter?.clientEvents?.reportCut(null, kind, message)
  }

  #stopListening(): void {
    for (const listener of this.#listeners.splice(0)) listener.close()
  }

  #leave(): void {
    this.#stopListening()
    this.#closeWaiting()
    this.#nursery?.close()
  }
}

export const connectionKind: ActorKind<ConnectionProtocol, ConnectionProps> = actorKind<
  ConnectionProtocol,
  ConnectionProps
>({
  name: 'connection',
  create: (props: ConnectionProps) => new ConnectionActor(props),
  // A connection that failed has lost its place in the stream: only the client can start over.
  supervision: { onFailure: 'stop' },
  mailbox: { capacity: 4096 },
})

export const acceptorKind: ActorKind<AcceptorProtocol, AcceptorProps> = actorKind<
  AcceptorProtocol,
  AcceptorProps
>({
  name: 'acceptor',
  create: (props: AcceptorProps) => new AcceptorActor(props),
  supervision: { onFailure: 'escalate' },
})
