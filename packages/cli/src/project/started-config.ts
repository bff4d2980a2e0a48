// What a cluster's claim remembers of the configuration file of its start.

import { readFileSync, statSync } from 'node:fs'
import { basename } from 'node:path'
import type { Claim, StartedConfig } from '../life/claim.ts'

/** Undefined without a file. */
export async function startedConfig(
  path: string | undefined,
  isNaming: boolean,
): Promise<StartedConfig | undefined> {
  if (path === undefined) return undefined
  const { createHash } = await import('node:crypto')
  const digest = statSync(path).isFile()
    ? createHash('sha256').update(readFileSync(path)).digest('hex')
    : undefined
  return { path, isNaming, digest }
}

/** The warning for a start that finds its cluster running without what the file says now. */
export function changedFileWarning(
  { name, config: then }: Claim,
  now: StartedConfig | undefined,
): string | undefined {
  if (now?.digest === undefined || now.digest === then?.digest) return undefined
  const what = now.path === then?.path ? 'has changed since' : 'was not read when'
  return `${basename(now.path)} ${what} cluster "${name}" started: stop and start the cluster to apply the file`
}
