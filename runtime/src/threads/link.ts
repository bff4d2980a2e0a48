// The connection between this thread and one other: two lanes out, two lanes in, the peer's arena, and the faults
// injected in the outgoing direction.
import { Consumer, type OnRecord, Producer, Waker } from 'sharedarraybuffer-ringbuffer'
import { ForeignArena } from '../arena/foreign-arena.ts'
import type { RingFill } from '../inspection/reports.ts'
import { InMemory, type Loans } from './codec-memory.ts'
import { Lane, type LaneCounts, type OutboxOptions } from './lane.ts'
import type { FaultyLink } from './link-faults.ts'
import type { PeerMemory } from './topology.ts'

/** Receives the records of a peer; their bytes in `memory` are valid until the call returns. */
export interface Arrivals {
  // Positional, because it runs once per message.
  arrived(link: Link, memory: InMemory, offset: number, tag: number): void
}

/** Options of a link. */
export interface LinkOptions extends OutboxOptions {
  readonly peer: PeerMemory
  /** This thread's index. */
  readonly self: number
  readonly arrivals: Arrivals
  readonly loans: Loans
  /** For a thread without actors: lent bytes are copied and released immediately. */
  readonly takesCopies?: boolean
}

/** A link's counters. */
export interface LinkCounts {
  readonly control: Readonly<LaneCounts>
  readonly data: Readonly<LaneCounts>
  readonly received: number
  /** How often the peer was asleep and had to be notified. */
  readonly wokenCount: number
}

/** The most records taken from one lane per turn. */
export const ARRIVALS_PER_TURN_MAX = 256

const DATA_OUTBOX = { outboxBytes: 1024 * 1024, outboxRecords: 1024 }
// A peer whose control lane is full is terminated. So the lane has space for a refusal of every ask that the data lane
// can hold, and for the last messages of all actors of a stopping thread.
const CONTROL_OUTBOX = { outboxBytes: 2 * 1024 * 1024, outboxRecords: 65_536 }

/** This thread's end of the connection to one incarnation of a peer. */
export class Link {
  readonly peer: PeerMemory
  readonly control: Lane
  readonly data: Lane
  readonly arena: ForeignArena
  /** Decodes records that were too long for the ring, from the peer's arena. */
  readonly parcels: InMemory
  faulty: FaultyLink | undefined
  /** The peer has died; nothing more is sent. */
  isGone = false
  /** The supervisor was told that the peer's control lane is full. */
  isReported = false
  /** Records were committed since the last `publish`. */
  isDirty = false

  readonly #controlIn: Consumer
  readonly #dataIn: Consumer
  readonly #onControl: OnRecord
  readonly #onData: OnRecord
  readonly #waker: Waker
  #received = 0

  constructor(options: LinkOptions) {
    const { peer, self, loans } = options
    this.peer = peer
    this.#waker = new Waker(peer.word, self)
    const end = { epoch: peer.epoch, waker: this.#waker }
    this.control = new Lane(new Producer(peer.toPeer.control, end), loans, CONTROL_OUTBOX)
    this.data = new Lane(new Producer(peer.toPeer.data, end), loans, {
      outboxBytes: options.outboxBytes ?? DATA_OUTBOX.outboxBytes,
      outboxRecords: options.outboxRecords ?? DATA_OUTBOX.outboxRecords,
    })
    this.#controlIn = new Consumer(peer.fromPeer.control, end)
    this.#dataIn = new Consumer(peer.fromPeer.data, end)
    this.arena = new ForeignArena(peer.arena, self)
    const { bytes } = peer.arena
    const views = {
      bytes: Buffer.from(bytes),
      int32: new Int32Array(bytes),
      float64: new Float64Array(bytes),
    }
    this.parcels = new InMemory(views, this.arena, options.takesCopies ?? false)
    this.#onControl = this.#passTo(options, this.#controlIn)
    this.#onData = this.#passTo(options, this.#dataIn)
  }

  /** Processes up to `ARRIVALS_PER_TURN_MAX` control records; true if there may be more. */
  drainControl(): boolean {
    return this.#drain(this.#controlIn, this.#onControl)
  }

  /** Does the same for the data lane. */
  drainData(): boolean {
    return this.#drain(this.#dataIn, this.#onData)
  }

  /** Makes committed records visible to the peer. Some may stay in an outbox; the peer signals when it has space. */
  publish(): void {
    this.control.publish()
    this.data.publish()
    this.isDirty = false
  }

  get counts(): LinkCounts {
    const { control, data } = this
    return {
      control: { ...control.counts },
      data: { ...data.counts },
      received: this.#received,
      wokenCount: this.#waker.wokenCount,
    }
  }

  /** How full the outgoing data lane is. */
  get fill(): RingFill {
    return { to: this.peer.name, ...this.data.fill }
  }

  #drain(ring: Consumer, onRecord: OnRecord): boolean {
    const count = ring.poll(onRecord, ARRIVALS_PER_TURN_MAX)
    ring.release()
    this.#received += count
    return count === ARRIVALS_PER_TURN_MAX
  }

  #passTo({ arrivals, takesCopies = false }: LinkOptions, ring: Consumer): OnRecord {
    const views = { bytes: ring.bytes, int32: ring.words, float64: ring.doubles }
    const memory = new InMemory(views, this.arena, takesCopies)
    return (offset, _sizeBytes, tag) => arrivals.arrived(this, memory, offset, tag)
  }
}
