// Ends a restore, however far it got: takes it back, or deletes what a complete one leaves over. It can be repeated.

import { rmSync } from 'node:fs'
import { ActorlogError, type Client } from '@actorlog/client'
import { unlessDeleted } from '@actorlog/operations/partitions'
import { someOf } from '@actorlog/user-io/text'
import { readContents } from './contents.ts'
import { eachConcurrently, hasCode, loadOffsets, loadTopics } from './load.ts'

/** What is left to do. Plain data, as another process may have to do it. */
export interface Settlement {
  readonly clusterId: string | null
  /** The snapshot is completely in the cluster. */
  readonly isRestored: boolean
  readonly deleteTopics: readonly string[]
  readonly deleteGroups: readonly string[]
  readonly backupPath: string
  /** The old topics, once their deletion may have begun: those that are gone come back from the backup. */
  readonly reload?: readonly { readonly name: string; readonly id: string }[]
}

/** Resolves with the topics that were loaded from the backup. */
export async function settle(
  client: Client,
  { clusterId, deleteTopics, deleteGroups, backupPath, reload = [] }: Settlement,
  warn: (message: string) => void,
): Promise<string[]> {
  const { admin } = client
  if ((await admin.describeCluster()).clusterId !== clusterId)
    throw new ActorlogError(
      'INCONSISTENT_CLUSTER_ID',
      'another cluster answers at this address now',
    )
  const ids = new Map((await admin.listTopics()).map(({ name, id }) => [name, id]))
  const present = deleteTopics.filter((name) => ids.has(name))
  if (present.length > 0) await admin.deleteTopics(present).catch(unlessDeleted)
  const gone = reload.filter(({ name, id }) => ids.get(name) !== id).map(({ name }) => name)
  const busy: string[] = []
  if (gone.length > 0) {
    const { signal } = new AbortController()
    const backup = await readContents(backupPath)
    const topics = backup.topics.filter(({ name }) => gone.includes(name))
    const targets = topics.map((topic) => ({ topic, name: topic.name, replaces: true }))
    for (const change of await loadTopics(client, backup, targets, signal)) warn(change)
    await loadOffsets(admin, backup, new Set(gone), signal, (group) => busy.push(group))
  }
  await eachConcurrently(deleteGroups, (group) =>
    admin.deleteGroups([group]).catch((error: unknown) => {
      if (hasCode(error, 'NON_EMPTY_GROUP')) busy.push(group)
      else if (!hasCode(error, 'GROUP_ID_NOT_FOUND')) throw error
    }),
  )
  if (busy.length > 0) warn(`groups that have members now were left as they are: ${someOf(busy)}`)
  // Otherwise it stays: the broker that listed the topics may not have known of a deletion yet.
  if (reload.length === 0) rmSync(backupPath, { force: true })
  return gone
}
