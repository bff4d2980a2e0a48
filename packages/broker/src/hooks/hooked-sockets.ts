// A broker's sockets with a hook for each connection that it accepts. The kernel has completed the handshake by then,
// so a refused client sees its connection closed, and a stalled one sees it silent.
import type {
  Address,
  ConnectEvents,
  Listener,
  ListenerEvents,
  Socket,
  Sockets,
} from '@actorlog/io-interfaces'
import { HookedSocket } from './hooked-socket.ts'
import { FLAGS, type HookContext, LAST_CONNECTION } from './protocol.ts'

/** The most connections that wait to be accepted, as in a listener's backlog. */
const STALLED_MAX = 1024

/** Wraps the sockets of one life of a broker. */
export class HookedSockets implements Sockets {
  readonly #sockets: Sockets
  readonly #context: HookContext
  readonly #open = new Map<number, HookedSocket>()
  readonly #stalled = new Map<Socket, ListenerEvents>()

  constructor(sockets: Sockets, context: HookContext) {
    this.#sockets = sockets
    this.#context = context
  }

  listen(at: Address, events: ListenerEvents): Listener {
    return this.#sockets.listen(at, {
      listening: (address) => events.listening(address),
      failed: (code) => events.failed(code),
      refused: (peer, reason) => events.refused?.(peer, reason),
      abandoned: () => events.abandoned?.(),
      accepted: (socket) => this.#attempt(socket, events),
    })
  }

  connect(to: Address, events: ConnectEvents): void {
    this.#sockets.connect(to, events)
  }

  /** Asks again about all that is being held. */
  release(): void {
    const stalled = [...this.#stalled]
    this.#stalled.clear()
    for (const [socket, events] of stalled) this.#attempt(socket, events)
    for (const socket of this.#open.values()) socket.release()
  }

  report(): void {
    if (this.#open.size > 0) this.#context.ask('opened', [...this.#open.keys()])
  }

  reset(connection: number): void {
    this.#open.get(connection)?.destroy()
  }

  #attempt(socket: Socket, events: ListenerEvents): void {
    const { flags, ask, later } = this.#context
    const fate = flags[FLAGS.attempts] === 0 ? undefined : ask('attempt', undefined)
    if (fate === undefined) this.#accept(socket, events)
    else if (fate.type === 'delay') later(fate.ms, () => this.#accept(socket, events), fate.fault)
    else if (fate.type === 'refuse' || this.#stalled.size >= STALLED_MAX) socket.destroy()
    else {
      this.#stalled.set(socket, events)
      later(fate.ms, () => this.#stalled.delete(socket) && socket.destroy())
    }
  }

  #accept(socket: Socket, events: ListenerEvents): void {
    const { flags, ask } = this.#context
    const connection = Atomics.add(flags, LAST_CONNECTION, 1) + 1
    const hooked = new HookedSocket(socket, this.#context, connection, () => {
      if (this.#open.delete(connection) && flags[FLAGS.connections] !== 0) ask('closed', connection)
    })
    this.#open.set(connection, hooked)
    if (flags[FLAGS.connections] !== 0) ask('opened', [connection])
    events.accepted(hooked)
  }
}
