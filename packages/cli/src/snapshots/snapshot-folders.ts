// Where named snapshots are. All projects share one folder. With `perCheckout`, a checkout saves into a folder of its
// own, and still finds the shared snapshots.

import { statSync } from 'node:fs'
import { join } from 'node:path'
import { checkedName, snapshotFolder } from '@actorlog/user-io/state-folder'
import type { Io } from '../io.ts'
import { checkoutSuffix, knownName } from '../project/name-in-file.ts'
import { nearestFile } from '../project/project-file.ts'

/** In the order of the search. Only the first is written to. */
export type SnapshotFolders = readonly [own: string, ...shared: string[]]

/** `named` is the cluster that the user has named. If that cluster has its own snapshots, any directory means those. */
export async function snapshotFolders(
  env: Io['env'],
  named: string | undefined = env['ACTORLOG_NAME'],
): Promise<SnapshotFolders> {
  const shared = snapshotFolder(env)
  const ofNamed = named ? join(shared, checkedName(named)) : undefined
  if (ofNamed !== undefined && statSync(ofNamed, { throwIfNoEntry: false })?.isDirectory())
    return [ofNamed, shared]
  const file = nearestFile()
  if (file === undefined || file.isUntrusted) return [shared]
  const { name } = await knownName(file.path, env)
  return name?.endsWith(await checkoutSuffix(file.path)) ? [join(shared, name), shared] : [shared]
}
