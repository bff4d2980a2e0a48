// Where the bytes of one connection land. A quiet connection reads into the scratch that all connections of the thread
// share, and keeps nothing there between two reads. Once it sends large frames, it reads into arena blocks of its own,
// one after another, so that records stay where the kernel put them:
//
//   scratch ──▶ a whole small frame: used at once, in place
//           └─▶ a part of a frame, or a large one: own memory from here on; what is left is moved there
//   own     ──▶ whole frames, in place; records may be held there for as long as somebody needs them
//           └─▶ full: the next block, twice as large; after a block of small frames only: the scratch
import { copyInto } from '@actorlog/bytes'
import type { Receiver } from '@actorlog/io-interfaces'
import { type Frames, splitFrames } from '@actorlog/protocol'
import type { Block, Memory } from '@actorlog/runtime'
import { RECEIVING_SHARE_MAX } from './nursery.ts'

/** The most that one read may bring; every thread has one scratch of this size. */
export const SCRATCH_BYTES: number = 256 * 1024
/** From this frame size on, a connection gets memory of its own. */
const LARGE_FRAME_BYTES = 16 * 1024
/**
 * The first block of a connection that sends large frames, and the limit that blocks double up to: on average half a
 * frame is moved from each block to the next, which large blocks make cheap.
 */
const OWN_BYTES_MIN = 256 * 1024
const OWN_BYTES_MAX = 4 * 1024 * 1024
/** The size of the heap buffer for a partial small frame. */
const SMALL_OWN_BYTES = 2 * LARGE_FRAME_BYTES
/** With less room than this behind the last frame, reading continues in a new block. */
const ROOM_BYTES_MIN = 128 * 1024

/** The complete frames that have arrived, and their block: undefined when their memory will be reused. */
export interface Arrived {
  readonly frames: readonly Uint8Array[]
  readonly block: Block | undefined
}

/** The memory to read into, and the callback. */
export interface IntakeOptions {
  readonly arena: Memory
  readonly scratch: Uint8Array
  /** The largest frame that is taken: `socket.request.max.bytes`. */
  readonly frameBytesMax: number
  /** A lower limit for now, such as before authentication. */
  readonly frameBytesMaxNow?: () => number | undefined
  /**
   * Bytes have arrived: `take` is called before this returns, or later. Called once for everything that arrives until
   * then; false when the message was refused.
   */
  readonly arrived: () => boolean
}

/** The memory of one connection, and the frames in it. */
export class Intake implements Receiver {
  readonly #options: IntakeOptions
  #memory: Uint8Array
  #block: Block | undefined
  /** Bytes that have arrived and not been taken are in [start, end). */
  #start = 0
  #end = 0
  /** Size of the partial frame, with its length prefix; 0 while unknown. */
  #wanted = 0
  /** `arrived` was called, and `take` has not been since. */
  #isNotified = false
  #needsTake = false
  /** A large frame has arrived since this memory was allocated. */
  #hasLarge = false
  #nextBytes = OWN_BYTES_MIN

  constructor(options: IntakeOptions) {
    this.#options = options
    this.#memory = options.scratch
  }

  /** There is no partial frame. */
  get isEmpty(): boolean {
    return this.#start === this.#end
  }

  /** Bytes arrived, but the message was refused: `take` must be called without one. */
  get needsTake(): boolean {
    return this.#needsTake
  }

  buffer(): Uint8Array {
    return this.#end === 0 ? this.#memory : this.#memory.subarray(this.#end)
  }

  received(length: number): void {
    this.#end += length
    if (!this.#isNotified) {
      this.#isNotified = true
      this.#needsTake = !this.#options.arrived()
      if (this.#needsTake) this.#isNotified = false
    }
    this.#settle()
  }

  /** The complete frames, in order of arrival; throws MalformedError for an impossible size. */
  take(): Arrived {
    this.#isNotified = this.#needsTake = false
    const { frames, rest, wanted } = this.#split()
    this.#start = rest
    this.#wanted = wanted
    this.#hasLarge ||= wanted >= LARGE_FRAME_BYTES || frames.some(isLarge)
    return { frames, block: this.#block }
  }

  /** Nothing more arrives. */
  close(): void {
    this.#leave()
  }

  #split(): Frames {
    const frameBytesMax = this.#options.frameBytesMaxNow?.() ?? this.#options.frameBytesMax
    return splitFrames({ bytes: this.#memory, start: this.#start, end: this.#end, frameBytesMax })
  }

  /** Decides where the next bytes go, and moves what was not taken there. */
  #settle(): void {
    const left = this.#end - this.#start
    const isShared = this.#memory === this.#options.scratch
    const room = this.#memory.length - this.#start
    if (left > 0) {
      if (isShared || room < this.#needed(left)) this.#move(left)
    } else if (isShared) {
      this.#start = this.#end = 0
      if (this.#hasLarge) this.#move(0)
    } else if (this.#block === undefined || room < ROOM_BYTES_MIN) {
      if (this.#hasLarge) this.#move(0)
      else this.#leave()
    }
  }

  /** Room for the partial frame, and for at least one more byte: a read must not have a length of 0. */
  #needed(left: number): number {
    return Math.max(this.#wanted, left + 1)
  }

  #move(left: number): void {
    const from = this.#memory.subarray(this.#start, this.#end)
    const needed = this.#needed(left)
    const block = this.#hasLarge ? this.#nextBlock(needed + ROOM_BYTES_MIN) : undefined
    if (block === undefined && left === 0) return this.#leave()
    // Without room in the arena the frame goes to the heap, and its records are copied once more. Twice what is left:
    // if much has piled up since the last `take`, as much again may come.
    const sizeBytes = Math.max(SMALL_OWN_BYTES, needed, 2 * left)
    const memory = block?.bytes ?? new Uint8Array(sizeBytes)
    copyInto(memory, 0, from)
    this.#release()
    this.#block = block
    this.#memory = memory
    this.#start = 0
    this.#end = left
    this.#hasLarge = needed >= LARGE_FRAME_BYTES
  }

  #nextBlock(sizeBytesMin: number): Block | undefined {
    const { arena } = this.#options
    const wanted = Math.max(this.#nextBytes, sizeBytesMin)
    this.#nextBytes = Math.min(2 * this.#nextBytes, OWN_BYTES_MAX)
    return (
      arena.allocate(wanted, RECEIVING_SHARE_MAX) ??
      arena.allocate(sizeBytesMin, RECEIVING_SHARE_MAX)
    )
  }

  /** Returns to the scratch. */
  #leave(): void {
    this.#release()
    this.#memory = this.#options.scratch
    this.#start = this.#end = 0
    this.#hasLarge = false
    this.#nextBytes = OWN_BYTES_MIN
  }

  #release(): void {
    this.#block?.release()
    this.#block = undefined
  }
}

function isLarge(frame: Uint8Array): boolean {
  return frame.length >= LARGE_FRAME_BYTES
}
