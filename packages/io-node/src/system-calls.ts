// The system calls of Linux that Node lacks, through `node:ffi`. Each thread loads them at their first use.
import type * as Ffi from 'node:ffi'
import { release } from 'node:os'
import process from 'node:process'
import { withFfi } from './native-functions.ts'

/** The calls. */
export interface SystemCalls {
  /** Returns the bytes sent, or -1. */
  sendfile(to: number, from: number, position: number, length: number): number
  /** Whether all these bytes are in the page cache; false before Linux 6.5, which cannot tell. */
  isCached(file: number, position: number, length: number): boolean
  /** Allocates disk blocks without changing the size of the file. A failure leaves that to the writes. */
  reserve(file: number, position: number, length: number): void
  /** While it is corked, a TCP socket sends only full packets. */
  cork(socket: number, isCorked: boolean): void
  /** Gives a TCP socket the congestion control Reno, which every user may choose, and which paces no packets. */
  stopPacing(socket: number): void
  /** Takes the open file description lock on a whole file; false if another holds a lock. Throws if there are none. */
  tryLock(file: number): boolean
}

type NativeFunctions = ReturnType<typeof openLibc>

const IPPROTO_TCP = 6
const TCP_CORK = 3
const TCP_CONGESTION = 13
const FALLOC_FL_KEEP_SIZE = 1
const F_OFD_GETLK = 36
const F_OFD_SETLK = 37
const F_WRLCK = 1
const F_UNLCK = 2
/** The C library has no function for it. */
const SYS_CACHESTAT = 451
/** With larger pages, `isCached` is seldom true. */
const PAGE_BYTES = 4096
/** There `off_t` and `size_t` have other sizes than those declared below. */
const ARCHITECTURES_32 = ['arm', 'ia32', 'mips', 'mipsel', 'ppc', 's390']

let loaded: SystemCalls | string | undefined

/** Why this process does without the calls, as far as that is known without loading them. */
export function whyNoSystemCalls(): string | undefined {
  return process.env['ACTORLOG_SENDFILE'] === 'off' ? 'ACTORLOG_SENDFILE is off' : whyImpossible()
}

function whyImpossible(): string | undefined {
  if (process.platform !== 'linux' || ARCHITECTURES_32.includes(process.arch))
    return 'the platform is not 64-bit Linux'
  const { bun, deno } = process.versions
  return (bun ?? deno) === undefined ? undefined : 'the runtime is not Node'
}

/** The calls, or why there are none. */
export function systemCalls(): SystemCalls | string {
  loaded ??= whyNoSystemCalls() ?? loadCalls()
  return loaded
}

/** The same for a lock, which `ACTORLOG_SENDFILE` does not turn off. */
export function lockCalls(): Pick<SystemCalls, 'tryLock'> | string {
  return whyImpossible() ?? loadCalls()
}

function loadCalls(): SystemCalls | string {
  return withFfi((ffi) => callsOf(openLibc(ffi)))
}

function openLibc({ dlopen }: typeof Ffi) {
  return dlopen(null, {
    sendfile: { arguments: ['int32', 'int32', 'buffer', 'uint64'], return: 'int64' },
    fallocate: { arguments: ['int32', 'int32', 'int64', 'int64'], return: 'int32' },
    fcntl: { arguments: ['int32', 'int32', 'buffer'], return: 'int32' },
    setsockopt: { arguments: ['int32', 'int32', 'int32', 'buffer', 'uint32'], return: 'int32' },
    syscall: { arguments: ['int32', 'int32', 'buffer', 'buffer', 'uint32'], return: 'int32' },
  }).functions
}

function callsOf(functions: NativeFunctions): SystemCalls {
  const { fallocate, fcntl, sendfile, setsockopt, syscall } = functions
  const offset = new BigInt64Array(new ArrayBuffer(8))
  const option = new Int32Array(new ArrayBuffer(4))
  const range = new BigUint64Array(new ArrayBuffer(16))
  const counts = new BigUint64Array(new ArrayBuffer(40))
  const [major = 0, minor = 0] = release().split('.', 2).map(Number)
  const hasCachestat = major > 6 || (major === 6 && minor >= 5)
  return {
    isCached(file, position, length) {
      range[0] = BigInt(position)
      range[1] = BigInt(length)
      if (!hasCachestat || syscall(SYS_CACHESTAT, file, range, counts, 0) !== 0) return false
      const pages = Math.ceil((position + length) / PAGE_BYTES) - Math.floor(position / PAGE_BYTES)
      return Number(counts[0]) === pages
    },
    sendfile(to, from, position, length) {
      offset[0] = BigInt(position)
      return Number(sendfile(to, from, offset, BigInt(length)))
    },
    reserve(file, position, length) {
      fallocate(file, FALLOC_FL_KEEP_SIZE, BigInt(position), BigInt(length))
    },
    cork(socket, isCorked) {
      option[0] = Number(isCorked)
      // A failure changes only the sizes of packets.
      setsockopt(socket, IPPROTO_TCP, TCP_CORK, option, option.byteLength)
    },
    stopPacing(socket) {
      const name = Buffer.from('reno')
      // A failure changes only the speed.
      setsockopt(socket, IPPROTO_TCP, TCP_CONGESTION, name, name.length)
    },
    tryLock(file) {
      // `struct flock` begins with the type; zeros mean the whole file.
      const lock = new Int16Array(new ArrayBuffer(32))
      lock[0] = F_WRLCK
      if (fcntl(file, F_OFD_SETLK, lock) === 0) return true
      // `node:ffi` gives no errno, so the system is asked whether there is a holder.
      if (fcntl(file, F_OFD_GETLK, lock) === 0 && lock[0] !== F_UNLCK) return false
      // The holder may have left in between.
      lock.fill(0)[0] = F_WRLCK
      if (fcntl(file, F_OFD_SETLK, lock) === 0) return true
      throw new Error('the file system has no locks')
    },
  }
}
