// The input of a run, and how much of it is left to fetch.

import type { Plan } from '@actorlog/chaos/plan'
import { isStore } from '@actorlog/chaos/plan'
import type { ApplicationHistory } from '../tap/application-history.ts'
import { partitionName } from '../tap/events.ts'
import type { FinalLog, StoredRecord } from '../tap/final-logs.ts'
import type { PartitionReads } from '../tap/reads.ts'
import { httpWorkloadsOf } from './accepted.ts'
import { blockingDuplicates } from './duplicate-events.ts'
import type { ApplicationEvidence } from './evidence.ts'
import { extrasOf, feedsOf } from './feed.ts'

/** An application that reads its own output is this far behind at most, unless it has stopped. */
const OWN_OUTPUT_LAG_MS = 5_000

/** The records of a partition that the application has yet to fetch. */
export interface Backlog {
  readonly log: FinalLog
  readonly reads: PartitionReads | undefined
  readonly records: readonly StoredRecord[]
}

/** The topics that the application is meant to keep reading: fed ones, and those that `expect` names. */
export function inputTopics({ plan }: Pick<ApplicationEvidence, 'plan'>): ReadonlySet<string> {
  const named = (plan.expect ?? []).flatMap((each) => ('to' in each ? (each.from ?? []) : []))
  return new Set([
    ...feedsOf(plan).map(({ topic }) => topic),
    ...named.filter((it) => !isStore(it)),
  ])
}

/** The topics in which `expect` or an `http` workload awaits output. */
export function outputTopics(
  plan: Pick<Plan, 'expect' | 'workloads' | 'requestOutputs'>,
): string[] {
  const requests = httpWorkloadsOf(plan)
  const further = (plan.requestOutputs ?? []).filter(({ workload }) => requests[workload])
  const all = [...(plan.expect ?? []), ...requests, ...further]
  return [...new Set(all.flatMap((each) => ('to' in each ? each.to : [])))]
}

/** The partitions with input that the application has never asked for. */
export function unfetchedPartitions(evidence: ApplicationEvidence): string[] {
  return [...inputTopics(evidence)]
    .flatMap((topic) => evidence.logs.ofTopic(topic))
    .filter((log) => log.records[0] && (evidence.history.readsOf(log)?.position ?? -1) < 0)
    .map(partitionName)
}

/** The same, of an application that was at work on other partitions. */
export function skippedPartitions(evidence: ApplicationEvidence): string[] {
  return evidence.history.counts.fetched > 0 ? unfetchedPartitions(evidence) : []
}

/** The topics that the file lists, and that the application has neither read nor written. */
export function unusedTopics({ plan, history }: ApplicationEvidence): readonly string[] {
  const used = [...history.topics, ...inputTopics({ plan })]
  return plan.topics.map(({ name }) => name).filter((name) => !used.includes(name))
}

/**
 * Whether the application may have looked for its output topic in vain: the list of all topics that it got had only
 * those that it reads. Many clients ask for that list, so it must also have no output, and no other place for any.
 */
export function lacksTopic(evidence: ApplicationEvidence): boolean {
  const { plan, history } = evidence
  const { protocol, sends, topics } = history
  if (!protocol.listsAllTopics || sends.counts.sent > 0 || unusedTopics(evidence)[0]) return false
  if (plan.databases ?? plan.stores ?? plan.totals ?? plan.services) return false
  return [...protocol.replicas.keys()].every((it) => topics.includes(it) || it.startsWith('__'))
}

/** The number of ordinary records in the fed topics. */
export function fedCount({ plan, logs }: Pick<ApplicationEvidence, 'plan' | 'logs'>): number {
  const topics = new Set(feedsOf(plan).map(({ topic }) => topic))
  return [...topics]
    .flatMap((topic) => logs.ofTopic(topic))
    .reduce((sum, log) => sum + log.records.length - extrasOf(plan, log).size, 0)
}

/** What is left to fetch of the input, and of the topics that the application reads in a group. */
export function backlogs(evidence: ApplicationEvidence): readonly Backlog[] {
  if (blockingDuplicates(evidence).length > 0) return []
  const { history, logs } = evidence
  const inputs = inputTopics(evidence)
  const stopMs = history.events.findLast(({ type }) => type === 'stopped')?.atMs
  const written = new Set(history.sends.all.map(({ topic }) => topic))
  return logs.all.flatMap((log) => {
    const reads = history.readsOf(log)
    if (reads === undefined || reads.position < 0) return []
    if (!inputs.has(log.topic) && reads.commits.length === 0) return []
    // An application that reads its own output is always a little behind.
    const recentMs = (stopMs ?? evidence.endMs) - OWN_OUTPUT_LAG_MS
    if (written.has(log.topic) && (reads.fetches.at(-1)?.atMs ?? 0) > recentMs) return []
    const records = log.records.filter(({ offset }) => offset >= reads.next)
    return records.length === 0 ? [] : [{ log, reads, records }]
  })
}

/** The topics whose logs the checks need. */
export function judgedTopics(plan: Plan, history: ApplicationHistory): ReadonlySet<string> {
  return new Set([
    // First, so that the output of work which they show as done is read too.
    ...history.library.workTopics,
    ...history.topics,
    ...inputTopics({ plan }),
    ...outputTopics(plan),
  ])
}
