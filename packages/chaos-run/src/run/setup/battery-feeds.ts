// The feeds of the standard battery, chosen by what the applications have been seen to do.

import { FEED_WORKLOAD } from '@actorlog/chaos/plan'
import type { Scenario, ScenarioWorkload } from '@actorlog/chaos/scenario'
import { isInternalTopic } from '../../facts/internal-topics.ts'
import { needsNoFeed } from '../../roles/declared.ts'
import type { ApplicationHistory } from '../../tap/application-history.ts'

/** One a second, at the default rate. */
const ABORTED_EVERY = 10

/** These feeds, and a default one for each other topic that the application only reads. */
export function batteryFeeds(
  history: ApplicationHistory,
  given: readonly ScenarioWorkload[],
  declared: Pick<Scenario, 'roles'> = {},
): readonly ScenarioWorkload[] {
  const taken = new Set([
    ...given.map(({ params }) => params?.['topic']),
    ...history.sends.all.map(({ topic }) => topic),
  ])
  const read = [...new Set(history.reads.map(({ topic }) => topic))].filter(
    (topic) => !isInternalTopic(topic) && !history.library.owns(topic),
  )
  const inputs = read.filter((topic) => !needsNoFeed(declared, topic))
  const found = (inputs.length > 0 ? inputs : read).filter((topic) => !taken.has(topic))
  return [...given, ...found.map((topic) => ({ kind: FEED_WORKLOAD, params: { topic } }))]
}

/** An application that commits its offsets in transactions wants exactly-once, which rules out aborted input. */
export function withAbortedRecords<Feed extends ScenarioWorkload>(
  { reads }: ApplicationHistory,
  feeds: readonly Feed[],
): readonly Feed[] {
  return feeds.map((feed) => {
    const isExact = reads.some(
      ({ topic, commits }) =>
        topic === feed.params?.['topic'] && commits.some(({ isTransactional }) => isTransactional),
    )
    return isExact
      ? { ...feed, params: { ...feed.params, every: { aborted: ABORTED_EVERY } } }
      : feed
  })
}
