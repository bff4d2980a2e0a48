// How long a tell or timer is tried again. Pure.
//
// Without `attempts` in its `retry`, the time counts from the first failure, and is that of the attempts and of the
// pauses between them. What passes beyond a pause is left out, so a downtime of the application uses none of it.
//
// A partition's new owner may have the code that mends the failure, and so tries at once. With a number of `attempts`,
// the new owner waits for the rest of the pause, or a few rebalances would use up the attempts.
import type { Retry } from '@actorlog/stateful-engine/handlers'
import { pauseMsOf } from '@actorlog/stateful-engine/handlers'
import { isMistake } from '@actorlog/stateful-engine/messages'
import type { Failing } from '../store/records.ts'
import type { Mail } from './mail.ts'

/** An attempt that has just failed. Times are by the wall clock. */
interface Failure {
  readonly message: string
  readonly error: unknown
  readonly tookMs: number
  readonly now: number
}

/** `mail` does not count the attempt yet. */
export function failingAfter(mail: Mail, retry: Retry, failure: Failure): Failing {
  const { message, error, tookMs, now } = failure
  const { failing: before, attempts } = mail
  const mistakes = (before?.mistakes ?? 0) + Number(isMistake(error))
  if (before === undefined) return { message, at: now, since: now, forMs: 0, mistakes }
  const pausedMs = Math.min(Math.max(0, now - tookMs - before.at), pauseMsOf(retry, attempts))
  const { since = before.at - before.forMs } = before
  return { message, at: now, since, forMs: before.forMs + pausedMs + tookMs, mistakes }
}

/** What is left of the pause that an earlier owner has begun, whose clock may have been ahead. */
export function pauseLeftMs({ failing, attempts }: Mail, retry: Retry, now: number): number {
  const isCounted = retry.minMs === undefined && Number.isFinite(retry.attempts)
  if (failing === undefined || failing.isPauseOver === true || !isCounted) return 0
  return pauseMsOf(retry, attempts) - Math.max(0, now - failing.at)
}

/** `retry`, without its limit on attempts while the message has time left. */
export function retryFor(retry: Retry, { forMs, mistakes }: Failing): Retry {
  const hasTime = forMs < (retry.minMs ?? 0) && mistakes < retry.attempts
  return hasTime ? { ...retry, attempts: Number.POSITIVE_INFINITY } : retry
}
