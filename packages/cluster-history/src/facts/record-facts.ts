// The facts about records that did not get from a producer to a consumer.
import type { Activity } from '@actorlog/broker'
import { type Found, groupBy, keyOf, largest, sum } from './fact.ts'
import { type Unread, UnreadCauses } from './unread-causes.ts'

type Start = Activity['readings'][number]
type Writing = Activity['writings'][number]

interface Range {
  readonly from: number
  readonly to: number
}

/** The starts of one consumer on one topic. */
type Starts = readonly [Start, ...Start[]]

const partitionOf = ({ topicId, partition }: Writing | Start): unknown[] => [topicId, partition]

export function recordFacts(activity: Activity): Found[] {
  const traffic = new Traffic(activity)
  const causes = [
    ...transactionFacts(activity),
    ...traffic.consumers.flatMap((it) => traffic.factsOf(it)),
  ]
  // These facts say already why the records of their topic were not read.
  const explained = new Set(
    causes.flatMap(({ fact }) =>
      fact.kind === 'began-at-end' || fact.kind === 'open-transaction' ? [fact.topic] : [],
    ),
  )
  return [...causes, ...traffic.unreadFacts(explained), ...traffic.earlierFacts()]
}

function transactionFacts(activity: Activity): Found[] {
  return activity.transactions.flatMap((it): Found[] => {
    const { client, transactionalId, topic, wroteAt: at, committedAt, abortedAt } = it
    const endedAt = Math.max(committedAt, abortedAt)
    if (at === 0 || (committedAt > 0 && endedAt >= at)) return []
    const kind = endedAt < at ? 'open-transaction' : 'aborted-transaction'
    return [{ fact: { kind, client, transactionalId, topic }, at }]
  })
}

/** What was written and what was sent to consumers, on all brokers. */
class Traffic {
  readonly consumers: readonly Starts[]
  readonly #writings: readonly Writing[]
  readonly #writingsByPartition: ReadonlyMap<string, readonly Writing[]>
  /** By partition, for those that were fetched: the offsets that were sent to nobody. */
  readonly #gaps: ReadonlyMap<string, readonly Range[]>
  readonly #causes: UnreadCauses
  readonly #isMarked: boolean
  readonly #otherWrites: ReadonlySet<string>
  readonly #filledTopics: ReadonlySet<string>
  readonly #writtenNames: ReadonlySet<string>
  /** When a consumer last got records: by client and group, and by client, group and topic. */
  readonly #sentAt = new Map<string, number>()
  /** When any member of a share group last got records, by group and topic. */
  readonly #sharedAt = new Map<string, number>()

  constructor(activity: Activity) {
    const starts = activity.readings
    // A consumer from before the mark counts for the records that it gets, but has no facts of its own.
    const own = starts.filter(({ isEarlier }) => !isEarlier)
    this.consumers = [...groupBy(own, (it) => [it.topicId, it.client, it.group]).values()]
    this.#writings = activity.writings
    this.#writingsByPartition = groupBy(this.#writings, partitionOf)
    this.#gaps = new Map(
      [...groupBy(starts, partitionOf)].map(([key, same]) => [key, gapsOf(same)]),
    )
    this.#writtenNames = new Set(this.#writings.map(({ topic }) => topic))
    this.#causes = new UnreadCauses(activity)
    this.#isMarked = activity.mark > 0
    this.#otherWrites = new Set(activity.otherWrites)
    this.#filledTopics = new Set([
      ...this.#otherWrites,
      ...this.#writings.map(({ topicId }) => topicId),
      ...starts.flatMap((it) =>
        it.highWatermark > 0 || it.firstOffset > 0 || it.sent ? [it.topicId] : [],
      ),
    ])
    for (const { client, group, topicId, sent, isOfShareGroup } of starts) {
      if (sent === undefined) continue
      if (isOfShareGroup) {
        const key = keyOf(group, topicId)
        this.#sharedAt.set(key, Math.max(sent.lastAt, this.#sharedAt.get(key) ?? 0))
      }
      for (const key of [keyOf(client, group), keyOf(client, group, topicId)])
        this.#sentAt.set(key, Math.max(sent.lastAt, this.#sentAt.get(key) ?? 0))
    }
  }

  factsOf(starts: Starts): Found[] {
    const [{ client, group, topic, topicId }] = starts
    const consumer = { client, group, topic }
    const at = largest(starts, (it) => it.at)
    if (!this.#filledTopics.has(topicId)) {
      // A consumer of several topics is not waiting for each of them.
      const isServed = group !== undefined && this.#sentAt.has(keyOf(client, group))
      // A topic of that name was written, and then deleted and created again.
      const wasWritten = this.#writtenNames.has(topic)
      return isServed || wasWritten ? [] : [{ fact: { kind: 'empty-topic', ...consumer }, at }]
    }
    // After a reconnect, the group of a consumer is not known.
    const keys = [keyOf(client, group, topicId), keyOf(client, undefined, topicId)]
    const sentAt = Math.max(
      largest(keys, (key) => this.#sentAt.get(key) ?? 0),
      this.#sharedAt.get(keyOf(group, topicId)) ?? 0,
    )
    const atEnd = groupBy(
      starts.filter(({ origin }) => origin === 'end'),
      partitionOf,
    )
    const records = sum([...atEnd.values()], (same) => {
      const last = same.reduce((a, b) => (b.at > a.at ? b : a))
      return this.#missed(last, sentAt >= last.at)
    })
    if (records > 0) return [{ fact: { kind: 'began-at-end', ...consumer, records }, at }]
    const isAlone = this.#isMarked && sentAt === 0 && !this.#writtenNames.has(topic)
    if (isAlone && atEnd.size > 0 && !this.#sentAt.has(keyOf(client, group)))
      return [{ fact: { kind: 'empty-topic', ...consumer, hasEarlierRecords: true }, at }]
    const isResumed = starts.some((it) => it.origin === 'commit' && it.at > sentAt)
    return isResumed ? [{ fact: { kind: 'resumed-at-commit', ...consumer }, at }] : []
  }

  /** Compacted topics are left out: they hold state, which is read only after a restart. */
  unreadFacts(explainedTopics: ReadonlySet<string>): Found[] {
    const count = (it: Writing): number => this.#unread(it, Number.POSITIVE_INFINITY)
    const unread = this.#writings.filter(
      (it) => !it.isCompacted && !explainedTopics.has(it.topic) && count(it) > 0,
    )
    return [...groupBy(unread, (it) => [it.topicId, it.client]).values()].map((same) => {
      const [{ client, topic }] = same
      const why = this.#causes.explain({ writings: same, hasBelow: this.#hasBelow })
      const isAside = why?.cause === 'other-partitions'
      const partitions = isAside ? same.map((it) => it.partition).sort((a, b) => a - b) : undefined
      const fact = { client, topic, records: sum(same, count), partitions, ...why }
      return { fact: { kind: 'unread-records', ...fact }, at: largest(same, (it) => it.lastAt) }
    })
  }

  /** A test that shares its topic with earlier tests may get more records than it expects. */
  earlierFacts(): Found[] {
    if (!this.#isMarked) return []
    return this.consumers.flatMap((starts): Found[] => {
      const start = starts.find((it) => this.#hasGotEarlier(it))
      if (start === undefined) return []
      const { client, group, topic, at } = start
      return [{ fact: { kind: 'earlier-records', client, group, topic }, at }]
    })
  }

  #hasGotEarlier(start: Start): boolean {
    const { sent, topicId, origin } = start
    const writings = this.#writingsByPartition.get(keyOf(...partitionOf(start))) ?? []
    const areOffsetsKnown = !this.#otherWrites.has(topicId)
    if (sent === undefined || sent.from < 0 || !areOffsetsKnown) return false
    const ownFrom = Math.min(sent.to, ...writings.flatMap(({ runs }) => runs.map((it) => it.from)))
    // The offset behind a committed one may be that of a transaction's marker.
    return ownFrom - sent.from > (origin === 'commit' ? 1 : 0)
  }

  readonly #hasBelow: Unread['hasBelow'] = (writing, offset) => {
    if (offset <= 0) return false
    if (this.#gaps.has(keyOf(...partitionOf(writing)))) return this.#unread(writing, offset) > 0
    return recordsIn(writing.runs, { from: 0, to: offset }) > 0
  }

  /**
   * The records before a start at the end. Tests that share a topic skip each other's records on purpose, so for a
   * consumer that has got later records, they count only if some of them were sent to nobody.
   */
  #missed(start: Start, isServed: boolean): number {
    const { firstOffset: to } = start
    const writings = this.#writingsByPartition.get(keyOf(...partitionOf(start))) ?? []
    // If the partition began there too, the consumer has skipped nothing.
    if (this.#causes.logStartOf(start) >= to) return 0
    if (isServed && !writings.some((it) => this.#unread(it, to) > 0)) return 0
    const before = (it: Writing): number => recordsIn(it.runs, { from: 0, to })
    return Math.min(to, sum(writings, before))
  }

  #unread(writing: Writing, below: number): number {
    const gaps = this.#gaps.get(keyOf(...partitionOf(writing)))
    if (gaps === undefined) return writing.records
    return sum(gaps, ({ from, to }) => recordsIn(writing.runs, { from, to: Math.min(to, below) }))
  }
}

function gapsOf(starts: readonly Start[]): Range[] {
  const gaps: Range[] = []
  let from = 0
  for (const sent of starts.flatMap((it) => it.sent ?? []).sort((a, b) => a.from - b.from)) {
    if (sent.from > from) gaps.push({ from, to: sent.from })
    from = Math.max(from, sent.to)
  }
  return [...gaps, { from, to: Number.POSITIVE_INFINITY }]
}

/** How many of the runs' records certainly lie in the range. */
function recordsIn(runs: Writing['runs'], range: Range): number {
  return sum(runs, ({ from, to, records }) => {
    const inside = Math.min(to, range.to) - Math.max(from, range.from)
    return Math.max(0, records - (to - from - inside))
  })
}
