// Loads functions of a native library through `node:ffi`.
import type * as Ffi from 'node:ffi'
import { createRequire } from 'node:module'

/** What `open` makes of the module, or why that has failed. */
export function withFfi<Functions>(open: (ffi: typeof Ffi) => Functions): Functions | string {
  const { emitWarning } = process
  // Node would warn of an experimental feature in every thread, although the user has not asked for it.
  process.emitWarning = () => {}
  try {
    return open(createRequire(import.meta.url)('node:ffi'))
  } catch (error) {
    // Node's permission model forbids the module, and a build of Node can leave it out.
    const [cause] = (error instanceof Error ? error.message : String(error)).split('\n')
    return `node:ffi cannot be used: ${cause}`
  } finally {
    process.emitWarning = emitWarning
  }
}
