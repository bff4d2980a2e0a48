// Lets a pool's thread end while other threads may be sending to it. The thread closes its gate only when it has read
// all that was written. From then on its peers keep the frames for its actors, and give them to its next start.
//
// The gate is in shared memory, since a blocked peer could not answer a question, and would hold up the pool's jobs.
import { THREADS_MAX } from '../../threads/topology.ts'
import type { FrameLink } from './frame-link.ts'
import { ABORT, type Frame, MESSAGE, WATCH, WATCH_RESTARTS } from './frames.ts'

/** A bit for each writer that is between `enter` and `leave`. */
const WRITERS = 0
const STATE = 1
/** A writer has entered since the thread began to close the gate. */
const ENTERED = 1
const CLOSED = 2

/** The writer that the main thread is while it hands out routes. A thread cannot read a link that it does not know. */
export const CONNECTING: number = THREADS_MAX

/** One thread's view of the gate of one start of a pool's thread. */
export class ThreadGate {
  readonly words: Int32Array

  constructor(words: Int32Array = new Int32Array(new SharedArrayBuffer(8))) {
    this.words = words
  }

  get isClosed(): boolean {
    return (Atomics.load(this.words, STATE) & CLOSED) !== 0
  }

  /** False if the gate is closed. Otherwise it stays open until `leave`. */
  enter(writer: number): boolean {
    Atomics.or(this.words, WRITERS, 1 << writer)
    return (Atomics.or(this.words, STATE, ENTERED) & CLOSED) === 0
  }

  leave(writer: number): void {
    Atomics.and(this.words, WRITERS, ~(1 << writer))
  }

  /** For the gate's own thread. `mayEnd` must first receive all frames. False if the gate stays open. */
  tryClose(mayEnd: () => boolean): boolean {
    Atomics.and(this.words, STATE, ~ENTERED)
    if (Atomics.load(this.words, WRITERS) !== 0 || !mayEnd()) return false
    return Atomics.compareExchange(this.words, STATE, 0, CLOSED) === 0
  }
}

/** Writes one thread's frames to a pool's thread. */
export class GatedWriter {
  readonly gate: ThreadGate
  /** What waits for the thread's next start. */
  readonly kept: Frame[] = []
  readonly #link: FrameLink
  readonly #self: number

  constructor(words: Int32Array, link: FrameLink, self: number) {
    this.gate = new ThreadGate(words)
    this.#link = link
    this.#self = self
  }

  /** Answers still pass a closed gate, since a hook `stop` may wait for them. */
  write(frames: readonly Frame[]): void {
    try {
      this.#link.write(this.gate.enter(this.#self) ? frames : this.keep(frames))
    } finally {
      this.gate.leave(this.#self)
    }
  }

  /** Keeps the frames for the thread's actors, and returns the others. */
  keep(frames: readonly Frame[]): Frame[] {
    for (const frame of frames) if (actorKeyOf(frame) !== undefined) this.kept.push(frame)
    return frames.filter((frame) => actorKeyOf(frame) === undefined)
  }
}

/** Undefined unless the frame is for an actor, whichever start of its thread has it. */
export function actorKeyOf(frame: Frame): string | undefined {
  switch (frame[0]) {
    case MESSAGE:
    case ABORT:
    case WATCH:
    case WATCH_RESTARTS:
      return frame[1]
    default:
      return undefined
  }
}
