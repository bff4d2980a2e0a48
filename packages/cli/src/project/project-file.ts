// Which configuration file applies: the nearest one, from the current directory up to the root of the repository. A
// file above the current directory applies only if it has a `name`. A file above the current package does not apply to
// stored data that was made without it.

import { statSync } from 'node:fs'
import { dirname, relative } from 'node:path'
import type { Warn } from '@actorlog/user-io'
import { dataFolder, homesIn, shortPath } from '@actorlog/user-io/state-folder'
import type { Io } from '../io.ts'
import { configFilePath, configFilesIn } from '../start/config-file-path.ts'
import { isRepository, repositoryOf, upwards } from './checkout.ts'
import { isStartedHere, originOfData } from './data-owner.ts'
import { knownName, nameInFile } from './name-in-file.ts'
import { isInPackage, projectFolder } from './project-folder.ts'

/** A file that may apply. */
export interface NearestFile {
  readonly path: string
  /** It is above the current directory and belongs to another user. Anybody can put a module into /tmp. */
  readonly isUntrusted: boolean
}

export function nearestFile(): NearestFile | undefined {
  const own = configFilePath(undefined, () => {})
  if (own !== undefined) return { path: own, isUntrusted: false }
  for (const folder of upwards('.')) {
    const [path] = configFilesIn(folder)
    if (path !== undefined) {
      const isUntrusted = process.getuid !== undefined && statSync(path).uid !== process.getuid()
      return { path, isUntrusted }
    }
    if (isRepository(folder)) break
  }
  return undefined
}

/** The file of a start, if it has one. */
export interface FileOfStart {
  readonly used?: string | undefined
}

/** The file that `start` and `exec` read, given their flags. The name of `exec` chooses no data, and is left out. */
export async function fileOfStart(
  flags: Readonly<Record<string, unknown>>,
  env: Io['env'],
  warn: Warn,
): Promise<FileOfStart> {
  const own = configFilePath(flags['config'], warn)
  if (own !== undefined || flags['config'] === false) return { used: own }
  const above = nearestFile()
  if (above === undefined) return {}
  const { path, isUntrusted } = above
  const unusable = isUntrusted ? 'it belongs to another user' : await whyUnnamed(path, env)
  const why = unusable ?? (await whyOfOtherCluster(path, flags, env))
  if (why === undefined) return { used: path }
  const shown = relative('.', path)
  warn(`${shown} is not used, because ${why}: give --config ${shown}, or --no-config`)
  return {}
}

/** The root's settings, such as its retention, must not reach data that was made without them. */
async function whyOfOtherCluster(
  path: string,
  { name, dir, useLogDirs, memory }: Readonly<Record<string, unknown>>,
  env: Io['env'],
): Promise<string | undefined> {
  if (!isInPackage(path) || memory === true) return undefined
  const known = await knownName(path, env)
  const isStale = name !== undefined && known.doubt !== undefined && known.error === undefined
  const named = isStale ? await nameInFile(path, env) : known.name
  const isOtherName = name !== undefined && name !== named
  if (useLogDirs === true) return '--use-log-dirs may name the data of another cluster'
  const [given] = typeof dir === 'string' ? dir.split(',') : []
  if (isOtherName && given === undefined && (await hasRootDataInDir(path, env)))
    return `its dir has the data of cluster "${named}"`
  const meant = name ?? known.name
  const folder = given ?? (typeof meant === 'string' ? dataFolder(env, meant) : undefined)
  if (folder === undefined || homesIn(folder).brokers === 0) return undefined
  const origin = originOfData(folder)
  const isOther =
    given === undefined && !isOtherName
      ? origin?.project === projectFolder(undefined)
      : origin?.project !== projectFolder(path) || (isOtherName && origin.isTakenOver)
  return isOther ? `the data in ${shortPath(folder)} may have been made without it` : undefined
}

async function hasRootDataInDir(path: string, env: Io['env']): Promise<boolean> {
  const { readConfigFile } = await import('../start/config-file.ts')
  const { dir } = (await readConfigFile(path, env, () => {})).flags
  if (typeof dir !== 'string') return false
  return !isStartedHere(originOfData(dir)) && homesIn(dir).brokers > 0
}

async function whyUnnamed(path: string, env: Io['env']): Promise<string | undefined> {
  const { name, doubt, error } = await knownName(path, env)
  if (name !== undefined) return undefined
  if (error !== undefined) return 'it has an error'
  if (doubt === undefined) return 'it has no name'
  // Outside a repository, a module in a folder such as ~/Downloads may have nothing to do with this project.
  if (repositoryOf(dirname(path)) === undefined) return 'no start has found a name in this module'
  return await (await import('./try-module.ts')).whyModuleIsUnnamed(path, env)
}
