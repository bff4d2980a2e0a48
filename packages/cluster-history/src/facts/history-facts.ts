// The facts that repeat a line of the history, because that line is easy to miss, or may be long gone.
import type { Activity } from '@actorlog/broker'
import { type Found, groupBy } from './fact.ts'

/** Missing events cannot make these false. */
export function repeatFacts({ repeats }: Activity): Found[] {
  return [...groupBy(repeats, (it) => [it.topicId, it.group, String(it.isRefetch)]).values()].map(
    (same) => {
      const {
        topicId: _,
        lastAt: at,
        isRefetch,
        ...last
      } = same.reduce((a, b) => (b.lastAt > a.lastAt ? b : a))
      const partitions = same.map((it) => it.partition).sort((a, b) => a - b)
      return {
        fact: { kind: isRefetch ? 'refetched-records' : 'repeated-records', ...last, partitions },
        at,
      }
    },
  )
}

export function archivingFacts({ archivings }: Activity): Found[] {
  return archivings.map(({ topicId: _, lastAt: at, ...archiving }) => ({
    fact: { kind: 'archived-records', ...archiving },
    at,
  }))
}

export function timingFacts({ earlyRemovals }: Activity): Found[] {
  return earlyRemovals.map(({ at, ...removal }) => ({
    fact: { kind: 'removed-by-timing', ...removal },
    at,
  }))
}

export function autoCreationFacts({ autoCreations, readings, members }: Activity): Found[] {
  const read = new Set(readings.map(({ topicId }) => topicId))
  // Other facts say why a member has not read its topic.
  const subscribed = new Set(members.flatMap(({ subscription = [] }) => subscription))
  return autoCreations.flatMap(({ topicId, at, ...creation }): Found[] =>
    read.has(topicId) || (subscribed.has(creation.topic) && !creation.isAgain)
      ? []
      : [{ fact: { kind: 'auto-created-topic', ...creation }, at }],
  )
}
