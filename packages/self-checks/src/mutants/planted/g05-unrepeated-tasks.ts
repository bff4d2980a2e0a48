// A streams group tells a member its tasks only once, even if that response is lost.
import type { Mutant } from '../mutant.ts'

export const unrepeatedTasks: Mutant = {
  id: 'G05',
  class: 'medium',
  summary: 'a streams group does not repeat the tasks of a lost response',
  edits: [
    {
      in: 'groups/88-streams-group-heartbeat',
      find: '!areSameTasks(owned, current)',
      put: 'false',
    },
  ],
}
