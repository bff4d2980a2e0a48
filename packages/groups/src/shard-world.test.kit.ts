// One shard and its environment: a log that replicates on request, a manual clock, a timer, and the responses sent to
// clients.
import { type Uuid, ZERO_UUID } from '@actorlog/bytes'
import { groupConfig, NO_LAYERS } from '@actorlog/config'
import type { JoinGroupResponseInput, OffsetCommitRequestTopic } from '@actorlog/protocol/client'
import type { GroupMetadataValue } from '@actorlog/protocol/group'
import type { CallOf, GroupApiName, GroupResponses, GroupSettings, TopicDirectory } from './call.ts'
import { GroupCoordinator } from './coordinator.ts'
import type { GroupEffect } from './effects.ts'
import { decodeGroupRecord, encodeGroupRecord, type GroupRecord } from './group-record.ts'

export const GROUP = 'readers'
export const TOPIC_ID: Uuid = 'AAAAAAAAAAAAAAAAAAAAAQ'

/** The existing topics; each has eight partitions. */
export const TOPICS: Map<string, Uuid> = new Map([
  ['orders', TOPIC_ID],
  ['bills', 'AAAAAAAAAAAAAAAAAAAAAg'],
])

const GROUP_CONFIG = groupConfig(new Map([['consumer.assignment.interval.ms', '0']]), NO_LAYERS)

export const SETTINGS: GroupSettings = {
  timing: 'default',
  kafkaVersion: '4.3',
  sessionTimeoutMsMin: 6_000,
  sessionTimeoutMsMax: 1_800_000,
  initialRebalanceDelayMs: 0,
  membersMax: 100,
  offsetMetadataLengthMax: 16,
  offsetsRetentionMs: 604_800_000,
  consumerMembersMax: 100,
  shareMembersMax: 100,
  streamsMembersMax: 100,
  assignors: ['uniform', 'range'],
  mayUpgrade: true,
  mayDowngrade: true,
  groupConfig: () => GROUP_CONFIG,
}

export const NO_TOPICS: TopicDirectory = {
  idOf: () => undefined,
  nameOf: () => undefined,
  partitionCount: () => 0,
  names: () => [],
  version: 0,
}

interface Write {
  readonly write: number
  readonly records: readonly GroupRecord[]
}

/** Client id, API version and waiter of a call; the default waiter is unique. */
export interface By {
  readonly client?: string
  readonly version?: number
  readonly waiter?: string
  readonly connectionId?: number
}

/** A shard whose log and clock are controlled by the test. */
export class ShardWorld {
  settings: GroupSettings
  coordinator: GroupCoordinator<string>
  now = 1_000
  topics: Map<string, Uuid> = TOPICS
  partitionCount = 8
  /** Whether writes are replicated immediately. */
  isReplicating = true
  /** The records in the partition. */
  readonly log: GroupRecord[] = []
  readonly open: Write[] = []
  readonly replies: Map<string, object> = new Map()
  /** All effects, in order. */
  readonly effects: GroupEffect<string>[] = []
  #ringsAt = Number.POSITIVE_INFINITY
  #waiters = 0
  #uuids = 0

  constructor(settings: Partial<GroupSettings> = {}) {
    this.settings = { ...SETTINGS, ...settings }
    this.coordinator = this.#fresh()
    this.#perform(this.coordinator.loaded(this.#time))
  }

  get #time(): { now: number; timestamp: number } {
    return { now: this.now, timestamp: 1_000_000 + this.now }
  }

  /** Sends a request and returns its waiter. */
  call<A extends GroupApiName>(api: A, request: CallOf<A>['request'], by: By = {}): string {
    this.#waiters += 1
    const waiter = by.waiter ?? `w${this.#waiters}`
    this.#uuids += 1
    const call = {
      api,
      apiVersion: by.version ?? LATEST[api],
      clientId: by.client ?? 'client',
      clientHost: '/127.0.0.1',
      connectionId: by.connectionId,
      newMemberUuid: `u${this.#uuids}`,
      request,
    }
    this.#perform(this.coordinator.call(call as never, waiter, this.#time))
    return waiter
  }

  /** Sends a request and returns the response, or undefined while it is pending. */
  ask<A extends GroupApiName>(
    api: A,
    request: CallOf<A>['request'],
    by: By = {},
  ): GroupResponses[A] | undefined {
    return this.replyTo<A>(this.call(api, request, by))
  }

  replyTo<A extends GroupApiName>(waiter: string): GroupResponses[A] | undefined {
    return this.replies.get(waiter) as GroupResponses[A] | undefined
  }

  /** Replicates pending writes, oldest first; by default all. */
  replicate(count: number = Number.POSITIVE_INFINITY): void {
    for (let left = count; left > 0; left--) {
      const write = this.open.shift()
      if (write === undefined) return
      this.#keep(write.records)
      this.#perform(this.coordinator.written(write.write, this.#time))
    }
  }

  /** Fails the oldest pending write. */
  fail(errorCode: number, isInLog = false): void {
    const write = this.open.shift()
    if (write === undefined) return
    if (isInLog) this.#keep(write.records)
    const failure = { errorCode, isInLog }
    this.#perform(this.coordinator.writeFailed(write.write, failure, this.#time))
  }

  /** Advances the clock, firing timers in order. */
  after(ms: number): void {
    const end = this.now + ms
    while (this.#ringsAt <= end) {
      this.now = Math.max(this.now, this.#ringsAt)
      this.#ringsAt = Number.POSITIVE_INFINITY
      this.#perform(this.coordinator.timerFired(this.#time))
    }
    this.now = end
  }

  shareStateAnswered(request: number, codes: readonly number[]): void {
    this.#perform(this.coordinator.shareStateAnswered(request, codes, this.#time))
  }

  closeConnection(connectionId: number): void {
    this.#perform(this.coordinator.connectionClosed(connectionId, 'client', this.#time))
  }

  tick(): void {
    this.#perform(this.coordinator.tick(this.#time))
  }

  topicsDeleted(...topics: string[]): void {
    this.#perform(this.coordinator.topicsDeleted(topics, this.#time))
  }

  unload(): void {
    this.#perform(this.coordinator.unload(this.#time))
  }

  /** Moves the shard to a new leader, which knows only what is in the log. */
  failover(): void {
    this.unload()
    this.open.length = 0
    this.#ringsAt = Number.POSITIVE_INFINITY
    this.coordinator = this.#fresh()
    for (const [offset, record] of this.log.entries()) {
      this.coordinator.replay(record, { offset, producerId: -1 })
    }
    this.#perform(this.coordinator.loaded(this.#time))
  }

  /** The group's newest record in the log. */
  get lastGroup(): GroupMetadataValue | null | undefined {
    const last = this.log.findLast((record) => record.type === 'groupMetadata')
    return last?.value as GroupMetadataValue | null | undefined
  }

  #fresh(): GroupCoordinator<string> {
    const world = this
    return new GroupCoordinator(this.settings, {
      idOf: (name) => this.topics.get(name),
      nameOf: (id) => [...this.topics].find(([, topicId]) => topicId === id)?.[0],
      partitionCount: (name) => (this.topics.has(name) ? this.partitionCount : 0),
      names: () => this.topics.keys(),
      get version() {
        return `${[...world.topics.values()]} ${world.partitionCount}`
      },
    })
  }

  #keep(records: readonly GroupRecord[]): void {
    for (const record of records) {
      const decoded = decodeGroupRecord(encodeGroupRecord(record))
      if (decoded !== undefined) this.log.push(decoded)
    }
  }

  #perform(effects: readonly GroupEffect<string>[]): void {
    for (const effect of effects) {
      this.effects.push(effect)
      if (effect.type === 'append') this.open.push(effect)
      else if (effect.type === 'reply') this.#answered(effect.waiter, effect.response)
      else if (effect.type === 'startTimer') this.#ringsAt = this.now + effect.afterMs
    }
    if (this.isReplicating) this.replicate()
  }

  #answered(waiter: string, response: object): void {
    if (this.replies.has(waiter)) throw new Error(`${waiter} is answered twice`)
    this.replies.set(waiter, response)
  }
}

const LATEST: Readonly<Record<GroupApiName, number>> = {
  joinGroup: 9,
  syncGroup: 5,
  heartbeat: 4,
  leaveGroup: 5,
  consumerGroupHeartbeat: 1,
  consumerGroupDescribe: 1,
  shareGroupHeartbeat: 1,
  shareGroupDescribe: 1,
  describeShareGroupOffsets: 1,
  alterShareGroupOffsets: 0,
  deleteShareGroupOffsets: 0,
  streamsGroupHeartbeat: 0,
  streamsGroupDescribe: 0,
  offsetCommit: 9,
  offsetFetch: 9,
  offsetDelete: 0,
  describeGroups: 6,
  listGroups: 5,
  deleteGroups: 2,
  txnOffsetCommit: 5,
  writeTxnMarker: 2,
}

const text = new TextEncoder()

/** A JoinGroup request of a consumer; the metadata of each protocol is its name. */
export function joining(
  changes: Partial<CallOf<'joinGroup'>['request']> & { readonly speaks?: readonly string[] } = {},
): CallOf<'joinGroup'>['request'] {
  const { speaks = ['range'], ...rest } = changes
  return {
    groupId: GROUP,
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 60_000,
    memberId: '',
    groupInstanceId: null,
    protocolType: 'consumer',
    protocols: speaks.map((name) => ({ name, metadata: text.encode(name) })),
    reason: null,
    ...rest,
  }
}

export function syncing(
  changes: Partial<CallOf<'syncGroup'>['request']> & {
    readonly assign?: Readonly<Record<string, string>>
  },
): CallOf<'syncGroup'>['request'] {
  const { assign = {}, ...rest } = changes
  return {
    groupId: GROUP,
    generationId: 1,
    memberId: '',
    groupInstanceId: null,
    protocolType: null,
    protocolName: null,
    assignments: Object.entries(assign).map(([memberId, assignment]) => ({
      memberId,
      assignment: text.encode(assignment),
    })),
    ...rest,
  }
}

export function beating(
  changes: Partial<CallOf<'heartbeat'>['request']>,
): CallOf<'heartbeat'>['request'] {
  return { groupId: GROUP, generationId: 1, memberId: '', groupInstanceId: null, ...changes }
}

/** A commit of one offset for partition 0 of `orders` by default. */
export function committing(
  changes: Partial<Omit<CallOf<'offsetCommit'>['request'], 'topics'>> & {
    readonly topics?: readonly OffsetCommitRequestTopic[]
    readonly offset?: number
    readonly metadata?: string | null
  } = {},
): CallOf<'offsetCommit'>['request'] {
  const { offset = 7, metadata = null, ...rest } = changes
  const partition = {
    partitionIndex: 0,
    committedOffset: offset,
    committedLeaderEpoch: 3,
    commitTimestamp: -1,
    committedMetadata: metadata,
  }
  return {
    groupId: GROUP,
    generationIdOrMemberEpoch: -1,
    memberId: '',
    groupInstanceId: null,
    retentionTimeMs: -1,
    topics: [{ name: 'orders', topicId: ZERO_UUID, partitions: [partition] }],
    ...rest,
  }
}

export function fetching(
  topics: Readonly<Record<string, readonly number[]>> | null = { orders: [0] },
  changes: { readonly requireStable?: boolean; readonly groupId?: string } = {},
): CallOf<'offsetFetch'>['request'] {
  const asked =
    topics === null
      ? null
      : Object.entries(topics).map(([name, partitionIndexes]) => ({
          name,
          topicId: TOPICS.get(name) ?? ZERO_UUID,
          partitionIndexes,
        }))
  const groupId = changes.groupId ?? GROUP
  return {
    groupId,
    topics: asked,
    groups: [{ groupId, memberId: null, memberEpoch: -1, topics: asked }],
    requireStable: changes.requireStable ?? false,
  }
}

/** Joins with the member id from MEMBER_ID_REQUIRED; the second join may stay pending. */
export function joinTwice(
  world: ShardWorld,
  client: string,
  changes: Parameters<typeof joining>[0] = {},
): { readonly memberId: string; readonly waiter: string } {
  const first = world.ask('joinGroup', joining(changes), { client })
  const memberId = first?.memberId ?? ''
  const waiter = world.call('joinGroup', joining({ ...changes, memberId }), { client })
  return { memberId, waiter }
}

/** Creates a stable group of these clients, led by the first one; returns their member ids. */
export function stableGroup(world: ShardWorld, ...clients: string[]): string[] {
  const joined = clients.map((client) => joinTwice(world, client))
  world.after(0)
  const ids = joined.map(({ memberId }) => memberId)
  const generationId = generationOf(world)
  const assign = Object.fromEntries(ids.map((id) => [id, `for ${id}`]))
  for (const memberId of ids) {
    const isLeader = memberId === leaderOf(world)
    const request = syncing({ memberId, generationId, ...(isLeader ? { assign } : {}) })
    world.call('syncGroup', request)
  }
  return ids
}

/** The newest successful JoinGroup response. */
export function lastJoin(world: ShardWorld): JoinGroupResponseInput | undefined {
  const answers = [...world.replies.values()] as JoinGroupResponseInput[]
  return answers.findLast(({ generationId = -1 }) => generationId > 0)
}

export function generationOf(world: ShardWorld): number {
  return lastJoin(world)?.generationId ?? -1
}

export function leaderOf(world: ShardWorld): string {
  return lastJoin(world)?.leader ?? ''
}
