// The regions that one thread sends from the segments of other threads. Such a segment cannot read them into memory
// before it changes. So a truncation ends the regions that it meets, whereas a renamed or removed file is still read
// through this thread's descriptor, until `sweep` copies its regions and closes it.

import { type BorrowedFile, FileError, type FileLoan, type Files } from '@actorlog/io-interfaces'
import { type LentRegion, LogRegion, type RegionEvents } from './log-region.ts'

const UNREADABLE_MAX = 1024

/** An open file, and the regions that still read it. */
interface Borrowing {
  readonly file: BorrowedFile
  readonly loan: FileLoan
  readonly regions: Set<LogRegion>
  /** Whether a region of the file was taken since the last sweep. */
  isUsed: boolean
}

/** Keeps one descriptor for each segment that is being sent. */
export class BorrowedRegions {
  readonly #files: Files
  readonly #transferred: RegionEvents['transferred']
  readonly #byPath = new Map<string, Borrowing>()
  /**
   * The places where a read has failed. Only the lender can tell a broken disk from its own truncation, but the lender
   * skips reading lent batches. So the next region at such a place is refused, and the lender reads the batches itself.
   */
  readonly #unreadable = new Set<string>()

  constructor(files: Files, transferred: RegionEvents['transferred']) {
    this.#files = files
    this.#transferred = transferred
  }

  /** No file is open, so no `sweep` is needed. */
  get isEmpty(): boolean {
    return this.#byPath.size === 0
  }

  /** Undefined if the file has changed since the region was chosen, or cannot be opened or read. */
  take({ loan, position, length, baseOffset }: LentRegion): LogRegion | undefined {
    if (this.#unreadable.size > 0 && this.#unreadable.delete(placeOf(loan, position)))
      return undefined
    const borrowing = this.#current(loan) ?? this.#open(loan)
    if (borrowing === undefined) return undefined
    borrowing.isUsed = true
    const { file, regions } = borrowing
    return new LogRegion({ file, position, length, baseOffset }, regions, {
      transferred: this.#transferred,
      failed: () => this.#noteUnreadable(placeOf(loan, position)),
    })
  }

  /** Closes the files that have changed, and those that nobody has used since the last sweep. */
  sweep(): void {
    for (const borrowing of this.#byPath.values()) {
      const isIdle = !borrowing.isUsed && borrowing.regions.size === 0
      if (isIdle || borrowing.file.hasChanged()) this.#close(borrowing)
      borrowing.isUsed = false
    }
  }

  #noteUnreadable(place: string): void {
    const [oldest] = this.#unreadable.size >= UNREADABLE_MAX ? this.#unreadable : []
    if (oldest !== undefined) this.#unreadable.delete(oldest)
    this.#unreadable.add(place)
  }

  #current(loan: FileLoan): Borrowing | undefined {
    const known = this.#byPath.get(loan.path)
    if (known === undefined) return undefined
    if (known.loan.changeCount <= loan.changeCount && !known.file.hasChanged()) return known
    this.#close(known)
    return undefined
  }

  #open(loan: FileLoan): Borrowing | undefined {
    const file = this.#borrow(loan)
    if (file === undefined) return undefined
    const borrowing = { file, loan, regions: new Set<LogRegion>(), isUsed: true }
    this.#byPath.set(loan.path, borrowing)
    return this.#current(loan)
  }

  /** The lender meets a failure of the disk too, and reports it. */
  #borrow(loan: FileLoan): BorrowedFile | undefined {
    try {
      return this.#files.borrow?.(loan)
    } catch (error) {
      if (!(error instanceof FileError)) throw error
      if (error.code !== 'EMFILE') return undefined
    }
    const idle = this.#byPath.values().find(({ regions }) => regions.size === 0)
    if (idle === undefined) return undefined
    this.#close(idle)
    return this.#borrow(loan)
  }

  #close({ file, loan, regions }: Borrowing): void {
    this.#byPath.delete(loan.path)
    LogRegion.detach(regions)
    try {
      file.close()
    } catch (error) {
      // Nothing was written through it.
      if (!(error instanceof FileError)) throw error
    }
  }
}

function placeOf({ path }: FileLoan, position: number): string {
  return `${position} ${path}`
}
