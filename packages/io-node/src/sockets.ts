// TCP through Node's sockets. The kernel writes received bytes directly into the receiver's memory. Node supports that
// (`onread`) only for sockets that a program constructs itself, so an accepted or connected handle is moved to such a
// socket. Where Node does not expose the handle, 'data' events and a copy are used.

import { createServer, Socket as NetSocket, connect as netConnect, type Server } from 'node:net'
import process from 'node:process'
import { assert } from '@actorlog/assert'
import {
  type Address,
  type ConnectEvents,
  type ListenAddress,
  type Listener,
  type ListenerEvents,
  type Peer,
  type Receiver,
  type Socket,
  type SocketEvents,
  type SocketPart,
  type Sockets,
  writeCopies,
} from '@actorlog/io-interfaces'
import { lookupOptions } from './localhost.ts'
import { expectNoListener } from './port-probe.ts'
import { readTarget } from './read-target.ts'
import { descriptorOf, RegionWriter } from './region-writer.ts'
import { readTls } from './tls-reads.ts'
import { tlsServer } from './tls-server.ts'

/** The most connections waiting to be accepted. Kafka's default is 50; here 1,000 clients may connect at once. */
const backlog = 1024

/** Silence before a client's first keep-alive probe. Load balancers drop connections after about four minutes of it. */
export const KEEP_ALIVE_MS = 60_000

/** Finding a region reads this much anyway. */
const REGION_BYTES_MIN = 8 * 1024

/** Bun's sockets have a `_handle` too, but another socket cannot take it over. */
const canAdopt = process.versions['bun'] === undefined

/** The errors for an address family that the machine does not have. */
const noSuchAddress = new Set(['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'EINVAL'])

/**
 * The Sockets door in Node: TCP, no delay, gathered writes. `localhost` listens on both its IPv4 and IPv6 address,
 * since clients may resolve it to either.
 */
export class NodeSockets implements Sockets {
  readonly #acceptsBelow: number
  readonly #openFiles: Int32Array
  #hasWarned = false

  /** New clients are disconnected once `acceptsBelow` descriptors are open besides the sum of `openFiles`. */
  constructor({
    acceptsBelow = Number.POSITIVE_INFINITY,
    openFiles = new Int32Array(0),
  }: { readonly acceptsBelow?: number; readonly openFiles?: Int32Array } = {}) {
    this.#openFiles = openFiles
    this.#acceptsBelow = acceptsBelow
  }

  listen(at: ListenAddress, events: ListenerEvents): Listener {
    const listen: Listen = (address, its) =>
      listenOn(address, its, (socket) => this.#admits(socket))
    return unlessAnswered(at, events, () =>
      at.host === 'localhost' ? listenOnBoth(at, events, listen) : listen(at, events),
    )
  }

  /** The system hands out the lowest free number, so a descriptor tells how many all threads together have open. */
  #admits(socket: NetSocket): boolean {
    const descriptor = descriptorOf(socket)
    const files = this.#openFiles.reduce((sum, count) => sum + count, 0)
    if (descriptor - files < this.#acceptsBelow) return true
    if (!this.#hasWarned) {
      const text = `clients are disconnected: ${descriptor} files and sockets are open. Raise ulimit -n.`
      process.emitWarning(text, { code: 'ACTORLOG_NO_DESCRIPTORS' })
    }
    this.#hasWarned = true
    return false
  }

  connect(to: Address, events: ConnectEvents): void {
    const connecting = netConnect({
      host: to.host,
      port: to.port,
      noDelay: true,
      ...lookupOptions(to.host),
    })
    connecting.setKeepAlive(true, KEEP_ALIVE_MS)
    // Nothing may be read before the socket is adopted: the bytes belong in the receiver's memory.
    connecting.pause()
    const failed = (error: Error): void => events.failed(codeOf(error))
    connecting.once('error', failed)
    connecting.once('connect', () => {
      connecting.off('error', failed)
      events.connected(adopt(connecting))
    })
  }
}

type Listen = (at: ListenAddress, events: ListenerEvents) => Listener

/** Opens the listener once it is known that no other program answers at its address. */
function unlessAnswered(at: Address, events: ListenerEvents, open: () => Listener): Listener {
  if (at.port === 0) return open()
  let listener: Listener | undefined
  let isClosed = false
  expectNoListener(at.host, at.port)
    .then(() => {
      if (!isClosed) listener = open()
    })
    .catch((error: Error) => isClosed || events.failed(codeOf(error)))
  const close = (): void => {
    isClosed = true
    listener?.close()
  }
  return { close }
}

function listenOn(
  at: ListenAddress,
  events: ListenerEvents,
  admits: (socket: NetSocket) => boolean,
): Listener {
  const secure =
    at.tls &&
    tlsServer(at.tls, {
      admits,
      refused: (peer, reason) => events.refused?.(peer, reason),
      abandoned: () => events.abandoned?.(),
      secured: (socket, tls) => events.accepted(new NodeSocket(socket, true, tls)),
    })
  // Keep-alive probes detect a peer that vanished silently; otherwise a broker closes it after its idle timeout.
  const options = { pauseOnConnect: true, noDelay: true, keepAlive: true }
  const server: Server =
    secure?.server ??
    createServer(options, (accepted) =>
      admits(accepted) ? events.accepted(adopt(accepted)) : accepted.destroy(),
    )
  // An error while listening is that of one `accept`, such as EMFILE: the listener goes on.
  server.on('error', (error) => server.listening || events.failed(codeOf(error)))
  server.listen({ host: at.host, port: at.port, backlog }, () => {
    const bound = server.address()
    assert(bound !== null && typeof bound === 'object', 'a TCP listener has an address')
    events.listening({ host: at.host, port: bound.port })
  })
  const close = (): void => {
    server.close()
    secure?.dropHandshakes()
  }
  return { close }
}

function listenOnBoth(
  { host, port, tls }: ListenAddress,
  events: ListenerEvents,
  listen: Listen,
): Listener {
  const listeners: Listener[] = []
  let isClosed = false
  const close = (): void => {
    isClosed = true
    for (const listener of listeners.splice(0)) listener.close()
  }
  const failed = (code: string): void => {
    close()
    events.failed(code)
  }
  const { accepted, refused = () => {} } = events
  const listening = (bound: Address): void => {
    if (isClosed) return
    const opened = (): void => events.listening({ host, port: bound.port })
    const second: ListenerEvents = {
      accepted,
      refused,
      listening: opened,
      failed: (code) => (noSuchAddress.has(code) ? opened() : failed(code)),
    }
    listeners.push(listen({ host: '::1', port: bound.port, tls }, second))
  }
  listeners.push(listen({ host: '127.0.0.1', port, tls }, { accepted, refused, listening, failed }))
  return { close }
}

/** The part of a socket that `onread` needs and Node's types omit. */
interface WithHandle {
  _handle: object | null
}

/** `onread` is a constructor option too, although the types list it only for `connect`. */
interface AdoptOptions {
  readonly handle: object
  readonly onread: {
    readonly buffer: () => Uint8Array
    readonly callback: (length: number) => boolean
  }
}
const AdoptingSocket = NetSocket as unknown as new (options: AdoptOptions) => NetSocket

function adopt(socket: NetSocket): NodeSocket {
  return new NodeSocket(socket)
}

/** A socket whose bytes are copied to the receiver: those of a TLS socket are not its handle's. */
export function copyingSocket(socket: NetSocket): Socket {
  return new NodeSocket(socket, true)
}

class NodeSocket implements Socket {
  readonly remote: Peer
  #socket: NetSocket
  #events: SocketEvents | undefined
  #paused = false
  #code: string | undefined
  #waiting = false
  /** Made for the first region. While it holds parts, later writes and the end wait behind them. */
  #regions: RegionWriter | undefined
  #isEnding = false
  readonly #copies: boolean

  constructor(socket: NetSocket, copies = false, tls?: Peer['tls']) {
    this.#copies = copies
    this.remote = {
      host: socket.remoteAddress ?? '',
      port: socket.remotePort ?? 0,
      ...(tls && { tls }),
    }
    this.#socket = socket
    // Without a listener, an error before `start` would be uncaught. It is reported once there is a receiver.
    socket.on('error', this.#failed)
  }

  start(receiver: Receiver, events: SocketEvents): void {
    assert(this.#events === undefined, 'a socket is started once')
    this.#events = events
    if (this.#socket.destroyed) {
      queueMicrotask(() => events.closed(this.#code))
      return
    }
    const withHandle = this.#socket as unknown as WithHandle
    const handle = withHandle._handle
    if (this.#copies || !canAdopt || handle === null || handle === undefined)
      this.#startByCopy(receiver)
    else {
      withHandle._handle = null
      this.#socket = this.#adopted(handle, receiver)
    }
    // Node would end the socket without waiting for the regions.
    this.#socket.allowHalfOpen = true
    this.#socket.on('end', () => (events.ended === undefined ? this.end() : events.ended()))
    this.#socket.on('close', () => events.closed(this.#code))
    if (!this.#paused) this.#socket.resume()
  }

  write(parts: readonly Uint8Array[]): void {
    const socket = this.#socket
    if (socket.destroyed || this.#isEnding) return
    if (this.#hasRegions()) return this.writeRegions(parts)
    if (parts.length > 1) socket.cork()
    for (let at = 0; at < parts.length - 1; at++) socket.write(parts[at] as Uint8Array)
    const last = parts[parts.length - 1]
    if (last !== undefined) socket.write(last, this.#written)
    if (parts.length > 1) socket.uncork()
    this.#waiting = socket.writableLength > 0
  }

  writeRegions(parts: readonly SocketPart[]): void {
    if (this.#socket.destroyed || this.#isEnding) return
    // Until the start, the handle belongs to another socket of Node.
    if (this.#copies || this.#events === undefined) return writeCopies(this, parts)
    this.#regions ??= new RegionWriter(this.#socket, this.#written)
    this.#regions.add(parts)
    this.#waiting = this.pendingBytes > 0
  }

  get regionBytesMin(): number | undefined {
    return this.#copies ? undefined : REGION_BYTES_MIN
  }

  get pendingBytes(): number {
    return this.#socket.writableLength + (this.#regions?.pendingBytes ?? 0)
  }

  #hasRegions(): boolean {
    return this.#regions !== undefined && this.#regions.pendingBytes > 0
  }

  pause(): void {
    this.#paused = true
    this.#socket.pause()
  }

  resume(): void {
    this.#paused = false
    if (this.#events !== undefined) this.#socket.resume()
  }

  end(): void {
    this.#isEnding = true
    if (!this.#hasRegions()) this.#socket.end()
  }

  destroy(): void {
    this.#socket.destroy()
  }

  #adopted(handle: object, receiver: Receiver): NetSocket {
    const socket = new AdoptingSocket({
      handle,
      onread: {
        buffer: () => readTarget(receiver.buffer()),
        callback: (length) => {
          receiver.received(length)
          return !this.#paused
        },
      },
    })
    socket.on('error', this.#failed)
    return socket
  }

  #startByCopy(receiver: Receiver): void {
    const received = (chunk: Uint8Array): void => {
      for (let at = 0; at < chunk.length;) {
        const target = receiver.buffer()
        const length = Math.min(target.length, chunk.length - at)
        // Into shared memory, `set` copies unaligned bytes one by one; `fill` is eight times as fast.
        Buffer.prototype.fill.call(target, at === 0 ? chunk : chunk.subarray(at), 0, length)
        receiver.received(length)
        at += length
      }
    }
    if (this.#copies) readTls(this.#socket, received)
    else this.#socket.on('data', received)
  }

  readonly #written = (): void => {
    if (this.#hasRegions()) {
      this.#regions?.flush()
      if (this.#socket.destroyed) return
      if (this.#isEnding) this.end()
    }
    if (!this.#waiting || this.pendingBytes > 0) return
    this.#waiting = false
    this.#events?.drained()
  }

  readonly #failed = (error: Error): void => {
    this.#code = codeOf(error)
  }
}

function codeOf(error: Error): string {
  return (error as NodeJS.ErrnoException).code ?? error.message
}
