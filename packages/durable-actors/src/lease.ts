// Keeps a replaced instance from answering with an old state. A write shows by itself whether its instance still owns
// the journal. An answer without a write needs a confirmation that began less than LEASE_MS before it, and a successor
// lets that time pass before its first write. So no answer lacks a change that the successor has committed.
import { type Client, identityOf, type Producer } from '@actorlog/client'
import { TRANSACTION_TIMEOUT_MS } from '@actorlog/stateful-engine/cluster'

/** Longer would save requests, and delay the first write after a take-over. */
const LEASE_MS = 50

/** What a lease uses of an opened journal. */
export interface LeaseParts {
  readonly client: Client
  readonly producer: Producer
  readonly transactionalId: string
  readonly transactionTimeoutMs: number | undefined
  /** By the monotonic clock: just before and just after the earlier instances were fenced. */
  readonly fencing: { readonly beganAt: number; readonly endedAt: number }
  /** Whether another system has run the actor, and so may still run it. */
  readonly hadOtherOwner: boolean
  /** Reads the claims, which costs a write and a fetch. */
  isOwner(): Promise<boolean>
}

/** One for each recovery. */
export class Lease {
  readonly #parts: LeaseParts
  #until: number

  constructor(parts: LeaseParts) {
    this.#parts = parts
    this.#until = parts.fencing.beganAt + LEASE_MS
  }

  get isValid(): boolean {
    return this.#now() < this.#until
  }

  /** A request that began at this time has shown that the instance was the owner. */
  extend(beganAt: number): void {
    this.#until = Math.max(this.#until, beganAt + LEASE_MS)
  }

  /** Before a write. Undefined once the lease of each earlier owner has ended. */
  earlierOwners(): Promise<void> | undefined {
    const { client, fencing, hadOtherOwner } = this.#parts
    const leftMs = hadOtherOwner ? fencing.endedAt + LEASE_MS - this.#now() : 0
    if (leftMs <= 0) return undefined
    return new Promise((resolve) => client.doors.timer(Math.ceil(leftMs), resolve))
  }

  /** Resolves with false if a newer instance has started. Call it between transactions. */
  async renew(): Promise<boolean> {
    const beganAt = this.#now()
    const isOwner = (await this.#hasLatestEpoch()) || (await this.#parts.isOwner())
    if (isOwner) this.extend(beganAt)
    return isOwner
  }

  /** False proves nothing: the id may have expired, or the brokers may be too old to describe it. */
  async #hasLatestEpoch(): Promise<boolean> {
    const { client, producer, transactionalId, transactionTimeoutMs } = this.#parts
    const timeout = transactionTimeoutMs ?? TRANSACTION_TIMEOUT_MS
    const [latest] = await client.admin
      .describeTransactions([transactionalId], { timeout })
      .catch(() => [])
    const { producerId, producerEpoch } = identityOf(producer)
    return latest?.producerId === BigInt(producerId) && latest.producerEpoch === producerEpoch
  }

  #now(): number {
    return this.#parts.client.doors.clock.now()
  }
}
