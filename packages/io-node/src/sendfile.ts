// Files that go to sockets by sendfile(2). The call copies nothing: the socket refers to the pages of the page cache
// until the peer has them, so a truncation must not change those pages.
import fs from 'node:fs'
import type { SendPath } from '@actorlog/io-interfaces'
import { systemCalls, whyNoSystemCalls } from './system-calls.ts'

/** ext4, XFS and overlayfs, by their `f_type`: there `protectSentPages` works. On tmpfs, for one, it does not. */
const FILE_SYSTEMS: ReadonlySet<number> = new Set([0xef53, 0x5846_5342, 0x794c_7630])
const BLOCK_BYTES = 4096
/** The alignment that every allocation has. */
const ALIGNMENT_MIN = 8

/** Opened once for each thread; Node closes it when the thread ends. */
let nullDevice: number | undefined

/** How the files in `folder` are sent. Loads the binding. */
export function sendPathOf(folder: string): SendPath {
  const calls = systemCalls()
  if (typeof calls === 'string') return { path: 'copy', reason: calls }
  if (isOnSuitableFileSystem(folder)) return { path: 'sendfile', reason: 'node:ffi' }
  return { path: 'copy', reason: 'the file system is not ext4, XFS or overlayfs' }
}

/** Whether an open file may be sent by `sendfile`, given a binding. */
export function maySendfile(descriptor: number): boolean {
  return whyNoSystemCalls() === undefined && isOnSuitableFileSystem(pathOf(descriptor))
}

/** See `File.transferTo`. */
export function transfer(to: number, from: number, position: number, length: number): number {
  const calls = systemCalls()
  return typeof calls === 'string' ? 0 : Math.max(0, calls.sendfile(to, from, position, length))
}

/** Sending to /dev/null reads the disk and copies nothing. So a read error shows before a response has begun. */
export function prefetch(descriptor: number, position: number, length: number): boolean {
  const calls = systemCalls()
  if (typeof calls === 'string') return false
  if (calls.isCached(descriptor, position, length)) return true
  try {
    nullDevice ??= fs.openSync('/dev/null', fs.constants.O_WRONLY)
  } catch {
    // No descriptor is free: this response is copied.
    return false
  }
  return transfer(nullDevice, descriptor, position, length) === length
}

/**
 * Precedes a truncation at `position`. Linux drops the pages behind it, which sockets keep unchanged; but it zeroes the
 * rest of the page or folio that holds it, and appends then fill that. Writing a block's own bytes with O_DIRECT drops
 * this folio from the cache too.
 */
export function protectSentPages(descriptor: number, position: number): void {
  const start = position - (position % BLOCK_BYTES)
  const memory = new Uint8Array(2 * BLOCK_BYTES)
  const direct = fs.openSync(pathOf(descriptor), fs.constants.O_WRONLY | fs.constants.O_DIRECT)
  try {
    // O_DIRECT refuses memory that is not aligned, and JavaScript cannot see addresses.
    for (let at = 0; ; at += ALIGNMENT_MIN) {
      const block = memory.fill(0).subarray(at, at + BLOCK_BYTES)
      fs.readSync(descriptor, block, 0, BLOCK_BYTES, start)
      try {
        fs.writeSync(direct, block, 0, BLOCK_BYTES, start)
        return
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EINVAL' || at === BLOCK_BYTES) throw error
      }
    }
  } finally {
    fs.closeSync(direct)
  }
}

/** Names an open file even after it was renamed or removed. */
export function pathOf(descriptor: number): string {
  return `/proc/self/fd/${descriptor}`
}

function isOnSuitableFileSystem(path: string): boolean {
  try {
    return FILE_SYSTEMS.has(fs.statfsSync(path).type)
  } catch {
    // Without /proc, or without the folder, copying is always right.
    return false
  }
}
