// A start without `--name` where checkouts share the data of a named cluster, or have shared it.

import { existsSync } from 'node:fs'
import { dataFolder } from '../../library/state-folder.ts'
import type { Io } from '../io.ts'
import { readClaim } from '../life/claim.ts'
import { warnAlways } from '../output/warning.ts'
import type { StartOptions } from '../start/start-options.ts'
import { isWithin, originOfData } from './data-owner.ts'
import { checkoutSuffix } from './name-in-file.ts'
import { belongsText, otherCheckout } from './ownership.ts'
import { projectFolder } from './project-folder.ts'
import type { NamingFile } from './project-name.ts'

const KEEP_ALL = { 'log.retention.ms': '-1', 'log.retention.bytes': '-1' }

/** One checkout's retention, even that by default, must not delete the records of another. */
export function keepingBorrowedData(io: Io, file: NamingFile, options: StartOptions): StartOptions {
  const { name, folder, properties } = options
  if (folder === undefined || isWithin(io.env, folder, projectFolder(file.path))) return options
  const origin = originOfData(folder)
  const owner = origin && otherCheckout(origin, file)
  if (owner === undefined) return options
  const effect = properties['log.cleanup.policy']?.includes('compact')
    ? 'is not applied, but its compaction is'
    : 'is not applied'
  warnAlways(
    io,
    `the data of ${belongsText(name, owner)}, so the retention of this start ${effect}. To apply all, add --name ${name}`,
  )
  return { ...options, properties: { ...properties, ...KEEP_ALL } }
}

/** The first start with `perCheckout` gets an empty cluster, and the shared cluster keeps its data and its ports. */
export async function warnOfSharedCluster(io: Io, { name, path }: NamingFile): Promise<void> {
  if (existsSync(dataFolder(io.env, name))) return
  const suffix = await checkoutSuffix(path)
  if (!name.endsWith(suffix)) return
  const shared = name.slice(0, -suffix.length)
  const origin = readClaim(io.env, shared) ?? originOfData(dataFolder(io.env, shared))
  if (origin?.project !== projectFolder(path)) return
  warnAlways(
    io,
    `perCheckout gives this checkout a new cluster: for its earlier cluster, add --name ${shared}`,
  )
}
