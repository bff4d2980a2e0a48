// Finds a commit that comes before the work.
import { isAtCommit, isFromTopic } from '../dangers.ts'
import { crashAtCommit } from '../moments.ts'
import { commits } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

export const crashAfterCommit: BatteryStep = {
  name: 'crash-after-commit',
  summary: 'A crash just after a commit.',
  needs: [commits],
  repeatsAlone: true,
  isQuick: true,
  patterns: ['batch', 'partitions', 'topics'],
  danger: {
    text: 'a crash came just after a commit of the input',
    isPerInput: true,
    appliesTo: isFromTopic,
    isMet: isAtCommit,
  },
  moments: (subject) => [crashAtCommit(subject, 'commit')],
}
