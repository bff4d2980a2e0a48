// One topic among all that have had its name, as its clients see it (KIP-516): they use its id, so that they never
// mistake a later topic for it. It has a unique name in the history, so that checkers do not either.

import type { CallEnd, Caller, CallOptions, ClusterAnswer } from '@actorlog/chaos/clients'
import type { Removal } from '@actorlog/chaos/world'
import type { Api } from '@actorlog/protocol'

/** The identity of a topic. */
export interface TopicIdentity {
  /** Its name in the cluster, which other topics have had and will have. */
  readonly topic: string
  readonly topicId: string
  /** Its unique name in the history. */
  readonly name: string
}

/** The calls of a client that knows a single topic, by id. */
export class TopicLife implements Caller {
  readonly #caller: Caller
  readonly #its: TopicIdentity

  constructor(caller: Caller, its: TopicIdentity) {
    this.#caller = caller
    this.#its = its
  }

  /** Always uses the newest version, regardless of negotiation: older ones identify topics by name. */
  call<Q, QI, R, RI>(
    broker: number,
    api: Api<Q, QI, R, RI>,
    body: (version: number) => QI,
    options: CallOptions,
    ended: (end: CallEnd<R>) => void,
  ): void {
    this.#caller.call(broker, api, body, { ...options, apiVersion: api.latestStable }, ended)
  }

  anyBroker(): number {
    return this.#caller.anyBroker()
  }

  leaderOf(_topic: string, partition: number): number {
    return this.#isThere ? this.#caller.leaderOf(this.#its.topic, partition) : -1
  }

  leaderEpochOf(_topic: string, partition: number): number {
    return this.#isThere ? this.#caller.leaderEpochOf(this.#its.topic, partition) : -1
  }

  partitionCountOf(): number {
    return this.#isThere ? this.#caller.partitionCountOf(this.#its.topic) : 0
  }

  topicIdOf(): string {
    return this.#its.topicId
  }

  refresh(): void {
    this.#caller.refresh()
  }

  onMetadata(listener: (answer: ClusterAnswer) => void): Removal {
    return this.#caller.onMetadata(listener)
  }

  close(): void {
    this.#caller.close()
  }

  get #isThere(): boolean {
    return this.#caller.topicIdOf(this.#its.topic) === this.#its.topicId
  }
}
