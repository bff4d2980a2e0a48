// A data directory remembers the project that made it, in `.actorlog-project.json`, so that another project does not
// work on its topics unawares.

import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, isAbsolute, join, relative } from 'node:path'
import { dataFolder, isMadeByKafka, shortPath } from '../../library/state-folder.ts'
import type { Io } from '../io.ts'
import type { StartOptions } from '../start/start-options.ts'

const FILE = '.actorlog-project.json'
const SUGGESTION_LENGTH_MAX = 60

type Data = Pick<StartOptions, 'name' | 'folder' | 'configFile'>

/** Undefined if the directory does not say, as one of 0.4.0. */
export function ownerOfData(folder: string): string | undefined {
  try {
    const { project } = JSON.parse(readFileSync(join(folder, FILE), 'utf8'))
    return typeof project === 'string' ? project : undefined
  } catch {
    return undefined
  }
}

/** Gives the directory to `project`, unless it has an owner that still exists. */
export function rememberProject(env: Io['env'], folder: string, project: string): void {
  const owner = ownerOfData(folder)
  if (owner !== undefined && existsSync(owner) && !isWithin(env, folder, project)) return
  // Apache Kafka's own directories get no file of ours.
  if (owner === project || isMadeByKafka(folder)) return
  // `--dir` may name a folder with the user's own files, so only a file that names an owner is replaced.
  const flag = owner === undefined ? 'wx' : 'w'
  writeFileSync(join(folder, FILE), `${JSON.stringify({ project })}\n`, { flag })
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
  const file = basename(data.configFile ?? 'actorlog.config.yaml')
  const name = freeName(env, data.name, project)
  const line = /\.ya?ml$/.test(file)
    ? `name: ${name}`
    : file.endsWith('.json')
      ? `"name": "${name}",`
      : `name: '${name}',`
  const verb = data.name === 'default' ? 'add this line to' : 'set the name in'
  return `For a cluster of its own, ${verb} ${file}:  ${line}`
}

/** After the project's folder, and not that of another project's data. */
function freeName(env: Io['env'], taken: string, project: string): string {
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

function isWithin(env: Io['env'], folder: string, project: string): boolean {
  // The home directory counts as a project if a start happens there, and it contains the data of every name.
  if (folder === dataFolder(env, basename(folder))) return false
  const path = relative(project, folder)
  return !path.startsWith('..') && !isAbsolute(path)
}
