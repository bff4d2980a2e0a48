// A broker's sockets that take file regions, and read each only after a random delay, as a socket does that is full.
import type {
  FileRegion,
  Peer,
  Random,
  Receiver,
  Socket,
  SocketEvents,
  SocketPart,
  Sockets,
} from '@actorlog/io-interfaces'

const DELAY_US_MAX = 500
/** One region in this many waits long enough for much to happen to its log. */
const SLOW_ONE_OF = 50
const SLOW_US_MAX = 100_000

/** What the sockets of one life of a broker need. */
export interface RegionSide {
  readonly random: Random
  /** Runs `event` after that time, but only while the broker is alive and running. */
  later(us: number, event: () => void): void
  /** A region has been read, and is about to be released. */
  sent(region: FileRegion, bytes: Uint8Array): void
}

/** Wraps the connections that `sockets` accepts or makes. */
export function regionSockets(sockets: Sockets, side: RegionSide): Sockets {
  return {
    listen: (at, events) =>
      sockets.listen(at, {
        ...events,
        accepted: (socket) => events.accepted(new RegionSocket(socket, side)),
      }),
    connect: (to, events) =>
      sockets.connect(to, {
        failed: (code) => events.failed(code),
        connected: (socket) => events.connected(new RegionSocket(socket, side)),
      }),
  }
}

class RegionSocket implements Socket {
  /** Simulated records are small, and all of them should take this path. */
  readonly regionBytesMin = 1
  readonly #socket: Socket
  readonly #side: RegionSide
  /** Writes that wait, each whole: the sockets below split frames only within one. */
  readonly #writes: (readonly SocketPart[])[] = []
  #waitingBytes = 0
  #events: SocketEvents | undefined
  #isEnding = false

  constructor(socket: Socket, side: RegionSide) {
    this.#socket = socket
    this.#side = side
  }

  get remote(): Peer {
    return this.#socket.remote
  }

  get pendingBytes(): number {
    return this.#waitingBytes + this.#socket.pendingBytes
  }

  get hasMetFault(): boolean {
    return this.#socket.hasMetFault === true
  }

  start(receiver: Receiver, events: SocketEvents): void {
    this.#events = events
    this.#socket.start(receiver, {
      drained: () => this.#drained(),
      ended: () => (events.ended === undefined ? this.end() : events.ended()),
      closed: (code) => {
        this.#discard()
        events.closed(code)
      },
    })
  }

  write(parts: readonly Uint8Array[]): void {
    if (this.#writes.length === 0) this.#socket.write(parts)
    else this.writeRegions(parts)
  }

  writeRegions(parts: readonly SocketPart[]): void {
    if (this.#isEnding) return
    for (const { length } of parts) this.#waitingBytes += length
    if (this.#writes.push(parts) > 1) return
    const { random, later } = this.#side
    const usMax = random.below(SLOW_ONE_OF) === 0 ? SLOW_US_MAX : DELAY_US_MAX
    later(random.below(usMax), () => this.#send())
  }

  pause(): void {
    this.#socket.pause()
  }

  resume(): void {
    this.#socket.resume()
  }

  end(): void {
    this.#isEnding = true
    if (this.#writes.length === 0) this.#socket.end()
  }

  destroy(): void {
    this.#discard()
    this.#socket.destroy()
  }

  #send(): void {
    if (this.#writes.length === 0) return
    const copies: Uint8Array[] = []
    for (const part of this.#writes.flat()) {
      const copy = part instanceof Uint8Array ? part : this.#read(part)
      if (copy === undefined) return this.destroy()
      copies.push(copy)
    }
    this.#writes.length = 0
    this.#waitingBytes = 0
    this.#socket.write(copies)
    if (this.#isEnding) this.#socket.end()
    this.#drained()
  }

  #read(region: FileRegion): Uint8Array | undefined {
    const bytes = new Uint8Array(region.length)
    if (!region.read(bytes, 0)) return undefined
    this.#side.sent(region, bytes)
    return bytes
  }

  #drained(): void {
    if (this.pendingBytes === 0) this.#events?.drained()
  }

  #discard(): void {
    this.#isEnding = true
    this.#writes.length = 0
    this.#waitingBytes = 0
  }
}
