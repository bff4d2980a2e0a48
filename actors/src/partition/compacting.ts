// A replica's part in compaction. The compactor reads and writes beside the log; the replica says what there is to do,
// and swaps the new segments in.
import type { BaseContext } from '@actorlog/runtime'
import type { CleaningAnswer, CleaningOrder } from '../protocols/cleaning-protocol.ts'
import type { ReplicaLog } from './replica-log.ts'

/** Nothing to do, or not here. */
export const NOT_CLEANED: CleaningAnswer = { goesOn: false }

/** Performs one order. Throws StorageError. */
export function clean(
  order: CleaningOrder,
  { log, config }: ReplicaLog,
  { timestamp }: Pick<BaseContext, 'timestamp'>,
): CleaningAnswer {
  // The policy may change during a round: then nothing more is removed.
  if (!config.isCompacted) return NOT_CLEANED
  const { compaction } = log
  switch (order.order) {
    case 'look': {
      const found = compaction.look(config, timestamp)
      return { goesOn: found.isDue, found }
    }
    case 'begin': {
      // Other logs were looked at since, and this one may have been truncated meanwhile.
      const found = compaction.look(config, timestamp)
      if (!found.isDue) return NOT_CLEANED
      const { deleteRetentionMs } = config
      const options = { ...order.means, deleteRetentionMs, timestamp }
      return { goesOn: true, round: compaction.begin(found, options) }
    }
    case 'swap':
      return { goesOn: compaction.swapIn(order.segment, { timestamp }) }
    case 'finish':
      compaction.finish(order.endOffset)
      return { goesOn: true }
  }
}
