// Describes a shutdown in which brokers could not close their logs.

import type { ShutdownFailure } from '@actorlog/broker'

/** One sentence, with each broker's reason. */
export function shutdownFailuresText(failures: readonly ShutdownFailure[]): string {
  const reasons = failures.map(({ broker, reason }) => `broker ${broker}: ${reason}`)
  return `the shutdown was not clean, so the newest records may not be on disk (${reasons.join('; ')})`
}
