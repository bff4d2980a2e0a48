// A person's orders to retry or skip the step that blocks a key. A tool creates their topic for the first one.
//
//   <name>-unblock    key: <sequence>/<'retry' or 'skip'>    value: the step's attempts when the order was given
//
// An order names one failure, and does nothing once that has passed. So every owner can read all orders again.
import { type Client, readUpTo } from '@actorlog/client'
import { processorNames } from '@actorlog/client/library-topics'
import { latin1 } from '@actorlog/io-node/byte-strings'
import { codeOf } from '@actorlog/runtime/actors'
import type { RawRecord } from '@actorlog/stateful-engine/cluster'
import {
  checkOwnTopic,
  findTopic,
  SMALL_COMPACTED_SEGMENTS,
} from '@actorlog/stateful-engine/cluster'

/** For the `FailingStep` with this sequence. */
export interface UnblockOrder {
  readonly command: 'retry' | 'skip'
  readonly sequence: number
  readonly attempts: number
}

/** How far the orders have been read. */
export interface OrdersPosition {
  readonly topicId: string
  readonly offset: bigint
}

const KEY = /^(\d+)\/(retry|skip)$/

export function unblockTopicOf(processor: string): string {
  return processorNames(processor).unblock
}

export async function sendOrders(
  client: Client,
  processor: string,
  orders: readonly UnblockOrder[],
  signal: AbortSignal,
): Promise<void> {
  const name = unblockTopicOf(processor)
  const holds = 'orders for blocked keys'
  const needs = { keeps: 'latest', holds, tuning: SMALL_COMPACTED_SEGMENTS } as const
  await checkOwnTopic(client, { name, partitions: 1, needs })
  await using producer = client.producer({ allowAutoTopicCreation: false })
  const records = orders.map(({ command, sequence, attempts }) => ({
    partition: 0,
    key: `${sequence}/${command}`,
    value: `${attempts}`,
  }))
  await producer.sendAll(name, records, { signal })
}

/** Passes the orders after `from`. Resolves with undefined if there is no topic that this client may read. */
export async function readOrders(
  client: Client,
  processor: string,
  take: (order: UnblockOrder) => void,
  { from, signal }: { readonly from?: OrdersPosition | undefined; readonly signal: AbortSignal },
): Promise<OrdersPosition | undefined> {
  const topic = await findTopic(client, unblockTopicOf(processor)).catch((error: unknown) => {
    if (codeOf(error) === 'TOPIC_AUTHORIZATION_FAILED') return undefined
    throw error
  })
  if (topic === undefined) return undefined
  const place = { topic: topic.name, partition: 0 }
  const [last] = await client.admin.listOffsets([place], 'latest', { confirmLeaders: true, signal })
  const [start, end] = [from?.topicId === topic.id ? from.offset : 0n, last?.offset ?? 0n]
  const each = ({ key, value }: RawRecord): void => {
    const [, sequence, command] = (key && KEY.exec(latin1(key))) || []
    if (value === null || (command !== 'retry' && command !== 'skip')) return
    take({ command, sequence: Number(sequence), attempts: Number(latin1(value)) })
  }
  if (end > start) await readUpTo(client, { ...place, from: start, end, signal, each })
  return { topicId: topic.id, offset: end }
}
