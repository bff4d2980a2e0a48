// A member of a consumer group (KIP-848): the coordinator assigns, and each heartbeat reports what the member owns and
// returns what it should own. Only the partitions that move are given up, and heartbeats go on meanwhile.

import { uuidFromBytes } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import {
  type ConsumerGroupHeartbeatResponse,
  consumerGroupHeartbeatApi,
} from '@actorlog/protocol/client'
import { ActorlogError } from '../errors.ts'
import { backoffMs, isRetriable } from '../retry.ts'
import type { Cluster } from '../wire/cluster.ts'
import { type Coordinators, movesCoordinator } from '../wire/coordinators.ts'
import { refused } from '../wire/refused.ts'
import type { TopicPartition } from './consumer.ts'
import type { Committer } from './group-offsets.ts'
import { again, reportRetry, shouldRetry } from './member-faults.ts'
import type { GroupMember, MembershipOptions } from './membership.ts'

const joinEpoch = 0
const leaveEpoch = -1
const staticLeaveEpoch = -2
/** A crashed predecessor holds its instance id until its session expires, which Kafka limits to a minute by default. */
const instanceWaitMs = 65_000

/** A partition as the coordinator names it. */
interface Place {
  readonly topicId: string
  readonly partition: number
}
type Owned = Place & TopicPartition

/** One member of a consumer group, from `run` until `leave`. */
export class HeartbeatMembership implements GroupMember {
  readonly #cluster: Cluster
  readonly #coordinators: Coordinators
  readonly #options: MembershipOptions
  readonly #memberId: string
  #epoch = joinEpoch
  /** What the coordinator last told this member to own. */
  #target: readonly Place[] = []
  /** From before the first record is fetched until after the last commit, so the coordinator never learns too early. */
  #owned: readonly Owned[] = []
  /** What the coordinator is known to have heard; undefined after a request without a response. */
  #reported: readonly Owned[] | undefined
  #reportedTopics: readonly string[] | undefined
  #isLost = false
  #isLeaving = false
  #isOver = false
  #running: Promise<void> | undefined
  readonly #heartbeatDue: Wakeup
  readonly #targetChanged: Wakeup

  constructor(cluster: Cluster, coordinators: Coordinators, options: MembershipOptions) {
    this.#cluster = cluster
    this.#coordinators = coordinators
    this.#options = options
    this.#memberId = uuidFromBytes(cluster.doors.random.bytes(16))
    this.#heartbeatDue = new Wakeup(cluster)
    this.#targetChanged = new Wakeup(cluster)
  }

  get committer(): Committer {
    const { groupInstanceId } = this.#options
    const memberId = this.#epoch > joinEpoch ? this.#memberId : ''
    return { generation: this.#epoch, memberId, groupInstanceId }
  }

  get isIn(): boolean {
    return this.#epoch > joinEpoch && !this.#isLost
  }

  run(): void {
    this.#isLeaving = false
    this.#running ??= this.#run().finally(() => {
      this.#running = undefined
    })
  }

  resubscribe(): void {
    this.#heartbeatDue.wake()
  }

  async leave(): Promise<void> {
    this.#isLeaving = true
    this.#targetChanged.wake()
    await this.#running
  }

  async #run(): Promise<void> {
    this.#isOver = false
    this.#isLost = false
    const heartbeats = this.#heartbeatLoop().catch((error: unknown) => {
      this.#options.failed(error)
      this.#isLeaving = true
      this.#lose()
    })
    await this.#reconcileLoop().catch((error: unknown) => this.#options.failed(error))
    this.#isOver = true
    this.#heartbeatDue.wake()
    await heartbeats
    await this.#leave()
  }

  async #heartbeatLoop(): Promise<void> {
    const { clock, random } = this.#cluster.doors
    let heardAt = clock.now()
    for (let [failures, ownFaults] = [0, 0]; !this.#isOver;) {
      let pauseMs = this.#options.heartbeatIntervalMs
      try {
        // A member that was removed rejoins only when it owns nothing.
        if (!this.#isLost) pauseMs = await this.#heartbeat()
        heardAt = clock.now()
        failures = 0
        ownFaults = 0
      } catch (error) {
        const silentMs = clock.now() - heardAt
        const mayBeReleased =
          error instanceof ActorlogError &&
          error.errno === errorCodes.UNRELEASED_INSTANCE_ID &&
          silentMs < instanceWaitMs
        if (!mayBeReleased && !shouldRetry(error, ownFaults)) throw error
        failures += 1
        reportRetry(this.#cluster, this.#options.group, failures, error)
        ownFaults = isRetriable(error) ? 0 : ownFaults + 1
        pauseMs = backoffMs(failures, random)
        if (this.isIn && silentMs > this.#options.sessionTimeoutMs) this.#lose()
      }
      if (!this.#isOver) await this.#heartbeatDue.wait(pauseMs)
    }
  }

  /** Returns the time until the next heartbeat. */
  async #heartbeat(): Promise<number> {
    const { group, groupInstanceId, serverAssignor, rebalanceTimeoutMs } = this.#options
    const topics = this.#options.topics()
    const owned = this.#owned
    const memberEpoch = this.#epoch
    // A request with all fields also makes the coordinator repeat the assignment.
    const isFull =
      memberEpoch === joinEpoch || owned !== this.#reported || topics !== this.#reportedTopics
    const request = {
      groupId: group,
      memberId: this.#memberId,
      memberEpoch,
      instanceId: groupInstanceId,
      ...(isFull
        ? {
            rebalanceTimeoutMs,
            subscribedTopicNames: topics,
            serverAssignor,
            topicPartitions: byTopic(owned),
          }
        : {}),
    }
    this.#reported = undefined
    for (const topic of topics) this.#cluster.use(topic)
    const response = await this.#unlessOver(
      this.#coordinators.call(group, consumerGroupHeartbeatApi, () => request, {
        lane: this.#options.lane,
      }),
    )
    if (response === undefined) return 0
    this.#expectNone(response, memberEpoch)
    this.#reported = owned
    this.#reportedTopics = topics
    this.#epoch = response.memberEpoch
    if (response.assignment !== null) {
      this.#target = response.assignment.topicPartitions.flatMap(({ topicId, partitions }) =>
        partitions.map((partition) => ({ topicId, partition })),
      )
      this.#targetChanged.wake()
    }
    const isCurrent = this.#owned === owned && this.#options.topics() === topics
    return isCurrent ? response.heartbeatIntervalMs : 0
  }

  /** A member that has left does not wait for a silent coordinator. */
  async #unlessOver<T>(response: Promise<T>): Promise<T | undefined> {
    let isSettled = false
    const settled = (): void => {
      isSettled = true
      this.#heartbeatDue.wake()
    }
    response.then(settled, settled)
    while (!isSettled && !this.#isOver) await this.#heartbeatDue.wait()
    return isSettled ? await response : undefined
  }

  #expectNone({ errorCode, errorMessage }: ConsumerGroupHeartbeatResponse, epoch: number): void {
    if (errorCode === errorCodes.NONE) return
    const { group } = this.#options
    if (movesCoordinator(errorCode)) this.#coordinators.forget(group)
    const error = refused(errorCode, { group }, errorMessage)
    const isRemoved =
      errorCode === errorCodes.UNKNOWN_MEMBER_ID ||
      errorCode === errorCodes.FENCED_MEMBER_EPOCH ||
      (errorCode === errorCodes.GROUP_ID_NOT_FOUND && epoch !== joinEpoch)
    if (!isRemoved) throw error
    this.#lose()
    throw again(error)
  }

  /** Others may own the partitions already. */
  #lose(): void {
    this.#isLost = true
    this.#target = []
    this.#targetChanged.wake()
  }

  async #reconcileLoop(): Promise<void> {
    for (let failures = 0; ;) {
      const isLost = this.#isLost
      const wanted = new Set((this.#isLeaving ? [] : this.#target).map(keyOf))
      const revoked = this.#owned.filter((place) => !wanted.has(keyOf(place)))
      const held = new Set(this.#owned.map(keyOf))
      const added = this.#target.filter((place) => !held.has(keyOf(place)))
      if (revoked.length > 0) {
        await this.#options.revoked(isLost, revoked)
        this.#owned = this.#owned.filter((place) => wanted.has(keyOf(place)))
        if (!this.#isLeaving) this.#heartbeatDue.wake()
      } else if (this.#isLeaving) {
        return
      } else if (isLost) {
        this.#epoch = joinEpoch
        this.#isLost = false
        this.#heartbeatDue.wake()
      } else if (added.length === 0) {
        await this.#targetChanged.wait()
      } else if (await this.#take(added)) {
        failures = 0
      } else {
        failures += 1
        await this.#targetChanged.wait(backoffMs(failures, this.#cluster.doors.random))
      }
    }
  }

  /** Starts to read those of the partitions whose topics are known by name; false if there are none, for now. */
  async #take(added: readonly Place[]): Promise<boolean> {
    const { view } = this.#cluster
    const subscribed = new Set(this.#options.topics())
    const named = added.flatMap((place) => {
      const topic = view.nameOf(place.topicId) ?? ''
      const isKnown = subscribed.has(topic) && place.partition < (view.topic(topic)?.count ?? 0)
      return isKnown && view.topic(topic)?.id === place.topicId ? [{ ...place, topic }] : []
    })
    if (named.length === 0) {
      this.#cluster.refreshSoon()
      return false
    }
    const before = this.#owned
    this.#owned = [...before, ...named]
    try {
      await this.#options.assigned(named.map(({ topic, partition }) => ({ topic, partition })))
    } catch (error) {
      if (!shouldRetry(error)) throw error
      this.#owned = before
      return false
    }
    this.#heartbeatDue.wake()
    return true
  }

  /** A static member keeps its partitions reserved until its session expires. */
  async #leave(): Promise<void> {
    const { group, groupInstanceId: instanceId, lane } = this.#options
    const memberEpoch = instanceId === null ? leaveEpoch : staticLeaveEpoch
    this.#epoch = joinEpoch
    this.#owned = []
    this.#target = []
    const request = { groupId: group, memberId: this.#memberId, memberEpoch, instanceId }
    // In the member's lane, so that it follows a join that is still on its way.
    await this.#coordinators.leave(group, consumerGroupHeartbeatApi, () => request, lane)
  }
}

/** Lets one loop sleep until its time is up or another wakes it. */
class Wakeup {
  readonly #cluster: Cluster
  #wake: (() => void) | undefined

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  wait(ms?: number): Promise<void> {
    return new Promise((resolve) => {
      const cancel = ms === undefined ? undefined : this.#cluster.doors.timer(ms, () => this.wake())
      this.#wake = () => {
        cancel?.()
        this.#wake = undefined
        resolve()
      }
    })
  }

  wake(): void {
    this.#wake?.()
  }
}

function keyOf({ topicId, partition }: Place): string {
  return `${topicId} ${partition}`
}

function byTopic(places: readonly Place[]): { topicId: string; partitions: number[] }[] {
  return Array.from(
    Map.groupBy(places, ({ topicId }) => topicId),
    ([topicId, its]) => {
      return { topicId, partitions: its.map(({ partition }) => partition) }
    },
  )
}
