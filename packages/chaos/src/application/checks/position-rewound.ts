// A consumer that goes back behind the committed offset of its group.

import { compareAll, outputAttempts } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { counted, storyOf } from '../facts/story.ts'
import { partitionName } from '../tap/events.ts'
import type { Jump, PartitionReads } from '../tap/reads.ts'
import { type Check, earliestOfEach } from './finding.ts'
import { explainJump } from './remedies.ts'

export const positionRewound: Check = {
  name: 'position-rewound',
  promise: 'consumers do not go back behind their commits',
  applies: ({ history }) => history.counts.commits > 0 || undefined,
  find: (evidence) => {
    const rewinds = evidence.history.reads
      // The positions of several groups cannot be told apart.
      .filter((reads) => reads.committedOffsets().size === 1)
      .flatMap((reads) =>
        reads.rewinds.map((jump) => {
          const told = explainJump(reads, jump)
          // An application may seek to a checkpoint of its own, or read everything at each start.
          const isReset = told.remedy !== undefined && isReprocessed(evidence, reads, jump)
          return { ...told, atMs: jump.atMs, reads, jump, isReset }
        }),
      )
    const resets = rewinds.filter(({ isReset }) => isReset)
    return earliestOfEach(resets.length > 0 ? resets : rewinds, ({ reads }) => reads.topic).map(
      ([{ reads, jump, steps, remedy, isReset }, count]) => ({
        severity: isReset ? 'violation' : 'note',
        blame: 'application',
        summary: `the consumer of ${reads.topic} went back behind its committed offset ${counted(count, 'time')}`,
        count: jump.from - jump.offset,
        story: storyOf(
          steps,
          `it fetched ${partitionName(reads)} from offset ${jump.offset}, though ${jump.from} was committed`,
          jump.atMs,
        ),
        remedy:
          (isReset && remedy) ||
          'resume from the committed offset, unless the application seeks on purpose',
      }),
    )
  },
}

/** Whether it went to the start of the log, which it otherwise does not, and has sent its first output again. */
function isReprocessed(evidence: ApplicationEvidence, reads: PartitionReads, jump: Jump): boolean {
  const log = evidence.logs.of(reads)
  if (
    jump.offset !== log?.startOffset ||
    reads.rewinds.some((it) => !explainJump(reads, it).remedy)
  )
    return false
  const resumes = [...reads.lowestPositions].some(
    ([instance, lowest]) => instance > 1 && lowest > 0,
  )
  if (jump.answer?.api !== 'Fetch' && !resumes) return false
  return compareAll(evidence).some((comparison) =>
    comparison.matches.some(
      (match) =>
        match.outputs.length > 1 &&
        match.inputs.every(({ record }) => record === log.records[0]) &&
        match.inputs.length > 0 &&
        outputAttempts(comparison, match).some(({ send }) => send.atMs >= jump.atMs),
    ),
  )
}
