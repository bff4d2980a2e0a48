// The option `retry` of entities and processors, and whether a failed attempt gets another.
import type { Duration } from '@actorlog/client'
import {
  checkInteger,
  checkKeys,
  codeOf,
  invalid,
  isRefusal,
  isThenable,
  millisOf,
  type Thread,
} from '@actorlog/runtime/actors'

/** How a tell or timer whose handler throws is tried again. */
export interface EntityRetryOptions {
  /**
   * The number of attempts in all, so 1 never retries and `Infinity` never gives up. By default, an entity tries for an
   * hour, a workflow's step makes 3 attempts, and a processor never gives up.
   */
  readonly attempts?: number
  /** The first pause, which is doubled up to 30 s. Default 100 ms. */
  readonly backoff?: Duration
  /**
   * Return false for an error that is not retried: its message is a dead letter at once. May be async. A `RefusalError`
   * is never retried.
   */
  // biome-ignore lint/suspicious/noExplicitAny: as in a promise's `catch`, only the caller knows the error's type.
  readonly if?: (error: any) => boolean | PromiseLike<boolean>
}

/** Validated `EntityRetryOptions`. */
export interface Retry {
  /** For a processor, which does not wait for a broken service. Its outage says nothing about a record. */
  readonly outlastsOutages?: boolean
  readonly attempts: number
  /** For an entity without `attempts` of the user's: the attempts go on for at least this long (`retry-limits.ts`). */
  readonly minMs?: number | undefined
  readonly backoffMs: number
  readonly isRetried: (error: unknown) => unknown
}

/** The defaults that entities, processors and steps begin with. */
export const RETRY: Retry = { attempts: 3, backoffMs: 100, isRetried: () => true }

/** An attempt that has failed. `name`, `id` and `handler` are those of an event. */
export interface FailedAttempt {
  readonly name: string
  readonly id: string
  readonly handler: string
  /** With this one. */
  readonly attempts: number
  readonly error: unknown
}

/** Never throws or rejects: an `if` that fails is reported, and nothing is given up for it. */
export function isRetried(
  thread: Pick<Thread, 'report' | 'inTime'>,
  retry: Retry,
  { name, id, handler, attempts, error }: FailedAttempt,
): boolean | Promise<boolean> {
  if (isRefusal(error)) return false
  if (retry.outlastsOutages === true && codeOf(error) === 'ACTOR_SERVICE_BROKEN') return true
  if (attempts >= retry.attempts) return false
  const failed = (cause: unknown): true => {
    thread.report({ type: 'actorFailed', name, id, handler, error: cause, isAsk: false })
    return true
  }
  try {
    const answer = retry.isRetried(error)
    return isThenable(answer) ? thread.inTime('if', answer).then(Boolean, failed) : Boolean(answer)
  } catch (cause) {
    return failed(cause)
  }
}

export function retryOf(given: EntityRetryOptions | undefined, defaults: Retry): Retry {
  if (given === undefined) return defaults
  checkObject(given, ['attempts', 'backoff', 'if'], "'retry'")
  const { attempts = defaults.attempts, backoff = defaults.backoffMs } = given
  const { if: isRetried = defaults.isRetried } = given
  if (attempts !== Number.POSITIVE_INFINITY) checkInteger(attempts, 'attempts', 1)
  if (typeof isRetried !== 'function')
    throw invalid("'if' of 'retry' takes a function, such as (error) => error.status >= 500.")
  const minMs = given.attempts === undefined ? defaults.minMs : undefined
  return { attempts, ...(minMs && { minMs }), backoffMs: millisOf(backoff, 'backoff'), isRetried }
}

export function checkObject(given: object, keys: readonly string[], name: string): void {
  if (typeof given !== 'object' || given === null)
    throw invalid(`${name} takes an object: { ${keys.join(', ')} }.`)
  checkKeys(given, keys, name)
}
