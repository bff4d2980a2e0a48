// Sends file regions through a socket of Node, in order with ordinary writes. `sendfile` runs only while Node has
// nothing queued. Node cannot be asked when a full socket has room again, so it is given a copy of the next few bytes,
// and reports when it has written them.
import type { Socket as NetSocket } from 'node:net'
import type { FileRegion, SocketPart } from '@actorlog/io-interfaces'
import { systemCalls } from './system-calls.ts'

/** The copy doubles for as long as `sendfile` takes nothing, as when the region is no longer in its file. */
const COPY_BYTES_MIN = 4 * 1024
const COPY_BYTES_MAX = 1024 * 1024

/** The parts that one socket has not passed to Node or to the system yet. */
export class RegionWriter {
  readonly #socket: NetSocket
  readonly #written: () => void
  #parts: SocketPart[] = []
  /** The first part that is not wholly sent, and how much of it is. */
  #next = 0
  #sentBytes = 0
  #pendingBytes = 0
  #copyBytes = COPY_BYTES_MIN
  #isCorked = false

  /** `written` is the callback of every write to `socket`, and must call `flush`. */
  constructor(socket: NetSocket, written: () => void) {
    this.#socket = socket
    this.#written = written
    // Where BBR is the system's default, a timer sends each burst even to this machine, which halves the rate.
    const calls = systemCalls()
    if (typeof calls !== 'string' && socket.remoteAddress === socket.localAddress)
      calls.stopPacing(descriptorOf(socket))
  }

  get pendingBytes(): number {
    return this.#socket.destroyed ? 0 : this.#pendingBytes
  }

  add(parts: readonly SocketPart[]): void {
    for (const part of parts) {
      if (part.length > 0) this.#parts.push(part)
      this.#pendingBytes += part.length
    }
    this.flush()
  }

  /** Sends until the socket is full. */
  flush(): void {
    if (!this.#canSend) return
    // Otherwise each header between two regions would be a packet of its own.
    this.#cork(true)
    while (this.#canSend) {
      const part = this.#parts[this.#next] as SocketPart
      const count = part instanceof Uint8Array ? this.#write(part) : this.#send(part)
      this.#pendingBytes -= count
      this.#sentBytes += count
      if (this.#sentBytes < part.length) continue
      this.#sentBytes = 0
      this.#next++
    }
    // A full socket stays corked, which holds back only its last partial packet.
    if (this.#pendingBytes === 0) this.#cork(false)
    this.#parts = this.#parts.slice(this.#next)
    this.#next = 0
  }

  get #canSend(): boolean {
    return this.#pendingBytes > 0 && this.#socket.writable && this.#socket.writableLength === 0
  }

  #write(bytes: Uint8Array): number {
    this.#socket.write(bytes, this.#written)
    return bytes.length
  }

  #send(region: FileRegion): number {
    const descriptor = descriptorOf(this.#socket)
    const count = descriptor < 0 ? 0 : (region.transferTo?.(descriptor, this.#sentBytes) ?? 0)
    if (count > 0) {
      this.#copyBytes = COPY_BYTES_MIN
      return count
    }
    const copy = Buffer.allocUnsafeSlow(Math.min(this.#copyBytes, region.length - this.#sentBytes))
    this.#copyBytes = Math.min(2 * this.#copyBytes, COPY_BYTES_MAX)
    if (region.read(copy, this.#sentBytes)) return this.#write(copy)
    this.#socket.destroy()
    return 0
  }

  #cork(isCorked: boolean): void {
    if (isCorked === this.#isCorked) return
    this.#isCorked = isCorked
    const calls = systemCalls()
    const descriptor = descriptorOf(this.#socket)
    if (typeof calls !== 'string' && descriptor >= 0) calls.cork(descriptor, isCorked)
  }
}

/** Negative once the socket is closed. Never kept: the number then belongs to the next file or socket. */
export function descriptorOf(socket: NetSocket): number {
  return Reflect.get(socket, '_handle')?.fd ?? -1
}
