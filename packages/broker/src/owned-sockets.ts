// The sockets of one broker that shares its thread with others: when the broker dies, its listener and connections are
// closed, as happens when a thread ends.
import {
  type Address,
  type ConnectEvents,
  type Listener,
  type ListenerEvents,
  type Socket,
  type Sockets,
  writeParts,
} from '@actorlog/io-interfaces'

/** A Sockets door that tracks what was opened through it. */
export class OwnedSockets implements Sockets {
  readonly #sockets: Sockets
  readonly #takesRegions: boolean
  readonly #listeners = new Set<Listener>()
  readonly #open = new Set<Socket>()

  constructor(sockets: Sockets, { takesRegions = true }: { readonly takesRegions?: boolean } = {}) {
    this.#takesRegions = takesRegions
    this.#sockets = sockets
  }

  listen(at: Address, events: ListenerEvents): Listener {
    const listener = this.#sockets.listen(at, {
      listening: (address) => events.listening(address),
      failed: (code) => events.failed(code),
      refused: (peer, reason) => events.refused?.(peer, reason),
      abandoned: () => events.abandoned?.(),
      accepted: (socket) => events.accepted(this.#own(socket)),
    })
    this.#listeners.add(listener)
    return {
      close: () => {
        this.#listeners.delete(listener)
        listener.close()
      },
    }
  }

  connect(to: Address, events: ConnectEvents): void {
    this.#sockets.connect(to, {
      connected: (socket) => events.connected(this.#own(socket)),
      failed: (code) => events.failed(code),
    })
  }

  /** The broker has died: closes its listeners and connections. */
  cut(): void {
    for (const listener of this.#listeners) listener.close()
    this.#listeners.clear()
    for (const socket of this.#open) socket.destroy()
    this.#open.clear()
  }

  #own(socket: Socket): Socket {
    this.#open.add(socket)
    return {
      remote: socket.remote,
      get pendingBytes() {
        return socket.pendingBytes
      },
      start: (receiver, events) =>
        socket.start(receiver, {
          drained: () => events.drained(),
          ...(events.ended && { ended: () => events.ended?.() }),
          closed: (code) => {
            this.#open.delete(socket)
            events.closed(code)
          },
        }),
      write: (parts) => socket.write(parts),
      writeRegions: (parts) => writeParts(socket, parts),
      regionBytesMin: this.#takesRegions ? socket.regionBytesMin : undefined,
      pause: () => socket.pause(),
      resume: () => socket.resume(),
      end: () => socket.end(),
      destroy: () => {
        // A socket that was never started does not report its end.
        this.#open.delete(socket)
        socket.destroy()
      },
    }
  }
}
