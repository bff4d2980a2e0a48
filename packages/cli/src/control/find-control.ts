// Finds the cluster that a command reaches over HTTP. Under `exec` that is the cluster around the command, and
// never another one that runs on this machine.

import type { ProcessLook } from '@actorlog/io-node'
import { CommandError, usageError } from '../command-error.ts'
import type { Globals } from '../globals.ts'
import type { Io } from '../io.ts'
import { readClaim } from '../life/claim.ts'
import { type FoundLife, notRunning } from '../life/find-life.ts'
import { expectOwnInVariables } from '../project/inherited-variables.ts'
import { nearestFile } from '../project/project-file.ts'
import { projectFolder } from '../project/project-folder.ts'
import { askStatus, type ControlTarget, isAbsent } from './control-client.ts'
import { expectRunning, findLife } from './find-running.ts'
import { type RunFile, runningClusters } from './run-file.ts'

/** What is known of any cluster; only one of `actorlog start` has told the rest. */
export type FoundCluster = ControlTarget & Partial<RunFile>

type Choice = Pick<Globals, 'name' | 'timeoutMs'>

/** The cluster that ACTORLOG_URL and ACTORLOG_TOKEN name, whether it runs or not; undefined if they name none. */
export function controlInVariables(env: Io['env']): FoundCluster | undefined {
  const { ACTORLOG_URL: url = '', ACTORLOG_TOKEN: token, KAFKA_BROKERS: bootstrapServers } = env
  const port = Number(/^http:\/\/(?:127\.0\.0\.1|localhost):(\d{1,5})\/?$/.exec(url)?.[1])
  if (!(port > 0 && port < 65_536) || !token) return undefined
  return { name: url, control: { port, token }, ...(bootstrapServers && { bootstrapServers }) }
}

/** The named cluster, that of the variables, or else the running one. `life` is left out for that of the variables. */
export async function findControl(
  io: Io,
  choice: Choice,
  look?: ProcessLook,
): Promise<{ readonly found: FoundCluster | undefined; readonly life?: FoundLife | undefined }> {
  const found = await enclosing(io, choice)
  if (found !== undefined && found.pid === undefined) return { found }
  const life = await findLife(io, found?.name ?? choice.name, look)
  return { found: life?.run, life }
}

/** Like `findControl`, but throws an error that says how to start a cluster. */
export async function expectControl(io: Io, choice: Choice): Promise<FoundCluster> {
  return (await enclosing(io, choice)) ?? (await expectRunning(io, choice.name))
}

/** For `what` works only on a cluster of `actorlog start`. */
export async function expectStarted(io: Io, choice: Choice, what: string): Promise<RunFile> {
  const life = await findLife(io, await startedName(io, choice, what))
  if (life?.run === undefined) throw notRunning(io.env, life)
  if (life.claim?.command !== 'exec') return life.run
  throw usageError(`${what} works on a cluster of 'actorlog start', and "${life.name}" is of exec`)
}

/** The name that the flag or the variables give. Throws if the variables name a cluster that is not of `start`. */
export async function startedName(
  io: Io,
  choice: Choice,
  what: string,
): Promise<string | undefined> {
  const found = await enclosing(io, choice)
  if (found === undefined || found.pid !== undefined) return found?.name ?? choice.name
  throw usageError(
    `${what} works on a cluster of 'actorlog start', and ACTORLOG_URL names that of exec or of a program: choose one with --name`,
  )
}

/**
 * A restart changes the token and keeps the addresses, so the variables of a shell still mean that cluster. Projects
 * take turns on the same ports, so the addresses count only for a cluster of the current project.
 */
export function isNamedBy(
  env: Io['env'],
  { control, bootstrapServers }: FoundCluster,
  run: RunFile,
): boolean {
  if (run.control.token === control.token) return true
  if (run.control.port !== control.port || run.bootstrapServers !== bootstrapServers) return false
  return readClaim(env, run.name)?.project === projectFolder(nearestFile()?.path)
}

async function enclosing(io: Io, { name, timeoutMs }: Choice): Promise<FoundCluster | undefined> {
  const target = name === undefined ? controlInVariables(io.env) : undefined
  if (target === undefined) return undefined
  await expectOwnInVariables(io, 'ACTORLOG_URL')
  const running = await runningClusters(io.env)
  const started = running.find((run) => isNamedBy(io.env, target, run))
  if (started !== undefined) return started
  try {
    await askStatus(target, timeoutMs, io.interrupted)
    return target
  } catch (error) {
    // A shell keeps the variables of `chaos env` after that cluster has stopped.
    if (error instanceof CommandError && isAbsent(error.cause)) return undefined
    throw error
  }
}
