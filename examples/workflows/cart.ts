import { RefusalError, type WorkflowContext, workflow } from 'actorlog/actors'
import { services } from './services.ts'

type Signals = { add: (item: string) => number; checkout: undefined }

/** `ask('add', item)` answers with the number of items, or with an error. */
export const cart = workflow('cart', {
  module: import.meta.url,
  async run(this: WorkflowContext<Signals>) {
    const items: string[] = []
    this.on('add', async (item) => {
      if (item === '') throw new RefusalError('an item needs a name')
      await this.step('reserve', ({ key }) => services.call(`reserve ${item}`, key))
      items.push(item)
      this.setProgress(items)
      return items.length
    })
    await this.receive('checkout')
    await this.condition('reserved', () => this.runningHandlers === 0)
    return items
  },
})
