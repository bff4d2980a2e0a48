// The `name` in the project's configuration file, which every command needs before it knows its cluster.

import { statSync } from 'node:fs'
import { relative } from 'node:path'
import { checkedName } from '../../library/state-folder.ts'
import type { Warn } from '../../library/warn.ts'
import { CommandError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import type { Io } from '../io.ts'
import { warner } from '../output/warning.ts'
import { configFilePath, isModule, parentFilePath } from '../start/config-file-path.ts'
import { projectFolder } from './project-folder.ts'
import { recordedName } from './recorded-name.ts'

const NO_WARNINGS = (): void => {}
/** A command may look for its cluster many times, and warns once. */
const warners = new WeakMap<Io, Warn>()

/** Runs a module, so it is for a start. Of other files it reads only the name, and needs no other variable. */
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
export async function projectName(io: Io): Promise<string | undefined> {
  const own = configFilePath(undefined, NO_WARNINGS)
  const path = own ?? parentFilePath()
  if (path === undefined || (own === undefined && whyNotOurs(path) !== undefined)) return undefined
  const { name, doubt, error } = await knownName(path, io.env)
  if (name === undefined && error !== undefined && (await hasNameKey(path, io.env))) {
    throw new CommandError(messageOf(error), {
      code: 'USAGE',
      exitCode: exitCodes.usage,
      why: ['the file names the cluster: correct it, or choose a cluster with --name'],
      cause: error,
    })
  }
  if (doubt !== undefined) {
    const outcome =
      name === undefined
        ? 'a name in it is not used; to choose a cluster, give --name'
        : `using "${name}", the name that it gave at the last start`
    warnerOf(io)(`${doubt}: ${outcome}`)
  }
  return name
}

/** What can be known of a file's name without running the file. */
interface KnownName {
  readonly name: string | undefined
  /** Why the file may name another cluster. */
  readonly doubt?: string
  /** Why it cannot be read. */
  readonly error?: unknown
}

export async function knownName(path: string, env: Io['env']): Promise<KnownName> {
  if (isModule(path)) {
    const record = await recordedName(env, path)
    if (record?.isChanged === false) return { name: record.name }
    const state = record === undefined ? 'no start has run yet' : 'has changed since the last start'
    return { name: record?.name, doubt: `${relative('.', path)} is a module that ${state}` }
  }
  try {
    return { name: await nameInFile(path, env) }
  } catch (error) {
    // A file that was broken after the start must not cut the commands off from its cluster.
    return { name: (await recordedName(env, path))?.name, doubt: messageOf(error), error }
  }
}

/** Release 0.4.0 refused that key, so none of its scripts meets the error of a bad name. */
async function hasNameKey(path: string, env: Io['env']): Promise<boolean> {
  const { contentOf } = await import('../start/config-content.ts')
  // No key is empty, so no variable is filled in.
  return 'name' in Object(await contentOf(path, env, NO_WARNINGS, '').catch(() => undefined))
}

/** Also with `-q`, as the command may delete the data of a cluster that was not meant. */
function warnerOf(io: Io): Warn {
  const warn =
    warners.get(io) ?? warner(io, { json: io.words?.includes('--json') === true, quiet: false })
  warners.set(io, warn)
  return warn
}

/** The name that a file above gives to the commands in the current directory, or why it gives none. */
type ParentFile =
  | { readonly path: string; readonly name: string }
  | { readonly path: string; readonly name?: undefined; readonly why: string }

/**
 * Such a file counts only if it has a `name`. Release 0.4.0 refused that key, so its scripts keep their cluster. It
 * ran no module above the current directory either, so a module counts only by its record.
 */
export async function parentFile(env: Io['env']): Promise<ParentFile | undefined> {
  const path = parentFilePath()
  if (path === undefined) return undefined
  const why = whyNotOurs(path)
  if (why !== undefined) return { path, why }
  const { name, doubt, error } = await knownName(path, env)
  if (name !== undefined) return { path, name }
  if (error !== undefined) return { path, why: 'it has an error' }
  return {
    path,
    why: doubt === undefined ? 'it has no name' : 'no start has found a name in this module',
  }
}

/** For a file above the current directory. */
function whyNotOurs(path: string): string | undefined {
  if (projectFolder(path) !== projectFolder(undefined))
    return 'this folder is in a project of its own'
  // Anybody can put a module into a folder such as /tmp.
  const isOfOtherUser = process.getuid !== undefined && statSync(path).uid !== process.getuid()
  return isOfOtherUser ? 'it belongs to another user' : undefined
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
