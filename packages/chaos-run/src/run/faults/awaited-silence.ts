// Keeps faults and input away from an application that seems to have lost an input, until the ledger has decided.

import type { ApplicationRunner } from '../runner/runner.ts'

/**
 * Resolves when no application is recovering. Only silence proves a loss, so the input pauses. A suspicion that
 * outlasts `limitMs` is left to the wait after healing.
 */
export async function awaitSilence(
  { applications, context }: ApplicationRunner,
  limitMs: number,
  signal: AbortSignal,
): Promise<void> {
  const isDecided = (): boolean => !applications.runners.some(({ isRecovering }) => isRecovering)
  if (isDecided() || applications.isNeverSilent) return
  const resume = applications.pauseInput()
  const hasEnded = await context.waits.until(isDecided, limitMs, signal).finally(resume)
  applications.isNeverSilent = !hasEnded
}
