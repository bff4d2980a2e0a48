// Scans the batches of a log file through a buffer. Only headers are read, unless the buffer happens to cover the
// bodies too or a caller asks for them.

import { firstBytes } from '@actorlog/bytes'
import type { File } from '@actorlog/io-interfaces'
import { RecordBatch, stepBatch } from '@actorlog/records'

/** For lookups: enough for a few dozen small batches. */
export const LOOKUP_BUFFER_BYTES: number = 8 * 1024
/** For scans of whole segments. */
export const SCAN_BUFFER_BYTES: number = 1024 * 1024

/** The range to scan; the scanner needs `buffer` to itself. */
export interface ScanRange {
  readonly start: number
  readonly end: number
  readonly buffer: Uint8Array
}

/** A cursor over batches: call `next` until it returns false. */
export class BatchScanner {
  /** Holds the batch's header, from `at` on. `next` and `loadWhole` may replace the array. */
  bytes: Uint8Array
  at = 0
  /** Position of the batch in the file. */
  position: number
  /** Bytes of the batch; 0 before the first `next`. */
  sizeBytes = 0
  /** Why the scan stopped before `end`: a partial batch, or bytes that are not a batch. */
  fault: 'torn' | 'length' | 'magic' | 'number-too-large' | undefined
  readonly #file: File
  #end: number
  #bufferStart = 0
  #bufferEnd = 0

  constructor(file: File, range: ScanRange) {
    this.#file = file
    this.bytes = range.buffer
    this.position = range.start
    this.#end = range.end
  }

  next(): boolean {
    if (this.fault !== undefined) return false
    this.position += this.sizeBytes
    this.sizeBytes = 0
    if (this.position >= this.#end) return false
    if (this.position + RecordBatch.HEADER_BYTES > this.#bufferEnd) this.#fill(this.bytes)
    this.at = this.position - this.#bufferStart
    const step = stepBatch(this.bytes, this.at, this.at + this.#end - this.position)
    if (typeof step === 'number') {
      this.sizeBytes = step
      return true
    }
    this.fault = step === 'end' ? 'torn' : step.reason
    return false
  }

  /** Loads the whole batch into `bytes`. The buffer may grow to its size, which the file's size limits. */
  loadWhole(): void {
    if (this.position + this.sizeBytes > this.#bufferEnd) {
      const fits = this.sizeBytes <= this.bytes.length
      this.#fill(fits ? this.bytes : new Uint8Array(this.sizeBytes))
    }
    this.at = this.position - this.#bufferStart
  }

  #fill(buffer: Uint8Array): void {
    if (this.#bufferEnd >= this.#end && buffer === this.bytes && this.#holdsPosition()) return
    const length = Math.min(buffer.length, this.#end - this.position)
    const read = this.#file.read(firstBytes(buffer, length), this.position)
    // The file is shorter than expected: treat the missing part as a torn tail.
    if (read < length) this.#end = this.position + read
    this.bytes = buffer
    this.#bufferStart = this.position
    this.#bufferEnd = this.position + read
  }

  #holdsPosition(): boolean {
    return this.position >= this.#bufferStart && this.position < this.#bufferEnd
  }
}
