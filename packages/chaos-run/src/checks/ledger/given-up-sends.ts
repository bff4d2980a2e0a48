// The inputs whose output was refused, and whose producer has gone on without it.

import { errorOf } from '@actorlog/protocol'
import { type ApplicationEvidence, type Located, onceForEach } from '../../facts/evidence.ts'
import { isGivenUp } from '../../facts/progress.ts'
import { type Retried, retriedRecords } from '../../facts/retries.ts'
import { partitionName } from '../../tap/events.ts'
import { isAcknowledged, type Send } from '../../tap/sends.ts'
import { compareAll } from './pairs.ts'

/**
 * The refused records whose input is committed and has no output, and whose process has gone on with the partition. An
 * outbox may yet send them again, so only the ledger says whether they are lost.
 */
export const committedFailures: (evidence: ApplicationEvidence) => readonly Retried[] = onceForEach(
  (evidence) => {
    const { history, endMs } = evidence
    const wentOnMs = new Map<string, number>()
    for (const send of history.sends.all)
      if (send.atMs <= endMs && send.result && !errorOf(send.result.errorCode).retriable)
        wentOnMs.set(`${send.instance} ${partitionName(send)}`, send.atMs)
    const isCommitted = (input: Located): boolean => {
      const reads = history.readsOf(input)
      return reads !== undefined && isGivenUp(evidence, reads, input.record.offset)
    }
    const failures = retriedRecords(evidence).filter(({ first, attempts }) => {
      const { send } = attempts.at(-1) ?? first
      return (
        send.result !== undefined &&
        compareAll(evidence).some(
          ({ expectation, targets, missing, matchesOf }) =>
            expectation.within === undefined &&
            targets.includes(send.topic) &&
            matchesOf(first.record).some(
              (match) =>
                match.outputs.length === 0 &&
                // One that is in a retry topic is still on its way.
                !match.attempts.some((each) => isAcknowledged(each.send)) &&
                match.attempts.at(-1)?.send === send &&
                match.inputs.every(isCommitted) &&
                !match.inputs.some((input) => wasKilledAmidRetries(evidence, input, send)) &&
                missing.includes(match),
            ),
        )
      )
    })
    const goneMs = ({ first, attempts }: Retried): number => {
      const { send } = attempts.at(-1) ?? first
      return (
        (wentOnMs.get(`${send.instance} ${partitionName(send)}`) ?? 0) - (send.result?.atMs ?? 0)
      )
    }
    // Once that is shown of one, those that have followed it count too.
    return failures.some((each) => goneMs(each) > 0)
      ? failures.filter((each) => goneMs(each) >= 0)
      : []
  },
)

/** Whether a process was still repeating a send after the commit of its input, and was killed amid the refusals. */
function wasKilledAmidRetries(
  { history }: ApplicationEvidence,
  input: Located,
  last: Send,
): boolean {
  const commitMs = history.readsOf(input)?.commitOf(input.record.offset)?.atMs ?? Infinity
  return history.events.some(
    (event) =>
      event.type === 'crashed' &&
      event.instance === last.instance &&
      Math.max(commitMs, event.heldSinceMs ?? Infinity) < last.atMs,
  )
}
