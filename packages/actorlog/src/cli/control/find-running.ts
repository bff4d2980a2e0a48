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
export async function findLife(
  env: Io['env'],
  given: string | undefined,
): Promise<FoundLife | undefined> {
  const name = given ?? (await projectName(env))
  if (name !== undefined) return await lifeOf(env, name)
  const lives = (await startedLives(env)).filter(({ claim }) => !claim || !isOfOtherProject(claim))
  // Another cluster's start must not make a command ambiguous, but the default one is meant from its first moment.
  const meant = lives.filter((it) => it.run !== undefined || it.name === 'default')
  return soleOrDefault(meant.length > 0 ? meant : lives)
}

/** Undefined if that cluster does not serve. */
export async function findRunning(
  env: Io['env'],
  name: string | undefined,
): Promise<RunFile | undefined> {
  return (await findLife(env, name))?.run
}

/** Like `findRunning`, but throws an error that says what state the cluster is in. */
export async function expectRunning(env: Io['env'], name: string | undefined): Promise<RunFile> {
  const life = await findLife(env, name)
  if (life?.run !== undefined) return life.run
  throw notRunning(env, life)
}
