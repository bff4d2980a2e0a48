// Lets one thread send the files that others write. The borrower opens a descriptor of its own, since the lender's is
// closed when its thread is killed, and the number then belongs to the next file.
//
// A lender announces each change before it makes it. The borrower sends only under the lock that an announcement
// takes. So bytes are either in the socket before their truncation begins, or are not sent.

import {
  announceChange,
  announceChangeOfAll,
  changeCount,
  type FileChanges,
  FileWatch,
} from './file-changes.ts'
import type { BorrowedFile, File, FileLoan, Files } from './files.ts'

/** What the threads that lend files to each other share. */
export interface Lending {
  readonly changes: FileChanges
  /** Runs a section while none of the other threads runs one. */
  readonly exclusive: <Result>(section: () => Result) => Result
}

/**
 * Adds `File.lend` and `Files.borrow`. A lent file and its folder must be changed only through this wrapper, by the
 * thread that lends it. The `path` of an open file must follow renames, as with `limitOpenFiles`.
 */
export function lendingFiles(files: Files, lending: Lending): Files {
  const announce = (paths: readonly string[]): void =>
    lending.exclusive(() => {
      for (const path of paths) announceChange(lending.changes, path)
    })
  return {
    open: (path, mode) => new LendableFile(files.open(path, mode), lending),
    borrow: (loan) => new Borrowed(files.open(loan.path, 'pinned'), loan, lending),
    revokeLoans: () => lending.exclusive(() => announceChangeOfAll(lending.changes)),
    exists: (path) => files.exists(path),
    list: (path) => files.list(path),
    makeFolder: (path) => files.makeFolder(path),
    rename(from, to) {
      announce([from, to])
      files.rename(from, to)
    },
    remove(path) {
      announce([path])
      files.remove(path)
    },
    removeFolder(path) {
      announce([path])
      files.removeFolder(path)
    },
    removeFoldersInBackground(paths, done) {
      announce(paths)
      files.removeFoldersInBackground(paths, done)
    },
    syncFolder: (path) => files.syncFolder(path),
    syncInBackground: (paths, done) => files.syncInBackground(paths, done),
    modifiedAt: (path) => files.modifiedAt(path),
    space: (path) => files.space(path),
    lock: (path) => files.lock(path),
  }
}

class LendableFile implements File {
  readonly #file: File
  readonly #lending: Lending

  constructor(file: File, lending: Lending) {
    this.#file = file
    this.#lending = lending
  }

  get path(): string {
    return this.#file.path
  }

  /** Needs no lock: the count includes every change of this thread, and no other changes the file. */
  lend(): FileLoan {
    return { path: this.path, changeCount: changeCount(this.#lending.changes) }
  }

  truncate(sizeBytes: number): void {
    const { changes, exclusive } = this.#lending
    if (sizeBytes < this.size()) exclusive(() => announceChange(changes, this.path, sizeBytes))
    this.#file.truncate(sizeBytes)
  }

  read(target: Uint8Array, position: number): number {
    return this.#file.read(target, position)
  }

  write(source: Uint8Array, position: number): void {
    this.#file.write(source, position)
  }

  writeAll(sources: readonly Uint8Array[], position: number): void {
    this.#file.writeAll(sources, position)
  }

  prefetch(position: number, length: number): boolean {
    return this.#file.prefetch?.(position, length) ?? false
  }

  transferTo(socket: number, position: number, length: number): number {
    return this.#file.transferTo?.(socket, position, length) ?? 0
  }

  sync(): void {
    this.#file.sync()
  }

  size(): number {
    return this.#file.size()
  }

  close(): void {
    this.#file.close()
  }
}

class Borrowed implements BorrowedFile {
  readonly #file: File
  readonly #exclusive: Lending['exclusive']
  readonly #watch: FileWatch

  constructor(file: File, loan: FileLoan, { changes, exclusive }: Lending) {
    this.#file = file
    this.#exclusive = exclusive
    this.#watch = new FileWatch(changes, loan.path, loan.changeCount)
    // The path may have named another file by the time of the open.
    if (this.hasChanged()) this.#watch.intactBytes = 0
  }

  hasChanged(): boolean {
    const watch = this.#watch
    this.#exclusive(() => watch.catchUp())
    return watch.isMoved || watch.intactBytes < Number.POSITIVE_INFINITY
  }

  /** A read can be judged afterwards, so no lender waits for the disk here. */
  read(target: Uint8Array, position: number): number {
    const count = this.#file.read(target, position)
    return this.#exclusive(() => this.#isIntact(position + count)) ? count : 0
  }

  transferTo(socket: number, position: number, length: number): number {
    return this.#exclusive(() =>
      this.#isIntact(position + length)
        ? (this.#file.transferTo?.(socket, position, length) ?? 0)
        : 0,
    )
  }

  close(): void {
    this.#file.close()
  }

  #isIntact(end: number): boolean {
    this.#watch.catchUp()
    return end <= this.#watch.intactBytes
  }
}
