// Reads from a TLS socket without an allocation for each record of 16 KiB. Those allocations count as external memory,
// and under load keep the garbage collector marking the whole heap. Node's `onread` option avoids them, but a server's
// sockets cannot be given it, so the fields that it sets are set here.
import type { Socket as NetSocket } from 'node:net'

const RECORD_BYTES = 16 * 1024

/** Shared by the sockets of this thread: OpenSSL's plaintext stays there only during one callback. */
let record: Uint8Array | undefined

/**
 * Passes on all plaintext, including what the stream holds already; a chunk is valid only during its call. Where Node
 * has other internals, 'data' events do it.
 */
export function readTls(socket: NetSocket, received: (chunk: Uint8Array) => void): void {
  socket.on('data', received)
  const symbols = Object.getOwnPropertySymbols(socket)
  const [buffer, callback] = ['kBuffer', 'kBufferCb'].map((name) =>
    symbols.find(({ description }) => description === name),
  )
  const handle: { useUserBuffer?: (bytes: Uint8Array) => void } | null = Reflect.get(
    socket,
    '_handle',
  )
  if (buffer === undefined || callback === undefined || handle?.useUserBuffer === undefined) return
  const change = (): void => {
    // Later bytes must not overtake those in the stream's buffer.
    if (socket.readableLength > 0) return void socket.once('data', () => queueMicrotask(change))
    if (socket.destroyed) return
    record ??= new Uint8Array(RECORD_BYTES)
    const bytes = record
    Reflect.set(socket, buffer, bytes)
    Reflect.set(socket, callback, (length: number): boolean => {
      received(length === bytes.length ? bytes : bytes.subarray(0, length))
      return !socket.isPaused()
    })
    handle.useUserBuffer?.(bytes)
  }
  change()
}
