// Limits the open descriptors of a Files door: files not used recently are closed transparently, and reopened on their
// next use. All logs of a broker share one such door. Files are also closed when the process runs out of descriptors,
// and when the disk refuses to rename or remove them or their folder while they are open, as Windows does.

import { assert } from '@actorlog/assert'
import { type File, FileError, type Files, type OpenMode } from './files.ts'
import { PathTree } from './path-tree.ts'

/**
 * Wraps `files` so that at most `openMax` descriptors are open. Files removed while in use may exceed the limit.
 * At most half of them are `pinned`; a further one fails with EMFILE.
 * `counted` hears of each descriptor that is opened (1) or closed (-1).
 */
export function limitOpenFiles(
  files: Files,
  openMax: number,
  counted: (change: 1 | -1) => void = () => {},
): Files {
  assert(openMax >= 1, 'at least one file may be open', { openMax })
  const pool = new Pool(files, openMax, counted)
  /** Background syncs in flight, and those that wait for the descriptor of one. */
  let syncs = 0
  const waitingSyncs: (() => void)[] = []
  return {
    open(path, mode) {
      const isPinned = mode === 'pinned'
      if (isPinned && pool.pinned.size >= openMax / 2) throw new FileError('EMFILE', 'open', path)
      const file = new LimitedFile(pool, path, mode)
      file.wake('open')
      file.nameless = isPinned
      if (isPinned) pool.pinned.add(file)
      pool.add(file)
      return file
    },
    exists: (path) => files.exists(path),
    list: (path) => pool.withDescriptor(() => files.list(path)),
    makeFolder: (path) => files.makeFolder(path),
    rename: (from, to) => pool.rename(from, to),
    remove(path) {
      files.remove(path)
      pool.removed(path)
    },
    removeFolder(path) {
      pool.withDescriptor(() => pool.closingIfInUse([path], () => files.removeFolder(path)))
      pool.removed(path)
    },
    removeFoldersInBackground(paths, done) {
      pool.restWithin(paths)
      for (const path of paths) pool.removed(path)
      // Folders that are already gone make the second attempt end with ENOENT.
      const attempt = (): void =>
        files.removeFoldersInBackground(paths, (error) =>
          pool.shed(error) ? attempt() : done(error),
        )
      attempt()
    },
    syncFolder: (path) => pool.withDescriptor(() => files.syncFolder(path)),
    syncInBackground(paths, done) {
      const attempt = (): void => {
        syncs++
        files.syncInBackground(paths, (error) => {
          syncs--
          if (pool.shed(error)) return attempt()
          // Other syncs hold descriptors too, and each gives its own back soon.
          if (syncs > 0 && EXHAUSTED.has(error?.code ?? '')) return void waitingSyncs.push(attempt)
          waitingSyncs.shift()?.()
          done(error)
        })
      }
      attempt()
    },
    modifiedAt: (path) => files.modifiedAt(path),
    space: (path) => files.space(path),
    lock: (path) => pool.withDescriptor(() => files.lock(path)),
  }
}

/** The process, or the machine, has no descriptor left. */
const EXHAUSTED: ReadonlySet<string> = new Set(['EMFILE', 'ENFILE'])
/** How Windows refuses to replace or remove what is open. */
const IN_USE: ReadonlySet<string> = new Set(['EPERM', 'EBUSY', 'EACCES'])

/** The files of one limited door that its users have not closed. */
class Pool {
  readonly files: Files
  readonly pinned = new Set<LimitedFile>()
  readonly #openMax: number
  readonly #counted: (change: 1 | -1) => void
  readonly #byPath = new PathTree<LimitedFile>()
  /** In the order of the next eviction check. */
  readonly #awake = new Set<LimitedFile>()
  /** The disk has refused to replace or remove an open file, so later calls do not try that first. */
  #closesFirst = false

  constructor(files: Files, openMax: number, counted: (change: 1 | -1) => void) {
    this.#counted = counted
    this.files = files
    this.#openMax = openMax
  }

  add(file: LimitedFile): void {
    this.#byPath.add(file.path, file)
  }

  /** Frees one descriptor if the limit is reached. Files used since their last check are spared once (CLOCK). */
  makeRoom(): void {
    if (this.#awake.size < this.#openMax) return
    for (const file of this.#awake) {
      if (file.nameless) continue
      if (!file.isUsed) return file.rest()
      file.isUsed = false
      this.#awake.delete(file)
      this.#awake.add(file)
    }
  }

  /** Makes a call that needs a descriptor. Sockets, or other users of the process, may have taken the last one. */
  withDescriptor<Result>(call: () => Result): Result {
    for (;;) {
      try {
        return call()
      } catch (error) {
        if (!this.shed(error)) throw error
      }
    }
  }

  /** Closes half of the files if `error` is a lack of descriptors; true if that has freed any. */
  shed(error: unknown): boolean {
    if (!(error instanceof FileError && EXHAUSTED.has(error.code))) return false
    const named = [...this.#awake].filter(({ nameless }) => !nameless)
    for (const file of named.slice(0, Math.ceil(named.length / 2))) file.rest()
    return named.length > 0
  }

  /** Makes a call that renames or removes `paths`. Their files stay open, and so readable, where the disk allows it. */
  closingIfInUse(paths: readonly string[], call: () => void): void {
    if (this.#closesFirst) this.restWithin(paths)
    try {
      call()
    } catch (error) {
      const isInUse = error instanceof FileError && IN_USE.has(error.code)
      if (!isInUse || !this.restWithin(paths)) throw error
      call()
      this.#closesFirst = true
    }
  }

  /** Closes the descriptors at and below `paths`; false if there were none. */
  restWithin(paths: readonly string[]): boolean {
    const open = paths
      .flatMap((path) => this.#byPath.within(path))
      .filter((file) => this.#awake.has(file))
    for (const file of open) file.rest()
    return open.length > 0
  }

  woke(file: LimitedFile): void {
    this.#awake.add(file)
    this.#counted(1)
  }

  rested(file: LimitedFile): void {
    this.pinned.delete(file)
    if (this.#awake.delete(file)) this.#counted(-1)
  }

  closed(file: LimitedFile): void {
    this.#byPath.delete(file.path, file)
  }

  /** The files at and below `path` were removed, so they cannot be reopened. */
  removed(path: string): void {
    for (const file of this.#byPath.within(path)) {
      file.nameless = true
      this.closed(file)
    }
  }

  rename(from: string, to: string): void {
    this.closingIfInUse([from, to], () => this.files.rename(from, to))
    if (from === to) return
    this.removed(to)
    for (const file of this.#byPath.within(from)) {
      this.closed(file)
      file.path = to + file.path.slice(from.length)
      this.add(file)
    }
  }
}

class LimitedFile implements File {
  path: string
  /** Pinned, or removed while open: the descriptor must be kept, as the file cannot be reopened. */
  nameless = false
  /** Since the last eviction check. */
  isUsed = false
  readonly #pool: Pool
  #mode: OpenMode
  #file: File | undefined
  #closed = false

  constructor(pool: Pool, path: string, mode: OpenMode) {
    this.#pool = pool
    this.path = path
    this.#mode = mode
  }

  /** Returns the underlying file, opening it if necessary. */
  wake(operation: string): File {
    if (this.#file !== undefined) {
      this.isUsed = true
      return this.#file
    }
    if (this.#closed) throw new FileError('EBADF', operation, this.path)
    if (this.nameless) throw new FileError('ENOENT', operation, this.path)
    this.#pool.makeRoom()
    const file = this.#pool.withDescriptor(() => this.#pool.files.open(this.path, this.#mode))
    // Once created, the file must exist from then on: recreating it empty would hide a loss.
    if (this.#mode === 'create') this.#mode = 'update'
    this.#file = file
    this.#pool.woke(this)
    return file
  }

  /** Closes the descriptor until the next use. */
  rest(): void {
    this.#pool.rested(this)
    const file = this.#file
    this.#file = undefined
    file?.close()
  }

  read(target: Uint8Array, position: number): number {
    return this.wake('read').read(target, position)
  }

  write(source: Uint8Array, position: number): void {
    this.wake('write').write(source, position)
  }

  writeAll(sources: readonly Uint8Array[], position: number): void {
    this.wake('write').writeAll(sources, position)
  }

  prefetch(position: number, length: number): boolean {
    return this.wake('read').prefetch?.(position, length) ?? false
  }

  /** A closed file is not opened for this: the `read` that follows does that, and can report a failure. */
  transferTo(socket: number, position: number, length: number): number {
    this.isUsed = true
    return this.#file?.transferTo?.(socket, position, length) ?? 0
  }

  truncate(sizeBytes: number): void {
    this.#pool.withDescriptor(() => this.wake('truncate').truncate(sizeBytes))
  }

  sync(): void {
    this.wake('sync').sync()
  }

  size(): number {
    return this.wake('size').size()
  }

  close(): void {
    if (this.#closed) return
    this.#closed = true
    this.#pool.closed(this)
    this.rest()
  }
}
