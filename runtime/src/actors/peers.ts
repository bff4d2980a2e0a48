// Carries frames to the other threads, in order and without loss while both ends live. The frames of one tick form a
// batch, which crosses the ring in chunks. A ring can carry only bytes, so parcels go ahead through a MessagePort, and
// the receiver takes each from there when the batch reaches its place.
import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads'
import { assert } from '@actorlog/assert'
import type { ActorRef, MessageOf } from '../actor.ts'
import { Fifo } from '../core/fifo.ts'
import { inEmptyContext } from './async-context.ts'
import { BatchReader, BatchWriter, type ParcelSource } from './batch.ts'
import { ABORT, ANSWERED, CREDIT, type Frame } from './frames.ts'
import type { RouterProtocol } from './router.protocol.ts'
import type { Parcel } from './values/format.ts'
import { discard, isParcel, transferListOf } from './values/packed.ts'

export type Chunk = MessageOf<RouterProtocol>

/** One start of a thread, as one other thread reaches it. */
export interface Route {
  readonly from: number
  readonly generation: number
  readonly router: ActorRef<RouterProtocol>
  readonly port: MessagePort
}

/** This thread's access to the rings. */
export interface Rings {
  readonly from: number
  readonly generation: number
  /** False if the link is full, or not connected yet. */
  tell(router: ActorRef<RouterProtocol>, chunk: Chunk): boolean
  /** Makes what was told visible to the receivers now. */
  publish(): void
}

/** What a thread is told about its peers. */
export interface PeerEvents {
  received(peer: Peer, frame: Frame): void
  /** What was sent to that thread and not answered is lost. */
  died(index: number): void
}

// Small enough to be copied into a default ring, rather than lent from the arena.
const CHUNK_BYTES = 30 * 1024
// A batch is handled only when it is complete, so most fit one chunk.
const BATCH_BYTES = 24 * 1024
const RETRY_MS = 1

/** One start of a thread, or its next one. Its queues are bounded by the senders' windows. */
export class Peer implements ParcelSource {
  readonly index: number
  route: Route | undefined
  isDead = false
  frames: Frame[] = []
  /** Changes with each frame that an answer must not overtake. */
  sentCount = 0
  /** Serialized batches; `sentBytes` of the first have been sent. */
  readonly batches: Fifo<Uint8Array> = new Fifo()
  sending: Uint8Array | undefined
  sentBytes = 0
  received: Uint8Array[] = []
  /** What has been taken from the port ahead of its frame. */
  readonly #parcels = new Fifo<Parcel>()
  readonly #aborted = new Set<number>()
  readonly #flushSoon: () => void

  constructor(index: number, flushSoon: () => void) {
    this.index = index
    this.#flushSoon = flushSoon
  }

  send(frame: Frame): void {
    if (this.isDead) return discardIn(frame)
    if (frame[0] !== ANSWERED) this.sentCount++
    if (this.frames.push(frame) === 1) this.#flushSoon()
  }

  /** Returns one credit of a window. */
  credit(window: number): void {
    if (window === 0) return
    const last = this.frames.at(-1)
    if (last?.[0] === CREDIT && last[1] === window) last[2]++
    else this.send([CREDIT, window, 1])
  }

  /** Says that the caller of an ask has given up: by the port too, which a handler can read while it computes. */
  abort(key: string, ask: number): void {
    this.route?.port.postMessage(ask)
    this.send([ABORT, key, ask])
  }

  /** Whether the peer has given up an ask, although the frame that says so has not been handled yet. */
  hasAborted(ask: number): boolean {
    while (this.#readPort());
    return this.#aborted.has(ask)
  }

  /** The ABORT frame of an ask has arrived. */
  forgetAbort(ask: number): void {
    if (this.hasAborted(ask)) this.#aborted.delete(ask)
  }

  nextParcel(): Parcel {
    while (this.#parcels.count === 0) assert(this.#readPort(), 'a parcel is ahead of its frame')
    return this.#parcels.shift() as Parcel
  }

  /** Frees what is on its way in either direction. */
  close(): void {
    this.isDead = true
    for (const frame of this.frames.splice(0)) discardIn(frame)
    this.route?.port.close()
  }

  #readPort(): boolean {
    const message: Parcel | number | undefined =
      this.route && receiveMessageOnPort(this.route.port)?.message
    if (typeof message === 'number') this.#aborted.add(message)
    else if (message !== undefined) this.#parcels.push(message)
    return message !== undefined
  }
}

/** All threads as one of them sees them, itself included. */
export class Peers {
  readonly #events: PeerEvents
  readonly #self: Peer
  readonly #writer = new BatchWriter()
  readonly #peers = new Map<number, Peer>()
  // The latest start of each thread that this one has heard of. News arrive from several threads, in any order.
  readonly #generations = new Map<number, number>()
  /** The chunks of threads whose route has yet to arrive. */
  readonly #early: Chunk[] = []
  #rings: Rings | undefined
  #isFlushDue = false
  #retry: NodeJS.Timeout | undefined
  #isClosed = false

  constructor(index: number, events: PeerEvents) {
    this.#events = events
    // Not in a tick: two actors of one thread could keep the event loop from running.
    this.#self = new Peer(index, () => setImmediate(inEmptyContext, () => this.#loopBack()))
  }

  /** Not called in a system without worker threads. */
  attach(rings: Rings): void {
    this.#rings = rings
  }

  /** The current start of a thread. While the thread is down, frames wait for its next start. */
  at(index: number): Peer {
    if (index === this.#self.index) return this.#self
    let peer = this.#peers.get(index)
    if (peer === undefined) {
      peer = new Peer(index, () => this.#flushSoon())
      this.#peers.set(index, peer)
    }
    return peer
  }

  up(route: Route): void {
    const known = this.#generations.get(route.from) ?? 0
    if (route.generation <= known) return route.port.close()
    this.down(route.from, known)
    this.#generations.set(route.from, route.generation)
    this.at(route.from).route = route
    this.#flushSoon()
    for (const chunk of this.#early.splice(0)) this.arrived(chunk)
  }

  down(index: number, generation: number): void {
    if (generation < (this.#generations.get(index) ?? 0)) return
    this.#generations.set(index, generation)
    const peer = this.#peers.get(index)
    if (peer?.route === undefined) return
    peer.close()
    this.#peers.delete(index)
    this.#events.died(index)
  }

  arrived(chunk: Chunk): void {
    const { from, generation, bytes } = chunk
    if (generation > (this.#generations.get(from) ?? 0)) return void this.#early.push(chunk)
    const peer = this.at(from)
    if (this.#isClosed || peer.route?.generation !== generation) return
    peer.received.push(bytes)
    if (!chunk.isLast) return
    const batch = peer.received.length === 1 ? bytes : Buffer.concat(peer.received)
    peer.received = []
    const reader = new BatchReader(batch, peer)
    for (let frame = reader.next(); frame !== undefined; frame = reader.next())
      this.#events.received(peer, frame)
  }

  close(): void {
    this.#isClosed = true
    clearTimeout(this.#retry)
    for (const peer of this.#peers.values()) peer.close()
  }

  #loopBack(): void {
    const { frames } = this.#self
    this.#self.frames = []
    if (this.#isClosed) return
    for (const frame of frames) this.#events.received(this.#self, frame)
  }

  #flushSoon(): void {
    if (this.#isFlushDue) return
    this.#isFlushDue = true
    process.nextTick(() => {
      this.#isFlushDue = false
      this.flush()
    })
  }

  /** Sends the waiting frames now, rather than at the end of the tick. */
  flush(): void {
    const rings = this.#rings
    if (this.#isClosed || rings === undefined) return
    for (const peer of this.#peers.values()) {
      if (peer.route === undefined) continue
      if (peer.frames.length > 0) seal(peer, peer.route, this.#writer)
      if (transmit(peer, peer.route, rings)) continue
      this.#retry ??= setTimeout(() => {
        this.#retry = undefined
        this.flush()
      }, RETRY_MS)
    }
    rings.publish()
  }
}

/** Turns the waiting frames into batches. */
function seal(peer: Peer, { port }: Route, writer: BatchWriter): void {
  for (const frame of peer.frames) {
    writer.add(frame)
    if (writer.sizeBytes >= BATCH_BYTES) peer.batches.push(writer.take())
  }
  if (writer.sizeBytes > 0) peer.batches.push(writer.take())
  peer.frames = []
  if (writer.parcels.length === 0) return
  for (const parcel of writer.parcels.splice(0)) port.postMessage(parcel, transferListOf(parcel))
}

function discardIn(frame: Frame): void {
  const last = frame.at(-1)
  if (isParcel(last)) discard(last)
}

/** Sends chunks while the link takes them; false if some remain. */
function transmit(peer: Peer, to: Route, rings: Rings): boolean {
  const { from, generation } = rings
  for (;;) {
    peer.sending ??= peer.batches.shift()
    const batch = peer.sending
    if (batch === undefined) return true
    const end = peer.sentBytes + CHUNK_BYTES
    const bytes = batch.length <= CHUNK_BYTES ? batch : batch.subarray(peer.sentBytes, end)
    const isLast = end >= batch.length
    if (!rings.tell(to.router, { type: 'chunk', from, generation, isLast, bytes })) return false
    peer.sentBytes = isLast ? 0 : end
    if (isLast) peer.sending = undefined
  }
}
