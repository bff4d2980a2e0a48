// Listens on one broker's address and spawns a connection for every socket. Lives on the broker's thread, spawned by
// the node. The port must be known before the broker registers, so clients that connect earlier have to wait.
import type { Address, Listener, Socket } from '@actorlog/ports'
import {
  type Actor,
  type ActorKind,
  actorKind,
  type Context,
  type MessageOf,
  type Signal,
} from '@actorlog/runtime'
import type { LogLine } from '@actorlog/telemetry'
import { handlerOf } from '../api/index.ts'
import type { BrokerView } from '../view/broker-view.ts'
import { ClientFaults, FaultLog } from './client-faults.ts'
import { ConnectionActor, type ConnectionProps, type ConnectionProtocol } from './connection.ts'
import { ConnectionQuotas, type OpenConnection } from './connection-quotas.ts'
import { Idleness } from './idleness.ts'
import { SCRATCH_BYTES } from './intake.ts'
import { Nursery } from './nursery.ts'

/** A fixed limit on the connections of one broker, whatever its settings say; further ones are closed immediately. */
const CONNECTIONS_MAX = 10_000
/**
 * Clients that wait until the settings admit them; further ones are closed immediately. By default, Kafka leaves as
 * many to the kernel (`socket.listen.backlog.size`).
 */
const BACKLOG_MAX = 50
/** How long a client waits for a broker that is starting; then it should try another one. Kafka refuses immediately. */
const STARTUP_TIMEOUT_MS = 2_000

/** What the node gives its acceptor. */
export interface AcceptorProps {
  readonly address: Address
  readonly view: BrokerView
  /** Called once, when the listener is up or has failed (with a system code such as EADDRINUSE). */
  readonly opened: (result: Address | { readonly code: string }) => void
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
  accepted(message: { readonly socket: Socket }): void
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
  #listener: Listener | undefined
  #nextId = 1
  /** Clients are served. */
  #isServing = false
  /** Accepted but not started: their requests stay in the kernel's buffers. */
  #waiting: Socket[] = []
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
        return this.#accept(message.socket, context)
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
        return this.#listener?.close()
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
    const accepted = context.device('accepted')
    const admissionDue = context.device('admissionDue')
    this.#admissionDue = () => void admissionDue({})
    this.#listener = context.doors.sockets.listen(this.#props.address, {
      listening: (address) => this.#props.opened(address),
      failed: (code) => this.#props.opened({ code }),
      accepted: (socket) => void (accepted({ socket }) || socket.destroy()),
    })
  }

  get #count(): number {
    return this.#quotas.count + this.#waiting.length
  }

  #accept(socket: Socket, context: Context<Own>): void {
    if (this.#nursery === undefined) return socket.destroy()
    const isFull = this.#isServing && this.#waiting.length >= BACKLOG_MAX
    if (isFull || this.#count >= CONNECTIONS_MAX) return this.#refuse(socket, this.#count)
    context.count('connections.accepted')
    this.#waiting.push(socket)
    if (this.#isServing) return this.#admit(context)
    if (this.#waiting.length === 1) {
      context.startTimer('startup', STARTUP_TIMEOUT_MS, { type: 'startupTimeoutDue' })
    }
  }

  #closeWaiting(): void {
    for (const socket of this.#waiting.splice(0)) socket.destroy()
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
      const socket = this.#waiting.shift() as Socket
      const { host } = socket.remote
      if (this.#quotas.allows(host, context.now)) this.#connect(socket, context)
      else this.#refuse(socket, this.#quotas.countOf(host))
    }
  }

  #connect(socket: Socket, context: Context<Own>): void {
    const { view } = this.#props
    const id = this.#nextId++
    const idleness = new Idleness()
    const connection: OpenConnection = { id, host: socket.remote.host, idleness, ref: undefined }
    this.#quotas.add(connection)
    this.#scratch ??= new Uint8Array(SCRATCH_BYTES)
    const props: ConnectionProps = {
      socket,
      id,
      view,
      scratch: this.#scratch,
      nursery: this.#nursery as Nursery,
      handlerOf,
      faults: this.#faults as FaultLog,
      idleness,
      ended: () => {
        this.#quotas.remove(connection)
        if (this.#waiting.length > 0) this.#admissionDue?.()
      },
    }
    connection.ref = context.spawn(connectionKind, props, { name: `connection-${id}` })
  }

  #refuse(socket: Socket, count: number): void {
    const { host, port } = socket.remote
    const faults = new ClientFaults(this.#faults as FaultLog, `${host}:${port}`)
    faults.found('too_many_connections', `${count} connections are open`)
    socket.destroy()
  }

  #leave(): void {
    this.#listener?.close()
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
