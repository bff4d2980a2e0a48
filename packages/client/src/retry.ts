// When to retry, and the back-off before it: exponential, with jitter, so that clients that lost the same broker do
// not reconnect in step.

import { exponentialBackoffMs, type Random } from '@actorlog/io-interfaces'
import { isInstance } from '@actorlog/io-node/errors'
import type { Deadline } from './deadline.ts'
import { ActorlogError } from './errors.ts'
import type { EventReporter } from './event-reporter.ts'

const firstMs = 10
const longestMs = 1000
/** The total spread: 10 % up or down. */
const jitter = 0.2

/** The pause before retry number `attempt`, counted from 1. */
export function backoffMs(attempt: number, random: Random): number {
  const exponential = exponentialBackoffMs(firstMs, attempt - 1, longestMs)
  return exponential * (1 - jitter / 2 + jitter * random.next())
}

/** Whether the same call may succeed later. */
export function isRetriable(error: unknown): error is ActorlogError {
  return isInstance(error, ActorlogError) && error.retriable
}

/**
 * Repeats `attempt` while it fails with a retriable error and the deadline has not passed; then throws the last error
 * that says more than "timed out".
 */
export async function retrying<T>(
  deadline: Deadline,
  {
    doors,
    events,
  }: { readonly doors: { readonly random: Random }; readonly events: EventReporter },
  attempt: (number: number) => Promise<T>,
): Promise<T> {
  let last: ActorlogError | undefined
  for (let number = 1; ; number += 1) {
    try {
      return await deadline.race(() => attempt(number))
    } catch (error) {
      if (last !== undefined && isTimeOver(error)) throw last
      if (!isRetriable(error) || isTimeOver(error) || deadline.remainingMs === 0) throw error
      last = error
      const { topic, partition, group } = error
      events.retry({ operation: 'request', attempt: number, error, topic, partition, group })
      await deadline.wait(backoffMs(number, doors.random))
      if (deadline.remainingMs === 0) throw error
    }
  }
}

function isTimeOver(error: unknown): boolean {
  return isInstance(error, ActorlogError) && error.code === 'TIMED_OUT'
}
