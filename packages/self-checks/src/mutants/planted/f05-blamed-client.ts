// A connection that a fault has reset counts as closed by its client.
import type { Mutant } from '../mutant.ts'

export const blamedClient: Mutant = {
  id: 'F05',
  class: 'medium',
  summary: 'a member is removed after a fault has reset its connection',
  edits: [
    {
      in: 'actors/network/called-shards',
      find: "socket.hasMetFault === true ? 'cluster' : by",
      put: 'by',
    },
  ],
}
