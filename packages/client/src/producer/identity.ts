// The identity of an idempotent producer: an id that the cluster assigns, and an epoch that the producer itself bumps
// when its sequence numbers must restart.

import { initProducerIdApi } from '@actorlog/protocol/client'
import type { ActorlogError } from '../errors.ts'
import { backoffMs, isRetriable } from '../retry.ts'
import type { Cluster } from '../wire/cluster.ts'
import { refused } from '../wire/refused.ts'
import type { ProducerIdentity } from './outgoing-batch.ts'

/** The highest epoch of an id; after it the producer needs a new id. */
const epochMax = 32_767
const unknown: ProducerIdentity = { producerId: -1, producerEpoch: -1 }

/** The identity of one producer. */
export class Identity {
  readonly #cluster: Cluster
  readonly #known: () => void
  #current: ProducerIdentity = unknown
  #isAsking = false
  #cancelRetry: (() => void) | undefined

  /** `known` is called whenever an id has been assigned. */
  constructor(cluster: Cluster, known: () => void) {
    this.#cluster = cluster
    this.#known = known
  }

  get isKnown(): boolean {
    return this.#current !== unknown
  }

  get current(): ProducerIdentity {
    return this.#current
  }

  /**
   * Bumps the epoch, so that sequences may restart at 0. When the epochs are used up, `current` is unknown until a new
   * id is assigned.
   */
  bump(): void {
    const { producerId, producerEpoch } = this.#current
    this.#current =
      producerEpoch < epochMax ? { producerId, producerEpoch: producerEpoch + 1 } : unknown
  }

  /** Requests an id until one is assigned; calls `failed` for an error that is not transient. */
  ask(failed: (error: ActorlogError) => void, attempt = 1): void {
    if (this.#isAsking) return
    this.#isAsking = true
    this.#request().then(
      (identity) => {
        this.#isAsking = false
        this.#current = identity
        this.#known()
      },
      (error: ActorlogError) => {
        if (this.#cluster.isClosed || !isRetriable(error)) {
          this.#isAsking = false
          failed(error)
          return
        }
        this.#cluster.refreshSoon()
        this.#cluster.events.retry({ operation: 'produce', attempt, error })
        const { random } = this.#cluster.doors
        this.#cancelRetry = this.#cluster.doors.timer(backoffMs(attempt, random), () => {
          this.#isAsking = false
          this.ask(failed, attempt + 1)
        })
      },
    )
  }

  close(): void {
    this.#cancelRetry?.()
  }

  async #request(): Promise<ProducerIdentity> {
    const answer = await this.#cluster.anyLink().call(initProducerIdApi, () => ({
      transactionalId: null,
      // Irrelevant without a transactional id, but brokers require a positive number.
      transactionTimeoutMs: 60_000,
    }))
    if (answer.errorCode !== 0) throw refused(answer.errorCode, {})
    return { producerId: answer.producerId, producerEpoch: answer.producerEpoch }
  }
}
