// The only member of its group. Nobody else joins or leaves, so any change to the group is its coordinator's doing.
//
//   joining ──▶ stable, sends heartbeats ──▶ keeps its offset, although the retention time has passed
//          └──▶ stable, silent ────────────▶ is removed when its session expires

import type { CallEnd, ClientParts } from '@actorlog/chaos/clients'
import { Coordinator, type CoordinatorOptions } from '@actorlog/chaos/clients'
import { errorCodes } from '@actorlog/protocol'
import {
  deleteGroupsApi,
  heartbeatApi,
  type JoinGroupResponse,
  joinGroupApi,
  offsetDeleteApi,
  syncGroupApi,
} from '@actorlog/protocol/client'
import { History } from '@actorlog/simulator-checkers/history'
import { GroupOffsets } from './group-offsets.ts'
import {
  type GroupOptions,
  heartbeatOf,
  type Identity,
  joinOf,
  LOST,
  NO_MEMBER,
  syncOf,
} from './member-requests.ts'
import type { Place } from './place.ts'

/** What the member reads, and whether it sends heartbeats. */
export interface LoneOptions extends CoordinatorOptions, GroupOptions {
  /** The partition for which it commits an offset. */
  readonly place: Place
  /** Sends no heartbeats after joining, except a final one to see whether it was removed. */
  readonly isSilent: boolean
}

const RETRY_MS = 500
const BEAT_MS = 2_000
const SESSION_MS = 10_000
/** Brokers refuse this unless `group.min.session.timeout.ms` is lowered. */
const SILENT_SESSION_MS = 2_000
/** Longer than the session: a busy coordinator may expire it late. */
const SILENCE_MS = 5_000
const REBALANCE_MS = 2_000
/** Old versions of OffsetCommit carry a retention time. It must not apply while the group has members. */
const RETENTION_MS = 1
const OFFSET = 7

/** Joins, then either commits and sends heartbeats, or falls silent. */
export class LoneMember {
  readonly #parts: ClientParts
  readonly #coordinator: Coordinator
  readonly #offsets: GroupOffsets
  readonly #options: LoneOptions
  #who: Identity = NO_MEMBER
  #isIn = false
  #inSinceMs = 0
  /** Its offset has been read back since it joined. */
  #hasOffset = false
  #isAsked = false
  #complaint: string | undefined
  #cancelTimer: () => void = () => {}

  constructor(parts: ClientParts, options: LoneOptions) {
    this.#parts = parts
    this.#options = options
    this.#coordinator = new Coordinator(parts, options)
    // Not in the shared history: checkers cannot tell when the member was removed, and its offsets with it.
    const own = new History(() => 0)
    const kept = { ...options, retentionMs: RETENTION_MS }
    this.#offsets = new GroupOffsets(parts, own, this.#coordinator, kept)
    parts.caller.refresh()
    this.#later(0, () => this.#join())
  }

  /** Faults may have destroyed the committed offset. After the last one, it must be committed again. */
  renew(): void {
    this.#hasOffset = false
  }

  /** Checks, once the cluster is quiet, whether the coordinator treated the member correctly. */
  speak(): void {
    this.#cancelTimer()
    const isRipe = this.#options.isSilent
      ? this.#isIn && this.#nowMs - this.#inSinceMs > SILENCE_MS
      : this.#hasOffset
    if (!isRipe) return
    this.#isAsked = true
    if (this.#options.isSilent) this.#checkMembership('sends no heartbeats, but was not removed')
    else this.#look()
  }

  /** What is wrong with the group, or that the check is still running. */
  get complaint(): string | undefined {
    return this.#isAsked
      ? `the only member of ${this.#options.group} is still checking its state`
      : this.#complaint
  }

  close(): void {
    this.#cancelTimer()
    this.#isIn = false
    this.#hasOffset = false
    this.#isAsked = false
    this.#parts.caller.close()
  }

  get #nowMs(): number {
    return this.#parts.doors.clock.now()
  }

  #later(ms: number, due: () => void): void {
    this.#cancelTimer()
    this.#cancelTimer = this.#parts.doors.timer(ms, due)
  }

  #join(): void {
    const { group, place, isSilent, requestMs } = this.#options
    const sessionMs = isSilent ? SILENT_SESSION_MS : SESSION_MS
    const options = { group, topics: [place.topic], sessionMs, rebalanceMs: REBALANCE_MS }
    const body = joinOf(options, this.#who.memberId, undefined)
    const timeoutMs = SESSION_MS + requestMs
    this.#coordinator.call(joinGroupApi, body, timeoutMs, (end) => this.#joined(end))
  }

  #joined(end: CallEnd<JoinGroupResponse>): void {
    const response = 'response' in end ? end.response : undefined
    const { errorCode = errorCodes.NETWORK_EXCEPTION, memberId = '' } = response ?? {}
    const isGivenName = errorCode === errorCodes.MEMBER_ID_REQUIRED
    if (response === undefined || (errorCode !== errorCodes.NONE && !isGivenName))
      return this.#again(errorCode)
    this.#who = { generation: response.generationId, memberId, instance: undefined }
    if (isGivenName) return this.#join()
    const { group, requestMs, isSilent } = this.#options
    const own = [{ memberId, assignment: new Uint8Array(0) }]
    this.#coordinator.call(syncGroupApi, syncOf(group, this.#who, own), requestMs, (synced) => {
      const code = errorOf(synced)
      if (code !== errorCodes.NONE) return this.#again(code)
      this.#isIn = true
      this.#inSinceMs = this.#nowMs
      if (!isSilent) this.#keepPlace()
    })
  }

  #again(errorCode: number): void {
    this.#coordinator.heard(errorCode)
    if (this.#isAsked) return
    this.#who = NO_MEMBER
    this.#isIn = false
    this.#hasOffset = false
    this.#later(RETRY_MS, () => this.#join())
  }

  /** Repeated with each heartbeat until the offset can be read back. */
  #keepPlace(): void {
    const { place } = this.#options
    this.#offsets.commit([{ ...place, offset: OFFSET }], this.#who, () => {
      this.#offsets.read([place], (found) => {
        this.#hasOffset = this.#isIn && found?.[0]?.offset === OFFSET
        if (this.#hasOffset) this.#tryToForget()
        this.#heartbeatLater()
      })
    })
  }

  /** The coordinator must refuse both: the group has a member, which subscribes to the topic. */
  #tryToForget(): void {
    const { group, place, requestMs } = this.#options
    const partitions = [{ partitionIndex: place.partition }]
    const offset = { groupId: group, topics: [{ name: place.topic, partitions }] }
    this.#coordinator.call(
      offsetDeleteApi,
      () => offset,
      requestMs,
      () => {},
    )
    this.#coordinator.call(
      deleteGroupsApi,
      () => ({ groupsNames: [group] }),
      requestMs,
      () => {},
    )
  }

  #heartbeatLater(): void {
    // The final check sends its own heartbeat.
    if (this.#isAsked) return
    this.#later(BEAT_MS, () =>
      this.#heartbeat((errorCode) => {
        if (LOST.has(errorCode) || errorCode === errorCodes.REBALANCE_IN_PROGRESS)
          return this.#again(errorCode)
        if (this.#hasOffset) this.#heartbeatLater()
        else this.#keepPlace()
      }),
    )
  }

  #heartbeat(answered: (errorCode: number) => void): void {
    const { group, requestMs } = this.#options
    this.#coordinator.call(heartbeatApi, heartbeatOf(group, this.#who), requestMs, (end) => {
      const errorCode = errorOf(end)
      this.#coordinator.heard(errorCode)
      answered(errorCode)
    })
  }

  #look(): void {
    this.#offsets.read([this.#options.place], (found) => {
      if (found === undefined) this.#later(RETRY_MS, () => this.#look())
      else if (found[0]?.offset === OFFSET) this.#isAsked = false
      else this.#checkMembership(`is active, but its offset is ${found[0]?.offset}, not ${OFFSET}`)
    })
  }

  /** Complains only if it is still a member: a group without members may lose its offsets. */
  #checkMembership(complaint: string): void {
    this.#heartbeat((errorCode) => {
      const isKnown = errorCode === errorCodes.NONE || LOST.has(errorCode)
      if (!isKnown) return this.#later(RETRY_MS, () => this.#checkMembership(complaint))
      this.#isAsked = false
      if (errorCode !== errorCodes.NONE) return
      this.#complaint = `the only member of ${this.#options.group} ${complaint}`
    })
  }
}

function errorOf(end: CallEnd<{ readonly errorCode: number }>): number {
  return 'response' in end ? end.response.errorCode : errorCodes.NETWORK_EXCEPTION
}
