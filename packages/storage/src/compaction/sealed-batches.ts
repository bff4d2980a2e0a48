// Reads the batches of a sealed segment from its file, independently of the log that owns it: whole, and with verified
// checksums. Compaction must not rewrite a corrupt batch with a valid checksum.

import type { File } from '@actorlog/io-interfaces'
import { RecordBatch } from '@actorlog/records'
import { BatchScanner } from '../batch-scanner.ts'
import { LOG_SUFFIX, type LogPlace, offsetFileName } from '../format.ts'
import { StorageError } from '../storage-error.ts'

/** The segment to read, and where to start. */
export interface SealedRange {
  readonly baseOffset: number
  readonly startPosition: number
  readonly sizeBytes: number
}

/** A cursor: after each `next` that returns true, the batch is in `bytes` from `at` on. Must be closed. */
export class SealedBatches {
  readonly #folder: string
  readonly #file: File
  readonly #scanner: BatchScanner
  readonly #end: number

  constructor(place: LogPlace, range: SealedRange, buffer: Uint8Array) {
    this.#folder = place.folder
    this.#file = place.files.open(
      `${place.folder}/${offsetFileName(range.baseOffset, LOG_SUFFIX)}`,
      'read',
    )
    this.#end = range.sizeBytes
    this.#scanner = new BatchScanner(this.#file, {
      start: range.startPosition,
      end: range.sizeBytes,
      buffer,
    })
  }

  get bytes(): Uint8Array {
    return this.#scanner.bytes
  }

  get at(): number {
    return this.#scanner.at
  }

  get sizeBytes(): number {
    return this.#scanner.sizeBytes
  }

  /** False at the end; throws StorageError CORRUPT if the segment is damaged. */
  next(): boolean {
    const scanner = this.#scanner
    if (!scanner.next()) {
      if (scanner.position === this.#end && scanner.fault === undefined) return false
      throw new StorageError('CORRUPT', this.#folder)
    }
    scanner.loadWhole()
    if (RecordBatch.crcMatches(scanner.bytes, scanner.at)) return true
    throw new StorageError('CORRUPT', this.#folder)
  }

  close(): void {
    this.#file.close()
  }
}
