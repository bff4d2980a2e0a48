// Deletes records and groups. Kafka refuses these with a bare error code, so the cause is looked up and named.

import {
  ActorlogError,
  type Admin,
  type CallOptions,
  type LogStart,
  type RecordDeletion,
} from '@actorlog/client'
import { someOf } from '../text/plural.ts'

export async function deleteRecords(
  admin: Admin,
  deletions: readonly RecordDeletion[],
  call: CallOptions,
): Promise<LogStart[]> {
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
