// The sockets of a simulated process: each of their events is a turn of that process.
import type { ClientDoors } from '@actorlog/client'
import type { Receiver, Socket, SocketEvents } from '@actorlog/io-interfaces'

type InTurn = (work: () => void) => void

/** Shared by all sockets: what arrives is copied at once. */
const memory = new Uint8Array(65_536)

/** Wraps the simulated network's sockets. */
export function socketsInTurns(
  sockets: ClientDoors['sockets'],
  inTurn: InTurn,
): ClientDoors['sockets'] {
  return {
    connect: (to, events) =>
      sockets.connect(to, {
        failed: (code) => inTurn(() => events.failed(code)),
        connected: (socket) => inTurn(() => events.connected(socketInTurns(socket, inTurn))),
      }),
  }
}

function socketInTurns(socket: Socket, inTurn: InTurn): Socket {
  let isDestroyed = false
  const start = (receiver: Receiver, events: SocketEvents): void => {
    const pass = (bytes: Uint8Array): void => {
      for (let at = 0; at < bytes.length && !isDestroyed;) {
        const buffer = receiver.buffer()
        const part = bytes.subarray(at, at + buffer.length)
        buffer.set(part)
        at += part.length
        receiver.received(part.length)
      }
    }
    const received = (length: number): void => {
      const bytes = memory.slice(0, length)
      inTurn(() => pass(bytes))
    }
    socket.start(
      { buffer: () => memory, received },
      {
        drained: () => inTurn(() => events.drained()),
        closed: (code) => inTurn(() => events.closed(code)),
      },
    )
  }
  return {
    remote: socket.remote,
    get pendingBytes() {
      return socket.pendingBytes
    },
    start,
    write: (parts) => socket.write(parts),
    pause: () => socket.pause(),
    resume: () => socket.resume(),
    end: () => socket.end(),
    destroy() {
      isDestroyed = true
      socket.destroy()
    },
  }
}
