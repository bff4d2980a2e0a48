// Throughput and lag over the time of a run.
import { partitionName } from '../tap/events.ts'
import type { ApplicationEvidence } from './evidence.ts'

/** About three pixels of the chart for each. */
const SAMPLES_MAX = 240

/** One interval, of a second or more, that begins at `atMs`. */
export interface Sample {
  readonly atMs: number
  /** Records per second. */
  readonly fetched: number
  readonly sent: number
  /** At its end: the fed records that are not committed; for an application without commits, not fetched. */
  readonly lag: number
}

export function samplesOf({ history, endMs }: ApplicationEvidence): readonly Sample[] {
  const seconds = Math.max(1, Math.ceil(endMs / 1000 / SAMPLES_MAX))
  const partitions = [...history.feedEnds].map(([name, ends]) => {
    const reads = history.reads.find((each) => partitionName(each) === name)
    const committed = [
      ...(reads?.commits ?? []).flatMap(({ atMs, offset, isRefused }) =>
        isRefused ? [] : [{ atMs, to: offset }],
      ),
      ...(reads?.acknowledgements ?? []),
    ]
    return { ends, done: history.counts.commits > 0 ? committed : (reads?.fetches ?? []) }
  })
  return Array.from({ length: Math.ceil(endMs / 1000 / seconds) }, (_, at) => {
    const [atMs, toMs] = [at * seconds * 1000, (at + 1) * seconds * 1000]
    const { fetched, sent } = history.activity.between(atMs, toMs)
    const lag = partitions.reduce((sum, { ends, done }) => {
      const end = ends.findLast((each) => each.atMs < toMs)?.endOffset ?? 0
      return sum + Math.max(0, end - (done.findLast((each) => each.atMs < toMs)?.to ?? 0))
    }, 0)
    return { atMs, fetched: fetched / seconds, sent: sent / seconds, lag }
  })
}
