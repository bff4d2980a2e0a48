// The result of a search as one JSON value, for programs.
import { faultKind } from '@actorlog/chaos'
import { type Hunt, storyOfFailure, verdictOf } from '@actorlog/cluster-api/sim'

/** The whole result, for programs. */
export function huntJson(found: Hunt, showsCoverage: boolean): object {
  const { runs, failed, virtualMs, realMs, coverage, failures } = found
  return {
    ok: failed === 0 && runs > 0,
    verdict: verdictOf(found),
    inconclusive: found.inconclusive,
    ...(found.scenario === undefined ? {} : { scenario: found.scenario }),
    notes: found.notes,
    runs,
    failed,
    virtualMs: Math.round(virtualMs),
    realMs: Math.round(realMs),
    findings: failures.map((failure) => {
      const { seed, promise, finding, verdict, replay, reproFile, reportFile } = failure
      return {
        seed,
        checker: finding.checker,
        promise,
        sentence: finding.sentence,
        ...(finding.stack === undefined ? {} : { stack: finding.stack }),
        atMs: finding.atUs / 1000,
        faults: verdict.plan.faults.length,
        operations: verdict.counts.operations,
        story: storyOfFailure(failure),
        ...(reproFile === undefined ? {} : { replay, repro: reproFile }),
        report: reportFile,
      }
    }),
    otherFailures: found.otherFailures,
    neverFired: coverage.neverFired.map((id) => faultKind(id)?.name ?? id),
    excused: coverage.excused,
    library: coverage.library,
    ...(showsCoverage
      ? {
          faults: Object.fromEntries(coverage.kinds),
          places: Object.fromEntries(coverage.places),
        }
      : {}),
  }
}
