// Membership in a share group: heartbeats, which bring the assignment. There is no revocation, so nothing waits here.

import { uuidFromBytes } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import { type ShareGroupHeartbeatResponse, shareGroupHeartbeatApi } from '@actorlog/protocol/client'
import { reportRetry } from '../consumer/member-faults.ts'
import { ActorlogError } from '../errors.ts'
import { backoffMs } from '../retry.ts'
import type { Cluster, Lane } from '../wire/cluster.ts'
import { Coordinators, movesCoordinator } from '../wire/coordinators.ts'
import { isTransient, refused } from '../wire/refused.ts'

const joinEpoch = 0
const leaveEpoch = -1
/** The group prepares its partitions after a member's first heartbeat, so the next ones follow soon. */
const firstIntervalMs = 50

/** Partitions by topic id. */
export type ShareAssignment = NonNullable<
  ShareGroupHeartbeatResponse['assignment']
>['topicPartitions']

/** What a membership needs from its consumer. */
export interface ShareMembershipOptions {
  readonly group: string
  readonly topics: readonly string[]
  readonly lane: Lane
  assigned(assignment: ShareAssignment): void
  failed(error: unknown): void
}

/** One member of a share group. */
export class ShareMembership {
  readonly memberId: string
  readonly #cluster: Cluster
  readonly #coordinators: Coordinators
  readonly #options: ShareMembershipOptions
  #epoch = joinEpoch
  #failures = 0
  #intervalMs = firstIntervalMs
  #hasPartitions = false
  #cancel: (() => void) | undefined
  #isStarted = false
  #isStopped = false

  constructor(cluster: Cluster, options: ShareMembershipOptions) {
    this.#cluster = cluster
    this.#coordinators = new Coordinators(cluster)
    this.#options = options
    this.memberId = uuidFromBytes(cluster.doors.random.bytes(16))
  }

  start(): void {
    this.#isStarted = true
    void this.#heartbeat()
  }

  async leave(): Promise<void> {
    this.#isStopped = true
    this.#cancel?.()
    // Without a known coordinator a join may still be waiting for the lookup; it then leaves instead.
    if (
      !this.#isStarted ||
      (this.#epoch === joinEpoch && this.#coordinators.brokerOf(this.#options.group) < 0)
    )
      return
    const { group, lane } = this.#options
    const request = { groupId: group, memberId: this.memberId, memberEpoch: leaveEpoch }
    await this.#coordinators.leave(group, shareGroupHeartbeatApi, () => request, lane)
  }

  #send(): Promise<ShareGroupHeartbeatResponse> {
    const { group, topics, lane } = this.#options
    // After a failure the subscription is sent again, which makes the coordinator repeat the assignment.
    const isFull = this.#epoch === joinEpoch || this.#failures > 0
    const request = () => ({
      groupId: group,
      memberId: this.memberId,
      memberEpoch: this.#isStopped ? leaveEpoch : this.#epoch,
      subscribedTopicNames: isFull && !this.#isStopped ? topics : null,
    })
    return this.#coordinators.call(group, shareGroupHeartbeatApi, request, { lane })
  }

  async #heartbeat(): Promise<void> {
    const { doors } = this.#cluster
    let pauseMs: number
    try {
      const response = await this.#send()
      if (this.#isStopped) return
      pauseMs = this.#handle(response)
    } catch (error) {
      if (this.#isStopped) return
      if (!(error instanceof ActorlogError && isTransient(error)))
        return this.#options.failed(error)
      this.#failures += 1
      reportRetry(this.#cluster, this.#options.group, this.#failures, error)
      pauseMs = backoffMs(this.#failures, doors.random)
    }
    this.#cancel = doors.timer(pauseMs, () => void this.#heartbeat())
  }

  /** Returns the pause before the next heartbeat. */
  #handle(response: ShareGroupHeartbeatResponse): number {
    const { group } = this.#options
    const { errorCode, errorMessage, assignment } = response
    if (errorCode !== errorCodes.NONE) {
      if (movesCoordinator(errorCode)) this.#coordinators.forget(group)
      const mustRejoin = this.#epoch !== joinEpoch && removals.has(errorCode)
      if (mustRejoin) this.#epoch = joinEpoch
      const hint = hints.get(errorCode)
      const detail = { group, ...(mustRejoin && { retriable: true }), ...(hint && { hint }) }
      throw refused(errorCode, detail, errorMessage)
    }
    this.#failures = 0
    this.#epoch = response.memberEpoch
    if (assignment !== null) {
      this.#hasPartitions = assignment.topicPartitions.length > 0
      this.#options.assigned(assignment.topicPartitions)
    }
    const wantedMs = this.#hasPartitions ? Number.POSITIVE_INFINITY : this.#intervalMs * 1.5
    this.#intervalMs = Math.min(response.heartbeatIntervalMs, wantedMs)
    return this.#intervalMs
  }
}

/** Errors by which the coordinator says that this is no longer a member. */
const removals: ReadonlySet<number> = new Set([
  errorCodes.UNKNOWN_MEMBER_ID,
  errorCodes.FENCED_MEMBER_EPOCH,
  errorCodes.GROUP_ID_NOT_FOUND,
])

const hints: ReadonlyMap<number, string> = new Map([
  [errorCodes.GROUP_ID_NOT_FOUND, 'a group of another type has this name; choose another name'],
  [errorCodes.UNSUPPORTED_VERSION, 'share groups need the feature share.version 1 on the cluster'],
])
