// Sends answers in the order of their requests, whenever they are ready. Every request takes a place when it arrives;
// its answer waits there until all places before it are settled.
import type { SocketPart } from '@actorlog/io-interfaces'
import type { Block } from '@actorlog/runtime'
import type { RequestTimes, Stopwatch } from '../view/request-times.ts'

/** A request whose time ends when its answer is written. */
export interface Timed {
  readonly arrivedAt: number
  readonly times: RequestTimes
  readonly stopwatch: Stopwatch | undefined
}

/** An answer: the parts to send (none when none is owed), and the memory they lie in. */
export interface PlacedAnswer {
  readonly parts: readonly SocketPart[]
  /** Held until the parts are sent. */
  readonly blocks: readonly Block[]
  readonly timed?: Timed | undefined
}

/** The place of one request's answer. */
export interface Place {
  /** Undefined until the request is answered. */
  answer: PlacedAnswer | undefined
}

const NO_ANSWER: PlacedAnswer = { parts: [], blocks: [] }

/** The order of one connection's answers. */
export class ResponseQueue {
  readonly #places: Place[] = []

  /** Requests without an answer yet, or whose answer waits for an earlier one. */
  get length(): number {
    return this.#places.length
  }

  /** A place for the request that has just come in. */
  enter(): Place {
    const place: Place = { answer: undefined }
    this.#places.push(place)
    return place
  }

  /** Settles a place, without an answer when none is owed (acks=0). */
  settle(place: Place, answer: PlacedAnswer = NO_ANSWER): void {
    place.answer ??= answer
  }

  /** Moves the answers that are due to `out`, their memory to `blocks`, and their requests to `timed`. */
  drainInto(out: SocketPart[], blocks: Block[], timed: Timed[]): void {
    for (;;) {
      const answer = this.#places[0]?.answer
      if (answer === undefined) return
      this.#places.shift()
      for (const part of answer.parts) out.push(part)
      for (const block of answer.blocks) blocks.push(block)
      if (answer.timed !== undefined) timed.push(answer.timed)
    }
  }

  /** Nothing is sent any more. */
  close(): void {
    for (const { answer } of this.#places) {
      for (const block of answer?.blocks ?? []) block.release()
    }
    this.#places.length = 0
  }
}
