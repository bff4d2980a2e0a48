// The `name` in the project's configuration file, which every command needs before it knows its cluster.

import { statSync } from 'node:fs'
import { checkedName } from '../../library/state-folder.ts'
import { CommandError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Io } from '../io.ts'
import { configFilePath, parentFilePath } from '../start/config-file-path.ts'
import { projectFolder } from './project-folder.ts'

const NO_WARNINGS = (): void => {}

/** Reads nothing else of the file: a password's variable need not be set for `stop`. */
export async function nameInFile(path: string, env: Io['env']): Promise<string | undefined> {
  const { contentOf } = await import('../start/config-content.ts')
  const { name }: { name?: unknown } = Object(await contentOf(path, env, NO_WARNINGS, 'name'))
  return name === undefined ? undefined : checkedFileName(path, name)
}

export function checkedFileName(path: string, name: unknown): string {
  const detail = { code: 'USAGE', exitCode: exitCodes.usage }
  if (typeof name !== 'string') throw new CommandError(`${path}: name must be text`, detail)
  try {
    return checkedName(name)
  } catch (error) {
    throw new CommandError(`${path}: ${messageOf(error)}`, detail)
  }
}

/** The name that the project's file gives, in the current directory or above; undefined if there is none. */
export async function projectName(env: Io['env']): Promise<string | undefined> {
  const path = configFilePath(undefined, NO_WARNINGS)
  if (path === undefined) return (await parentFile(env))?.name
  try {
    return await nameInFile(path, env)
  } catch (error) {
    // A file that was broken after the start must not cut the commands off from the running cluster.
    const started = await nameStartedFrom(env, path)
    if (started !== undefined) return started
    throw new CommandError(messageOf(error), {
      code: 'USAGE',
      exitCode: exitCodes.usage,
      why: ['the file may name the cluster: correct it, or choose a cluster with --name'],
      cause: error,
    })
  }
}

/** The name of the one running cluster that the file's project has started. */
export async function nameStartedFrom(env: Io['env'], path: string): Promise<string | undefined> {
  const lives = await (await import('../life/find-life.ts')).startedLives(env)
  const [own, ...others] = lives.filter(({ claim }) => claim?.project === projectFolder(path))
  return others.length === 0 ? own?.name : undefined
}

/** The name that a file above gives to the commands in the current directory, or why it gives none. */
type ParentFile =
  | { readonly path: string; readonly name: string }
  | { readonly path: string; readonly name?: undefined; readonly why: string }

/** Such a file counts only if it has a `name`. Release 0.4.0 refused that key, so its scripts keep their cluster. */
export async function parentFile(env: Io['env']): Promise<ParentFile | undefined> {
  const path = parentFilePath()
  if (path === undefined) return undefined
  if (projectFolder(path) !== projectFolder(undefined))
    return { path, why: 'this folder is in a project of its own' }
  // Anybody can put a module into a folder such as /tmp.
  if (process.getuid !== undefined && statSync(path).uid !== process.getuid())
    return { path, why: 'it belongs to another user' }
  try {
    const name = await nameInFile(path, env)
    return name === undefined ? { path, why: 'it has no name' } : { path, name }
  } catch {
    // A file that was broken after the start must not cut the commands off from the running cluster.
    const name = await nameStartedFrom(env, path)
    return name === undefined ? { path, why: 'it has an error' } : { path, name }
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
