// The successive identities of an idempotent producer: each ends when a batch of it was lost or is in doubt. The next
// one has the same id and a higher epoch, as in Kafka's producers (KIP-360); sometimes it gets a new id, as in older
// ones.

import type { ClientParts } from '@actorlog/chaos/clients'
import { errorCodes } from '@actorlog/protocol'
import { initProducerIdApi } from '@actorlog/protocol/client'

/** One identity. */
export interface Session {
  readonly name: string
  readonly producerId: number
  readonly producerEpoch: number
}

/** Epochs per id, so that partitions see both new ids and new epochs of a producer. */
const EPOCHS_MAX = 4

/** Requests identities. */
export class Sessions {
  readonly #parts: ClientParts
  readonly #requestMs: number
  readonly #retryMs: number
  readonly #began: () => void
  #session: Session | undefined
  /** The previous one. */
  #last: Session | undefined
  #number = 0
  #isAsking = false
  #isClosed = false

  constructor(parts: ClientParts, requestMs: number, retryMs: number, began: () => void) {
    this.#parts = parts
    this.#requestMs = requestMs
    this.#retryMs = retryMs
    this.#began = began
  }

  /** The name of the current session, or else of the next one. */
  get name(): string {
    return this.#session?.name ?? this.#nextName
  }

  /** True while there is no session, and none was requested. */
  get isWanted(): boolean {
    return this.#session === undefined && !this.#isAsking
  }

  /** The session for new batches; undefined while there is none. */
  current(): Session | undefined {
    return this.#session
  }

  /** No more batches are numbered in this session. */
  retire(): void {
    this.#session = undefined
  }

  begin(): void {
    if (this.#isAsking || this.#isClosed) return
    this.#isAsking = true
    const { caller, doors } = this.#parts
    const { producerId, producerEpoch = EPOCHS_MAX } = this.#last ?? {}
    if (producerId !== undefined && producerEpoch + 1 < EPOCHS_MAX) {
      // Deferred: the caller is still processing the session's batches.
      doors.timer(0, () => this.#take(producerId, producerEpoch + 1))
      return
    }
    const body = () => ({ transactionalId: null, transactionTimeoutMs: 60_000 })
    const options = { timeoutMs: this.#requestMs }
    caller.call(caller.anyBroker(), initProducerIdApi, body, options, (end) => {
      if (this.#isClosed) return
      if ('response' in end && end.response.errorCode === errorCodes.NONE) {
        this.#take(end.response.producerId, end.response.producerEpoch)
      } else {
        doors.timer(this.#retryMs, () => {
          this.#isAsking = false
          this.begin()
        })
      }
    })
  }

  #take(producerId: number, producerEpoch: number): void {
    this.#isAsking = false
    if (this.#isClosed) return
    this.#session = { name: this.#nextName, producerId, producerEpoch }
    this.#last = this.#session
    this.#number++
    this.#began()
  }

  close(): void {
    this.#isClosed = true
  }

  get #nextName(): string {
    return `client-${this.#parts.client}/${this.#number + 1}`
  }
}
