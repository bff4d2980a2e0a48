// What `start`, `exec` and `purge` make of the configuration file of a folder above the current one.

import { relative } from 'node:path'
import type { Warn } from '../../library/warn.ts'
import type { Io } from '../io.ts'
import { configFilePath, parentFilePath } from '../start/config-file-path.ts'
import { knownName, parentFile } from './project-name.ts'

/** The file that `start` and `exec` read, given their flag `--config`. */
export async function fileOfStart(
  flag: unknown,
  env: Io['env'],
  warn: Warn,
): Promise<string | undefined> {
  const own = configFilePath(flag, warn)
  if (own !== undefined || flag === false) return own
  const parent = await parentFile(env)
  if (parent === undefined || parent.name !== undefined) return parent?.path
  const path = relative('.', parent.path)
  warn(`${path} is not used, because ${parent.why}: give --config ${path}, or --no-config`)
  return undefined
}

/** Whether the nearest file above has a `name`, whichever project it belongs to. Runs no module. */
export async function isBelowNamedFile(env: Io['env']): Promise<boolean> {
  const path = parentFilePath()
  return path !== undefined && (await knownName(path, env)).name !== undefined
}
