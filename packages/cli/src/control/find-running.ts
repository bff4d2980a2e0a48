// Chooses the local cluster that a command means: the named one, that of the project in the current directory, the
// only one, or the one called `default`. A cluster that another project's file has named is not among those.

import type { ProcessLook } from '@actorlog/io-node'
import type { Io } from '../io.ts'
import {
  type FoundLife,
  isOfOtherProject,
  lifeOf,
  notRunning,
  soleOrDefault,
  startedLives,
} from '../life/find-life.ts'
import { hasProcesses } from '../life/life-cycle.ts'
import { warnOfInheritedName } from '../project/inherited-variables.ts'
import { expectOwn } from '../project/ownership.ts'
import { type NamingFile, namingFile } from '../project/project-name.ts'
import type { RunFile } from './run-file.ts'

/** In any state. Undefined if nothing names a cluster, and none has processes. */
export async function findLife(
  io: Io,
  given: string | undefined,
  look?: ProcessLook,
): Promise<FoundLife | undefined> {
  if (given === undefined) return await findProjectLife(io, await namingFile(io), look)
  const life = await lifeOf(io.env, given, look)
  if (hasProcesses(life.state)) warnOfInheritedName(io, given, life.claim)
  return life
}

/** For a command that names no cluster. Throws if the command would end or empty that of another checkout. */
export async function findProjectLife(
  io: Io,
  file: NamingFile | undefined,
  look: ProcessLook = 'sure',
): Promise<FoundLife | undefined> {
  const life = await (file === undefined ? unnamedLife(io, look) : lifeOf(io.env, file.name, look))
  if (life !== undefined) expectOwn(io, life, file)
  return life
}

async function unnamedLife(io: Io, look: ProcessLook): Promise<FoundLife | undefined> {
  const first = await candidates(io, 'quick')
  const isSettled = look === 'quick' || first.every(({ run }) => run !== undefined)
  return soleOrDefault(isSettled ? first : await candidates(io, 'sure'))
}

async function candidates({ env }: Io, look: ProcessLook): Promise<FoundLife[]> {
  const lives = (await startedLives(env, look)).filter(
    ({ claim }) => !claim || !isOfOtherProject(claim),
  )
  // Another cluster's start must not make a command ambiguous, but the default one is meant from its first moment.
  const meant = lives.filter((it) => it.run !== undefined || it.name === 'default')
  return meant.length > 0 ? meant : lives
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
