// How long a tell or timer is tried again if its `retry` names no `attempts`. Pure.
//
// The time counts from the first failure, and is that of the attempts and of the pauses between them. What passes
// beyond a pause is left out, so a downtime of the application uses none of it.
import { codeOf } from '@actorlog/runtime/actors'
import type { Retry } from '../../handlers/retry.ts'
import { pauseMsOf } from '../../handlers/retry-pauses.ts'
import type { Failing } from '../store/records.ts'
import type { Mail } from './mail.ts'

/** An attempt that has just failed. Times are by the wall clock. */
interface Failure {
  readonly message: string
  readonly error: unknown
  readonly tookMs: number
  readonly now: number
}

/** The library's codes for what no outage causes, and no waiting cures. */
const MISTAKES: readonly unknown[] = [
  'ACTOR_DEADLOCK',
  'ACTOR_NOT_ENCODABLE',
  'ACTOR_INVALID_ARGUMENT',
  'ACTOR_INVALID_STATE',
  'ACTOR_FATAL_CALL',
]
const CAUSES_MAX = 64

const unstorable = new WeakSet<Error>()

/** Marks an error about what a handler has made. That of a codec may have any code, or none. */
export function unstorableError(error: unknown): unknown {
  if (error instanceof Error) unstorable.add(error)
  return error
}

/** `mail` does not count the attempt yet. */
export function failingAfter(mail: Mail, retry: Retry, failure: Failure): Failing {
  const { message, error, tookMs, now } = failure
  const { failing: before, attempts } = mail
  const mistakes = (before?.mistakes ?? 0) + Number(isMistake(error))
  if (before === undefined) return { message, at: now, forMs: 0, mistakes }
  const pausedMs = Math.min(Math.max(0, now - tookMs - before.at), pauseMsOf(retry, attempts))
  return { message, at: now, forMs: before.forMs + pausedMs + tookMs, mistakes }
}

/** `retry`, without its limit on attempts while the message has time left. */
export function retryFor(retry: Retry, { forMs, mistakes }: Failing): Retry {
  const hasTime = forMs < (retry.minMs ?? 0) && mistakes < retry.attempts
  return hasTime ? { ...retry, attempts: Number.POSITIVE_INFINITY } : retry
}

/** The error of an ask has that of the asked handler as its cause. */
function isMistake(error: unknown, depth = 0): boolean {
  if (MISTAKES.includes(codeOf(error))) return true
  if (!(error instanceof Error) || depth === CAUSES_MAX) return false
  return unstorable.has(error) || isMistake(error.cause, depth + 1)
}
