// Says why a program was not started.

import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { systemCodeOf } from './system-code.ts'

/** Where the system looks for a program if there is no PATH. */
const DEFAULT_PATH = '/usr/bin:/bin'

/**
 * The code of an error of `spawn`. The system gives EACCES also for a missing program, if one folder of `path` cannot
 * be searched. That is ENOENT here.
 */
export function spawnCodeOf(
  error: unknown,
  program: string,
  path: string = DEFAULT_PATH,
): string | undefined {
  const code = systemCodeOf(error)
  if (code !== 'EACCES' || process.platform === 'win32' || program.includes('/')) return code
  return path.split(delimiter).some((folder) => existsSync(join(folder, program))) ? code : 'ENOENT'
}
