import { workflow } from 'actorlog/actors'
import { services } from './services.ts'

/** The id of each run is its time. */
export const nightly = workflow('nightly', {
  module: import.meta.url,
  schedule: { cron: '0 3 * * *', timeZone: 'UTC', overlap: 'queue' },
  async run() {
    await this.step('report', ({ key }) => services.call(`report ${this.id}`, key))
    await this.step('mail', ({ key }) => services.call(`mail ${this.id}`, key))
  },
})
