// Finds a gap in work that no request shows.

import { servesOnly } from '../../../facts/accepted.ts'
import { isAmidWork, isUsual } from '../dangers.ts'
import { crash, moment, own } from '../moments.ts'
import { outputOf, reads } from '../needs.ts'
import type { BatteryStep, Setting, Subject } from '../step.ts'

/** A write that no proxy sees cannot be aimed at, so the work is interrupted this often. */
const BLIND_CRASHES = 12

function countOf(subject: Subject, { part }: Setting): number {
  if (subject.isUnproxied) return BLIND_CRASHES
  const isShown = !subject.isCheckedOutside && (subject.roundTrips || outputOf(subject))
  return part?.battery === 'quick' && isShown ? 0 : 1
}

export const crashDuringWork: BatteryStep = {
  name: 'crash-during-work',
  summary:
    'A crash in the middle of the work. It is repeated if a database has no proxy. `--battery quick` leaves it out if sends or calls show the work.',
  needs: [(subject) => (servesOnly(subject.history) ? undefined : reads(subject))],
  repeatsAlone: true,
  isQuick: true,
  patterns: ['batch'],
  danger: {
    text: 'a crash came while inputs were received and not yet finished',
    isPerInput: true,
    appliesTo: (path) => isUsual(path) && path.input !== 'store',
    isMet: isAmidWork,
  },
  moments: (subject, setting) =>
    Array.from({ length: countOf(subject, setting) }, () =>
      // No request to a broker shows when such an application is at work.
      servesOnly(subject.history)
        ? moment('a crash amid requests', 1, own(subject, 'crash-client'))
        : crash(subject, 'work'),
    ),
}
