// Follows the topics. Every broker reports a change of the metadata, and the first report counts. The change belongs to
// the client whose order for it is the oldest, unless a response confirms that of another client.
import type { ClientEventOf, Place } from '@actorlog/actors'
import type { Happening, Tell } from './history-event.ts'
import { keyOf, RecentMap } from './tables.ts'

/** An order without a result for this long has failed. */
const ORDER_MS_MAX = 5_000

type Order = ClientEventOf<'topicOrdered'>
type Change = Extract<Happening, { kind: 'topic-created' | 'topic-deleted' | 'partitions-added' }>

const KINDS: Readonly<Record<Order['order'], Change['kind']>> = {
  create: 'topic-created',
  'auto-create': 'topic-created',
  delete: 'topic-deleted',
  'add-partitions': 'partitions-added',
}

/** A change that the history has given to the wrong client, with the right one. */
export type Correction = Pick<Change, 'kind' | 'topic' | 'client'>

/** The topics of one cluster. */
export class Topics {
  readonly #tell: Tell
  readonly #correct: (correction: Correction) => void
  /** By id. */
  readonly #existing = new Map<string, { readonly name: string; partitions: number }>()
  readonly #deletedIds = new RecentMap<true>()
  readonly #deletedNames = new RecentMap<true>()
  /** By name: the time of the last change, which no later change may precede. */
  readonly #changedAt = new RecentMap<number>()
  /** By the kind of change and the topic's name: the orders that wait, and those that a change has used. */
  readonly #orders = new RecentMap<Order>()
  readonly #used = new RecentMap<Order | undefined>()

  constructor(tell: Tell, correct: (correction: Correction) => void) {
    this.#tell = tell
    this.#correct = correct
  }

  get names(): string[] {
    return [...this.#existing.values()].map(({ name }) => name)
  }

  /** Every test after a reset would create its topics again. */
  mark(): void {
    this.#deletedNames.clear()
  }

  exists(topicId: string): boolean {
    return this.#existing.has(topicId)
  }

  /** Whether this partition is known to exist. The partitions of a topic that was only found are not counted. */
  hasPartition({ topicId, partition }: Place): boolean {
    return partition >= 0 && partition < (this.#existing.get(topicId)?.partitions ?? 0)
  }

  found({ topics }: ClientEventOf<'topicsFound'>): void {
    for (const { topic, topicId } of topics) {
      if (!this.#deletedIds.has(topicId) && !this.exists(topicId))
        this.#existing.set(topicId, { name: topic, partitions: 0 })
    }
  }

  ordered(order: Order): void {
    const { topic, client, isConfirmed, at } = order
    const kind = KINDS[order.order]
    const key = keyOf(kind, topic)
    if (!isConfirmed) {
      if (this.#waiting(key, at) === undefined) this.#orders.set(key, order)
    } else if (this.#used.has(key) && !(kind === 'partitions-added' && this.#orders.has(key))) {
      const used = this.#used.get(key)
      if (used?.client !== client || used.order !== order.order)
        this.#correct({ kind, topic, client })
    } else this.#orders.set(key, order)
  }

  /** With the timing 'kafka', Metadata answers with an error although it has ordered the topic. */
  refused({ api, topic, client }: ClientEventOf<'refused'>): void {
    if (api !== 'CreateTopics' && api !== 'DeleteTopics' && api !== 'CreatePartitions') return
    for (const kind of Object.values(KINDS)) {
      const order = this.#orders.get(keyOf(kind, topic))
      if (order?.client === client && order.order !== 'auto-create' && !order.isConfirmed)
        this.#orders.delete(keyOf(kind, topic))
    }
  }

  changed({
    topic,
    topicId,
    partitions,
    partitionsBefore,
    at,
  }: ClientEventOf<'topicChanged'>): void {
    if (this.#deletedIds.has(topicId)) return
    const known = this.#existing.get(topicId)
    const tell = (change: Change, order: Order | undefined): void =>
      this.#tell(change, this.#timeOf(topic, order, at))
    if (partitions === 0) {
      this.#existing.delete(topicId)
      this.#deletedIds.set(topicId, true)
      this.#deletedNames.set(topic, true)
      const order = this.#use('topic-deleted', topic, at)
      tell({ kind: 'topic-deleted', client: order?.client, topic, topicId }, order)
    } else if (known === undefined) {
      this.#existing.set(topicId, { name: topic, partitions })
      const order = this.#use('topic-created', topic, at)
      tell(
        {
          kind: 'topic-created',
          client: order?.client,
          topic,
          topicId,
          partitionCount: partitions,
          isAutoCreated: order?.order === 'auto-create',
          isAgain: this.#deletedNames.has(topic),
        },
        order,
      )
    } else if (partitionsBefore > 0 && partitions > known.partitions) {
      known.partitions = partitions
      const order = this.#use('partitions-added', topic, at)
      const added = { client: order?.client, topic, partitionCount: partitions }
      tell({ kind: 'partitions-added', ...added }, order)
    }
  }

  /**
   * A broker reports a change when its replicas are open. That may be after the response, and after the client's test.
   * No response confirms an automatic creation, so it keeps the time of its report.
   */
  #timeOf(topic: string, order: Order | undefined, reportedAt: number): number {
    const confirmedAt = order?.isConfirmed ? Math.min(order.at, reportedAt) : reportedAt
    const at = Math.max(confirmedAt, this.#changedAt.get(topic) ?? 0)
    this.#changedAt.set(topic, at)
    return at
  }

  #use(kind: Change['kind'], topic: string, at: number): Order | undefined {
    const key = keyOf(kind, topic)
    const order = this.#waiting(key, at)
    this.#orders.delete(key)
    this.#used.set(key, order)
    if (kind === 'partitions-added') return order
    // The opposite change is possible again, and the orders for it from before this change have come to nothing.
    const opposite = keyOf(kind === 'topic-created' ? 'topic-deleted' : 'topic-created', topic)
    this.#used.delete(opposite)
    if ((this.#orders.get(opposite)?.at ?? at) < (order?.at ?? at)) this.#orders.delete(opposite)
    return order
  }

  #waiting(key: string, at: number): Order | undefined {
    const order = this.#orders.get(key)
    return order !== undefined && at - order.at <= ORDER_MS_MAX ? order : undefined
  }
}
