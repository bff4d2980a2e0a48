// A group's offsets, written and read through its coordinator. Each commit carries a unique mark as its metadata, so
// that every read identifies its commit.

import type { Coordinator } from '@actorlog/chaos/clients'
import { type ClientParts, topicAs } from '@actorlog/chaos/clients'
import { errorCodes, errorOf } from '@actorlog/protocol'
import {
  type OffsetFetchResponse,
  offsetCommitApi,
  offsetFetchApi,
} from '@actorlog/protocol/client'
import type {
  CommitOperation,
  CommittedOperation,
  History,
} from '@actorlog/simulator-checkers/history'
import type { GroupOptions, Identity } from './member-requests.ts'
import { byTopic, type Place, type Position } from './place.ts'

/** The first versions with topic ids, and with several groups. */
const IDS_SINCE = 10
const GROUPS_SINCE = 8
/** The first version of OffsetFetch that can return all offsets of a group. */
const ALL_SINCE = 2
/** The last version of OffsetCommit with a retention time. */
const RETENTION_UNTIL = 4

/** With these errors, the commit was certainly not written; after others it may still be found. */
const SURELY_NOT: ReadonlySet<number> = new Set([
  errorCodes.ILLEGAL_GENERATION,
  errorCodes.UNKNOWN_MEMBER_ID,
  errorCodes.REBALANCE_IN_PROGRESS,
  errorCodes.FENCED_INSTANCE_ID,
  errorCodes.COORDINATOR_LOAD_IN_PROGRESS,
  errorCodes.OFFSET_METADATA_TOO_LARGE,
  errorCodes.INVALID_GROUP_ID,
  errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
  errorCodes.UNKNOWN_TOPIC_ID,
])

/** The group, and how long its offsets are kept. */
export interface OffsetOptions extends GroupOptions {
  /** How long offsets are kept after a commit. Default: the broker's setting. */
  readonly retentionMs?: number
  /** The oldest version of OffsetCommit that the coordinator accepts from this kind of member. */
  readonly commitVersionMin?: number
}

/** The offsets of one group, as one client sees them. */
export class GroupOffsets {
  readonly #parts: ClientParts
  readonly #history: History
  readonly #coordinator: Coordinator
  readonly #options: OffsetOptions
  #ordinal = 0

  constructor(
    parts: ClientParts,
    history: History,
    coordinator: Coordinator,
    options: OffsetOptions,
  ) {
    this.#parts = parts
    this.#history = history
    this.#coordinator = coordinator
    this.#options = options
  }

  /** Commits all of them in one request. */
  commit(positions: readonly Position[], who: Identity, done: () => void): void {
    const { group, requestMs, retentionMs: retentionTimeMs = -1 } = this.#options
    const { caller } = this.#parts
    const commits = positions.map((position) => this.#committing(position, who))
    const body = (version: number) => ({
      groupId: group,
      generationIdOrMemberEpoch: who.generation,
      memberId: who.memberId,
      ...(version >= 7 ? { groupInstanceId: who.instance ?? null } : {}),
      ...(version <= RETENTION_UNTIL ? { retentionTimeMs } : {}),
      topics: byTopic(commits).map(([topic, its]) => ({
        ...topicAs(caller, topic, version >= IDS_SINCE),
        partitions: its.map(({ partition, offset, mark }) => {
          return { partitionIndex: partition, committedOffset: offset, committedMetadata: mark }
        }),
      })),
    })
    this.#coordinator.call(
      offsetCommitApi,
      body,
      requestMs,
      (end) => {
        const answers = 'response' in end ? end.response.topics : []
        for (const commit of commits) {
          const topicId = caller.topicIdOf(commit.topic)
          const errorCode = answers
            .filter(({ name, topicId: id }) => name === commit.topic || id === topicId)
            .flatMap(({ partitions }) => partitions)
            .find(({ partitionIndex }) => partitionIndex === commit.partition)?.errorCode
          this.#committed(commit, errorCode, 'failure' in end ? end.failure : 'disconnected')
        }
        done()
      },
      { versionMin: this.#options.commitVersionMin },
    )
  }

  /**
   * Reads all positions in one request; undefined if it failed. `isOfAll` asks for every offset of the group, as tools
   * do that do not know its topics.
   */
  read(
    places: readonly Place[],
    done: (positions: readonly Position[] | undefined) => void,
    isOfAll = false,
  ): void {
    const { group, requestMs } = this.#options
    const reads = places.map((place) => this.#reading(place))
    const body = (version: number) => {
      if (isOfAll && version >= GROUPS_SINCE) return { groups: [{ groupId: group, topics: null }] }
      if (isOfAll && version >= ALL_SINCE) return { groupId: group, topics: null }
      const asked = byTopic(reads).map(([name, its]) => {
        return { name, partitionIndexes: its.map(({ partition }) => partition) }
      })
      if (version < GROUPS_SINCE) return { groupId: group, topics: asked }
      const topics = asked.map(({ name, partitionIndexes }) => ({
        ...topicAs(this.#parts.caller, name, version >= IDS_SINCE),
        partitionIndexes,
      }))
      return { groups: [{ groupId: group, topics }] }
    }
    this.#coordinator.call(offsetFetchApi, body, requestMs, (end) => {
      const found = reads.map((read) =>
        'failure' in end ? end.failure : this.#found(read, end.response, isOfAll),
      )
      for (const [at, read] of reads.entries()) this.#ended(read, found[at] as Found)
      const isWhole = found.every((each) => typeof each === 'object')
      done(isWhole ? reads : undefined)
    })
  }

  #committing({ topic, partition, offset }: Position, who: Identity): CommitOperation {
    const { workload, group } = this.#options
    const ordinal = this.#ordinal++
    return this.#history.called<CommitOperation>({
      f: 'commit',
      client: this.#parts.client,
      workload,
      ordinal,
      group,
      member: who.instance ?? who.memberId,
      generation: who.generation,
      topic,
      partition,
      offset,
      mark: `${workload}/client-${this.#parts.client}/${ordinal}`,
    })
  }

  #committed(commit: CommitOperation, errorCode: number | undefined, failure: string): void {
    if (errorCode === errorCodes.NONE) return this.#history.end(commit, 'ok')
    if (errorCode === undefined)
      return this.#history.end(commit, failure === 'unsent' ? 'fail' : 'info', { error: failure })
    this.#coordinator.heard(errorCode)
    const outcome = SURELY_NOT.has(errorCode) ? 'fail' : 'info'
    this.#history.end(commit, outcome, { error: errorOf(errorCode).name })
  }

  #reading({ topic, partition }: Place): CommittedOperation {
    return this.#history.called<CommittedOperation>({
      f: 'committed',
      client: this.#parts.client,
      workload: this.#options.workload,
      ordinal: this.#ordinal++,
      group: this.#options.group,
      topic,
      partition,
      offset: -1,
      mark: '',
    })
  }

  #found({ topic, partition }: Place, response: OffsetFetchResponse, isOfAll: boolean): Found {
    const group = response.groups[0] ?? response
    if (group.errorCode !== errorCodes.NONE) return group.errorCode
    const topicId = this.#parts.caller.topicIdOf(topic)
    for (const each of group.topics) {
      if (each.name !== topic && !('topicId' in each && each.topicId === topicId)) continue
      const its = each.partitions.find(({ partitionIndex }) => partitionIndex === partition)
      if (its === undefined) continue
      if (its.errorCode !== errorCodes.NONE) return its.errorCode
      return { offset: its.committedOffset, mark: its.metadata ?? '' }
    }
    if (isOfAll && topicId !== undefined) return { offset: -1, mark: '' }
    return errorCodes.UNKNOWN_TOPIC_OR_PARTITION
  }

  #ended(read: CommittedOperation, found: Found): void {
    if (typeof found === 'object') return this.#history.end(read, 'ok', found)
    if (typeof found === 'number') this.#coordinator.heard(found)
    const error = typeof found === 'number' ? errorOf(found).name : found
    this.#history.end(read, 'fail', { error })
  }
}

/** An offset, an error code, or the reason why there was no answer. */
type Found = { readonly offset: number; readonly mark: string } | number | string
