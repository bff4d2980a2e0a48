// A group as its clients know it, and what they do to its offsets.
import {
  deleteGroupsApi,
  offsetCommitApi,
  offsetDeleteApi,
  offsetFetchApi,
} from '@actorlog/protocol/client'
import type { Caller, Place } from './caller.ts'

export type GroupType = 'classic' | 'consumer' | 'share'

export class Group {
  readonly name: string
  readonly type: GroupType
  readonly coordinator: { readonly key: string; readonly keyType: number }
  readonly offsets: Map<Place, number> = new Map()
  /** The records that its members have got, each with the members that have got it. */
  readonly received: Map<string, { readonly hasEnded: boolean }[]> = new Map()
  /** The highest offsets that it has ever committed. */
  readonly highest: Map<Place, number> = new Map()

  constructor(name: string, type: GroupType) {
    this.name = name
    this.type = type
    this.coordinator = { key: name, keyType: 0 }
  }

  noteCommit(place: Place, offset: number): void {
    this.offsets.set(place, offset)
    this.highest.set(place, Math.max(offset, this.highest.get(place) ?? 0))
  }

  /** -1 if there is none. */
  async fetchOffset(caller: Caller, { topic, partition }: Place): Promise<number> {
    const request = { groupId: this.name, topics: [{ name: topic, partitionIndexes: [partition] }] }
    const answer = await caller.call(this.coordinator, offsetFetchApi, 5, request)
    const offset = Number(answer.response.topics[0]?.partitions[0]?.committedOffset)
    const lookup = { kind: 'looked-up', client: caller.client, query: 'commit', group: this.name }
    caller.setting.account.may(answer, { ...lookup, topic, partition, offset })
    return offset
  }

  /** Without a `member`, it is a reset. */
  async commit(
    caller: Caller,
    place: Place,
    offset: number,
    member?: { readonly id: string; readonly epoch: number },
  ): Promise<void> {
    const partitions = [
      { partitionIndex: place.partition, committedOffset: offset, committedMetadata: null },
    ]
    const request = {
      groupId: this.name,
      memberId: member?.id ?? '',
      generationIdOrMemberEpoch: member?.epoch ?? -1,
      topics: [{ name: place.topic, partitions }],
    }
    const answer = await caller.call(
      this.coordinator,
      offsetCommitApi,
      9,
      request,
      /STALE_MEMBER_EPOCH|REBALANCE|ILLEGAL_GENERATION/,
    )
    if (answer.error !== undefined) return
    const before = this.offsets.get(place) ?? -1
    this.noteCommit(place, offset)
    caller.setting.account[before === offset ? 'may' : 'must'](answer, {
      kind: 'committed',
      client: caller.client,
      group: this.name,
      ...place,
      offset,
      previousOffset: before > offset ? before : undefined,
      isByMember: member !== undefined,
      transactionalId: undefined,
    })
  }

  async deleteOffset(caller: Caller, place: Place): Promise<void> {
    const topics = [{ name: place.topic, partitions: [{ partitionIndex: place.partition }] }]
    const answer = await caller.call(this.coordinator, offsetDeleteApi, 0, {
      groupId: this.name,
      topics,
    })
    this.offsets.delete(place)
    caller.setting.account.must(answer, {
      kind: 'offset-deleted',
      client: caller.client,
      group: this.name,
      ...place,
    })
  }

  /** A later group of this name is another group. */
  async delete(caller: Caller): Promise<void> {
    const answer = await caller.call(this.coordinator, deleteGroupsApi, 2, {
      groupsNames: [this.name],
    })
    this.offsets.clear()
    this.received.clear()
    this.highest.clear()
    caller.setting.account.must(answer, {
      kind: 'group-deleted',
      client: caller.client,
      group: this.name,
    })
  }
}
