// The time after healing: when the liveness promises begin to hold, and the operations since then.
import type { Operation } from '../history/operation.ts'
import type { Evidence } from './checker.ts'

/** Operations that clients started once everything worked, and that the end of the run did not cut short. */
export function askedWhenWell(evidence: Evidence): readonly Operation[] {
  return evidence.operations.filter(
    (one) => one.calledAtUs >= evidence.wellAtUs && one.f !== 'fault' && !isCut(evidence, one),
  )
}

/** True when the client disconnected before the operation could be answered. */
export function isCut({ closedAtUs }: Evidence, one: Operation): boolean {
  return (one.endedAtUs ?? closedAtUs) >= closedAtUs
}
