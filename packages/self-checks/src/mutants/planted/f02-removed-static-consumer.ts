// A static member of a consumer group (KIP-848) loses its place when its client closes its connections.
import type { Mutant } from '../mutant.ts'

export const removedStaticConsumer: Mutant = {
  id: 'F02',
  class: 'easy',
  summary: 'a consumer group takes a static member for a dynamic one',
  edits: [
    {
      in: 'groups/consumer/consumer-group',
      find: 'return this.members.get(memberId)?.subscription.instanceId === null',
      put: 'return this.members.has(memberId)',
    },
  ],
}
