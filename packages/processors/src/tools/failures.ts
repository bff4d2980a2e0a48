// Where tools find the blocked keys and dead letters of a processor, and how they have them retried or skipped.
import type { Client, PartialOptions } from '@actorlog/client'
import { processorNames } from '@actorlog/client/library-topics'
import { latin1 } from '@actorlog/io-node/byte-strings'
import type { RawRecord } from '@actorlog/stateful-engine/cluster'
import { findTopic, type TopicIdentity } from '@actorlog/stateful-engine/cluster'
import {
  type PartitionRead,
  readChangelog,
  readPartitions,
  readProgress,
} from '@actorlog/stateful-engine/engine'
import type { Stored } from '@actorlog/stateful-engine/program'
import {
  availablePartitions,
  type BlockedMessage,
  FailureTools,
  readProgresses,
} from '@actorlog/stateful-engine/tools'
import { KEY_HEADER, keyLabel } from '../records/key-labels.ts'
import { FAILING } from '../records/windows.ts'
import { decodeFailingStep, type FailingStep } from '../store/failing-steps.ts'
import { deadLettersOf } from '../store/internal-topics.ts'
import {
  readOrders,
  sendOrders,
  type UnblockOrder,
  unblockTopicOf,
} from '../store/unblock-orders.ts'
import { changelogOf } from './reading.ts'
import { findObstacles, retryOf } from './retries.ts'

/** They take the name of a processor, and a `keyLabel` as an id. All dead letters count for partition 0. */
export const processorFailures: FailureTools = new FailureTools(async (client, name, signal) => {
  const changelog = await changelogOf(client, name)
  return {
    client,
    signal,
    group: name,
    topic: deadLettersOf({ name }),
    partitions: 1,
    idOf: ({ key, headers }) => headers.get(KEY_HEADER) ?? keyLabel(key && latin1(key), false),
    partitionOf: () => 0,
    detailsOf: (letter) => ({ args: undefined, place: placeIn(letter) }),
    retryOf,
    async findObstacles() {
      const progresses = await readProgresses(client, changelog, { signal })
      const inputs = progresses
        .flatMap((it) => [it?.input?.name ?? [], Object.keys(it?.others ?? {})].flat())
        .filter((input) => input !== processorNames(name).repartition)
      return findObstacles(client, name, [...new Set(inputs)], signal)
    },
    async blocked(id, lookUp) {
      const all = await failingSteps(client, changelog, { ...lookUp, signal })
      const steps = all.filter(({ key }) => key === (id ?? key))
      const orders =
        lookUp && steps.length > 0 ? await ordersOf(client, name, { ...lookUp, signal }) : undefined
      return steps.map((step) => blockedOf(step, orders?.get(step.sequence) ?? []))
    },
    order(command, blocked) {
      const orders = blocked.map(({ sequence, attempts = 0 }) => ({ command, sequence, attempts }))
      return sendOrders(client, name, orders, signal)
    },
  }
})

function placeIn({ headers }: RawRecord): string | undefined {
  const [topic, partition, offset, other] = ['topic', 'partition', 'offset', 'of'].map(
    (name) => headers.get(`dead-letter.${name}`) ?? undefined,
  )
  if (topic === undefined) return other
  const place = `${topic}-${partition} at offset ${offset}`
  return other === undefined ? place : `${place}, in ${other}`
}

/** The oldest first. Only the partitions that have any are read. */
async function failingSteps(
  client: Client,
  { name: topic, partitions }: TopicIdentity,
  lookUp: PartialOptions,
): Promise<FailingStep[]> {
  const read = async ({ partition, signal }: PartitionRead): Promise<FailingStep[]> => {
    const place = { topic, partition }
    const progress = await readProgress(client, place, signal)
    if (progress?.blockedKeys === undefined) return []
    const found = new Map<string, Stored>()
    const each = (id: string, stored: Stored | null): void => {
      if (stored === null) found.delete(id)
      else found.set(id, stored)
    }
    await readChangelog(client, place, 0n, each, signal, (id) => id.startsWith(FAILING))
    return [...found.values()].map(({ value }) => decodeFailingStep(value))
  }
  const available = await availablePartitions(client, [topic], partitions, lookUp)
  const lists: FailingStep[][] = []
  for await (const list of readPartitions(available, lookUp.signal, read)) lists.push(list)
  return lists.flat().sort((a, b) => a.since - b.since)
}

/** By sequence. */
async function ordersOf(
  client: Client,
  processor: string,
  lookUp: PartialOptions & { readonly signal: AbortSignal },
): Promise<Map<number, UnblockOrder[]>> {
  const orders = new Map<number, UnblockOrder[]>()
  const topic = await findTopic(client, unblockTopicOf(processor))
  if (topic === undefined) return orders
  if ((await availablePartitions(client, [topic.name], [0], lookUp)).length === 0) return orders
  const take = (order: UnblockOrder): void => {
    orders.set(order.sequence, [...(orders.get(order.sequence) ?? []), order])
  }
  await readOrders(client, processor, take, { signal: lookUp.signal })
  return orders
}

/** No retry takes a skip back. */
function blockedOf(step: FailingStep, orders: readonly UnblockOrder[]): BlockedMessage {
  const { status, key: id, sequence, handler: message, place, error, attempts, since } = step
  const pending =
    orders.find(({ command }) => command === 'skip') ??
    orders.find((order) => order.attempts >= attempts)
  const rest = { attempts, since, until: undefined, pending: pending?.command }
  return { status, id, decodedKey: step.decodedKey, sequence, message, place, error, ...rest }
}
