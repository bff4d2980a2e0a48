import { workflow } from 'actorlog/actors'
import { services } from './services.ts'

/** Charges on the first of each month, until the signal 'quit'. */
export const subscription = workflow('subscription', {
  module: import.meta.url,
  async run(month: number) {
    await this.step('charge', ({ key }) => services.call(`charge month ${month}`, key))
    const today = new Date(this.now)
    const next = new Date(Date.UTC(today.getUTCFullYear(), today.getUTCMonth() + 1))
    if (await this.receive(['quit'], { timeout: next })) return `${month} months`
    return this.continueAsNew(month + 1)
  },
})
