// Definitions as a NestJS project has them: TypeScript that is compiled to CommonJS.
import { actor, service } from 'actorlog/actors'

export const Bank = service('bank', { open: (name: string) => ({ charge: () => name }) })

export const till = actor('till', {
  module: __filename,
  services: [Bank],
  on: {
    pay() {
      return `${this.service(Bank).charge()} on ${this.worker}`
    },
  },
})
