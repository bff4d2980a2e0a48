// Remembers where a name last kept its data, in `run/NAME.last`. Otherwise `status --all` could not list a stopped
// cluster whose directory was given with `--dir`.

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { makeRunFolder, runFolder } from '@actorlog/user-io/state-folder'
import type { Io } from '../io.ts'
import { namesWith } from './claim.ts'

const SUFFIX = '.last'

/** The last start of a name that was not in memory. */
export interface LastUse {
  readonly folder: string
  readonly project: string
}

export function recordUse(env: Io['env'], name: string, use: LastUse): void {
  writeFileSync(join(makeRunFolder(env), `${name}${SUFFIX}`), JSON.stringify(use), { mode: 0o600 })
}

/** By name. */
export function lastUses(env: Io['env']): Map<string, LastUse> {
  const uses = new Map<string, LastUse>()
  for (const name of namesWith(env, SUFFIX)) {
    try {
      const text = readFileSync(join(runFolder(env), `${name}${SUFFIX}`), 'utf8')
      const { folder, project } = JSON.parse(text)
      if (typeof folder === 'string' && typeof project === 'string')
        uses.set(name, { folder, project })
    } catch {
      // A start is writing the file, and its claim says the same.
    }
  }
  return uses
}
