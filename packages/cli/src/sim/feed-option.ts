// `--feed TOPIC=FILE`: real payloads for a topic, in the standard battery or in a scenario.

import { FEED_WORKLOAD } from '@actorlog/chaos/plan'
import type { Scenario, ScenarioWorkload } from '@actorlog/chaos/scenario'
import { idField } from '@actorlog/chaos-run'
import type { Warn } from '@actorlog/user-io'
import { usageError } from '../command-error.ts'
import { feedValues } from './feed-file.ts'
import { readText } from './scenario-file.ts'

/** One feed for each use of the option. `key` is the template of their keys. */
export function feedsOfOption(
  options: readonly string[],
  warn: Warn,
  key?: string,
): readonly ScenarioWorkload[] {
  if (key !== undefined && options.length === 0)
    throw usageError('--key needs --feed, the topic and its values')
  const topics = new Set<string>()
  return options.map((option) => {
    const [, topic, path] = /^([\w.-]+)=(.+)$/s.exec(option) ?? []
    if (topic === undefined || path === undefined)
      throw usageError(
        `--feed takes TOPIC=FILE, not ${option}`,
        'actorlog chaos run --feed orders=orders.jsonl -- node app.js',
      )
    if (topics.has(topic))
      throw usageError(`--feed names ${topic} twice; put its values into one file`)
    topics.add(topic)
    const values = feedValues(readText(path), path, warn)
    const hasOwnIds = values.some((value) => /\{\{\s*(n|key|uuid)\s*\}\}/.test(value))
    const unique = hasOwnIds ? undefined : idField(topic, values)
    return {
      kind: FEED_WORKLOAD,
      params: { topic, values, ...(unique && { unique }), ...(key !== undefined && { key }) },
    }
  })
}

/** The scenario with these values in the first feed of each topic, or with a further feed. */
export function withFeeds(scenario: Scenario, feeds: readonly ScenarioWorkload[]): Scenario {
  const { workloads: given = [] } = scenario
  if (feeds.length === 0 || !Array.isArray(given)) return scenario
  const workloads: ScenarioWorkload[] = [...given]
  for (const feed of feeds) {
    const at = workloads.findIndex(
      (each) => each?.kind === FEED_WORKLOAD && each.params?.['topic'] === feed.params?.['topic'],
    )
    const { value: _, values: __, ...params } = workloads[at]?.params ?? {}
    if (at < 0) workloads.push(feed)
    else workloads[at] = { ...workloads[at], ...feed, params: { ...feed.params, ...params } }
  }
  return { ...scenario, workloads }
}
