// Losses that the requests prove, so that a run can end at once.

import type { Match } from '../../facts/compare.ts'
import type { ApplicationEvidence, Located } from '../../facts/evidence.ts'
import { lostRecords } from '../../facts/lost.ts'
import { isGivenUp } from '../../facts/progress.ts'
import { partitionName } from '../../tap/events.ts'
import { recordAt } from '../../tap/final-logs.ts'

/** Instances and connections may overtake each other, but not by this much. */
const OVERTAKING_MS = 6_000

/** Whether an input lies behind a consumer that started at the latest offset, and has committed since. */
export function isSkippedAtStart(evidence: ApplicationEvidence, { inputs }: Match): boolean {
  const isSkipped = (input: Located): boolean => {
    const [reads, { offset }] = [evidence.history.readsOf(input), input.record]
    return (
      reads?.latestStarts.some((start) => start.instance > 1 && start.offset > offset) === true &&
      !reads.wasFetched(offset) &&
      isGivenUp(evidence, reads, offset)
    )
  }
  return inputs.length > 0 && inputs.every(isSkipped)
}

/** Whether the log has gone on without a record that was acknowledged. Before healing, the logs may merely lag. */
export function hasCertainlyLost(evidence: ApplicationEvidence): boolean {
  const lost = lostRecords(evidence)
  const records = new Set(lost.map(({ record }) => record))
  const lastStoredMs = new Map<string, number>()
  for (const send of evidence.history.sends.all)
    if (send.acks === 0 && send.records.some((each) => !records.has(each)))
      lastStoredMs.set(partitionName(send), send.atMs)
  return lost.some(({ send, index }) => {
    const log = evidence.logs.of(send)
    if (send.result !== undefined) return log && recordAt(log, send.result.baseOffset + index)
    return (lastStoredMs.get(partitionName(send)) ?? 0) > send.atMs + OVERTAKING_MS
  })
}
