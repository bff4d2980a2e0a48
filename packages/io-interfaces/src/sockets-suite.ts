// The conformance suite of the Sockets door, without a test framework: each case gets new sockets and a host to listen
// on, and calls `done` once, with the problem if there is one. The same cases run over TCP, in memory and in a
// simulation.

import type {
  Address,
  FileRegion,
  Listener,
  Receiver,
  Socket,
  SocketEvents,
  Sockets,
} from './sockets.ts'
import { writeParts } from './write-parts.ts'

/** One guarantee of the door. `run` calls `done` exactly once, with a description if there is a problem. */
export interface SocketsCase {
  readonly name: string
  run(sockets: Sockets, host: string, done: (problem?: string) => void, regionOf?: RegionOf): void
}

/** Makes a region with these bytes; by default one in memory. */
type RegionOf = (bytes: Uint8Array) => FileRegion

function inMemory(bytes: Uint8Array): FileRegion {
  return {
    length: bytes.length,
    read(target, from) {
      target.set(bytes.subarray(from, from + target.length))
      return true
    },
  }
}

/** A receiver that records its data and events. */
class Inbox implements Receiver, SocketEvents {
  readonly #memory: Uint8Array
  bytes = 0
  sum = 0
  drains = 0
  closes = 0
  code: string | undefined
  onBytes: () => void = () => {}
  onClosed: () => void = () => {}
  onDrained: () => void = () => {}

  constructor(bufferBytes = 1024) {
    this.#memory = new Uint8Array(bufferBytes)
  }

  buffer(): Uint8Array {
    return this.#memory
  }

  received(length: number): void {
    for (let at = 0; at < length; at++) this.sum = mixed(this.sum, this.#memory[at] as number)
    this.bytes += length
    this.onBytes()
  }

  drained(): void {
    this.drains += 1
    this.onDrained()
  }

  closed(code?: string): void {
    this.closes += 1
    this.code = code
    this.onClosed()
  }
}

function mixed(sum: number, byte: number): number {
  return (Math.imul(sum, 31) + byte + 1) | 0
}

function sumOf(...parts: readonly Uint8Array[]): number {
  let sum = 0
  for (const part of parts) for (const byte of part) sum = mixed(sum, byte)
  return sum
}

function pattern(length: number): Uint8Array {
  return Uint8Array.from({ length }, (_, at) => (at * 7 + (at >> 8)) & 0xff)
}

interface Pair {
  readonly near: Socket
  readonly far: Socket
  readonly listener: Listener
}

/** Connects two sockets and passes both ends on, not yet started. */
function pair(
  sockets: Sockets,
  host: string,
  done: (problem?: string) => void,
  use: (pair: Pair) => void,
): void {
  let far: Socket | undefined
  let near: Socket | undefined
  const ready = (): void => {
    if (far !== undefined && near !== undefined) use({ near, far, listener })
  }
  const listener = sockets.listen(
    { host, port: 0 },
    {
      listening: (address) =>
        sockets.connect(address, {
          connected: (socket) => {
            near = socket
            ready()
          },
          failed: (code) => done(`connect failed: ${code}`),
        }),
      accepted: (socket) => {
        far = socket
        ready()
      },
      failed: (code) => done(`listen failed: ${code}`),
    },
  )
}

function finish(pair: Pair, done: (problem?: string) => void, problem?: string): void {
  pair.listener.close()
  pair.near.destroy()
  pair.far.destroy()
  done(problem)
}

const bytesInOrder: SocketsCase = {
  name: 'bytes arrive in order, however they were cut',
  run: (sockets, host, done) =>
    pair(sockets, host, done, (ends) => {
      const sent = [pattern(3), new Uint8Array(0), pattern(5000), pattern(1)]
      const inbox = new Inbox(17)
      inbox.onBytes = () => {
        if (inbox.bytes < 5004) return
        finish(ends, done, inbox.sum === sumOf(...sent) ? undefined : 'other bytes arrived')
      }
      ends.near.start(new Inbox(), new Inbox())
      ends.far.start(inbox, inbox)
      ends.near.write(sent.slice(0, 2))
      ends.near.write(sent.slice(2))
    }),
}

const bothWays: SocketsCase = {
  name: 'both sides send at once, more than any buffer holds',
  run: (sockets, host, done) =>
    pair(sockets, host, done, (ends) => {
      const bytes = pattern(1_500_000)
      const wanted = sumOf(bytes)
      const inboxes = [new Inbox(4096), new Inbox(65_536)]
      for (const inbox of inboxes) {
        inbox.onBytes = () => {
          if (inboxes.some((each) => each.bytes < bytes.length)) return
          finish(ends, done, inboxes.every((each) => each.sum === wanted) ? undefined : 'damaged')
        }
      }
      const [near, far] = inboxes as [Inbox, Inbox]
      ends.near.start(near, near)
      ends.far.start(far, far)
      ends.near.write([bytes])
      ends.far.write([bytes])
    }),
}

const slowReader: SocketsCase = {
  name: 'a paused reader is felt by the writer, and all arrives once it reads again',
  run: (sockets, host, done) =>
    pair(sockets, host, done, (ends) => {
      // More than the send and receive buffers of TCP hold on one machine.
      const part = pattern(1024 * 1024)
      const parts = Array.from({ length: 8 }, () => part)
      const size = parts.length * part.length
      const writer = new Inbox()
      const reader = new Inbox(262_144)
      const arrived = (): void => {
        if (reader.bytes < size || writer.drains === 0) return
        finish(
          ends,
          done,
          ends.near.pendingBytes === 0 ? undefined : 'drained, but bytes are pending',
        )
      }
      reader.onBytes = arrived
      writer.onDrained = arrived
      ends.far.pause()
      ends.near.start(writer, writer)
      ends.far.start(reader, reader)
      ends.near.write(parts)
      if (ends.near.pendingBytes === 0) return finish(ends, done, 'the writer has no pending bytes')
      if (reader.bytes > 0) return finish(ends, done, 'a paused socket delivered')
      ends.far.resume()
    }),
}

const endDelivers: SocketsCase = {
  name: 'end sends what is pending, then both sides are closed, once each',
  run: (sockets, host, done) =>
    pair(sockets, host, done, (ends) => {
      const bytes = pattern(300_000)
      const near = new Inbox()
      const far = new Inbox()
      const closed = (): void => {
        if (near.closes + far.closes < 2) return
        const problem = far.sum === sumOf(bytes) ? undefined : `only ${far.bytes} bytes came`
        finish(ends, done, near.closes === 1 && far.closes === 1 ? problem : 'closed twice')
      }
      near.onClosed = closed
      far.onClosed = closed
      ends.near.start(near, near)
      ends.far.start(far, far)
      ends.near.write([bytes])
      ends.near.end()
      ends.near.write([pattern(1)])
    }),
}

const answersAfterEnd: SocketsCase = {
  name: 'a peer that half-closes still gets an answer if the receiver handles it',
  run: (sockets, host, done) =>
    pair(sockets, host, done, (ends) => {
      const near = new Inbox()
      near.onClosed = () => finish(ends, done, near.bytes === 9 ? undefined : 'no answer came')
      const answer = (): void => {
        ends.far.write([pattern(9)])
        ends.far.end()
      }
      const ended = (): void => {
        // To open a port takes a moment.
        const other = sockets.listen(
          { host, port: 0 },
          {
            listening: () => {
              other.close()
              answer()
            },
            accepted: () => {},
            failed: (code) => done(`listen failed: ${code}`),
          },
        )
      }
      ends.near.start(near, near)
      ends.far.start(new Inbox(), { drained: () => {}, closed: () => {}, ended })
      ends.near.write([pattern(1)])
      ends.near.end()
    }),
}

const destroyCuts: SocketsCase = {
  name: 'destroy closes both sides, once each',
  run: (sockets, host, done) =>
    pair(sockets, host, done, (ends) => {
      const near = new Inbox()
      const far = new Inbox()
      const closed = (): void => {
        if (near.closes + far.closes < 2) return
        finish(ends, done, near.closes === 1 && far.closes === 1 ? undefined : 'closed twice')
      }
      near.onClosed = closed
      far.onClosed = closed
      far.onBytes = () => ends.near.destroy()
      ends.near.start(near, near)
      ends.far.start(far, far)
      ends.near.write([pattern(10)])
    }),
}

const closedBeforeStart: SocketsCase = {
  name: 'a socket that closed before it was started tells so when it is started',
  run: (sockets, host, done) =>
    pair(sockets, host, done, (ends) => {
      const near = new Inbox()
      const far = new Inbox()
      far.onClosed = () => finish(ends, done)
      near.onClosed = () => ends.far.start(far, far)
      ends.near.start(near, near)
      ends.near.destroy()
    }),
}

const nobodyListens: SocketsCase = {
  name: 'a connect to a port where nobody listens fails',
  run: (sockets, host, done) => {
    const connect = (to: Address): void =>
      sockets.connect(to, {
        connected: () => done('connected to nobody'),
        failed: (code) => done(code === 'ECONNREFUSED' ? undefined : `failed with ${code}`),
      })
    // A port that was just released is most likely unused.
    const listener = sockets.listen(
      { host, port: 0 },
      {
        listening: (address) => {
          listener.close()
          connect(address)
        },
        accepted: () => done('a closed listener accepted'),
        failed: (code) => done(`listen failed: ${code}`),
      },
    )
  },
}

const takenPort: SocketsCase = {
  name: 'a taken port is refused; port 0 finds another',
  run: (sockets, host, done) => {
    const first = sockets.listen(
      { host, port: 0 },
      {
        listening: (taken) => {
          sockets.listen(taken, {
            listening: () => done('two listeners share a port'),
            accepted: () => {},
            failed: (code) => {
              if (code !== 'EADDRINUSE') return done(`failed with ${code}`)
              listenElsewhere(taken)
            },
          })
        },
        accepted: () => {},
        failed: (code) => done(`listen failed: ${code}`),
      },
    )
    const listenElsewhere = (taken: Address): void => {
      const second = sockets.listen(
        { host, port: 0 },
        {
          listening: (address) => {
            first.close()
            second.close()
            done(address.port !== taken.port && address.port > 0 ? undefined : 'the same port')
          },
          accepted: () => {},
          failed: (code) => done(`listen failed: ${code}`),
        },
      )
    }
  },
}

const listenerCloses: SocketsCase = {
  name: 'closing a listener leaves accepted sockets alone',
  run: (sockets, host, done) =>
    pair(sockets, host, done, (ends) => {
      const far = new Inbox()
      far.onBytes = () => finish(ends, done)
      ends.listener.close()
      ends.near.start(new Inbox(), new Inbox())
      ends.far.start(far, far)
      ends.near.write([pattern(8)])
    }),
}

const pauseInReceived: SocketsCase = {
  name: 'a pause from within received stops the next delivery',
  run: (sockets, host, done) =>
    pair(sockets, host, done, (ends) => {
      const far = new Inbox(100)
      let mayReceive = true
      far.onBytes = () => {
        if (!mayReceive) return finish(ends, done, 'delivered while paused')
        if (far.bytes === 1000) return finish(ends, done)
        mayReceive = false
        ends.far.pause()
        // The other side resumes this one when it receives the byte, which is later.
        ends.far.write([pattern(1)])
      }
      const near = new Inbox()
      near.onBytes = () => {
        mayReceive = true
        ends.far.resume()
      }
      ends.near.start(near, near)
      ends.far.start(far, far)
      ends.near.write([pattern(1000)])
    }),
}

const regionsInOrder: SocketsCase = {
  name: 'regions and writes arrive in order through a full socket, and the end after them',
  run: (sockets, host, done, regionOf = inMemory) =>
    pair(sockets, host, done, (ends) => {
      const [large, small, head] = [pattern(1024 * 1024 + 3), pattern(777), pattern(5)]
      const region = regionOf(large)
      const sent = [head, small, ...Array.from({ length: 8 }, () => [large, head]).flat(), small]
      const writer = new Inbox()
      const reader = new Inbox(262_144)
      reader.onClosed = () =>
        finish(ends, done, reader.sum === sumOf(...sent) ? undefined : 'other bytes arrived')
      ends.far.pause()
      ends.near.start(writer, writer)
      ends.far.start(reader, reader)
      writeParts(ends.near, [head, regionOf(small), regionOf(new Uint8Array(0))])
      for (let count = 0; count < 8; count++) {
        writeParts(ends.near, [region])
        ends.near.write([head])
      }
      writeParts(ends.near, [regionOf(small)])
      if (ends.near.pendingBytes === 0) return finish(ends, done, 'no bytes were pending')
      ends.near.end()
      writeParts(ends.near, [region])
      ends.far.resume()
    }),
}

const regionsDrain: SocketsCase = {
  name: 'drained follows the last byte of a region, which is not read afterwards',
  run: (sockets, host, done, regionOf = inMemory) =>
    pair(sockets, host, done, (ends) => {
      const writer = new Inbox()
      const reader = new Inbox(262_144)
      let isReadLate = false
      const region = watched(regionOf(pattern(1024 * 1024)), () => {
        isReadLate ||= writer.drains > 0
      })
      const arrived = (): void => {
        if (reader.bytes < 8 * region.length || writer.drains === 0) return
        const isEarly = isReadLate || ends.near.pendingBytes > 0
        finish(ends, done, isEarly ? 'drained too early' : undefined)
      }
      reader.onBytes = arrived
      writer.onDrained = arrived
      ends.near.start(writer, writer)
      ends.far.start(reader, reader)
      writeParts(ends.near, new Array<FileRegion>(8).fill(region))
    }),
}

const closeWithinRegion: SocketsCase = {
  name: 'a socket that is destroyed within a region does not read it again',
  run: (sockets, host, done, regionOf = inMemory) =>
    pair(sockets, host, done, (ends) => {
      const near = new Inbox()
      const far = new Inbox(65_536)
      let isReadLate = false
      const region = watched(regionOf(pattern(1024 * 1024)), () => {
        isReadLate ||= far.bytes > 0
      })
      const closed = (): void => {
        if (near.closes + far.closes < 2) return
        const isBusy = isReadLate || ends.near.pendingBytes > 0
        finish(ends, done, isBusy ? 'a destroyed socket goes on sending' : undefined)
      }
      near.onClosed = closed
      far.onClosed = closed
      far.onBytes = () => ends.near.destroy()
      ends.near.start(near, near)
      ends.far.start(far, far)
      writeParts(ends.near, new Array<FileRegion>(16).fill(region))
    }),
}

const unreadableRegion: SocketsCase = {
  name: 'nothing follows a region that cannot be read',
  run: (sockets, host, done) =>
    pair(sockets, host, done, (ends) => {
      const near = new Inbox()
      const far = new Inbox()
      far.onClosed = () => finish(ends, done, far.bytes <= 3 ? undefined : 'other bytes arrived')
      ends.near.start(near, near)
      ends.far.start(far, far)
      writeParts(ends.near, [pattern(3), { length: 100, read: () => false }, pattern(50)])
      ends.near.write([pattern(50)])
    }),
}

function watched(region: FileRegion, used: () => void): FileRegion {
  return {
    length: region.length,
    read(target, from) {
      used()
      return region.read(target, from)
    },
    transferTo(socket, from) {
      used()
      return region.transferTo?.(socket, from) ?? 0
    },
  }
}

/** All guarantees of the door. */
export const socketsSuite: readonly SocketsCase[] = [
  bytesInOrder,
  bothWays,
  slowReader,
  endDelivers,
  answersAfterEnd,
  destroyCuts,
  closedBeforeStart,
  nobodyListens,
  takenPort,
  listenerCloses,
  pauseInReceived,
  regionsInOrder,
  regionsDrain,
  closeWithinRegion,
  unreadableRegion,
]
