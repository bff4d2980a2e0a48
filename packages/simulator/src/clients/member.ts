// A member of a group in Kafka's classic protocol: it joins, gets its partitions, keeps them by heartbeats, gives them
// up when the group rebalances, and joins again. Each membership is one `assigned`, followed by a `revoked`.
//
//   out ──JoinGroup──▶ joined ──SyncGroup──▶ in (Heartbeat …) ──rebalance──▶ giving up ──▶ out …
//                                              └── fenced, or it leaves ──▶ gone

import type { CallEnd, ClientParts, Coordinator } from '@actorlog/chaos/clients'
import { errorCodes, errorOf } from '@actorlog/protocol'
import {
  heartbeatApi,
  type JoinGroupResponse,
  joinGroupApi,
  leaveGroupApi,
  type SyncGroupResponse,
  syncGroupApi,
} from '@actorlog/protocol/client'
import type { AssignedOperation, History } from '@actorlog/simulator-checkers/history'
import { placesIn, shareOut } from './assignment.ts'
import { heartbeatOf, type Identity, joinOf, LOST, syncOf } from './member-requests.ts'
import type { Place } from './place.ts'

/** The options of a member. */
export interface MemberOptions {
  readonly workload: string
  readonly group: string
  /** A static member keeps its partitions across restarts. Undefined for a dynamic one. */
  readonly instance: string | undefined
  readonly topics: readonly string[]
  readonly sessionMs: number
  readonly rebalanceMs: number
  readonly heartbeatMs: number
  readonly requestMs: number
  readonly retryMs: number
  assigned(places: readonly Place[]): void
  /** The partitions must be given up; with `isLost`, others may have them already. `done` lets the member rejoin. */
  revoked(isLost: boolean, done: () => void): void
}

type State = 'out' | 'in' | 'givingUp' | 'gone'

/** A coordinator holds a join for the rebalance timeout; the answer needs some time too. */
const JOIN_GRACE_MS = 5_000

/** Kafka's clients use 5 minutes, which is longer than a run. */
const METADATA_AGE_MS_MAX = 5_000

/** One member. */
export class Member {
  readonly #parts: ClientParts
  readonly #history: History
  readonly #coordinator: Coordinator
  readonly #options: MemberOptions
  #state: State = 'out'
  #memberId = ''
  #generation = -1
  /** Its instance id, as far as the coordinator knows it: JoinGroup has it since version 5 (KIP-345). */
  #joinedAs: string | undefined
  #operation: AssignedOperation | undefined
  #places: readonly Place[] = []
  /** The partition counts of topics at the time when this leader assigned them. */
  #sharedOut: ReadonlyMap<string, number> | undefined
  #lookedAtMs = 0
  #ordinal = 0
  #cancelTimer: () => void = () => {}

  constructor(
    parts: ClientParts,
    history: History,
    coordinator: Coordinator,
    options: MemberOptions,
  ) {
    this.#parts = parts
    this.#history = history
    this.#coordinator = coordinator
    this.#options = options
    parts.caller.onMetadata(() => this.#noticeTopics())
    parts.caller.refresh()
    this.#later(0, () => this.#join())
  }

  get identity(): Identity {
    return { generation: this.#generation, memberId: this.#memberId, instance: this.#joinedAs }
  }

  get isIn(): boolean {
    return this.#state === 'in'
  }

  /** Fenced or closed: it never joins again. */
  get isGone(): boolean {
    return this.#state === 'gone'
  }

  /** Gives up its partitions and leaves; a static member only goes silent. */
  leave(done: () => void): void {
    if (this.#state === 'gone') return done()
    const wasIn = this.#state === 'in'
    this.#cancelTimer()
    this.#state = 'gone'
    const out = () => (this.#options.instance === undefined ? this.#leaveGroup(done) : done())
    if (!wasIn) return out()
    this.#tellRevoked()
    this.#options.revoked(false, out)
  }

  /** The partitions assigned to it. */
  get places(): readonly Place[] {
    return this.#places
  }

  /** Stops without leaving the group. */
  close(): void {
    this.#state = 'gone'
    this.#cancelTimer()
  }

  #later(ms: number, due: () => void): void {
    this.#cancelTimer()
    this.#cancelTimer = this.#parts.doors.timer(ms, due)
  }

  #join(): void {
    const { topics, group, instance, sessionMs, rebalanceMs, retryMs, workload } = this.#options
    if (topics.some((topic) => this.#parts.caller.partitionCountOf(topic) === 0)) {
      this.#parts.caller.refresh()
      return this.#later(retryMs, () => this.#join())
    }
    this.#operation ??= this.#history.called<AssignedOperation>({
      f: 'assigned',
      client: this.#parts.client,
      workload,
      ordinal: this.#ordinal++,
      group,
      member: instance ?? this.#memberId,
      generation: -1,
      partitions: [],
    })
    const bodyOf = joinOf(this.#options, this.#memberId, instance)
    const body = (version: number) => {
      this.#joinedAs = version >= 5 ? instance : undefined
      return bodyOf(version)
    }
    const timeoutMs = Math.max(rebalanceMs, sessionMs) + JOIN_GRACE_MS
    this.#coordinator.call(joinGroupApi, body, timeoutMs, (end) => {
      if (this.#state === 'out') this.#joined(end)
    })
  }

  #joined(end: CallEnd<JoinGroupResponse>): void {
    // The coordinator never received it, so it remains the same attempt.
    if ('failure' in end && end.failure === 'unsent')
      return this.#later(this.#options.retryMs, () => this.#join())
    if ('failure' in end) return this.#outAgain(end.failure)
    const { response } = end
    if (response.errorCode === errorCodes.MEMBER_ID_REQUIRED) {
      this.#memberId = response.memberId
      return this.#join()
    }
    if (response.errorCode !== errorCodes.NONE) return this.#refused(response.errorCode)
    this.#memberId = response.memberId
    this.#generation = response.generationId
    const { group, requestMs, rebalanceMs, sessionMs } = this.#options
    const body = syncOf(group, this.identity, this.#share(response))
    // The answer waits for the leader's assignment, or until the leader is removed.
    const timeoutMs = requestMs + Math.max(rebalanceMs, sessionMs)
    this.#coordinator.call(syncGroupApi, body, timeoutMs, (synced) => {
      if (this.#state === 'out') this.#synced(synced)
    })
  }

  /** The leader assigns the partitions; the others send nothing. */
  #share({ leader, memberId, members, skipAssignment }: JoinGroupResponse) {
    this.#sharedOut = undefined
    if (leader !== memberId || skipAssignment) return []
    const { caller } = this.#parts
    this.#sharedOut = new Map(
      this.#options.topics.map((topic) => [topic, caller.partitionCountOf(topic)]),
    )
    return shareOut(members, this.#sharedOut)
  }

  #synced(end: CallEnd<SyncGroupResponse>): void {
    if ('failure' in end) return this.#outAgain(end.failure)
    const { errorCode, assignment } = end.response
    if (errorCode !== errorCodes.NONE) return this.#refused(errorCode)
    this.#places = placesIn(assignment)
    const known = {
      member: this.#options.instance ?? this.#memberId,
      generation: this.#generation,
      partitions: this.#places,
    }
    if (this.#operation !== undefined) this.#history.end(this.#operation, 'ok', known)
    this.#operation = undefined
    this.#state = 'in'
    this.#heartbeatLater()
    this.#options.assigned(this.#places)
  }

  #refused(errorCode: number): void {
    this.#coordinator.heard(errorCode)
    if (LOST.has(errorCode)) this.#forget()
    if (errorCode === errorCodes.FENCED_INSTANCE_ID) this.close()
    this.#outAgain(errorOf(errorCode).name)
  }

  /** Without an answer, the group may or may not count on this member. */
  #outAgain(error: string): void {
    const operation = this.#operation
    this.#operation = undefined
    if (operation !== undefined) this.#history.end(operation, 'info', { error })
    if (this.#state !== 'gone') this.#later(this.#options.retryMs, () => this.#join())
  }

  #forget(): void {
    this.#memberId = ''
    this.#generation = -1
  }

  #heartbeatLater(): void {
    this.#later(this.#options.heartbeatMs, () => this.#heartbeat())
  }

  #heartbeat(): void {
    const { group, requestMs } = this.#options
    const { identity } = this
    const body = heartbeatOf(group, identity)
    this.#coordinator.call(heartbeatApi, body, requestMs, (end) => {
      if (this.#state !== 'in' || this.#generation !== identity.generation) return
      const errorCode = 'response' in end ? end.response.errorCode : errorCodes.NONE
      this.#coordinator.heard(errorCode)
      if (errorCode === errorCodes.REBALANCE_IN_PROGRESS) this.#giveUp(false)
      else if (LOST.has(errorCode)) this.#giveUp(true)
      else if (errorCode === errorCodes.FENCED_INSTANCE_ID) this.#fenced()
      else this.#heartbeatLater()
    })
    this.#lookAgain()
  }

  /** The leader must know the current partitions: it refreshes its metadata from time to time without being asked. */
  #lookAgain(): void {
    const nowMs = this.#parts.doors.clock.now()
    if (this.#sharedOut === undefined || nowMs < this.#lookedAtMs + METADATA_AGE_MS_MAX) return
    this.#lookedAtMs = nowMs
    this.#parts.caller.refresh()
  }

  #giveUp(isLost: boolean): void {
    this.#cancelTimer()
    this.#state = 'givingUp'
    this.#tellRevoked()
    this.#options.revoked(isLost, () => {
      if (this.#state !== 'givingUp') return
      this.#state = 'out'
      if (isLost) this.#forget()
      this.#join()
    })
  }

  /** Another member uses the same instance id now. */
  #fenced(): void {
    this.close()
    this.#tellRevoked()
    this.#options.revoked(true, () => {})
  }

  #tellRevoked(): void {
    const { group, workload, instance } = this.#options
    const revoked = this.#history.called<AssignedOperation>({
      f: 'revoked',
      client: this.#parts.client,
      workload,
      ordinal: this.#ordinal++,
      group,
      member: instance ?? this.#memberId,
      generation: this.#generation,
      partitions: this.#places,
    })
    this.#places = []
    this.#history.end(revoked, 'ok')
  }

  /** The leader triggers a rebalance when its topics have more partitions. */
  #noticeTopics(): void {
    if (this.#state !== 'in' || this.#sharedOut === undefined) return
    const { caller } = this.#parts
    const isStale = [...this.#sharedOut].some(
      ([topic, count]) => caller.partitionCountOf(topic) > count,
    )
    if (isStale) this.#giveUp(false)
  }

  #leaveGroup(done: () => void): void {
    const memberId = this.#memberId
    if (memberId === '') return done()
    const { group, requestMs } = this.#options
    const body = (version: number) => ({
      groupId: group,
      ...(version >= 3 ? { members: [{ memberId, groupInstanceId: null }] } : { memberId }),
    })
    this.#coordinator.call(leaveGroupApi, body, requestMs, () => done())
  }
}
