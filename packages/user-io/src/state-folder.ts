// The locations of files: runtime state in the state directory, data in the data directory, both following the
// platform's conventions. ACTORLOG_HOME overrides both.

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { basename, dirname, join, resolve, sep } from 'node:path'
import { isDeviceName } from '@actorlog/io-interfaces'
import { makePrivateFolder } from '@actorlog/io-node'
import { usageError } from './explained-error.ts'
import { lengthFault } from './input/length.ts'

const names = /^[A-Za-z0-9][A-Za-z0-9._-]*$/
const NAME_LENGTH_MAX = 64

/** The one folder for everything, if there is one. On Windows, a folder of an earlier release stays in use. */
function homeFolder(env: Readonly<NodeJS.ProcessEnv>): string | undefined {
  if (env['ACTORLOG_HOME']) return env['ACTORLOG_HOME']
  const local = process.platform === 'win32' ? env['LOCALAPPDATA'] : undefined
  if (!local || env['XDG_DATA_HOME'] || env['XDG_STATE_HOME']) return undefined
  const earlier = ['share', 'state'].map((name) => join(homedir(), '.local', name, 'actorlog'))
  const own = join(local, 'actorlog')
  return existsSync(own) || !earlier.some((folder) => existsSync(folder)) ? own : undefined
}

/** The folder with a file for each running cluster. */
export function runFolder(env: Readonly<NodeJS.ProcessEnv>): string {
  const home = homeFolder(env)
  if (home !== undefined) return join(home, 'run')
  const state = env['XDG_STATE_HOME'] || join(homedir(), '.local', 'state')
  return join(state, 'actorlog', 'run')
}

/** Creates that folder, for its owner only; returns its path. */
export function makeRunFolder(env: Readonly<NodeJS.ProcessEnv>): string {
  const folder = runFolder(env)
  makePrivateFolder(folder)
  return folder
}

/** The folder with the last traces of `exec`. */
export function traceFolder(env: Readonly<NodeJS.ProcessEnv>): string {
  return join(runFolder(env), '..', 'traces')
}

/** The folder of a cluster's data. */
export function dataFolder(env: Readonly<NodeJS.ProcessEnv>, name: string): string {
  const home = homeFolder(env)
  if (home !== undefined) return join(home, 'data', name)
  const data = env['XDG_DATA_HOME'] || join(homedir(), '.local', 'share')
  return join(data, 'actorlog', name)
}

/** The folder of named snapshots. No cluster's name begins with a dot. */
export function snapshotFolder(env: Readonly<NodeJS.ProcessEnv>): string {
  const home = homeFolder(env)
  return home ? join(home, 'snapshots') : dataFolder(env, '.snapshots')
}

/** Creates that folder, for its owner only; returns its path. */
export function makeSnapshotFolder(env: Readonly<NodeJS.ProcessEnv>): string {
  const folder = snapshotFolder(env)
  makePrivateFolder(folder)
  return folder
}

/** Hides a named cluster's folder from other users, with all data and snapshots. Other folders follow the umask. */
export function makeDataPrivate(env: Readonly<NodeJS.ProcessEnv>, folder: string): void {
  if (resolve(folder) !== resolve(dataFolder(env, basename(folder)))) return
  for (const each of [dirname(folder), folder]) makePrivateFolder(each)
  if (existsSync(snapshotFolder(env))) makeSnapshotFolder(env)
}

/** The number of nodes in a data folder: brokers, and dedicated controllers. */
export function homesIn(folder: string): { brokers: number; controllers: number } {
  if (ownerOf(folder) !== undefined) return { brokers: 1, controllers: 0 }
  if (!existsSync(folder)) return { brokers: 0, controllers: 0 }
  const names = readdirSync(folder)
  const isApart = (name: string): boolean => name.startsWith('controller-')
  const ownersOf = (found: readonly string[]): number => {
    const owners = found.map((name) => ownerOf(join(folder, name)))
    return new Set(owners.filter((owner) => owner !== undefined)).size
  }
  const brokers = ownersOf(names.filter((name) => !isApart(name)))
  return { brokers, controllers: ownersOf(names.filter(isApart)) }
}

/** Whether Apache Kafka created a data folder: it writes the date at the top of meta.properties. */
export function isMadeByKafka(folder: string): boolean {
  if (!existsSync(folder)) return false
  const folders = [folder, ...readdirSync(folder).map((name) => join(folder, name))]
  return folders.some((each) => metaOf(each)?.startsWith('#') === true)
}

/** The node id in a directory; several directories may belong to one broker. */
function ownerOf(folder: string): string | undefined {
  return /^node\.id=(\d+)/m.exec(metaOf(folder) ?? '')?.[1]
}

function metaOf(folder: string): string | undefined {
  const path = join(folder, 'meta.properties')
  return existsSync(path) ? readFileSync(path, 'utf8') : undefined
}

/** The file with the public keys of the browsers that have opened a cluster's console. */
export function browsersFile(env: Readonly<NodeJS.ProcessEnv>, name: string): string {
  return join(runFolder(env), `${name}.browsers`)
}

/** The log file of a cluster of `start`. */
export function logFile(env: Readonly<NodeJS.ProcessEnv>, name: string): string {
  return join(runFolder(env), `${name}.log`)
}

/** The changes of topics and groups that belong between the lines of the log file. */
export function changesFile(env: Readonly<NodeJS.ProcessEnv>, name: string): string {
  return join(runFolder(env), `${name}.changes`)
}

/** Names are used for files and folders, so they are restricted. */
export function checkedName(name: string, of = 'cluster'): string {
  if (process.platform === 'win32' && isDeviceName(name))
    throw usageError(`invalid ${of} name '${name}': Windows reserves it for a device`)
  const fault = lengthFault(name, NAME_LENGTH_MAX)
  if (fault === undefined && names.test(name)) return name
  throw usageError(
    `invalid ${of} name '${name}': ${fault ?? "use letters, digits, '.', '-' and '_', and begin with a letter or a digit"}`,
  )
}

/** The path with `~` for the home directory, except on Windows, where cmd.exe and Explorer do not know that sign. */
export function shortPath(path: string): string {
  if (process.platform === 'win32') return path
  const home = homedir()
  return path.startsWith(home + sep) ? `~${path.slice(home.length)}` : path
}
