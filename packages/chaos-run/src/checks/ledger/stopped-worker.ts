// A worker that has stopped for good: its inbox goes on getting the inputs, and its own table gets none of them.

import { seconds } from '@actorlog/io-interfaces/wording'
import { followedTest } from '../../facts/compare.ts'
import { type ApplicationEvidence, type Located, onceForEach } from '../../facts/evidence.ts'
import { disturbancesOf } from '../../facts/exposure.ts'
import { tableOf } from '../../facts/tables.ts'
import type { StoredRecord } from '../../tap/final-logs.ts'
import { traceOf } from '../explain-output.ts'
import { compareAll } from './pairs.ts'

/** Inputs that arrive this far apart, the last outside any fault, were not lost at one moment. */
const SPAN_MS = 3_000

interface StoppedWorker {
  readonly store: string
  /** When its last row was seen. */
  readonly sinceMs: number
  /** The inputs that it has not come to. */
  readonly stuck: ReadonlySet<StoredRecord | undefined>
  readonly remedy: string
}

/** One for each table that shows it. */
export const stoppedWorkers: (evidence: ApplicationEvidence) => readonly StoppedWorker[] =
  onceForEach((evidence) =>
    compareAll(evidence).flatMap((comparison) => {
      const {
        targets: [store = ''],
        matches,
        missing,
      } = comparison
      if (tableOf(evidence.plan, store) === undefined) return []
      const [isFollowed, faults] = [followedTest(comparison), disturbancesOf(evidence.history)]
      const rowMs = matches.reduce(
        (ms, { outputs: [row] }) => Math.max(ms, row?.record.timestamp ?? 0),
        0,
      )
      const stuck = missing.flatMap((match) => (isFollowed(match) ? [] : match.inputs))
      const later = stuck
        .map((input) => ({ input, atMs: traceOf(evidence, input, []).fetches[0]?.atMs ?? 0 }))
        .filter(({ atMs }) => atMs > rowMs)
        .sort((a, b) => a.atMs - b.atMs)
      const [first] = later
      const last = later.findLast(({ atMs }) =>
        faults.every((it) => atMs < it.fromMs || it.toMs < atMs),
      )
      if (!first || !last) return []
      const isAfterFaults = first !== last && faults.every(({ toMs }) => toMs < last.atMs)
      if (!isAfterFaults && last.atMs - first.atMs < SPAN_MS) return []
      const inbox = tableWith(evidence, last.input)
      if (inbox === undefined) return []
      const remedy = `${store} has got no row since ${seconds(rowMs)}, though table ${inbox} got later inputs, so its writer has stopped; make a worker's loop go on after an error, or exit so that the process is restarted`
      return { store, sinceMs: rowMs, stuck: new Set(stuck.map((it) => it.record)), remedy }
    }),
  )

/** The rows of a prompt worker may never be seen to wait, so any table that has the input shows that it has arrived. */
function tableWith(evidence: ApplicationEvidence, { record }: Located): string | undefined {
  return compareAll(evidence)
    .filter(({ matches }) =>
      matches.some(({ inputs, outputs }) => outputs[0] && inputs[0]?.record === record),
    )
    .flatMap(({ targets }) => tableOf(evidence.plan, targets[0])?.name ?? [])[0]
}
