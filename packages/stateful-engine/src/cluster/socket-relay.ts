// Sockets of the main thread, used from any thread: how workers reach a cluster that has no port. The relay has no
// back-pressure of its own, as the client bounds its requests in flight and their responses.
import type {
  Address,
  ConnectEvents,
  Receiver,
  Socket,
  SocketEvents,
  Sockets,
} from '@actorlog/io-interfaces'
import type { Thread } from '@actorlog/runtime/actors'

export const MAIN = 0
const READ_BYTES = 256 * 1024

/** The main thread's end: opens sockets for the other threads, and closes those of a thread that dies. */
export function serveSockets(main: Thread, sockets: Pick<Sockets, 'connect'>): void {
  // The sockets of each thread's current start, by the id that the thread gave them.
  const threads = new Map<number, Map<number, Socket>>()
  const buffer = new Uint8Array(READ_BYTES)
  const drop = (thread: number): void => {
    const open = threads.get(thread)
    threads.delete(thread)
    for (const socket of open?.values() ?? []) socket.destroy()
  }
  main.serve('socket.connect', (from, id: number, address: Address) => {
    const open = threads.get(from) ?? new Map<number, Socket>()
    threads.set(from, open)
    const tell = (name: string, ...args: unknown[]): void => {
      if (threads.get(from) === open) main.notify(from, name, id, ...args)
    }
    sockets.connect(address, {
      failed: (code) => tell('socket.closed', code),
      connected: (socket) => {
        if (threads.get(from) !== open) return socket.destroy()
        open.set(id, socket)
        tell('socket.connected')
        const received = (length: number): void => tell('socket.data', buffer.subarray(0, length))
        const closed = (code?: string): void => {
          open.delete(id)
          tell('socket.closed', code)
        }
        socket.start({ buffer: () => buffer, received }, { drained: () => {}, closed })
      },
    })
  })
  main.serve('socket.write', (from, id: number, parts: Uint8Array[]) =>
    threads.get(from)?.get(id)?.write(parts),
  )
  main.serve('socket.control', (from, id: number, method: Control) =>
    threads.get(from)?.get(id)?.[method](),
  )
  main.onThreadDied(drop)
  main.onClose(async () => {
    for (const thread of [...threads.keys()]) drop(thread)
  })
}

type Control = 'pause' | 'resume' | 'end' | 'destroy'

/** The other end, as a client's door to the network. */
export class RelayedSockets implements Pick<Sockets, 'connect'> {
  readonly #thread: Thread
  readonly #sockets = new Map<number, RelayedSocket>()
  #lastId = 0

  constructor(thread: Thread) {
    this.#thread = thread
    thread.serve('socket.connected', (_, id: number) => this.#sockets.get(id)?.connected())
    thread.serve('socket.data', (_, id: number, bytes: Uint8Array) =>
      this.#sockets.get(id)?.received(bytes),
    )
    thread.serve('socket.closed', (_, id: number, code?: string) => {
      this.#sockets.get(id)?.closed(code)
      this.#sockets.delete(id)
    })
  }

  connect(to: Address, events: ConnectEvents): void {
    const id = ++this.#lastId
    const tell = (name: string, argument: unknown): void =>
      this.#thread.notify(MAIN, name, id, argument)
    this.#sockets.set(id, new RelayedSocket(to, events, tell))
    tell('socket.connect', { host: to.host, port: to.port })
  }
}

class RelayedSocket implements Socket {
  readonly remote: Address
  // Written bytes are copied at once.
  readonly pendingBytes = 0
  readonly #tell: (name: string, argument: unknown) => void
  #connecting: ConnectEvents | undefined
  #receiver: Receiver | undefined
  #events: SocketEvents | undefined

  constructor(
    remote: Address,
    events: ConnectEvents,
    tell: (name: string, argument: unknown) => void,
  ) {
    this.remote = remote
    this.#connecting = events
    this.#tell = tell
  }

  connected(): void {
    const events = this.#connecting
    this.#connecting = undefined
    events?.connected(this)
  }

  received(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length && this.#receiver !== undefined;) {
      const target = this.#receiver.buffer()
      const length = Math.min(target.length, bytes.length - at)
      target.set(bytes.subarray(at, at + length))
      at += length
      this.#receiver.received(length)
    }
  }

  closed(code: string | undefined): void {
    if (this.#connecting !== undefined) this.#connecting.failed(code ?? 'ECONNREFUSED')
    else this.#events?.closed(code)
  }

  start(receiver: Receiver, events: SocketEvents): void {
    this.#receiver = receiver
    this.#events = events
  }

  write(parts: readonly Uint8Array[]): void {
    this.#tell('socket.write', parts)
  }

  pause(): void {
    this.#tell('socket.control', 'pause')
  }

  resume(): void {
    this.#tell('socket.control', 'resume')
  }

  end(): void {
    this.#tell('socket.control', 'end')
  }

  destroy(): void {
    this.#receiver = undefined
    this.#tell('socket.control', 'destroy')
  }
}
