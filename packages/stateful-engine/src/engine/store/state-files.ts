// The files of one partition in the state directory. LMDB maps them into memory, so it ends the process with a signal
// if one is cut short or overwritten, or a mapped page finds no room on the disk. That is ruled out before each use.
import {
  accessSync,
  closeSync,
  constants,
  fstatSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readSync,
  rmSync,
  statfsSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'

export const DATA_FILE = 'data.mdb'
const LOCK_FILE = 'lock.mdb'
const FILES = [DATA_FILE, LOCK_FILE]
/** More than LMDB needs, so that it does not extend the file by a hole. */
const LOCK_BYTES = 16 * 1024
const SPARE_BYTES = 128 * 1024
const magic = Buffer.alloc(4)

/** Creates the directory. Throws if it cannot be written; false if it holds other things under our files' names. */
export function prepareDirectory(path: string): boolean {
  mkdirSync(path, { recursive: true })
  accessSync(path, constants.W_OK)
  return FILES.every((name) => {
    const found = statSync(join(path, name), { throwIfNoEntry: false })
    if (found?.isFile() === true) accessSync(join(path, name), constants.R_OK | constants.W_OK)
    return found?.isFile() ?? true
  })
}

export function removeFiles(path: string): void {
  for (const name of FILES) rmSync(join(path, name), { recursive: true, force: true })
}

/** Before LMDB opens the directory. */
export function reserveLock(path: string): void {
  mkdirSync(path, { recursive: true })
  checkRoom(path, 0)
  const file = join(path, LOCK_FILE)
  // Closing a file gives up the locks that the process has on it, so one that may be in use is not opened.
  if (sizeOf(file) < LOCK_BYTES / 2) writeFileSync(file, Buffer.alloc(LOCK_BYTES))
}

/** LMDB reports a write that is cut short only as EIO. */
export function checkRoom(path: string, bytes: number): void {
  const { bavail, blocks, bsize } = statfsSync(path)
  // Some file systems have no size.
  if (blocks === 0 || bavail * bsize >= bytes + SPARE_BYTES) return
  const text = `ENOSPC: no space left on device, which has ${bavail * bsize} bytes free`
  throw Object.assign(new Error(text), { code: 'ENOSPC' })
}

/** Notices that somebody else has changed the files that LMDB has open. */
export class FileWatch {
  readonly #fd: number
  readonly #lockFd: number
  readonly #lockBytes: number
  readonly #lockMagic: number
  #dataBytes = 0
  #changedAt = 0

  constructor(path: string) {
    this.#lockFd = openSync(join(path, LOCK_FILE), 'r+')
    this.#lockBytes = fstatSync(this.#lockFd).size
    this.#lockMagic = magicOf(this.#lockFd)
    this.#fd = openSync(join(path, DATA_FILE), 'r')
  }

  get isUnchanged(): boolean {
    const { size, mtimeMs } = fstatSync(this.#fd)
    const isLockWhole =
      fstatSync(this.#lockFd).size >= this.#lockBytes && magicOf(this.#lockFd) === this.#lockMagic
    return size === this.#dataBytes && mtimeMs === this.#changedAt && isLockWhole
  }

  /** After each write of ours. */
  written(): void {
    const { size, mtimeMs } = fstatSync(this.#fd)
    this.#dataBytes = size
    this.#changedAt = mtimeMs
  }

  /** Before LMDB closes the files, for which it writes to the lock file's pages. */
  close(): void {
    closeSync(this.#fd)
    if (fstatSync(this.#lockFd).size < this.#lockBytes) ftruncateSync(this.#lockFd, this.#lockBytes)
    closeSync(this.#lockFd)
  }
}

function magicOf(fd: number): number {
  readSync(fd, magic, 0, magic.length, 0)
  return magic.readUInt32LE()
}

function sizeOf(file: string): number {
  return statSync(file, { throwIfNoEntry: false })?.size ?? 0
}
