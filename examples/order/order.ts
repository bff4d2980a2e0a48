import { RefusalError, type WorkflowContext, workflow } from 'actorlog/actors'
import { type Cart, shop } from './shop.ts'

export const order = workflow('order', {
  module: import.meta.url, // worker threads import this file
  retry: { attempts: 8, backoff: '1s' },
  async run(this: WorkflowContext<{ review: boolean }>, cart: Cart) {
    const undo: ('release' | 'refund')[] = []
    try {
      undo.unshift('release') // first, since a call that fails may have taken effect
      await this.step('reserve', ({ key }) => shop.reserve(cart, key))
      undo.unshift('refund')
      await this.step('charge', ({ key, signal }) => shop.charge(cart, key, signal))
      const isApproved = await this.receive('review', { timeout: '3d' })
      if (!isApproved) throw new RefusalError('not approved')
      await this.sleep('regret', cart.regretMs)
      return await this.step('ship', ({ key }) => shop.ship(cart, key), { cancellable: false })
    } catch (error) {
      const always = { retry: { attempts: Infinity }, cancellable: false }
      for (const name of undo) await this.step(name, ({ key }) => shop[name](cart, key), always)
      throw error
    }
  },
})
