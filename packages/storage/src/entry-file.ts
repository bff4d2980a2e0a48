// A file of fixed-size entries, appended to or truncated at its end: the base of the three indexes. New entries are
// buffered and written a few dozen at a time. The file may lag behind until the log is flushed, because recovery
// rebuilds it. Indexes are not kept in memory: a search reads the file, and may keep the last block.

import { assert } from '@actorlog/assert'
import type { File, Files } from '@actorlog/io-interfaces'

/** Size of the write buffer: 63 entries of an offset index, 42 of a time index. */
const TAIL_BYTES = 504
/** Once a binary search is this close, it reads the rest in one go. */
const BLOCK_BYTES = 4080

/** Shared by all searches on this thread: no search keeps it past its call. */
const block = new Uint8Array(BLOCK_BYTES)
const blockView = new DataView(block.buffer)

/** A copy of the file's entries from `first` on. */
interface KeptBlock {
  readonly first: number
  readonly view: DataView
}

/** Entries in ascending order, numbered from 0. */
export class EntryFile {
  readonly path: string
  readonly entryBytes: number
  readonly #files: Files
  readonly #tailMax: number
  #file: File | undefined
  /** Number of entries in the file; later ones are in the tail. */
  #written: number
  #tailCount = 0
  /** Entries were added or dropped; reset by the segment, which remembers what to sync. */
  hasChanged = false
  #tail: DataView | undefined
  #kept: KeptBlock | undefined

  /** Reads only the file's size; a missing file has no entries, and is created by the first write. */
  constructor(files: Files, path: string, entryBytes: number) {
    this.#files = files
    this.path = path
    this.entryBytes = entryBytes
    this.#tailMax = Math.floor(TAIL_BYTES / entryBytes)
    this.#written = 0
    if (!files.exists(path)) return
    this.#written = Math.floor(this.#open().size() / entryBytes)
  }

  get count(): number {
    return this.#written + this.#tailCount
  }

  get sizeBytes(): number {
    return this.count * this.entryBytes
  }

  /** Reserves the next entry and returns its position in `view`, where the caller writes `entryBytes` bytes. */
  reserve(): number {
    if (this.#tailCount === this.#tailMax) this.writeOut()
    this.hasChanged = true
    return this.#tailCount++ * this.entryBytes
  }

  /** The buffer that holds reserved entries. */
  get view(): DataView {
    this.#tail ??= new DataView(new ArrayBuffer(this.#tailMax * this.entryBytes))
    return this.#tail
  }

  /** Entry `index`; valid until the next call. */
  entry(index: number): DataView {
    assert(index >= 0 && index < this.count, 'an entry that is there', { index, count: this.count })
    const { entryBytes } = this
    if (index >= this.#written) {
      return new DataView(this.view.buffer, (index - this.#written) * entryBytes, entryBytes)
    }
    this.#read(index, 1)
    return new DataView(block.buffer, 0, entryBytes)
  }

  /**
   * Index of the last entry for which `holds` is true, or -1; it must hold for all entries before that one. With
   * `isSequential`, the next such search is likely to end nearby, and then needs no read.
   */
  search(holds: (view: DataView, at: number) => boolean, isSequential = false): number {
    const { entryBytes } = this
    if (this.#tailCount > 0 && holds(this.view, 0)) {
      return this.#written + lastWhere(this.view, this.#tailCount, entryBytes, holds)
    }
    const kept = isSequential ? this.#searchKept(holds) : undefined
    if (kept !== undefined) return kept
    let low = 0
    let high = this.#written
    const blockEntries = Math.floor(BLOCK_BYTES / entryBytes)
    while (high - low > blockEntries) {
      const middle = (low + high) >>> 1
      this.#read(middle, 1)
      if (holds(blockView, 0)) low = middle
      else high = middle
    }
    if (high === low) return -1
    this.#read(low, high - low)
    if (isSequential)
      this.#kept = {
        first: low,
        view: new DataView(block.buffer.slice(0, (high - low) * entryBytes)),
      }
    return low + lastWhere(blockView, high - low, entryBytes, holds)
  }

  /** Drops all entries from `count` on. */
  truncate(count: number): void {
    if (count >= this.count) return
    this.hasChanged = true
    if (count < this.#written) {
      this.#kept = undefined
      this.#open().truncate(count * this.entryBytes)
      this.#written = count
      this.#tailCount = 0
    } else {
      this.#tailCount = count - this.#written
    }
  }

  writeOut(): void {
    if (this.#tailCount === 0) return
    const bytes = new Uint8Array(this.view.buffer, 0, this.#tailCount * this.entryBytes)
    this.#open().write(bytes, this.#written * this.entryBytes)
    this.#written += this.#tailCount
    this.#tailCount = 0
  }

  /** Writes all entries, and makes the file end with them. */
  complete(): void {
    this.writeOut()
    const file = this.#open()
    const size = this.#written * this.entryBytes
    if (file.size() !== size) file.truncate(size)
  }

  close(): void {
    this.#file?.close()
    this.#file = undefined
    this.#kept = undefined
  }

  /** Undefined if the result may lie outside the kept block. */
  #searchKept(holds: (view: DataView, at: number) => boolean): number | undefined {
    if (this.#kept === undefined) return undefined
    const { first, view } = this.#kept
    const count = view.byteLength / this.entryBytes
    const found = lastWhere(view, count, this.entryBytes, holds)
    const mayBeLater = found === count - 1 && first + count < this.#written
    return found < 0 || mayBeLater ? undefined : first + found
  }

  #open(): File {
    this.#file ??= this.#files.open(this.path, 'create')
    return this.#file
  }

  #read(index: number, count: number): void {
    const target = block.subarray(0, count * this.entryBytes)
    const length = this.#open().read(target, index * this.entryBytes)
    assert(length === target.length, 'an index is not cut behind our back', { path: this.path })
  }
}

function lastWhere(
  view: DataView,
  count: number,
  entryBytes: number,
  holds: (view: DataView, at: number) => boolean,
): number {
  let low = -1
  let high = count
  while (high - low > 1) {
    const middle = (low + high) >> 1
    if (holds(view, middle * entryBytes)) low = middle
    else high = middle
  }
  return low
}
