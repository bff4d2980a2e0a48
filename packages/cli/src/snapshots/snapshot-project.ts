// All projects share the folder of named snapshots. So a named snapshot records its project, and its name works only
// there. A path works everywhere.

import { existsSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import { shortPath } from '@actorlog/user-io/state-folder'
import { CommandError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Io } from '../io.ts'
import { sameCommand } from '../output/suggestion.ts'
import { checkoutSuffix, knownName } from '../project/name-in-file.ts'
import { nearestFile } from '../project/project-file.ts'
import { projectFolder } from '../project/project-folder.ts'
import { clustersAt } from '../start/port-owner.ts'
import { readHead } from './snapshot-file.ts'

/** The project that saves or uses a named snapshot. */
export interface Project {
  /** What a snapshot records: the name in the configuration file, or else the folder. */
  readonly id: string
  readonly folder: string
}

/** A cluster of `start` has the project that started it. Any other cluster has that of the current directory. */
export async function projectAt(io: Io, bootstrap: string | undefined): Promise<Project> {
  const [life] = await clustersAt(io.env, bootstrap?.split(',') ?? [])
  if (life?.claim?.command === 'start') {
    const { config, project: folder } = life.claim
    return { id: (await sharedName(io, config?.path)) ?? folder, folder }
  }
  const file = nearestFile()
  const name = file?.isUntrusted ? undefined : await sharedName(io, file?.path)
  const folder = projectFolder(file?.path)
  return { id: name ?? folder, folder }
}

/** The name in a configuration file, as all checkouts of the project have it. */
async function sharedName({ env }: Io, path: string | undefined): Promise<string | undefined> {
  if (path === undefined) return undefined
  const { name } = await knownName(path, env)
  const suffix = await checkoutSuffix(path)
  return name?.endsWith(suffix) ? name.slice(0, -suffix.length) : name
}

/** A project may have got its name after it saved. A folder that was moved or deleted owns nothing. */
function isOther(saved: string, { id, folder }: Project): boolean {
  return isAbsolute(saved) ? saved !== folder && existsSync(saved) : saved !== id
}

/** Throws if the user has given a name, and the snapshot of that name is from another project than `here`. */
export async function expectSameProject(
  io: Io,
  verb: 'replace' | 'restore' | 'delete',
  { name, path }: { readonly name: string; readonly path: string },
  here: Project,
): Promise<void> {
  if (name === path) return
  // A damaged file may be replaced or deleted, and a restore reports the damage itself.
  const saved = (await readHead(path).catch(() => undefined))?.project
  if (saved === undefined || !isOther(saved, here)) return
  const what = `snapshot ${name} belongs to the project ${shortPath(saved)}, not to ${shortPath(here.id)}`
  const advice = {
    replace: 'Choose another name. To replace that snapshot, give its path',
    restore: 'To restore that snapshot here, give its path',
    delete: `If that project does not need it, delete the file ${shortPath(path)}`,
  }
  throw new CommandError(`${what}; nothing was changed`, {
    code: 'USAGE',
    exitCode: exitCodes.usage,
    why: [advice[verb]],
    tries: verb === 'delete' ? [] : [sameCommand(io, { replace: { from: name, to: path } })],
  })
}
