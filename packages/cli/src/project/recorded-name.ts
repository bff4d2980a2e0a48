// The name that a configuration file gave at its last start. Other commands look it up here, because they must not run
// a module, which may print, exit or hang, and because a file may have been broken since.

import { mkdirSync, readFileSync, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { runFolder } from '@actorlog/user-io/state-folder'
import type { Io } from '../io.ts'
import { CONFIG_FILES, isModule } from '../start/config-file-path.ts'

/** What a start found in a file. */
export interface RecordedName {
  /** Undefined: the file gave none. */
  readonly name: string | undefined
  /** The file's content differs from that at the start. */
  readonly isChanged: boolean
}

export async function recordName(
  env: Io['env'],
  file: string,
  name: string | undefined,
): Promise<void> {
  // Only `--config` finds a file with another name, and only a start takes that flag.
  if (!CONFIG_FILES.includes(basename(file))) return
  const path = await recordPath(env, file)
  if (name === undefined && !isModule(file)) return rmSync(path, { force: true })
  const draft = `${path}.${process.pid}`
  const record = { file, name, digest: await digestOf(readFileSync(file)) }
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
  writeFileSync(draft, JSON.stringify(record), { mode: 0o600 })
  renameSync(draft, path)
}

/** Undefined if no start has left a record for this file. */
export async function recordedName(
  env: Io['env'],
  file: string,
): Promise<RecordedName | undefined> {
  try {
    const { name, digest } = JSON.parse(readFileSync(await recordPath(env, file), 'utf8'))
    const now = await readFile(file).then(digestOf, () => undefined)
    return { name: typeof name === 'string' ? name : undefined, isChanged: digest !== now }
  } catch {
    // The record is missing or damaged, and the next start writes it.
    return undefined
  }
}

/** Several projects may link to one file, so only the folder's links are resolved. */
async function recordPath(env: Io['env'], file: string): Promise<string> {
  const key = await digestOf(join(realpathSync.native(dirname(file)), basename(file)))
  return join(dirname(runFolder(env)), 'names', `${key}.json`)
}

export async function digestOf(content: string | Buffer): Promise<string> {
  return (await import('node:crypto')).createHash('sha256').update(content).digest('hex')
}
