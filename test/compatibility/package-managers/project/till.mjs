// An actor with a service, which says where it runs.
import { actor, service } from 'actorlog/actors'

export const Bank = service('bank', { open: (name) => ({ name }) })

export const till = actor('till', {
  module: import.meta.url,
  services: [Bank],
  on: {
    pay() {
      return `${this.service(Bank).name} on ${this.worker}`
    },
  },
})
