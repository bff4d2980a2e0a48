// Goes on with a step of errors until each request has got each of its errors, however seldom the request is made.

import type { RequestSet } from '@actorlog/chaos/faults/application'
import type { Plan } from '@actorlog/chaos/plan'
import { awaitSilence } from '../faults/awaited-silence.ts'
import { patienceOf, silenceLimitOf } from '../faults/fault-schedule.ts'
import { GRACE_MS } from '../faults/performers/deployment.ts'
import type { ApplicationRunner } from '../runner/runner.ts'

/** So many restarts in a row without a further error show that none is going to come. */
const MISSES_MAX = 3

/** Resolves to the time of the last error, if the application has not resumed in its time after it. */
export async function injectRemainingErrors(
  runner: ApplicationRunner,
  sets: readonly RequestSet[],
  plan: Plan,
  signal: AbortSignal,
): Promise<number | undefined> {
  const { context, faults, instances, recovery, applications } = runner
  const { waits, world } = context
  const [{ errors }, patienceMs] = [faults, patienceOf(plan)]
  const restart = async (): Promise<void> => {
    const [instance] = instances.running
    if (instance === undefined) return
    errors.restarted()
    await instances.replace(instance, 'so that it makes the requests of a start', GRACE_MS)
    await instances.restarted()
    await waits.until(() => instances.isAtWork, patienceMs, signal)
    recovery.disturbed()
  }
  let [misses, sinceMs] = [0, world.nowMs]
  let { count } = errors
  const hasMore = (): boolean => errors.count > count
  while (misses < MISSES_MAX && errors.nextErrorMs(sets) !== undefined) {
    // A restart would cure a consumer that the last error has stopped.
    const stuckMs = await recovery.stuckSince(signal, patienceMs)
    if (stuckMs !== undefined || signal.aborted || waits.isOver) return stuckMs
    if (!(await waits.until(hasMore, errors.nextErrorMs(sets) ?? 0, signal))) {
      // And it would blur the cause of a record that seems lost.
      await awaitSilence(runner, silenceLimitOf(plan), signal)
      if (!signal.aborted && !hasMore()) await applications.inTurn(runner, restart, signal)
      // A process may send or serve long before its consumer has made all requests of a start.
      const stoppedMs = await recovery.stuckSince(signal, patienceMs)
      if (stoppedMs !== undefined) return stoppedMs
      if (!signal.aborted && !hasMore() && instances.isAtWork) errors.excuse(sets, sinceMs)
    }
    if (hasMore()) [misses, sinceMs, count] = [0, world.nowMs, errors.count]
    else misses += 1
  }
  errors.leave(sets)
  return undefined
}
