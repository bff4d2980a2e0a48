// A handler's tells leave at once, so one whose transaction is aborted tells again.
import type { Mutant } from '../mutant.ts'

export const earlyTell: Mutant = {
  id: 'L05',
  class: 'medium',
  summary: 'the tells of an entity are sent outside its transaction',
  edits: [
    {
      in: 'entities/partition/results',
      find: 'task.send(inbox,',
      put: 'void (this.plain ??= task.client.producer()).send(inbox,',
    },
  ],
}
