// The door to the disk. Calls are synchronous unless stated otherwise: a data thread may block, and every crash point
// is a call that can be counted. Paths are absolute or relative to the door's root; the separator is '/'.

/** A failed disk operation. `code` is the system's: ENOSPC, EIO, ENOENT, EEXIST, EACCES, … */
export class FileError extends Error {
  override readonly name = 'FileError'
  readonly code: string
  readonly operation: string
  readonly path: string

  constructor(code: string, operation: string, path: string, options?: ErrorOptions) {
    super(`${operation} ${path}: ${code}`, options)
    this.code = code
    this.operation = operation
    this.path = path
  }
}

/**
 * `read`: must exist, read-only. `update`: must exist. `create`: created if missing, otherwise kept. `pinned`: as
 * `read`, but never opened again by its path, which another thread may give to another file.
 */
export type OpenMode = 'read' | 'update' | 'create' | 'pinned'

/** An open file. Positions and sizes are in bytes. Every failure throws FileError. */
export interface File {
  readonly path: string
  /** Fills `target` from `position` and returns the byte count, which is smaller only at the end of the file. */
  read(target: Uint8Array, position: number): number
  /** Writes all of `source` at `position`, retrying short writes. A gap before `position` reads as zeros. */
  write(source: Uint8Array, position: number): void
  /** Writes the parts consecutively from `position`, in as few system calls as possible. */
  writeAll(sources: readonly Uint8Array[], position: number): void
  /**
   * Brings these bytes into the page cache, for `transferTo`. False if they must be copied instead, also if that
   * failed: `read` then says why.
   */
  prefetch?(position: number, length: number): boolean
  /**
   * Sends bytes to the descriptor of a socket without a copy, and returns how many it took: 0 if it is full, and after
   * any failure, which a `read` and a write to the socket then tell apart. No later truncation changes what was sent.
   */
  transferTo?(socket: number, position: number, length: number): number
  /** Names the file as it is now, for `Files.borrow` on another thread. Undefined if that cannot be done. */
  lend?(): FileLoan | undefined
  /** Truncates the file, or extends it with zeros, to `sizeBytes`. */
  truncate(sizeBytes: number): void
  /** Makes the file's bytes and size durable (fdatasync), but not its name. */
  sync(): void
  size(): number
  /** Idempotent; any other call after it throws EBADF. */
  close(): void
}

/** A file at one moment; plain data. */
export interface FileLoan {
  readonly path: string
  /** Never falls from one loan to the next. */
  readonly changeCount: number
}

/** Another thread's file. `read` and `transferTo` return 0 for bytes that a truncation may have met since the loan. */
export interface BorrowedFile extends Pick<File, 'read' | 'transferTo' | 'close'> {
  /** Whether it may have been truncated, renamed or removed since the loan. */
  hasChanged(): boolean
}

/** How the files of a folder reach a plaintext socket. `reason` names the binding, or why there is none. */
export interface SendPath {
  readonly path: 'sendfile' | 'copy'
  readonly reason: string
}

/** Called once when background work has ended, with its error if it failed. */
export type Done = (error: FileError | undefined) => void

/** The contents of a folder: names of files and folders, each in ascending order. */
export interface Listing {
  readonly files: readonly string[]
  readonly folders: readonly string[]
}

/** The size of a disk, and the bytes still available to this process. */
export interface DiskSpace {
  readonly totalBytes: number
  readonly freeBytes: number
}

/** The part of a file system that a log needs. A file stays readable through its handle after `remove`. */
export interface Files {
  open(path: string, mode: OpenMode): File
  /** Opens a file that another thread has lent. Undefined where `File.lend` is. */
  borrow?(loan: FileLoan): BorrowedFile | undefined
  /** Precedes a fault that overwrites lent files: no borrower gets another byte of any file that is lent so far. */
  revokeLoans?(): void
  exists(path: string): boolean
  list(path: string): Listing
  /** Creates the folder and its parents; a no-op if it exists. */
  makeFolder(path: string): void
  /** Atomically renames a file, replacing the target, or a folder. Durable after `syncFolder` of the parent. */
  rename(from: string, to: string): void
  /** Removes a file; throws ENOENT if it is missing. */
  remove(path: string): void
  /** Removes a folder and its contents; throws ENOENT if it is missing. */
  removeFolder(path: string): void
  /**
   * Removes several folders, one after another, without blocking this thread: freeing gigabytes takes a while. `done`
   * is called as in `syncInBackground`.
   */
  removeFoldersInBackground(paths: readonly string[], done: Done): void
  /** Makes the creation, renaming and removal of names in this folder durable. */
  syncFolder(path: string): void
  /**
   * Makes files and folders durable, one after another, without blocking this thread: on a busy disk a sync waits for
   * the writes of all processes. `done` is called once on this thread, possibly before this returns.
   */
  syncInBackground(paths: readonly string[], done: Done): void
  /** The time of the last change, in wall-clock ms. */
  modifiedAt(path: string): number
  /** The space on the disk that holds `path`; undefined if unknown. */
  space(path: string): DiskSpace | undefined
  /** Locks the folder for this process (with a `.lock` file); throws FileError EBUSY if it is already locked. */
  lock(path: string): FolderLock
}

/** A lock on a folder. `release` is idempotent. */
export interface FolderLock {
  release(): void
}
