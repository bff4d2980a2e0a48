// The threads of a system and the memory that connects them: a pair of rings (control lane, data lane) for each
// ordered pair of live threads, and a state word and an arena per thread. Everything is allocated anew for each
// incarnation, under a new epoch, so that nothing from a dead thread reaches its successor. Only the supervisor
// allocates.
import { assert } from '@actorlog/assert'
import { createRing, createStateWord, retireRing, SOURCES_MAX } from 'sharedarraybuffer-ringbuffer'
import { type ArenaMemory, createArenaMemory } from '../arena/arena-memory.ts'
import { OUTSIDE, THREAD_NUMBERS } from '../refs.ts'

/** The most threads of one system, including the main thread: each has a bit in the state words and in block masks. */
export const THREADS_MAX: number = SOURCES_MAX

/** The two rings of one direction. Control messages have their own ring, so that data cannot starve them. */
export interface LaneRings {
  readonly control: SharedArrayBuffer
  readonly data: SharedArrayBuffer
}

/** The memory through which a thread reaches one peer. */
export interface PeerMemory {
  readonly index: number
  readonly name: string
  /** The thread number of this incarnation of the peer, as in its refs. */
  readonly thread: number
  /** The epoch of the rings below. */
  readonly epoch: number
  /** The peer's state word. */
  readonly word: Int32Array
  readonly toPeer: LaneRings
  readonly fromPeer: LaneRings
  /** The arena that descriptors from this peer refer to. */
  readonly arena: ArenaMemory
}

/** The memory that a thread receives when it starts. */
export interface ThreadMemory {
  readonly index: number
  readonly name: string
  /** The thread number of this incarnation, as in its refs. */
  readonly thread: number
  readonly word: Int32Array
  readonly arena: ArenaMemory
  readonly vitals: Int32Array
  readonly peers: readonly PeerMemory[]
}

/** The sizes of rings and arenas. */
export interface TopologyOptions {
  /** A power of two. Default 256 KiB. */
  readonly dataRingBytes?: number
  /** A power of two. Default 256 KiB. */
  readonly controlRingBytes?: number
  /** The arena of each worker; the main thread's has 1 MiB. Default 64 MiB, allocated on first access. */
  readonly arenaBytes?: number
  /** Added to each worker's arena, for large blocks that find no room in it. Default 0. */
  readonly arenaReserveBytes?: number
}

interface Incarnation {
  readonly name: string
  readonly index: number
  readonly thread: number
  readonly word: Int32Array
  readonly arena: ArenaMemory
  readonly vitals: Int32Array
}

/** The rings between two live threads, by the index of the sender. */
interface Pair {
  readonly epoch: number
  readonly ringsFrom: ReadonlyMap<number, LaneRings>
}

const DATA_RING_BYTES = 256 * 1024
const CONTROL_RING_BYTES = 256 * 1024
const MAIN_ARENA_BYTES = 1024 * 1024

/** The supervisor's record of the mesh. Index 0 is the main thread. */
export class Topology {
  readonly #options: TopologyOptions
  readonly #living = new Map<number, Incarnation>()
  // Keyed by both indexes, the smaller one first.
  readonly #pairs = new Map<string, Pair>()
  #epoch = 0
  #starts = 0

  constructor(options: TopologyOptions = {}) {
    this.#options = options
  }

  /** Allocates the memory of a thread's next incarnation, connected to every live thread. */
  incarnate(index: number, name: string): ThreadMemory {
    assert(index < THREADS_MAX, 'threads fit the state word', { index })
    assert(!this.#living.has(index), 'a thread lives once at a time', { index })
    const sizeBytes = index === 0 ? MAIN_ARENA_BYTES : this.#options.arenaBytes
    const born: Incarnation = {
      name,
      index,
      thread: index === 0 ? OUTSIDE : this.#nextThread(),
      word: createStateWord(),
      arena: createArenaMemory({
        readersMax: THREADS_MAX,
        reserveBytes: index === 0 ? 0 : (this.#options.arenaReserveBytes ?? 0),
        ...(sizeBytes === undefined ? {} : { sizeBytes }),
      }),
      vitals: createStateWord(),
    }
    const peers: PeerMemory[] = []
    for (const peer of this.#living.values()) {
      this.#join(index, peer.index)
      peers.push(this.#peerMemory(peer, index))
    }
    this.#living.set(index, born)
    return { ...born, peers }
  }

  /** The memory through which live thread `self` reaches live thread `peer`. */
  peerMemory(peer: number, self: number): PeerMemory {
    const living = this.#living.get(peer)
    assert(living !== undefined, 'only a living thread can be reached', { peer })
    return this.#peerMemory(living, self)
  }

  /** Ends an incarnation: its rings can never be opened again. */
  retire(index: number): void {
    if (!this.#living.delete(index)) return
    for (const [key, { ringsFrom }] of this.#pairs) {
      if (!ringsFrom.has(index)) continue
      this.#pairs.delete(key)
      for (const rings of ringsFrom.values()) {
        retireRing(rings.control)
        retireRing(rings.data)
      }
    }
  }

  // Numbers repeat only after thousands of starts, when no ref to their first use can matter.
  #nextThread(): number {
    const inUse = new Set([...this.#living.values()].map(({ thread }) => thread))
    let thread = 0
    do thread = 1 + (this.#starts++ % (THREAD_NUMBERS - 1))
    while (inUse.has(thread))
    return thread
  }

  #join(a: number, b: number): void {
    const epoch = ++this.#epoch
    const make = (): LaneRings => ({
      control: createRing({
        capacityBytes: this.#options.controlRingBytes ?? CONTROL_RING_BYTES,
        epoch,
      }),
      data: createRing({ capacityBytes: this.#options.dataRingBytes ?? DATA_RING_BYTES, epoch }),
    })
    const ringsFrom = new Map([
      [a, make()],
      [b, make()],
    ])
    this.#pairs.set(pairKey(a, b), { epoch, ringsFrom })
  }

  #peerMemory(peer: Incarnation, self: number): PeerMemory {
    const pair = this.#pairs.get(pairKey(peer.index, self))
    assert(pair !== undefined, 'living threads are joined', { peer: peer.index, self })
    return {
      index: peer.index,
      name: peer.name,
      thread: peer.thread,
      epoch: pair.epoch,
      word: peer.word,
      toPeer: pair.ringsFrom.get(self) as LaneRings,
      fromPeer: pair.ringsFrom.get(peer.index) as LaneRings,
      arena: peer.arena,
    }
  }
}

function pairKey(a: number, b: number): string {
  return a < b ? `${a} ${b}` : `${b} ${a}`
}
