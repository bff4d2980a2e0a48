// After a downtime the timers that are due run first, before the messages that were stored in time.
import type { Mutant } from '../mutant.ts'

export const earlyTimer: Mutant = {
  id: 'L17',
  class: 'medium',
  summary: 'timers that are due overtake the inbox',
  edits: [
    {
      in: 'entities/partition/intake',
      find: 'if (time !== undefined && nextAt <= time) dueTimers.fire(time)',
      put: 'if (nextAt <= now) dueTimers.fire(nextAt);',
    },
  ],
}
