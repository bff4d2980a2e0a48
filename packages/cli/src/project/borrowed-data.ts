// A start without `--name` where projects share the data of a cluster, or have shared it.

import { existsSync } from 'node:fs'
import { dataFolder } from '@actorlog/user-io/state-folder'
import type { Io } from '../io.ts'
import { readClaim } from '../life/claim.ts'
import { warnAlways } from '../output/warning.ts'
import type { StartOptions } from '../start/start-options.ts'
import { isWithin, originOfData, ownerOfData } from './data-owner.ts'
import { checkoutSuffix } from './name-in-file.ts'
import { isOtherProject, projectFolder } from './project-folder.ts'
import type { NamingFile } from './project-name.ts'

/** One project's retention must not delete the records of another. `file` is that of this start. */
export function keepingBorrowedData(
  io: Io,
  file: string | undefined,
  options: StartOptions,
): StartOptions {
  const { folder } = options
  if (folder === undefined || isWithin(io.env, folder, projectFolder(file))) return options
  const owner = ownerOfData(folder)
  return owner !== undefined && isOtherProject(owner, file)
    ? { ...options, isBorrowed: true }
    : options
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
