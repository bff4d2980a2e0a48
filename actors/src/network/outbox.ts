// Answers of one connection on their way out, one write per turn. The kernel reads them in place: their memory is held
// until it has taken them, however many follow.
import { type Clock, type Socket, type SocketPart, writeParts } from '@actorlog/io-interfaces'
import type { Block } from '@actorlog/runtime'
import { releaseAll } from './call.ts'
import type { ResponseQueue, Timed } from './response-queue.ts'

interface Written {
  readonly blocks: Block[]
  /** Counted from the beginning of the connection. */
  readonly endsAtByte: number
}

/** The answers that one socket sends. */
export class Outbox {
  readonly #socket: Socket
  #parts: SocketPart[] = []
  /** The blocks that `#parts` lie in. */
  #blocks: Block[] = []
  /** The requests that `#parts` answer. */
  readonly #timed: Timed[] = []
  /** Written but not yet taken by the kernel, oldest first. */
  readonly #written: Written[] = []
  #writtenBytes = 0

  constructor(socket: Socket) {
    this.#socket = socket
  }

  /** Nothing waits to be written. */
  get isEmpty(): boolean {
    return this.#parts.length === 0
  }

  /** Takes the answers that are due from the queue. */
  fill(queue: ResponseQueue): void {
    queue.drainInto(this.#parts, this.#blocks, this.#timed)
  }

  write(clock: Clock): void {
    const parts = this.#parts
    this.#parts = []
    for (const { stopwatch } of this.#timed) stopwatch?.lap('responseQueue')
    writeParts(this.#socket, parts)
    const now = clock.now()
    for (let timed = this.#timed.pop(); timed !== undefined; timed = this.#timed.pop()) {
      timed.stopwatch?.lap('responseSend', now)
      timed.times.observe(now - timed.arrivedAt, timed.stopwatch)
    }
    for (const { length } of parts) this.#writtenBytes += length
    if (this.#blocks.length > 0) {
      this.#written.push({ blocks: this.#blocks, endsAtByte: this.#writtenBytes })
      this.#blocks = []
    }
    this.releaseTaken()
  }

  /** Releases the memory of all that the kernel has taken. */
  releaseTaken(): void {
    const takenBytes = this.#writtenBytes - this.#socket.pendingBytes
    const left = this.#written.findIndex(({ endsAtByte }) => endsAtByte > takenBytes)
    const taken = this.#written.splice(0, left < 0 ? this.#written.length : left)
    for (const { blocks } of taken) releaseAll(blocks)
  }

  /** The socket is destroyed: the memory is no longer read. */
  close(): void {
    releaseAll(this.#blocks)
    for (const { blocks } of this.#written.splice(0)) releaseAll(blocks)
  }
}
