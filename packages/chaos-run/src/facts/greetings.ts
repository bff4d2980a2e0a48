// The topics that an application writes only when it starts, as with a status. No fault can wait for such a send.
import type { ApplicationHistory } from '../tap/application-history.ts'
import type { Send } from '../tap/sends.ts'

/** Those that it wrote before its first input, and not for any input of the run without faults. */
function greetingTopics({ events, sends, counts, http }: ApplicationHistory): Set<string> {
  const [beginMs = 0, endMs = Infinity] = ['baseline', 'step'].map(
    (type) => events.find((each) => each.type === type)?.atMs,
  )
  const topics = new Set<string>()
  if (counts.fetched + http.accepted.length === 0) return topics
  for (const { topic, atMs } of sends.all) {
    if (atMs >= endMs) break
    if (atMs < beginMs) topics.add(topic)
    else topics.delete(topic)
  }
  return topics
}

/** Those greetings to which no process has sent more records in the whole run than a start had before the faults. */
export function startOnlyTopics(history: ApplicationHistory): Set<string> {
  const faultsMs = history.events.find(({ type }) => type === 'step')?.atMs ?? Infinity
  const hasOnlyGreetings = (topic: string): boolean => {
    const sends = history.sends.all.filter((each) => each.topic === topic)
    return mostOfOneProcess(sends) <= mostOfOneProcess(sends.filter(({ atMs }) => atMs < faultsMs))
  }
  return new Set([...greetingTopics(history)].filter(hasOnlyGreetings))
}

/** A record that is retried counts once. */
function mostOfOneProcess(sends: readonly Send[]): number {
  const digests = new Map<number, Set<number>>()
  for (const { instance, records } of sends)
    for (const { digest } of records)
      digests.set(instance, (digests.get(instance) ?? new Set<number>()).add(digest))
  return Math.max(0, ...[...digests.values()].map(({ size }) => size))
}

/** Whether all that it has sent are greetings. */
export function sendsOnlyAtStart(history: ApplicationHistory): boolean {
  const topics = greetingTopics(history)
  return topics.size > 0 && history.sends.all.every(({ topic }) => topics.has(topic))
}
