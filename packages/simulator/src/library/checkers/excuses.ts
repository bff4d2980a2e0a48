// Reasons for a checker of the library to be silent.
import type { FaultSpan } from '@actorlog/simulator-checkers/checkers'
import type { Notice } from '../library-workload.ts'

/** Faults that execute a copy of a request, whose answer the client never gets. */
const REPEATING = ['K05', 'N07', 'N22']

/** The excuse, if a fault may have repeated a request of a call. */
export function repeatedRequest(
  faultSpans: readonly FaultSpan[],
  { calledAtUs, endedAtUs }: { readonly calledAtUs: number; readonly endedAtUs?: number },
): string | undefined {
  const isRepeated = faultSpans.some(
    ({ kind, fromUs, untilUs = Number.POSITIVE_INFINITY }) =>
      REPEATING.includes(kind) && fromUs <= (endedAtUs ?? untilUs) && calledAtUs <= untilUs,
  )
  return isRepeated ? 'a request that a fault repeated' : undefined
}

/** Whether an event has told the program that it will not get this record. */
export function isToldSkipped(
  notices: readonly Notice[],
  { topic, partition }: { readonly topic: string; readonly partition: number },
  offset: number,
): boolean {
  return notices.some(
    ({ event }) =>
      (event.type === 'recordsSkipped' || event.type === 'offsetReset') &&
      event.topic === topic &&
      event.partition === partition &&
      event.from <= offset &&
      offset < event.to,
  )
}
