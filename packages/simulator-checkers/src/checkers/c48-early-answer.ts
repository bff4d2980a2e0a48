// C48: an administrator gets a success only after the quorum has committed the change: anything else would be lost with
// the active controller.
import type { AdminOperation } from '../history/operation.ts'
import type { Checker, Evidence, TopicSpan } from './checker.ts'
import { isCorruption } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'

/** The topic in a request to create or delete it. */
interface Asked {
  readonly topic: string
  readonly topicId?: string
}

/** By the time of the answer, a new topic existed, and a deleted one was gone. */
export const earlyAnswer: Checker = {
  id: 'C48',
  name: 'early-answer',
  promise: 'a topic exists once its creation is acknowledged, and is gone once its deletion is',
  check(evidence: Evidence): readonly Finding[] {
    // A voter that has lost its disk may undo decisions.
    if (evidence.faultSpans.some(isCorruption)) return []
    const asked = evidence.operations.filter((one): one is AdminOperation => one.f === 'admin')
    const made = asked.filter(({ api }) => api === 'CreateTopics')
    const deleted = asked.filter(({ api }) => api === 'DeleteTopics')
    return [
      ...made
        .filter((one) => one.outcome === 'ok' && !wasThere(evidence, one))
        // Both may have been committed at the same time.
        .filter((one) => !deleted.some((other) => isBeside(one, other)))
        .map((one) => finding(one, 'was created, but the controllers had not committed that')),
      ...deleted
        .filter((one) => one.outcome === 'ok' && isThere(evidence, one))
        .map((one) => finding(one, 'was deleted, but the controllers had not committed that')),
    ].slice(0, FINDINGS_MAX)
  },
}

function askedOf({ request }: AdminOperation): Asked {
  return request as unknown as Asked
}

/** It existed at some moment during the request. */
function wasThere({ topicSpans }: Evidence, made: AdminOperation): boolean {
  return topicSpans.some(
    ({ topic, fromUs, untilUs = Number.POSITIVE_INFINITY }) =>
      topic === askedOf(made).topic &&
      fromUs <= (made.endedAtUs as number) &&
      untilUs >= made.calledAtUs,
  )
}

/** It existed before the request, and still when it was answered. */
function isThere({ topicSpans }: Evidence, deletion: AdminOperation): boolean {
  const { topic, topicId } = askedOf(deletion)
  const isMeant = (span: TopicSpan): boolean =>
    span.topic === topic && (topicId === undefined || span.topicId === topicId)
  return topicSpans.some(
    (span) =>
      isMeant(span) &&
      span.fromUs < deletion.calledAtUs &&
      (span.untilUs ?? Number.POSITIVE_INFINITY) > (deletion.endedAtUs as number),
  )
}

function isBeside(made: AdminOperation, deletion: AdminOperation): boolean {
  return (
    askedOf(made).topic === askedOf(deletion).topic &&
    deletion.calledAtUs <= (made.endedAtUs as number) &&
    (deletion.endedAtUs ?? Number.POSITIVE_INFINITY) >= made.calledAtUs
  )
}

function finding(one: AdminOperation, said: string): Finding {
  const { topic } = askedOf(one)
  const sentence = `client ${one.client} was told that topic ${topic} ${said}`
  return { checker: 'C48', sentence, atUs: one.endedAtUs ?? 0, topic, operations: [one.index] }
}
