// The events of the offsets that one connection looks up, commits and deletes.

import type { Uuid } from '@actorlog/bytes'
import type {
  DeleteRecordsResponseInput,
  DeleteShareGroupOffsetsResponseInput,
  ListOffsetsRequest,
  ListOffsetsResponseInput,
  OffsetFetchRequest,
  OffsetFetchResponseInput,
} from '@actorlog/protocol/client'
import {
  type ClientEventOf,
  type Place,
  shortened,
  shortMemberId,
} from '../../protocols/client-events.ts'
import { OpenRuns, placeOf, type Reporter } from './reporter.ts'

/** The timestamps with which ListOffsets asks for the end and for the start. */
const LATEST = -1
const EARLIEST = -2

/** The topics of a request or a response, as Kafka's schemas name their fields. */
type Topics<Partition> = readonly {
  readonly name?: string | undefined
  readonly topicName?: string | undefined
  readonly topicId?: Uuid | undefined
  readonly partitions: readonly (Partition & { readonly partitionIndex: number })[]
}[]

/** OffsetCommit, TxnOffsetCommit or AlterShareGroupOffsets. */
interface AnyCommit {
  readonly groupId: string
  readonly memberId?: string
  readonly transactionalId?: string
  readonly topics: Topics<{ readonly committedOffset?: number; readonly startOffset?: number }>
}

interface Results {
  readonly topics?: Topics<{ readonly errorCode: number }>
  readonly responses?: Topics<{ readonly errorCode: number }>
}

/** Of one connection. */
export class OffsetEvents {
  readonly #reporter: Reporter
  readonly #commits: OpenRuns<ClientEventOf<'committed'>>

  constructor(reporter: Reporter) {
    this.#reporter = reporter
    this.#commits = new OpenRuns(reporter, 'epoch')
  }

  listed(request: ListOffsetsRequest, answer: ListOffsetsResponseInput): void {
    this.#reportMissing(request.topics)
    const asked = this.#byPlace(request.topics)
    for (const [key, [place, { offset = -1, errorCode }]] of this.#byPlace(answer.topics)) {
      const timestamp = asked.get(key)?.[1].timestamp
      if (errorCode !== 0 || timestamp === undefined) continue
      const query = queryOf(timestamp)
      this.#reporter.addQuestion({ type: 'lookedUp', ...place, query, group: undefined, offset })
    }
  }

  offsetsFetched(
    { groupId }: OffsetFetchRequest,
    { groups = [], topics = [] }: OffsetFetchResponseInput,
  ): void {
    // Before version 8, a request is about one group.
    for (const found of groups.length > 0 ? groups : [{ groupId, topics }]) {
      const group = shortened(found.groupId)
      this.#reportMissing(found.topics, group)
      for (const [place, { committedOffset: offset, errorCode }] of this.#byPlace(
        found.topics,
      ).values())
        if (errorCode === 0)
          this.#reporter.addQuestion({ type: 'lookedUp', ...place, query: 'commit', group, offset })
    }
  }

  committed(request: AnyCommit, { topics, responses }: Results): void {
    const results = this.#byPlace(topics ?? responses ?? [])
    const group = shortened(request.groupId)
    const memberId = shortMemberId(request.memberId ?? '')
    const transactionalId = request.transactionalId && shortened(request.transactionalId)
    for (const [key, [place, { committedOffset, startOffset }]] of this.#byPlace(request.topics)) {
      const offset = committedOffset ?? startOffset
      if (offset === undefined || results.get(key)?.[1].errorCode !== 0) continue
      const run = this.#commits.get(key)
      const isAlike = run?.group === group && run.memberId === memberId
      // The offsets of two transactions may end differently.
      if (
        isAlike &&
        (transactionalId ?? run.transactionalId) === undefined &&
        run.offset <= offset
      ) {
        run.offset = offset
        run.lastAt = this.#reporter.at
      } else {
        const fields = { ...place, group, memberId, firstOffset: offset, offset, transactionalId }
        this.#commits.set(key, this.#reporter.add('run', { type: 'committed', ...fields }))
      }
    }
  }

  offsetsDeleted({ groupId }: { readonly groupId: string }, { topics = [] }: Results): void {
    for (const [place, { errorCode }] of this.#byPlace(topics).values()) {
      if (errorCode === 0)
        this.#reporter.add('step', { type: 'offsetDeleted', ...place, group: shortened(groupId) })
    }
  }

  shareOffsetsDeleted(
    { groupId }: { readonly groupId: string },
    { responses = [] }: DeleteShareGroupOffsetsResponseInput,
  ): void {
    for (const { topicName: topic, errorCode } of responses) {
      if (errorCode === 0)
        this.#reporter.add('step', {
          type: 'shareOffsetsDeleted',
          group: shortened(groupId),
          topic,
        })
    }
  }

  recordsDeleted({ topics }: DeleteRecordsResponseInput): void {
    for (const [place, { lowWatermark: to }] of this.#byPlace(topics).values())
      if (to > 0) this.#reporter.add('step', { type: 'recordsDeleted', ...place, to })
  }

  #reportMissing(topics: Topics<unknown>, group?: string): void {
    for (const { name, topicId, partitions } of topics) {
      const topic = this.#reporter.topic(name, topicId)
      for (const { partitionIndex } of partitions)
        this.#reporter.addIfMissing(topic, partitionIndex, group)
    }
  }

  /** The entries of the partitions that exist. */
  #byPlace<Partition>(topics: Topics<Partition>): Map<string, readonly [Place, Partition]> {
    const found = new Map<string, readonly [Place, Partition]>()
    for (const { name, topicName, topicId, partitions } of topics) {
      const topic = this.#reporter.topic(name ?? topicName, topicId)
      if (topic === undefined) continue
      for (const entry of partitions) {
        const { partitionIndex } = entry
        if (topic.partitions[partitionIndex] !== undefined)
          found.set(`${topic.id} ${partitionIndex}`, [placeOf(topic, partitionIndex), entry])
      }
    }
    return found
  }
}

/** Further negative timestamps ask for the record with the largest time, or for an offset of tiered storage. */
function queryOf(timestamp: number): ClientEventOf<'lookedUp'>['query'] {
  if (timestamp === LATEST) return 'end'
  if (timestamp === EARLIEST) return 'start'
  return timestamp >= 0 ? 'time' : 'other'
}
