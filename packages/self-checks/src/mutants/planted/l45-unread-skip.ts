// A new owner attempts a blocked message before it has read the skip in its inbox.
import type { Mutant } from '../mutant.ts'

export const unreadSkip: Mutant = {
  id: 'L45',
  class: 'easy',
  summary: 'an entity executes a message that was skipped while no process ran',
  edits: [{ in: 'entities/partition/commands-ahead', find: 'isSearched === true', put: 'true' }],
}
