// What the facts and the checks are derived from.

import type { Plan } from '@actorlog/chaos/plan'
import type { ApplicationHistory } from '../tap/application-history.ts'
import type { TopicPartition } from '../tap/events.ts'
import type { FinalLogs, StoredRecord } from '../tap/final-logs.ts'
import type { Policy } from './policy.ts'
import type { TotalHop } from './totals.ts'

/** Everything that is known after a run. */
export interface ApplicationEvidence {
  readonly plan: Plan
  readonly history: ApplicationHistory
  /** Those of the other applications of the run. */
  readonly others?: readonly ApplicationHistory[]
  readonly logs: FinalLogs
  /** When the harness stopped waiting for the application. */
  readonly endMs: number
  readonly policy: Policy
  /**
   * The expectations follow from the traffic. What they forbid may be meant, so a violation needs more evidence. Absent
   * until `withInferredExpectations` or `stagesOf` has had to decide that.
   */
  readonly isInferred?: boolean
  /** The topics that other applications write for it, in which a record may be several times. */
  readonly relayed?: readonly string[]
  /** A total can be read only while the run goes on, so its rows of the ledger are entered then. */
  readonly totals?: readonly TotalHop[]
}

/** A record of a log, and its partition. */
export interface Located extends TopicPartition {
  readonly record: StoredRecord
  /** Its id, where the user's store knows it by that, or where other records have its key. */
  readonly label?: string
}

/** Computes a function of the evidence once. */
export function onceForEach<Result>(
  compute: (evidence: ApplicationEvidence) => Result,
): (evidence: ApplicationEvidence) => Result {
  const results = new WeakMap<ApplicationEvidence, Result>()
  return (evidence) => {
    const result = results.get(evidence) ?? compute(evidence)
    results.set(evidence, result)
    return result
  }
}
