// Finds the messages in one direction of a connection, without holding back any bytes.
import type { Replacement } from './protocol.ts'

/** How much of a message is kept: enough for the comments before a statement. */
const HEAD_BYTES = 2_048

/** A message that has ended in the last read. */
export interface Message {
  /** Its first bytes, with the header. */
  readonly head: Buffer
  /** Within that read. Negative if the message began in an earlier read. */
  readonly start: number
  readonly end: number
}

export function replacing({ start, end }: Message, bytes: Buffer): Replacement[] {
  return [{ start, end, bytes }]
}

/** One direction of one connection. */
export class MessageReader {
  readonly #headerBytes: number
  readonly #sizeOf: (header: Buffer) => number
  readonly #head = Buffer.alloc(HEAD_BYTES)
  #seen = 0

  /** `sizeOf` gives the size of a whole message from its header. */
  constructor(headerBytes: number, sizeOf: (header: Buffer) => number) {
    this.#headerBytes = headerBytes
    this.#sizeOf = sizeOf
  }

  read(bytes: Buffer): Message[] {
    const messages: Message[] = []
    for (let at = 0; at < bytes.length;) {
      const count = Math.min(bytes.length - at, this.#due - this.#seen)
      if (this.#seen < HEAD_BYTES) bytes.copy(this.#head, this.#seen, at, at + count)
      at += count
      this.#seen += count
      if (this.#seen < this.#due) continue
      const head = Buffer.from(this.#head.subarray(0, this.#seen))
      messages.push({ head, start: at - this.#seen, end: at })
      this.#seen = 0
    }
    return messages
  }

  /** The size of the current message, as far as it is known. */
  get #due(): number {
    if (this.#seen < this.#headerBytes) return this.#headerBytes
    return Math.max(this.#headerBytes, this.#sizeOf(this.#head))
  }
}
