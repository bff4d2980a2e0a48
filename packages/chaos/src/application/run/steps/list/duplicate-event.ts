// Finds work that is idempotent only by offset, while a producer that retries writes one event at two offsets.
import { DUPLICATE_EVENT } from '../../../facts/duplicate-events.ts'
import { moment, own } from '../moments.ts'
import { reads } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

export const duplicateEvent: BatteryStep = {
  name: DUPLICATE_EVENT,
  summary:
    'A finished record is fed again, at a new offset. A second output is [a note, unless you ask](chaos-run.md#feeds).',
  needs: [
    reads,
    ({ duplicates = { reason: 'the application has no feed' } }) =>
      duplicates === 'judged' ? undefined : duplicates,
  ],
  // An application that cannot get past the duplicate has had all other trials by then.
  moments: (subject) => [
    { ...moment('the same event at two offsets', 1, own(subject, DUPLICATE_EVENT)), place: 'last' },
  ],
}
