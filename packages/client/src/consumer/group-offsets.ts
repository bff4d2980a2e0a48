// A group's committed offsets: read when partitions are assigned, written when records are done.

import { ZERO_UUID } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import {
  type OffsetCommitRequestInput,
  type OffsetFetchRequestInput,
  offsetCommitApi,
  offsetFetchApi,
} from '@actorlog/protocol/client'
import type { Deadline } from '../deadline.ts'
import { withOutcome } from '../outcome.ts'
import { retrying } from '../retry.ts'
import type { Cluster, Lane } from '../wire/cluster.ts'
import { type Coordinators, mayFollowWrite, movesCoordinator } from '../wire/coordinators.ts'
import { expectNone, refused } from '../wire/refused.ts'
import type { TopicPartition } from './consumer.ts'
import { topicIdsFrom } from './topic-ids.ts'

/** From version 10 on topics are identified by id, which is known only for a topic that has been fetched. */
const lastVersionWithNames = 9
const firstVersionWithGroups = 8
const firstVersionWithStable = 7
const firstVersionWithEpochs = 6
const firstVersionWithInstances = 7

/** The identity under which offsets are committed: a member of a generation, or none (-1). */
export interface Committer {
  readonly generation: number
  readonly memberId: string
  readonly groupInstanceId: string | null
}

/** A committed offset and its leader epoch. */
export interface CommittedOffset extends TopicPartition {
  readonly offset: number
  readonly leaderEpoch: number
  /** With it, a broker refuses the offset for another topic of the same name. */
  readonly topicId?: string | undefined
}

/** Reads and writes one group's offsets. */
export class GroupOffsets {
  readonly #group: string
  readonly #cluster: Cluster
  readonly #coordinators: Coordinators
  readonly #lane: Lane

  constructor(group: string, cluster: Cluster, coordinators: Coordinators, lane: Lane) {
    this.#group = group
    this.#cluster = cluster
    this.#coordinators = coordinators
    this.#lane = lane
  }

  /**
   * The committed offsets of these partitions; those without a commit are left out. Waits for pending commits, since
   * the previous owner may just have made its last one.
   */
  fetch(partitions: readonly TopicPartition[], deadline: Deadline): Promise<CommittedOffset[]> {
    const topics = [...Map.groupBy(partitions, (each) => each.topic)].map(([name, its]) => ({
      name,
      partitionIndexes: its.map((each) => each.partition),
    }))
    const groupId = this.#group
    const request = (version: number): OffsetFetchRequestInput => ({
      ...(version >= firstVersionWithGroups
        ? { groups: [{ groupId, topics }] }
        : { groupId, topics }),
      ...(version >= firstVersionWithStable ? { requireStable: true } : {}),
    })
    return retrying(deadline, this.#cluster, async () => {
      const [ids, answer] = await this.#coordinators.use(groupId, this.#lane, (link) =>
        Promise.all([
          topicIdsFrom(this.#cluster, link, partitions),
          link.call(offsetFetchApi, request, { maxVersion: lastVersionWithNames }),
        ]),
      )
      const whole = answer.groups[0] ?? answer
      this.#expectNone(whole.errorCode)
      const found: CommittedOffset[] = []
      for (const { name: topic, partitions: its } of whole.topics) {
        for (const { partitionIndex: partition, ...each } of its) {
          expectNone(each.errorCode, { topic, partition })
          if (each.committedOffset < 0) continue
          const { committedOffset: offset, committedLeaderEpoch: leaderEpoch } = each
          found.push({ topic, partition, offset, leaderEpoch, topicId: ids.get(topic) })
        }
      }
      return found
    })
  }

  /** Commits offsets; fails as a whole if any partition fails. */
  async commit(
    offsets: readonly CommittedOffset[],
    by: Committer,
    deadline: Deadline,
  ): Promise<void> {
    const { view } = this.#cluster
    const byTopic = Map.groupBy(offsets, (each) => each.topic)
    const topics = Array.from(byTopic, ([name, its]) => {
      const topicId = its.find((each) => each.topicId)?.topicId ?? view.topic(name)?.id ?? ZERO_UUID
      return { name, topicId, offsets: its }
    })
    const names = new Map(topics.map(({ topicId, name }) => [topicId, name]))
    const hasIds = topics.every(({ topicId }) => topicId !== ZERO_UUID)
    const options = { lane: this.#lane, ...(hasIds ? {} : { maxVersion: lastVersionWithNames }) }
    let unrefused = 0
    const request = (version: number): OffsetCommitRequestInput => {
      unrefused += 1
      return commitRequest(this.#group, by, topics, version)
    }
    await retrying(deadline, this.#cluster, async () => {
      const answer = await this.#coordinators.call(this.#group, offsetCommitApi, request, options)
      const results = answer.topics.flatMap(({ name, topicId, partitions }) => {
        const topic = name || (names.get(topicId) ?? '')
        return partitions.map((each) => ({ topic, ...each }))
      })
      if (!results.some(({ errorCode }) => mayFollowWrite(errorCode))) unrefused -= 1
      for (const { topic, partitionIndex: partition, errorCode } of results) {
        this.#expectNone(errorCode, { topic, partition })
      }
    }).catch((error: unknown) => {
      throw withOutcome(error, unrefused > 0 || deadline.isOver ? 'unknown' : 'not-written')
    })
  }

  #expectNone(errorCode: number, place: Partial<TopicPartition> = {}): void {
    if (errorCode === errorCodes.NONE) return
    if (movesCoordinator(errorCode)) this.#coordinators.forget(this.#group)
    throw refused(errorCode, { group: this.#group, ...place })
  }
}

function commitRequest(
  groupId: string,
  by: Committer,
  topics: readonly { name: string; topicId: string; offsets: readonly CommittedOffset[] }[],
  version: number,
): OffsetCommitRequestInput {
  return {
    groupId,
    generationIdOrMemberEpoch: by.generation,
    memberId: by.memberId,
    ...(version >= firstVersionWithInstances ? { groupInstanceId: by.groupInstanceId } : {}),
    topics: topics.map(({ name, topicId, offsets }) => ({
      ...(version > lastVersionWithNames ? { topicId } : { name }),
      partitions: offsets.map((each) => ({
        partitionIndex: each.partition,
        committedOffset: each.offset,
        ...(version >= firstVersionWithEpochs ? { committedLeaderEpoch: each.leaderEpoch } : {}),
        committedMetadata: '',
      })),
    })),
  }
}
