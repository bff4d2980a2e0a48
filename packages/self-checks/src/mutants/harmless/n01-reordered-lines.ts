// Two independent lines are swapped.
import type { Mutant } from '../mutant.ts'

export const reorderedLines: Mutant = {
  id: 'N01',
  class: 'harmless',
  summary: 'independent statements are reordered',
  edits: [
    {
      in: 'replication/partition-leader',
      find: 'remote.brokerEpoch = fetch.brokerEpoch remote.logStartOffset = fetch.logStartOffset',
      put: `remote.logStartOffset = fetch.logStartOffset;
remote.brokerEpoch = fetch.brokerEpoch;`,
    },
  ],
}
