// Starts flows at the offsets of `from` and `seek`. Such an offset belongs to the topic that has the name at that time,
// so its id is looked up at once, also while the consumer is paused. Fetches do not wait for that.

import { backoffMs } from '../retry.ts'
import type { AnyTopic } from '../topic.ts'
import type { Cluster } from '../wire/cluster.ts'
import { firstAnswer, staggerMs } from '../wire/first-answer.ts'
import type { PartitionFlow } from './partition-flow.ts'
import { type TopicIds, topicIdOf, topicIdsFrom } from './topic-ids.ts'

/** A response lists all partitions of its topics, so frequent seeks in a large topic share their lookups. */
const gapMsPerHundredPartitions = 10

/** An offset whose topic id is not known yet. */
interface Given {
  readonly flow: PartitionFlow
  readonly round: number
}

/** The given offsets of one consumer. */
export class GivenOffsets {
  readonly #cluster: Cluster
  readonly #typed: (name: string) => AnyTopic
  readonly #waiting = new Map<PartitionFlow, Given>()
  /** The last topic id that each flow had. An offset belongs to it if no topic has the name. */
  readonly #formerIds = new WeakMap<PartitionFlow, string>()
  #state: 'idle' | 'busy' | 'closed' = 'idle'
  #cancelGap: (() => void) | undefined

  constructor(cluster: Cluster, typed: (name: string) => AnyTopic) {
    this.#cluster = cluster
    this.#typed = typed
  }

  begin(flow: PartitionFlow, offset: number): void {
    if (flow.topicId !== undefined) this.#formerIds.set(flow, flow.topicId)
    flow.begin(offset, -1, topicIdOf(this.#typed(flow.topic)))
    // Offset 0 skips nothing in any topic.
    if (offset === 0 || flow.topicId !== undefined) return
    this.#waiting.set(flow, { flow, round: flow.round })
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
    const byLeader = Map.groupBy(due, ({ flow }) => view.leader(flow.topic, flow.partition))
    const results = await Promise.allSettled(
      Array.from(byLeader, ([id, its]) => this.#ask(id, its)),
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

  /**
   * The leader comes first: another broker may still name a deleted topic, and the consumer would start again for
   * nothing. That is reported, though, while an offset that waits for a silent leader could skip records unnoticed.
   */
  async #ask(leader: number, due: readonly Given[]): Promise<void> {
    const flows = due.map(({ flow }) => flow)
    const cluster = this.#cluster
    const others = cluster.view.brokers.map(({ id }) => id).filter((id) => id !== leader)
    const asks = [leader, ...others].map(
      (id) => async (): Promise<TopicIds> =>
        this.#isClosed
          ? new Map()
          : await topicIdsFrom(cluster, cluster.link(id) ?? cluster.anyLink(), flows),
    )
    const ids = await firstAnswer(cluster.doors, asks, staggerMs)
    if (this.#isClosed) return
    for (const { flow, round } of due) {
      if (flow.round !== round) continue
      flow.topicId ??= ids.get(flow.topic) ?? this.#formerIds.get(flow)
      this.#waiting.delete(flow)
    }
  }
}
