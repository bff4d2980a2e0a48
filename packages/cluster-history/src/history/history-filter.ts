// Chooses the events of the history that are about a topic, a group or a client.
import type { HistoryEvent } from '@actorlog/broker'
import { type EventNames, type HistoryFilter, namesMatch } from '@actorlog/console/history-filter'

import type { Fact } from '../facts/fact.ts'

export type { HistoryFilter }

export function matches(event: HistoryEvent, filter: HistoryFilter): boolean {
  return namesMatch(namesOf(event), filter)
}

export function namesOf(event: HistoryEvent): EventNames {
  const { kind, group, client } = event
  const topics =
    event.kind === 'joined' || event.kind === 'assigned'
      ? [...(event.assignment ?? []).map((it) => it.topic), ...event.unassignedTopics]
      : [event.topic ?? [], event.subscription ?? []].flat()
  if ('deadLetterTopic' in event) topics.push(event.deadLetterTopic)
  return { kind, topics, group, client }
}

export function namesOfFact(fact: Fact): EventNames {
  const { kind, topic, group, client, otherClient }: HistoryFilter & Omit<EventNames, 'topics'> =
    fact
  return { kind, topics: topic === undefined ? [] : [topic], group, client, otherClient }
}
