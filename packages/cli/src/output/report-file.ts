// The files that a long command writes its report to.
import { accessSync, constants, existsSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { usageError } from '../command-error.ts'

/** A run takes a minute, so a mistake in a path is reported before it. */
export function expectWritable(path: string): void {
  try {
    accessSync(existsSync(path) ? path : dirname(path), constants.W_OK)
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return
  } catch {
    // Reported below.
  }
  throw usageError(`cannot write ${path}: it needs an existing folder, and must not be one`)
}
