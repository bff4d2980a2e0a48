// The events of one connection's writes and fetches. Every request passes here, so to continue a run takes only a few
// comparisons.
import type { Uuid } from '@actorlog/bytes'
import type { TopicImage } from '@actorlog/metadata'
import type { FetchRequest, FetchResponseInput } from '@actorlog/protocol/client'
import { hasRecords } from '../../api/empty-fetches.ts'
import { type ClientEventOf, type Place, shortened } from '../../protocols/client-events.ts'
import type { WaitingRecords } from '../../protocols/fetch-protocol.ts'
import type { AppendAnswer } from '../../protocols/partition-protocol.ts'
import { placeOf, type Reporter } from './reporter.ts'
import { type SentOffsets, sentOffsets } from './sent-offsets.ts'

const READ_COMMITTED = 1
/** The history cuts a run where repeated records end, soon after a new position. Each part needs its own time. */
const UNMERGED_RESPONSES = 16

/** What one connection does with one partition. */
interface PartitionUse {
  readonly place: Place
  /** The next Fetch goes on from the last if its offset is within these two. */
  nextMin: number
  nextMax: number
  /** The offset of the last Fetch. */
  asked: number
  /** The offset at which a Fetch was last reported to wait for its minimum. */
  belowMinimumAt: number
  /** The responses with records since the last new position. */
  responses: number
  heldBackAt: number
  /** The runs below belong to this epoch of the queue, and to this client id. */
  epoch: number
  client: string
  wrote: ClientEventOf<'wrote'> | undefined
  polled: ClientEventOf<'polled'> | undefined
  sent: ClientEventOf<'sent'> | undefined
}

/** Of one connection. */
export class RecordEvents {
  readonly #reporter: Reporter
  /** By topic id and partition. */
  readonly #uses = new Map<Uuid, PartitionUse[]>()
  /** The last Fetch, if it has returned nothing. */
  emptyFetch: { readonly from: number; readonly to: number } | undefined

  constructor(reporter: Reporter) {
    this.#reporter = reporter
  }

  appended(
    topic: TopicImage,
    partition: number,
    { baseOffset: from, endOffset: to, errorCode, isDuplicate = false }: AppendAnswer,
    transactionalId: string | undefined,
  ): void {
    const reporter = this.#reporter
    const use = this.#useOf(topic, partition)
    const run = use.wrote
    const isPlain = errorCode === 0 && !isDuplicate
    const id = transactionalId && shortened(transactionalId)
    const follows = run !== undefined && (reporter.queue.isExact ? run.to === from : run.to <= from)
    if (isPlain && follows && run.transactionalId === id) {
      run.to = to
      run.records += to - from
      run.lastAt = reporter.at
      return
    }
    const { isCompacted } = reporter.view.topicConfig(topic.name)
    const event = reporter.add('run', {
      type: 'wrote',
      from,
      to,
      records: to - from,
      errorCode,
      isDuplicate,
      isCompacted,
      ...use.place,
      transactionalId: id,
    })
    use.wrote = isPlain ? event : undefined
  }

  /** At its arrival, since a client may leave before a fetch that waits for records is answered. */
  fetching(request: FetchRequest): void {
    this.emptyFetch = undefined
    for (const { topic: name, topicId, partitions } of request.topics) {
      const topic = this.#reporter.topic(name, topicId)
      for (const { partition, fetchOffset } of partitions) {
        if (topic?.partitions[partition] === undefined) {
          this.#reporter.addIfMissing(topic, partition)
          continue
        }
        const use = this.#useOf(topic, partition)
        this.#continueAt(use, fetchOffset, request)
        this.#polled(use, 0, use.heldBackAt)
      }
    }
  }

  fetched(request: FetchRequest, { responses }: FetchResponseInput, arrivedAt: number): void {
    if (!hasRecords(responses)) {
      const to = this.#reporter.at
      this.emptyFetch = { from: Math.max(arrivedAt, to - request.maxWaitMs), to }
    }
    for (const { topic: name, topicId, partitions } of responses) {
      const topic = this.#reporter.topic(name, topicId)
      for (const found of partitions) {
        const { partitionIndex, highWatermark, lastStableOffset = -1, errorCode } = found
        if (topic?.partitions[partitionIndex] === undefined || errorCode !== 0) continue
        const use = this.#useOf(topic, partitionIndex)
        const sent = sentOffsets(found)
        if (sent !== undefined) {
          // In a session, a request does not name a partition whose offset is the same as before.
          this.#continueAt(use, sent.fetchOffset, request)
          const isReadUncommitted =
            request.isolationLevel !== READ_COMMITTED && sent.hasTransactions
          this.#sent(use, sent, (found.abortedTransactions?.length ?? 0) > 0, isReadUncommitted)
        }
        const isHeldBack =
          request.isolationLevel === READ_COMMITTED && lastStableOffset < highWatermark
        this.#polled(use, highWatermark, isHeldBack ? lastStableOffset : -1)
      }
    }
  }

  /** A long batch leaves these waits out, so that a heavy load stays cheap. */
  belowMinimum({ minBytes, maxWaitMs }: FetchRequest, reads: readonly WaitingRecords[]): void {
    if (!this.#reporter.queue.isExact) return
    const bytes = reads.reduce((sum, { found }) => sum + found.sizeBytes, 0)
    for (const { target, found } of reads) {
      const topic = found.sizeBytes > 0 && this.#reporter.topic(undefined, target.topicId)
      if (!topic) continue
      const { partition, fetchOffset: offset } = target.want
      const use = this.#useOf(topic, partition)
      if (use.belowMinimumAt === offset) continue
      const waiting = sentOffsets({ records: found.records, fetchOffset: offset })
      const hasOnlyMarkers = waiting !== undefined && waiting.from >= waiting.to
      if (hasOnlyMarkers) continue
      use.belowMinimumAt = offset
      // The records that end the wait need their own time.
      use.sent = undefined
      this.#reporter.add('run', {
        type: 'belowMinimum',
        ...use.place,
        offset,
        bytes,
        minBytes,
        maxWaitMs,
      })
    }
  }

  #continueAt(use: PartitionUse, offset: number, request: FetchRequest): void {
    if (offset < use.nextMin || offset > use.nextMax) {
      const { maxWaitMs, minBytes, sessionId } = request
      const isExtra = maxWaitMs === 0 && minBytes > 0
      const isUnmoved = sessionId !== 0 && offset === use.asked
      this.#reporter.add('step', {
        type: 'positioned',
        ...use.place,
        offset,
        maxWaitMs,
        isExtra,
        isUnmoved,
      })
      use.belowMinimumAt = -1
      use.responses = 0
      use.sent = undefined
      use.polled = undefined
    }
    use.asked = offset
    use.nextMin = offset
    use.nextMax = offset
  }

  #sent(
    use: PartitionUse,
    { from, to, nextOffset, markers }: SentOffsets,
    hasAborted: boolean,
    isReadUncommitted: boolean | undefined,
  ): void {
    use.nextMax = nextOffset
    if (from >= to) return
    use.nextMin = to
    use.responses += 1
    const run =
      use.responses > UNMERGED_RESPONSES || !this.#reporter.queue.isExact ? use.sent : undefined
    if (run?.hasAborted === hasAborted && (run.isReadUncommitted || !isReadUncommitted)) {
      run.to = to
      run.lastAt = this.#reporter.at
    } else
      use.sent = this.#reporter.add('run', {
        type: 'sent',
        ...use.place,
        from,
        to,
        hasAborted,
        isReadUncommitted,
        markers,
      })
  }

  #polled(use: PartitionUse, highWatermark: number, heldBackAt: number): void {
    const run = use.polled
    use.heldBackAt = heldBackAt
    if (run?.heldBackAt === heldBackAt) {
      run.highWatermark = Math.max(run.highWatermark, highWatermark)
      run.lastAt = this.#reporter.at
    } else {
      const fields = { ...use.place, highWatermark, heldBackAt }
      use.polled = this.#reporter.add('background', { type: 'polled', ...fields })
    }
  }

  #useOf(topic: TopicImage, partition: number): PartitionUse {
    const { queue, client } = this.#reporter
    const use = this.#uses.get(topic.id)?.[partition] ?? this.#newUse(topic, partition)
    if (use.epoch !== queue.epoch || use.client !== client) {
      use.epoch = queue.epoch
      use.client = client
      use.wrote = undefined
      use.polled = undefined
      use.sent = undefined
    }
    return use
  }

  #newUse(topic: TopicImage, partition: number): PartitionUse {
    const { topics } = this.#reporter.view.image
    if (this.#uses.size >= 2 * topics.size)
      for (const id of this.#uses.keys()) if (!topics.has(id)) this.#uses.delete(id)
    const use: PartitionUse = {
      place: placeOf(topic, partition),
      nextMin: Number.POSITIVE_INFINITY,
      nextMax: -1,
      asked: -1,
      belowMinimumAt: -1,
      responses: 0,
      heldBackAt: -1,
      epoch: -1,
      client: '',
      wrote: undefined,
      polled: undefined,
      sent: undefined,
    }
    const ofTopic = this.#uses.get(topic.id) ?? []
    ofTopic[partition] = use
    this.#uses.set(topic.id, ofTopic)
    return use
  }
}
