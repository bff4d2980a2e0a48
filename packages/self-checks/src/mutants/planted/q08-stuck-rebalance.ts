// Members that time out while others wait to join are removed, without a check whether the join can now complete.
import type { Mutant } from '../mutant.ts'

export const stuckRebalance: Mutant = {
  id: 'Q08',
  class: 'medium',
  origin: 'KAFKA-9752, KAFKA-12890',
  summary: 'a rebalance never completes when a member times out while joining',
  edits: [
    {
      in: 'groups/rebalance',
      find: 'removeMember(shard, group, member) afterDepartures(shard, group)',
      put: `removeMember(shard, group, member);
if (group.state !== 'PreparingRebalance') afterDepartures(shard, group);`,
    },
    {
      in: 'groups/rebalance',
      find: 'shard.startTimer(joinKey(group), group.rebalanceTimeoutMs, () => completeJoin(shard, group))',
      put: '',
    },
  ],
}
