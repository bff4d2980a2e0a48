// A data directory remembers the project that made it, in `.actorlog-project.json`, so that another project does not
// work on its topics unawares.

import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, isAbsolute, join, relative } from 'node:path'
import { dataFolder, isMadeByKafka, shortPath } from '@actorlog/user-io/state-folder'
import type { Io } from '../io.ts'
import type { StartOptions } from '../start/start-options.ts'
import { projectFolder, projectOf } from './project-folder.ts'

const FILE = '.actorlog-project.json'
const SUGGESTION_LENGTH_MAX = 60

interface Data extends Pick<StartOptions, 'name' | 'folder' | 'configFile'> {
  /** The configuration file has given the name. */
  readonly isNamedByFile?: boolean | undefined
}

/** Where a cluster was started, or its data made. */
export interface Origin {
  readonly project: string
  /** The current directory of that start. Release 0.5.0 did not record it. */
  readonly startedIn?: string | undefined
}

interface DataOrigin extends Origin {
  /** Another project had the data before, or this project under another path. */
  readonly isTakenOver: boolean
}

/** Undefined if the directory does not say, as one of 0.4.0. */
export function originOfData(folder: string): DataOrigin | undefined {
  try {
    const { project, startedIn, isTakenOver } = JSON.parse(readFileSync(join(folder, FILE), 'utf8'))
    if (typeof project !== 'string') return undefined
    return {
      project,
      startedIn: typeof startedIn === 'string' ? startedIn : undefined,
      isTakenOver: isTakenOver === true,
    }
  } catch {
    return undefined
  }
}

export function ownerOfData(folder: string): string | undefined {
  return originOfData(folder)?.project
}

/** Whether that start was in the current project or package. */
export function isStartedHere(origin: Origin | undefined): boolean {
  const startedIn = origin?.startedIn
  return startedIn !== undefined && projectOf(startedIn) === projectFolder(undefined)
}

/** Gives the directory to `project`, unless it has an owner that still exists. */
export function rememberProject(
  env: Io['env'],
  folder: string,
  project: string,
  startedIn?: string,
): void {
  const owner = ownerOfData(folder)
  if (owner !== undefined && existsSync(owner) && !isWithin(env, folder, project)) return
  // Apache Kafka's own directories get no file of ours.
  if (owner === project || isMadeByKafka(folder)) return
  // `--dir` may name a folder with the user's own files, so only a file that names an owner is replaced.
  const flag = owner === undefined ? 'wx' : 'w'
  const origin = { project, startedIn, ...(owner !== undefined && { isTakenOver: true }) }
  writeFileSync(join(folder, FILE), `${JSON.stringify(origin)}\n`, { flag })
}

/** The warning for a start of `project` on the data of another one. */
export function foreignDataWarning(
  env: Io['env'],
  data: Omit<Data, 'name'> & { readonly name: string | undefined },
  project: string,
): string | undefined {
  const { name, folder } = data
  // A directory within the project has moved, or was copied, together with it.
  if (folder === undefined || isWithin(env, folder, project)) return undefined
  const owner = ownerOfData(folder)
  if (owner === undefined || owner === project) return undefined
  const whose = existsSync(owner)
    ? `belongs to the project ${shortPath(owner)}`
    : `was made by the project ${shortPath(owner)}, which is gone, and now belongs to this one`
  const remedy =
    name !== undefined && folder === dataFolder(env, name)
      ? ownNameAdvice(env, { ...data, name }, project)
      : 'For data of its own, give this project another directory'
  const cluster = name === undefined ? '' : ` of cluster "${name}"`
  return `the data${cluster} in ${shortPath(folder)} ${whose}. ${remedy}`
}

/** Ends with the line to put into the configuration file. */
export function ownNameAdvice(env: Io['env'], data: Data, project: string): string {
  if (data.isNamedByFile && data.configFile) return perCheckoutAdvice(data.configFile)
  const file = basename(data.configFile ?? 'actorlog.config.yaml')
  const line = lineFor(file, 'name', freeName(env, data.name, project))
  const verb = data.name === 'default' ? 'add this line to' : 'set the name in'
  return `For a cluster of its own, ${verb} ${file}:  ${line}`
}

/** For a file that has a name. Ends with the line to put into it. */
export function perCheckoutAdvice(path: string): string {
  const file = basename(path)
  return `To give each checkout its own cluster and ports, add this line to ${file}:  ${lineFor(file, 'perCheckout', true)}`
}

function lineFor(file: string, key: string, value: string | true): string {
  if (/\.ya?ml$/.test(file)) return `${key}: ${value}`
  if (file.endsWith('.json')) return `"${key}": ${JSON.stringify(value)},`
  return `${key}: ${value === true ? value : `'${value}'`},`
}

/** After the project's folder, and not that of another project's data. */
export function freeName(env: Io['env'], taken: string, project: string): string {
  const plain = basename(project)
    .replace(/[^A-Za-z0-9._-]+/g, '-')
    .replace(/^[._-]+|[._-]+$/g, '')
    .slice(0, SUGGESTION_LENGTH_MAX)
  for (let number = 1; ; number++) {
    const name = `${plain || 'project'}${number === 1 ? '' : `-${number}`}`
    const folder = dataFolder(env, name)
    if (name !== taken && (!existsSync(folder) || ownerOfData(folder) === project)) return name
  }
}

export function isWithin(env: Io['env'], folder: string, project: string): boolean {
  // The home directory counts as a project if a start happens there, and it contains the data of every name.
  if (folder === dataFolder(env, basename(folder))) return false
  const path = relative(project, folder)
  return !path.startsWith('..') && !isAbsolute(path)
}
