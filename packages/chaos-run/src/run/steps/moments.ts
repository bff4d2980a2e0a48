// The parts from which steps make their moments.

import type { RequestSet } from '@actorlog/chaos/faults/application'
import type { Aim } from '@actorlog/chaos/plan'
import type { FaultWords, ScenarioFault } from '@actorlog/chaos/scenario'
import { KINDS_MAX } from '../../facts/record-kinds.ts'
import type { TopicPartition } from '../../tap/events.ts'
import { aimClause } from '../faults/aim.ts'
import { CALLS_MAX } from '../inputs/single-inputs.ts'
import type { Moment, Subject } from './step.ts'

/** What a crash shows does not depend on how long it lasts. The last request of the process takes this time. */
export const DOWN_MS = 250

export function moment(name: string, seconds: number, ...faults: readonly ScenarioFault[]): Moment {
  return { name, seconds, faults }
}

/** A fault that hits only this application. Any other is a trial of all applications at once. */
export function own(
  { name }: Subject,
  kind: string,
  params: FaultWords['params'] = {},
): ScenarioFault {
  return { kind, params: { ...params, ...(name !== undefined && { application: name }) } }
}

export function crash(subject: Subject, after: Aim, name = `a crash ${aimClause(after)}`): Moment {
  return moment(name, 1, { ...own(subject, 'crash-client', { downMs: DOWN_MS }), after })
}

/** A timer of commits may be slower than the run without faults. By the end of the battery it has shown itself. */
export function crashAtCommit(subject: Subject, after: Aim): Moment {
  const { events, counts } = subject.history
  const isUnseen = counts.commits === 0 && events.some(({ type }) => type === 'baseline')
  return { ...crash(subject, after), place: isUnseen ? 'last' : undefined }
}

export function errors(requests: RequestSet): ScenarioFault {
  return { kind: 'request-errors', params: { requests } }
}

export function leaderOf({ topic, partition }: TopicPartition): Pick<FaultWords, 'target'> {
  return { target: { leaderOf: [topic, partition] } }
}

/** Each kind of record for which the application makes calls, with their count. `of` ends the name of a trial. */
export function callingKinds({
  kinds = [],
  roundTrips,
}: Subject): { kind: number; count: number; of: string }[] {
  const counted = kinds[0] ? kinds.slice(0, KINDS_MAX) : [{ name: undefined, roundTrips }]
  return counted.flatMap(({ name, roundTrips: count }, kind) =>
    count ? { kind, count, of: name === undefined ? '' : ` (${name})` } : [],
  )
}

/** A moment for each call for one input of each kind. `call` is `call 3 of 7`, and `skip` calls come before it. */
export function atEachCall(
  subject: Subject,
  make: (call: string, skip: number) => Moment,
): Moment[] {
  return callingKinds(subject).flatMap(({ kind, count, of }) =>
    Array.from({ length: Math.min(count, CALLS_MAX) }, (_, skip) => ({
      ...make(`call ${skip + 1} of ${count}${of}`, skip),
      input: { kind, call: skip },
    })),
  )
}
