// A message from a tool, which has a client but neither a system nor the kind's code.
import type { CallOptions, Client } from '@actorlog/client'
import { latin1, recordPartOf } from '@actorlog/io-node/byte-strings'
import { plainTopic, randomId } from '@actorlog/stateful-engine/cluster'
import {
  checkName,
  checkSize,
  DELETION,
  decodeOutcome,
  ID_BYTES_MAX,
  type Invocation,
  isFailure,
  namesOf,
  partitionOf,
  redactedError,
} from '@actorlog/stateful-engine/messages'
import { encodeValue } from '@actorlog/stateful-engine/state'
import { withinLimits } from '@actorlog/stateful-engine/tools'
import { partitionCount } from './reading.ts'

/** Without an answer, the message is stored, and is handled once a process gets to it. */
export type ToolAnswer =
  { readonly isAnswered: true; readonly result: unknown } | { readonly isAnswered: false }

/** `waitMs` is how long the answer is waited for, once the message is stored. */
export interface ToolAskOptions extends CallOptions {
  readonly waitMs?: number
}

const REPLY_LENGTH = 24
const WAIT_MS = 3000

/** Deletes an entity, as `delete` of its ref does. */
export function deleteEntity(
  client: Client,
  kind: string,
  id: string,
  options: ToolAskOptions = {},
): Promise<ToolAnswer> {
  return askEntity(client, kind, id, { message: DELETION, args: [] }, options)
}

/** Rejects with the handler's error. */
export async function askEntity(
  client: Client,
  kind: string,
  id: string,
  invocation: Invocation,
  options: ToolAskOptions = {},
): Promise<ToolAnswer> {
  checkName(id, 'The id of an entity', ID_BYTES_MAX)
  const partitions = await withinLimits(client, options, () => partitionCount(client, kind))
  const place = { kind, partition: partitionOf(id, partitions) }
  const answers = await askEntities(client, place, [id], invocation, options)
  return answers.has(id) ? { isAnswered: true, result: answers.get(id) } : { isAnswered: false }
}

/**
 * Asks entities of one partition, and resolves with the results by id. Each answer begins `waitMs` again. Rejects with
 * the first error of a handler.
 */
export async function askEntities(
  client: Client,
  { kind, partition }: { readonly kind: string; readonly partition: number },
  ids: readonly string[],
  invocation: Invocation,
  { waitMs = WAIT_MS, ...options }: ToolAskOptions = {},
): Promise<Map<string, unknown>> {
  const { inbox, replies: topic } = namesOf(kind)
  const open = new Map(ids.map((id) => [randomId(client.doors.random, REPLY_LENGTH), id]))
  const from = await withinLimits(client, options, async (signal) => {
    const records = [...open].map(([reply, key]) => {
      const envelope = encodeValue({ ...invocation, reply })
      checkSize(envelope.length, 'The message')
      return { partition, key, value: recordPartOf(envelope) }
    })
    const [end] = await client.admin.listOffsets([{ topic, partition }], 'latest', { signal })
    await using producer = client.producer({ allowAutoTopicCreation: false })
    await producer.sendAll(inbox, records, { signal })
    return end?.offset ?? 0n
  })
  const results = new Map<string, unknown>()
  const waited = new AbortController()
  const wait = (): (() => void) => client.doors.timer(waitMs, () => waited.abort())
  let cancelTimer = wait()
  const consumer = client.consumer({
    topics: plainTopic(topic),
    partitions: [partition],
    from,
    isolation: 'read_committed',
    signal: waited.signal,
  })
  try {
    for await (const { key, value } of consumer) {
      const id = key === null ? undefined : open.get(latin1(key))
      if (id === undefined || value === null) continue
      const result = decodeOutcome(latin1(value))
      if (isFailure(latin1(value))) throw redactedError(result)
      if (results.set(id, result).size === open.size) break
      cancelTimer()
      cancelTimer = wait()
    }
  } catch (error) {
    if (!waited.signal.aborted) throw error
  } finally {
    cancelTimer()
    await consumer.close()
  }
  return results
}
