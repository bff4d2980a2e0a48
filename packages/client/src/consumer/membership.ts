// A member of a classic group: joins, learns its partitions, sends heartbeats on its own timer, gives its partitions
// up when the group rebalances, and rejoins. With the assignor cooperative-sticky it keeps them while it rejoins.
//
//   out ──join──▶ joined ──sync──▶ in (heartbeats) ──rebalance, or lost──▶ out …

import { errorCodes } from '@actorlog/protocol'
import {
  heartbeatApi,
  type JoinGroupResponse,
  joinGroupApi,
  leaveGroupApi,
  syncGroupApi,
} from '@actorlog/protocol/client'
import { Deadline } from '../deadline.ts'
import type { ActorlogError } from '../errors.ts'
import { backoffMs, isRetriable } from '../retry.ts'
import type { Cluster, Lane } from '../wire/cluster.ts'
import { type Coordinators, leaveMs, movesCoordinator } from '../wire/coordinators.ts'
import { refused } from '../wire/refused.ts'
import { placeOf } from './assigned.ts'
import { type Assignment, assignors } from './assignors.ts'
import type { AssignorName, TopicPartition } from './consumer.ts'
import {
  assignedPartitions,
  assignmentBytes,
  cooperativeBytes,
  ownedIn,
  subscribedTopics,
  subscriptionBytes,
} from './group-exchange.ts'
import type { Committer } from './group-offsets.ts'
import { again, isKnown, leaveError, lostCodes, reportRetry, shouldRetry } from './member-faults.ts'

const protocolType = 'consumer'
const cooperative = 'cooperative-sticky'
/** Extra time for the answer to a join, which the coordinator may hold for the whole rebalance timeout. */
const joinGraceMs = 5000
/** How long to wait for a subscribed topic that may not exist yet, before it counts as empty. */
const findTopicMs = 1000

/** How a member's time in a generation ends; with `unknown`, the group has evicted it. */
type End = 'rebalance' | 'lost' | 'unknown'

/** What a member needs from its consumer. */
export interface MembershipOptions {
  readonly group: string
  readonly groupInstanceId: string | null
  /** The subscribed topics; another array after each change. */
  topics(): readonly string[]
  readonly assignors: readonly AssignorName[]
  readonly userData: Uint8Array | null
  readonly serverAssignor: string | null
  readonly sessionTimeoutMs: number
  readonly rebalanceTimeoutMs: number
  readonly heartbeatIntervalMs: number
  readonly lane: Lane
  /** The partitions assigned in a new generation, or added to those of a member of a consumer group. */
  assigned(partitions: readonly TopicPartition[]): Promise<void>
  /** Gives up all partitions, or `only` these. `isLost`: others may own them already, so commits fail. */
  revoked(isLost: boolean, only?: readonly TopicPartition[]): Promise<void>
  failed(error: unknown): void
}

/** A member of a group, in either protocol. */
export interface GroupMember {
  /** The identity under which it commits. */
  readonly committer: Committer
  readonly isIn: boolean
  /** Joins the group and stays in it until `leave`. */
  run(): void
  /** Tells the group that the subscribed topics have changed. */
  resubscribe(): void
  /** Gives up the partitions and leaves. Only the classic protocol has a field for the `reason`. */
  leave(reason?: string): Promise<void>
}

/** One member of a group, from `run` until `leave`. */
export class Membership implements GroupMember {
  readonly #cluster: Cluster
  readonly #coordinators: Coordinators
  readonly #options: MembershipOptions
  #memberId = ''
  #generation = -1
  /** The partitions that it keeps during a rebalance; undefined if the group's assignor takes all away. */
  #kept: readonly TopicPartition[] | undefined
  #isIn = false
  #isLeaving = false
  #leaveReason: string | undefined
  /** The partition counts on which the leader based its assignment. */
  #assignedFor: ReadonlyMap<string, number> | undefined
  #lastHeardAt = 0
  #failedHeartbeats = 0
  #wake: (() => void) | undefined
  #rejoinNeeded = false
  #running: Promise<void> | undefined
  /** Stops waiting for an answer that is no longer needed. */
  #quit: (() => void) | undefined

  constructor(cluster: Cluster, coordinators: Coordinators, options: MembershipOptions) {
    this.#cluster = cluster
    this.#coordinators = coordinators
    this.#options = options
  }

  /** The identity under which this member commits. */
  get committer(): Committer {
    const { groupInstanceId } = this.#options
    return { generation: this.#generation, memberId: this.#memberId, groupInstanceId }
  }

  get isIn(): boolean {
    return this.#isIn
  }

  /** Joins the group and stays in it until `leave`. */
  run(): void {
    this.#isLeaving = false
    this.#leaveReason = undefined
    this.#running ??= this.#run()
      .finally(() => this.#giveUpKept(!this.#isLeaving))
      .catch((error: ActorlogError) => this.#options.failed(error))
      .then(() => this.#leave())
      .finally(() => {
        this.#running = undefined
      })
  }

  resubscribe(): void {
    this.#rejoinNeeded = true
    this.#wake?.()
  }

  /** Gives up the partitions and leaves. A static member only stops its heartbeats and keeps its place. */
  async leave(reason?: string): Promise<void> {
    this.#leaveReason ??= reason
    this.#isLeaving = true
    this.#quit?.()
    this.#wake?.()
    await this.#running
  }

  async #run(): Promise<void> {
    for (let [failures, ownFaults] = [0, 0]; !this.#isLeaving;) {
      try {
        this.#rejoinNeeded = false
        await this.#join()
        failures = 0
        ownFaults = 0
        const end = await this.#heartbeatLoop()
        this.#isIn = false
        if (end === 'rebalance' && this.#kept !== undefined) continue
        this.#kept = undefined
        await this.#giveUp(end !== 'rebalance')
        if (end !== 'rebalance') this.#lose(end === 'lost')
      } catch (error) {
        this.#isIn = false
        if (!shouldRetry(error, ownFaults)) throw error
        const silentMs = this.#cluster.doors.clock.now() - this.#lastHeardAt
        if (this.#generation < 0 || silentMs > this.#options.sessionTimeoutMs)
          await this.#giveUpKept(true)
        failures += 1
        reportRetry(this.#cluster, this.#options.group, failures, error)
        ownFaults = isRetriable(error) ? 0 : ownFaults + 1
        await this.#pause(backoffMs(failures, this.#cluster.doors.random))
      }
    }
  }

  async #join(): Promise<void> {
    const { group, groupInstanceId, sessionTimeoutMs, rebalanceTimeoutMs, lane } = this.#options
    const { userData } = this.#options
    const topics = this.#options.topics()
    const metadataOf = (name: AssignorName): Uint8Array =>
      name === cooperative
        ? cooperativeBytes(topics, this.#kept ?? [], this.#generation, userData)
        : subscriptionBytes(topics, userData)
    const join = (): Promise<JoinGroupResponse> =>
      this.#coordinators.call(
        group,
        joinGroupApi,
        (version) => ({
          groupId: group,
          sessionTimeoutMs,
          ...(version >= 1 ? { rebalanceTimeoutMs } : {}),
          memberId: this.#memberId,
          ...(version >= 5 ? { groupInstanceId } : {}),
          protocolType,
          protocols: this.#options.assignors.map((name) => ({ name, metadata: metadataOf(name) })),
        }),
        { timeoutMs: rebalanceTimeoutMs + joinGraceMs, lane },
      )
    // A leaving member needs its id, which the first response has. A silent coordinator gets `leaveMs` to send it.
    const isNameless = this.#memberId === '' && groupInstanceId === null
    const joining = isNameless ? this.#untilLeaving(join(), leaveMs) : this.#unlessLeaving(join)
    const joined = await this.#cluster.watched(joining)
    if (joined.errorCode === errorCodes.MEMBER_ID_REQUIRED) {
      this.#memberId = joined.memberId
      await this.#join()
      return
    }
    this.#expectNone(joined.errorCode)
    this.#lastHeardAt = this.#cluster.doors.clock.now()
    this.#memberId = joined.memberId
    this.#generation = joined.generationId
    const assignments = await this.#assignmentsOf(joined)
    const synced = await this.#unlessLeaving(() =>
      this.#coordinators.call(
        group,
        syncGroupApi,
        (version) => ({
          groupId: group,
          generationId: this.#generation,
          memberId: this.#memberId,
          ...(version >= 3 ? { groupInstanceId } : {}),
          ...(version >= 5 ? { protocolType, protocolName: joined.protocolName } : {}),
          // The assignment from before a static leader's restart stands (KIP-814).
          assignments: joined.skipAssignment ? [] : assignments,
        }),
        { lane },
      ),
    )
    this.#expectNone(synced.errorCode)
    const partitions = assignedPartitions(synced.assignment)
    const own = assignments.find(({ memberId }) => memberId === joined.memberId)
    if (joined.skipAssignment && own !== undefined && !areSame(partitions, own.assignment)) {
      // Topics or partitions changed during the leader's restart: only its rejoin triggers a rebalance.
      await this.#join()
      return
    }
    const subscribed = new Set(topics)
    if (!partitions.every(({ topic }) => subscribed.has(topic))) {
      // A returning static member gets its old assignment, even if its topics have changed. Leaving forces a rebalance.
      await this.#leave(false)
      throw again(refused(errorCodes.UNKNOWN_MEMBER_ID, { group }))
    }
    this.#lastHeardAt = this.#cluster.doors.clock.now()
    this.#isIn = true
    await this.#heartbeatUntil(this.#take(partitions, joined.protocolName === cooperative))
  }

  async #take(partitions: readonly TopicPartition[], isCooperative: boolean): Promise<void> {
    const before = this.#kept ?? []
    const without = (all: readonly TopicPartition[], some: readonly TopicPartition[]) => {
      const places = new Set(some.map(placeOf))
      return all.filter((place) => !places.has(placeOf(place)))
    }
    const gone = without(before, partitions)
    this.#kept = without(before, gone)
    if (gone.length > 0) {
      // Only in the next generation do they get their new owners.
      this.#rejoinNeeded ||= isCooperative
      await this.#options.revoked(false, gone)
    }
    await this.#options.assigned(without(partitions, before))
    this.#kept = isCooperative ? partitions : undefined
  }

  async #giveUpKept(isLost: boolean): Promise<void> {
    const kept = this.#kept ?? []
    this.#kept = undefined
    if (kept.length > 0) await this.#giveUp(isLost)
  }

  /** Joins and syncs are answered only once all members have joined; a leaving member does not wait for that. */
  #unlessLeaving<T>(call: () => Promise<T>): Promise<T> {
    return this.#isLeaving ? Promise.reject(leaveError()) : this.#untilLeaving(call())
  }

  /** The answer, or a rejection `graceMs` after a call to `#quit`. */
  async #untilLeaving<T>(answer: Promise<T>, graceMs = 0): Promise<T> {
    let cancel = (): void => {}
    const quit = new Promise<never>((_, reject) => {
      this.#quit = () => {
        cancel = this.#cluster.doors.timer(graceMs, () => reject(leaveError()))
      }
    })
    try {
      return await Promise.race([answer, quit])
    } finally {
      this.#quit = undefined
      cancel()
    }
  }

  /** The leader computes the assignment; the other members send none. */
  async #assignmentsOf(joined: JoinGroupResponse) {
    this.#assignedFor = undefined
    if (joined.leader !== joined.memberId) return []
    const members = joined.members.map(({ memberId, groupInstanceId, metadata }) => ({
      memberId,
      groupInstanceId,
      topics: subscribedTopics(metadata),
      ...(joined.protocolName === cooperative ? ownedIn(metadata) : {}),
    }))
    const counts = await this.#countsOf(new Set(members.flatMap((member) => member.topics)))
    this.#assignedFor = counts
    const assign =
      assignors[this.#options.assignors.find((name) => name === joined.protocolName) ?? 'range']
    const assignment: Assignment = assign(members, counts)
    return [...assignment].map(([memberId, partitions]) => ({
      memberId,
      assignment: assignmentBytes(partitions),
    }))
  }

  async #countsOf(topics: ReadonlySet<string>): Promise<Map<string, number>> {
    const deadline = new Deadline(this.#cluster.doors, {}, findTopicMs)
    const counts = [...topics].map(async (topic): Promise<[string, number]> => {
      const view = await this.#cluster.findTopic(topic, deadline).catch(() => undefined)
      return [topic, view?.count ?? 0]
    })
    return new Map(await Promise.all(counts))
  }

  /** Sends heartbeats until the group rebalances, this member leaves, or its membership is lost. */
  async #heartbeatLoop(): Promise<End> {
    const unsubscribe = this.#cluster.onChange(() => this.#noticeTopics())
    // Topics may have changed since the assignment was made.
    this.#noticeTopics()
    try {
      for (;;) {
        await this.#pause(this.#options.heartbeatIntervalMs)
        this.#useTopics()
        if (this.#isLeaving || this.#rejoinNeeded) return 'rebalance'
        const outcome = await this.#heartbeat()
        if (outcome !== 'in') return outcome
      }
    } finally {
      unsubscribe()
    }
  }

  /** Keeps the membership alive by heartbeats while the loop finishes its current record. */
  async #giveUp(isLost: boolean): Promise<void> {
    const given = this.#options.revoked(isLost)
    await (isLost ? given : this.#heartbeatUntil(given))
  }

  /** Sends heartbeats until `done` settles. */
  async #heartbeatUntil(done: Promise<void>): Promise<void> {
    let isOver = false
    const over = (): void => {
      isOver = true
      this.#quit?.()
      this.#wake?.()
    }
    // A failure is thrown by the `await` below; it may occur while a heartbeat is in flight.
    done.then(over, over)
    while (!isOver) {
      await this.#sleep(this.#options.heartbeatIntervalMs)
      if (!isOver) await this.#heartbeat()
    }
    await done
  }

  async #heartbeat(): Promise<'in' | End> {
    const { group, groupInstanceId, sessionTimeoutMs, lane } = this.#options
    const { clock } = this.#cluster.doors
    try {
      const beat = this.#coordinators.call(
        group,
        heartbeatApi,
        (version) => ({
          groupId: group,
          generationId: this.#generation,
          memberId: this.#memberId,
          ...(version >= 3 ? { groupInstanceId } : {}),
        }),
        { lane },
      )
      const answer = await this.#untilLeaving(beat)
      if (lostCodes.has(answer.errorCode)) return isKnown(answer.errorCode) ? 'lost' : 'unknown'
      if (answer.errorCode === errorCodes.REBALANCE_IN_PROGRESS) return 'rebalance'
      this.#expectNone(answer.errorCode)
      this.#lastHeardAt = clock.now()
      this.#failedHeartbeats = 0
      return 'in'
    } catch (error) {
      if (!shouldRetry(error)) throw error
      this.#failedHeartbeats += 1
      reportRetry(this.#cluster, group, this.#failedHeartbeats, error)
      return clock.now() - this.#lastHeardAt > sessionTimeoutMs ? 'lost' : 'in'
    }
  }

  /** Keeps the group's topics in the view, even those without a partition here; refreshes it for missing ones. */
  #useTopics(): void {
    const counts = this.#assignedFor ?? new Map(this.#options.topics().map((topic) => [topic, -1]))
    for (const topic of counts.keys()) this.#cluster.use(topic)
    if ([...counts.values()].includes(0)) this.#cluster.refreshSoon()
  }

  /** The leader triggers a rebalance when a topic was created, deleted or got more partitions. */
  #noticeTopics(): void {
    if (this.#assignedFor === undefined || !this.#isIn) return
    for (const [topic, count] of this.#assignedFor) {
      if ((this.#cluster.view.topic(topic)?.count ?? 0) === count) continue
      this.#rejoinNeeded = true
      this.#wake?.()
      return
    }
  }

  async #leave(keepsPlace = this.#options.groupInstanceId !== null): Promise<void> {
    const { group, groupInstanceId } = this.#options
    const memberId = this.#memberId
    if (memberId === '' || keepsPlace) return
    const reason = this.#leaveReason ?? null
    this.#lose(false)
    // Not in the member's own lane, where this call would queue behind a pending join.
    await this.#coordinators.leave(group, leaveGroupApi, (version) => ({
      groupId: group,
      ...(version >= 3
        ? { members: [{ memberId, groupInstanceId, reason: version >= 5 ? reason : null }] }
        : { memberId }),
    }))
  }

  /** Resets the generation; keeps the member id if the group still knows it. */
  #lose(isKnown: boolean): void {
    this.#generation = -1
    if (!isKnown) this.#memberId = ''
  }

  #expectNone(errorCode: number): void {
    if (errorCode === errorCodes.NONE) return
    const { group } = this.#options
    if (movesCoordinator(errorCode)) this.#coordinators.forget(group)
    if (lostCodes.has(errorCode)) this.#lose(isKnown(errorCode))
    const error = refused(errorCode, { group })
    const isForAnotherTry =
      lostCodes.has(errorCode) || errorCode === errorCodes.REBALANCE_IN_PROGRESS
    throw isForAnotherTry ? again(error) : error
  }

  /** Waits; `leave` or a requested rejoin ends the wait early. */
  #pause(ms: number): Promise<void> {
    if (this.#isLeaving || this.#rejoinNeeded) return Promise.resolve()
    return this.#sleep(ms)
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.#cluster.doors.timer(ms, () => this.#wake?.())
      this.#wake = () => {
        cancel()
        this.#wake = undefined
        resolve()
      }
    })
  }
}

function areSame(partitions: readonly TopicPartition[], assignment: Uint8Array): boolean {
  const [given, due] = [partitions, assignedPartitions(assignment)].map((its) => its.map(placeOf))
  return given?.sort().join() === due?.sort().join()
}
