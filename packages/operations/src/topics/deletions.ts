// Deletes records and groups. Kafka refuses these with a bare error code, so the cause is looked up and named.

import {
  ActorlogError,
  type Admin,
  type CallOptions,
  type LogStart,
  type RecordDeletion,
} from '@actorlog/client'
import { ExplainedError } from '@actorlog/user-io'
import { someOf } from '@actorlog/user-io/text'
import { noPartition } from '../partitions/no-partition.ts'

/** Without `partition`, every partition; without `before`, every record. */
export interface Trim {
  readonly topic: string
  readonly partition?: number | undefined
  readonly before?: number | undefined
}

export async function trimTopics(
  admin: Admin,
  trims: readonly Trim[],
  call: CallOptions,
): Promise<LogStart[]> {
  const deletions = await deletionsOf(admin, trims, call)
  try {
    return await admin.deleteRecords(deletions, call)
  } catch (error) {
    if (!(error instanceof ActorlogError) || error.topic === undefined) throw error
    const { code, topic } = error
    if (code === 'POLICY_VIOLATION')
      throw explained(
        error,
        `the records of ${topic} cannot be deleted, because its cleanup.policy does not include delete`,
        'set cleanup.policy=compact,delete while you empty it; retention applies during that time',
      )
    if (code === 'INVALID_TOPIC_EXCEPTION')
      throw explained(error, `${topic} is an internal topic`, 'only the brokers delete its records')
    throw error
  }
}

async function deletionsOf(
  admin: Admin,
  trims: readonly Trim[],
  call: CallOptions,
): Promise<RecordDeletion[]> {
  const names = [...new Set(trims.map(({ topic }) => topic))]
  const described = await admin.describeTopics(names, { ...call, offsets: false })
  const topics = new Map(described.map(({ name, partitions }) => [name, partitions]))
  return trims.flatMap(({ topic, partition, before }) => {
    const all = topics.get(topic) ?? []
    const partitions = partition === undefined ? all : [all[partition] ?? []].flat()
    if (partitions.length === 0) throw noPartition(topic, partition ?? 0, all.length)
    const dead = partitions.find(({ leader }) => leader < 0)
    if (dead !== undefined) throw withoutLeader(topic, dead.partition)
    const limit = before === undefined ? {} : { before: BigInt(before) }
    return partitions.map((each) => ({ topic, partition: each.partition, ...limit }))
  })
}

/** Checked before anything is deleted. To trim the other partitions anyway, name them explicitly. */
function withoutLeader(topic: string, partition: number): ExplainedError {
  return new ExplainedError(`${topic}-${partition} has no leader: nothing was deleted`, {
    code: 'LEADER_NOT_AVAILABLE',
    tries: [`actorlog partition list ${topic}`],
  })
}

export async function deleteGroup(admin: Admin, group: string, call: CallOptions): Promise<void> {
  try {
    await admin.deleteGroups([group], call)
  } catch (error) {
    if (!(error instanceof ActorlogError) || error.code !== 'NON_EMPTY_GROUP') throw error
    const [described] = await admin
      .describeGroups([group], { ...call, lag: 'offsets' })
      .catch(() => [])
    const members = described?.members.map((it) => `${it.clientId} at ${it.clientHost}`) ?? []
    if (members.length === 0) throw error
    throw explained(error, `${error.message}: ${someOf(members)}`, error.hint)
  }
}

/** The same error in other words. */
export function explained(
  cause: ActorlogError,
  message: string,
  hint: string | undefined,
): ActorlogError {
  const { code, errno, topic, group } = cause
  return new ActorlogError(code, message, {
    ...(errno !== undefined && { errno }),
    ...(topic !== undefined && { topic }),
    ...(group !== undefined && { group }),
    ...(hint !== undefined && { hint }),
  })
}
