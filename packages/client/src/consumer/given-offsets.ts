// Starts flows at the offsets of `from` and `seek`. Such an offset belongs to the topic that has the name at that time,
// so its id is looked up at once, also while the consumer is paused. Fetches do not wait for that.

import { groupBy } from '../group-by.ts'
import { backoffMs } from '../retry.ts'
import type { AnyTopic } from '../topic.ts'
import type { BrokerLink } from '../wire/broker-link.ts'
import type { Cluster } from '../wire/cluster.ts'
import type { PartitionFlow } from './partition-flow.ts'
import { topicIdOf, topicIdsFrom } from './topic-ids.ts'

/** A response lists all partitions of its topics, so frequent seeks in a large topic share their lookups. */
const gapMsPerHundredPartitions = 10

/** An offset whose topic id is not known yet. */
interface Given {
  readonly flow: PartitionFlow
  readonly round: number
  /** The topic that was read before. The offset belongs to it if no topic has the name. */
  readonly formerId: string | undefined
}

/** The given offsets of one consumer. */
export class GivenOffsets {
  readonly #cluster: Cluster
  readonly #typed: (name: string) => AnyTopic
  readonly #waiting = new Map<PartitionFlow, Given>()
  #state: 'idle' | 'busy' | 'closed' = 'idle'
  #cancelGap: (() => void) | undefined

  constructor(cluster: Cluster, typed: (name: string) => AnyTopic) {
    this.#cluster = cluster
    this.#typed = typed
  }

  begin(flow: PartitionFlow, offset: number): void {
    const formerId = flow.topicId ?? this.#waiting.get(flow)?.formerId
    flow.begin(offset, -1, topicIdOf(this.#typed(flow.topic)))
    // Offset 0 skips nothing in any topic.
    if (offset === 0 || flow.topicId !== undefined) return
    this.#waiting.set(flow, { flow, round: flow.round, formerId })
    if (this.#state !== 'idle') return
    this.#state = 'busy'
    queueMicrotask(() => void this.#lookUp(0))
  }

  close(): void {
    this.#state = 'closed'
    this.#cancelGap?.()
  }

  get #isClosed(): boolean {
    return this.#state === 'closed' || this.#cluster.isClosed
  }

  /** Goes on until no offset waits. Never rejects: an error that lasts fails the fetches too, which report it. */
  async #lookUp(failures: number): Promise<void> {
    if (this.#isClosed) return
    for (const { flow, round } of this.#waiting.values())
      if (flow.round !== round || flow.topicId !== undefined) this.#waiting.delete(flow)
    const due = [...this.#waiting.values()]
    if (due.length === 0) {
      this.#state = 'idle'
      return
    }
    const cluster = this.#cluster
    const { view, doors } = cluster
    // Another broker than the leader may still name a deleted topic, and the consumer would start again for nothing.
    const byLeader = groupBy(due, ({ flow }) => view.leader(flow.topic, flow.partition))
    const results = await Promise.allSettled(
      Array.from(byLeader, ([id, its]) => this.#ask(cluster.link(id) ?? cluster.anyLink(), its)),
    )
    if (this.#isClosed) return
    if (results.some(({ status }) => status === 'rejected')) {
      cluster.refreshSoon()
      return this.#lookUpAfter(backoffMs(failures + 1, doors.random), failures + 1)
    }
    const names = [...new Set(due.map(({ flow }) => flow.topic))]
    const partitions = names.reduce((sum, name) => sum + (view.topic(name)?.count ?? 0), 0)
    this.#lookUpAfter(Math.floor(partitions / 100) * gapMsPerHundredPartitions, 0)
  }

  #lookUpAfter(ms: number, failures: number): void {
    if (ms === 0) void this.#lookUp(failures)
    else this.#cancelGap = this.#cluster.doors.timer(ms, () => void this.#lookUp(failures))
  }

  async #ask(link: BrokerLink, due: readonly Given[]): Promise<void> {
    const flows = due.map(({ flow }) => flow)
    const ids = await topicIdsFrom(this.#cluster, link, flows)
    for (const { flow, round, formerId } of due) {
      if (flow.round !== round) continue
      flow.topicId ??= ids.get(flow.topic) ?? formerId
      this.#waiting.delete(flow)
    }
  }
}
