// The checksum in native code, loaded on first use. With `require`, because to import a CommonJS module, Node first
// scans its whole source for export names, which took a fifth of every thread's startup time.
import { createRequire } from 'node:module'

/** Undefined on a platform without a prebuilt binding, where the portable version must be used. */
export function loadNativeCrc32c(): ((bytes: Uint8Array, initial?: number) => number) | undefined {
  try {
    return (createRequire(import.meta.url)('@node-rs/crc32') as typeof import('@node-rs/crc32'))
      .crc32c
  } catch {
    return undefined
  }
}
