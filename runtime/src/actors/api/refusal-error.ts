// The error by which a handler refuses a message without failing.
import { hasField } from '@actorlog/io-node/errors'
import type { ActorErrorCode } from '../../errors.ts'

/** An own field, since a class does not survive the way to another thread, a topic, or a second bundle. */
export const REFUSAL_MARK = 'isActorRefusal'

/**
 * Throw it in a handler to refuse the message. An asker receives this error, and a tell becomes a dead letter. The
 * actor keeps its state, and nothing is retried. The `name` and the fields of a subclass reach the asker too.
 *
 * @example
 * ```ts
 * const account = actor('account', {
 *   state: () => ({ balance: 0 }),
 *   on: {
 *     debit(state, amount: number) {
 *       if (amount > state.balance) throw new RefusalError('no funds')
 *       state.balance -= amount
 *     },
 *   },
 * })
 * ```
 */
export class RefusalError extends Error {
  /** `'RefusalError'`, unless a subclass gives another. */
  override name = 'RefusalError'
  /** `'ACTOR_REFUSED'`, unless a subclass gives another. */
  code: string = 'ACTOR_REFUSED' satisfies ActorErrorCode

  constructor(message?: string, options?: ErrorOptions) {
    super(message, options)
    Object.defineProperty(this, REFUSAL_MARK, { value: true, configurable: true })
  }
}

/** Whether an error is a `RefusalError`, or the copy of one. */
export function isRefusal(error: unknown): error is RefusalError {
  return hasField(error, REFUSAL_MARK)
}
