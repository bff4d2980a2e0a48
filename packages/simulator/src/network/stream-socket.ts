// One end of a connection, as its program sees it: written bytes leave in segments while the window has room, received
// bytes wait until the receiver is ready.
import { assert } from '@actorlog/assert'
import { shortLivedBytes } from '@actorlog/bytes'
import { PartQueue } from '@actorlog/fault-effects'
import type { Address, Random, Receiver, Socket, SocketEvents } from '@actorlog/io-interfaces'
import type { Kernel } from '../world/kernel.ts'
import type { Life, Owned } from './life.ts'
import { NOTES, SEGMENT_BYTES_MAX } from './network-limits.ts'
import type { Ending, Stream, StreamSource, StreamTarget } from './stream.ts'

/** The parts that an end is made of. */
export interface EndParts {
  readonly kernel: Kernel
  readonly life: Life
  readonly remote: Address
  readonly connection: number
  readonly out: Stream
  readonly in: Stream
  /** 0: segments are as long as the writes. */
  readonly segmentBytesMax: number
  /** Decides where the stream is split. */
  readonly random: Random
  /** Called when its owner closes the end or one direction of it, or dies. */
  readonly closing: () => void
  /** Called when the end is closed. */
  readonly gone: () => void
  readonly timedOut: () => void
}

/** One end. */
export class StreamSocket implements Socket, Owned, StreamSource, StreamTarget {
  readonly #own: EndParts
  readonly #outbox = new PartQueue()
  readonly #inbox = new PartQueue()
  #receiver: Receiver | undefined
  #events: SocketEvents | undefined
  #isPaused = false
  #isDelivering = false
  #owesDrained = false
  #hasEnded = false
  #peerHasEnded = false
  #hasToldEnd = false
  #wasCut = false
  #closed: { readonly code: string | undefined } | undefined

  constructor(parts: EndParts) {
    this.#own = parts
  }

  get remote(): Address {
    return this.#own.remote
  }

  get pendingBytes(): number {
    return this.#outbox.bytes
  }

  get hasMetFault(): boolean {
    return this.#wasCut || this.#own.in.hasMetFault || this.#own.out.hasMetFault
  }

  get isClosed(): boolean {
    return this.#closed !== undefined
  }

  start(receiver: Receiver, events: SocketEvents): void {
    assert(this.#events === undefined, 'a socket is started once')
    this.#receiver = receiver
    this.#events = events
    const closed = this.#closed
    if (closed === undefined) this.#deliverSoon()
    else this.#own.life.soon(() => events.closed(closed.code))
  }

  write(parts: readonly Uint8Array[]): void {
    if (this.#hasEnded || this.#closed !== undefined) return
    for (const part of parts) this.#outbox.add(part)
    this.#push()
    this.#owesDrained = this.#outbox.bytes > 0
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    this.#isPaused = false
    this.#deliverSoon()
  }

  end(): void {
    if (this.#hasEnded || this.#closed !== undefined) return
    this.#own.closing()
    this.#hasEnded = true
    this.#push()
  }

  destroy(): void {
    if (this.#closed !== undefined) return
    this.#own.closing()
    this.#own.out.end('reset')
    this.#close(undefined)
  }

  /** Closed by the network, at any moment. */
  cut(code: string): void {
    this.#wasCut = true
    this.#own.out.stop()
    this.#close(code)
  }

  abandoned(): void {
    this.destroy()
  }

  thawed(): void {
    this.#deliverSoon()
  }

  roomy(): void {
    if (this.#closed === undefined && (this.#outbox.bytes > 0 || this.#hasEnded)) this.#push()
  }

  gaveUp(): void {
    this.#own.timedOut()
    this.#own.out.end('reset')
    this.#close('ETIMEDOUT')
  }

  arrived(bytes: Uint8Array): void {
    this.#own.kernel.note(NOTES.arrived, this.#own.connection * 65_536 + bytes.length)
    // The socket is closed: the kernel resets the sender's connection.
    if (this.#closed !== undefined) return this.#own.out.end('reset')
    this.#inbox.add(bytes)
    this.#deliver()
  }

  ended(ending: Ending): void {
    if (this.#closed !== undefined) return
    if (ending === 'reset') {
      this.#own.out.stop()
      return this.#close('ECONNRESET')
    }
    this.#peerHasEnded = true
    this.#deliver()
  }

  /** Passes bytes to the stream while it has room. */
  #push(): void {
    const { out, segmentBytesMax, random } = this.#own
    while (this.#outbox.bytes > 0) {
      const most = Math.min(this.#outbox.bytes, SEGMENT_BYTES_MAX)
      // Waits for enough room: otherwise a full window would be refilled with ever smaller segments.
      if (out.roomBytes < most) break
      const size = segmentBytesMax > 0 ? 1 + random.below(Math.min(most, segmentBytesMax)) : most
      const segment = shortLivedBytes(size)
      this.#outbox.take(segment)
      out.send(segment)
    }
    if (this.#outbox.bytes > 0) return
    if (this.#owesDrained) {
      this.#owesDrained = false
      this.#own.life.soon(() => {
        if (this.#closed === undefined) this.#events?.drained()
      })
    }
    if (!this.#hasEnded) return
    out.end('end')
    if (this.#peerHasEnded && this.#inbox.bytes === 0) this.#close(undefined)
  }

  #deliverSoon(): void {
    if (this.#isDelivering || this.#closed !== undefined) return
    this.#isDelivering = true
    this.#own.life.soon(() => {
      this.#isDelivering = false
      this.#deliver()
    })
  }

  #deliver(): void {
    const receiver = this.#receiver
    if (receiver === undefined || this.#own.life.isFrozen) return
    while (this.#inbox.bytes > 0 && !this.#isPaused && this.#closed === undefined) {
      const memory = receiver.buffer()
      assert(memory.length > 0, 'a receiver names at least one byte of memory')
      const length = this.#inbox.take(memory)
      this.#own.in.taken(length)
      receiver.received(length)
    }
    if (!this.#peerHasEnded || this.#inbox.bytes > 0 || this.#closed !== undefined) return
    // The peer has closed its direction: this side sends what it still has, and closes too.
    if (this.#events?.ended === undefined) this.#hasEnded = true
    else if (!this.#hasToldEnd) {
      this.#hasToldEnd = true
      this.#events.ended()
    }
    this.#push()
  }

  #close(code: string | undefined): void {
    if (this.#closed !== undefined) return
    this.#closed = { code }
    this.#outbox.clear()
    this.#inbox.clear()
    const { kernel, connection, life, gone } = this.#own
    kernel.note(NOTES.closed, connection)
    life.owned.delete(this)
    gone()
    life.soon(() => this.#events?.closed(code))
  }
}
