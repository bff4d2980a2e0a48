// A checkout is the folder of a Git repository or worktree. Without Git, the folder of the configuration file stands
// in.

import { existsSync, realpathSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** The real path of a folder, and every folder above it. */
export function upwards(path: string): string[] {
  const folders = [realFolder(path)]
  for (let it = folders[0] ?? path; it !== dirname(it); it = dirname(it)) folders.push(dirname(it))
  return folders
}

/** In a worktree and in a submodule, `.git` is a file. */
export function isRepository(folder: string): boolean {
  return existsSync(join(folder, '.git'))
}

export function repositoryOf(folder: string): string | undefined {
  return upwards(folder).find(isRepository)
}

/** The checkout that a configuration file is in. */
export function checkoutOfFile(file: string): string {
  return repositoryOf(dirname(file)) ?? realFolder(dirname(file))
}

export function realFolder(path: string): string {
  try {
    return realpathSync.native(path)
  } catch {
    // The folder was removed under the shell, or `--config` names a file that the start will not find.
    return path
  }
}
