// Finds a gap in work that no request shows.

import { servesOnly } from '../../../facts/accepted.ts'
import { isAmidWork, isUsual } from '../dangers.ts'
import { crash, moment, own } from '../moments.ts'
import { reads } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

/** A write that no proxy sees cannot be aimed at, so the work is interrupted this often. */
const BLIND_CRASHES = 12

export const crashDuringWork: BatteryStep = {
  name: 'crash-during-work',
  summary: 'A crash in the middle of the work. It is repeated if a database has no proxy.',
  needs: [(subject) => (servesOnly(subject.history) ? undefined : reads(subject))],
  repeatsAlone: true,
  danger: {
    text: 'a crash came while inputs were received and not yet finished',
    isPerInput: true,
    appliesTo: (path) => isUsual(path) && path.input !== 'store',
    isMet: isAmidWork,
  },
  moments: (subject) =>
    Array.from({ length: subject.isUnproxied ? BLIND_CRASHES : 1 }, () =>
      // No request to a broker shows when such an application is at work.
      servesOnly(subject.history)
        ? moment('a crash amid requests', 1, own(subject, 'crash-client'))
        : crash(subject, 'work'),
    ),
}
