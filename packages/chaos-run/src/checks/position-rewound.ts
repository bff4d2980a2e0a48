// A consumer that goes back behind the committed offset of its group.

import { plural } from '@actorlog/io-interfaces/wording'
import { storyOf } from '../facts/story.ts'
import { partitionName } from '../tap/events.ts'
import type { Jump, PartitionReads } from '../tap/reads.ts'
import { type Check, earliestOfEach } from './finding.ts'
import { knownBugOf } from './known-bugs.ts'
import { duplicatesBetween } from './ledger/ledger.ts'
import { explainJump } from './remedies.ts'

export const positionRewound: Check = {
  name: 'position-rewound',
  promise: 'consumers do not go back behind their commits',
  breach: 'a consumer goes back behind its commit',
  applies: ({ history }) => history.counts.commits > 0 || undefined,
  find: (evidence) => {
    const rewinds = evidence.history.reads
      // The positions of several groups cannot be told apart.
      .filter((reads) => reads.committedOffsets().size === 1)
      .flatMap((reads) =>
        reads.rewinds.map((jump) => {
          const { steps, remedy } = explainJump(reads, jump)
          return {
            atMs: jump.atMs,
            reads,
            jump,
            steps,
            remedy: mayBeMeant(reads, jump) ? undefined : remedy,
          }
        }),
      )
    const resets = rewinds.filter(({ remedy }) => remedy !== undefined)
    const kindOf = ({ reads, steps }: (typeof rewinds)[number]): string =>
      `${reads.topic} ${knownBugOf(evidence.history, 'position-rewound', steps)?.name}`
    return earliestOfEach(resets.length > 0 ? resets : rewinds, kindOf).map(
      ([{ reads, jump, steps, remedy }, count]) => ({
        // It costs only repeated work, which at-least-once allows.
        severity:
          remedy && duplicatesBetween(evidence, reads, jump.offset, jump.from)
            ? 'violation'
            : 'note',
        blame: 'application',
        summary: `the consumer of ${reads.topic} went back behind its committed offset ${plural(count, 'time')}`,
        count: jump.from - jump.offset,
        story: storyOf(
          steps,
          `it fetched ${partitionName(reads)} from offset ${jump.offset}, though ${jump.from} was committed`,
          jump.atMs,
        ),
        remedy:
          remedy ?? 'resume from the committed offset, unless the application seeks on purpose',
      }),
    )
  },
}

/** An application may read everything at each start, whatever OffsetFetch returns. */
function mayBeMeant({ lowestPositions }: PartitionReads, { answer }: Jump): boolean {
  const resumes = [...lowestPositions].some(([instance, lowest]) => instance > 1 && lowest > 0)
  return answer?.api !== 'Fetch' && !resumes
}
