// Requests for a generation that a client has already given up, as from a thread that was paused, or a queue. The
// coordinator must refuse them all once a later generation is complete.

import type { ClientParts, Coordinator } from '@actorlog/chaos/clients'
import type { Api } from '@actorlog/protocol'
import { heartbeatApi, syncGroupApi } from '@actorlog/protocol/client'
import type { ClaimOperation, History } from '@actorlog/simulator-checkers/history'
import { endClaim } from './claim-end.ts'
import { type GroupOptions, heartbeatOf, type Identity, syncOf } from './member-requests.ts'

/** The late claims of one client. */
export class LateClaims {
  readonly #parts: ClientParts
  readonly #history: History
  readonly #coordinator: Coordinator
  readonly #options: GroupOptions
  #ordinal = 0

  constructor(
    parts: ClientParts,
    history: History,
    coordinator: Coordinator,
    options: GroupOptions,
  ) {
    this.#parts = parts
    this.#history = history
    this.#coordinator = coordinator
    this.#options = options
  }

  /** Sends every kind of request that `who` could have sent as a member. */
  make(who: Identity): void {
    const { group } = this.#options
    this.#claim('Heartbeat', who, heartbeatApi, heartbeatOf(group, who))
    this.#claim('SyncGroup', who, syncGroupApi, syncOf(group, who))
  }

  #claim<Q, QI, R extends { readonly errorCode: number }, RI>(
    name: ClaimOperation['api'],
    { instance, memberId, generation }: Identity,
    api: Api<Q, QI, R, RI>,
    body: (version: number) => QI,
  ): void {
    const { workload, group, requestMs } = this.#options
    const claim = this.#history.called<ClaimOperation>({
      f: 'claim',
      client: this.#parts.client,
      workload,
      ordinal: this.#ordinal++,
      api: name,
      group,
      member: instance ?? memberId,
      generation,
    })
    const [history, coordinator] = [this.#history, this.#coordinator]
    coordinator.call(api, body, requestMs, (end) => {
      endClaim({ history, coordinator }, claim, end)
    })
  }
}
