// The other threads as one thread sees them: frames go to each in order, and without loss while both ends live. Frames
// wait for the end of the tick, so that many share a batch, unless somebody waits for them.

import { assert } from '@actorlog/assert'
import type { Millis } from '@actorlog/io-interfaces'
import { Fifo } from '../../core/fifo.ts'
import { nextTick } from '../../core/ticks.ts'
import { discard, isParcel, type Packed } from '../values/packed.ts'
import { FrameLink, type Route } from './frame-link.ts'
import { ABORT, ANSWERED, CREDIT, type Frame, MESSAGE, REPLY, type STOP } from './frames.ts'
import * as onDemand from './on-demand.ts'
import type { Peer } from './peer.ts'
import type { GatedWriter } from './thread-gate.ts'

/** What a thread is told about its peers. */
export interface PeerEvents {
  received(peer: Peer, frame: Frame): void
  /**
   * Each frame that the thread had written has been received. What it has not answered is lost, unless it `isOrderly`:
   * it had closed its gate, so the frames for its actors wait for its next start.
   */
  died(index: number, reason: string, isOrderly: boolean): void
  /** A frame waits for the next start of a thread. */
  waits(peer: Peer, frame: Frame): void
  /** An answer or another urgent frame leaves, which shows that this thread is not blocked. */
  progressed(): void
}

/** What the peers use of their thread's event loop. */
export interface PeerLoop {
  /** Has `Peers.poll` called soon. */
  pollSoon(): void
}

/** One start of a thread, or its next one. Its queues are bounded by the senders' windows. */
class RemotePeer implements Peer {
  readonly index: number
  /** Undefined while the other thread has not started. */
  link: FrameLink | undefined
  /** Writes to the link of a pool's thread. */
  gated: GatedWriter | undefined
  isDead = false
  /** What has not been written yet. */
  outgoing: Frame[] = []
  /** What has been read, and not been received yet. */
  readonly incoming: Fifo<Frame> = new Fifo()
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
    if (this.link === undefined) this.#all.events.waits(this, frame)
  }

  sendNow(frame: Frame): void {
    this.send(frame)
    this.#all.flush(this)
  }

  deliver(
    key: string,
    window: number,
    ask: number,
    deadline: Millis,
    message: string | typeof STOP,
    args: Packed,
  ): void {
    this.send([MESSAGE, key, window, ask, deadline, message, args])
  }

  reply(window: number, ask: number, value: Packed): void {
    this.sendNow([REPLY, window, ask, value])
  }

  /** A credit waits for the other frames of its slice, and shares their batch. */
  credit(window: number): void {
    const last = this.outgoing.at(-1)
    if (last?.[0] === CREDIT && last[1] === window) last[2]++
    else this.send([CREDIT, window, 1])
  }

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
    const kept = this.gated?.kept.splice(0) ?? []
    for (const frame of [...kept, ...this.outgoing.splice(0), ...this.incoming]) discardIn(frame)
    this.incoming.clear()
    this.link?.close()
  }
}

/** All threads as one of them sees them, itself included. */
export class Peers {
  /** Undefined in a system without worker threads. */
  loop: PeerLoop | undefined
  readonly events: PeerEvents
  readonly #self: Peer
  /** By the index of the thread. */
  readonly #peers: (RemotePeer | undefined)[] = []
  /** The latest start of each thread that this one has heard of. */
  readonly #generations: number[] = []
  /** The peers with frames to write, in the order of their first frames. */
  #unflushed: RemotePeer[] = []
  #isFlushDue = false
  isClosed = false

  constructor(self: Peer, events: PeerEvents) {
    this.events = events
    this.#self = self
  }

  /** The current start of a thread. While the thread is down, frames wait for its next start. */
  at(index: number): Peer {
    return index === this.#self.index ? this.#self : this.#remote(index)
  }

  isUp(index: number): boolean {
    return index === this.#self.index || this.#peers[index]?.link !== undefined
  }

  /** Removes some of the frames that wait for the next start of a thread. */
  takeWaiting(index: number, isChosen: (frame: Frame) => boolean): Frame[] {
    const peer = this.#peers[index]
    if (peer === undefined || peer.link !== undefined) return []
    const { outgoing } = peer
    peer.outgoing = outgoing.filter((frame) => !isChosen(frame))
    return outgoing.filter(isChosen)
  }

  #remote(index: number): RemotePeer {
    const peer = this.#peers[index] ?? new RemotePeer(index, this)
    this.#peers[index] = peer
    if (this.isClosed) peer.isDead = true
    return peer
  }

  up(route: Route): void {
    const { index, generation } = route
    if (this.isClosed || generation <= (this.#generations[index] ?? 0)) return route.port.close()
    const peer = this.#remote(index)
    assert(peer.link === undefined, 'a thread is down before its next start is up', { index })
    this.#generations[index] = generation
    peer.link = new FrameLink(route, this.#self.index, (frame) => peer.arrived(frame))
    peer.gated = route.gate && new onDemand.GatedWriter(route.gate, peer.link, this.#self.index)
    this.flushSoon(peer)
    // The peer may have signaled before this thread had its ring.
    this.loop?.pollSoon()
  }

  /** The thread has ended, so it writes nothing more. */
  down(index: number, generation: number, reason: string): void {
    this.#generations[index] = Math.max(generation, this.#generations[index] ?? 0)
    const peer = this.#peers[index]
    if (peer?.link === undefined) return
    this.receiveAllOf(index)
    const { gated } = peer
    const isOrderly = gated?.gate.isClosed === true
    if (isOrderly) peer.outgoing = gated.keep(peer.outgoing)
    const kept = gated?.kept.splice(0) ?? []
    peer.close()
    this.#peers[index] = undefined
    for (const frame of kept) this.#remote(index).send(frame)
    this.events.died(index, reason, isOrderly)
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

  /** Receives every frame that has been written so far. Not for a handler to call. */
  receiveAll(): void {
    for (const peer of this.#peers) if (peer?.isDead === false) peer.link?.readAll()
    this.poll()
  }

  receiveAllOf(index: number): void {
    const peer = this.#remote(index)
    if (!peer.isDead) peer.link?.readAll()
    this.#receive(peer)
  }

  close(): void {
    this.isClosed = true
    for (const peer of this.#peers) peer?.close()
  }

  flushSoon(peer: RemotePeer): void {
    this.#unflushed.push(peer)
    if (this.#isFlushDue) return
    this.#isFlushDue = true
    nextTick(() => {
      this.#isFlushDue = false
      this.flush()
    })
  }

  /** Writes the waiting frames now, those of `last` after the others. */
  flush(last?: Peer): void {
    this.events.progressed()
    const peers = this.#unflushed
    if (peers.length === 0) return
    this.#unflushed = []
    for (const peer of peers) if (peer !== last) write(peer)
    if (last instanceof RemotePeer) write(last)
  }

  #receive(peer: RemotePeer): void {
    for (let frame = peer.nextFrame(); frame !== undefined; frame = peer.nextFrame())
      this.events.received(peer, frame)
  }
}

function write(peer: RemotePeer): void {
  const { link, outgoing } = peer
  if (link === undefined || outgoing.length === 0) return
  peer.outgoing = []
  if (peer.gated === undefined) link.write(outgoing)
  else peer.gated.write(outgoing)
}

/** Closes the ports in a frame that nobody will receive. */
export function discardIn(frame: Frame): void {
  const last = frame.at(-1)
  if (isParcel(last)) discard(last)
}
