import { workflow } from 'actorlog/actors'
import { services } from './services.ts'

/** A timer that the signal 'move' sets to another date. */
export const reminder = workflow('reminder', {
  module: import.meta.url,
  async run(first: Date) {
    for (let due: Date | undefined = first; due !== undefined;) {
      this.setProgress({ due })
      due = await this.receive<Date>('move', { timeout: due })
    }
    await this.step('remind', ({ key }) => services.call(`remind ${this.id}`, key))
    return new Date(this.now)
  },
})
