// Reads the lines of a file that grows, and that a new start may empty or replace at any time.

import { closeSync, fstatSync, openSync, readSync } from 'node:fs'

const CHUNK_BYTES = 64 * 1024
/** A longer line is returned in parts. */
const LINE_BYTES_MAX = 2 ** 20
/** The size does not show that a file was emptied and has grown again, so these last bytes are compared. */
const OVERLAP_BYTES = 1024
const NEWLINE = 0x0a
const NOTHING: Buffer = Buffer.alloc(0)

/** The file is open only during a call, because Windows cannot always remove an open file. */
export class LogReader {
  readonly #path: string
  #position = 0
  /** The bytes just before `#position`. */
  #overlap = NOTHING
  /** The beginning of a line whose end has not been written yet. */
  #unfinished = NOTHING

  constructor(path: string) {
    this.#path = path
  }

  /** Where the next line begins in the file. */
  get position(): number {
    return this.#position - this.#unfinished.length
  }

  /** Moves to the last `count` lines. */
  seekTail(count: number): void {
    this.#withFile((file) => {
      this.#position = startOfLastLines(file, count)
      const from = Math.max(0, this.#position - OVERLAP_BYTES)
      this.#overlap = bytesAt(file, from, this.#position - from)
    })
  }

  /** The next whole lines; undefined if nothing new has been written. */
  read(): string[] | undefined {
    return this.#withFile((file) => {
      const known = this.#overlap.length
      const bytes = bytesAt(file, this.#position - known, known + CHUNK_BYTES)
      if (!bytes.subarray(0, known).equals(this.#overlap)) {
        this.#position = 0
        this.#overlap = NOTHING
        return this.rest()
      }
      if (bytes.length === known) return undefined
      this.#position += bytes.length - known
      this.#overlap = bytes.subarray(-OVERLAP_BYTES)
      const text = Buffer.concat([this.#unfinished, bytes.subarray(known)])
      const end = text.lastIndexOf(NEWLINE)
      this.#unfinished = text.subarray(end + 1)
      if (end >= 0) return text.toString('utf8', 0, end).split('\n')
      return text.length > LINE_BYTES_MAX ? this.rest() : []
    })
  }

  /** The last line, if it has no line end. */
  rest(): string[] {
    const text = this.#unfinished.toString()
    this.#unfinished = NOTHING
    return text === '' ? [] : [text]
  }

  #withFile<Result>(use: (file: number) => Result): Result | undefined {
    let file: number
    try {
      file = openSync(this.#path, 'r')
    } catch (error) {
      if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined
      throw error
    }
    try {
      return use(file)
    } finally {
      closeSync(file)
    }
  }
}

function startOfLastLines(file: number, count: number): number {
  const { size } = fstatSync(file)
  if (count === 0) return size
  let left = count
  // The last byte belongs to the last line, whether it is a line end or not.
  for (let end = size - 1; end > 0; end -= CHUNK_BYTES) {
    const from = Math.max(0, end - CHUNK_BYTES)
    const bytes = bytesAt(file, from, end - from)
    for (let at = bytes.length - 1; at >= 0; at--) {
      if (bytes[at] === NEWLINE && --left === 0) return from + at + 1
    }
  }
  return 0
}

function bytesAt(file: number, position: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length)
  return bytes.subarray(0, readSync(file, bytes, 0, length, position))
}
