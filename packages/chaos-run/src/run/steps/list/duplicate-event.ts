// Finds work that is idempotent only by offset, while a producer that retries writes one event at two offsets.

import type { Encounter } from '../../../facts/coverage.ts'
import { DUPLICATE_EVENT } from '../../../facts/duplicate-events.ts'
import { partitionName } from '../../../tap/events.ts'
import { isFromTopic, readsOf } from '../dangers.ts'
import { moment, own } from '../moments.ts'
import { reads } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

/** Other input is paused, so the first record that the topic gets after the fault is the duplicate. */
function isDuplicateFetched(at: Encounter): boolean {
  const { history, fault } = at
  const [first] = readsOf(at)
    .flatMap((reads) => {
      const fed = history.feedEnds
        .get(partitionName(reads))
        ?.find(({ atMs }) => atMs >= fault.fromMs)
      return fed ? { ...fed, reads } : []
    })
    .sort((a, b) => a.atMs - b.atMs)
  return first !== undefined && first.reads.fetchedEnd >= first.endOffset
}

export const duplicateEvent: BatteryStep = {
  name: DUPLICATE_EVENT,
  summary:
    'A finished record is fed again, at a new offset. A second output, or a stuck consumer, is [a note, unless you ask](chaos-run.md#feeds).',
  needs: [
    reads,
    ({ duplicates = { reason: 'the application has no feed' } }) =>
      duplicates === 'judged' ? undefined : duplicates,
  ],
  danger: {
    text: 'an event was fetched at a second offset',
    appliesTo: isFromTopic,
    isMet: isDuplicateFetched,
  },
  // An application that cannot get past the duplicate has had all other trials by then.
  moments: (subject) => [
    { ...moment('the same event at two offsets', 1, own(subject, DUPLICATE_EVENT)), place: 'last' },
  ],
}
