// The feeds as one of several applications sees them. Each writes those of the topics that it is the first to read;
// but a burst gives work to all of them, and so must wait for all.

import { isInternalTopic } from '../../facts/internal-topics.ts'
import { needsNoFeed } from '../../roles/declared.ts'
import { partitionName, type TopicPartition } from '../../tap/events.ts'
import type { PartitionReads } from '../../tap/reads.ts'
import { isAcknowledged } from '../../tap/sends.ts'
import type { Applications } from '../runner/applications.ts'
import type { RunnerContext } from '../runner/context.ts'
import { type FedPartition, Feeds } from './feeds.ts'

/** Longer than the usual interval of automatic commits, and than the age of what `recordInput` knows. */
const LAG_MS = 8_000

/** The feeds of one application, and the input that it gets from the others. */
export class SharedFeeds extends Feeds {
  readonly #context: RunnerContext
  readonly #applications: Applications

  constructor(context: RunnerContext, applications: Applications) {
    super(context)
    this.#context = context
    this.#applications = applications
  }

  override get canBurst(): boolean {
    return this.#all.some((each) => each.#canBurstOwn())
  }

  override get isBehind(): boolean {
    return this.#all.some((each) => each.#isOwnBehind())
  }

  /** With those that other applications write: a step must not end before this one has resumed them too. */
  override get partitions(): readonly FedPartition[] {
    const others = this.#all.filter((each) => each !== this)
    const ends = (others.length === 0 ? [] : this.#readsOfOthers).flatMap((place) => {
      const endOffset = Math.max(...others.map((other) => other.#writtenEndOf(place)))
      return endOffset > 0 ? { place, endOffset } : []
    })
    return [...super.partitions, ...this.progressOf(ends)]
  }

  /**
   * Those that only this application writes, and that it reads with commits. It may leave a retry topic unread for
   * long, and an open transaction may keep it from reading any.
   */
  get ownPartitions(): readonly FedPartition[] {
    const { reads, sends, transactionalIds } = this.#context.history
    if (transactionalIds.size > 0) return []
    const others = this.#all.filter((each) => each !== this)
    const ends = this.#readsOfOthers.flatMap((place) => {
      const { topic } = place
      const endOffset = sends.ends.get(partitionName(place))
      if (endOffset === undefined || isInternalTopic(topic) || needsNoFeed({}, topic)) return []
      const isCommitted = reads.some((it) => it.topic === topic && it.commits.length > 0)
      const isShared = others.some((other) => other.#writtenEndOf(place) > 0)
      return isCommitted && !isShared ? { place, endOffset } : []
    })
    return this.progressOf(ends)
  }

  override burst(purpose: Parameters<Feeds['burst']>[0]): number {
    return this.#all.reduce((sum, each) => sum + each.#burstOwn(purpose), 0)
  }

  /** Whether another application, or its feed, has written to a topic that this one reads. */
  get hasInputOfOthers(): boolean {
    return this.#readsOfOthers.some((it) => this.#context.history.feedEnds.has(partitionName(it)))
  }

  /** Records that another application has written wait longer than its usual way of working explains. */
  get isBehindOthers(): boolean {
    const { history, world } = this.#context
    return this.#readsOfOthers.some((reads) => {
      const ends = history.feedEnds.get(partitionName(reads))
      const due = ends?.findLast(({ atMs }) => atMs < world.nowMs - LAG_MS)?.endOffset ?? 0
      const done = [this.unsent.outputEndOf(reads), ...reads.committedOffsets().values()]
      return due > Math.max(...done, reads.commits.length > 0 ? 0 : reads.next)
    })
  }

  /** Enters in the history how that input has grown, as a feed of its own would. */
  recordInput(): void {
    const { feedEnds } = this.#context.history
    const others = this.#all.filter((each) => each !== this)
    for (const { topic, partition } of others.length === 0 ? [] : this.#readsOfOthers) {
      const name = partitionName({ topic, partition })
      const ends = others.flatMap((other) => {
        const { history } = other.#context
        const fed = other.topics.includes(topic) ? history.feedEnds.get(name) : undefined
        const sent = history.sends.all.flatMap((send) =>
          send.topic === topic &&
          send.partition === partition &&
          send.result &&
          isAcknowledged(send)
            ? { atMs: send.result.atMs, endOffset: send.result.baseOffset + send.records.length }
            : [],
        )
        return [...(fed ?? []), ...sent]
      })
      if (ends.length > 0)
        feedEnds.set(
          name,
          ends.sort((a, b) => a.atMs - b.atMs),
        )
    }
  }

  get #all(): readonly SharedFeeds[] {
    return this.#applications.runners.map(({ feeds }) => feeds)
  }

  get #readsOfOthers(): readonly PartitionReads[] {
    const { topics } = this
    return this.#context.history.reads.filter(({ topic }) => !topics.includes(topic))
  }

  /** Behind the last record that this application, or its feed, has written to a partition. */
  #writtenEndOf(place: TopicPartition): number {
    const { feedEnds, sends } = this.#context.history
    const name = partitionName(place)
    if (this.topics.includes(place.topic)) return feedEnds.get(name)?.at(-1)?.endOffset ?? 0
    return sends.ends.get(name) ?? 0
  }

  #canBurstOwn(): boolean {
    return super.canBurst
  }

  #burstOwn(purpose: Parameters<Feeds['burst']>[0]): number {
    return super.burst(purpose)
  }

  #isOwnBehind(): boolean {
    return super.isBehind || this.isBehindOthers
  }
}
