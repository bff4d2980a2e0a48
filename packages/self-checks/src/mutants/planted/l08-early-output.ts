// A handler's records leave at once, so one whose transaction is aborted sends them again.
import type { Mutant } from '../mutant.ts'

export const earlyOutput: Mutant = {
  id: 'L08',
  class: 'medium',
  summary: 'the output of an entity is sent outside its transaction',
  edits: [
    {
      in: 'entities/partition/results',
      find: 'task.send(topic, record)',
      put: 'void (this.plain ??= task.client.producer()).send(topic, record);',
    },
  ],
}
