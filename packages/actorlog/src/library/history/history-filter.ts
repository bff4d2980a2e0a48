// Chooses the events of the history that are about a topic, a group or a client.
import type { HistoryEvent } from '@actorlog/broker'

/** An event must match every name that is given. */
export interface HistoryFilter {
  readonly topic?: string | undefined
  readonly group?: string | undefined
  readonly client?: string | undefined
}

/** Faults and gaps match every filter, since they may explain any other event. */
export function matches(event: HistoryEvent, { topic, group, client }: HistoryFilter): boolean {
  if (event.kind === 'fault' || event.kind === 'gap') return true
  const topics =
    event.kind === 'joined' || event.kind === 'assigned'
      ? [...(event.assignment ?? []).map((it) => it.topic), ...event.unassignedTopics]
      : [event.topic, ...(event.subscription ?? [])]
  return (
    (topic === undefined || topics.includes(topic)) &&
    (group === undefined || event.group === group) &&
    (client === undefined || event.client === client)
  )
}
