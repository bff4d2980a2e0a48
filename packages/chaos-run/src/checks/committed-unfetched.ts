// Offsets committed past records that were never fetched.

import type { ApplicationEvidence } from '../facts/evidence.ts'
import { commitStep, eventSteps, storyOf } from '../facts/story.ts'
import type { StoredRecord } from '../tap/final-logs.ts'
import type { Commit, PartitionReads } from '../tap/reads.ts'
import { type Check, earliestOfEach, type Found } from './finding.ts'

/** One commit ahead of the position can be a seek that raced with a fetch; this many are the application's rule. */
const AHEAD_COMMITS_MIN = 2

/** The remedy for commits that run ahead of the consumer. */
export const COMMIT_POSITION =
  'the committed offset is ahead of what was read; commit the offset of the last processed record plus 1'

export const committedUnfetched: Check = {
  name: 'committed-unfetched',
  promise: 'commits skip no record',
  breach: 'a commit skips records',
  applies: ({ history }) => history.reads.some(({ commits }) => commits.length > 0),
  find,
}

/** Whether the application commits offsets that it has not reached, and then reads on from its own position. */
export function commitsAhead({ history }: ApplicationEvidence, group: string): boolean {
  const commits = history.reads.flatMap((each) => each.commits)
  return commits.filter((each) => each.group === group && each.isAhead).length >= AHEAD_COMMITS_MIN
}

interface Skipped {
  readonly atMs: number
  readonly reads: PartitionReads
  readonly record: StoredRecord
  readonly commit: Commit
}

/** A skip that may be a seek is only noted. */
function find(evidence: ApplicationEvidence): Found[] {
  const { history, logs } = evidence
  const skipped = history.reads.flatMap((reads) =>
    [...reads.committedOffsets()].flatMap(([group, committed]) =>
      (logs.of(reads)?.records ?? []).flatMap((record): Skipped[] => {
        const { offset } = record
        if (offset >= committed || reads.wasFetched(offset)) return []
        if (reads.seeks.some((seek) => seek.from <= offset && offset < seek.offset)) return []
        if (reads.latestStarts.some((start) => start.instance <= 1 && offset < start.offset))
          return []
        const commit = reads.commits.find(
          (each) => each.group === group && !each.isRefused && each.offset > offset,
        )
        return commit === undefined ? [] : [{ atMs: commit.atMs, reads, record, commit }]
      }),
    ),
  )
  if (skipped.length === 0) return pastTheEnd(evidence)
  const kinds = earliestOfEach(skipped, ({ commit, reads }) => `${reads.topic} ${commit.group}`)
  return kinds.map(([{ reads, record, commit }, count]) => {
    const { topic, partition } = reads
    const isRule = commitsAhead(evidence, commit.group)
    const { atMs, text } = commitStep(reads, commit)
    const steps = [
      { atMs, text: `${text}, having fetched only the offsets before ${commit.fetchedEnd}` },
      ...eventSteps(history, ['crashed', 'exited'], atMs, evidence.endMs).slice(0, 1),
    ]
    return {
      severity: isRule ? 'violation' : 'note',
      blame: 'application',
      summary: (some) =>
        `group ${commit.group} committed past ${some('record')} of ${topic} that it never fetched`,
      count,
      record: { label: record.label, topic, partition, offset: record.offset },
      story: storyOf(steps, `offset ${record.offset} was never fetched, and the group is past it`),
      remedy: isRule ? COMMIT_POSITION : 'this is right if the application seeks on purpose',
    }
  })
}

/** A commit past the last record is out of range, and the reset at the next start fetches what was skipped. */
function pastTheEnd(evidence: ApplicationEvidence): Found[] {
  const resets = evidence.history.reads.flatMap((reads) =>
    reads.rewinds.flatMap(({ atMs, from, offset, instance }) => {
      const commit = reads.commits.findLast((each) => each.offset === from && each.atMs <= atMs)
      const isAhead = commit && commit.instance !== instance && commit.offset > commit.fetchedEnd
      return isAhead && commitsAhead(evidence, commit.group) ? { atMs, offset, reads, commit } : []
    }),
  )
  return earliestOfEach(resets, ({ reads }) => reads.topic).map(
    ([{ atMs, offset, reads, commit }, count]) => {
      const step = commitStep(reads, commit)
      const text = `${step.text}, having fetched only the offsets before ${commit.fetchedEnd}`
      return {
        severity: 'violation',
        blame: 'application',
        summary: `group ${commit.group} committed past the last record of ${reads.topic}, so a start skips the next one, or reads all again`,
        count,
        story: storyOf([{ ...step, text }], `the next process went back to offset ${offset}`, atMs),
        remedy: COMMIT_POSITION,
      }
    },
  )
}
