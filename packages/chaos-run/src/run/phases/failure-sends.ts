// Finds the topics to which a failed call has made an application send. No other step reaches the code of those sends.

import { disturbancesOf, failsCalls, firstFaultMs } from '../../facts/exposure.ts'
import { isInternalTopic } from '../../facts/internal-topics.ts'
import type { ApplicationHistory } from '../../tap/application-history.ts'

/**
 * The topics for the first failure since a time. Their roles are still open, and only decide what a loss there
 * means.
 */
export function topicsAfterFailure(
  history: ApplicationHistory,
  sinceMs: number,
  isLasting = false,
): string[] {
  const failure = disturbancesOf(history).find((it) => it.fromMs >= sinceMs && failsCalls(it))
  if (failure === undefined) return []
  const faultMs = firstFaultMs(history)
  const usual = new Set(
    history.sends.all.flatMap(({ topic, atMs }) => (atMs < faultMs ? topic : [])),
  )
  // Other input is paused only in a long outage. At any other time, a usual topic may just get its usual output.
  const pausedUntilMs = isLasting ? failure.toMs : 0
  const sends = history.sends.all.filter(
    ({ topic, atMs }) => atMs >= failure.fromMs && (atMs < pausedUntilMs || !usual.has(topic)),
  )
  return [...new Set(sends.map(({ topic }) => topic))].filter((topic) => !isInternalTopic(topic))
}
