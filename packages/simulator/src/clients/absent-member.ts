// A member that joins its group, sends heartbeats and does nothing else: it never sends SyncGroup, nor notices a
// rebalance. The group must continue without it after the rebalance timeout.

import type { CallEnd, ClientParts, Coordinator } from '@actorlog/chaos/clients'
import { errorCodes } from '@actorlog/protocol'
import { heartbeatApi, type JoinGroupResponse, joinGroupApi } from '@actorlog/protocol/client'
import type { ClaimOperation, History } from '@actorlog/simulator-checkers/history'
import { endClaim } from './claim-end.ts'
import {
  type GroupOptions,
  heartbeatOf,
  type JoinOptions,
  joinOf,
  LOST,
} from './member-requests.ts'

/** The options of its membership. */
export interface AbsentOptions extends GroupOptions, JoinOptions {
  readonly heartbeatMs: number
}

/** How long it continues after its group should have removed it: a group that does not notice would keep it forever. */
const GOES_ON_MS = 5_000

const NOBODY = { errorCode: errorCodes.NETWORK_EXCEPTION, memberId: '', generationId: -1 }

/** One such member. */
export class AbsentMember {
  readonly #parts: ClientParts
  readonly #history: History
  readonly #coordinator: Coordinator
  readonly #options: AbsentOptions
  #memberId = ''
  #ordinal = 0
  #isOver = false
  #cancelTimer: () => void = () => {}

  constructor(
    parts: ClientParts,
    history: History,
    coordinator: Coordinator,
    options: AbsentOptions,
  ) {
    this.#parts = parts
    this.#history = history
    this.#coordinator = coordinator
    this.#options = options
    parts.caller.refresh()
    this.#join()
  }

  /** Its group has removed it, or it is closed. */
  get isOver(): boolean {
    return this.#isOver
  }

  close(): void {
    if (this.#isOver) return
    this.#isOver = true
    this.#cancelTimer()
    this.#parts.caller.close()
  }

  /** How long its group may wait for it: members with old protocol versions only send a session timeout. */
  get #patienceMs(): number {
    return Math.max(this.#options.rebalanceMs, this.#options.sessionMs)
  }

  #join(claim = this.#claiming('JoinGroup', -1)): void {
    const body = joinOf(this.#options, this.#memberId, undefined)
    const waitMs = this.#patienceMs + this.#options.requestMs
    this.#coordinator.call(joinGroupApi, body, waitMs, (end) => this.#joined(claim, end))
  }

  #joined(claim: ClaimOperation, end: CallEnd<JoinGroupResponse>): void {
    const { errorCode, memberId, generationId } = 'response' in end ? end.response : NOBODY
    if (errorCode === errorCodes.MEMBER_ID_REQUIRED && !this.#isOver) {
      this.#memberId = memberId
      return this.#join(claim)
    }
    const isIn = this.#ended(claim, end)
    if (this.#isOver) return
    if (LOST.has(errorCode)) this.#memberId = ''
    if (!isIn) return this.#later(this.#options.heartbeatMs, () => this.#join())
    this.#memberId = memberId
    this.#heartbeatLater(generationId, this.#patienceMs + GOES_ON_MS)
  }

  #heartbeatLater(generation: number, leftMs: number): void {
    const { group, heartbeatMs, requestMs } = this.#options
    if (leftMs <= 0) return this.close()
    this.#later(heartbeatMs, () => {
      const who = { generation, memberId: this.#memberId, instance: undefined }
      const claim = this.#claiming('Heartbeat', generation)
      this.#coordinator.call(heartbeatApi, heartbeatOf(group, who), requestMs, (end) => {
        this.#ended(claim, end)
        if (this.#isOver) return
        const errorCode = 'response' in end ? end.response.errorCode : errorCodes.NONE
        if (LOST.has(errorCode)) this.close()
        else this.#heartbeatLater(generation, leftMs - heartbeatMs)
      })
    })
  }

  #later(ms: number, due: () => void): void {
    this.#cancelTimer = this.#parts.doors.timer(ms, due)
  }

  #claiming(api: ClaimOperation['api'], generation: number): ClaimOperation {
    const { workload, group } = this.#options
    return this.#history.called<ClaimOperation>({
      f: 'claim',
      client: this.#parts.client,
      workload,
      ordinal: this.#ordinal++,
      api,
      group,
      member: this.#memberId,
      generation,
      ...(api === 'JoinGroup' ? { patienceMs: this.#patienceMs } : {}),
    })
  }

  /** True when the request was accepted. */
  #ended(
    claim: ClaimOperation,
    end: CallEnd<{ readonly errorCode: number; readonly generationId?: number }>,
  ): boolean {
    if (claim.outcome !== 'open') return false
    return endClaim({ history: this.#history, coordinator: this.#coordinator }, claim, end)
  }
}
