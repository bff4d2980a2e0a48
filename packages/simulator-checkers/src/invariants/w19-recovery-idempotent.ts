// W19: recovery restores a log, and can be repeated.
import type { Invariant } from './invariant.ts'
import type { LogFacts } from './views.ts'

/** Opening a log after a crash neither loses nor invents records, and doing it twice changes nothing more. */
export const recoveryIdempotent: Invariant = {
  id: 'W19',
  name: 'recovery-idempotent',
  promise: 'recovery restores a log as it was, and repeating it changes nothing',
  watch: (scene, found) => ({
    sampled() {
      for (const view of scene.changedReplicas()) {
        const { broker, topic, partition } = view
        const reopened = scene.reopened(view)
        if (reopened === undefined) continue
        const { alive, once, twice } = reopened
        const first = difference(alive, once)
        const what = first ?? difference(once, twice)
        if (what === undefined) continue
        const when = first === undefined ? 'a second recovery' : 'recovery'
        const sentence = `${when} of ${topic}-${partition} on broker ${broker} changes ${what}`
        found({ sentence, broker, topic, partition })
      }
    },
  }),
}

function difference(one: LogFacts, other: LogFacts): string | undefined {
  for (const name of ['startOffset', 'endOffset', 'latestEpoch', 'producers'] as const)
    if (one[name] !== other[name]) return `${name} from ${one[name]} to ${other[name]}`
  return undefined
}
