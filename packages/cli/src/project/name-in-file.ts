// The name that a configuration file gives its cluster.

import { relative } from 'node:path'
import { checkedName } from '@actorlog/user-io/state-folder'
import { usageError } from '../command-error.ts'
import type { Io } from '../io.ts'
import { isModule } from '../start/config-file-path.ts'
import { checkoutOfFile } from './checkout.ts'
import { digestOf, recordedName } from './recorded-name.ts'

const NO_WARNINGS = (): void => {}
const SUFFIX_LENGTH = 6
/** With the suffix, the name has at most 64 characters. */
const STEM_LENGTH_MAX = 57

/** Runs a module, so it is for a start. Of other files it reads only the name, and needs no other variable. */
export async function nameInFile(path: string, env: Io['env']): Promise<string | undefined> {
  const { contentOf } = await import('../start/config-content.ts')
  return await clusterName(path, Object(await contentOf(path, env, NO_WARNINGS, 'name')))
}

/** With `perCheckout`, the name ends in a digest of the checkout's path. That digest must never change. */
export async function clusterName(
  path: string,
  { name, perCheckout = false }: { readonly name?: unknown; readonly perCheckout?: unknown },
): Promise<string | undefined> {
  if (typeof perCheckout !== 'boolean')
    throw usageError(`${path}: perCheckout must be true or false`)
  if (name === undefined && perCheckout) throw usageError(`${path}: perCheckout needs a name`)
  if (name === undefined) return undefined
  if (typeof name !== 'string') throw usageError(`${path}: name must be text`)
  try {
    checkedName(name)
  } catch (error) {
    throw usageError(`${path}: ${messageOf(error)}`)
  }
  if (!perCheckout) return name
  return `${name.slice(0, STEM_LENGTH_MAX)}${await checkoutSuffix(path)}`
}

/** What `perCheckout` adds to the name in this file. */
export async function checkoutSuffix(path: string): Promise<string> {
  return `-${(await digestOf(checkoutOfFile(path))).slice(0, SUFFIX_LENGTH)}`
}

/** What can be known of a file's name without running the file. */
export interface KnownName {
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

/** Whether the file has the key `name`, even with a value that cannot be read. */
export async function hasNameKey(path: string, env: Io['env']): Promise<boolean> {
  const { contentOf } = await import('../start/config-content.ts')
  // No key is empty, so no variable is filled in.
  return 'name' in Object(await contentOf(path, env, NO_WARNINGS, '').catch(() => undefined))
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
