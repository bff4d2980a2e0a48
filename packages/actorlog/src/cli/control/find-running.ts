// Chooses the local cluster that a command means: the named one, that of the project in the current directory, the
// only one, or the one called `default`. A cluster that another project's file has named is not among those.

import type { Io } from '../io.ts'
import {
  type FoundLife,
  isOfOtherProject,
  lifeOf,
  notRunning,
  soleOrDefault,
  startedLives,
} from '../life/find-life.ts'
import { projectName } from '../project/project-name.ts'
import type { RunFile } from './run-file.ts'

/** In any state. Undefined if nothing names a cluster, and none has processes. */
export async function findLife(io: Io, given: string | undefined): Promise<FoundLife | undefined> {
  const name = given ?? (await projectName(io))
  if (name !== undefined) return await lifeOf(io.env, name)
  const lives = (await startedLives(io.env)).filter(
    ({ claim }) => !claim || !isOfOtherProject(claim),
  )
  // Another cluster's start must not make a command ambiguous, but the default one is meant from its first moment.
  const meant = lives.filter((it) => it.run !== undefined || it.name === 'default')
  return soleOrDefault(meant.length > 0 ? meant : lives)
}

/** Undefined if that cluster does not serve. */
export async function findRunning(io: Io, name: string | undefined): Promise<RunFile | undefined> {
  return (await findLife(io, name))?.run
}

/** Like `findRunning`, but throws an error that says what state the cluster is in. */
export async function expectRunning(io: Io, name: string | undefined): Promise<RunFile> {
  const life = await findLife(io, name)
  if (life?.run !== undefined) return life.run
  throw notRunning(io.env, life)
}
