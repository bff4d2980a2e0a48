// Records that only a former leader had stay in its log when it becomes a follower.
import type { Mutant } from '../mutant.ts'

export const noTruncation: Mutant = {
  id: 'A02',
  class: 'easy',
  summary: 'a follower ignores the request to truncate its diverging log',
  edits: [
    {
      in: 'actors/partition/following',
      find: 'log.truncateTo(effect.offset, {',
      put: 'log.truncateTo(log.endOffset, {',
    },
  ],
}
