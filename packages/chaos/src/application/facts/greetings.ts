// The topics that an application writes only when it starts, as with a status. No fault can wait for such a send.
import type { ApplicationHistory } from '../tap/application-history.ts'

/** Those that it wrote before its first input, and not for any input of the run without faults. */
export function greetingTopics({ events, sends, counts, http }: ApplicationHistory): Set<string> {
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

/** Whether all that it has sent are greetings. */
export function sendsOnlyAtStart(history: ApplicationHistory): boolean {
  const topics = greetingTopics(history)
  return topics.size > 0 && history.sends.all.every(({ topic }) => topics.has(topic))
}
