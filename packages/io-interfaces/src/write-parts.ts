// Sends file regions through any socket: one that cannot send them itself gets copies.
import type { Socket, SocketPart } from './sockets.ts'

/** Writes bytes and regions in order. */
export function writeParts(socket: Socket, parts: readonly SocketPart[]): void {
  if (parts.every((part) => part instanceof Uint8Array)) socket.write(parts)
  else if (socket.writeRegions === undefined) writeCopies(socket, parts)
  else socket.writeRegions(parts)
}

/** Reads the regions now, and writes their bytes. */
export function writeCopies(socket: Socket, parts: readonly SocketPart[]): void {
  const copies: Uint8Array[] = []
  for (const part of parts) {
    const copy = part instanceof Uint8Array ? part : new Uint8Array(part.length)
    if (!(part instanceof Uint8Array) && !part.read(copy, 0)) return socket.destroy()
    copies.push(copy)
  }
  socket.write(copies)
}
