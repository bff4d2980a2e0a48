// A streams group gives an active task to its next owner without waiting for another process to give it up.
import type { Mutant } from '../mutant.ts'

export const earlyTask: Mutant = {
  id: 'G02',
  class: 'easy',
  summary: 'a streams group assigns a task that another member still runs',
  edits: [{ in: 'groups/streams/reconcile', find: '&& active.has(task)', put: '&& false' }],
}
