// The other threads as one thread sees them: frames go to each in order, and without loss while both ends live. Frames
// wait for the end of the tick, so that many share a batch, unless somebody waits for them.
import { assert } from '@actorlog/assert'
import { Fifo } from '../core/fifo.ts'
import { inEmptyContext } from './async-context.ts'
import { FrameLink, type Route } from './frame-link.ts'
import { ABORT, ANSWERED, CREDIT, type Frame } from './frames.ts'
import { discard, isParcel } from './values/packed.ts'

/** What a thread is told about its peers. */
export interface PeerEvents {
  received(peer: Peer, frame: Frame): void
  /** Each frame that the thread had written has been received. What it has not answered is lost. */
  died(index: number, reason: string): void
}

/** What the peers use of their thread's event loop. */
export interface PeerLoop {
  /** Has `Peers.poll` called soon. */
  pollSoon(): void
  /** Shows the supervisor that the thread is not blocked. */
  beat(): void
}

/** One start of a thread, or its next one. Its queues are bounded by the senders' windows. */
export class Peer {
  readonly index: number
  /** Undefined for the thread itself, and while the other thread has not started. */
  link: FrameLink | undefined
  isDead = false
  /** What has not been written yet. */
  outgoing: Frame[] = []
  /** What has been read, and not been received yet. */
  readonly incoming: Fifo<Frame> = new Fifo()
  /** Changes with each frame that an answer must not overtake. */
  sentCount = 0
  readonly #all: Peers
  /** The asks of the ABORT frames that have not been received yet. */
  readonly #aborted = new Set<number>()

  constructor(index: number, all: Peers) {
    this.index = index
    this.#all = all
  }

  send(frame: Frame): void {
    if (this.isDead) return discardIn(frame)
    if (frame[0] !== ANSWERED) this.sentCount++
    if (this.outgoing.push(frame) === 1) this.#all.flushSoon(this)
  }

  /** Sends a frame that must not depend on what this thread does next. It follows all frames so far, to any thread. */
  sendNow(frame: Frame): void {
    this.send(frame)
    this.#all.flush(this)
  }

  /** Returns the credit of a tell that was handled. */
  credit(window: number): void {
    const last = this.outgoing.at(-1)
    if (last?.[0] === CREDIT && last[1] === window) last[2]++
    else this.send([CREDIT, window, 1])
  }

  /** Whether the peer has given up an ask, although the frame that says so has not been received yet. */
  hasAborted(ask: number): boolean {
    if (this.link !== undefined && !this.isDead) {
      this.link.readAll()
      if (this.incoming.count > 0) this.#all.loop?.pollSoon()
    }
    return this.#aborted.has(ask)
  }

  arrived(frame: Frame): void {
    if (frame[0] === ABORT) this.#aborted.add(frame[2])
    this.incoming.push(frame)
  }

  nextFrame(): Frame | undefined {
    const frame = this.incoming.shift()
    if (frame?.[0] === ABORT) this.#aborted.delete(frame[2])
    return frame
  }

  /** Frees what is on its way in either direction. */
  close(): void {
    this.isDead = true
    for (const frame of [...this.outgoing.splice(0), ...this.incoming]) discardIn(frame)
    this.incoming.clear()
    this.link?.close()
  }
}

/** All threads as one of them sees them, itself included. */
export class Peers {
  /** Undefined in a system without worker threads. */
  loop: PeerLoop | undefined
  readonly #events: PeerEvents
  readonly #self: Peer
  /** By the index of the thread. */
  readonly #peers: (Peer | undefined)[] = []
  /** The latest start of each thread that this one has heard of. */
  readonly #generations: number[] = []
  /** The peers with frames to write, in the order of their first frames. */
  #unflushed: Peer[] = []
  #isFlushDue = false
  #isClosed = false

  constructor(index: number, events: PeerEvents) {
    this.#events = events
    this.#self = new Peer(index, this)
  }

  /** The current start of a thread. While the thread is down, frames wait for its next start. */
  at(index: number): Peer {
    if (index === this.#self.index) return this.#self
    const peer = this.#peers[index] ?? new Peer(index, this)
    this.#peers[index] = peer
    if (this.#isClosed) peer.isDead = true
    return peer
  }

  up(route: Route): void {
    const { index, generation } = route
    if (this.#isClosed || generation <= (this.#generations[index] ?? 0)) return route.port.close()
    const peer = this.at(index)
    assert(peer.link === undefined, 'a thread is down before its next start is up', { index })
    this.#generations[index] = generation
    peer.link = new FrameLink(route, this.#self.index, (frame) => peer.arrived(frame))
    this.flushSoon(peer)
    // The peer may have signaled before this thread had its ring.
    this.loop?.pollSoon()
  }

  /** The thread has ended, so it writes nothing more. */
  down(index: number, generation: number, reason: string): void {
    this.#generations[index] = Math.max(generation, this.#generations[index] ?? 0)
    const peer = this.#peers[index]
    if (peer?.link === undefined) return
    this.receiveAllOf(peer)
    peer.close()
    this.#peers[index] = undefined
    this.#events.died(index, reason)
  }

  /**
   * Receives the frames that have arrived from other threads. Those of the main thread, the first peer, are read last
   * and received first. So what a worker sends to a new actor cannot overtake the main thread's order to spawn it.
   */
  poll(): void {
    const peers = this.#peers
    let hasFrames = false
    for (let index = peers.length - 1; index >= 0; index--) {
      const peer = peers[index]
      if (peer?.link === undefined || peer.isDead) continue
      if (index === 0 && hasFrames) peer.link.readAll()
      else if (peer.link.read()) this.loop?.pollSoon()
      hasFrames ||= peer.incoming.count > 0
    }
    for (const peer of peers) if (peer !== undefined) this.#receive(peer)
  }

  /** Receives every frame that has been written so far, by this thread too. Not for a handler to call. */
  receiveAll(): void {
    for (const peer of this.#peers) if (peer?.isDead === false) peer.link?.readAll()
    this.poll()
    this.#loopBack()
  }

  receiveAllOf(peer: Peer): void {
    if (!peer.isDead) peer.link?.readAll()
    this.#receive(peer)
  }

  close(): void {
    this.#isClosed = true
    for (const peer of [this.#self, ...this.#peers]) peer?.close()
  }

  flushSoon(peer: Peer): void {
    // Not in a tick: two actors of one thread could keep the event loop from running.
    if (peer === this.#self) return void setImmediate(inEmptyContext, () => this.#loopBack())
    this.#unflushed.push(peer)
    if (this.#isFlushDue) return
    this.#isFlushDue = true
    process.nextTick(() => {
      this.#isFlushDue = false
      this.flush()
    })
  }

  /** Writes the waiting frames now, those of `last` after the others. */
  flush(last?: Peer): void {
    this.loop?.beat()
    const peers = this.#unflushed
    if (peers.length === 0) return
    this.#unflushed = []
    for (const peer of peers) if (peer !== last) write(peer)
    if (last !== undefined) write(last)
  }

  #loopBack(): void {
    const self = this.#self
    for (const frame of self.outgoing.splice(0)) self.arrived(frame)
    this.#receive(self)
  }

  #receive(peer: Peer): void {
    for (let frame = peer.nextFrame(); frame !== undefined; frame = peer.nextFrame())
      this.#events.received(peer, frame)
  }
}

function write(peer: Peer): void {
  const { link, outgoing } = peer
  if (link === undefined || outgoing.length === 0) return
  peer.outgoing = []
  link.write(outgoing)
}

/** Closes the ports in a frame that nobody will receive. */
export function discardIn(frame: Frame): void {
  const last = frame.at(-1)
  if (isParcel(last)) discard(last)
}
