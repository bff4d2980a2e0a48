// The real disk, through Node's synchronous calls, without buffering; other threads are used only for background
// syncs and removals. Works in any worker; Node closes the files that a terminated worker left open.

import fs from 'node:fs'
import { dirname, resolve, sep } from 'node:path'
import process from 'node:process'
import {
  type DiskSpace,
  type File,
  FileError,
  type Files,
  type FolderLock,
  type Listing,
  type OpenMode,
  syncNow,
} from '@actorlog/io-interfaces'
import { nanoid } from 'nanoid'
import { lockFolder } from './folder-lock.ts'
import { maySendfile, pathOf, prefetch, protectSentPages, transfer } from './sendfile.ts'
import { nodeSyncMeans, ownsThreadPool, SyncThreads } from './sync-threads.ts'
import { systemCalls } from './system-calls.ts'
import { systemCodeOf } from './system-code.ts'

/** The most buffers per `writev` (IOV_MAX on Linux and macOS). */
const PARTS_MAX = 1024

/** Freeing a smaller file takes a few milliseconds at most. */
const LARGE_FILE_BYTES = 8 * 1024 * 1024

/** Once a descriptor has added this much to its file, an eighth of its additions is allocated ahead, at most this. */
const RESERVE_BYTES = 8 * 1024 * 1024

/** With less free space nothing is allocated ahead: it would be taken from the files that are written next. */
const RESERVE_FREE_BYTES_MIN = 1024 * 1024 * 1024

/** More than the file system's own blocks for one file. */
const SPARE_BYTES_MAX = 256 * 1024

const FLAGS: Readonly<Record<OpenMode, number>> = {
  read: fs.constants.O_RDONLY,
  pinned: fs.constants.O_RDONLY,
  update: fs.constants.O_RDWR,
  create: fs.constants.O_RDWR | fs.constants.O_CREAT,
}

/** How systems say that they cannot open or sync a folder: Windows, and some network and FUSE file systems. */
const NO_FOLDER_SYNC: ReadonlySet<string> = new Set([
  'EPERM',
  'EISDIR',
  'EINVAL',
  'ENOTSUP',
  'EBADF',
])

/** How Windows refuses a rename while a virus scanner or an indexer reads the file, and the pauses between attempts. */
const IN_USE: ReadonlySet<string> = new Set(['EPERM', 'EBUSY', 'EACCES'])
const RENAME_PAUSES_MS = [1, 4, 20, 75, 400] as const

/**
 * What macOS and Windows leave in any folder, which `list` does not show. `._NAME` holds the attributes of NAME, and
 * comes and goes with it; a folder of such a name is a topic's.
 */
const SYSTEM_FILE = /^(\._.*|\.DS_Store|Thumbs\.db|desktop\.ini)$/s
/** Those of archives and volumes. Some cannot be read. */
const SYSTEM_FOLDERS: ReadonlySet<string> = new Set([
  '__MACOSX',
  '.AppleDouble',
  '.DocumentRevisions-V100',
  '.fseventsd',
  '.Spotlight-V100',
  '.TemporaryItems',
  '.Trashes',
  '$RECYCLE.BIN',
  'System Volume Information',
])

/** The Files door to this machine's disk. */
export const nodeFiles: Files = {
  open(path: string, mode: OpenMode): File {
    const descriptor = guard('open', path, () => fs.openSync(path, FLAGS[mode]))
    // Windows opens folders for writing too.
    const mayBeFolder = mode === 'read' || isWindows()
    if (mayBeFolder && guard('open', path, () => fs.fstatSync(descriptor)).isDirectory()) {
      fs.closeSync(descriptor)
      throw new FileError('EISDIR', 'open', path)
    }
    return new NodeFile(path, descriptor)
  },

  exists(path: string): boolean {
    return guard('exists', path, () => fs.statSync(path, { throwIfNoEntry: false })) !== undefined
  },

  list(path: string): Listing {
    const entries = guard('list', path, () => fs.readdirSync(path, { withFileTypes: true }))
    const files: string[] = []
    const folders: string[] = []
    for (const entry of entries) {
      if (SYSTEM_FOLDERS.has(entry.name)) continue
      if (isFolder(path, entry)) folders.push(entry.name)
      else if (!SYSTEM_FILE.test(entry.name)) files.push(entry.name)
    }
    return { files: files.sort(), folders: folders.sort() }
  },

  makeFolder(path: string): void {
    guard('makeFolder', path, () => makeFolders(path))
  },

  rename(from: string, to: string): void {
    guard('rename', from, () => rename(from, to))
  },

  remove(path: string): void {
    guard('remove', path, () => unlink(path))
  },

  removeFolder(path: string): void {
    guard('removeFolder', path, () => fs.rmSync(path, { recursive: true }))
  },

  removeFoldersInBackground(
    paths: readonly string[],
    done: (error: FileError | undefined) => void,
  ): void {
    const [path, ...rest] = paths
    if (path === undefined) return done(undefined)
    fs.rm(path, { recursive: true }, (error) => {
      if (error !== null) done(fileError(error, 'removeFolder', path) as FileError)
      else nodeFiles.removeFoldersInBackground(rest, done)
    })
  },

  syncFolder(path: string): void {
    guard('syncFolder', path, () => {
      let descriptor: number | undefined
      try {
        descriptor = fs.openSync(path, fs.constants.O_RDONLY)
        fs.fsyncSync(descriptor)
      } catch (error) {
        if (!NO_FOLDER_SYNC.has(codeOf(error))) throw error
      } finally {
        if (descriptor !== undefined) fs.closeSync(descriptor)
      }
    })
  },

  syncInBackground(paths: readonly string[], done: (error: FileError | undefined) => void): void {
    // There, a descriptor that the thread pool holds would make the renaming of its folder fail.
    if (isWindows()) return syncNow(nodeFiles, paths, done)
    const next = (index: number): void => {
      const path = paths[index]
      if (path === undefined) return done(undefined)
      syncPath(path, (error) => {
        if (error === null) next(index + 1)
        else done(fileError(error, 'sync', path) as FileError)
      })
    }
    next(0)
  },

  modifiedAt(path: string): number {
    return guard('modifiedAt', path, () => fs.statSync(path)).mtimeMs
  },

  space(path: string): DiskSpace {
    const { blocks, bavail, bsize } = guard('space', path, () => fs.statfsSync(path))
    return { totalBytes: blocks * bsize, freeBytes: bavail * bsize }
  },

  lock(path: string): FolderLock {
    return guard('lock', path, () => lockFolder(path))
  },
}

class NodeFile implements File {
  readonly path: string
  /** -1 once closed: the system rejects that with EBADF, whereas a stale descriptor might refer to another file. */
  #descriptor: number
  #maySendfile: boolean | undefined
  /** The position of the first write; undefined before it. */
  #writtenFrom: number | undefined
  /** Up to here, allocating ahead was considered. */
  #reservedTo = 0

  constructor(path: string, descriptor: number) {
    this.path = path
    this.#descriptor = descriptor
  }

  read(target: Uint8Array, position: number): number {
    let done = 0
    try {
      while (done < target.length) {
        const count = fs.readSync(
          this.#open('read'),
          target,
          done,
          target.length - done,
          position + done,
        )
        if (count === 0) break
        done += count
      }
    } catch (error) {
      throw fileError(error, 'read', this.path)
    }
    return done
  }

  write(source: Uint8Array, position: number): void {
    this.#reserve(position)
    let done = 0
    try {
      while (done < source.length) {
        done += fs.writeSync(
          this.#open('write'),
          source,
          done,
          source.length - done,
          position + done,
        )
      }
    } catch (error) {
      throw fileError(error, 'write', this.path)
    }
  }

  writeAll(sources: readonly Uint8Array[], position: number): void {
    this.#reserve(position)
    let at = position
    for (let first = 0; first < sources.length; first += PARTS_MAX) {
      at = this.#writeParts(sources.slice(first, first + PARTS_MAX), at)
    }
  }

  prefetch(position: number, length: number): boolean {
    const descriptor = this.#open('read')
    return this.#takesSystemCalls && prefetch(descriptor, position, length)
  }

  transferTo(socket: number, position: number, length: number): number {
    return this.#takesSystemCalls ? transfer(socket, this.#descriptor, position, length) : 0
  }

  truncate(sizeBytes: number): void {
    // ext4 treats a file truncated to 0 bytes, even an empty one, as being replaced: closing it later flushes all its
    // data and blocks (auto_da_alloc).
    const before = this.size()
    if (before === sizeBytes) return
    // Whoever has sent the file, also an earlier life of the broker: its bytes may still be in a socket.
    if (sizeBytes > 0 && sizeBytes < before && this.#takesSystemCalls) this.#protect(sizeBytes)
    guard('truncate', this.path, () => fs.ftruncateSync(this.#open('truncate'), sizeBytes))
    this.#reservedTo = 0
  }

  sync(): void {
    guard('sync', this.path, () => fs.fdatasyncSync(this.#open('sync')))
  }

  size(): number {
    return guard('size', this.path, () => fs.fstatSync(this.#open('size'))).size
  }

  close(): void {
    const descriptor = this.#descriptor
    if (descriptor === -1) return
    this.#descriptor = -1
    // If that fails the blocks stay until the file is removed, and nothing is lost.
    if (this.#reservedTo > 0 || (this.#writtenFrom ?? 0) >= RESERVE_BYTES)
      errorOf(() => freeSpareBlocks(descriptor))
    guard('close', this.path, () => fs.closeSync(descriptor))
  }

  get #takesSystemCalls(): boolean {
    if (this.#descriptor === -1) return false
    this.#maySendfile ??= maySendfile(this.#descriptor)
    return this.#maySendfile
  }

  /**
   * Appends into allocated blocks cost less CPU. The file's size does not count: thousands of large logs may get one
   * small batch each after a start, or be opened again for every batch.
   */
  #reserve(position: number): void {
    this.#writtenFrom ??= position
    const added = position - this.#writtenFrom
    if (added < RESERVE_BYTES || position < this.#reservedTo || !this.#takesSystemCalls) return
    const calls = systemCalls()
    if (typeof calls === 'string') return
    const length = Math.min(Math.floor(added / 8), RESERVE_BYTES)
    this.#reservedTo = position + length
    if (freeBytesBeside(this.#descriptor) >= RESERVE_FREE_BYTES_MIN)
      calls.reserve(this.#descriptor, position, length)
  }

  #protect(position: number): void {
    try {
      protectSentPages(this.#descriptor, position)
    } catch (error) {
      // An overlay on a file system without O_DIRECT must still be able to truncate.
      if (codeOf(error) !== 'EINVAL') throw fileError(error, 'truncate', this.path)
    }
  }

  #open(operation: string): number {
    if (this.#descriptor === -1) throw new FileError('EBADF', operation, this.path)
    return this.#descriptor
  }

  /** Writes all parts with one gathered call; a short write is completed part by part. Returns the end position. */
  #writeParts(parts: readonly Uint8Array[], position: number): number {
    let written = guard('write', this.path, () =>
      fs.writevSync(this.#open('write'), parts, position),
    )
    let at = position
    for (const part of parts) {
      if (written < part.length) this.write(part.subarray(written), at + written)
      written = Math.max(0, written - part.length)
      at += part.length
    }
    return at
  }
}

/** Frees the blocks beyond the end, also those that were allocated ahead before a kill. */
function freeSpareBlocks(descriptor: number): void {
  const { size, blocks } = fs.fstatSync(descriptor)
  if (blocks * 512 > size + SPARE_BYTES_MAX) fs.ftruncateSync(descriptor, size)
}

/** 0 if that is unknown. */
function freeBytesBeside(descriptor: number): number {
  try {
    return nodeFiles.space(pathOf(descriptor))?.freeBytes ?? 0
  } catch {
    return 0
  }
}

type Callback = (error: Error | null) => void

let syncThreads: SyncThreads | undefined

/** Syncs a file or a folder. A disk that cannot sync through a read-only descriptor gets a writable one. */
function syncPath(path: string, done: Callback): void {
  syncOpened(path, fs.constants.O_RDONLY, (error) => {
    if (error === null || !NO_FOLDER_SYNC.has(codeOf(error))) return done(error)
    let isFile = false
    const statError = errorOf(() => {
      isFile = !fs.statSync(path).isDirectory()
    })
    if (isFile) syncOpened(path, fs.constants.O_RDWR, done)
    else done(statError)
  })
}

/** Only the sync is left to another thread: a worker that is terminated during an open or a close there leaks it. */
function syncOpened(path: string, flags: number, done: Callback): void {
  let descriptor = -1
  const openError = errorOf(() => {
    descriptor = fs.openSync(path, flags)
  })
  if (openError !== null) return void setImmediate(done, openError)
  syncThreads ??= new SyncThreads(nodeSyncMeans, { ownsPool: ownsThreadPool() })
  syncThreads.sync(descriptor, (syncError) => {
    const closeError = errorOf(() => fs.closeSync(descriptor))
    done(syncError ?? closeError)
  })
}

function errorOf(call: () => void): Error | null {
  try {
    call()
    return null
  } catch (error) {
    return error as NodeJS.ErrnoException
  }
}

/**
 * Freeing a gigabyte blocks for 200 ms, and longer on a busy disk. The system does it when the last descriptor is
 * closed, so for a large file the name goes now, and the thread pool closes a descriptor.
 */
function unlink(path: string): void {
  if (isWindows()) return unlinkOnWindows(path)
  const isLarge = fs.lstatSync(path).size >= LARGE_FILE_BYTES
  const descriptor = isLarge ? openIfPossible(path) : undefined
  try {
    fs.unlinkSync(path)
  } finally {
    // Nothing was written through it, so an error of the close loses nothing.
    if (descriptor !== undefined) fs.close(descriptor, () => {})
  }
}

/** A removed file may keep its name there until it is closed, so it first gets one that `list` does not show. */
function unlinkOnWindows(path: string): void {
  if (!fs.lstatSync(path).isFile()) return fs.unlinkSync(path)
  const aside = `${dirname(path)}/._removed-${nanoid()}`
  rename(path, aside)
  fs.unlinkSync(aside)
}

/** A file can be removed without a free descriptor, and without the permission to read it. */
function openIfPossible(path: string): number | undefined {
  try {
    return fs.openSync(path, fs.constants.O_RDONLY)
  } catch {
    return undefined
  }
}

function rename(from: string, to: string): void {
  for (const pauseMs of isWindows() ? RENAME_PAUSES_MS : []) {
    try {
      return fs.renameSync(from, to)
    } catch (error) {
      const code = refusalOf(from, to) ?? codeOf(error)
      if (!IN_USE.has(code)) throw new FileError(code, 'rename', from, { cause: error })
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs)
    }
  }
  fs.renameSync(from, to)
}

/** Windows has one code for a file that is in use, and for these, which no waiting mends. */
function refusalOf(from: string, to: string): string | undefined {
  if (!fs.statSync(from, { throwIfNoEntry: false })?.isDirectory()) return undefined
  if (resolve(to).startsWith(resolve(from) + sep)) return 'EINVAL'
  const isTaken = fs.statSync(to, { throwIfNoEntry: false })?.isDirectory() === true
  return isTaken && fs.readdirSync(to).length > 0 ? 'ENOTEMPTY' : undefined
}

function isWindows(): boolean {
  return process.platform === 'win32'
}

function codeOf(error: unknown): string {
  return (error as NodeJS.ErrnoException).code ?? ''
}

/** Whether an entry is a folder. Symbolic links are followed, so that a data directory may link to other disks. */
function isFolder(path: string, entry: fs.Dirent): boolean {
  if (!entry.isSymbolicLink()) return entry.isDirectory()
  return fs.statSync(`${path}/${entry.name}`, { throwIfNoEntry: false })?.isDirectory() ?? false
}

/** Node's recursive `mkdir` loops forever if an existing parent fails with ENOENT, as `/proc` does. */
function makeFolders(path: string): void {
  const parent = dirname(path)
  if (parent !== path && !fs.existsSync(parent)) makeFolders(parent)
  try {
    fs.mkdirSync(path)
  } catch (error) {
    if (!fs.statSync(path, { throwIfNoEntry: false })?.isDirectory()) throw error
  }
}

function guard<Result>(operation: string, path: string, call: () => Result): Result {
  try {
    return call()
  } catch (error) {
    throw fileError(error, operation, path)
  }
}

function fileError(error: unknown, operation: string, path: string): unknown {
  if (error instanceof FileError) return error
  const code = systemCodeOf(error)
  return code === undefined ? error : new FileError(code, operation, path, { cause: error })
}
