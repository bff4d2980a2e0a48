// The cluster that the project's configuration file names, which every command needs to know before it begins.

import { CommandError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Io } from '../io.ts'
import { warnAlways } from '../output/warning.ts'
import { hasNameKey, knownName } from './name-in-file.ts'
import { nearestFile } from './project-file.ts'

/** A configuration file that names a cluster. */
export interface NamingFile {
  readonly path: string
  readonly name: string
}

/** Undefined if no file applies in the current directory, or if that file has no name. Runs no module. */
export async function namingFile(io: Io): Promise<NamingFile | undefined> {
  const file = nearestFile()
  if (file === undefined || file.isUntrusted) return undefined
  const { path } = file
  const { name, doubt = '', error } = await knownName(path, io.env)
  if (name === undefined && error !== undefined && (await hasNameKey(path, io.env))) {
    throw new CommandError(doubt, {
      code: 'USAGE',
      exitCode: exitCodes.usage,
      why: ['the file names the cluster: correct it, or choose a cluster with --name'],
      cause: error,
    })
  }
  if (doubt !== '') {
    const outcome =
      name === undefined
        ? 'a name in it is not used; to choose a cluster, give --name'
        : `using "${name}", the name that it gave at the last start`
    warnAlways(io, `${doubt}: ${outcome}`)
  }
  return name === undefined ? undefined : { path, name }
}

export async function projectName(io: Io): Promise<string | undefined> {
  return (await namingFile(io))?.name
}
