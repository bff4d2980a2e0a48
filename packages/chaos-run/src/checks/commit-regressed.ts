// A commit that takes a group's offset back, although its consumer has not gone back.

import { plural } from '@actorlog/io-interfaces/wording'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { commitStep, storyOf } from '../facts/story.ts'
import { partitionName } from '../tap/events.ts'
import { type Commit, isStored, type PartitionReads } from '../tap/reads.ts'
import { type Check, earliestOfEach, type Found } from './finding.ts'
import { duplicatesBetween } from './ledger/ledger.ts'

interface Regression {
  readonly atMs: number
  readonly reads: PartitionReads
  readonly before: Commit
  readonly commit: Commit
  /** No retry, late commit or seek explains it: its process was never at that offset. */
  readonly isUnread: boolean
}

export const commitRegressed: Check = {
  name: 'commit-regressed',
  promise: 'commits do not go back',
  breach: 'a commit goes back',
  applies: ({ history }) =>
    history.reads.some(({ commits }) => commits.some(isStored)) || undefined,
  find: (evidence) => {
    const all = evidence.history.reads.flatMap((reads) => regressionsOf(evidence, reads))
    // Otherwise it costs only repeated work, which at-least-once allows.
    const harmful = all.filter(
      ({ reads, before, commit, isUnread }) =>
        isUnread ||
        (reads.fetches.some(({ from, atMs }) => from === commit.offset && atMs > commit.atMs) &&
          duplicatesBetween(evidence, reads, commit.offset, before.offset)),
    )
    return earliestOfEach(harmful.length > 0 ? harmful : all, ({ commit }) => commit.group).map(
      ([first, count]) => explain(first, count, harmful.length > 0),
    )
  },
}

function regressionsOf({ history }: ApplicationEvidence, reads: PartitionReads): Regression[] {
  const stored = reads.commits.filter((each) => isStored(each) && each.offset >= 0)
  const last = new Map<string, Commit>()
  return stored.flatMap((commit, at) => {
    const { group, offset, instance, atMs } = commit
    const before = last.get(group)
    last.set(group, commit)
    if (before === undefined || offset >= before.offset) return []
    // A seek may be committed before it is fetched.
    const next = stored.find((each, index) => index > at && each.group === group)
    const isSeek = reads.fetches.some(
      (each) =>
        each.instance === instance &&
        each.from <= offset &&
        each.to >= offset &&
        each.atMs <= (next?.atMs ?? Number.POSITIVE_INFINITY) &&
        reads.fetches.some((it) => it.atMs < each.atMs && it.to > each.from),
    )
    if (isSeek) return []
    const isFinal = history.events.some(
      (event) => event.type === 'terminated' && event.instance === instance && event.atMs <= atMs,
    )
    const goesOn = next?.instance === instance && next.offset >= before.offset
    const isUnread = (isFinal || goesOn) && offset < (reads.lowestPositions.get(instance) ?? 0)
    return [{ atMs, reads, before, commit, isUnread }]
  })
}

function explain(
  { reads, before, commit, isUnread }: Regression,
  count: number,
  isHarmful: boolean,
): Found {
  const repeated = plural(before.offset - commit.offset, 'record')
  return {
    severity: isHarmful ? 'violation' : 'note',
    blame: 'application',
    summary: `${plural(count, 'commit')} of group ${commit.group} went back, first from offset ${before.offset} of ${partitionName(reads)} to ${commit.offset}`,
    count: 0,
    story: storyOf(
      [commitStep(reads, before), commitStep(reads, commit)],
      `a consumer that starts now gets ${repeated} again`,
    ),
    remedy: isUnread
      ? `the process began at offset ${reads.lowestPositions.get(commit.instance)}, and committed ${commit.offset}; commit only the offsets of records that it has processed`
      : 'an older offset is committed after a newer one; send one commit at a time, and do not repeat one that a later one has passed',
  }
}
