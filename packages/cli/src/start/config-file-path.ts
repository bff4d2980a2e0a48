// Finds the project's configuration file.

import { existsSync, readdirSync } from 'node:fs'
import { extname, join, resolve } from 'node:path'
import type { Warn } from '@actorlog/user-io'

export const CONFIG_FILES: readonly string[] = ['yaml', 'yml', 'json', 'mjs', 'js'].map(
  (it) => `actorlog.config.${it}`,
)

export function isModule(path: string): boolean {
  return ['.mjs', '.js', '.cjs'].includes(extname(path))
}

/** The file of `--config`, or the one in the current directory; undefined with `--no-config`, or if there is none. */
export function configFilePath(flag: unknown, warn: Warn): string | undefined {
  if (flag === false) return undefined
  if (typeof flag === 'string') return resolve(flag)
  const [first, ...others] = CONFIG_FILES.filter((name) => existsSync(name))
  if (others.length > 0) warn(`${first} is used, not ${others.join(', ')}`)
  return first === undefined ? undefined : resolve(first)
}

/** The first one is that which counts. */
export function configFilesIn(folder: string): string[] {
  return CONFIG_FILES.map((name) => join(folder, name)).filter((path) => existsSync(path))
}

/** macOS and Windows read `actorlog.config.YAML`, so a project from there may have a file that Linux does not find. */
export function warnOfMisspelledFile(warn: Warn): void {
  try {
    const found = readdirSync('.').find((name) => CONFIG_FILES.includes(name.toLowerCase()))
    if (found !== undefined) warn(`${found} is not read: rename it to ${found.toLowerCase()}`)
  } catch {
    // A directory that cannot be listed shows no such file.
  }
}
