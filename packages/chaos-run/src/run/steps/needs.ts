// What steps need of an application, each with the reason that the report gives if it is lacking.

import { sendsOnlyAtStart } from '../../facts/greetings.ts'
import { mainOutput } from '../../facts/infer.ts'
import type { TopicPartition } from '../../tap/events.ts'
import { requestAims } from '../faults/aim.ts'
import type { Need, Obstacle, Subject } from './step.ts'

/** The partition of its input that faults are aimed at. */
export function inputOf({ history }: Subject): TopicPartition | undefined {
  return history.reads.find(({ fetchedEnd }) => fetchedEnd > 0) ?? history.reads[0]
}

/** The same for its output. */
export function outputOf({ history }: Subject): ReturnType<typeof mainOutput> {
  return sendsOnlyAtStart(history) ? undefined : mainOutput(history)
}

export function isReplicated({ history }: Subject, place: TopicPartition | undefined): boolean {
  return place !== undefined && history.protocol.replicas.get(place.topic) !== 1
}

export function need(isMet: (subject: Subject) => boolean, reason: string): Need {
  return (subject) => (isMet(subject) ? undefined : { reason })
}

/** An application that gets HTTP requests may also read a topic to which nothing comes. */
function whyUnfed(subject: Subject): Obstacle | undefined {
  const [{ counts, http }, input] = [subject.history, inputOf(subject)]
  if (input === undefined || counts.fetched > 0 || !http.accepted[0]) return undefined
  return {
    reason: `no record comes to ${input.topic}`,
    gap: `the consumer of ${input.topic}, which gets no records`,
  }
}

export const reads: Need = (subject) =>
  inputOf(subject) ? whyUnfed(subject) : { reason: 'the application reads no topic' }

export const sends: Need = (subject) => {
  const which = mainOutput(subject.history) ? ' for its input' : ''
  return outputOf(subject) ? undefined : { reason: `the application sends no record${which}` }
}

export const joins: Need = need(
  (it) => it.history.groups.size > 0,
  'the application is in no group',
)

export const commits: Need = (subject) =>
  requestAims(subject.history).includes('commit')
    ? whyUnfed(subject)
    : { reason: 'the application commits no offsets' }

export const transacts: Need = need(
  ({ history }) => history.transactionalIds.size > 0,
  'the application uses no transactions',
)

export const calls: Need = ({ roundTrips, isUnproxied, isCheckedOutside, isInFiles }) => {
  if (roundTrips) return undefined
  if (isUnproxied || isCheckedOutside) return whyUnproxied(isInFiles)
  return { reason: 'the application calls no service' }
}

/** Why the calls to a database are not tried. */
export function whyUnproxied(isFile = false): Obstacle {
  return isFile
    ? {
        reason: 'SQLite is a file, so no proxy can be in front of it',
        gap: 'failures of the database, since SQLite is a file',
      }
    : {
        reason: 'no proxy is in front of the database',
        gap: 'failures of the database, which need --service',
      }
}
