// `restart` of a cluster without processes: repeats its last start, in the background.

import { existsSync } from 'node:fs'
import { shortPath } from '@actorlog/user-io/state-folder'
import { CommandError, usageError } from '../command-error.ts'
import { claimAndStart } from '../commands/start.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Globals } from '../globals.ts'
import type { Io } from '../io.ts'
import { isOtherProject } from '../project/project-folder.ts'
import { namingFile } from '../project/project-name.ts'
import { type LastStart, readLastStart } from './last-start.ts'

export async function startAgain(io: Io, globals: Globals, name: string): Promise<void> {
  const last = readLastStart(io.env, name)
  const refusal = (why: string, command: string): CommandError =>
    new CommandError(`cluster "${name}" is not running, and its last start cannot be repeated`, {
      code: 'NOT_RUNNING',
      exitCode: exitCodes.notFound,
      why: [why],
      tries: [command],
    })
  if (last === undefined) throw refusal('no start is recorded', 'actorlog start -d')
  if (globals.name === undefined && isOtherProject(last.project, (await namingFile(io))?.path)) {
    throw usageError(
      `cluster "${name}" was last started by the project ${shortPath(last.project)}`,
      `actorlog restart --name ${name}`,
    )
  }
  const obstacle = obstacleOf(last, io.env)
  if (obstacle !== undefined) throw refusal(obstacle, last.command)
  process.chdir(last.directory)
  const flags = { ...last.flags, name, detach: true }
  const verbose = globals.verbose || last.flags?.['verbose'] === true
  const isNamed = (globals.name ?? last.flags?.['name']) !== undefined
  await claimAndStart(io, { ...globals, name, verbose }, flags, () => {}, isNamed)
}

/** A cluster must not come back without a password or a setting that it had. */
function obstacleOf(last: LastStart, env: Io['env']): string | undefined {
  const place = shortPath(last.directory)
  if (!existsSync(last.directory)) return `it ran in ${place}, which is gone`
  if (last.flags === undefined) return `it ran in ${place}, with a secret, which was not stored`
  const missing = last.variables.filter((it) => !env[it])
  if (missing.length === 0) return undefined
  return `it ran in ${place}, with variables that are not set now: ${missing.join(', ')}`
}
