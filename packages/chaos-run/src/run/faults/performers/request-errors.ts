// The fault `request-errors`: begins and ends a sweep of `RequestErrors`.
import type { Performer } from './performer.ts'

/** Without `for` it goes on beside the later faults, since some requests are made only after those. */
export const requestErrors: Performer = {
  hitsAll: () => true,
  async perform({ faults: { errors, closed }, context, policy }, { params, forMs }, fired) {
    if (closed.aborted) return true
    const { isDone, end } = errors.begin(params, fired, policy.hasTrials)
    if (forMs === undefined) closed.addEventListener('abort', end)
    else await context.waits.until(isDone, forMs, closed).finally(end)
    return true
  },
}
