// A broker's socket whose bytes pass the tap, which may hold them back.
import type { Socket } from '@actorlog/io-interfaces'
import type { HoldEnd } from './gate.ts'
import type { TappedConnection } from './wire-tap.ts'

/** Beyond it a held connection is not read. */
const HELD_BYTES_MAX = 1024 * 1024

/** What has become of a connection. */
export interface ConnectionState {
  closedBy?: 'client' | 'broker'
  /** The broker does not read it at the moment. */
  isPaused?: boolean
  /** How many requests the client has sent on it. */
  requests: number
}

/** The same socket, observed. */
export function tapped(socket: Socket, connection: TappedConnection): Socket {
  /** What is held then is lost. */
  let isClosed = false
  const { state } = connection
  const setPaused = (isPaused: boolean): void => {
    state.isPaused = isPaused
    if (isPaused) socket.pause()
    else socket.resume()
  }
  /** The responses that are held back. A client has only so many requests in flight. */
  let unsent: Uint8Array[] | undefined
  const send = (): void => {
    if (unsent && state.closedBy === undefined) socket.write(unsent)
    unsent = undefined
  }
  return {
    remote: socket.remote,
    get pendingBytes() {
      return socket.pendingBytes
    },
    start: (receiver, events) => {
      let memory: Uint8Array = new Uint8Array(0)
      const buffer = (): Uint8Array => {
        memory = receiver.buffer()
        return memory
      }
      let held: Uint8Array[] | undefined
      let heldBytes = 0
      const pass = (length: number): void => {
        if (connection.request(memory.subarray(0, length))) receiver.received(length)
      }
      const ended = (how: HoldEnd): void => {
        if (how === 'drop' || isClosed) connection.dropped(held ?? [])
        if (how === 'drop') {
          connection.closed('broker')
          return socket.destroy()
        }
        for (const chunk of held ?? []) {
          for (let at = 0; at < chunk.length && !isClosed;) {
            const part = chunk.subarray(at, at + buffer().length)
            memory.set(part)
            at += part.length
            pass(part.length)
          }
        }
        if (heldBytes > HELD_BYTES_MAX && !isClosed) setPaused(false)
        held = undefined
        heldBytes = 0
      }
      const received = (length: number): void => {
        const bytes = memory.subarray(0, length)
        if (held === undefined && !connection.isHeld(bytes, ended)) return pass(length)
        held ??= []
        held.push(Uint8Array.from(bytes))
        heldBytes += length
        if (heldBytes > HELD_BYTES_MAX) setPaused(true)
      }
      socket.start(
        { buffer, received },
        {
          drained: () => events.drained(),
          ended: () => {
            isClosed = true
            connection.closed('client')
            if (events.ended === undefined) socket.end()
            else events.ended()
          },
          closed: (code) => {
            isClosed = true
            connection.closed('client')
            events.closed(code)
          },
        },
      )
    },
    write: (parts) => {
      for (const part of parts) connection.response(part)
      if (unsent === undefined && !connection.isResponseHeld(send)) return socket.write(parts)
      unsent ??= []
      for (const part of parts) unsent.push(Uint8Array.from(part))
    },
    pause: () => setPaused(true),
    resume: () => setPaused(false),
    end: () => {
      connection.closed('broker')
      socket.end()
    },
    destroy: () => {
      connection.closed('broker')
      isClosed = true
      socket.destroy()
    },
  }
}
