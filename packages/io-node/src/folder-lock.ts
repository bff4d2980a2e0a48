// Keeps a second broker, ours or Apache Kafka's, out of a data directory: both take the operating system's exclusive
// lock on `.lock`. On Linux, Java takes a POSIX record lock, which flock(2) would not exclude; the open file
// description lock taken here does, and also holds between the threads of one process. The system releases it with its
// descriptor, however the process or worker thread ends.

import fs from 'node:fs'
import { createRequire } from 'node:module'
import process from 'node:process'
import { FileError, type FolderLock } from '@actorlog/io-interfaces'
import { describeHolder, isOtherThread, liveHolder, ownHolderText } from './lock-holder.ts'
import { lockCalls } from './system-calls.ts'

/** Tries the system's lock: false if somebody else holds it. Throws where there are no such locks. */
export type TryLock = (descriptor: number) => boolean

/** How often the file may be replaced between our opening and locking it. */
const ATTEMPTS_MAX = 8
/** How long a thread may keep its descriptors after its end was reported, and how often to check. */
const END_MS_MAX = 1000
const LOOK_MS = 10

/**
 * Loaded on first use: clusters in memory lock nothing. The library has no binary for musl, as on Alpine, where the
 * same call is made through `node:ffi`.
 */
const systemLock: TryLock = (descriptor) => {
  library ??= loadLibrary()
  return library.tryLock(descriptor)
}

let library: { readonly tryLock: TryLock } | undefined

function loadLibrary(): { readonly tryLock: TryLock } {
  try {
    return createRequire(import.meta.url)('fs-native-extensions')
  } catch (cause) {
    const calls = lockCalls()
    if (typeof calls !== 'string') return calls
    throw new Error(`fs-native-extensions has no binary for this system, and ${calls}`, { cause })
  }
}

/**
 * Locks `folder`; throws FileError EBUSY if another process or thread, or this thread, holds the lock, and ENOLCK if
 * there are no locks.
 */
export function lockFolder(folder: string, tryLock: TryLock = systemLock): FolderLock {
  // Deno would end at the library's first call, which uses a function of libuv.
  if (process.versions['deno'] !== undefined) {
    const error = new FileError('ENOLCK', 'lock', folder)
    error.message =
      'a data directory needs Node, as Deno cannot lock it; a cluster in memory (--memory) runs on Deno'
    throw error
  }
  const path = `${folder}/.lock`
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const descriptor = fs.openSync(path, fs.constants.O_RDWR | fs.constants.O_CREAT)
    let lock: FolderLock | undefined
    try {
      lock = acquire(folder, path, descriptor, tryLock)
      if (lock !== undefined) return lock
    } finally {
      if (lock === undefined) fs.closeSync(descriptor)
    }
  }
  throw busy(folder, 'another process, which is just taking it')
}

/** Undefined if the previous holder has removed the file that `descriptor` refers to. */
function acquire(
  folder: string,
  path: string,
  descriptor: number,
  tryLock: TryLock,
): FolderLock | undefined {
  const isLocked = takeSystemLock(folder, descriptor, tryLock)
  if (!isNamed(path, descriptor)) return undefined
  const holder = liveHolder(path, textOf(descriptor), isLocked)
  if (holder !== undefined) throw busy(folder, holder)
  fs.ftruncateSync(descriptor, 0)
  fs.writeSync(descriptor, ownHolderText(isLocked), 0)
  let isHeld = true
  return {
    release() {
      if (!isHeld) return
      isHeld = false
      try {
        // Removed while still locked: afterwards the file might be somebody else's.
        if (isNamed(path, descriptor)) fs.rmSync(path, { force: true })
      } finally {
        fs.closeSync(descriptor)
      }
    },
  }
}

/** False, with a warning, where there are no locks and the user does without them. */
function takeSystemLock(folder: string, descriptor: number, tryLock: TryLock): boolean {
  try {
    for (let waitedMs = 0; waitedMs < END_MS_MAX; waitedMs += LOOK_MS) {
      if (tryLock(descriptor)) return true
      if (!isOtherThread(textOf(descriptor))) break
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LOOK_MS)
    }
  } catch (error) {
    const why = String((error as Error).message).split('\n', 1)[0]
    if (process.env['ACTORLOG_FILE_LOCK'] !== 'optional') throw unlockable(folder, why, error)
    process.emitWarning(
      `${folder} cannot be locked through the operating system (${why}). Another actorlog in this process ` +
        'namespace is kept out, but Apache Kafka and other containers are not: do not start them on it.',
      { code: 'ACTORLOG_NO_FILE_LOCK' },
    )
    return false
  }
  throw busy(folder, describeHolder(textOf(descriptor)))
}

function isNamed(path: string, descriptor: number): boolean {
  const named = fs.statSync(path, { bigint: true, throwIfNoEntry: false })
  return named?.ino === fs.fstatSync(descriptor, { bigint: true }).ino
}

/** Empty if it cannot be read: on Windows, a lock keeps readers out. */
function textOf(descriptor: number): string {
  const bytes = Buffer.alloc(1024)
  try {
    return bytes.toString('utf8', 0, fs.readSync(descriptor, bytes, 0, bytes.length, 0))
  } catch {
    return ''
  }
}

function unlockable(folder: string, why: string | undefined, cause: unknown): FileError {
  const error = new FileError('ENOLCK', 'lock', folder, { cause })
  error.message =
    `${folder} cannot be locked (${why}), and a second cluster on it would destroy records; ` +
    'if you make sure that there is none, set ACTORLOG_FILE_LOCK=optional'
  return error
}

function busy(folder: string, holder: string): FileError {
  return new FileError('EBUSY', 'lock', folder, { cause: new Error(`held by ${holder}`) })
}
