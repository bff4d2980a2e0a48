// The cluster's process works in the project's folder, as settings may have relative paths. That folder may be removed
// while the cluster runs, and Node cannot start a thread in a directory that is gone.

import { subscribe } from 'node:diagnostics_channel'
import { existsSync, realpathSync } from 'node:fs'
import { dirname } from 'node:path'

/** `directory`, which a new checkout may have replaced, or else the nearest folder above it that exists. */
export function existingDirectory(directory: string): string {
  const isLast = dirname(directory) === directory
  return isLast || existsSync(directory) ? directory : existingDirectory(dirname(directory))
}

/** Node publishes a new thread in its constructor, while that thread is still loading. */
export function keepWorkingDirectory(): void {
  const first = process.cwd()
  subscribe('worker_threads', () => {
    try {
      realpathSync.native('.')
    } catch {
      process.chdir(existingDirectory(first))
    }
  })
}
