// Finds work that is not idempotent.
import { isAtCommit, isFromTopic } from '../dangers.ts'
import { crashAtCommit } from '../moments.ts'
import { commits, need } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

export const redelivery: BatteryStep = {
  name: 'redelivery',
  summary: 'A crash keeps a commit from the broker, so finished records come again.',
  needs: [
    commits,
    need(
      ({ history }) => history.transactionalIds.size === 0,
      'the application commits in transactions',
    ),
  ],
  repeatsAlone: true,
  isQuick: true,
  patterns: ['batch'],
  danger: {
    text: 'a crash kept a commit of the input from the broker',
    isPerInput: true,
    appliesTo: isFromTopic,
    isMet: isAtCommit,
  },
  moments: (subject) => [crashAtCommit(subject, 'processing')],
}
