// Puts a snapshot into a running cluster, in place of what is there. Kafka cannot rename a topic, so:
//
//   1. Topics that the cluster lacks are loaded. Those that it has are loaded under other names, as a trial.
//   2. The old topics of those names are saved as a snapshot: the backup.
//   3. They are deleted and loaded, and the groups get their offsets.
//   4. Only then the other topics and groups are deleted, and the backup.
//
// Before each step, `Settlement` is told what to do if the restore gets no further.

import type { Admin, Client } from '@actorlog/client'
import { unlessDeleted } from '@actorlog/operations/partitions'
import { someOf } from '@actorlog/user-io/text'
import { CommandError } from '../command-error.ts'
import type { Cutoff } from '../cutoff.ts'
import { exitCodes } from '../exit-codes.ts'
import { refuse } from '../partial-answer.ts'
import {
  type MeasuredTopic,
  readContents,
  type SnapshotContents,
  withoutRecords,
} from './contents.ts'
import { hasCode, loadOffsets, loadTopics, SCHEMAS_TOPIC } from './load.ts'
import { inconsistency } from './running-programs.ts'
import { type SnapshotCounts, saveSnapshot, shapesOf } from './save.ts'
import { withHighestId } from './schema-ids.ts'
import type { Settlement } from './settle.ts'

/** A snapshot that was read to its end, and what it would replace. */
export interface RestorePlan {
  readonly contents: SnapshotContents
  /** Topics that the snapshot lacks, and that are replaced by empty ones. */
  readonly emptied: readonly MeasuredTopic[]
  readonly clusterId: string | null
  /** The topics that must make room for those of the snapshot. */
  readonly replaced: readonly { readonly name: string; readonly id: string }[]
  /** Those that are deleted although the snapshot does not have them. */
  readonly otherTopics: readonly string[]
  readonly otherGroups: readonly string[]
  /** The groups of the snapshot that the cluster has, and those that it has not. */
  readonly knownGroups: readonly string[]
  readonly newGroups: readonly string[]
}

/** The surroundings of one restore. */
export interface RestoreRun {
  /** Makes the names of the trial's topics unique. */
  readonly id: string
  readonly backupPath: string
  readonly cutoff: Cutoff
  readonly warn: (message: string) => void
  /** Resolves once the settlement would be carried out even if this process were killed. */
  readonly record: (settlement: Settlement) => Promise<void>
}

/** Changes nothing: a damaged file or a running consumer must be found first. */
export async function planRestore(
  { admin }: Client,
  path: string,
  keepsOthers: boolean,
  signal: AbortSignal,
): Promise<RestorePlan> {
  const contents = await readContents(path, signal)
  const { groups: consumerGroups, shareGroups } = contents.tail
  const savedTopics = new Set(contents.topics.map(({ name }) => collisionName(name)))
  const savedGroups = new Set([...consumerGroups, ...shareGroups].map(({ group }) => group))
  const topics = await admin.listTopics()
  // Deleting the registry's topic would lose its highest id.
  const emptiedNames = topics
    .map(({ name }) => name)
    .filter((name) => name === SCHEMAS_TOPIC && !keepsOthers && !savedTopics.has(name))
  for (const name of emptiedNames) savedTopics.add(name)
  const emptied = await shapesOf(
    admin,
    await admin.describeTopics(emptiedNames, { offsets: false }),
  )
  const groups = await admin.listGroups({ onUnavailable: refuse })
  const affected = groups.filter(({ group }) => !keepsOthers || savedGroups.has(group))
  const busy = affected.filter(({ state }) => !/^(Empty|Dead|)$/.test(state))
  if (busy.length > 0)
    throw refusal(
      'NON_EMPTY_GROUP',
      `stop the consumers of ${someOf(busy.map((it) => it.group))} first`,
    )
  const savedShared = new Set(shareGroups.map(({ group }) => group))
  const known = groups.filter(({ group }) => savedGroups.has(group))
  const clash = known.find(({ group, type }) => /^share$/i.test(type) !== savedShared.has(group))
  if (clash !== undefined)
    throw refusal(
      'INCONSISTENT_GROUP_PROTOCOL',
      `delete the group ${clash.group} first: it is of another type in the snapshot`,
    )
  const replaced = topics.filter(({ name }) => savedTopics.has(collisionName(name)))
  const lookalike = replaced.find(({ name }) => !contents.topics.some((it) => it.name === name))
  if (keepsOthers && lookalike !== undefined)
    throw refusal(
      'INVALID_TOPIC_EXCEPTION',
      `the name of ${lookalike.name} collides with a topic of the snapshot`,
    )
  const knownNames = new Set(known.map(({ group }) => group))
  return {
    contents,
    emptied: emptied.map(withoutRecords),
    clusterId: (await admin.describeCluster()).clusterId,
    replaced: replaced.map(({ name, id }) => ({ name, id })),
    otherTopics: topics
      .map(({ name }) => name)
      .filter((name) => !keepsOthers && !savedTopics.has(collisionName(name))),
    otherGroups: affected.map(({ group }) => group).filter((group) => !savedGroups.has(group)),
    knownGroups: [...knownNames],
    newGroups: [...savedGroups].filter((group) => !knownNames.has(group)),
  }
}

/** Steps 1 to 3. The last settlement that it records is step 4. */
export async function restoreSnapshot(
  client: Client,
  plan: RestorePlan,
  run: RestoreRun,
): Promise<SnapshotCounts> {
  const { admin } = client
  const { contents, clusterId, replaced } = plan
  const { backupPath, warn } = run
  const { signal } = run.cutoff
  const oldNames = replaced.map(({ name }) => name)
  const taken = new Set(oldNames.map(collisionName))
  const targets = [...contents.topics, ...plan.emptied].map((topic) => ({
    topic,
    name: topic.name,
    replaces: taken.has(collisionName(topic.name)),
  }))
  const [fresh, replacing] = [
    targets.filter((it) => !it.replaces),
    targets.filter((it) => it.replaces),
  ]
  const trials = replacing.map(({ topic }, at) => ({
    topic,
    name: `actorlog-restore-${run.id}-${at}`,
    replaces: false,
  }))
  const namesOf = (its: readonly { readonly name: string }[]): string[] =>
    its.map(({ name }) => name)
  const undo: Settlement = {
    clusterId,
    isRestored: false,
    deleteTopics: namesOf([...fresh, ...trials]),
    deleteGroups: [],
    backupPath,
  }

  // The user may have taken long to confirm, and taking back must not delete somebody else's topic.
  const present = new Set(namesOf(await admin.listTopics()))
  const late = fresh.find(({ name }) => present.has(name))
  if (late !== undefined)
    throw refusal('TOPIC_ALREADY_EXISTS', `${late.name} was created meanwhile`)
  await run.record(undo)
  const changes = await loadTopics(client, contents, fresh, signal)
  if (replaced.length > 0) {
    try {
      await loadTopics(client, contents, trials, signal)
      await admin.deleteTopics(namesOf(trials))
    } catch (error) {
      if (!hasCode(error, 'TOPIC_AUTHORIZATION_FAILED')) throw error
      warn('restoring without a trial: topics named actorlog-restore-… are not allowed')
    }
    await abortTransactions(admin, new Set(oldNames), warn)
    const [omission] = (await saveSnapshot(client, backupPath, run.cutoff, { only: oldNames }))
      .omissions
    if (omission !== undefined)
      throw refusal('CONCURRENT_TRANSACTIONS', `the old data has no full backup: ${omission}`)
  }
  const replacements = await Promise.all(
    replacing.map((target) => withHighestId(target, contents.path, backupPath)),
  )
  signal.throwIfAborted()

  const lookalikes = oldNames.filter((name) => !replacing.some((it) => it.name === name))
  await run.record({
    ...undo,
    deleteTopics: namesOf([...fresh, ...replacing.filter(({ name }) => !oldNames.includes(name))]),
    deleteGroups: plan.newGroups,
    reload: replaced,
  })
  if (lookalikes.length > 0) await admin.deleteTopics(lookalikes).catch(unlessDeleted)
  changes.push(...(await loadTopics(client, contents, replacements, signal)))
  await loadOffsets(admin, contents, new Set(namesOf(targets)), signal)
  changes.push(...inconsistency(contents.tail.running))
  signal.throwIfAborted()

  await run.record({
    clusterId,
    isRestored: true,
    deleteTopics: plan.otherTopics,
    deleteGroups: plan.otherGroups,
    backupPath,
  })
  for (const change of changes) warn(change)
  const { records, groups, shareGroups } = contents.tail
  return { topics: contents.topics.length, records, groups: groups.length + shareGroups.length }
}

/** Kafka does not allow two topics whose names differ only in `.` and `_`. */
function collisionName(topic: string): string {
  return topic.replaceAll('.', '_')
}

/** They could not commit into deleted topics anyway, and would hide later records from the backup. */
async function abortTransactions(
  admin: Admin,
  topics: ReadonlySet<string>,
  warn: RestoreRun['warn'],
): Promise<void> {
  const open = await admin.listTransactions({ states: ['Ongoing'] }).catch((error: unknown) => {
    // Then an open transaction is found by the backup.
    if (hasCode(error, 'UNSUPPORTED_VERSION')) return []
    throw error
  })
  for (const { transactionalId, partitions } of await admin.describeTransactions(
    open.map((it) => it.transactionalId),
  )) {
    if (!partitions.some(({ topic }) => topics.has(topic))) continue
    await admin.abortTransaction(transactionalId)
    warn(
      `aborted the open transaction of ${transactionalId}, which wrote to a topic that is replaced`,
    )
  }
}

function refusal(code: string, why: string): CommandError {
  return new CommandError(`nothing was restored: ${why}`, {
    code,
    exitCode: exitCodes.clusterError,
  })
}
