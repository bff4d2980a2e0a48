// C78: a report of a hanging transaction is no false alarm, and names no wrong outcome.
import type { Marker } from '@actorlog/chaos/world'
import type { ClientEvent } from '@actorlog/client'
import type { LibraryChecker, Violation } from '../library-workload.ts'

export type HangingReport = Extract<ClientEvent, { type: 'transactionHanging' }>

export const hangingReports: LibraryChecker = {
  id: 'C78',
  name: 'hanging-reports',
  promise:
    'a transaction that is reported as hanging has lost its marker, and has the outcome that is named',
}

/** Those of the reported producer in the reported partition, oldest first. */
export function markersOf(report: HangingReport, skipped: readonly Marker[]): Marker[] {
  const { topic, partition, producerId } = report
  return skipped.filter(
    (it) =>
      it.topic === topic && it.partition === partition && BigInt(it.producerId) === producerId,
  )
}

/** A right report is excused, so that a search counts how often the library had no proof. */
export function judgeReport(
  report: HangingReport,
  skipped: readonly Marker[],
  atUs: number,
): Violation {
  const isRight = markersOf(report, skipped).some(
    ({ committed }) => report.outcome !== (committed ? 'abort' : 'commit'),
  )
  const excuse = isRight ? 'a hanging transaction that was left to the operator' : undefined
  return { checker: hangingReports, sentence: `a wrong report: ${report.message}`, atUs, excuse }
}
