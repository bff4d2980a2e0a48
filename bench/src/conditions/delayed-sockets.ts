// A long link with unlimited bandwidth. The simulator's own delay would limit a connection to its window of 256 KiB,
// which would hide how much a client keeps in flight.
import type { ClientDoors } from '@actorlog/client'
import type { Address, Socket } from '@actorlog/ports'

type Later = (event: () => void) => void

/** Delays each way by `delayMsTo` of the address. A connection opens after a round trip. */
export function delayedSockets(
  { sockets, timer }: ClientDoors,
  delayMsTo: (address: Address) => number,
): ClientDoors['sockets'] {
  /** Keeps the order of its events. */
  const lineOf = (ms: number): Later => {
    const events: (() => void)[] = []
    return (event) => {
      events.push(event)
      timer(ms, () => events.shift()?.())
    }
  }
  return {
    connect(to, events) {
      const ms = delayMsTo(to)
      if (ms === 0) return sockets.connect(to, events)
      const [there, back] = [lineOf(ms), lineOf(ms)]
      there(() =>
        sockets.connect(to, {
          failed: (code) => back(() => events.failed(code)),
          connected(socket) {
            const delayed = delayedSocket(socket, there, back)
            back(() => events.connected(delayed))
          },
        }),
      )
    },
  }
}

function delayedSocket(socket: Socket, there: Later, back: Later): Socket {
  const memory = new Uint8Array(65_536)
  let started: Parameters<Socket['start']> | undefined
  let [isClosedHere, isClosedThere] = [false, false]
  const pass = (bytes: Uint8Array): void => {
    for (let at = 0; at < bytes.length && started !== undefined && !isClosedHere; ) {
      const buffer = started[0].buffer()
      const part = bytes.subarray(at, at + buffer.length)
      buffer.set(part)
      at += part.length
      started[0].received(part.length)
    }
  }
  const close = (code?: string): void => {
    if (isClosedHere) return
    isClosedHere = true
    started?.[1].closed(code)
  }
  socket.start(
    {
      buffer: () => memory,
      received(length) {
        const bytes = memory.slice(0, length)
        back(() => pass(bytes))
      },
    },
    {
      drained() {},
      closed(code) {
        isClosedThere = true
        back(() => close(code))
      },
    },
  )
  return {
    remote: socket.remote,
    pendingBytes: 0,
    start(...both) {
      started = both
    },
    write(parts) {
      const bytes = Buffer.concat(parts)
      there(() => isClosedThere || socket.write([bytes]))
    },
    pause: () => socket.pause(),
    resume: () => socket.resume(),
    end: () => there(() => socket.end()),
    destroy() {
      there(() => socket.destroy())
      queueMicrotask(close)
    },
  }
}
