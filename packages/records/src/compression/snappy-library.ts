// Snappy's raw blocks: native where that package loads and the processor can run it, and otherwise in JavaScript.
import type * as Fs from 'node:fs'
import { createRequire } from 'node:module'
import type * as Snappy from 'snappy'

/** One implementation. `uncompress` may throw for an invalid block. */
export interface SnappyLibrary {
  /** False: it makes up bytes for some invalid blocks, so the caller must check them first. */
  readonly validates: boolean
  compress(bytes: Uint8Array): Uint8Array
  uncompress(block: Uint8Array): Uint8Array
}

const AT_HWCAP = 16n
const HWCAP_ATOMICS = 0x100n

/** The fastest one for this machine. */
export function loadSnappy(): SnappyLibrary {
  try {
    if (canRunNative()) return native()
  } catch {
    // There is no binary for this system, or the system does not say what the processor can do.
  }
  const require = createRequire(import.meta.url)
  const { compress, uncompress }: Omit<SnappyLibrary, 'validates'> = require('snappyjs')
  return { validates: false, compress, uncompress }
}

function native(): SnappyLibrary {
  const require = createRequire(import.meta.url)
  const { compressSync, uncompressSync }: typeof Snappy = require('snappy')
  return {
    validates: true,
    compress: (bytes) => compressSync(bytes),
    uncompress: (block) => uncompressSync(block, { asBuffer: true }) as Uint8Array,
  }
}

/** The binary for Linux on arm64 uses the atomic instructions of ARMv8.1; without them, loading it ends the process. */
function canRunNative(): boolean {
  if (process.arch !== 'arm64' || process.platform !== 'linux') return true
  const { readFileSync }: typeof Fs = createRequire(import.meta.url)('node:fs')
  const vector = readFileSync('/proc/self/auxv')
  for (let at = 0; at + 16 <= vector.length; at += 16) {
    if (vector.readBigUInt64LE(at) === AT_HWCAP)
      return (vector.readBigUInt64LE(at + 8) & HWCAP_ATOMICS) !== 0n
  }
  return false
}
