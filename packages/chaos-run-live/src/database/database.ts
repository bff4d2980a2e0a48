// One database of a run: runs its queries one after another, and connects again after a failure.

import { addressText, type DatabaseAddress } from '@actorlog/chaos-run'
import type { DatabaseDoor, Query } from '@actorlog/chaos-run/stores'
import { messageOf } from '../run-context.ts'
import { openSession } from './open-session.ts'
import type { Session } from './session.ts'

/** A database that is only read. */
export class Database implements DatabaseDoor {
  readonly address: DatabaseAddress
  readonly name: string
  readonly #signal: AbortSignal
  #session: Session | undefined
  #last: Promise<unknown> = Promise.resolve()

  /** It is closed when the signal aborts. */
  constructor(name: string, address: DatabaseAddress, signal: AbortSignal) {
    this.name = name
    this.address = address
    this.#signal = signal
    signal.addEventListener('abort', () => this.#session?.close())
  }

  now(): number {
    return performance.now()
  }

  read<Result>(work: (query: Query) => Promise<Result>): Promise<Result> {
    const result = this.#last.then(async () => {
      if (this.#session?.isOpen) await this.#session.refresh?.()
      else await this.#open()
      return await work(async (sql) => (await this.#open()).query(sql))
    })
    this.#last = result.catch(() => {})
    return result
  }

  async #open(): Promise<Session> {
    this.#signal.throwIfAborted()
    if (this.#session?.isOpen) return this.#session
    const session = await openSession(this.address).catch((error: unknown) => {
      // Node reports the attempts at both addresses of `localhost` as one error without a message.
      const cause = error instanceof AggregateError ? error.errors[0] : error
      throw new Error(`cannot connect to ${addressText(this.address)}: ${messageOf(cause)}`)
    })
    this.#session = session
    if (this.#signal.aborted) session.close()
    this.#signal.throwIfAborted()
    await session.refresh?.()
    return session
  }
}
