// Refuses a record whose timestamp is older than its topic's retention. The brokers would acknowledge such a record,
// and delete it at their next check.

import {
  ActorlogError,
  type Admin,
  type CallOptions,
  isUndescribable,
  RECENT_MS,
  retentionMsOf,
} from '@actorlog/client'
import { shellWord } from '@actorlog/user-io/text'
import { CommandError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import type { AddressedRecord, Sending } from './send-records.ts'
import { topicDefaults } from './topic-defaults.ts'

interface Retention {
  /** Infinity if the topic deletes nothing by a record's own timestamp, or the brokers do not tell. */
  readonly ms: number
  readonly isNewTopic: boolean
}

/** It asks the brokers once for each topic that gets an old record. */
export function retentionCheck(admin: Admin, call: CallOptions): NonNullable<Sending['check']> {
  const known = new Map<string, Retention>()
  const check = (record: AddressedRecord): Promise<void> | undefined => {
    const { topic, timestamp = -1 } = record
    if (timestamp < 0) return undefined
    const ageMs = Date.now() - timestamp
    if (ageMs < RECENT_MS) return undefined
    const retention = known.get(topic)
    if (retention === undefined)
      return retentionOf(admin, topic, call).then((found) => {
        known.set(topic, found)
        return check(record)
      })
    if (ageMs > retention.ms) throw expired(record, new Date(timestamp), retention)
    return undefined
  }
  return check
}

async function retentionOf(admin: Admin, topic: string, call: CallOptions): Promise<Retention> {
  try {
    const described = await admin.describeConfigs({ type: 'topic', name: topic }, call)
    const settings = Object.fromEntries(described.map(({ name, value }) => [name, value]))
    return { ms: retentionMsOf(settings), isNewTopic: false }
  } catch (error) {
    if (!(error instanceof ActorlogError)) throw error
    if (error.code === 'UNKNOWN_TOPIC_OR_PARTITION')
      return { ms: retentionMsOf(await topicDefaults(admin, topic)), isNewTopic: true }
    if (isUndescribable(error)) return { ms: Infinity, isNewTopic: false }
    throw error
  }
}

function expired(
  { topic, line }: AddressedRecord,
  time: Date,
  { ms, isNewTopic }: Retention,
): CommandError {
  const name = shellWord(topic)
  const what = `line ${line}: the timestamp ${time.toISOString()} is older than retention.ms=${ms} of ${topic}`
  return new CommandError(`${what}, so the brokers would delete the record`, {
    code: 'INVALID_TIMESTAMP',
    exitCode: exitCodes.usage,
    why: ['Give the topic a longer retention, or leave the timestamp out'],
    tries: [
      isNewTopic
        ? `actorlog topic create ${name} -c retention.ms=-1`
        : `actorlog topic config ${name} retention.ms=-1`,
    ],
  })
}
